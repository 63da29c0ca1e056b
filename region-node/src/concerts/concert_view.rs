//! Content of the concerts' pages: rows of a list, and the form.
//!
//! Pure: the time and everything else are arguments.

use askama::Template;
use common::http::Refusal;
use documents::texts::{HtmlText, PageLanguage};
use region_api::wire::ticket_schedule::TicketSchedule;
use region_api::wire::{Concert, ConcertState, ConcertTier, TierAvailability};
use region_api::{TierName, Timestamp};

use super::code_field::{self, CodeField, describe_presale, presale_status};
use super::concert_details::{ConcertDetails, map_link};
use super::description_links::link_addresses;
use super::draw_notice::{DrawNotice, EntryPhase, row_status, state_for_joins};
use super::join_form::IdentityField;
pub(crate) use super::join_form::{JoinForm, JoinFormProblems, largest_quantity};
use super::notice_view::{ANNOUNCED_POLL_MAX_MS, opening_heading, render_announced, render_notice};
use super::on_hold::{describe_holds, with_end_of_holds};
use super::opening::{FormOpening, announced_poll_ms};
use super::ticket_box::TicketBox;
use super::ticket_terms::TicketTerms;
use super::trip_choice::{TripChoice, choose_trip};
use super::waiting_list_form::{link_to_list, render_list_form, takes_list_entries};
use crate::pages::frame::{PageFrame, PageRequest, SignInState, render};
use crate::pages::poster::Poster;
use crate::pages::seat_picker::SeatPicker;

/// Refresh interval of a concert on sale.
const OPEN_POLL_MS: u64 = 10_000;

/// A concert at the top of a page.
pub(crate) struct ConcertFacts {
    pub(crate) title: String,
    pub(crate) path: String,
    pub(crate) link: String,
    pub(crate) when_and_where: HtmlText,
    /// Address of the venue, or empty.
    pub(crate) address: String,
    /// Shows that address on a map.
    pub(crate) map_link: Option<String>,
    pub(crate) poster: Poster,
    /// Date and place for a preview of the link.
    pub(super) summary: HtmlText,
    /// Address of the calendar entry, if the date is known.
    pub(crate) calendar: Option<String>,
    /// The seller's message to everybody who waits, as HTML.
    pub(crate) notice: Option<String>,
    pub(crate) terms: TicketTerms,
    max_per_person: u16,
    pub(crate) has_seats: bool,
    pub(crate) has_seat_choice: bool,
    /// Link that signs in, if the concert needs that and the visitor may not have done it.
    pub(crate) sign_in: Option<String>,
}

impl ConcertFacts {
    pub(crate) fn new(request: &PageRequest<'_>, concert: &Concert) -> Self {
        Self::of_ticket(request, concert, None)
    }

    /// The line at a button that pays: a review may cancel the orders above the limit.
    pub(crate) fn limit_warning(&self, page: &PageFrame<'_>) -> HtmlText {
        page.language().fill("pay-limit", [("max", self.max_per_person.into())])
    }

    /// Like [`Self::new`], with the times and the place of the buyer's tickets, if there are any.
    pub(crate) fn of_ticket(
        request: &PageRequest<'_>,
        concert: &Concert,
        tier: Option<&TierName>,
    ) -> Self {
        let path = format!("/concerts/{}", concert.concert);
        let schedule = schedule_for(concert, tier);
        let lines = request.venue_clock(concert).lines(&schedule).into_iter();
        let day = lines.reduce(|all, line| HtmlText::joined(&all, "<br>", &line));
        let venue = (!schedule.venue.is_empty()).then(|| HtmlText::escape(&schedule.venue));
        let address = (!schedule.address.is_empty()).then(|| HtmlText::escape(&schedule.address));
        let (calendar, tag) = (format!("{path}/calendar.ics"), &request.language().tag);
        let joined = |parts: &[&Option<HtmlText>], separator: &str| {
            let parts = parts.iter().copied().flatten().cloned();
            let text = parts.reduce(|left, right| HtmlText::joined(&left, separator, &right));
            text.unwrap_or_else(|| HtmlText::escape(""))
        };
        let offers_sign_in = !concert.guests && request.sign_in_state() == SignInState::Offered;
        Self {
            sign_in: offers_sign_in
                .then(|| request.sign_in_link(&request.link(&format!("{path}/join")))),
            title: concert.title.clone(),
            link: request.link(&path),
            when_and_where: joined(&[&day, &venue], "<br>"),
            address: schedule.address.clone(),
            map_link: map_link(&schedule.address),
            poster: Poster::of(request, concert),
            summary: joined(&[&day, &venue, &address], ", "),
            calendar: day.is_some().then(|| match tier.filter(|_| schedule.own.is_some()) {
                Some(tier) => format!("{calendar}?lang={tag}&tier={tier}"),
                None if concert.translations.is_empty() => calendar,
                None => format!("{calendar}?lang={tag}"),
            }),
            notice: concert.notice.as_deref().map(link_addresses),
            terms: TicketTerms::of(request, concert, tier.map(|_| &schedule)),
            max_per_person: concert.max_per_person,
            has_seats: concert.tiers.iter().any(|tier| tier.seated),
            has_seat_choice: concert.seat_choice.is_some_and(|mode| mode.is_for_buyers()),
            path,
        }
    }
}

