//! `/console/concerts/{concert}/orders/{number}/seats`: gives sold tickets other seats.

use std::sync::Arc;

use arbiter_common::{body::PathSegments, commands::new_id, seat_reads::read_map};
use arbiter_state::log_entry::OperatorCommand;
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};
use common::http::Refusal;
use futures::{TryFutureExt as _, future::try_join};
use http::StatusCode;
use region_api::{
    Code, RegionName, SeatMapId,
    export::ExportedState,
    wire::{OrderDetails, OrderedTicket, ReseatAnswer, ReseatRequest, TierDefinition},
};
use uuid::Uuid;

use super::order_page::OrderInPath;
use crate::{
    contents::layout::page,
    context::ConsoleContext,
    parts::{
        chosen_seats::{describe_refusal, read_chosen_seats},
        concert_head::ConcertHead,
    },
    relay::{RegionCall, older_release},
    roles::ConsoleRole,
    sessions::{ConsoleForm, ConsoleOperator},
};

#[derive(askama::Template)]
#[template(path = "other_seats.html")]
struct OtherSeatsPage {
    head: ConcertHead,
    region: RegionName,
    order: OrderDetails,
    path: String,
    map: SeatMapId,
    /// The tiers whose seats the order may get.
    offered: Vec<TierDefinition>,
    request_id: Uuid,
    typed: ConsoleForm,
    problem: Option<String>,
}

/// Whether the order's page offers other seats for this ticket.
pub(super) fn may_change_seat(order: &OrderDetails, ticket: &OrderedTicket) -> bool {
    !order.inherited && ticket.seat.is_some() && ticket.state == ExportedState::Valid
}

impl OtherSeatsPage {
    async fn read(
        context: &ConsoleContext,
        role: ConsoleRole,
        named: &OrderInPath,
        path: &PathSegments,
    ) -> Result<Self, Refusal> {
        let head = ConcertHead::read(context, path.get(0, "concert")?, role, "orders").await?;
        let (region, order) = named.load().await?;
        if order.tier.is_none() {
            return Err(older_release(&region));
        }
        let definition = &head.order.definition;
        let seated = || definition.tiers.iter().filter(|tier| tier.seats.is_some());
        let own = seated().find(|tier| Some(&tier.tier) == order.tier.as_ref());
        let Some((own, map)) = own.zip(definition.seat_map) else {
            return Err(Refusal::new(Code::Conflict, "these tickets have no numbered seats"));
        };
        let offered = seated().filter(|tier| definition.may_reseat(own, tier)).cloned().collect();
        let (path, request_id, typed) = (named.page_path(), Uuid::new_v4(), ConsoleForm::default());
        Ok(Self { head, region, order, path, map, offered, request_id, typed, problem: None })
    }

    fn tickets(&self) -> Vec<&OrderedTicket> {
        self.order.tickets.iter().filter(|it| may_change_seat(&self.order, it)).collect()
    }

    fn has_house_seats(&self) -> bool {
        let tier = self.order.tier.as_ref();
        tier.is_some_and(|tier| self.head.order.definition.is_house_tier(tier.as_str()))
    }

    /// All are, until the form is sent.
    fn is_ticked(&self, ticket: &OrderedTicket) -> bool {
        self.problem.is_none() || !self.typed.text(&format!("ticket.{}", ticket.number)).is_empty()
    }

    async fn submit(
        &self,
        context: &ConsoleContext,
        named: &OrderInPath,
        operator: String,
    ) -> Result<ReseatAnswer, Refusal> {
        let numbers = self.typed.names().filter_map(|it| it.strip_prefix("ticket.")?.parse().ok());
        let ticket_numbers: Vec<u16> = numbers.collect();
        if ticket_numbers.is_empty() {
            return Err(Refusal::new(Code::InvalidRequest, "tick at least one ticket"));
        }
        let seats = read_chosen_seats(&self.typed, &read_map(&*context.arbiter, self.map).await?)?;
        let mut request = ReseatRequest {
            ticket_numbers,
            seats,
            request_id: Some(self.request_id),
            dry_run: true,
        };
        let call = RegionCall::put(named.route("seats"), &request);
        let checked: ReseatAnswer = named.relay.ask(&self.region, &call).await?;

        request.dry_run = false;
        let call = RegionCall::put(named.route("seats"), &request).slow();
        let changing = named.relay.ask(&self.region, &call);
        let Some(moved) = checked.seat_move else { return changing.await };

        // At the same time, so that the order waits for the seats before any buyer does.
        let command = OperatorCommand::MoveSeats { concert: self.head.order.concert, moved };
        let changing = changing.map_err(|refusal| {
            let (detail, tier) = (refusal.detail(), &self.order.tier_title);
            let detail = format!("{detail}. The chosen seats may be on sale in {tier} now");
            Refusal::new(refusal.code(), detail).unknown()
        });
        Ok(try_join(changing, context.execute(operator, new_id(), command)).await?.0)
    }
}

/// `GET /console/concerts/{concert}/orders/{number}/seats`
pub(crate) async fn show_form(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    named: OrderInPath,
    path: PathSegments,
) -> Result<Response, Refusal> {
    Ok(page(StatusCode::OK, &OtherSeatsPage::read(&context, role, &named, &path).await?))
}

/// `POST /console/concerts/{concert}/orders/{number}/seats`
pub(crate) async fn submit_form(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    role: ConsoleRole,
    named: OrderInPath,
    path: PathSegments,
    typed: ConsoleForm,
) -> Result<Response, Refusal> {
    let shown = OtherSeatsPage::read(&context, role, &named, &path).await?;
    let unused_id = shown.request_id;
    let request_id = typed.text("request_id").parse().unwrap_or(unused_id);
    let sent = OtherSeatsPage { request_id, typed, ..shown };
    let done = match sent.submit(&context, &named, operator).await {
        Ok(ReseatAnswer { changed: false, .. }) => "nothing",
        Ok(ReseatAnswer { mailed: true, .. }) => "seats",
        Ok(_) => "seats-unmailed",
        Err(refusal) => {
            let (status, problem) = describe_refusal(&refusal);
            // A new id is safe: tickets that have the chosen seats stay as they are.
            let again = OtherSeatsPage { problem: Some(problem), request_id: unused_id, ..sent };
            return Ok(page(status, &again));
        }
    };
    Ok(Redirect::to(&format!("{}?done={done}", sent.path)).into_response())
}
