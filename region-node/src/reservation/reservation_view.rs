//! Content of `/r/{reservation}` in each state, from the queue to the end.
//!
//! Pure. The heading names the state; the next sentence says what happens next, and whether money
//! was taken.

use askama::Template;
use common::http::Refusal;
use documents::order_state::{OrderNotice, OrderState, name_cancelled_days};
use documents::texts::HtmlText;
use inventory::catalog::status::CardChargeState;
use region_api::wire::{
    Concert, ConcertState, ConcertTier, DrawState, ProgressLink, Reservation, ReservationReason,
    ReservationStatus, TierAvailability, WaitingListStatus,
};
use region_api::{ReservationId, Timestamp};

use super::held_view::render_held;
use super::queued_view::render_queued;
use super::visit_view::{VisitStep, render_visit};
use crate::concerts::concert_view::{
    ConcertFacts, JoinForm, ListRow, RowDate, tickets_left, venue_or_trip,
};
use crate::concerts::on_hold::describe_holds;
use crate::concerts::waiting_list_form::{
    list_path, presets_later_tiers, render_list_form, takes_list_entries,
};
use crate::pages::frame::{PageFrame, PageRequest, render};
use crate::pages::name_fields::NameFields;
use crate::pages::poster::Poster;
use crate::pages::price_form::PriceNotice;
use crate::tickets::seat_view::{SeatsInHall, name_kept_seats};

/// Refresh interval at the head of the queue, and while a payment is being confirmed. Few people
/// are there at a time.
pub(super) const URGENT_POLL_MS: u64 = 1_500;
/// Times that differ by less than this are shown with milliseconds.
const CLOSE_TIMES_MS: u64 = 2_000;
/// Id of the heading that says that no tickets are left.
const SOLD_OUT: &str = "ended-sold-out";

/// A reservation that has no tickets yet, or never will.
pub(crate) struct ReservationFacts<'a> {
    pub(crate) concert: &'a Concert,
    pub(crate) reservation: &'a Reservation,
    /// Tiers that the buyer asked for, in order of preference.
    pub(crate) wished: Vec<WishedTier<'a>>,
    /// The buyer also takes fewer tickets.
    pub(crate) any_quantity: bool,
    /// Where the held tickets are, if they have seats.
    pub(crate) hall: Option<SeatsInHall<'a>>,
    /// Number by which support finds the reservation.
    pub(crate) order_number: String,
    /// Empty unless tickets were refunded.
    pub(crate) state: OrderState,
    /// Time of the join.
    pub(crate) joined_at: Timestamp,
    /// Set while the buyer waits far back.
    pub(crate) progress: Option<ProgressLink>,
    /// The buyer comes from the payment page, probably after paying.
    pub(crate) is_back_from_payment: bool,
    /// How far the visitor of a gate has come.
    pub(crate) visit_step: VisitStep,
    /// The charge of the saved card of a draw's winner.
    pub(crate) card_charge: Option<CardChargeState>,
    /// A discount code could open another price for the hold.
    pub(crate) takes_code: bool,
    pub(crate) may_change_seats: bool,
    /// Only a begun payment keeps the buyer from choosing other seats.
    pub(crate) has_final_seats: bool,
    /// The fields for the names on the tickets, if they have names.
    pub(crate) names: Option<NameFields>,
    /// The answer to the prices that the buyer has just sent.
    pub(crate) price_notice: Option<&'a PriceNotice>,
    /// The entry of the waiting list, for a buyer who got no tickets.
    pub(crate) list_status: Option<WaitingListStatus>,
    /// Other concerts on sale, for reservations that ended without tickets.
    pub(crate) other_concerts: Vec<ListRow>,
    /// The database's clock.
    pub(crate) now: Timestamp,
}

/// Replaces the offer of the waiting list for a buyer who is on it.
pub(super) struct ListEntryLink {
    pub(super) address: String,
    pub(super) state: HtmlText,
}

