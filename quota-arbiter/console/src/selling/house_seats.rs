//! `/console/concerts/{concert}/house-seats`: blocks seats for the house, and releases them.

use std::sync::Arc;

use arbiter_common::{body::PathSegments, commands::new_id, seat_reads::read_map};
use arbiter_state::log_entry::OperatorCommand;
use axum::{extract::State, response::Response};
use common::http::Refusal;
use http::StatusCode;
use quota_protocol::ConcertId;
use region_api::{
    Code, SeatMapId,
    body::Checked as _,
    wire::{HouseAction, HouseMove},
};
use table_files::seats::seat_names::short_names;

use crate::{
    contents::layout::page,
    context::ConsoleContext,
    parts::{
        chosen_seats::{describe_refusal, read_chosen_seats},
        concert_head::ConcertHead,
    },
    roles::ConsoleRole,
    sessions::{ConsoleForm, ConsoleOperator},
};

#[derive(askama::Template)]
#[template(path = "house_seats.html")]
struct HouseSeatsPage {
    head: ConcertHead,
    map: SeatMapId,
    typed: ConsoleForm,
    done: Option<String>,
    problem: Option<String>,
}

impl HouseSeatsPage {
    async fn read(
        context: &ConsoleContext,
        concert: ConcertId,
        role: ConsoleRole,
    ) -> Result<Self, Refusal> {
        let head = ConcertHead::read(context, concert, role, "seats").await?;
        let map = head.order.definition.seat_map;
        let map = map.ok_or_else(|| Refusal::not_found("concert with seats"))?;
        Ok(Self { head, map, typed: ConsoleForm::default(), done: None, problem: None })
    }

    /// Returns the sentence that says what was done.
    async fn submit(&self, context: &ConsoleContext, operator: String) -> Result<String, Refusal> {
        let (concert, before) = (self.head.order.concert, &self.head.order.definition);
        let (action, done) = match self.typed.text("action") {
            "block" => (HouseAction::Block, "Blocked"),
            "release" => (HouseAction::Release, "On sale again"),
            _ => return Err(Refusal::invalid("action", "must be block or release")),
        };
        if self.head.order.has_ended(self.head.now) {
            return Err(Refusal::new(
                Code::Conflict,
                "the sale is over; only the box office issues seats",
            ));
        }
        let map = read_map(&*context.arbiter, self.map).await?;
        let seats = read_chosen_seats(&self.typed, &map)?;
        let HouseMove { with_new_tier, moved } = before.plan_house_move(action, &seats, &map)?;

        if let Some(definition) = with_new_tier {
            definition.check()?;
            let (replaces, definition) = (Box::new(before.clone()), Box::new(definition));
            let change = OperatorCommand::ChangeConcert { concert, replaces, definition };
            context.execute(operator.clone(), new_id(), change).await?;
        }
        let names = short_names(&map, &moved.seats);
        let command = OperatorCommand::MoveSeats { concert, moved };
        let reply = context.execute(operator, new_id(), command).await?;
        Ok(format!("{}: {names}.", if reply.changed { done } else { "Nothing to change" }))
    }
}

/// `GET /console/concerts/{concert}/house-seats`
pub(crate) async fn show_form(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let shown = HouseSeatsPage::read(&context, path.get(0, "concert")?, role).await?;
    Ok(page(StatusCode::OK, &shown))
}

/// `POST /console/concerts/{concert}/house-seats`
pub(crate) async fn submit_form(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    role: ConsoleRole,
    path: PathSegments,
    typed: ConsoleForm,
) -> Result<Response, Refusal> {
    let concert = path.get(0, "concert")?;
    let sent = HouseSeatsPage { typed, ..HouseSeatsPage::read(&context, concert, role).await? };
    let result = sent.submit(&context, operator).await;

    // The tiers may have changed.
    let shown = HouseSeatsPage::read(&context, concert, role).await?;
    Ok(match result {
        Ok(done) => page(StatusCode::OK, &HouseSeatsPage { done: Some(done), ..shown }),
        Err(refusal) => {
            let (status, problem) = describe_refusal(&refusal);
            page(status, &HouseSeatsPage { problem: Some(problem), typed: sent.typed, ..shown })
        }
    })
}
