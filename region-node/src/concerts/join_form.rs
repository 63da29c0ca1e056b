//! The answers in the form of a concert, their errors, and the fields for an identity document.

use documents::texts::{HtmlText, PageLanguage};
use region_api::TierName;
use region_api::wire::Concert;

use super::price_counts::PriceCounts;
use crate::limits::CHOICES_QUERY_MAX_BYTES;

/// Names and ids of the fields for an identity document.
const NAME: &str = "identity_name";
const NUMBER: &str = "identity_number";

/// A buyer's choices in the form of a concert. Not `Debug`: logs must contain neither document nor
/// code.
#[derive(Clone, Default, PartialEq, Eq, serde::Deserialize)]
#[serde(default)]
pub(crate) struct JoinForm {
    /// A train's stop at which the trip begins, from 1.
    pub(crate) from: Option<usize>,
    /// The stop at which it ends.
    pub(crate) to: Option<usize>,
    /// Whether the buyer only asks for the prices of that trip, and does not join yet.
    pub(crate) show_trip: bool,
    /// Preferred tier, or class of a train.
    pub(crate) first: String,
    /// Number of tickets.
    pub(crate) quantity: Option<u16>,
    /// The steppers. Unless they are empty, `first` and `quantity` follow from them.
    #[serde(skip)]
    pub(crate) counts: PriceCounts,
    /// Tier to take if the first one sells out. May be empty.
    pub(crate) second: String,
    /// Whether fewer tickets are fine too.
    pub(crate) any_quantity: bool,
    /// Reservation that the buyer gives up for these tickets. May be empty.
    pub(crate) instead_of: String,
    /// Whether the buyer also gives it up if it has tickets on hold.
    pub(crate) give_back: bool,
    /// Name on the identity document, where the concert requires one.
    pub(crate) identity_name: String,
    /// Number of that document.
    pub(crate) identity_number: String,
    /// Code for a presale, a hidden tier or a discount. May be empty.
    pub(crate) code: String,
    /// A second code, for a discount. May be empty.
    pub(crate) price_code: String,
    /// Whether the form showed the tiers that the code opens.
    pub(crate) code_seen: bool,
    /// Whether the buyer only asks for these tiers, and does not join yet.
    pub(crate) use_code: bool,
    /// Whether the form was shown before the sale opened.
    pub(crate) early: bool,
    /// The address, in the form of the waiting list.
    pub(crate) email: String,
    /// The rejected reservation whose page has that form. May be empty.
    pub(crate) reservation: String,
    /// Whether the entry for that reservation also takes tiers that go on sale later.
    pub(crate) later_tiers: bool,
    /// The region of the entry that such a form changes. May be empty.
    pub(crate) entry_region: String,
    /// A challenge, from the page that solves it. May be empty.
    pub(crate) nonce: String,
    /// Its solution.
    pub(crate) solution: String,
    /// The token of a check for humans, from the page of that check. May be empty.
    pub(crate) human_check: String,
}

impl JoinForm {
    /// Reads a body or a query.
    pub(crate) fn read(fields: &[u8]) -> Self {
        let mut form: Self = serde_urlencoded::from_bytes(fields).unwrap_or_default();
        form.counts = PriceCounts::read(fields);
        if !form.counts.is_empty() {
            form.first = form.counts.only_tier().map(ToString::to_string).unwrap_or_default();
            form.quantity = form.counts.quantity();
        }
        form
    }

    /// The fields `code` and `price_code`, as far as they are filled in.
    pub(crate) fn codes(&self) -> [Option<&str>; 2] {
        [&self.code, &self.price_code].map(|typed| Some(typed.trim()).filter(|it| !it.is_empty()))
    }

    /// The choices and the codes as a query, to which a sign-in returns. The identity document
    /// stays out of addresses.
    pub(crate) fn to_query(&self) -> String {
        let mut query = url::form_urlencoded::Serializer::new(String::new());
        query.append_pair("any_quantity", &self.any_quantity.to_string());
        for (name, tier) in [("first", &self.first), ("second", &self.second)] {
            query.extend_pairs(TierName::new(tier).is_ok().then_some((name, tier)));
        }
        query.extend_pairs(self.quantity.map(|quantity| ("quantity", quantity.to_string())));
        for (name, typed) in ["code", "price_code"].into_iter().zip(self.codes()) {
            query.extend_pairs(typed.map(|typed| (name, typed)));
        }
        query.extend_pairs(self.stop_fields());
        let short = query.finish();

        // A stepper at 0 only matters for the discount of a code.
        let steppers = self.counts.fields().filter(|(_, count)| count != "0" || self.code_seen);
        let whole = steppers.fold(short.clone(), |all, (name, n)| format!("{all}&{name}={n}"));
        if whole.len() <= CHOICES_QUERY_MAX_BYTES { whole } else { short }
    }

