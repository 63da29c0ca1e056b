//! Content of `/r/{reservation}` while tickets are on hold, until they are paid or released.
//!
//! Pure. A button to pay is shown only if a press cannot charge the buyer twice.

use askama::Template;
use common::http::Refusal;
use documents::seat_texts::SeatTexts;
use documents::texts::HtmlText;
use inventory::catalog::status::CardChargeState;
use inventory::more_time::offer::{MORE_TIME_FROM_S, MoreTimeOffer};
use region_api::wire::{LastPayment, Reservation};
use region_api::{Money, Timestamp};
use sale::limits::POLL_PAUSE_MIN_MS;

use super::order_terms::OrderTerms;
use super::price_choice_view::PriceChoiceView;
use super::price_rows::{PriceRow, price_rows};
use super::reservation_view::{ReservationFacts, URGENT_POLL_MS, poll_ms};
use crate::concerts::concert_view::{ConcertFacts, Countdown};
use crate::pages::billing_form::BillingDraft;
use crate::pages::frame::{ContactForm, PageFrame, PageRequest, render};
use crate::pages::name_fields::NameFields;
use crate::pages::price_form::PriceNotice;
use crate::tickets::seat_view::SeatPicture;

/// Remaining time at which a screen reader warns, seconds.
const WARNINGS_S: [(u64, u64); 3] = [(300, 120), (120, 60), (60, 0)];
/// Longest interval between two refreshes of a buyer who waits to pay.
const OPENING_POLL_MAX_MS: u64 = 5_000;

/// Stage of a hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum HoldStage {
    /// The provider is busy: the buyer can pay in so many milliseconds.
    Opening { wait_ms: u64 },
    /// The buyer can pay.
    Payable,
    /// The bank refused the last payment. The buyer can try again.
    Refused,
    /// The winner's saved card is charged in so many milliseconds, or now.
    ChargingCard { wait_ms: u64 },
    /// The bank refused the saved card. The buyer can pay.
    CardRefused,
    /// The buyer has paid, and the bank has not decided yet.
    BankSlow,
    /// The buyer comes from the payment page, probably after paying.
    Confirming,
    /// The time is over. The provider is asked whether the buyer has paid.
    Ended,
}

impl HoldStage {
    fn of(facts: &ReservationFacts<'_>) -> Self {
        let Reservation { last_payment, amount, pay_opens_at, .. } = facts.reservation;
        let wait_ms = pay_opens_at.map(|opens_at| opens_at.ms().saturating_sub(facts.now.ms()));
        if facts.card_charge == Some(CardChargeState::Waiting) {
            return Self::ChargingCard { wait_ms: wait_ms.unwrap_or(0) };
        }
        if let Some(wait_ms) = wait_ms {
            return Self::Opening { wait_ms };
        }
        let is_free = amount.is_some_and(|amount| amount.amount == 0);
        match last_payment {
            Some(LastPayment::Processing) => Self::BankSlow,
            _ if expires_at(facts) <= facts.now => Self::Ended,
            _ if is_free => Self::Payable,
            // After a refused card, the next one may have been accepted.
            _ if facts.is_back_from_payment => Self::Confirming,
            _ if facts.card_charge == Some(CardChargeState::Refused) => Self::CardRefused,
            Some(LastPayment::Refused) => Self::Refused,
            None => Self::Payable,
        }
    }

    /// Name of the stage for the page's script, which replaces the page when it changes.
    fn page_state(self) -> &'static str {
        match self {
            Self::Opening { .. } => "held-opening",
            Self::Payable => "held",
            Self::Refused => "held-refused",
            Self::ChargingCard { .. } => "held-charging",
            Self::CardRefused => "held-card-refused",
            Self::BankSlow => "held-bank",
            Self::Confirming => "held-confirming",
            Self::Ended => "held-ended",
        }
    }

    /// Interval at which the page refreshes itself. `asked_ms` is the pause for clients of the API.
    fn poll_ms(self, asked_ms: u64) -> u64 {
        match self {
            Self::Opening { wait_ms } | Self::ChargingCard { wait_ms } => {
                wait_ms.clamp(URGENT_POLL_MS, OPENING_POLL_MAX_MS)
            }
            Self::Payable | Self::Refused | Self::CardRefused => asked_ms,
            // Only overload extends the pause of a hold. The page promises "a few seconds".
            _ if asked_ms > POLL_PAUSE_MIN_MS => POLL_PAUSE_MIN_MS,
            Self::BankSlow | Self::Confirming | Self::Ended => URGENT_POLL_MS,
        }
    }

    /// Whether the next stage comes at any moment.
    fn is_urgent(self) -> bool {
        matches!(
            self,
            Self::ChargingCard { wait_ms: 0 } | Self::BankSlow | Self::Confirming | Self::Ended
        )
    }

    /// Whether the buyer still has to act.
    fn is_payable(self) -> bool {
        self == Self::Payable || self.is_refused()
    }

    fn is_refused(self) -> bool {
        matches!(self, Self::Refused | Self::CardRefused)
    }

    /// Whether giving the tickets back is offered. Not while a payment may succeed.
    fn can_give_back(self) -> bool {
        self.is_payable() || matches!(self, Self::Opening { .. })
    }
}

