//! The page of a concert that has no form: before its draw, after its sale, or without tickets.

use askama::Template;
use common::http::Refusal;
use documents::texts::HtmlText;
use region_api::Timestamp;
use region_api::wire::{Concert, ConcertTier};

use super::code_field::{self, CodeField, describe_presale};
use super::concert_details::ConcertDetails;
use super::concert_view::{ConcertFacts, Countdown, refreshing_around};
use super::draw_notice::{DrawNotice, EntryPhase};
use super::join_form::JoinForm;
use super::price_list::{price_note, tier_details};
use super::trip_choice::choose_trip;
use super::waiting_list_form::list_steps;
use crate::pages::frame::{PageFrame, PageRequest, render};

/// Longest refresh interval before the sale opens.
pub(super) const ANNOUNCED_POLL_MAX_MS: u64 = 30_000;

struct TierPrice {
    title: String,
    price: HtmlText,
    /// The fee and the price categories.
    details: Vec<HtmlText>,
}

#[derive(Template)]
#[template(path = "concert-not-on-sale.html")]
struct ConcertNoticePage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    details: ConcertDetails,
    opens: Option<Countdown>,
    why: Option<HtmlText>,
    tiers: Vec<TierPrice>,
    price_note: HtmlText,
    limit: HtmlText,
    draw: Option<DrawNotice>,
    is_entry_coming: bool,
    code: Option<CodeField>,
    is_code_used: bool,
    /// HTML of the form of the waiting list.
    list: Option<String>,
    list_steps: Vec<HtmlText>,
    /// When the public sale opens, until the end of a presale.
    presale: Option<HtmlText>,
}

/// The heading that says when the sale opens.
pub(super) fn opening_heading(
    request: &PageRequest<'_>,
    concert: &Concert,
    now: Timestamp,
) -> HtmlText {
    let (clock, opens_at) = (request.venue_clock(concert), concert.sale_opens_at);
    if clock.local(opens_at).date() == clock.local(now).date() {
        return clock.sale_moment("concert-opens-today", opens_at);
    }
    let opens = clock.sale_moment("opening", opens_at);
    request.language().fill("concert-opens", [("opens", opens.into())])
}

pub(super) fn render_announced(
    request: &PageRequest<'_>,
    concert: &Concert,
    code: Option<CodeField>,
    now: Timestamp,
) -> Result<String, Refusal> {
    let entry_opens_at = concert.draw.as_ref().map(|draw| draw.entry_opens_at);
    let entry_opens_at = entry_opens_at.filter(|at| now < *at);
    let (language, opens_at) =
        (request.language(), entry_opens_at.unwrap_or(concert.sale_opens_at));
    let clock = request.venue_clock(concert);
    let heading = if entry_opens_at.is_some() {
        language.fill("draw-opens", [("opens", clock.sale_moment("opening", opens_at).into())])
    } else {
        opening_heading(request, concert, now)
    };
    let left_ms = opens_at.ms().saturating_sub(now.ms());
    let page = PageFrame::new(request, heading, &concert.title, "announced", now);
    let page = refreshing_around(page, left_ms.clamp(1_000, ANNOUNCED_POLL_MAX_MS), code.as_ref());
    let timer = Countdown::new(language, opens_at, now);
    render_notice(request, concert, page, Some(timer), None, code, None)
}

pub(super) fn render_notice(
    request: &PageRequest<'_>,
    concert: &Concert,
    page: PageFrame<'_>,
    opens: Option<Countdown>,
    why: Option<HtmlText>,
    code: Option<CodeField>,
    list: Option<String>,
) -> Result<String, Refusal> {
    let language = request.language();
    let whole_route = choose_trip(concert, &mut JoinForm::default());
    let price = |tier: &ConcertTier| TierPrice {
        title: tier.title.clone(),
        price: language.money(tier.price),
        details: tier_details(request.venue_clock(concert), concert, tier),
    };
    render(&ConcertNoticePage {
        draw: DrawNotice::of(request, concert, page.now),
        presale: describe_presale(request, concert, page.now).filter(|_| opens.is_some()),
        is_code_used: code_field::is_used(code.as_ref()),
        code,
        list_steps: if list.is_some() { list_steps(language, concert) } else { Vec::new() },
        list,
        is_entry_coming: EntryPhase::of(concert, page.now) == Some(EntryPhase::Coming),
        page,
        concert: ConcertFacts::new(request, concert),
        details: ConcertDetails::new(request, concert),
        opens,
        why,
        tiers: whole_route.as_ref().unwrap_or(concert).tiers.iter().map(price).collect(),
        price_note: price_note(language, concert),
        limit: language.fill("opens-limit", [("max", concert.max_per_person.into())]),
    })
}