/// The times and the place of a ticket, or of the concert for a buyer who has none.
pub(crate) fn schedule_for(concert: &Concert, tier: Option<&TierName>) -> TicketSchedule {
    tier.map_or_else(|| concert.schedule(), |tier| concert.ticket_schedule(tier.as_str()))
}

/// A small ticket in a list that leads to a concert or a reservation.
pub(crate) struct ListRow {
    pub(crate) state: &'static str,
    pub(crate) date: Option<RowDate>,
    /// Only for the visitor's own concerts: each other poster would cost a crowd a request.
    pub(crate) poster: Option<Poster>,
    /// `None` if the page behind it cannot be shown now.
    pub(crate) link: Option<String>,
    pub(crate) title: HtmlText,
    pub(crate) venue: HtmlText,
    /// The seats that the visitor has.
    pub(crate) seats: Option<HtmlText>,
    pub(crate) status: HtmlText,
}

/// The second line of the row of a visitor's own tickets.
pub(crate) fn venue_or_trip(concert: Option<&Concert>, tier: Option<&TierName>) -> HtmlText {
    let trip = concert.filter(|it| it.is_train()).and_then(|it| it.product(tier?.as_str()));
    let venue = concert.map_or("", |it| it.venue.as_str());
    HtmlText::escape(trip.as_ref().map_or(venue, |it| it.title.as_str()))
}

/// Day, month and year of a row.
pub(crate) struct RowDate {
    pub(crate) at: Timestamp,
    pub(crate) text: HtmlText,
}

impl RowDate {
    pub(crate) fn of(
        request: &PageRequest<'_>,
        concert: &Concert,
        tier: Option<&TierName>,
    ) -> Option<Self> {
        let at = schedule_for(concert, tier).starts_at?;
        let text = request.language().moment("day-of-row", &request.venue_time(concert, at));
        Some(Self { at, text })
    }
}

/// Whether people can buy on the pages: a concert without guests needs their sign-in.
pub(crate) fn is_sold_here(concert: &Concert, can_sign_in: bool) -> bool {
    concert.guests || can_sign_in
}

/// Whether none of these tiers has a ticket left in any region.
pub(crate) fn is_sold_out(concert: &Concert) -> bool {
    tiers_on_sale(concert).next().is_none()
}

/// Tiers that are not sold out in all regions.
pub(super) fn tiers_on_sale(concert: &Concert) -> impl Iterator<Item = &ConcertTier> {
    concert.tiers.iter().filter(|tier| tier.availability != TierAvailability::SoldOut)
}

/// Such as "from €50.00". A free tier beside paid ones is usually for infants or companions, so it
/// does not count.
pub(super) fn lowest_price(language: &PageLanguage, concert: &Concert) -> HtmlText {
    let paid = tiers_on_sale(concert).map(|tier| tier.price).filter(|price| price.amount > 0);
    let is_free =
        |tier: &ConcertTier| tier.price.amount == 0 && tier.prices.iter().all(|it| it.amount == 0);
    match paid.min_by_key(|price| price.amount) {
        Some(price) => language.fill("price-from", [("price", language.money(price).into())]),
        None if concert.tiers.iter().all(is_free) => language.say("price-all-free"),
        None => language.say("price-some-free"),
    }
}

