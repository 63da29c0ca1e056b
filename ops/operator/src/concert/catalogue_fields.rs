//! The fields from format 5 on as a whole: which of them a new definition takes over from the
//! stored one, and their values for people.
//!
//! A file or a command line that was written before somebody added codes or hid a tier must not
//! undo that. So these fields change only where they are named.

use super::pass_fields;
use region_api::wire::setting::{ConcertSetting, SettingKind};
use region_api::wire::{
    AccessCode, CodeSeries, ConcertDefinition, DrawPer, PassDefinition, PriceCategory,
    TierDefinition,
};
use region_api::{Money, TierName, Timestamp};
use serde_json::Value;
use std::time::Duration;

/// The value of a setting that is absent.
pub(super) const NONE: &str = "none";

pub(super) fn or_none(value: Option<impl ToString>) -> String {
    value.map_or_else(|| NONE.to_owned(), |value| value.to_string())
}

pub(super) fn yes_or_no(value: bool) -> String {
    if value { "yes" } else { "no" }.to_owned()
}

pub(super) fn duration_text(ms: u64) -> String {
    humantime::format_duration(Duration::from_millis(ms)).to_string()
}

/// The value of a setting for people.
pub(super) fn value_text(
    setting: &ConcertSetting,
    definition: &ConcertDefinition,
    time: impl Fn(Timestamp) -> String,
) -> String {
    match (setting.kind, setting.value(definition)) {
        (_, Value::Null) => NONE.to_owned(),
        (SettingKind::Line, Value::String(text)) if !setting.is_kept() => format!("\"{text}\""),
        (SettingKind::Line | SettingKind::Text, Value::String(text)) => or_none(quoted(&text)),
        (SettingKind::Time, _) => or_none(setting.time(definition).map(time)),
        (SettingKind::Duration(..), ms) => or_none(ms.as_u64().map(duration_text)),
        (SettingKind::Rate, rate) => format!("{rate} %"),
        (_, Value::Bool(value)) => yes_or_no(value),
        (_, Value::String(text)) => text,
        (_, number) => number.to_string(),
    }
}

/// Copies the fields from `old` that are not given. `is_given` gets the tier, if the field is a
/// tier's, and the field's name.
pub(super) fn keep_fields(
    new: &mut ConcertDefinition,
    old: &ConcertDefinition,
    is_given: impl Fn(Option<&TierName>, &str) -> bool,
) {
    fn keep<T: Clone>(is_given: bool, new: &mut T, old: &T) {
        if !is_given {
            new.clone_from(old);
        }
    }

    for setting in ConcertSetting::kept().filter(|it| !is_given(None, it.name)) {
        // The terms of returns end with the returns.
        if new.refundable || !setting.needs_returns {
            setting.copy(new, old);
        }
    }
    keep(is_given(None, "codes"), &mut new.codes, &old.codes);
    keep(is_given(None, "personal_codes"), &mut new.personal_codes, &old.personal_codes);
    for series in &mut new.personal_codes {
        if let Some(old) = old.code_series(&series.name) {
            series.revoked = series.revoked.union(&old.revoked);
        }
    }

    let keep_offer = |new: &mut TierDefinition, old: &TierDefinition| {
        let has = |field: &str| is_given(Some(&old.tier), field);
        keep(has("fee"), &mut new.fee, &old.fee);
        keep(has("prices"), &mut new.prices, &old.prices);
        keep(has("hidden"), &mut new.hidden, &old.hidden);
    };
    for new in &mut new.tiers {
        let Some(old) = old.tiers.iter().find(|old| old.tier == new.tier) else { continue };
        keep_offer(new, old);
    }
    for new in &mut new.passes {
        let Some(old) = old.passes.iter().find(|old| old.tier == new.tier) else { continue };
        let mut body = new.body();
        keep_offer(&mut body, &old.body());
        *new = PassDefinition::from_body(body, new.takes.clone());
    }
}