impl ReservationFacts<'_> {
    pub(super) fn list_entry(&self, request: &PageRequest<'_>) -> Option<ListEntryLink> {
        let id = match self.list_status? {
            WaitingListStatus::Unconfirmed => "list-to-confirm",
            WaitingListStatus::Waiting => "list-waiting",
            WaitingListStatus::Offered => "list-offered",
            WaitingListStatus::Ended => return None,
        };
        let address = request.link(&list_path(self.concert));
        Some(ListEntryLink { address, state: request.language().say(id) })
    }

    /// The requested tiers in which the buyer needs several adjacent seats.
    pub(super) fn tiers_for_a_group(&self) -> impl Iterator<Item = &ConcertTier> {
        let tiers = self.wished.iter().map(|wished| wished.tier);
        tiers.filter(|tier| tier.seated && self.reservation.quantity > 1)
    }

    /// HTML of the form of the waiting list, for the buyer of a join that found no tickets.
    pub(super) fn list_form(
        &self,
        request: &PageRequest<'_>,
        page: &PageFrame<'_>,
    ) -> Result<Option<String>, Refusal> {
        let is_loser = self.reservation.reason == Some(ReservationReason::SoldOut);
        if !is_loser || !page.takes_contact() || self.list_entry(request).is_some() {
            return Ok(None);
        }
        let form = JoinForm {
            quantity: Some(self.reservation.quantity),
            any_quantity: self.any_quantity,
            reservation: self.reservation.reservation.clone(),
            later_tiers: self.presets_later_tiers(),
            ..JoinForm::default()
        };
        render_list_form(request, self.concert, &form)
    }

    pub(super) fn presets_later_tiers(&self) -> bool {
        presets_later_tiers(self.concert, self.wished.iter().map(|wished| &wished.tier.tier))
    }

    /// Whether a rejected buyer might have got tickets if the seats could have been apart.
    fn lacked_adjacent_seats(&self) -> bool {
        let mut tiers = self.tiers_for_a_group();
        !self.any_quantity && !self.can_be_served() && tiers.any(has_free_tickets)
    }

    fn can_be_served(&self) -> bool {
        self.wished.iter().any(|wished| wished.has_enough)
    }

    /// The tiers that the buyer knows of, and whose sale has not ended.
    fn known_tiers(&self) -> impl Iterator<Item = &ConcertTier> {
        let public = self.concert.tiers.iter().filter(|tier| !tier.hidden);
        public
            .chain(self.wished.iter().map(|wished| wished.tier))
            .filter(|it| !it.is_past(self.now))
    }

    /// Id of the heading for a buyer who got nothing. A full deferred queue, too few tickets for a
    /// group, or staff may end a wait before all are sold.
    pub(super) fn no_tickets_heading(&self) -> &'static str {
        let is_sold_out = self.known_tiers().all(|it| it.availability == TierAvailability::SoldOut);
        if is_sold_out || self.concert.gate.is_some() { SOLD_OUT } else { "ended-no-tickets" }
    }

    /// Set while the requested tickets are all on hold.
    pub(super) fn on_hold_until(&self) -> Option<Timestamp> {
        // Tiers that the waiting list keeps are `sold_out` only for new joins.
        let tiers = || self.wished.iter().map(|wished| wished.tier);
        let ends = tiers().filter_map(|tier| tier.on_hold_until);
        ends.max().filter(|_| !tiers().any(has_free_tickets))
    }

    pub(super) fn describe_holds(&self, request: &PageRequest<'_>) -> Option<HtmlText> {
        Some(describe_holds(request, self.concert, "on-hold-own", self.on_hold_until()?))
    }
}

fn has_free_tickets(tier: &ConcertTier) -> bool {
    tier.availability != TierAvailability::SoldOut && tier.on_hold_until.is_none()
}

