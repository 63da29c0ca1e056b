//! The seller changes something while a buyer is first on a waiting list. At its turn, an entry
//! gets what a join would get, or is told that it gets nothing.

use super::codes::{DISCOUNT_PRICE, add_limited_code};
use super::days::set_stage;
use super::documents::has_move_mail;
use super::seller::change_definition;
use super::waiting_list::OpenList;
use crate::breach::{Checked, Rule, eventually};
use crate::days::Timing;
use crate::setup::{CODE, PASS, TIERS, pools};
use crate::walk::Walk;
use rand::RngExt as _;
use serde_json::{Value, json};

pub(super) async fn hide_listed_tier(walk: &mut Walk) -> Checked {
    let opened = OpenList::open(walk, |setup, tier| !setup.is_guest_list(tier)).await?;
    let Some(mut list) = opened else { return Ok(()) };
    let email = list.enter_for_one(walk, CODE, None).await?;
    let (night, tier) = (list.wish.night, list.wish.tiers[0]);
    walk.note(format_args!("  {} is hidden", TIERS[tier]));

    // A trip is hidden with its first leg.
    let hidden = if walk.setup.is_train() { pools(tier).start } else { tier };
    let hide = |is: bool| move |it: &mut Value| product_in(it, hidden)["hidden"] = json!(is);
    change_definition(walk, night, hide(true)).await?;
    list.refund(walk).await?;
    list.wait_until_first_has_ended().await?;
    // The status tells what the entry would get. Only the mail shows that its turn has passed.
    eventually(async || {
        let mails = walk.clients.mail.mails_to(&email);
        let is_told = mails.iter().any(|it| it.text.contains("We could not offer you tickets"));
        Rule::NO_OFFER.require(is_told, format_args!("{email} has no mail about it"))
    })
    .await?;
    change_definition(walk, night, hide(false)).await?;
    list.close(walk).await
}

/// A tier or the pass in a definition.
pub(super) fn product_in(definition: &mut Value, tier: usize) -> &mut Value {
    if tier == PASS { &mut definition["passes"][0] } else { &mut definition["tiers"][tier] }
}

pub(super) async fn revoke_listed_code(walk: &mut Walk) -> Checked {
    let opened = OpenList::open(walk, |setup, tier| setup.needs_code(tier)).await?;
    let Some(mut list) = opened else { return Ok(()) };
    let person = walk.new_person();
    list.enter_for_one(walk, &walk.setup.personal_code(person).unwrap(), None).await?;
    list.enter_for_one(walk, CODE, None).await?;
    walk.note("  the code of the first is revoked");

    let revoke = |definition: &mut Value| {
        let revoked = &mut definition["personal_codes"][0]["revoked"];
        let earlier = revoked.as_str().map(|numbers| format!("{numbers},"));
        *revoked = json!(format!("{}{person}", earlier.unwrap_or_default()));
    };
    change_definition(walk, list.wish.night, revoke).await?;
    list.refund(walk).await?;
    list.wait_until_first_has_ended().await?;
    list.serve(walk).await?;
    list.close(walk).await
}

/// The first entry has a discount code, which has one ticket left or none.
pub(super) async fn list_with_limited_code(walk: &mut Walk) -> Checked {
    let opened = OpenList::open(walk, |setup, tier| setup.allows_discount(tier)).await?;
    let Some(mut list) = opened else { return Ok(()) };
    let limit = walk.dice.random_range(0..=1);
    let discount = add_limited_code(walk, &list.wish, limit).await?;
    list.enter_for_one(walk, CODE, Some(discount)).await?;
    list.enter_for_one(walk, CODE, None).await?;

    list.refund(walk).await?;
    let has_price = |offer: &Value| (offer["amount"]["amount"] == DISCOUNT_PRICE) == (limit == 1);
    list.answer_offer(walk, has_price).await?;
    list.serve(walk).await?;
    list.close(walk).await
}

/// The first day, or the departure, of the awaited tickets is postponed or passes.
pub(super) async fn move_listed_day(walk: &mut Walk) -> Checked {
    let Some(mut list) = OpenList::open(walk, |_, tier| pools(tier).start < 2).await? else {
        return Ok(());
    };
    let email = list.enter_for_one(walk, CODE, None).await?;
    let is_first_day = pools(list.wish.tiers[0]).start == 0;

    if is_first_day && walk.dice.random_bool(0.4) {
        set_stage(walk, [Timing::Over, Timing::Ahead], [false; 2]).await?;
        list.refund(walk).await?;
        list.wait_until_first_has_ended().await?;
    } else {
        set_stage(walk, [Timing::Ahead; 2], [true; 2]).await?;
        let detail = format!("{email} waits on the list");
        eventually(async || Rule::MOVE_MAIL.require(has_move_mail(walk, &email), &detail)).await?;
        list.refund(walk).await?;
        list.serve(walk).await?;
    }
    list.close(walk).await
}
