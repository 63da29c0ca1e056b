//! Content of `/r/{reservation}` for a concert with a draw: the waiting room, the reserve list, and
//! the endings without a win.
//!
//! Pure. A winner waits like everybody else until tickets are on hold, because only those are
//! certain.

use askama::Template;
use common::http::Refusal;
use documents::texts::{HtmlText, round_people};
use region_api::wire::{
    Chance, DrawReceipt, DrawResult, DrawSettings, DrawState, DrawStatus, ReservationReason,
    ReservationStatus,
};
use region_api::{ReservationId, Timestamp};

use super::card_view::CardPart;
use super::draw_result::{DrawValues, explain_result};
use super::order_terms::OrderTerms;
use super::reservation_view::{
    ListEntryLink, RequestedTierRow, ReservationFacts, poll_ms, requested_tiers,
};
use crate::concerts::concert_view::{ConcertFacts, Countdown, ListRow, is_sold_out};
use crate::concerts::draw_notice::{DrawTime, draw_times};
use crate::concerts::waiting_list_form::hold_time;
use crate::limits;
use crate::pages::frame::{ContactForm, PageFrame, PageRequest, render};
use crate::pages::name_fields::NameFields;

/// A state that has a page of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum EntryStage {
    /// The entry is open, and this one counts only with a card.
    NeedsCard,
    /// The entry is open.
    Entered,
    /// The entry has closed, and the time of the draw has not come.
    Closed,
    /// That time has come.
    Drawing,
    /// The entry has closed, and the buyer has saved no card.
    NoCard,
    /// The join came after the close, and the draw is not done.
    TooLate,
    Reserve,
    Withdrawn,
    /// Rejected; the receipt says why.
    Ended,
}

impl EntryStage {
    /// The stage as far as it is known without a receipt. `None` where the usual pages apply.
    pub(crate) fn of(facts: &ReservationFacts<'_>, is_deferred: bool) -> Option<Self> {
        let (draw, reservation) = (facts.concert.draw.as_ref()?, facts.reservation);
        let is_punctual = facts.joined_at < draw.entry_closes_at;
        let is_done = facts.concert.draw_state == Some(DrawState::Done);
        Some(match (reservation.status, reservation.reason) {
            (ReservationStatus::Queued, _) if !is_done && !is_punctual => Self::TooLate,
            _ if !is_punctual || reservation.amount.is_some() => return None,
            (ReservationStatus::Queued, _) if is_done && is_deferred => Self::Reserve,
            (ReservationStatus::Queued, _) if facts.now < draw.entry_closes_at => Self::Entered,
            (ReservationStatus::Queued, _) if facts.now < draw.draw_at => Self::Closed,
            (ReservationStatus::Queued, _) => Self::Drawing,
            (ReservationStatus::Cancelled, None) => Self::Withdrawn,
            (ReservationStatus::Rejected, Some(ReservationReason::SoldOut)) => Self::Ended,
            _ => return None,
        })
    }

    /// Most waiting pages need no receipt, which costs queries.
    pub(super) fn needs_receipt(self, draw: &DrawSettings) -> bool {
        self == Self::Ended || draw.save_card && self.is_in_draw()
    }

    fn with_card(self, card: Option<&CardPart>, receipt: Option<&DrawReceipt>) -> Self {
        let lacks_card =
            card.is_some_and(|card| !card.is_saved) || receipt.is_some_and(|it| !it.has_card);
        match self {
            Self::Entered if lacks_card => Self::NeedsCard,
            Self::Closed | Self::Drawing if lacks_card => Self::NoCard,
            stage => stage,
        }
    }

    fn is_in_draw(self) -> bool {
        matches!(self, Self::NeedsCard | Self::Entered | Self::Closed | Self::Drawing)
    }

    /// The word before the hyphen chooses the texts about mails.
    fn page_state(self) -> &'static str {
        match self {
            Self::NeedsCard => "draw-card",
            Self::Entered => "draw-entered",
            Self::Closed => "draw-closed",
            Self::Drawing => "draw-drawing",
            Self::NoCard => "ended-card",
            Self::TooLate => "queued-late",
            Self::Reserve => "queued-reserve",
            Self::Withdrawn | Self::Ended => "ended",
        }
    }
}