/// A tier that a buyer asked for.
pub(crate) struct WishedTier<'a> {
    pub(crate) tier: &'a ConcertTier,
    /// When the last of the buyers who got such tickets joined.
    pub(crate) served_until: Option<Timestamp>,
    /// The tier has enough tickets, but the buyer's code has a limit.
    pub(crate) is_limited_by_code: bool,
    /// The same wish would get free tickets now.
    pub(crate) has_enough: bool,
}

/// Shows to somebody without tickets that the others joined earlier.
struct TicketReach {
    times: Vec<ReachTime>,
    why: HtmlText,
}

struct ReachTime {
    label: HtmlText,
    time: HtmlText,
}

pub(super) struct RequestedTierRow {
    pub(super) title: HtmlText,
    pub(super) price: HtmlText,
    pub(super) left: HtmlText,
}

#[derive(Template)]
#[template(path = "ended.html")]
struct EndedPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    explanation: Vec<HtmlText>,
    /// Those before the one that ended the order.
    refunds: Vec<OrderNotice>,
    asked_for: HtmlText,
    requested_tiers: Vec<RequestedTierRow>,
    reach: Option<TicketReach>,
    has_receipt: bool,
    /// The seller's message, as HTML.
    notice: Option<String>,
    list: Option<String>,
    list_entry: Option<ListEntryLink>,
    /// The list is the buyer's best next step, so it comes before all else.
    is_list_first: bool,
    can_join_again: bool,
    rows: Vec<ListRow>,
}

/// Renders a reservation. Sold ones have a page of their own.
pub(crate) fn render_reservation(
    request: &PageRequest<'_>,
    facts: ReservationFacts<'_>,
) -> Result<String, Refusal> {
    let request = &request.about(facts.concert);
    match facts.reservation.status {
        ReservationStatus::Queued => render_queued(request, &facts),
        ReservationStatus::Held if facts.concert.gate.is_some() => render_visit(request, &facts),
        ReservationStatus::Held => render_held(request, &facts),
        _ => render_ended(request, facts),
    }
}

pub(super) fn poll_ms(reservation: &Reservation) -> u64 {
    reservation.poll_after_ms.unwrap_or(URGENT_POLL_MS)
}

/// Whether each requested tier has one price. A choice among several is only in the database, which
/// the polls of a crowd do not read.
pub(super) fn knows_totals(facts: &ReservationFacts<'_>) -> bool {
    facts.wished.iter().all(|wished| wished.tier.prices.is_empty())
}

pub(super) fn requested_tiers(
    request: &PageRequest<'_>,
    facts: &ReservationFacts<'_>,
) -> Vec<RequestedTierRow> {
    let language = request.language();
    let row = |(index, &WishedTier { tier, .. }): (usize, &WishedTier<'_>)| {
        let title = match index {
            0 => HtmlText::escape(&tier.title),
            _ => language.fill("or-tier", [("tier", tier.title.as_str().into())]),
        };
        let price = tier.price.times(facts.reservation.quantity).unwrap_or(tier.price);
        let left = match facts.concert.state {
            ConcertState::Cancelled => HtmlText::escape(""),
            _ => tickets_left(language, tier, facts.now),
        };
        let price = if knows_totals(facts) { language.money(price) } else { HtmlText::escape("") };
        RequestedTierRow { title, price, left }
    };
    facts.wished.iter().enumerate().map(row).collect()
}