/// Buttons of the form that leads to the payment.
enum PaymentButton {
    Pay(HtmlText),
    TakeFree(HtmlText),
    /// For a buyer who has not paid after all.
    Continue,
    None,
}

struct TimeWarning {
    from_s: u64,
    to_s: u64,
    text: HtmlText,
}

struct GiveBackOffer {
    /// The consequence of not paying. `None` while the time to pay has not begun.
    unpaid: Option<HtmlText>,
    button: HtmlText,
    warnings: Vec<TimeWarning>,
}

#[derive(Template)]
#[template(path = "held.html")]
struct HeldPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    is_refused: bool,
    has_won_draw: bool,
    timer: Option<Countdown>,
    why: Option<HtmlText>,
    seats: Option<SeatTexts>,
    may_change_seats: bool,
    /// Also answers a choice of seats on the concert's page, which only the browser knows.
    has_final_seats: bool,
    picture: Option<SeatPicture<'a>>,
    choice: Option<PriceChoiceView>,
    price_notice: PriceNotice,
    price_rows: Vec<PriceRow>,
    total: Option<HtmlText>,
    /// The total on this page, minor units. Its button pays no other.
    shown_amount: i64,
    terms: OrderTerms,
    button: PaymentButton,
    /// Whether name and address are part of the form that pays.
    pays_with_contact: bool,
    /// The fields for a billing address in that form.
    billing: Option<&'a BillingDraft>,
    names: Option<&'a NameFields>,
    more_time: Option<MoreTimeOffer>,
    give_back: Option<GiveBackOffer>,
    offline: HtmlText,
}

fn expires_at(facts: &ReservationFacts<'_>) -> Timestamp {
    facts.reservation.hold_expires_at.unwrap_or(facts.now)
}

/// Renders a reservation whose tickets are on hold.
pub(super) fn render_held(
    request: &PageRequest<'_>,
    facts: &ReservationFacts<'_>,
) -> Result<String, Refusal> {
    let (language, reservation) = (request.language(), facts.reservation);
    let (stage, quantity, amount) =
        (HoldStage::of(facts), reservation.quantity, reservation.amount);
    let expires_at = expires_at(facts);
    let time = request.venue_clock(facts.concert).sale_clock(expires_at);
    let left_s = expires_at.ms().saturating_sub(facts.now.ms()) / 1000;
    let (heading, why) = explain(request, stage, quantity, &time, left_s);
    let is_above_consent = facts.card_charge == Some(CardChargeState::AboveConsent);
    let why = why.or_else(|| is_above_consent.then(|| language.say("card-above-consent")));
    let choice = PriceChoiceView::of(language, facts).filter(|_| stage.is_payable());
    let price_notice = facts.price_notice.cloned().unwrap_or_default();
    // While the buyer can wait or has to act, reloads at short intervals would empty the form for
    // mails.
    let mut page =
        PageFrame::new(request, heading, &facts.concert.title, stage.page_state(), facts.now)
            .refreshing(stage.poll_ms(poll_ms(reservation)), stage.is_urgent());
    if stage.is_refused() || price_notice.has_problem() {
        page.title = language.fill("error-title", [("title", page.title.into())]);
    }
    let offers_more_time = stage.is_payable() && reservation.more_time_available;
    let takes_text = page.takes_contact() || request.billing().is_some() || facts.names.is_some();
    if stage.is_payable() && takes_text || choice.is_some() {
        // Without scripts, reload only for the offer of more time, and at the end.
        let until_offer_s = left_s.checked_sub(MORE_TIME_FROM_S + 1).filter(|_| offers_more_time);
        page.reload_s = page.reload_s.map(|_| until_offer_s.unwrap_or(left_s) + 1);
    }
    let button = payment_button(request, stage, reservation);
    render(&HeldPage {
        pays_with_contact: page.takes_contact() && !matches!(button, PaymentButton::None),
        billing: request.billing().filter(|_| matches!(button, PaymentButton::Pay(_))),
        page,
        concert: ConcertFacts::of_ticket(request, facts.concert, facts.reservation.tier.as_ref()),
        is_refused: stage.is_refused(),
        has_won_draw: facts
            .concert
            .draw
            .as_ref()
            .is_some_and(|it| facts.joined_at < it.entry_closes_at),
        timer: stage.is_payable().then(|| Countdown::new(language, expires_at, facts.now)),
        why,
        seats: SeatTexts::new(language, &reservation.seats),
        may_change_seats: facts.may_change_seats && stage.can_give_back(),
        has_final_seats: facts.has_final_seats && stage != HoldStage::Confirming,
        picture: facts.hall.and_then(|it| it.draw(language, reservation.seats.iter().map(Some))),
        choice,
        price_notice,
        price_rows: price_rows(language, facts.concert, reservation),
        total: amount.map(|total| language.money(total)),
        shown_amount: amount.map_or(0, |total| total.amount),
        terms: OrderTerms::of(request, facts),
        button,
        names: facts.names.as_ref().filter(|_| stage.can_give_back()),
        more_time: offers_more_time.then_some(MoreTimeOffer {
            from_s: MORE_TIME_FROM_S,
            is_due: left_s <= MORE_TIME_FROM_S,
        }),
        give_back: stage.can_give_back().then(|| give_back(request, stage, quantity, &time)),
        offline: match stage {
            HoldStage::Opening { .. } | HoldStage::ChargingCard { .. } => language.say("offline"),
            _ => language.fill("offline-held", [("time", (&time).into())]),
        },
    })
}

