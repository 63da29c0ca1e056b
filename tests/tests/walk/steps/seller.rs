//! Steps of the seller, from the creation of the concerts to their archiving.

use crate::breach::{Checked, Rule, eventually};
use crate::days::now;
use crate::model::{OrderState, TicketState};
use crate::plan::Phase;
use crate::setup::{Feature, LATE_START_MS, TIERS};
use crate::stock::Place;
use crate::walk::Walk;
use futures::future::try_join_all;
use rand::RngExt as _;
use rand::seq::IndexedRandom as _;
use serde_json::{Value, json};
use uuid::Uuid;

/// No draw goes on without serving a winner because a walk is slow.
const DRAW_WAIT_MS: u64 = 600_000;

pub(crate) async fn create_concerts(walk: &Walk, entry_ms: u64) -> Checked {
    let arbiters = &walk.clients.arbiters;
    if let Some(map) = walk.setup.seat_map() {
        arbiters.put_seat_map(&map).await.map_err(|error| Rule::ANSWER.broken(error))?;
    }
    // The arbiters refuse features until all nodes have reported, and an entry that is over.
    eventually(async || {
        let now = now();
        let concerts = walk.nights.iter().map(|night| {
            let mut concert = walk.setup.definition();
            (concert["concert"], concert["sale_opens_at"]) = (json!(night.name), json!(now));
            walk.setup.set_times(&mut concert, &night.days);
            if walk.setup.starts_late() {
                concert["starts_at"] = json!(now.plus_ms(LATE_START_MS));
            }
            if walk.setup.has(Feature::Draw) {
                concert["draw"] = json!({"name": walk.name, "entry_opens_at": now,
                    "entry_closes_at": now.plus_ms(entry_ms), "draw_at": now.plus_ms(entry_ms + 1),
                    "wait_ms": DRAW_WAIT_MS});
            }
            concert
        });
        let body = json!({"concerts": Vec::from_iter(concerts)});
        let saved = arbiters.post::<Value>("/v1/concerts", &body).await;
        let saved = saved.map_err(|error| Rule::ANSWER.broken(error))?;
        Rule::ANSWER.require(saved["refused"] == json!([]), saved)
    })
    .await?;

    for night in &walk.nights {
        walk.clients.wait_until_shown(&night.name, "state", json!("open")).await?;
    }
    Ok(())
}

/// Waits until the arbiters accept a change. They learn a moment later than the walk that a draw is
/// done, or that tickets are free.
async fn write(walk: &Walk, path: &str, body: Value) -> Checked<Value> {
    let arbiters = &walk.clients.arbiters;
    eventually(async || arbiters.put(path, &body).await.map_err(|it| Rule::ANSWER.broken(it))).await
}

/// Changes the definition of a night, and waits until all regions have it.
pub(super) async fn change_definition(
    walk: &Walk,
    night: usize,
    change: impl FnOnce(&mut Value),
) -> Checked {
    let (concert, mark) = (&walk.nights[night].name, json!(Uuid::new_v4()));
    let path = format!("/v1/concerts/{concert}");
    let mut definition = walk.clients.read(&path).await?["definition"].take();
    change(&mut definition);
    definition["description"] = mark.clone();
    write(walk, &path, definition).await?;
    walk.clients.wait_until_shown(concert, "description", mark).await
}

/// Switches transfers or returns, or changes the venue or a price.
pub(super) async fn change(walk: &mut Walk) -> Checked {
    let features = [Feature::Transfers, Feature::Returns, Feature::ReturnsIfWanted];
    let feature = *features.choose(&mut walk.dice).unwrap();
    let venue = *["", "Pier"].choose(&mut walk.dice).unwrap();
    let price = if walk.phase < Phase::Sale { 3000 } else { walk.dice.random_range(2000..4000) };
    walk.note(format_args!("{feature:?} is switched, the venue is {venue:?}, A costs {price}"));
    walk.setup.switch(feature);

    let terms = walk.setup.definition();
    let change = |definition: &mut Value| {
        for field in ["transferable", "refundable", "refundable_if_wanted"] {
            definition[field] = terms[field].clone();
        }
        definition["venue"] = json!(venue);
        definition["tiers"][0]["price"]["amount"] = json!(price);
    };
    for night in walk.live_nights() {
        walk.nights[night].has_new_venue |= !venue.is_empty();
        change_definition(walk, night, change).await?;
    }
    Ok(())
}

/// Opens the doors of all nights, or puts that off again.
pub(super) async fn switch_doors(walk: &mut Walk) -> Checked {
    for night in walk.live_nights() {
        walk.nights[night].has_opened_doors ^= true;
        let opening = walk.nights[night].has_opened_doors.then(now);
        walk.note(format_args!("the doors of night {night} open at {}", json!(opening)));
        change_definition(walk, night, |it| it["doors_open_at"] = json!(opening)).await?;
    }
    Ok(())
}

struct StandingTier {
    night: usize,
    tier: usize,
    quota_path: String,
}

fn choose_standing_tier(walk: &mut Walk) -> Option<StandingTier> {
    let night = *walk.live_nights().choose(&mut walk.dice)?;
    let tier = walk.dice.random_range(0..walk.setup.tiers.len());
    let quota_path = format!("/v1/quota/{}/{}", walk.nights[night].name, walk.setup.name(tier));
    let fits = !walk.nights[night].tiers[tier].has_seats && walk.nights[night].is_on_sale(tier);
    fits.then_some(StandingTier { night, tier, quota_path })
}

