//! Steps from the join to the sale, also at the box office.

use super::late_codes::read_code;
use super::names::{guest_name, names_of};
use super::review::SHARED_CARDS;
use crate::breach::{Checked, Rule, eventually};
use crate::clients::{Answer, REGIONS, text};
use crate::model::{DoorRecord, Order, OrderState, RefusalVerdict, Ticket, TicketState, Wish};
use crate::setup::{CODE, Feature, PASS, pools};
use crate::stock::Place;
use crate::walk::Walk;
use rand::RngExt as _;
use rand::seq::{IndexedRandom as _, SliceRandom as _};
use serde_json::{Value, json};
use uuid::Uuid;

/// `None` if nothing is on sale.
pub(super) fn random_wish(walk: &mut Walk) -> Option<Wish> {
    let night = *walk.live_nights().choose(&mut walk.dice)?;
    let (dice, mut tiers) = (&mut walk.dice, Vec::from_iter(0..walk.setup.tiers.len()));
    tiers.extend(walk.setup.has(Feature::Pass).then_some(PASS));
    tiers.retain(|tier| walk.nights[night].is_on_sale(*tier));
    tiers.first()?;
    tiers.shuffle(dice);
    tiers.truncate(if dice.random_bool(0.25) { 2 } else { 1 });
    // Half of all buyers come to one region, so that they meet in its queue.
    let region = dice.random_range(0..=REGIONS.len()) % REGIONS.len();
    let quantity = dice.random_range(1..=walk.setup.max_per_order);
    Some(Wish {
        night,
        region,
        tiers,
        quantity,
        any_quantity: dice.random_bool(0.2),
        discount: None,
    })
}

pub(super) async fn join(walk: &mut Walk) -> Checked {
    join_alone(walk).await.map(drop)
}

/// Lets one person join, and checks the choice of seats. Returns the order if it gets a hold.
pub(super) async fn join_alone(walk: &mut Walk) -> Checked<Option<usize>> {
    let Some(wish) = random_wish(walk) else { return Ok(None) };
    let mut at_rest = Vec::new();
    for &tier in &wish.tiers {
        at_rest.extend(are_seats_at_rest(walk, wish.night, tier).await?.then_some(tier));
    }
    let at = walk.join(vec![vec![wish]]).await?[0];
    walk.wait_for_owed().await?;

    let Order { state: OrderState::Held, person, wish, tier, places, .. } = &walk.orders[at] else {
        return Ok(None);
    };
    let stock = &walk.nights[wish.night].tiers[pools(*tier).start];
    Rule::END_OF_RUN.require(
        !(at_rest.contains(tier) && stock.is_split_by(places)),
        format_args!("p{person} got the places {places:?} of {stock}"),
    )?;
    Ok(Some(at))
}

/// Whether the rule about the ends of runs applies. It does not while earlier requests have left
/// the pieces of a free run with several owners, or may still do so.
async fn are_seats_at_rest(walk: &Walk, night: usize, tier: usize) -> Checked<bool> {
    let stock = &walk.nights[night].tiers[pools(tier).start];
    let asked = walk.orders_where(|it| it.wish.night == night && it.wish.tiers.contains(&tier));
    if !stock.has_seats || asked.is_empty() && stock.find(&[Place::Sold]).is_empty() {
        return Ok(stock.has_seats);
    }
    let quota = walk.clients.read(&format!("/v1/quota/{}", walk.nights[night].name)).await?;
    let quota = &quota["tiers"][tier];
    let slices = quota["seats"]["slices"].as_object().into_iter().flat_map(|it| it.values());
    let owners = slices.chain([&quota["seats"]["unallocated"]]);
    let owners = Vec::from_iter(owners.map(|it| tests::seats::seats(it.as_str().unwrap_or(""))));
    let owner = |place: usize| {
        let seat = (walk.setup.first_seat(tier) + place) as u32;
        owners.iter().position(|seats| seats.contains(seat))
    };
    let is_cut = |pair: &[usize]| pair[0] + 1 == pair[1] && owner(pair[0]) != owner(pair[1]);
    let has_queue = |region: &&str| quota["regions"][region]["queue"].as_u64() > Some(0);
    Ok(!stock.free().windows(2).any(is_cut) && !REGIONS.iter().any(has_queue))
}

