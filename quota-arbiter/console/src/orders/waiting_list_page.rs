//! `/console/concerts/{concert}/waiting-list`: the entries of all regions, their search and their
//! removal. A search is a `POST`, so that no address, log or browser history has a buyer's name.

use std::sync::Arc;

use arbiter_common::body::PathSegments;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::StatusCode;
use region_api::{
    RegionName, Timestamp,
    body::Checked as _,
    export::ExportedListEntry,
    export::waiting_list::{ListEntryPage, ListEntryRemoval, ListEntrySearch},
};
use serde_json::Value;

use crate::{
    contents::layout::{moment_text, page, status_of},
    context::ConsoleContext,
    parts::concert_head::ConcertHead,
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
    sessions::ConsoleForm,
};

#[derive(askama::Template)]
#[template(path = "waiting_list_page.html")]
struct ListEntriesPage {
    head: ConcertHead,
    search: String,
    /// What became of a removal, or why the search is refused.
    outcome: Option<Result<&'static str, String>>,
    found: ListEntryPage,
    missing: Vec<String>,
}

impl ListEntriesPage {
    fn time_of(&self, entry: &ExportedListEntry) -> String {
        moment_text(self.head.order.definition.time_zone.as_ref(), entry.since)
    }

    fn wish_of(&self, entry: &ExportedListEntry) -> String {
        let title = |name: &String| {
            let product = self.head.order.definition.product_named(name);
            product.map_or_else(|| name.clone(), |it| it.body.title().to_owned())
        };
        let (tiers, most) = (Vec::from_iter(entry.tiers.iter().map(title)), entry.any_quantity);
        format!("{}{} × {}", if most { "up to " } else { "" }, entry.quantity, tiers.join(" or "))
    }

    /// The colour and the text of an entry's tag.
    fn tag_of(&self, entry: &ExportedListEntry) -> (&'static str, &'static str) {
        match entry.state.as_str() {
            "unconfirmed" => ("ended", "Not confirmed"),
            "waiting" => ("waiting", "Waiting"),
            "offered" => ("held", "Has an offer"),
            "bought" => ("sold", "Bought"),
            _ => ("ended", "Ended"),
        }
    }
}

/// `GET /console/concerts/{concert}/waiting-list`
pub(crate) async fn show_entries(
    context: State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
) -> Result<Response, Refusal> {
    submit_entries(context, role, relay, path, ConsoleForm::default()).await
}

/// `POST` to the same address: a search, its next page, or a removal.
pub(crate) async fn submit_entries(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let head = ConcertHead::read(&context, path.get(0, "concert")?, role, "waiting-list").await?;
    let list = format!("/v1/concerts/{}/waiting-list", head.order.concert);
    let after = form.text("after_ms").parse().ok().map(Timestamp::from_ms);
    let after = after.zip(form.text("after_id").parse().ok());
    let mut asked = ListEntrySearch { search: form.text("q").to_owned(), after };
    asked.clean_texts();
    let (search, found) = (asked.search.clone(), ListEntryPage::default());
    let mut shown = ListEntriesPage { head, search, outcome: None, found, missing: Vec::new() };
    if let Err(mistake) = asked.check() {
        shown.outcome = Some(Err(format!("The search {}.", mistake.message)));
        return Ok(page(StatusCode::BAD_REQUEST, &shown));
    }

    let mut status = StatusCode::OK;
    if !form.text("remove").is_empty() {
        let removed = remove(&relay, &list, form.text("remove")).await;
        if let Err(refusal) = &removed {
            status = status_of(refusal);
        }
        let failure = |it: Refusal| format!("The entry may still be there: {}.", it.detail());
        shown.outcome = Some(removed.map_err(failure));
    }
    let pages = relay.ask_all(&RegionCall::post(format!("{list}/search"), &asked)).await;
    shown.missing = pages.notices("entries");
    shown.found = ListEntryPage::merge(pages.answers.into_iter().map(|(_, it)| it).collect());
    Ok(page(status, &shown))
}

/// `entry` is a region and an id, with a space between them.
async fn remove(relay: &Relay, list: &str, entry: &str) -> Result<&'static str, Refusal> {
    let (region, id) = entry.split_once(' ').unwrap_or_default();
    let named = region.parse::<RegionName>().ok().zip(id.parse().ok());
    let (region, id) = named.ok_or_else(|| Refusal::invalid("remove", "names no entry"))?;
    let call = RegionCall::post(format!("{list}/remove"), &ListEntryRemoval { id });
    let is_changed = relay.ask::<Value>(&region, &call).await?["changed"] == true;
    Ok(if is_changed { "The entry is removed." } else { "The entry was gone already." })
}