fn render_ended(request: &PageRequest<'_>, facts: ReservationFacts<'_>) -> Result<String, Refusal> {
    let (language, reservation) = (request.language(), facts.reservation);
    let concert = ConcertFacts::of_ticket(request, facts.concert, reservation.tier.as_ref());
    let mut refunds = facts.state.describe_refunds(language).into_iter();
    let (heading, explanation) = match refunds.next() {
        Some(OrderNotice { heading, mut lines }) => {
            lines.push(label_order_number(request, &facts));
            (heading, lines)
        }
        None => explain_end(request, &facts, &concert.link),
    };
    let quantity = reservation.quantity;
    let is_rejected = reservation.status == ReservationStatus::Rejected;
    // The view may still show a hold that its own buyer has just ended.
    let is_offered = |tier: &ConcertTier| match is_rejected {
        true => has_free_tickets(tier),
        false => tier.availability != TierAvailability::SoldOut,
    };
    let is_on_sale =
        facts.concert.state == ConcertState::Open && facts.known_tiers().any(is_offered);
    let state =
        if reservation.status == ReservationStatus::Refunded { "refunded" } else { "ended" };
    let page = PageFrame::new(request, heading, &concert.title, state, facts.now);
    let list = facts.list_form(request, &page)?;
    render(&EndedPage {
        notice: concert.notice.clone().filter(|_| is_rejected),
        is_list_first: list.is_some() && !facts.can_be_served(),
        list,
        list_entry: facts.list_entry(request),
        page,
        concert,
        explanation,
        refunds: refunds.collect(),
        asked_for: language.fill("asked-for", [("quantity", quantity.into())]),
        requested_tiers: requested_tiers(request, &facts),
        reach: (reservation.reason == Some(ReservationReason::SoldOut))
            .then(|| ticket_reach(request, &facts))
            .flatten(),
        has_receipt: reservation.status == ReservationStatus::Refunded,
        can_join_again: is_on_sale,
        rows: if is_on_sale { Vec::new() } else { facts.other_concerts },
    })
}

/// Compares the buyer's time with those of the last buyers who got tickets. `None` if nobody got
/// any in this region, and after a draw, where the time of a join does not count, and at a gate.
fn ticket_reach(request: &PageRequest<'_>, facts: &ReservationFacts<'_>) -> Option<TicketReach> {
    let (language, joined_at) = (request.language(), facts.joined_at);
    let is_by_arrival = facts.concert.draw.is_none() && facts.concert.gate.is_none();
    let wished = facts.wished.iter().filter(|_| is_by_arrival);
    let served: Vec<(&ConcertTier, Timestamp)> =
        wished.filter_map(|wished| Some((wished.tier, wished.served_until?))).collect();
    let last = served.iter().map(|(_, until)| *until).max()?;
    let is_close = last.ms().abs_diff(joined_at.ms()) < CLOSE_TIMES_MS;
    let time = |at: Timestamp| {
        let local = request.venue_time(facts.concert, at);
        if local.date() != request.venue_time(facts.concert, joined_at).date() {
            return language.day_and_time(&local);
        }
        let format = if is_close { "%H:%M:%S%.3f" } else { "%H:%M:%S" };
        HtmlText::escape(&local.strftime(format).to_string())
    };
    let of_tier = |&(tier, until): &(&ConcertTier, Timestamp)| ReachTime {
        label: language.fill("reach-tier", [("tier", tier.title.as_str().into())]),
        time: time(until),
    };
    let own = ReachTime { label: language.say("reach-you"), time: time(joined_at) };
    // Later buyers have got tickets if they asked for fewer, while this one was away, or after the
    // rejection: by a new join, or from the waiting list.
    let has_seats = facts.tiers_for_a_group().next().is_some();
    let fewer = if has_seats { "seats-reach-fewer" } else { "reach-fewer" };
    let why = if last > joined_at { fewer } else { "reach-order" };
    Some(TicketReach {
        times: served.iter().map(of_tier).chain([own]).collect(),
        why: language.say(why),
    })
}

fn label_order_number(request: &PageRequest<'_>, facts: &ReservationFacts<'_>) -> HtmlText {
    request.language().fill("order-number", [("number", (&facts.order_number).into())])
}