/// Many persons with the same wish, and then a few with their own. A pause may keep all queued.
pub(super) async fn crowd(walk: &mut Walk) -> Checked {
    let Some(wish) = random_wish(walk) else { return Ok(()) };
    let (size, is_paused) = (walk.dice.random_range(2..=14), walk.dice.random_bool(0.3));
    let concert = walk.nights[wish.night].name.clone();
    walk.nights[wish.night].was_paused |= is_paused;
    walk.join(vec![vec![wish]; size]).await?;

    if is_paused {
        walk.note(format_args!("{concert} is paused"));
        walk.clients.command(&concert, "pause").await?;
        walk.clients.wait_until_shown(&concert, "paused", json!(true)).await?;
    }
    let others = (0..3).map(|_| Vec::from_iter(random_wish(walk))).collect();
    walk.join(others).await?;
    if is_paused {
        walk.note(format_args!("{concert} is resumed"));
        walk.clients.command(&concert, "resume").await?;
        walk.clients.wait_until_shown(&concert, "paused", json!(false)).await?;
    }
    Ok(())
}

/// Joins, and pays at once if tickets are free.
pub(super) async fn buy(walk: &mut Walk) -> Checked {
    let Some(order) = join_alone(walk).await? else { return Ok(()) };
    pay_order(walk, order).await
}

pub(super) async fn pay(walk: &mut Walk) -> Checked {
    let held = walk.orders_where(|order| order.state == OrderState::Held);
    let Some(&order) = held.choose(&mut walk.dice) else { return Ok(()) };
    pay_order(walk, order).await
}

pub(super) async fn pay_order(walk: &mut Walk, at: usize) -> Checked {
    let card = SHARED_CARDS.get(walk.dice.random_range(0..2 * SHARED_CARDS.len()));
    pay_by_card(walk, at, card.copied()).await
}

/// Without a card, the buyer uses one that nobody else has.
pub(super) async fn pay_by_card(walk: &mut Walk, at: usize, card: Option<&'static str>) -> Checked {
    let wants_mails = walk.dice.random_bool(0.4) || walk.setup.has_late_codes();
    let (person, mails) =
        (walk.orders[at].person, if wants_mails { ", and wants mails" } else { "" });
    walk.note(format_args!("p{person} pays with {}{mails}", card.unwrap_or("an own card")));
    walk.orders[at].email = wants_mails.then(|| format!("order{at}@{}.example", walk.name));
    fill_in_forms(walk, at).await?;

    let order @ Order { buyer, .. } = &walk.orders[at];
    let opened = buyer.send("POST", &order.path("/payment"), Value::Null).await?;
    // The first attempt may have sold an order that costs nothing.
    if !(opened.is_repetition && opened.status == 409) {
        let payment = opened.success()?;
        if payment["intent"] != "free" {
            let (http, sandbox) = (&walk.clients.http, walk.clients.sandbox().url);
            tests::buyer::pay_by_number(http, &sandbox, &payment, card.unwrap_or_default()).await;
        }
    }
    let sold = buyer.wait_for(&order.path(""), |shown| shown["status"] == "sold").await?;

    let mean_price = sold["amount"]["amount"].as_u64().unwrap() / order.places.len() as u64;
    for position in 0..order.places.len() {
        let id = text(&sold["tickets"][position]);
        let shown = buyer.get(&format!("/v1/tickets/{id}")).await?;
        let code = read_code(walk.delivery, &shown)?;
        let name = walk.setup.has_names().then(|| guest_name(at, position));
        Rule::NAME.require(shown["name"] == json!(name), &shown)?;
        walk.tickets.push(Ticket {
            id,
            order: at,
            position,
            price: sold["lines"][position]["amount"].as_u64().unwrap_or(mean_price),
            refunded_part: 0,
            given_to: None,
            owner_email: None,
            former_codes: Vec::new(),
            record: DoorRecord { code, name, state: TicketState::Unused, used_days: Vec::new() },
            copy: None,
            has_copied_link: false,
            unreported_days: Vec::new(),
            wrong_admissions: 0,
        });
    }
    walk.nights[order.wish.night].set(order, Place::Sold);
    walk.orders[at].state = OrderState::Sold;
    walk.orders[at].card = card.filter(|_| sold["amount"]["amount"] != 0);
    Ok(())
}