/// The row of a concert in the list.
pub(crate) fn concert_row(request: &PageRequest<'_>, concert: &Concert) -> ListRow {
    let request = &request.about(concert);
    let language = request.language();
    let price = (!is_sold_out(concert)).then(|| lowest_price(language, concert));
    let of_draw = price.clone().and_then(|price| row_status(request, concert, price));
    let of_presale = price.clone().and_then(|price| presale_status(request, concert, price));
    let (state, status) = match (concert.state, price) {
        (ConcertState::Cancelled, _) => ("closed", language.say("row-cancelled")),
        (ConcertState::Closed, _) => ("closed", language.say("row-closed")),
        (_, None) if is_box_office_only(concert) => ("closed", language.say("row-not-online")),
        (_, None) if concert.tiers.is_empty() => ("open", language.say("row-code-only")),
        (_, None) if takes_list_entries(request, concert) => ("closed", language.say("list-row")),
        (_, None) => ("closed", language.say("row-sold-out")),
        (ConcertState::Open, Some(_)) if concert.paused => ("open", language.say("row-paused")),
        (ConcertState::Open, Some(price)) => match concert.on_hold_until() {
            Some(until) => ("waiting", with_end_of_holds(request, concert, "row-on-hold", until)),
            None => ("open", language.fill("row-open", [("price", price.into())])),
        },
        (ConcertState::Announced, Some(price)) => {
            let opens =
                request.venue_clock(concert).sale_moment("short-date", concert.sale_opens_at);
            let values = [("opens", opens.into()), ("price", price.into())];
            ("announced", language.fill("row-announced", values))
        }
    };
    ListRow {
        state,
        date: RowDate::of(request, concert, None),
        poster: None,
        link: Some(request.link(&format!("/concerts/{}", concert.concert))),
        title: HtmlText::escape(&concert.title),
        venue: HtmlText::escape(&concert.venue),
        seats: None,
        status: of_draw.or(of_presale).unwrap_or(status),
    }
}

/// The text for what is left of a tier.
pub(crate) fn tickets_left(
    language: &PageLanguage,
    tier: &ConcertTier,
    now: Timestamp,
) -> HtmlText {
    language.say(match tier.availability {
        _ if tier.is_past(now) && tier.cancelled.contains(&tier.tier) => "left-cancelled",
        _ if tier.is_past(now) => "left-over",
        TierAvailability::Plenty => "left-plenty",
        TierAvailability::Few => "left-few",
        TierAvailability::NoneHere => "left-none-here",
        TierAvailability::SoldOut if tier.on_hold_until.is_some() => "left-none-here",
        TierAvailability::SoldOut => "left-sold-out",
    })
}

struct FormError {
    field: String,
    text: HtmlText,
}

#[derive(Template)]
#[template(path = "concert.html")]
struct ConcertFormPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    details: ConcertDetails,
    join_address: String,
    errors: Vec<FormError>,
    trip: Option<TripChoice<'a>>,
    tickets: TicketBox,
    picker: Option<SeatPicker>,
    join_text: HtmlText,
    identity_fields: Vec<IdentityField>,
    code: Option<CodeField>,
    is_code_used: bool,
    /// When the public sale opens, during a presale.
    presale: Option<HtmlText>,
    /// The place to give up, if the buyer came from its page and lacks only document or code.
    instead_of: Option<&'a str>,
    has_challenge: bool,
    /// The concert's name, if it demands a check for humans.
    human_check: Option<&'a str>,
    /// The check of a guest does not count after a sign-in.
    is_signed_in: bool,
    list_link: Option<String>,
    on_hold: Option<HtmlText>,
    wait: HtmlText,
    draw: Option<DrawNotice>,
    takes_entries: bool,
    /// Whether the sale has not opened yet.
    is_announced: bool,
    opening: Option<FormOpening>,
    limit: HtmlText,
    /// Whether the script asks for a session. That of a guest is useless if a sign-in is needed.
    prepares_session: bool,
}

/// The time left until a moment.
pub(crate) struct Countdown {
    pub(crate) at: Timestamp,
    /// A rough text, which the script replaces by an exact one.
    pub(crate) text: HtmlText,
}

impl Countdown {
    pub(crate) fn new(language: &PageLanguage, at: Timestamp, now: Timestamp) -> Self {
        let minutes = at.ms().saturating_sub(now.ms()).div_ceil(60_000);
        let text = match minutes {
            0..120 => language.fill("left-minutes", [("minutes", minutes.into())]),
            120..2_880 => language.fill("left-hours", [("hours", (minutes / 60).into())]),
            _ => language.fill("left-days", [("days", (minutes / 1_440).into())]),
        };
        Self { at, text }
    }
}

/// Whether all tiers are hidden, and no code opens one.
fn is_box_office_only(concert: &Concert) -> bool {
    concert.tiers.is_empty() && !concert.has_tier_codes
}

