//! Names and prices of tickets, for pages, mails and PDF files.

use region_api::wire::{Concert, OrderLine, Ticket, price_of_ticket};
use region_api::{Money, TierName};

use crate::texts::{HtmlText, PageLanguage, isolate};

/// The price that was paid for a ticket of an order. Its tier may have another one by now.
pub fn ticket_price(ticket: &Ticket, total: Money, quantity: u16) -> Money {
    Money { amount: price_of_ticket(ticket.line.as_ref(), total.amount, quantity), ..total }
}

/// The title of a tier, a pass or a trip, or its name if the concert lacks it.
pub fn product_title(concert: &Concert, name: &TierName) -> String {
    concert.product(name.as_str()).map_or_else(|| name.to_string(), |it| it.title.clone())
}

/// The titles of a buyer's preferences, such as "Friday / Weekend".
pub fn list_titles(concert: &Concert, names: &[TierName]) -> String {
    Vec::from_iter(names.iter().map(|name| product_title(concert, name))).join(" / ")
}

/// The title of a tier, followed by that of the line's category if it has one.
pub fn tier_and_category(tier: &str, line: Option<&OrderLine>) -> String {
    match line.and_then(|line| line.title.as_deref()) {
        Some(category) => format!("{}, {}", isolate(tier), isolate(category)),
        None => tier.to_owned(),
    }
}

/// Says what the holder of a ticket with this line shows at the door.
pub fn proof_text(language: &PageLanguage, line: Option<&OrderLine>) -> Option<HtmlText> {
    Some(language.fill("price-proof", [("proof", line?.proof.as_ref()?.into())]))
}

/// The different lines of an order, each with its number of tickets.
pub fn count_lines(lines: &[OrderLine]) -> Vec<(&OrderLine, u16)> {
    let mut counted: Vec<(&OrderLine, u16)> = Vec::new();
    for line in lines {
        match counted.iter_mut().find(|(known, _)| *known == line) {
            Some((_, tickets)) => *tickets += 1,
            None => counted.push((line, 1)),
        }
    }
    counted
}