/// Gives the addresses and names of a hold, and chooses its price categories.
async fn fill_in_forms(walk: &mut Walk, at: usize) -> Checked {
    let order @ Order { buyer, .. } = &walk.orders[at];
    if let Some(email) = &order.email {
        buyer.ask("PUT", &order.path("/contact"), json!({"name": "Ann", "email": email})).await?;
    }
    if walk.setup.has_names() && !order.has_names {
        buyer.ask("PUT", &order.path("/names"), names_of(at, order.places.len())).await?;
    }
    if walk.setup.has(Feature::Invoices) && walk.dice.random_bool(0.5) {
        let company = json!({"name": "Ebb & Flow", "address": "Quay 1\nPort"});
        buyer.ask("PUT", &order.path("/billing-address"), company).await?;
    }
    if walk.setup.has(Feature::Prices) && !walk.setup.is_guest_list(order.tier) {
        let names = order.places.iter().map(|_| ["full", "child", "member"].choose(&mut walk.dice));
        let choice = json!({"prices": Vec::from_iter(names), "code": CODE});
        buyer.ask("PUT", &order.path("/prices"), choice).await?;
    }
    Ok(())
}

/// Cancels a hold, a place in the queue, or an entry of the draw.
pub(super) async fn leave(walk: &mut Walk) -> Checked {
    let open = walk.orders_where(Order::is_open);
    let weight = |at: &usize| if walk.orders[*at].state == OrderState::Held { 5 } else { 1 };
    let Ok(&at) = open.choose_weighted(&mut walk.dice, weight) else { return Ok(()) };
    leave_order(walk, at).await
}

pub(super) async fn leave_order(walk: &mut Walk, at: usize) -> Checked {
    let (person, night) = (walk.orders[at].person, walk.orders[at].wish.night);
    walk.note(format_args!("p{person} leaves night {night}"));

    let order = &mut walk.orders[at];
    let answer = order.buyer.send("DELETE", &order.path(""), Value::Null).await?;
    // The next poll judges a rejection that came first.
    if order.state == OrderState::Queued && answer.status == 409 {
        return Ok(());
    }
    answer.success()?;
    order.state = if order.places.is_empty() { OrderState::Left } else { OrderState::Ended };
    walk.nights[night].set(order, Place::Free);
    Ok(())
}

/// The box office asks for tickets that are free. Only orders at its terminal use the queue.
pub(super) async fn issue(walk: &mut Walk) -> Checked {
    let Some(wish) = random_wish(walk) else { return Ok(()) };
    let wish = Wish { tiers: vec![wish.tiers[0]], any_quantity: false, ..wish };
    if !walk.nights[wish.night].can_serve(&wish) {
        return Ok(());
    }
    walk.note(format_args!("the box office issues {wish}"));
    let Some(issued) = ask_box_office(walk, &wish).await? else { return Ok(()) };

    // The header is like "row 1, seat 3 to 4", with all but letters and digits encoded.
    let seats = issued.headers.get("x-boxoffice-seats").map(|header| {
        let header = header.to_str().unwrap().replace("%2C", "");
        let words = Vec::from_iter(header.split("%20"));
        let first = walk.setup.place_of(wish.tiers[0], words[1], words[3]);
        Vec::from_iter(first..first + wish.quantity)
    });
    issued.success()?;
    for stock in &mut walk.nights[wish.night].tiers[pools(wish.tiers[0])] {
        let places = stock.hold(wish.quantity, seats.clone().unwrap_or_default())?;
        stock.set(&places, Place::Sold);
    }
    Ok(())
}

/// `None` after a fair refusal. An attempt ends after 8 s, which a busy machine may need.
async fn ask_box_office(walk: &mut Walk, wish: &Wish) -> Checked<Option<Answer>> {
    let paid_by = ["guest", "cash", "terminal"].choose(&mut walk.dice);
    let (night, staff) = (&walk.nights[wish.night], walk.clients.operator(wish.region));
    let path = format!("/v1/concerts/{}/issue", night.name);
    let tier = walk.setup.name(wish.tiers[0]);
    let verdict = night.judge_refusal(wish, &walk.count_waiting(wish));
    let answer = eventually(async || {
        let body = json!({"request_id": Uuid::new_v4(), "tier": tier,
            "quantity": wish.quantity, "paid_by": paid_by, "reason": "walk", "name": "Cy",
            "anytime": paid_by != Some(&"terminal")});
        let answer = staff.send("POST", &path, body).await?;
        let code = &answer.body["code"];
        let is_outdated = code == "sold_out" && matches!(verdict, Ok(RefusalVerdict::Outdated));
        Rule::SERVED
            .require(code != "conflict" && !is_outdated, format_args!("{answer}: {night}"))?;
        Ok(answer)
    })
    .await?;
    if answer.body["code"] == "sold_out" { verdict.map(|_| None) } else { Ok(Some(answer)) }
}
