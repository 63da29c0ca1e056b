//! Steps with a festival's days and a train's timetable: they move, end, or are cancelled.

use super::buying::leave_order;
use super::doors::scan_all;
use super::seller::change_definition;
use crate::breach::{Checked, Rule};
use crate::clients::REGIONS;
use crate::days::{Day, FESTIVAL_STAGES, Timing, now};
use crate::model::{Order, OrderState, TicketState};
use crate::setup::{CODE, PASS, TIERS, pools};
use crate::stock::Place;
use crate::walk::Walk;
use rand::RngExt as _;
use rand::seq::IndexedRandom as _;
use serde_json::{Value, json};
use std::time::Duration;
use uuid::Uuid;

/// A concert with times has no draw, and so only this night.
const NIGHT: usize = 0;

/// Goes to any stage, also back to an earlier one as after a storm.
pub(super) async fn move_times(walk: &mut Walk) -> Checked {
    let stage = *walk.setup.stages().choose(&mut walk.dice).unwrap();
    let moves_anyway = [(); 2].map(|()| walk.dice.random_bool(0.5));
    set_stage(walk, stage, moves_anyway).await
}

/// Gives both days these timings. One that has its timing already moves only if it is named.
pub(super) async fn set_stage(
    walk: &mut Walk,
    stage: [Timing; 2],
    moves_anyway: [bool; 2],
) -> Checked {
    if walk.nights[NIGHT].is_cancelled {
        return Ok(());
    }
    // Whether the tickets of a queue outlast their day is not the subject of this step.
    let ends = |tier: &usize| pools(*tier).any(|day| stage.get(day) == Some(&Timing::Over));
    for at in walk.orders_where(|it| it.is_queued() && it.wish.tiers.iter().any(ends)) {
        leave_order(walk, at).await?;
    }
    // A hold ends with its day, and the model has no holds that expire.
    for at in walk.orders_where(|it| it.state == OrderState::Held && ends(&it.tier)) {
        leave_order(walk, at).await?;
    }

    // All earlier admissions and times must lie before the new ones.
    tokio::time::sleep(Duration::from_millis(2)).await;
    let (now, mut moved) = (now(), Vec::new());
    for (index, day) in walk.nights[NIGHT].days.iter_mut().enumerate() {
        let (timing, stays) = (stage[index], !moves_anyway[index] || stage[index] == Timing::Over);
        if day.is_cancelled || (timing == day.timing && stays) {
            continue;
        }
        let has_begun = day.timing != Timing::Ahead && timing != Timing::Ahead;
        if has_begun && (timing == Timing::Over || walk.dice.random_bool(0.3)) {
            day.set_end(timing, now);
        } else {
            *day = Day { has_moved: true, ..Day::new(index, timing, now) };
            moved.push(index);
        }
    }
    let starts = Vec::from_iter(moved.iter().map(|day| TIERS[*day]));
    walk.note(format_args!("the days become {stage:?}, with a new start for {starts:?}"));

    for order in walk.orders.iter_mut().filter(|it| it.state == OrderState::Sold) {
        let is_moved = |day: usize| moved.contains(&day);
        order.is_owed_move_mail |= order.email.is_some()
            && if walk.setup.is_train() {
                is_moved(pools(order.tier).start)
            } else {
                pools(order.tier).any(is_moved)
            };
    }
    let (setup, days) = (walk.setup.clone(), walk.nights[NIGHT].days.clone());
    change_definition(walk, NIGHT, |definition| setup.set_times(definition, &days)).await?;
    ask_for_stopped(walk).await
}

