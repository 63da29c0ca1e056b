//! A concert's entrance: the count of guests, admission by name, and the sign-in of phones.

use std::sync::Arc;

use arbiter_common::body::PathSegments;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::StatusCode;
use qrcode::{EcLevel, QrCode, render::svg};
use region_api::{
    ConcertName, RegionName,
    wire::{
        TicketCheckAnswer,
        door::{AdmitRequest, DoorCount, DoorSearchAnswer, DoorSearchRequest, DoorSignIn},
    },
};
use serde_json::{Value, json};

use crate::{
    contents::layout::{grouped, moment_text, page},
    context::ConsoleContext,
    parts::concert_head::ConcertHead,
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
    sessions::ConsoleForm,
};

#[derive(askama::Template)]
#[template(path = "door.html")]
struct EntrancePage {
    head: ConcertHead,
    /// Names and values of the counts; empty if no region answers.
    figures: Vec<(&'static str, String)>,
    missing: Vec<String>,
    search: String,
    found: Option<DoorSearchAnswer>,
    sign_in: Option<SignInCode>,
    done: Option<String>,
    refusal: Option<Refusal>,
}

/// The link that signs a phone in.
struct SignInCode {
    link: String,
    /// Drawn here: a node's markup must not get into the console.
    svg: String,
    valid_until: Option<String>,
}

/// `GET /console/concerts/{concert}/door`
pub(crate) async fn show_door(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let head = ConcertHead::read(&context, path.get(0, "concert")?, role, "door").await?;
    Ok(EntrancePage::new(head, "").show(&relay).await)
}

/// `POST /console/concerts/{concert}/door`. A search is a form too, so that no address has a name.
pub(crate) async fn submit_door(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let head = ConcertHead::read(&context, path.get(0, "concert")?, role, "door").await?;
    let concert = ConcertName::new(head.order.concert.as_str()).map_err(Refusal::internal)?;
    let mut shown = EntrancePage::new(head, form.text("search"));

    let result = match form.text("task") {
        "sign-in" => shown.sign_phone_in(&relay).await,
        "sign-out" => shown.sign_phones_out(&relay).await,
        "admit" => {
            let admitted = shown.admit(&relay, concert.clone(), &form).await;
            admitted.and(shown.find(&relay, concert).await)
        }
        _ => shown.find(&relay, concert).await,
    };
    shown.refusal = result.err();
    Ok(shown.show(&relay).await)
}

impl EntrancePage {
    fn new(head: ConcertHead, search: &str) -> Self {
        let (figures, missing, search) = (Vec::new(), Vec::new(), search.to_owned());
        Self {
            head,
            figures,
            missing,
            search,
            found: None,
            sign_in: None,
            done: None,
            refusal: None,
        }
    }

    async fn sign_phone_in(&mut self, relay: &Relay) -> Result<(), Refusal> {
        let path = format!("/v1/concerts/{}/door-tokens", self.head.order.concert);
        let DoorSignIn { link, valid_until, .. } =
            relay.ask_any::<DoorSignIn>(&RegionCall::post(path, &json!({}))).await?;

        let code = QrCode::with_error_correction_level(&link, EcLevel::L);
        let mut svg = code.map_err(Refusal::internal)?.render::<svg::Color<'_>>().build();
        // HTML has no XML declaration.
        let svg = svg.split_off(svg.find("<svg").unwrap_or_default());
        let zone = self.head.order.definition.time_zone.as_ref();
        let valid_until = valid_until.map(|at| moment_text(zone, at));
        self.sign_in = Some(SignInCode { link, svg, valid_until });
        Ok(())
    }

    async fn sign_phones_out(&mut self, relay: &Relay) -> Result<(), Refusal> {
        let path = format!("/v1/concerts/{}/door-tokens/revoke", self.head.order.concert);
        relay.ask_any::<Value>(&RegionCall::post(path, &json!({}))).await?;
        self.done = Some("All phones are signed out. They need a new QR code.".to_owned());
        Ok(())
    }

    async fn find(&mut self, relay: &Relay, concert: ConcertName) -> Result<(), Refusal> {
        let request = DoorSearchRequest { concert, search: self.search.clone() };
        let call = RegionCall::post("/v1/tickets/search", &request);
        let found = relay.ask_any::<DoorSearchAnswer>(&call).await?;
        self.note_missing(&found.missing_regions);
        self.found = Some(found);
        Ok(())
    }

    async fn admit(
        &mut self,
        relay: &Relay,
        concert: ConcertName,
        form: &ConsoleForm,
    ) -> Result<(), Refusal> {
        let ticket = form.text("ticket").parse().map_err(|_| Refusal::not_found("ticket"))?;
        let region =
            RegionName::new(form.text("region")).map_err(|_| Refusal::not_found("region"))?;
        let request = AdmitRequest { concert, ticket, region: None };
        let call = RegionCall::post("/v1/tickets/admit", &request);
        let answer = relay.ask::<TicketCheckAnswer>(&region, &call).await?;

        let refuse = |why| Refusal::new(region_api::Code::Conflict, format!("Not admitted: {why}"));
        self.done = Some(answer.describe_admission().map_err(refuse)?);
        Ok(())
    }

    fn note_missing(&mut self, regions: &[RegionName]) {
        for region in regions {
            let line = format!("{region} does not answer: its tickets are missing.");
            if !self.missing.contains(&line) {
                self.missing.push(line);
            }
        }
    }

    /// Adds the count, and renders the page.
    async fn show(mut self, relay: &Relay) -> Response {
        let path = format!("/v1/tickets/count?concert={}", self.head.order.concert);
        match relay.ask_any::<DoorCount>(&RegionCall::get(path)).await {
            Ok(DoorCount { inside, tickets, missing_regions }) => {
                self.note_missing(&missing_regions);
                self.figures = vec![
                    ("Inside", grouped(inside)),
                    ("Still to come", grouped(tickets.saturating_sub(inside))),
                    ("Tickets", grouped(tickets)),
                ];
            }
            Err(refusal) => self.missing.push(format!("There is no count: {}.", refusal.detail())),
        }
        let refused = self.refusal.as_ref().map(|refusal| refusal.code().status());
        let status = refused.and_then(|status| StatusCode::from_u16(status).ok());
        page(status.unwrap_or(StatusCode::OK), &self)
    }
}
