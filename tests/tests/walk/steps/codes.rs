//! Steps with personal codes, and with the limit of a shared one.

use super::buying::{pay_order, random_wish};
use super::seller::change_definition;
use super::waiting_list_changes::product_in;
use crate::breach::{Checked, Rule};
use crate::clients::text;
use crate::model::{Order, OrderState, Wish};
use crate::setup::CODE;
use crate::walk::Walk;
use rand::RngExt as _;
use rand::seq::IndexedRandom as _;
use serde_json::{Value, json};
use uuid::Uuid;

/// The price with a limited code. No other price is the same.
pub(super) const DISCOUNT_PRICE: u64 = 1000;

/// A friend uses the code of a hold, for one ticket more than the code has left. Both are in one
/// region, because a crash of another one may let a limit be exceeded.
pub(super) async fn share_code(walk: &mut Walk) -> Checked {
    let setup = &walk.setup;
    let wish_of_friend = |order: &Order| Wish {
        tiers: vec![order.tier],
        quantity: setup.max_per_order + 1 - order.places.len(),
        any_quantity: false,
        ..order.wish.clone()
    };
    let shared = walk.orders_where(|order| {
        order.state == OrderState::Held
            && setup.personal_code(order.person).is_some()
            && setup.needs_code(order.tier)
            && walk.nights[order.wish.night].can_serve(&wish_of_friend(order))
    });
    let Some(&at) = shared.choose(&mut walk.dice) else { return Ok(()) };
    let (person, wish) = (walk.orders[at].person, wish_of_friend(&walk.orders[at]));
    walk.note(format_args!("a friend uses the code of p{person} for {wish}"));
    require_refusal(walk, &wish, &walk.setup.personal_code(person).unwrap(), Rule::ANSWER).await
}

/// A buyer uses up a discount code. The seller removes it and adds it again, and a friend tries it.
pub(super) async fn use_limited_code(walk: &mut Walk) -> Checked {
    let Some(wish) = random_wish(walk) else { return Ok(()) };
    let (night, tier) = (wish.night, wish.tiers[0]);
    if !walk.setup.allows_discount(tier) || walk.nights[night].largest_order(tier) < 2 {
        return Ok(());
    }
    let code = add_limited_code(walk, &wish, 1).await?;
    let discount = Some(code.clone());
    let wish = Wish { tiers: vec![tier], quantity: 1, any_quantity: false, discount, ..wish };
    let at = walk.join(vec![vec![wish.clone()]]).await?[0];
    walk.wait_for_owed().await?;
    let order @ Order { state: OrderState::Held, .. } = &walk.orders[at] else { return Ok(()) };
    order.buyer.wait_for(&order.path(""), |it| it["amount"]["amount"] == DISCOUNT_PRICE).await?;
    pay_order(walk, at).await?;

    walk.note(format_args!("  {code} is removed and added again"));
    change_definition(walk, night, |it| drop(list_in(it, "codes").pop())).await?;
    let again = limited_code(&code.to_lowercase(), 1);
    change_definition(walk, night, |it| list_in(it, "codes").push(again)).await?;
    require_refusal(walk, &wish, CODE, Rule::CODE_LIMIT).await
}

/// Gives the first tier of a wish a lower price, and a new code for it.
pub(super) async fn add_limited_code(walk: &mut Walk, wish: &Wish, limit: u64) -> Checked<String> {
    let code = format!("RADIO-{}", walk.dice.random::<u32>());
    walk.note(format_args!("{code} has a limit of {limit}"));
    let add = |definition: &mut Value| {
        list_in(definition, "codes").push(limited_code(&code, limit));
        let prices = list_in(product_in(definition, wish.tiers[0]), "prices");
        if prices.iter().all(|price| price["name"] != "radio") {
            prices.push(json!({"name": "radio", "amount": DISCOUNT_PRICE, "needs_code": true}));
        }
    };
    change_definition(walk, wish.night, add).await?;
    Ok(code)
}

fn limited_code(code: &str, limit: u64) -> Value {
    json!({"code": code, "prices": ["radio"], "limit": limit})
}

/// A list of a definition, which leaves out the empty ones.
fn list_in<'a>(object: &'a mut Value, field: &str) -> &'a mut Vec<Value> {
    let list = object.as_object_mut().unwrap().entry(field).or_insert(json!([]));
    list.as_array_mut().unwrap()
}

/// A new person joins, and must get no hold.
async fn require_refusal(walk: &Walk, wish: &Wish, code: &str, rule: Rule) -> Checked {
    let friend = walk.clients.new_guest(wish.region).await?;
    let mut body = walk.setup.request(wish, code);
    body["request_id"] = json!(Uuid::new_v4());
    let path = format!("/v1/concerts/{}/reservations", walk.nights[wish.night].name);
    let answer = friend.send("POST", &path, body).await?;
    // The code is used up, or the region does not know of restocked tickets yet.
    if answer.body["code"] == "sold_out" {
        return Ok(());
    }
    let path = format!("/v1/reservations/{}", text(&answer.success()?["reservation"]));
    let decided = friend.wait_for(&path, |shown| shown["status"] != "queued").await?;
    rule.require(decided["status"] == "rejected", &decided)
}