/// A join for each tier or pass whose sale has ended.
async fn ask_for_stopped(walk: &mut Walk) -> Checked {
    let night = &walk.nights[NIGHT];
    let path = format!("/v1/concerts/{}/reservations", night.name);
    for tier in [0, 1, PASS].into_iter().filter(|tier| !night.is_on_sale(*tier)) {
        let guest = walk.clients.new_guest(walk.dice.random_range(0..REGIONS.len())).await?;
        let body = json!({"request_id": Uuid::new_v4(), "quantity": 1, "code": CODE,
            "tiers": [walk.setup.name(tier)]});
        let answer = guest.send("POST", &path, body).await?;
        let detail = format_args!("{}: {answer}", TIERS[tier]);
        Rule::SALE_END.require(answer.body["code"] == "sale_closed", detail)?;
    }
    Ok(())
}

/// Every owner of a festival's ticket comes on both days.
pub(crate) async fn visit_both_days(walk: &mut Walk) -> Checked {
    for stage in [FESTIVAL_STAGES[1], FESTIVAL_STAGES[3]] {
        if walk.setup.is_festival() && !walk.tickets.is_empty() {
            set_stage(walk, stage, [true; 2]).await?;
            scan_all(walk).await?;
        }
    }
    Ok(())
}

/// Cancels a day of a festival, and waits until its orders have ended and its passes have their
/// shares.
pub(super) async fn cancel_day(walk: &mut Walk) -> Checked {
    let (day, night) = (walk.dice.random_range(0..2), &walk.nights[NIGHT]);
    if night.is_cancelled || night.days[day].is_cancelled {
        return Ok(());
    }
    walk.note(format_args!("{} is cancelled", TIERS[day]));
    // Such a buyer may get the cancelled day from a region that has not heard of it, or the other.
    let has_choice = |it: &Order| it.wish.tiers.len() > 1 && it.wish.competes_for(day);
    for at in walk.orders_where(|it| it.is_queued() && has_choice(it)) {
        leave_order(walk, at).await?;
    }

    walk.nights[NIGHT].days[day].is_cancelled = true;
    let concert = walk.nights[NIGHT].name.clone();
    walk.clients.command(&concert, &format!("tiers/{}/cancel", TIERS[day])).await?;
    // Regions get changes in their order, so they have the cancellation when they show this one.
    change_definition(walk, NIGHT, |_| {}).await?;

    let definition = walk.clients.read(&format!("/v1/concerts/{concert}")).await?;
    let price = |day: usize| definition["definition"]["tiers"][day]["price"]["amount"].as_u64();
    let prices = [0, 1].map(|day| price(day).unwrap());
    for at in 0..walk.orders.len() {
        end_order(walk, at, day, prices).await?;
    }
    ask_for_stopped(walk).await
}

/// Waits for the effect of a cancelled day on one order.
async fn end_order(walk: &mut Walk, at: usize, day: usize, prices: [u64; 2]) -> Checked {
    let (night, order) = (&mut walk.nights[NIGHT], &mut walk.orders[at]);
    let has_day = pools(order.tier).contains(&day);
    let tickets = walk.tickets.iter_mut().filter(|it| it.order == at && !it.is_void());

    let ends: &[&str] = match order.state {
        OrderState::Queued if order.wish.competes_for(day) => {
            order.state = OrderState::Left;
            &["rejected", "cancelled"]
        }
        OrderState::Held if has_day => {
            night.set(order, Place::Free);
            order.state = OrderState::Ended;
            &["cancelled"]
        }
        OrderState::Sold if has_day && night.days_of(order.tier).all(|it| it.is_cancelled) => {
            tickets.for_each(|ticket| ticket.record.state = TicketState::Void);
            order.state = OrderState::Ended;
            &["refunded"]
        }
        OrderState::Sold if has_day => {
            let sum = prices[0] + prices[1];
            for ticket in tickets {
                let share = (2 * ticket.price * prices[day] + sum) / (2 * sum);
                ticket.refunded_part += share.min(ticket.kept());
                super::tickets::wait_for_refunded_part(order, ticket).await?;
            }
            return Ok(());
        }
        _ => return Ok(()),
    };
    let has_ended = |shown: &Value| ends.iter().any(|end| shown["status"] == *end);
    order.buyer.wait_for(&order.path(""), has_ended).await.map(drop)
}
