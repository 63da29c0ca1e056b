//! The checks of what buyers read: the concert's page, and the seller behind it.

use region_api::shop::ShopKey;

use super::readiness::{
    CheckOutcome,
    FixPlace::{ConcertForm, ConcertOverview, Shop},
    ReadinessFacts, failed,
};

/// The keys that every shop needs, each with the consequence of its lack.
const NEEDED_KEYS: [(&str, ShopKey, &str); 4] = [
    ("Seller's name", ShopKey::NAME, "Pages, mails and tickets do not say who sells."),
    ("Contact", ShopKey::CONTACT, "Buyers with a question cannot reach you."),
    ("Terms", ShopKey::TERMS_URL, "Buyers order without accepting your terms of sale."),
    ("Privacy notice", ShopKey::PRIVACY_URL, "Buyers do not learn what happens to their data."),
];

impl ReadinessFacts<'_> {
    pub(crate) fn promoter_checks(&self) -> Vec<(&'static str, CheckOutcome)> {
        let definition = &self.order.definition;
        let filled = |is_filled: bool, field, fix| match is_filled {
            true => CheckOutcome::Passed("On the concert's page".to_owned()),
            false => failed("Missing".to_owned(), fix, None).at(ConcertForm(field)),
        };

        let mut checks = Vec::new();
        if definition.gate.is_none() {
            let has_poster = definition.picture.is_some() || definition.picture_url.is_some();
            let has_text = !definition.description.is_empty();
            checks.extend([
                ("Poster", filled(has_poster, "picture", "The shop shows only the title.")),
                ("Description", filled(has_text, "description", "Tell buyers what to expect.")),
            ]);
        }
        if definition.gate.is_none() && !definition.is_train() && !definition.unlisted {
            let fix = "Without the venue's address, Google does not list the concert as an event.";
            checks.push(("Address", filled(!definition.address.is_empty(), "address", fix)));
        }
        for (name, key, consequence) in NEEDED_KEYS {
            if definition.gate.is_none() || key != ShopKey::TERMS_URL {
                checks.push((name, self.shop_key(key, consequence)));
            }
        }
        let owes_notice = self.nodes().any(|(_, node)| node.owes_withdrawal_notice);
        let is_event = definition.gate.is_none() && !definition.is_train();
        if owes_notice && is_event && definition.starts_at.is_none() {
            let fix = "Without a date, buyers may have a right of withdrawal, and are not told.";
            checks.push(("Date", filled(false, "starts_at", fix)));
        }
        if definition.stops.len() > 2 && definition.stop_times.is_empty() {
            let fix = "Tickets from later stops cannot say when the train leaves there.";
            checks.push(("Timetable", filled(false, "stop_times", fix)));
        }
        if definition.draft {
            let fix = "Buyers cannot see the concert until you publish it.";
            let draft = failed("It is a draft".to_owned(), fix, None);
            checks.push(("Publication", draft.at(ConcertOverview)));
        }
        checks
    }

    fn shop_key(&self, key: ShopKey, consequence: &'static str) -> CheckOutcome {
        let mut reported = self.nodes().filter_map(|(_, node)| node.shop_keys.as_ref());
        if reported.any(|keys| keys.iter().all(|name| name != key.name)) {
            return failed("Missing".to_owned(), consequence, None).at(Shop(key.name));
        }
        self.lacking("the shop's settings", |node| node.shop_keys.is_some())
            .unwrap_or_else(|| CheckOutcome::Passed("On every page".to_owned()))
    }
}
