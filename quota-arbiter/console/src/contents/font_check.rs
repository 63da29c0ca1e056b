//! The readiness check of fonts. Only nodes know their fonts, so the leader asks them about the
//! characters of the concerts whose lists operators are looking at.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Instant,
};

use arbiter_api::{ConcertOrder, advice};
use parking_lot::Mutex;
use region_api::{SeatMap, seat_map::SeatNames};

use super::{
    layout::list_text,
    readiness::{CheckOutcome, FixPlace, ReadinessFacts, failed, not_known},
};
use crate::limits::{READINESS_WATCH_TIME, WATCHED_CHARACTERS_MAX};

/// The characters to ask nodes about, each with the time at which a list last needed it.
#[derive(Default)]
pub struct WatchedCharacters(Mutex<BTreeMap<char, Instant>>);

impl WatchedCharacters {
    pub(crate) fn watch(&self, order: &ConcertOrder, seat_map: Option<&SeatMap>) {
        let now = Instant::now();
        let printed = printed_characters(order, seat_map);
        self.0.lock().extend(printed.into_iter().map(|letter| (letter, now)));
    }

    pub fn recent(&self) -> String {
        let mut watched = self.0.lock();
        watched.retain(|_, at| at.elapsed() < READINESS_WATCH_TIME);
        watched.keys().take(WATCHED_CHARACTERS_MAX).collect()
    }
}

/// The characters on a concert's tickets, without ASCII, which every node has.
fn printed_characters(order: &ConcertOrder, seat_map: Option<&SeatMap>) -> BTreeSet<char> {
    let concert = &order.definition;
    let products = Vec::from_iter(concert.listed_products().map(|it| it.body));
    let tiers = products.iter().map(|tier| &tier.title);
    let categories = products.iter().flat_map(|tier| &tier.prices);
    let texts = [&concert.title, &concert.venue, &concert.address].into_iter().chain(tiers);
    let texts = texts.chain(categories.flat_map(|it| [&it.title, &it.proof]));
    let places = seat_map.into_iter().flat_map(|map| &map.plan().blocks).flat_map(|block| {
        let seats = if let SeatNames::List(names) = &block.seats { &names[..] } else { &[] };
        [&block.section, &block.row].into_iter().chain(seats)
    });
    texts.chain(places).flat_map(|text| text.chars()).filter(|letter| !letter.is_ascii()).collect()
}

impl ReadinessFacts<'_> {
    pub(crate) fn fonts(&self) -> CheckOutcome {
        let printed = printed_characters(self.order, self.sale.seat_map.as_ref());
        for (region, node) in self.nodes() {
            let missing = node.fonts.missing.chars().filter(|letter| printed.contains(letter));
            let named = missing.map(|letter| format!("{letter} (U+{:04X})", u32::from(letter)));
            let named = list_text(named);
            if !named.is_empty() {
                return failed(
                    format!("No font of {} in {region} has {named}", node.node),
                    "PDF tickets leave such symbols out, and show boxes for such letters. Change \
                     the text, or ask your engineer to install a font and restart the node.",
                    Some("sudo apt-get install fonts-noto-core fonts-noto-cjk"),
                )
                .at(FixPlace::ConcertForm(""));
            }
        }

        let is_checked =
            |&letter: &char| self.nodes().all(|(_, node)| node.fonts.checked.contains(letter));
        let all_report = self.lacking("fonts", |_| true).is_none();
        if printed.is_empty() || all_report && printed.iter().all(is_checked) {
            return CheckOutcome::Passed("Tickets can show every character".to_owned());
        }
        not_known(
            "Not all nodes have looked up the characters of the tickets".to_owned(),
            "Nodes report this within seconds. If they do not, see whether they run:",
            Some(advice::STATUS),
        )
    }
}