/// Heading and explanation of an ended reservation.
fn explain_end(
    request: &PageRequest<'_>,
    facts: &ReservationFacts<'_>,
    concert_link: &str,
) -> (HtmlText, Vec<HtmlText>) {
    let (language, reservation) = (request.language(), facts.reservation);
    let say = |id: &str| language.say(id);
    let amount = reservation.amount.map(|amount| language.money(amount));
    let money_back = |id: &str| {
        let amount = amount.clone().unwrap_or_else(|| HtmlText::escape(""));
        let number = label_order_number(request, facts);
        (language.fill(id, [("price", amount.into())]), vec![say("refund-when"), number])
    };
    let free = |id: &str, why: HtmlText| (say(id), vec![say("not-charged"), why]);
    let is_cancelled = facts.concert.state == ConcertState::Cancelled
        || reservation.reason == Some(ReservationReason::ConcertCancelled);
    let has_price = reservation.amount.is_some_and(|price| price.amount > 0);
    match (reservation.status, reservation.reason) {
        (ReservationStatus::Refunded, _) | (_, Some(ReservationReason::LatePayment))
            if is_cancelled && has_price =>
        {
            money_back("ended-cancelled")
        }
        (_, Some(ReservationReason::ConcertCancelled | ReservationReason::SaleClosed))
            if is_cancelled =>
        {
            free("concert-cancelled", say("ended-cancelled-why"))
        }
        (ReservationStatus::Cancelled, Some(ReservationReason::DayCancelled)) => {
            let tier = reservation.tier.as_ref().map_or("", |tier| tier.as_str());
            let heading = name_cancelled_days(language, facts.concert, tier);
            (heading, vec![say("not-charged"), say("ended-cancelled-why")])
        }
        (_, Some(ReservationReason::LatePayment)) => money_back("ended-late"),
        (ReservationStatus::Refunded, _) => money_back("ended-refunded"),
        (_, Some(ReservationReason::SoldOut)) => explain_sold_out(request, facts, concert_link),
        (_, Some(ReservationReason::Limit)) => explain_limit(request, facts),
        (_, Some(ReservationReason::HeldElsewhere)) => {
            (say("ended-elsewhere"), vec![say("ended-elsewhere-why")])
        }
        (_, Some(ReservationReason::RegionLost)) => {
            (say("ended-region-lost"), vec![say("ended-region-lost-why")])
        }
        (_, Some(ReservationReason::SaleClosed)) => free("ended-closed", say("ended-closed-why")),
        (ReservationStatus::Voided, _) => free("ended-voided", say("ended-voided-why")),
        (ReservationStatus::Expired, _) => free("ended-expired", say("ended-expired-why")),
        _ if amount.is_some() => (say("ended-given-back"), vec![say("not-charged")]),
        // The books do not show whether the buyer or a call of the list has cancelled the join.
        _ if facts.concert.waiting_list_hold_ms.is_some() => {
            let list = request.link(&list_path(facts.concert));
            free("ended-wait", language.fill("ended-wait-why", [("list", list.as_str().into())]))
        }
        _ => (say("ended-left"), vec![say("not-charged")]),
    }
}

/// The books do not say which limit was reached, so the heading names the lowest.
fn explain_limit(
    request: &PageRequest<'_>,
    facts: &ReservationFacts<'_>,
) -> (HtmlText, Vec<HtmlText>) {
    let (language, concert) = (request.language(), facts.concert);
    let state = |id: &str, most: u16| language.fill(id, [("max", most.into())]);
    let id = region_api::ReservationId::parse_unverified(&facts.reservation.reservation);
    let per_code = id.ok().and_then(|id| id.identity).and(concert.max_per_code);

    let mut lines = vec![language.say("not-charged")];
    lines.extend(per_code.map(|most| state("code-limit", most)));
    lines.push(match concert.max_per_identity {
        Some(most) if most < concert.max_per_person => state("ended-limit-identity", most),
        _ => state("ended-limit-why", concert.max_per_person),
    });
    let is_of_code = per_code.is_some_and(|most| most <= concert.max_per_person);
    (language.say(if is_of_code { "code-used-up" } else { "ended-limit" }), lines)
}