/// Renders the page of a concert. `now` is the database's clock.
pub(crate) fn render_concert(
    request: &PageRequest<'_>,
    concert: &Concert,
    form: &JoinForm,
    problems: JoinFormProblems,
    now: Timestamp,
) -> Result<String, Refusal> {
    let request = &request.about(concert);
    let state = state_for_joins(concert, now);
    let notice = match state {
        ConcertState::Announced => {
            return render_before_sale(request, concert, form, problems, now);
        }
        ConcertState::Closed => ("concert-closed", "concert-closed-why"),
        ConcertState::Cancelled => ("concert-cancelled", "concert-cancelled-why"),
        ConcertState::Open if is_box_office_only(concert) => ("not-online", "not-online-why"),
        ConcertState::Open if concert.tiers.is_empty() => ("code-only", "code-only-why"),
        ConcertState::Open if is_sold_out(concert) => ("concert-sold-out", "concert-sold-out-why"),
        ConcertState::Open if !is_sold_here(concert, request.can_sign_in()) => {
            ("concert-no-guests", "concert-no-guests-why")
        }
        ConcertState::Open => return render_form(request, concert, form, problems, now),
    };
    let language = request.language();
    let list = render_list_form(request, concert, form)?;
    let notice = if list.is_some() { ("list-sold-out", "list-why") } else { notice };
    let heading = language.say(notice.0);
    let page = PageFrame::new(request, heading, &concert.title, "closed", now);
    // Hidden tiers may have tickets although the others have none.
    let takes_code = state == ConcertState::Open
        && concert.has_tier_codes
        && is_sold_here(concert, request.can_sign_in());
    let code = CodeField::of(request, concert, form, &problems, now).filter(|_| takes_code);
    let mut page = refreshing_around(page, ANNOUNCED_POLL_MAX_MS, code.as_ref());
    // A reload would empty the form.
    page.reload_s = page.reload_s.filter(|_| list.is_none());
    render_notice(request, concert, page, None, Some(language.say(notice.1)), code, list)
}

/// Shows the form, or the field for a code that leads to it. A draw needs no preparation.
fn render_before_sale(
    request: &PageRequest<'_>,
    concert: &Concert,
    form: &JoinForm,
    problems: JoinFormProblems,
    now: Timestamp,
) -> Result<String, Refusal> {
    let can_prepare = is_sold_here(concert, request.can_sign_in())
        && EntryPhase::of(concert, now) != Some(EntryPhase::Coming);
    if can_prepare && !is_sold_out(concert) {
        return render_form(request, concert, form, problems, now);
    }
    let takes_code = can_prepare && concert.has_tier_codes;
    let code = CodeField::of(request, concert, form, &problems, now).filter(|_| takes_code);
    render_announced(request, concert, code, now)
}

/// Lets a page refresh itself as far as that keeps a typed code, and the tiers that it opened.
pub(super) fn refreshing_around<'a>(
    page: PageFrame<'a>,
    poll_ms: u64,
    code: Option<&CodeField>,
) -> PageFrame<'a> {
    if code_field::is_used(code) {
        return page;
    }
    let mut page = page.refreshing(poll_ms, false);
    page.reload_s = page.reload_s.filter(|_| code.is_none());
    page
}

fn render_form(
    request: &PageRequest<'_>,
    concert: &Concert,
    form: &JoinForm,
    problems: JoinFormProblems,
    now: Timestamp,
) -> Result<String, Refusal> {
    let language = request.language();
    let is_announced = state_for_joins(concert, now) == ConcertState::Announced;
    let code = CodeField::of(request, concert, form, &problems, now);
    let mut page = form_frame(request, concert, now);
    // The script also sends the form of a page that does not refresh itself.
    page.is_live = true;
    let identity_fields = IdentityField::all(language, concert, form, &problems);
    let (trip, mut chosen) = (TripChoice::of(concert, form), form.clone());
    page.kept_query = trip.as_ref().map(TripChoice::query);
    let offered = choose_trip(concert, &mut chosen);
    let offered = offered.as_ref().unwrap_or(concert);
    let tickets = TicketBox::new(request.venue_clock(concert), offered, &chosen, &problems);
    let errors = form_errors(&tickets, &problems, &identity_fields);
    if errors.is_empty() {
        let poll_ms = if is_announced { announced_poll_ms(concert, now) } else { OPEN_POLL_MS };
        page = refreshing_around(page, poll_ms, code.as_ref());
        // A reload would empty the fields, and undo what was prepared.
        let has_fields = concert.gate.is_none() || !identity_fields.is_empty();
        page.reload_s = page.reload_s.filter(|_| !has_fields && !is_announced);
    } else {
        page.title = language.fill("error-title", [("title", page.title.into())]);
    }
    let mut concert_facts = ConcertFacts::new(request, concert);
    let join_path = format!("{}/join", concert_facts.path);
    if code.as_ref().is_some_and(CodeField::is_accepted) {
        // A sign-in and another language keep the code.
        let back = request.link_with(&join_path, &form.to_query());
        concert_facts.sign_in = concert_facts.sign_in.map(|_| request.sign_in_link(&back));
        page.kept_query = Some(form.to_query());
    }
    render(&ConcertFormPage {
        picker: SeatPicker::of(request, concert, now),
        page,
        join_address: request.link(&join_path),
        concert: concert_facts,
        details: ConcertDetails::new(request, concert),
        errors,
        trip,
        tickets,
        join_text: language.say(join_text(concert, now)),
        instead_of: Some(form.instead_of.as_str())
            .filter(|place| !place.is_empty() && (!identity_fields.is_empty() || code.is_some())),
        is_code_used: code_field::is_used(code.as_ref()),
        code,
        presale: describe_presale(request, concert, now),
        identity_fields,
        has_challenge: concert.challenge,
        human_check: concert.human_check.then(|| concert.concert.as_str()),
        is_signed_in: request.sign_in_state() == SignInState::Done,
        list_link: link_to_list(request, offered, &chosen, &problems),
        on_hold: offered.on_hold_until().map(|at| describe_holds(request, concert, "on-hold", at)),
        wait: describe_wait(language, concert, now),
        draw: DrawNotice::of(request, concert, now),
        takes_entries: EntryPhase::of(concert, now) == Some(EntryPhase::Open),
        is_announced,
        opening: FormOpening::of(language, concert, now),
        limit: language.fill("opens-limit", [("max", concert.max_per_person.into())]),
        prepares_session: request.preview_key().is_none()
            && (concert.guests || request.sign_in_state() == SignInState::Done),
    })
}