/// Heading of a hold, and what happens next.
fn explain(
    request: &PageRequest<'_>,
    stage: HoldStage,
    quantity: u16,
    time: &str,
    left_s: u64,
) -> (HtmlText, Option<HtmlText>) {
    let language = request.language();
    let say = |heading, why| (language.say(heading), Some(language.say(why)));
    match stage {
        HoldStage::Opening { wait_ms } => {
            let (unit, count) = match wait_ms.div_ceil(1000) {
                seconds @ 0..60 => ("pay-opens-seconds", seconds.next_multiple_of(5).max(5)),
                seconds => ("pay-opens-minutes", seconds.div_ceil(60)),
            };
            let heading = language.fill(unit, [("count", count.into())]);
            (heading, Some(language.say("pay-opens-why")))
        }
        HoldStage::Payable => {
            let held_until = [("quantity", quantity.into()), ("time", time.into())];
            (language.fill("held", held_until), None)
        }
        HoldStage::Refused => {
            let why = language.fill("refused-why", [("minutes", (left_s / 60).into())]);
            (language.say("refused"), Some(why))
        }
        HoldStage::ChargingCard { .. } => say("card-charging", "card-charging-why"),
        HoldStage::CardRefused => {
            let why = language.fill("card-refused-why", [("time", time.into())]);
            (language.say("card-refused"), Some(why))
        }
        HoldStage::BankSlow => say("bank-slow", "bank-slow-why"),
        HoldStage::Confirming => say("confirming", "confirming-why"),
        HoldStage::Ended => say("checking", "checking-why"),
    }
}

fn payment_button(
    request: &PageRequest<'_>,
    stage: HoldStage,
    reservation: &Reservation,
) -> PaymentButton {
    let language = request.language();
    match (stage, reservation.amount) {
        (
            HoldStage::Opening { .. }
            | HoldStage::ChargingCard { .. }
            | HoldStage::BankSlow
            | HoldStage::Ended,
            _,
        ) => PaymentButton::None,
        (HoldStage::Confirming, _) => PaymentButton::Continue,
        (_, Some(Money { amount: 0, .. })) => {
            let quantity = [("quantity", reservation.quantity.into())];
            PaymentButton::TakeFree(language.fill("take-free", quantity))
        }
        (_, amount) => {
            let price = amount.map(|amount| language.money(amount));
            let price = price.unwrap_or_else(|| HtmlText::escape(""));
            PaymentButton::Pay(language.fill("pay", [("price", price.into())]))
        }
    }
}

fn give_back(
    request: &PageRequest<'_>,
    stage: HoldStage,
    quantity: u16,
    time: &str,
) -> GiveBackOffer {
    let language = request.language();
    let warning = |(from_s, to_s): (u64, u64)| {
        let text = language.fill("time-left", [("minutes", (from_s / 60).into())]);
        TimeWarning { from_s, to_s, text }
    };
    GiveBackOffer {
        unpaid: stage.is_payable().then(|| language.fill("unpaid-why", [("time", time.into())])),
        button: language.fill("give-back-button", [("quantity", quantity.into())]),
        warnings: WARNINGS_S.into_iter().map(warning).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use sale::overload::OverloadLevel::{High, Normal};

    #[test]
    fn a_page_that_waits_for_a_payment_slows_down_only_during_overload() {
        let asked_ms = [Normal, High].map(|level| level.hold_poll_after_ms(true, 600_000));
        for stage in [HoldStage::Confirming, HoldStage::Ended] {
            assert_eq!(asked_ms.map(|ms| stage.poll_ms(ms)), [1_500, 5_000], "{stage:?}");
        }
    }
}