fn explain_sold_out(
    request: &PageRequest<'_>,
    facts: &ReservationFacts<'_>,
    concert_link: &str,
) -> (HtmlText, Vec<HtmlText>) {
    let language = request.language();
    let (heading, why) = match facts.no_tickets_heading() {
        _ if facts.lacked_adjacent_seats() => ("seats-none-together", "seats-none-together-why"),
        _ if facts.wished.iter().any(|it| it.is_limited_by_code && !it.has_enough) => {
            ("code-used-up", "code-used-up-why")
        }
        SOLD_OUT if takes_list_entries(request, facts.concert) => (SOLD_OUT, "list-why"),
        SOLD_OUT => (SOLD_OUT, "ended-sold-out-why"),
        heading => {
            let lines = [Some(language.say("not-charged")), facts.describe_holds(request)];
            return (language.say(heading), lines.into_iter().flatten().collect());
        }
    };
    let heading = language.fill(heading, [("quantity", facts.reservation.quantity.into())]);
    let why = language.fill(why, [("concert", concert_link.into())]);
    (heading, vec![language.say("not-charged"), why])
}

/// Whether a reservation has entered the concert's draw, and that is not done.
pub(super) fn is_in_draw(concert: &Concert, reservation: &Reservation) -> bool {
    let draw = concert.draw.as_ref().filter(|_| concert.draw_state != Some(DrawState::Done));
    draw.is_some_and(|draw| {
        let id = ReservationId::parse_unverified(&reservation.reservation);
        id.is_ok_and(|id| id.arrival_ms < draw.entry_closes_at.ms())
    })
}

pub(crate) fn reservation_row(
    request: &PageRequest<'_>,
    concert: Option<&Concert>,
    reservation: &Reservation,
) -> ListRow {
    let request = &concert.map_or_else(|| request.clone(), |it| request.about(it));
    let language = request.language();
    let kept = usize::from(reservation.quantity).saturating_sub(reservation.refunded_tickets.len());
    let tickets = || [("quantity", kept.into())];
    let paid = reservation.amount.filter(|total| total.amount > 0);
    let (state, status) = match reservation.status {
        ReservationStatus::Queued if concert.is_some_and(|it| is_in_draw(it, reservation)) => {
            ("queued", language.fill("mine-entered", tickets()))
        }
        ReservationStatus::Queued => ("queued", language.fill("mine-queued", tickets())),
        ReservationStatus::Held if reservation.pay_opens_at.is_some() => {
            ("held", language.say("mine-pay-opens"))
        }
        ReservationStatus::Held => {
            let until = reservation.hold_expires_at.map(|at| match concert {
                Some(concert) => request.venue_clock(concert).sale_clock(at),
                None => request.clock(at),
            });
            let until = until.unwrap_or_default();
            ("held", language.fill("mine-held", [("time", (&until).into())]))
        }
        ReservationStatus::Sold => ("sold", language.fill("mine-sold", tickets())),
        ReservationStatus::Refunded
            if reservation.reason == Some(ReservationReason::ConcertCancelled) =>
        {
            (
                "ended",
                language.say(if paid.is_some() { "mine-cancelled" } else { "concert-cancelled" }),
            )
        }
        ReservationStatus::Refunded => ("ended", language.say("mine-refunded")),
        _ => match paid.filter(|_| reservation.reason == Some(ReservationReason::LatePayment)) {
            Some(late) => {
                ("ended", language.fill("ended-late", [("price", language.money(late).into())]))
            }
            None => ("ended", language.say("mine-ended")),
        },
    };
    ListRow {
        state,
        date: concert.and_then(|concert| RowDate::of(request, concert, reservation.tier.as_ref())),
        poster: concert.map(|concert| Poster::of(request, concert)),
        link: Some(request.link(&format!("/r/{}", reservation.reservation))),
        title: HtmlText::escape(
            concert.map_or(reservation.concert.as_str(), |concert| &concert.title),
        ),
        venue: venue_or_trip(concert, reservation.tier.as_ref()),
        seats: name_kept_seats(language, reservation, &[]),
        status,
    }
}