/// The definition without these fields, whose validity can depend on those that are kept.
pub(super) fn without_fields(definition: &ConcertDefinition) -> ConcertDefinition {
    let plain = |it: &TierDefinition| TierDefinition::new(it.tier.clone(), it.price, it.total);
    let tiers = definition.tiers.iter().map(plain).collect();
    let blank = ConcertDefinition::new(String::new(), definition.sale_opens_at, tiers);
    let mut without = ConcertDefinition { passes: Vec::new(), ..definition.clone() };
    ConcertSetting::kept().for_each(|it| it.reset(&mut without));
    keep_fields(&mut without, &blank, |_, _| false);
    if let Some(draw) = without.draw.as_mut().filter(|draw| draw.per == DrawPer::Code) {
        draw.per = DrawPer::User;
    }
    without
}

/// Name and value of each field. Tiers have only those that they use.
pub(super) fn settings(
    d: &ConcertDefinition,
    time: impl Fn(Timestamp) -> String + Copy,
) -> Vec<(String, String)> {
    let plain = ConcertSetting::kept().filter(|it| it.kind != SettingKind::Languages);
    let of_concert = plain.map(|it| (it.heading().to_owned(), value_text(it, d, time)));
    let mut all = Vec::from_iter(of_concert);
    all.extend(pass_fields::settings(d, time));

    for product in d.listed_products() {
        let (tier, noun) = (&product.body, if product.is_tier() { "tier" } else { "pass" });
        let name = |field: &str| format!("{field} of {noun} {}", tier.tier);
        let money = |amount| Money { amount, ..tier.price };
        all.extend(tier.fee.map(|fee| (name("fee"), money(fee).to_string())));
        all.extend(tier.hidden.then(|| (name("access"), "hidden".to_owned())));
        for category in &tier.prices {
            all.push((name(&format!("price {}", category.name)), category_text(category, money)));
        }
    }
    all.extend(d.codes.iter().map(|code| (format!("code {}", code.code), uses_text(code))));
    for series in &d.personal_codes {
        all.push((format!("personal codes {}", series.name), series_text(series)));
    }

    for (language, it) in &d.translations.0 {
        let short = it.texts.iter().map(|(original, text)| (original.as_str(), text));
        let texts = [
            ("title", &it.title),
            ("description", &it.description),
            ("conditions", &it.conditions),
        ];
        for (name, text) in texts.into_iter().chain(short) {
            all.extend(quoted(text).map(|text| (format!("translations {language}:{name}"), text)));
        }
    }
    all
}

/// Like [`settings`], without those that have their default.
pub(super) fn used_settings(definition: &ConcertDefinition) -> Vec<(String, String)> {
    let mut all = settings(definition, |at| definition.time_text(at));
    for unused in ConcertSetting::kept().filter(|it| !it.is_used(definition)) {
        all.retain(|(name, _)| name != unused.heading());
    }
    all
}

/// A text on one line; `None` if it is empty.
fn quoted(text: &str) -> Option<String> {
    let line = text.replace('\n', "\\n").replace(char::is_control, " ");
    (!text.is_empty()).then(|| format!("\"{line}\""))
}

fn category_text(category: &PriceCategory, money: impl Fn(i64) -> Money) -> String {
    let parts = [
        Some(money(category.amount).to_string()),
        quoted(&category.title).map(|title| format!("title {title}")),
        quoted(&category.proof).map(|proof| format!("proof {proof}")),
        category.fee.map(|fee| format!("fee {}", money(fee))),
        category.needs_full_price.then(|| "needs a full price".to_owned()),
        category.needs_code.then(|| "needs a code".to_owned()),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}

/// Without the secret.
fn series_text(series: &CodeSeries) -> String {
    let mut parts = vec![series.count.to_string()];
    parts.extend(series.presale.then(|| "presale".to_owned()));
    parts.extend(series.tiers.iter().map(|name| format!("tier {name}")));
    if !series.revoked.is_empty() {
        parts.push(format!("{} revoked", series.revoked.count()));
    }
    parts.join(", ")
}

fn uses_text(code: &AccessCode) -> String {
    let presale = code.presale.then(|| "presale".to_owned());
    let tiers = code.tiers.iter().map(|name| format!("tier {name}"));
    let prices = code.prices.iter().map(|name| format!("price {name}"));
    let limit = code.limit.map(|tickets| format!("limit {tickets}"));
    presale.into_iter().chain(tiers).chain(prices).chain(limit).collect::<Vec<_>>().join(", ")
}
