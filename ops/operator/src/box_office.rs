//! The money of the box office in the output of commands. The provider neither has it nor sends it
//! back.

use crate::output;
use region_api::Money;
use region_api::money::amount_text;
use region_api::wire::{HandRefund, PaidBy};
use verify::box_office::BoxOfficeAccount;

const RECORD_HINT: &str = "It stays in `ops refund list` until `ops refund paid` records it.";

/// Prints the sums of the box office, if it has sold anything.
pub(crate) fn print_accounts<'a>(accounts: impl IntoIterator<Item = &'a BoxOfficeAccount>) {
    let tickets = ["concert", "box office", "tickets sold", "refunded"];
    let mut table =
        output::table(&[&tickets[..], &["received", "refunded or owed", "kept"]].concat());
    for it in accounts {
        let money = |amount| amount_text(amount, &it.currency);
        table.add_row([
            it.concert.to_string(),
            it.paid_by.to_string(),
            it.tickets_sold.to_string(),
            it.tickets_refunded.to_string(),
            money(it.received),
            money(it.refunded),
            money(it.received - it.refunded),
        ]);
    }
    if !table.is_empty() {
        output::line(table);
    }
}

/// Prints the orders of a cancelled concert that staff have to pay back, if there are any.
pub(crate) fn print_hand_refunds<'a>(refunds: impl IntoIterator<Item = &'a HandRefund>) {
    let mut table = output::table(&["order", "paid by", "pay back"]);
    for HandRefund { order, paid_by, amount } in refunds {
        table.add_row([order.clone(), paid_by.to_string(), amount.to_string()]);
    }
    if !table.is_empty() {
        output::line("No money is sent for these orders of the box office. Pay it back by hand:");
        output::line(table);
        output::line(common::program_name::in_message(RECORD_HINT));
    }
}

/// Says what becomes of the price of refunded tickets.
pub(crate) fn describe_refund(price: Money, paid_by: Option<PaidBy>) -> String {
    match paid_by {
        None => format!("{price} goes back to the buyer"),
        Some(PaidBy::Guest) => "a guest gets no money back".to_owned(),
        Some(paid_by) => {
            let hint = common::program_name::in_message(RECORD_HINT);
            format!("no money is sent: pay {price} back by hand ({paid_by}). {hint}")
        }
    }
}