/// A join for a concert with a draw.
pub(crate) struct EntryFacts<'a> {
    pub(crate) stage: EntryStage,
    pub(crate) id: &'a ReservationId,
    pub(crate) draw: &'a DrawSettings,
    /// `None` if it cannot be read now.
    pub(crate) status: Option<&'a DrawStatus>,
    /// Only while the draw takes cards.
    pub(crate) card: Option<&'a CardPart>,
    /// Only if the stage needs it.
    pub(crate) receipt: Option<&'a DrawReceipt>,
}

#[derive(Template)]
#[template(path = "draw-entry.html")]
struct DrawEntryPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    stage: EntryStage,
    colour: &'static str,
    paragraphs: Vec<HtmlText>,
    timer: Option<Countdown>,
    asked_for: HtmlText,
    requested_tiers: Vec<RequestedTierRow>,
    group_rule: Option<HtmlText>,
    times: Vec<DrawTime>,
    win_promise: HtmlText,
    card: Option<&'a CardPart>,
    terms: OrderTerms,
    names: Option<&'a NameFields>,
    can_rank: bool,
    list: Option<String>,
    list_entry: Option<ListEntryLink>,
    is_waiting: bool,
    can_join_again: bool,
    values: Option<DrawValues>,
    rows: &'a [ListRow],
}

pub(crate) fn render_entry(
    request: &PageRequest<'_>,
    facts: &ReservationFacts<'_>,
    entry: &EntryFacts<'_>,
) -> Result<String, Refusal> {
    let request = &request.about(facts.concert);
    let (language, draw, concert) = (request.language(), entry.draw, facts.concert);
    let stage = entry.stage.with_card(entry.card, entry.receipt);
    let (heading, paragraphs) = describe(request, facts, entry, stage);
    let is_waiting = facts.reservation.status == ReservationStatus::Queued;
    let page = PageFrame::new(request, heading, &concert.title, stage.page_state(), facts.now);

    let quantity = facts.reservation.quantity;
    let has_choice = facts.wished.len() > 1 || entry.status.is_some_and(|it| it.concerts.len() > 1);
    let group_rule = if facts.any_quantity { "draw-any-quantity" } else { "draw-all-or-none" };
    let promise = if draw.save_card { "draw-step-charge" } else { "draw-step-hold" };
    let time = hold_time(language, concert.hold_ms);
    let values = entry.status.filter(|_| stage.is_in_draw()).map(DrawValues::new);
    render(&DrawEntryPage {
        list: facts.list_form(request, &page)?,
        list_entry: facts.list_entry(request),
        page: if is_waiting { page.refreshing(poll_ms(facts.reservation), false) } else { page },
        concert: ConcertFacts::new(request, concert),
        stage,
        colour: if is_waiting && stage != EntryStage::NoCard { "queued" } else { "ended" },
        paragraphs,
        timer: matches!(stage, EntryStage::Entered | EntryStage::Closed)
            .then(|| Countdown::new(language, draw.draw_at, facts.now)),
        asked_for: language.fill("asked-for", [("quantity", quantity.into())]),
        requested_tiers: requested_tiers(request, facts),
        group_rule: (quantity > 1 && stage.is_in_draw()).then(|| language.say(group_rule)),
        times: draw_times(request, concert, draw, facts.now),
        win_promise: language.fill(promise, [("time", time.into())]),
        card: entry.card,
        terms: entry.card.map(|_| OrderTerms::of(request, facts)).unwrap_or_default(),
        names: facts.names.as_ref().filter(|_| stage != EntryStage::NoCard),
        can_rank: has_choice && matches!(stage, EntryStage::NeedsCard | EntryStage::Entered),
        is_waiting,
        can_join_again: !is_waiting && !is_sold_out(concert) && concert.on_hold_until().is_none(),
        values: values.map(|values| values.with_request(entry.id, concert)),
        rows: &facts.other_concerts,
    })
}