/// Another state makes the script replace the form.
fn form_frame<'a>(
    request: &'a PageRequest<'a>,
    concert: &Concert,
    now: Timestamp,
) -> PageFrame<'a> {
    if state_for_joins(concert, now) == ConcertState::Announced {
        let heading = opening_heading(request, concert, now);
        return PageFrame::new(request, heading, &concert.title, "announced", now);
    }
    let state = match (EntryPhase::of(concert, now), code_field::presale_end(concert, now)) {
        (Some(EntryPhase::Open), _) => "draw",
        (_, Some(_)) => "presale",
        (_, None) => "open",
    };
    PageFrame::new(request, form_title(request, concert), request.brand().name(), state, now)
}

fn form_title(request: &PageRequest<'_>, concert: &Concert) -> HtmlText {
    let title = HtmlText::escape(&concert.title);
    let Some(at) = concert.starts_at else { return title };
    let date = request.language().moment("date", &request.venue_time(concert, at));
    HtmlText::joined(&title, ", ", &date)
}

/// Id of the button's text. It names the queue only if the buyer has to expect a wait.
fn join_text(concert: &Concert, now: Timestamp) -> &'static str {
    let is_served =
        concert.state == ConcertState::Open && !concert.paused && concert.on_hold_until().is_none();
    match EntryPhase::of(concert, now) {
        Some(EntryPhase::Open) => "draw-enter",
        Some(EntryPhase::Closed) => "join",
        _ if is_served && concert.queue.waiting == 0 && concert.gate.is_none() => "box-get",
        _ => "join",
    }
}

fn describe_wait(language: &PageLanguage, concert: &Concert, now: Timestamp) -> HtmlText {
    let phase = EntryPhase::of(concert, now);
    match concert.queue.estimated_wait_ms {
        _ if phase == Some(EntryPhase::Open) => language.say("draw-enter-free"),
        _ if concert.paused => language.say("wait-paused"),
        _ if phase == Some(EntryPhase::Closed) => language.say("wait-unknown"),
        Some(wait_ms) if concert.queue.waiting > 0 => {
            language.fill("wait-now", [("wait", language.wait(wait_ms).into())])
        }
        _ if join_text(concert, now) == "box-get" => HtmlText::escape(""),
        _ => language.say("wait-unknown"),
    }
}

fn form_errors(
    tickets: &TicketBox,
    problems: &JoinFormProblems,
    identity_fields: &[IdentityField],
) -> Vec<FormError> {
    let choice = tickets.errors.iter().map(|text| (text.clone(), tickets.error_field()));
    let identity =
        identity_fields.iter().filter_map(|it| Some((it.error.clone()?, it.name.to_owned())));
    let code = problems.code.clone().map(|text| (text, "code".to_owned()));
    let price_code = problems.price_code.clone().map(|text| (text, "price-code".to_owned()));
    let early = problems.early.clone().map(|text| (text, "join".to_owned()));
    let errors = choice.chain(identity).chain(code).chain(price_code).chain(early);
    errors.map(|(text, field)| FormError { field, text }).collect()
}
