//! The money that a refund of tickets will send, by the plan that the sender follows.

use super::reconcile::load_stored_balance;
use crate::payments::refunds::refund_plan::{DebtScope, DebtStage, RefundDebt};
use region_api::Money;
use region_api::wire::{RefundPreview, SoldTicket};
use store::db::{Db, DbError};
use uuid::Uuid;

/// Plans the refund of the tickets with these numbers, or of all, and stores nothing. `order` has
/// all tickets of an own or inherited order.
pub async fn preview_refund(
    db: &Db,
    order: &[SoldTicket],
    numbers: Option<&[u16]>,
) -> Result<RefundPreview, DbError> {
    let is_named = |it: &&SoldTicket| numbers.is_none_or(|all| all.contains(&it.number));
    let (chosen, kept): (Vec<_>, Vec<_>) =
        order.iter().filter(|ticket| !ticket.refunded).partition(is_named);
    let price: i64 = chosen.iter().map(|ticket| ticket.price()).sum();
    let due: i64 = chosen.iter().map(|ticket| ticket.price_left()).sum();

    let (first, mut amount, mut is_disputed) = (&order[0], due, false);
    if let Some(intent) = first.intent.as_ref().filter(|_| due > 0) {
        let mut client = db.client().await?;
        let tx = client.transaction().await?;
        let mut balance = load_stored_balance(&tx, intent, first.amount).await?;
        // A lost region may have paid refunds of which its heir has no rows.
        for id in order.iter().filter_map(|ticket| ticket.refund_id) {
            let paid_for = order.iter().filter(|ticket| ticket.refund_id == Some(id));
            let price = paid_for.map(SoldTicket::price_left).sum();
            balance.add(RefundDebt::implied(id, price, DebtScope::Tickets, "region_lost"));
        }

        let scope = if kept.is_empty() { DebtScope::Rest } else { DebtScope::Tickets };
        let debt = RefundDebt::implied(Uuid::max(), due, scope, "operator");
        balance.add(RefundDebt { stage: DebtStage::New, ..debt });
        (amount, is_disputed) = (balance.missing_of(Uuid::max()), balance.sums().disputed > 0);
    }

    let money = |amount| Money { amount, currency: first.currency };
    Ok(RefundPreview {
        price: money(price),
        refunded_parts: money(price - due),
        returned_at_provider: money((due - amount).max(0)),
        amount: money(amount),
        is_disputed,
    })
}
