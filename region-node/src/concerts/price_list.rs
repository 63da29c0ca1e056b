//! Texts about price categories, fees and tax, for the pages of a concert and of a hold. Pure.

use documents::concert_times::VenueClock;
use documents::price_texts::product_title;
use documents::texts::{HtmlText, PageLanguage};
use region_api::Money;
use region_api::wire::{Concert, ConcertTier, FULL_PRICE, PriceCategory};

/// Such as "Child: €30.00".
pub(crate) fn name_and_price(
    language: &PageLanguage,
    category: &PriceCategory,
    price: Money,
) -> HtmlText {
    let title = match category.name.as_str() {
        FULL_PRICE => language.say("price-full").into(),
        _ => category.title().into(),
    };
    language.fill("price-named", [("title", title), ("price", language.money(price).into())])
}

/// Names the tickets of which a category with `needs_full_price` needs one.
fn needed_tickets(language: &PageLanguage, offered: &[PriceCategory]) -> HtmlText {
    let others = offered.iter().filter(|it| !it.needs_full_price && it.name.as_str() != FULL_PRICE);
    others.fold(language.say("price-not-alone"), |rule, other| {
        language.fill("price-or-with", [("rule", rule.into()), ("title", other.title().into())])
    })
}

/// The conditions of one of the `offered` categories, if it has any.
pub(crate) fn category_rules(
    language: &PageLanguage,
    category: &PriceCategory,
    offered: &[PriceCategory],
) -> Option<HtmlText> {
    let not_alone = category.needs_full_price.then(|| needed_tickets(language, offered));
    let proof = Some(&category.proof).filter(|proof| !proof.is_empty());
    let proof = proof.map(|proof| language.fill("price-proof", [("proof", proof.into())]));
    not_alone.into_iter().chain(proof).reduce(|first, next| HtmlText::joined(&first, " · ", &next))
}

/// The lines below the title of a tier: its parts, its days, its kind of seats, and its fee.
pub(super) fn tier_notes(
    clock: VenueClock<'_>,
    concert: &Concert,
    tier: &ConcertTier,
) -> Vec<HtmlText> {
    let language = clock.language;
    let parts = (tier.takes.len() > 1 && !concert.is_train()).then(|| {
        let titles = Vec::from_iter(tier.takes.iter().map(|it| product_title(concert, it)));
        language.fill("pass-includes", [("tiers", (&titles.join(" + ")).into())])
    });
    let days = clock.own_lines(&concert.ticket_schedule(tier.tier.as_str()));
    let kind = if tier.wheelchair { "seats-wheelchair" } else { "seats-numbered" };
    let seats = tier.seated.then(|| language.say(kind));
    let fee = tier.fee.filter(|fee| *fee > 0).map(|amount| {
        let fee = language.money(Money { amount, ..tier.price });
        language.fill("price-has-fee", [("fee", fee.into())])
    });
    parts.into_iter().chain(days).chain(seats).chain(fee).collect()
}

/// These lines and the tier's categories, for a page without a form.
pub(super) fn tier_details(
    clock: VenueClock<'_>,
    concert: &Concert,
    tier: &ConcertTier,
) -> Vec<HtmlText> {
    let language = clock.language;
    let categories = tier.prices.iter().map(|category| {
        let price = Money { amount: category.amount, ..tier.price };
        let named = name_and_price(language, category, price);
        match category_rules(language, category, &tier.prices) {
            Some(rules) => HtmlText::joined(&named, " · ", &rules),
            None => named,
        }
    });
    tier_notes(clock, concert, tier).into_iter().chain(categories).collect()
}

/// The note below all prices of a concert.
pub(super) fn price_note(language: &PageLanguage, concert: &Concert) -> HtmlText {
    let rate = concert.vat_rate.map(|rate| language.decimal(rate));
    let vat = rate.map(|rate| language.fill("price-has-vat", [("rate", (&rate).into())]));
    let note = language.say("price-of-one");
    vat.map(|vat| HtmlText::joined(&note, " ", &vat)).unwrap_or(note)
}
