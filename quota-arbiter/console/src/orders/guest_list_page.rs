//! `/console/concerts/{concert}/guest-list`: previews a table of guests, and issues their tickets.
//!
//! Each page carries the file in a hidden field, so the arbiter keeps nothing in between. Sending
//! it again issues only what is missing.

use std::{sync::Arc, time::Instant};

use arbiter_common::body::PathSegments;
use axum::{extract::State, response::Response};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use common::http::Refusal;
use futures::future::join_all;
use http::StatusCode;
use region_api::{
    Code, ConcertName, RegionName,
    wire::{IssueReceipt, Products, guest_list::GuestAnswer},
};
use table_files::guests::{GuestImport, ImportState, ListedGuest};

use crate::{
    contents::layout::{count_text, grouped, page, status_of},
    context::ConsoleContext,
    limits::GUEST_IMPORT_TIME,
    parts::concert_head::ConcertHead,
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
    sessions::ConsoleForm,
};

#[derive(askama::Template)]
#[template(path = "guest_list.html")]
struct GuestListPage {
    head: ConcertHead,
    regions: Vec<RegionName>,
    tier: String,
    region: String,
    /// The file in Base64; empty unless it could be read.
    table: String,
    import: GuestImport,
    is_preview: bool,
    problem: Option<String>,
}

/// `GET /console/concerts/{concert}/guest-list`
pub(crate) async fn show_guest_list(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let head = ConcertHead::read(&context, path.get(0, "concert")?, role, "box-office").await?;
    Ok(page(StatusCode::OK, &GuestListPage::new(head, &relay, &ConsoleForm::default())))
}

/// `POST /console/concerts/{concert}/guest-list`
pub(crate) async fn import_guest_list(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let head = ConcertHead::read(&context, path.get(0, "concert")?, role, "box-office").await?;
    let mut shown = GuestListPage::new(head, &relay, &form);
    let Err(refusal) = shown.run(&context, &relay, path.get(0, "concert")?, &form).await else {
        return Ok(page(StatusCode::OK, &shown));
    };
    shown.problem = Some(refusal.detail().to_owned());
    Ok(page(status_of(&refusal), &shown))
}

impl GuestListPage {
    fn new(head: ConcertHead, relay: &Relay, form: &ConsoleForm) -> Self {
        Self {
            head,
            regions: relay.regions().to_vec(),
            tier: form.text("tier").to_owned(),
            region: form.text("region").to_owned(),
            table: String::new(),
            import: GuestImport::default(),
            is_preview: form.text("do") != "issue" || form.file("file").is_some(),
            problem: None,
        }
    }

    async fn run(
        &mut self,
        context: &ConsoleContext,
        relay: &Relay,
        concert: ConcertName,
        form: &ConsoleForm,
    ) -> Result<(), Refusal> {
        let mistake = |why| Refusal::new(Code::InvalidRequest, format!("Nothing was read: {why}"));
        let file = match form.file("file") {
            Some(file) => file.bytes.clone(),
            None => URL_SAFE_NO_PAD.decode(form.text("table")).unwrap_or_default().into(),
        };
        let (bytes, name, tier) = (file.clone(), concert.clone(), self.tier.clone());
        let definition = self.head.order.definition.clone();
        let read = move || GuestImport::read(&bytes, &name, &definition, &tier);
        self.import = context.memory.file_thread.run(read).await?.map_err(mistake)?;
        self.table = URL_SAFE_NO_PAD.encode(file);

        let unavailable = |why| Refusal::new(Code::Unavailable, why);
        let chosen = self.regions.iter().find(|it| it.as_str() == self.region);
        let seller = chosen.or(self.regions.iter().min()).cloned();
        let seller = seller.ok_or_else(|| unavailable("No region has started".to_owned()))?;
        let path = format!("/v1/concerts/{concert}/issue-preview");
        let questions = self.import.questions();
        let calls = Vec::from_iter(questions.iter().map(|it| RegionCall::post(&path, it)));
        for asked in join_all(calls.iter().map(|it| relay.ask_all::<GuestAnswer>(it))).await {
            let missing = Vec::from_iter(asked.missing.into_iter().map(|it| it.region));
            let learned = self.import.learn(&seller, &asked.answers, &missing);
            learned.map_err(|why| unavailable(format!("Nothing was issued: {why}")))?;
        }

        let addressed = self.import.guests.iter().any(|it| it.is_new() && it.email.is_some());
        if addressed && self.import.count(|it| matches!(it, ImportState::New(_))).mails == 0 {
            let why = format!("{seller} has no mail server: no guest gets a mail");
            self.import.warnings.push(format!("{why}, so hand out the tickets yourself"));
        }

        let (path, began) = (format!("/v1/concerts/{concert}/issue?format=json"), Instant::now());
        while !self.is_preview
            && began.elapsed() < GUEST_IMPORT_TIME
            && let Some(request) = self.import.next_request()
        {
            let call = RegionCall::post(&path, &request).slow();
            match relay.ask::<IssueReceipt>(&seller, &call).await {
                Ok(receipt) => self.import.record(Ok(receipt.order)),
                Err(it) if it.code().status() >= 500 || it.has_unknown_side_effects() => {
                    let advice = "Go on when it is back: nobody gets tickets twice";
                    return Err(unavailable(format!("Interrupted: {}. {advice}", it.detail())));
                }
                Err(refusal) => self.import.record(Err(refusal.detail())),
            }
        }
        Ok(())
    }

    /// The name and the title of each tier, pass and trip.
    fn tiers(&self) -> Vec<(String, String)> {
        let products = Products::new(&self.head.order.definition);
        let offered = products.iter().map(|it| &it.body).filter(|it| !it.is_code_limit());
        offered.map(|it| (it.tier.to_string(), it.title().to_owned())).collect()
    }

    /// The label of the button that issues, if anything is left to issue.
    fn button(&self) -> Option<String> {
        let new = self.import.count(|it| matches!(it, ImportState::New(_)));
        let mails = count_text(new.mails as u64, "mail");
        let is_checked = self.import.guests.iter().all(|it| it.state != ImportState::Unchecked);
        let sending = if new.mails > 0 { format!(" and send {mails}") } else { String::new() };
        let label = format!("Issue {}{sending}", count_text(new.tickets, "ticket"));
        (is_checked && new.guests > 0).then_some(label)
    }

    fn heading(&self) -> &'static str {
        let is_refused = |it: &ListedGuest| matches!(it.state, ImportState::Refused(_));
        let is_open = |it: &ListedGuest| it.is_new() || it.state == ImportState::Unchecked;
        if self.is_preview {
            "Preview of the guest list"
        } else if self.import.guests.iter().any(is_open) {
            "The import is not finished yet"
        } else if self.import.guests.iter().any(is_refused) || !self.import.bad_rows.is_empty() {
            "Some guests have no tickets"
        } else {
            "The guest list is imported"
        }
    }

    fn limits(&self) -> String {
        let rows = grouped(GuestImport::ROWS_MAX as u64);
        format!("{rows} rows and {} MiB", GuestImport::FILE_MAX_BYTES >> 20)
    }
}