/// Heading and explanation.
fn describe(
    request: &PageRequest<'_>,
    facts: &ReservationFacts<'_>,
    entry: &EntryFacts<'_>,
    stage: EntryStage,
) -> (HtmlText, Vec<HtmlText>) {
    let language = request.language();
    let (heading, why) = match stage {
        EntryStage::NeedsCard => ("draw-card", "draw-card-why"),
        EntryStage::Entered => ("draw-entered", "draw-entered-why"),
        EntryStage::Closed => ("draw-entered", "draw-closed-why"),
        EntryStage::Drawing => ("draw-drawing", "draw-drawing-why"),
        EntryStage::NoCard => ("draw-no-card", "draw-why-no-card"),
        EntryStage::TooLate => ("draw-too-late", "draw-too-late-why"),
        EntryStage::Reserve => ("draw-reserve", "draw-reserve-why"),
        EntryStage::Withdrawn => ("draw-withdrawn", "not-charged"),
        EntryStage::Ended => return describe_end(request, entry, facts.no_tickets_heading()),
    };
    let mut paragraphs = vec![language.say(why)];
    let fault = entry.status.and_then(|status| fault_text(status, stage, facts.now));
    paragraphs.extend(fault.map(|id| language.say(id)));
    if let Some(position) = facts.reservation.position.filter(|_| stage == EntryStage::Reserve) {
        let people = round_people(position - 1);
        let id = if people == position - 1 { "ahead" } else { "ahead-about" };
        let values = [("ahead", people.into()), ("people", (&language.number(people)).into())];
        paragraphs.push(language.fill(id, values).without_tags());
        if matches!(facts.reservation.chance, Some(Chance::Unlikely | Chance::Slight)) {
            paragraphs.push(language.say("draw-reserve-unlikely"));
        }
    }
    if facts.concert.paused && stage != EntryStage::Withdrawn {
        paragraphs.push(language.say("draw-paused"));
    }
    (language.say(heading), paragraphs)
}

/// Says why a draw is late, or why an entry had no chance to win.
fn fault_text(status: &DrawStatus, stage: EntryStage, now: Timestamp) -> Option<&'static str> {
    let is_late = now > status.settings.draw_at.plus_ms(limits::DRAW_LATE_MS);
    match (stage, status.state) {
        (EntryStage::Drawing | EntryStage::Reserve, _)
            if status.missing.contains(&status.region) =>
        {
            Some("draw-why-skipped")
        }
        (EntryStage::Drawing | EntryStage::TooLate, state) if is_late => match state {
            DrawState::Sealed if status.beacon.is_none() => Some("draw-awaits-beacon"),
            DrawState::Done => None,
            _ => Some("draw-awaits-region"),
        },
        _ => None,
    }
}

fn describe_end(
    request: &PageRequest<'_>,
    entry: &EntryFacts<'_>,
    no_tickets: &'static str,
) -> (HtmlText, Vec<HtmlText>) {
    let language = request.language();
    let (heading, last) = match entry.receipt.map(|it| (it.result, it.won.is_some())) {
        Some((DrawResult::OtherEntry, true)) => ("draw-other-won", "draw-other-where"),
        Some((DrawResult::OtherEntry, false)) => ("draw-other-reserve", "draw-other-where"),
        Some((DrawResult::NoCard, _)) => ("draw-no-card", "not-charged"),
        Some((DrawResult::Reserve, _)) => (no_tickets, "draw-reserve-over"),
        Some((DrawResult::Won, _)) => (no_tickets, "draw-won-unserved"),
        Some((DrawResult::Lost, _)) => ("draw-lost", "not-charged"),
        _ => (no_tickets, "not-charged"),
    };
    let why = entry.receipt.map(|receipt| explain_result(language, receipt, entry.status, true));
    let why = why.into_iter().flatten().reduce(|one, next| HtmlText::joined(&one, " ", &next));
    (language.say(heading), why.into_iter().chain([language.say(last)]).collect())
}