    fn stop_fields(&self) -> impl Iterator<Item = (&'static str, String)> {
        let stops = [("from", self.from), ("to", self.to)].into_iter();
        stops.filter_map(|(name, stop)| Some((name, stop?.to_string())))
    }

    /// Fields of a form that asks for the same.
    pub(crate) fn fields(&self) -> Vec<(String, String)> {
        let mut fields = vec![
            ("first", self.first.clone()),
            ("quantity", self.quantity.unwrap_or(1).to_string()),
            ("second", self.second.clone()),
            ("any_quantity", self.any_quantity.to_string()),
            ("instead_of", self.instead_of.clone()),
        ];
        fields.extend(self.stop_fields());
        let typed = [
            (NAME, &self.identity_name),
            (NUMBER, &self.identity_number),
            ("code", &self.code),
            ("price_code", &self.price_code),
            ("email", &self.email),
            ("entry_region", &self.entry_region),
            ("reservation", &self.reservation),
        ];
        let given = typed.into_iter().filter(|(_, value)| !value.is_empty());
        fields.extend(given.map(|(name, value)| (name, value.clone())));
        fields.extend(self.code_seen.then(|| ("code_seen", "true".to_owned())));
        fields.extend(self.give_back.then(|| ("give_back", "true".to_owned())));
        fields.extend(self.later_tiers.then(|| ("later_tiers", "true".to_owned())));
        fields.extend(self.early.then(|| ("early", "true".to_owned())));
        let fields = fields.into_iter().map(|(name, value)| (name.to_owned(), value));
        fields.chain(self.counts.fields()).collect()
    }
}

/// Error messages of a form, by question.
#[derive(Debug, Clone, Default)]
pub(crate) struct JoinFormProblems {
    pub(crate) first: Option<HtmlText>,
    pub(crate) quantity: Option<HtmlText>,
    pub(crate) identity_name: Option<HtmlText>,
    pub(crate) identity_number: Option<HtmlText>,
    pub(crate) code: Option<HtmlText>,
    pub(crate) price_code: Option<HtmlText>,
    /// The button was pressed before the opening.
    pub(crate) early: Option<HtmlText>,
}

impl JoinFormProblems {
    pub(crate) fn is_empty(&self) -> bool {
        let Self { first, quantity, identity_name, identity_number, code, price_code, early } =
            self;
        [first, quantity, identity_name, identity_number, code, price_code, early]
            .into_iter()
            .all(Option::is_none)
    }
}

/// Most tickets that one join can ask for.
pub(crate) fn largest_quantity(concert: &Concert) -> u16 {
    let per_identity = concert.max_per_identity.unwrap_or(u16::MAX);
    concert.max_per_order.min(concert.max_per_person).min(per_identity).max(1)
}

/// A text field for the identity document.
pub(super) struct IdentityField {
    pub(super) name: &'static str,
    pub(super) label: HtmlText,
    pub(super) autocomplete: &'static str,
    pub(super) value: String,
    pub(super) error: Option<HtmlText>,
}

impl IdentityField {
    /// The fields of a concert: none, unless it has a limit per identity.
    pub(super) fn all(
        language: &PageLanguage,
        concert: &Concert,
        form: &JoinForm,
        problems: &JoinFormProblems,
    ) -> Vec<Self> {
        if concert.max_per_identity.is_none() {
            return Vec::new();
        }
        vec![
            Self {
                name: NAME,
                label: language.say("identity-name"),
                autocomplete: "name",
                value: form.identity_name.clone(),
                error: problems.identity_name.clone(),
            },
            Self {
                name: NUMBER,
                label: language.say("identity-number"),
                autocomplete: "off",
                value: form.identity_number.clone(),
                error: problems.identity_number.clone(),
            },
        ]
    }
}
