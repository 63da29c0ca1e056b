//! A waiting buyer falls silent and comes back, while the others poll.
//!
//! Time passes by SQL, and only for the rows of the walk's own concert. A region's `poll_clock` is
//! shared, but a longer run of it harms no buyer who polls. This is a part of the evening, when no
//! node is killed and no link is cut.

use super::buying::leave_order;
use crate::breach::{Checked, Rule, eventually};
use crate::clients::REGIONS;
use crate::model::{Order, OrderState};
use crate::setup::Feature;
use crate::walk::Walk;
use rand::seq::IndexedRandom as _;
use std::time::Duration;

/// [`PASS_TIME`] takes two of the three minutes that a poll is worth. A buyer whose poll is older
/// than this may have lost the third to a slow machine.
const POLL_AGE_MAX: Duration = Duration::from_secs(30);

const WAITING: &str = "SELECT entry FROM waitlist WHERE concert_id = $concert";
const AWAY: &str = "SELECT entry FROM waitlist WHERE concert_id = $concert AND is_away";
const UNSEEN: &str = "SELECT entry FROM unseen_hold WHERE concert_id = $concert";
/// Two minutes pass for all who wait, and ten for one of them. Their holds will be late ones.
const PASS_TIME: &str = "
UPDATE waitlist SET arrival_ms = arrival_ms - 121000,
    there_until = there_until - interval '1 min' * CASE WHEN entry = $entry THEN 10 ELSE 2 END
WHERE concert_id = $concert";
const AGE_HOLD: &str = "
UPDATE reservation
SET held_at = held_at - interval '5 min', pay_opens_at = pay_opens_at - interval '5 min'
WHERE concert_id = $concert AND entry = $entry AND state = 'held'";
/// The region's outages lie long enough in the past. Overload may be a new one at any time.
const END_SILENCE: &str = "UPDATE poll_clock SET silent_at = now() - interval '10 min'";

pub(crate) async fn leave_and_come_back(walk: &mut Walk) -> Checked {
    walk.poll(walk.orders_where(|_| true)).await?;
    walk.wait_for_owed().await?;
    check_pollers(walk).await?;
    let Some(leaver) = choose_leaver(walk).await? else { return Ok(()) };

    fall_silent(walk, leaver).await?;
    if let Some(holder) = let_later_buyer_pass(walk, leaver).await?
        && let Some(rival) = join_behind(walk, leaver).await?
    {
        come_back(walk, leaver).await?;
        miss_hold(walk, leaver, holder, rival).await?;
    }
    if walk.orders[leaver].state == OrderState::Silent {
        walk.orders[leaver].state = OrderState::Queued;
    }
    walk.wait_for_owed().await?;
    check_pollers(walk).await
}

/// Runs a statement for the concert of an order, in its region. Returns whether its entry is among
/// the results.
async fn run_for(walk: &Walk, order: usize, sql: &str) -> Checked<bool> {
    let order = &walk.orders[order];
    let sql = sql.replace("$entry", &order.entry().to_string());
    Ok(select(walk, order.wish.night, order.wish.region, &sql).await?.contains(&order.entry()))
}

async fn select(walk: &Walk, night: usize, region: usize, sql: &str) -> Checked<Vec<i64>> {
    let name = &walk.nights[night].name;
    let concert = format!("(SELECT concert_id FROM concert WHERE concert = '{name}')");
    let sql = sql.replace("$concert", &concert);
    let rows = walk.clients.databases[region].query(&sql, &[]).await;
    let rows = rows.map_err(|error| Rule::ANSWER.broken(format_args!("{sql}: {error:?}")))?;
    Ok(rows.iter().map(|row| row.get(0)).collect())
}

/// No buyer who has just polled is away, and no hold that an answer has shown can give way.
async fn check_pollers(walk: &Walk) -> Checked {
    for night in walk.live_nights() {
        for region in 0..REGIONS.len() {
            let away = select(walk, night, region, AWAY).await?;
            let unseen = select(walk, night, region, UNSEEN).await?;
            let is_here = |it: &&Order| (it.wish.night, it.wish.region) == (night, region);
            for order @ Order { person, state, polled_at, .. } in walk.orders.iter().filter(is_here)
            {
                let is_at_risk = match state {
                    OrderState::Held => unseen.contains(&order.entry()),
                    OrderState::Queued => {
                        polled_at.elapsed() < POLL_AGE_MAX && away.contains(&order.entry())
                    }
                    _ => false,
                };
                Rule::POLLER.require(!is_at_risk, format_args!("p{person}, who is {state:?}"))?;
            }
        }
    }
    Ok(())
}