pub(super) async fn enlarge(walk: &mut Walk) -> Checked {
    let Some(chosen) = choose_standing_tier(walk) else { return Ok(()) };
    let StandingTier { night, tier, quota_path } = chosen;
    let stock = &mut walk.nights[night].tiers[tier];
    let (from, to) = (stock.places.len(), stock.places.len() + walk.dice.random_range(1..=3));
    stock.places.resize(to, Place::Free);
    stock.restock(&Vec::from_iter(from..to));

    walk.note(format_args!("{} of night {night} grows to {to}", TIERS[tier]));
    write(walk, &format!("{quota_path}/total"), json!({"from": from, "to": to})).await.map(drop)
}

/// A channel returns its tickets. If it has none, it takes some for which nobody waits.
pub(super) async fn channel(walk: &mut Walk) -> Checked {
    let Some(chosen) = choose_standing_tier(walk) else { return Ok(()) };
    let StandingTier { night, tier, quota_path } = chosen;
    let waiting = walk.orders_where(|it| {
        it.state == OrderState::Queued && it.wish.night == night && it.wish.competes_for(tier)
    });
    let stock = &mut walk.nights[night].tiers[tier];
    let (kept, mut free) = (stock.find(&[Place::InChannel]), stock.free());
    free.truncate(walk.dice.random_range(1..=3));
    let (counter, tickets) = if !kept.is_empty() {
        stock.restock(&kept);
        ("returned", kept.len())
    } else if waiting.is_empty() && !free.is_empty() {
        stock.set(&free, Place::InChannel);
        ("given", free.len())
    } else {
        return Ok(());
    };
    walk.note(format_args!("channel: {tickets} of {} on night {night} {counter}", TIERS[tier]));

    let quota = walk.clients.read(&format!("/v1/quota/{}", walk.nights[night].name)).await?;
    let before =
        |name: &str| quota["tiers"][tier]["channels"]["agency"][name].as_u64().unwrap_or(0);
    let mut body = json!({"given": before("given"), "returned": before("returned"), "limit": 3});
    body[counter] = json!(before(counter) + tickets as u64);
    write(walk, &format!("{quota_path}/channels/agency"), body).await.map(drop)
}

/// Cancels a night, and waits until its orders have ended. One night stays until the evening.
pub(super) async fn cancel(walk: &mut Walk) -> Checked {
    let nights = walk.live_nights();
    let may_cancel = nights.len() > 1 || walk.phase == Phase::Evening;
    let Some(&night) = nights.choose(&mut walk.dice).filter(|_| may_cancel) else { return Ok(()) };
    walk.note(format_args!("night {night} is cancelled"));
    walk.nights[night].is_cancelled = true;
    let concert = &walk.nights[night].name;
    walk.clients.command(concert, "cancel").await?;
    walk.clients.wait_until_shown(concert, "state", json!("cancelled")).await?;

    for order in walk.orders.iter_mut().filter(|order| order.wish.night == night) {
        let ends: &[&str] = match std::mem::replace(&mut order.state, OrderState::Ended) {
            OrderState::Sold => &["refunded"],
            OrderState::Held => &["cancelled"],
            // A region may get the freed tickets of another before it hears of the cancellation.
            OrderState::AwaitsDraw | OrderState::Queued | OrderState::Silent => {
                &["rejected", "cancelled"]
            }
            OrderState::Refused | OrderState::Left | OrderState::Ended => continue,
        };
        let has_ended = |shown: &Value| ends.iter().any(|end| shown["status"] == *end);
        order.buyer.wait_for(&order.path(""), has_ended).await?;
    }
    for ticket in walk.tickets.iter_mut().filter(|it| walk.orders[it.order].wish.night == night) {
        ticket.record.state = TicketState::Void;
    }
    Ok(())
}

/// The wave archives all such concerts at its end, with one command.
pub(super) async fn archive(walk: &mut Walk) -> Checked {
    // Doors need the tickets until a train's last stop, or the start of a concert with a date.
    let is_ahead = walk.setup.is_train() && walk.setup.has_times() || walk.setup.starts_late();
    if !is_ahead && !std::mem::replace(&mut walk.wants_archive, true) {
        walk.note("the concerts will be archived");
    }
    Ok(())
}

/// Judges the last refusals, and empties the queues, which would slow down later waves. For the
/// archiving, it also closes the sales and gives up the holds.
pub(crate) async fn end_sales(walk: &mut Walk) -> Checked {
    walk.poll(walk.orders_where(|_| true)).await?;
    walk.wait_for_owed().await?;
    if !walk.wants_archive {
        let queued = walk.orders.iter().filter(|order| order.state == OrderState::Queued);
        let leaving =
            queued.map(async |it| it.buyer.send("DELETE", &it.path(""), Value::Null).await);
        return try_join_all(leaving).await.map(drop);
    }

    for night in walk.live_nights() {
        walk.clients.command(&walk.nights[night].name, "close").await?;
    }
    for order in walk.orders.iter().filter(|order| order.state == OrderState::Queued) {
        order.buyer.wait_for(&order.path(""), |shown| shown["status"] == "rejected").await?;
    }
    for order in walk.orders.iter().filter(|order| order.state == OrderState::Held) {
        order.buyer.ask("DELETE", &order.path(""), Value::Null).await?;
    }
    Ok(())
}
