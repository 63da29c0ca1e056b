//! The consequences that an editor confirms before a valid form is saved: mails to buyers,
//! values that are likely a mistake, and the gaps of a concert that is being published.

use jiff::tz::TimeZone;
use region_api::{
    InvalidField, Timestamp,
    shop::ShopKey,
    venue_zone::venue_time,
    wire::{ConcertDefinition, messages::MailedChange},
};
use serde_json::json;
use sha2::{Digest as _, Sha256};

use super::{form::ConcertForm, values::form_settings};
use crate::{context::ConsoleContext, parts::mail_notice::MailNotice};

/// The question on the page.
pub(super) struct SaveQuestion {
    /// The page sends it back, so that a confirmation holds only for what was shown.
    pub(super) digest: String,
    pub(super) warnings: Vec<String>,
    pub(super) mails: Option<MailNotice>,
}

pub(super) fn digest_of(definition: &ConcertDefinition) -> String {
    let digest = Sha256::digest(json!(definition).to_string());
    digest.iter().take(8).fold(0_u64, |number, byte| number << 8 | u64::from(*byte)).to_string()
}

/// The warnings of `concert change`, each after the label of its field.
pub(super) fn warnings(form: &ConcertForm, new: &ConcertDefinition, now: Timestamp) -> Vec<String> {
    let before = form.is_edit().then_some(&form.base);
    let mut found = new.likely_mistakes(before);
    // The reader has refused those that can be corrected.
    let doubtful = new.doubtful_dates(before);
    found.retain(|it| !doubtful.contains(it) && it.field != "translations");
    // A copy too can keep the translations of another title.
    found.extend(new.doubtful_translations(Some(&form.base)));
    found.extend(before.and_then(|before| new.move_into_past(before, now)));
    if new.picture_url.is_some() && new.picture_url != form.base.picture_url {
        let message = match new.picture {
            Some(_) => "is not shown while the concert has a poster",
            None => "is shown only if an engineer has allowed its host. A poster always works",
        };
        found.push(InvalidField::new("picture_url", message));
    }

    let gaps = if form.is_publishing() { gaps_before_publishing(new, now) } else { Vec::new() };
    gaps.into_iter().map(str::to_owned).chain(found.into_iter().map(after_label)).collect()
}

/// What the invoices of a new tax rate will lack. Needs a node's report on the shop.
pub(super) fn invoice_warning(
    context: &ConsoleContext,
    form: &ConcertForm,
    new: &ConcertDefinition,
) -> Option<String> {
    if !new.changes_invoices(form.is_edit().then_some(&form.base)) {
        return None;
    }
    context.shop_has(ShopKey::VAT_ID)?;
    new.invoice_warning(|key| context.shop_has(key) == Some(true)).map(after_label)
}

/// Set if the check for bots is being turned on, and a node could not verify it.
pub(super) fn check_warning(
    context: &ConsoleContext,
    form: &ConcertForm,
    new: &ConcertDefinition,
) -> Option<String> {
    let is_added = new.human_check && !(form.is_edit() && form.base.human_check);
    let vitals = context.arbiter.vitals();
    let lacks_keys = vitals.values().flat_map(|region| &region.0).any(|node| !node.checks_humans);
    let message = "keeps all new buyers out until your engineer has entered the provider's keys";
    (is_added && lacks_keys).then(|| after_label(InvalidField::new("human_check", message)))
}

fn after_label(InvalidField { field, message }: InvalidField) -> String {
    let label = form_settings().find(|it| it.name == field).map(|it| it.label);
    let label = label.or(match field.as_str() {
        "personal_codes" => Some("Personal codes"),
        "admits_from" => Some("Admits from"),
        "stops" => Some("Stops"),
        _ => None,
    });
    format!("“{}” {message}.", label.unwrap_or(&field))
}

/// What every buyer would miss on the concert's page, or what keeps it from selling.
pub(crate) fn gaps_before_publishing(it: &ConcertDefinition, now: Timestamp) -> Vec<&'static str> {
    let is_past = |at: Option<Timestamp>| at.is_some_and(|at| at <= now);
    let (sells, is_event) = (it.gate.is_none(), it.gate.is_none() && !it.is_train());
    let is_bare = it.picture.is_none() && it.picture_url.is_none() && it.description.is_empty();
    let has_codes = !it.codes.is_empty() || !it.personal_codes.is_empty();
    let is_hidden = !has_codes && it.listed_products().all(|product| product.body.hidden);
    let gaps = [
        (is_hidden, "All its tickets are hidden, so only the box office sells them."),
        (sells && it.starts_at.is_none(), "It has no date, so its tickets have none."),
        (is_event && it.venue.is_empty(), "It has no venue."),
        (is_event && is_bare, "It has neither a poster nor a description."),
        (is_past(it.end_of_all_days().or(it.starts_at)), "Its date has passed."),
        (is_past(it.sale_closes_at), "Its sale has closed already."),
        (it.tiers.iter().all(|tier| tier.total == 0), "It has no tickets."),
    ];
    gaps.into_iter().filter_map(|(applies, gap)| applies.then_some(gap)).collect()
}

/// The mail that a change sends at once. Follows the regions' trigger `note_concert_move`: adding
/// or removing a detail moves nothing.
pub(super) fn mailed_change(
    old: &ConcertDefinition,
    new: &ConcertDefinition,
    now: Timestamp,
) -> Option<MailedChange> {
    let address = |it: &ConcertDefinition| (!it.address.is_empty()).then(|| plain(&it.address));
    let clock = |it: &ConcertDefinition| {
        let local = venue_time(Some(it.time_zone.as_ref()?), &TimeZone::UTC, new.starts_at?);
        Some(local.strftime("%Y-%m-%d %H:%M").to_string())
    };
    let is_reminder_due = |it: &ConcertDefinition| {
        let times = it.starts_at.zip(it.remind_before_ms);
        times.is_some_and(|(start, before_ms)| now < start && start <= now.plus_ms(before_ms))
    };

    if plain(&old.venue) != plain(&new.venue) || differ(address(old), address(new)) {
        Some(MailedChange::NewPlace(new.into()))
    } else if !new.moved_products(old).is_empty() || differ(clock(old), clock(new)) {
        Some(MailedChange::NewTime(new.into()))
    } else {
        (is_reminder_due(new) && !is_reminder_due(old)).then_some(MailedChange::Reminder)
    }
}

fn differ<T: PartialEq>(old: Option<T>, new: Option<T>) -> bool {
    old.zip(new).is_some_and(|(old, new)| old != new)
}

/// A place without case, spaces and punctuation, like `plain_place` in SQL. Numbers stay apart.
fn plain(place: &str) -> String {
    let is_gap = |it: char| {
        it.is_whitespace()
            || "-.,;:!/()\"'\u{60c}、。（），".contains(it)
            || ('\u{2010}'..='\u{201f}').contains(&it)
    };
    let is_digit = |it: char| it.is_ascii_digit();
    let mut plain = String::new();
    for word in place.to_lowercase().split(is_gap) {
        if plain.ends_with(is_digit) && word.starts_with(is_digit) {
            plain.push(' ');
        }
        plain.push_str(word);
    }
    plain
}
