//! The part of an entry's page that asks for a card, or says that one is saved: `card.html`.

use super::home::OwnedReservation;
use crate::app::AppState;
use crate::pages::frame::PageRequest;
use common::http::Refusal;
use documents::texts::HtmlText;
use orders::payments::cards::{self, CardEntry, CardError};
use region_api::wire::DrawPer;
use region_api::{Code, Money, Timestamp};

/// Content of `card.html`.
pub(crate) struct CardPart {
    pub(crate) is_saved: bool,
    pub(crate) heading: HtmlText,
    pub(crate) text: HtmlText,
    /// Which cards count, in a draw with one number per card, or that names come first.
    pub(crate) rule: Option<HtmlText>,
    /// `None` while the consent covers all entries.
    pub(crate) form: Option<ConsentForm>,
}

/// The form by which a buyer agrees to a charge.
pub(crate) struct ConsentForm {
    /// The highest charge, minor units.
    pub(crate) amount: i64,
    pub(crate) consent: HtmlText,
    pub(crate) button: HtmlText,
}

impl CardPart {
    /// `consent` is the amount that a saved card may be charged with.
    pub(crate) fn new(request: &PageRequest<'_>, highest: Money, consent: Option<i64>) -> Self {
        let language = request.language();
        let with_price = |id, amount| {
            language.fill(id, [("price", language.money(Money { amount, ..highest }).into())])
        };
        let form = |button| ConsentForm {
            amount: highest.amount,
            consent: with_price("card-consent", highest.amount),
            button,
        };
        let (heading, text, form) = match consent {
            None => ("card", language.say("card-why"), Some(form(language.say("card-button")))),
            Some(agreed) if agreed < highest.amount => {
                let button = with_price("card-renew-button", highest.amount);
                ("card-renew", with_price("card-renew-why", agreed), Some(form(button)))
            }
            Some(_) => ("card-saved", with_price("card-saved-why", highest.amount), None),
        };
        Self { is_saved: consent.is_some(), heading: language.say(heading), text, rule: None, form }
    }
}

/// The reservation as an entry that takes a card now. Otherwise the refusal says why it does not.
pub(crate) fn find_card_entry<'a>(
    app: &AppState,
    OwnedReservation { id, view }: &'a OwnedReservation,
) -> Result<CardEntry<'a>, Refusal> {
    let draw = view.parts().concert.draw.as_ref().map(|draw| &draw.settings);
    let Some(draw) = draw.filter(|draw| draw.save_card) else {
        return Err(Refusal::new(Code::Conflict, "this concert has no draw that takes a card"));
    };
    if Timestamp::from_ms(app.catalog.now_ms().max(id.arrival_ms)) >= draw.entry_closes_at {
        return Err(CardError::Closed.into());
    }

    // A consent has one currency: that of the first tier with a price.
    let prices: Vec<Money> = id.tiers.iter().filter_map(|no| Some(view.tier(*no)?.1)).collect();
    let first = prices.iter().find(|price| price.amount > 0).or(prices.first());
    let currency = first.ok_or_else(|| Refusal::not_found("tier"))?.currency;
    let amounts = prices.iter().filter(|it| it.currency == currency).map(|it| it.amount);
    let amount = amounts.max().unwrap_or(0).saturating_mul(i64::from(id.quantity));
    Ok(CardEntry { draw, user: id.user, price: Money { amount, currency } })
}

/// Loads the part for an entry. `None` unless its draw takes cards now.
pub(crate) async fn load(
    app: &AppState,
    request: &PageRequest<'_>,
    owned: &OwnedReservation,
    lacks_names: bool,
) -> Result<Option<CardPart>, Refusal> {
    let Ok(entry) = find_card_entry(app, owned) else { return Ok(None) };
    let terms = cards::load_terms(&app.db, entry).await?;
    let needs_number = terms.consent.is_none() && entry.draw.per == DrawPer::Card;
    let is_rejected = needs_number && cards::is_card_rejected(&app.db, entry).await?;

    let mut part = CardPart::new(request, terms.highest_charge, terms.consent);
    part.rule = needs_number.then(|| request.language().say("card-needs-number"));
    if is_rejected {
        part.heading = request.language().say("card-rejected");
    }
    if lacks_names && part.form.take().is_some() {
        part.rule = Some(request.language().say("names-before-card"));
    }
    Ok(Some(part))
}
