//! The part of a payment's metadata that says what it buys, so that a restored region can issue a
//! lost order again. It has no name and no address.
//!
//! Stripe allows 50 keys of 40 characters, and values of 500: <https://docs.stripe.com/metadata>.

use region_api::payment_provider::ORDER_KEY;
use region_api::wire::OrderLine;
use std::collections::BTreeMap;

const VALUE_MAX_CHARS: usize = 500;
/// The lines continue from key to key. An order whose lines are longer is not described at all.
const LINES_KEYS: [&str; 12] = [
    "order_lines_1",
    "order_lines_2",
    "order_lines_3",
    "order_lines_4",
    "order_lines_5",
    "order_lines_6",
    "order_lines_7",
    "order_lines_8",
    "order_lines_9",
    "order_lines_10",
    "order_lines_11",
    "order_lines_12",
];

/// The tickets of a hold.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldTickets {
    /// Name of the tier, pass or trip.
    pub product: String,
    /// Number of tickets.
    pub quantity: u16,
    /// Missing in a tier without seats.
    pub first_seat: Option<u32>,
    /// One for each ticket; missing if the buyer has chosen no prices.
    pub lines: Option<Vec<OrderLine>>,
}

/// An order as its payment describes it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct OrderMetadata {
    /// The reservation id as the buyer has it.
    pub(crate) signed_id: String,
    pub(crate) tickets: HeldTickets,
    /// Tag of the language for mails.
    pub(crate) language: Option<String>,
}

impl OrderMetadata {
    pub(crate) fn write(self) -> Vec<(&'static str, String)> {
        let HeldTickets { product, quantity, first_seat, lines } = self.tickets;
        let lines = Vec::from_iter(lines.as_deref().map(pack_lines).unwrap_or_default().chars());
        if lines.len() > LINES_KEYS.len() * VALUE_MAX_CHARS {
            return Vec::new();
        }

        let mut fields = vec![
            (ORDER_KEY, self.signed_id),
            ("order_product", product),
            ("order_quantity", quantity.to_string()),
        ];
        fields.extend(first_seat.map(|seat| ("order_seat", seat.to_string())));
        fields.extend(self.language.map(|tag| ("order_language", tag)));
        let parts = lines.chunks(VALUE_MAX_CHARS).map(String::from_iter);
        fields.extend(LINES_KEYS.into_iter().zip(parts));
        // An empty value deletes its key at Stripe.
        fields.retain(|(_, value)| !value.is_empty());
        fields
    }

    /// `None` for a payment of release 0.1.4 or earlier, or with damaged fields.
    pub(crate) fn read(metadata: &BTreeMap<String, String>) -> Option<Self> {
        let text = |key: &str| metadata.get(key).cloned();
        let packed: String = LINES_KEYS.into_iter().filter_map(text).collect();
        let tickets = HeldTickets {
            product: text("order_product")?,
            quantity: text("order_quantity")?.parse().ok()?,
            first_seat: text("order_seat").map(|seat| seat.parse()).transpose().ok()?,
            lines: if packed.is_empty() { None } else { Some(unpack_lines(&packed)?) },
        };
        Some(Self { signed_id: text(ORDER_KEY)?, tickets, language: text("order_language") })
    }
}

/// JSON of the different lines, and of each ticket's index in these.
fn pack_lines(lines: &[OrderLine]) -> String {
    let (mut different, mut indexes) = (Vec::new(), Vec::new());
    for line in lines {
        if !different.contains(&line) {
            different.push(line);
        }
        indexes.extend(different.iter().position(|known| *known == line));
    }
    serde_json::json!([different, indexes]).to_string()
}

fn unpack_lines(packed: &str) -> Option<Vec<OrderLine>> {
    let (different, indexes): (Vec<OrderLine>, Vec<usize>) = serde_json::from_str(packed).ok()?;
    indexes.into_iter().map(|index| different.get(index).cloned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::ReservationId;
    use region_api::limits::{CATEGORIES_PER_TIER_MAX, QUANTITY_MAX};

    fn largest_order(text_chars: usize) -> OrderMetadata {
        let line = |number: u16| OrderLine {
            title: Some("票".repeat(text_chars)),
            proof: Some("é".repeat(text_chars)),
            amount: i64::from(number % (CATEGORIES_PER_TIER_MAX as u16 + 1)),
            ..OrderLine::default()
        };
        let lines = Some((0..QUANTITY_MAX).map(line).collect());
        let (product, quantity) = ("A".to_owned(), QUANTITY_MAX);
        OrderMetadata {
            signed_id: "x".repeat(ReservationId::TEXT_MAX),
            tickets: HeldTickets { product, quantity, first_seat: Some(7), lines },
            language: Some("ja".to_owned()),
        }
    }

    #[test]
    fn the_largest_order_stays_within_stripe_s_limits_and_is_read_again() {
        let fields = largest_order(200).write();
        // The other keys of a payment are fewer than ten.
        assert!(fields.len() <= 40);
        for (key, value) in &fields {
            assert!(key.starts_with(ORDER_KEY) && key.len() <= 40, "{key}");
            assert!(value.chars().count() <= 500, "{key}");
        }

        let mut stored = BTreeMap::from_iter(fields.into_iter().map(|(k, v)| (k.to_owned(), v)));
        assert_eq!(OrderMetadata::read(&stored), Some(largest_order(200)));
        stored.remove("order_lines_1");
        assert_eq!(OrderMetadata::read(&stored), None);
        assert_eq!(largest_order(300).write(), []);
    }
}
