//! Content of the pages below `/concerts/{concert}/waiting-list`.

use axum::response::Response;
use common::http::Refusal;
use documents::price_texts::list_titles;
use documents::texts::HtmlText;
use http::StatusCode;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use orders::waiting_list::link::ListEntryLink;
use orders::waiting_list::stored::StoredListEntry;
use region_api::Timestamp;
use region_api::order_link::OrderKey;
use region_api::wire::{WaitingListReason, WaitingListStatus};

use super::action;
use crate::app::AppState;
use crate::concerts::concert_view::ConcertFacts;
use crate::concerts::waiting_list_form::list_path;
use crate::pages::frame::{PageFrame, PageRequest, key_in, private_page, render};

/// The subject of a page.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ListEntryStage {
    Form,
    MailSent,
    ToConfirm,
    Waiting,
    Offered,
    ToLeave,
    Ended,
    Full,
    UnknownLink,
}

impl ListEntryStage {
    pub(super) fn of(app: &AppState, view: &ConcertView, entry: &StoredListEntry) -> Self {
        match action::show(app, view, entry).status {
            WaitingListStatus::Unconfirmed => Self::MailSent,
            WaitingListStatus::Waiting => Self::Waiting,
            WaitingListStatus::Offered => Self::Offered,
            WaitingListStatus::Ended => Self::Ended,
        }
    }

    /// Ids of heading and explanation, and the state that colours the page.
    fn texts(self) -> [&'static str; 3] {
        match self {
            Self::Form => ["list-title", "list-why", "ended"],
            Self::MailSent => ["find-sent", "list-sent-why", "ended"],
            Self::ToConfirm => ["list-to-confirm", "list-to-confirm-why", "waiting"],
            Self::Waiting => ["list-waiting", "list-waiting-why", "waiting"],
            Self::Offered => ["list-offered", "list-offered-why", "held"],
            Self::ToLeave => ["list-leave", "list-leave-why", "ended"],
            Self::Ended => ["list-ended", "list-ended-why", "ended"],
            Self::Full => ["list-full", "list-why", "ended"],
            Self::UnknownLink => ["list-no-entry", "list-no-entry-why", "ended"],
        }
    }
}

/// The parts of a page.
pub(super) struct ListEntryFacts<'a> {
    pub(super) stage: ListEntryStage,
    pub(super) entry: Option<&'a StoredListEntry>,
    /// The link that has opened the page. A session alone never gets its key.
    pub(super) link: Option<&'a ListEntryLink>,
    pub(super) position: Option<u64>,
    /// HTML of the form.
    pub(super) form: Option<String>,
}

struct ListedWish {
    asked_for: HtmlText,
    tiers: String,
    later_tiers: bool,
    email: String,
}

#[derive(askama::Template)]
#[template(path = "waiting-list-entry.html")]
struct ListEntryPage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    why: HtmlText,
    /// Why the entry does not get all that it asks for.
    reason: Option<HtmlText>,
    position: Option<HtmlText>,
    wish: Option<ListedWish>,
    confirm_address: Option<String>,
    leave_address: String,
    offer_link: Option<String>,
    form: Option<String>,
}

impl ListEntryFacts<'_> {
    /// A page without an entry or a form.
    pub(super) fn notice(stage: ListEntryStage) -> Self {
        Self { stage, entry: None, link: None, position: None, form: None }
    }

    pub(super) fn respond(
        self,
        app: &AppState,
        parts: &Parts,
        view: &ConcertView,
        status: StatusCode,
    ) -> Result<Response, Refusal> {
        let Self { stage, entry, link, position, form } = self;
        let (request, now) = (
            PageRequest::of(app, parts).about_view(view),
            Timestamp::from_ms(app.catalog.now_ms()),
        );
        let (language, [heading, why, state]) = (request.language(), stage.texts());
        let concert = view.whole_concert(now.ms()).translated(&language.tag);
        let mut page = PageFrame::new(&request, language.say(heading), &concert.title, state, now);
        page.kept_query = link
            .map(ListEntryLink::to_parameter)
            .or(key_in(&parts.uri).map(OrderKey::to_parameter));
        page.is_live = form.is_some();
        if form.is_some() && !status.is_success() {
            page.title = language.fill("error-title", [("title", page.title.into())]);
        }

        let address = |step: &str| {
            let path = format!("{}/{step}", list_path(&concert));
            link.map_or_else(
                || request.link(&path),
                |it| request.link_with(&path, &it.to_parameter()),
            )
        };
        let wish = entry.filter(|_| stage != ListEntryStage::Ended).map(|entry| ListedWish {
            asked_for: language.fill("asked-for", [("quantity", entry.quantity.into())]),
            tiers: list_titles(&concert, &view.product_names(&entry.tiers)),
            later_tiers: entry.later_tiers && stage != ListEntryStage::Offered,
            email: entry.email.clone(),
        });
        let offer = entry.filter(|_| stage == ListEntryStage::Offered && link.is_none());
        let offer = offer.and_then(|entry| entry.signed_id.as_ref());
        let reason = entry.and_then(|entry| action::show(app, view, entry).reason);
        let is_served =
            stage == ListEntryStage::Waiting && reason != Some(WaitingListReason::CodeUsedUp);
        let wished = entry.map(|it| view.product_names(&it.tiers)).unwrap_or_default();
        let only_wish = wished.first().filter(|_| wished.len() == 1);
        let html = render(&ListEntryPage {
            page,
            concert: ConcertFacts::of_ticket(&request, &concert, only_wish),
            why: language.say(why),
            reason: reason.map(|reason| language.say(&reason.text_id())),
            position: position.filter(|_| is_served).map(|position| {
                let id = if position == 1 { "list-position-first" } else { "list-position" };
                language.fill(id, [("position", (&language.number(position)).into())])
            }),
            wish,
            confirm_address: (stage == ListEntryStage::ToConfirm).then(|| address("confirm")),
            leave_address: address("leave"),
            offer_link: offer.map(|signed_id| request.link(&format!("/r/{signed_id}"))),
            form,
        })?;
        Ok(private_page(app, status, html))
    }
}
