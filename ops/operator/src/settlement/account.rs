//! The final accounts of concerts as a table.

use crate::output::{self, TextTable};
use region_api::ConcertName;
use region_api::money::amount_text;
use std::collections::BTreeMap;

use verify::account::ConcertAccount;

/// One row for each concert and currency.
pub(crate) fn account_table(accounts: &BTreeMap<ConcertName, ConcertAccount>) -> TextTable {
    let headings = ["concert", "tickets sold", "refunded"];
    let money_headings = ["received", "paid back", "kept", "at the provider", ""];
    let mut table = output::table(&[&headings[..], &money_headings].concat());
    for (concert, ConcertAccount { tickets_sold, tickets_refunded, money, .. }) in accounts {
        let tickets = [concert.to_string(), tickets_sold.to_string(), tickets_refunded.to_string()];
        if money.is_empty() {
            table.add_row([&tickets[..], &["-", "-", "-", "-", ""].map(String::from)].concat());
        }
        for (currency, sum) in money {
            let amounts = [Some(sum.received), Some(sum.refunded), Some(sum.kept), sum.at_provider];
            let amounts = amounts.map(|it| it.map_or("-".into(), |it| amount_text(it, currency)));
            table.add_row([&tickets[..], &amounts, &[sum.remarks(currency)]].concat());
        }
    }
    table
}