/// A buyer in the deferred queue whose tickets are on sale. Entrants of a draw are never away, and
/// a node remembers a pause for minutes that SQL cannot shorten.
async fn choose_leaver(walk: &mut Walk) -> Checked<Option<usize>> {
    let mut leavers = Vec::new();
    for at in walk.orders_where(|it| it.is_queued() && !walk.setup.has(Feature::Draw)) {
        let wish = &walk.orders[at].wish;
        let night = &walk.nights[wish.night];
        let has_hope = |&tier: &usize| {
            night.stocks(tier).all(|stock| stock.largest_order(&stock.unsold()) >= wish.least())
        };
        let is_plain = !night.was_paused
            && wish.discount.is_none()
            && wish.tiers.iter().all(|tier| night.is_on_sale(*tier));
        if is_plain && wish.tiers.iter().any(has_hope) && run_for(walk, at, WAITING).await? {
            leavers.push(at);
        }
    }
    Ok(leavers.choose(&mut walk.dice).copied())
}

/// The round that finds the leaver must keep all others. They then cancel their places.
async fn fall_silent(walk: &mut Walk, leaver: usize) -> Checked {
    let person = walk.orders[leaver].person;
    walk.note(format_args!("p{person} falls silent"));
    walk.report.has_leaver = true;
    walk.orders[leaver].state = OrderState::Silent;
    run_for(walk, leaver, PASS_TIME).await?;
    eventually(async || {
        run_for(walk, leaver, END_SILENCE).await?;
        Rule::AWAY.require(run_for(walk, leaver, AWAY).await?, format_args!("p{person} is there"))
    })
    .await?;
    check_pollers(walk).await?;

    for at in walk.orders_where(Order::is_queued) {
        leave_order(walk, at).await?;
    }
    Ok(())
}

/// A new person has the leaver's wish. Returns that order if it is the only one that waits.
async fn join_behind(walk: &mut Walk, leaver: usize) -> Checked<Option<usize>> {
    let wish = walk.orders[leaver].wish.clone();
    let at = walk.join(vec![vec![wish.clone()]]).await?[0];
    walk.wait_for_owed().await?;
    let is_alone = walk.orders_where(Order::is_queued) == [at];
    Ok((is_alone && walk.orders[at].wish.region == wish.region).then_some(at))
}

/// Cancels holds until a later buyer is served. Returns that order, unless the leaver fits too.
async fn let_later_buyer_pass(walk: &mut Walk, leaver: usize) -> Checked<Option<usize>> {
    let Some(later) = join_behind(walk, leaver).await? else { return Ok(None) };
    let wish = walk.orders[leaver].wish.clone();
    let mut holds =
        walk.orders_where(|it| it.state == OrderState::Held && wish.competes_for(it.tier));
    holds.sort_by_key(|at| walk.orders[*at].places.len());
    for at in holds {
        if walk.orders[later].is_queued() {
            leave_order(walk, at).await?;
            walk.wait_for_owed().await?;
        }
    }
    let is_held = walk.orders[later].state == OrderState::Held;
    Ok((is_held && !walk.nights[wish.night].can_serve(&wish)).then_some(later))
}

/// The leaver polls, still waits, and counts as there. A busy node may lose a sign of life.
async fn come_back(walk: &mut Walk, leaver: usize) -> Checked {
    let person = walk.orders[leaver].person;
    walk.note(format_args!("p{person} comes back"));
    walk.orders[leaver].state = OrderState::Queued;
    eventually(async || {
        walk.poll(vec![leaver]).await?;
        Rule::PLACE_KEPT.require(!run_for(walk, leaver, AWAY).await?, "the buyer stays away")
    })
    .await?;
    let state = walk.orders[leaver].state;
    Rule::PLACE_KEPT.require(state == OrderState::Queued, format_args!("p{person} is {state:?}"))
}

/// The leaver gets the holder's tickets before the later rival, and does not look. They go to the
/// rival, who returns them when the leaver is back.
async fn miss_hold(walk: &mut Walk, leaver: usize, holder: usize, rival: usize) -> Checked {
    let (person, wish) = (walk.orders[leaver].person, walk.orders[leaver].wish.clone());
    leave_order(walk, holder).await?;
    let fits_both =
        |&tier: &usize| walk.nights[wish.night].largest_order(tier) >= wish.quantity + wish.least();
    if wish.tiers.iter().any(fits_both) {
        return Ok(());
    }

    walk.note(format_args!("p{person} does not see the hold"));
    walk.orders[leaver].state = OrderState::Silent;
    eventually(async || {
        let is_unseen = run_for(walk, leaver, UNSEEN).await?;
        Rule::PLACE_KEPT.require(is_unseen, format_args!("p{person} has no unseen hold"))
    })
    .await?;
    run_for(walk, leaver, AGE_HOLD).await?;
    // A full deferred queue may still refuse the rival.
    eventually(async || {
        run_for(walk, leaver, END_SILENCE).await?;
        walk.poll(vec![rival]).await?;
        Rule::AWAY.require(!walk.orders[rival].is_queued(), format_args!("p{person} keeps it"))
    })
    .await?;

    if walk.orders[rival].state == OrderState::Held {
        come_back(walk, leaver).await?;
        leave_order(walk, rival).await?;
    }
    Ok(())
}
