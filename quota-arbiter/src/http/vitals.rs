//! The route that receives the vitals of region nodes.

use std::{
    sync::Arc,
    time::{Duration, Instant, SystemTime},
};

use arbiter_api::{
    copied_sales::{CopiesAnswer, CopiesQuestion},
    deletion::{DeletionAnswer, DeletionQuestion},
    limits::{FOUND_ORDERS_MAX, REGION_BODY_MAX_BYTES, VITALS_WAIT_MS},
    order_search::{OrderAnswer, OrderQuestion},
    taken_seats::{SeatAnswer, SeatQuestion},
    vitals::{VitalsBody, VitalsReply},
};
use arbiter_common::body::{self, PathSegments};
use axum::{Extension, Json, body::Body, extract::State};
use region_api::{Timestamp, wire::DrawState};

use super::{ApiContext, Refusal, auth::AuthenticatedRole, region::authorized_region};
use crate::node::NodeUnavailable;

/// `POST /v1/regions/{region}/vitals`
pub(super) async fn receive_vitals(
    State(context): State<Arc<ApiContext>>,
    Extension(AuthenticatedRole(role)): Extension<AuthenticatedRole>,
    path: PathSegments,
    body: Body,
) -> Result<Json<VitalsReply>, Refusal> {
    let (arrived, received_at) = (Instant::now(), SystemTime::now());
    let region = authorized_region(&role, &path)?;
    let VitalsBody { vitals, answers, export, seats, deletion, copies } =
        body::parse(body, REGION_BODY_MAX_BYTES).await?;
    let status = context.node.status();
    if !status.leads {
        let leader = status.leader.clone().filter(|leader| leader.id != status.id);
        return Err(NodeUnavailable::NotLeader(leader).into());
    }
    let drawn = vitals.draws.iter().filter(|draw| draw.state >= DrawState::Drawn);
    let drawn: Vec<_> = drawn.map(|draw| draw.draw).collect();
    // Only a region's coordinator lists draws.
    if !drawn.is_empty() {
        context.node.report_drawn(region, drawn);
    }
    let (console, memory) = (&context.console, &context.console.memory);
    console.nodes.note(region, vitals, arrived);
    for OrderAnswer { id, mut orders } in answers {
        orders.truncate(FOUND_ORDERS_MAX);
        memory.searches.note_answer(region, id, orders);
    }
    if let Some(SeatAnswer { id, taken }) = seats {
        memory.taken_seats.note_answer(region, id, taken);
    }
    if let Some(DeletionAnswer { id, usage }) = deletion {
        console.deletions.note_answer(region, id, usage);
    }
    if let Some(CopiesAnswer { id, copied }) = copies {
        console.copies.note_answer(region, id, copied);
    }
    if let Some(answer) = export {
        memory.exports.note_answer(region, answer);
    }

    tokio::select! {
        () = memory.searches.wait_for_question(region) => {}
        () = memory.taken_seats.wait_for_question(region) => {}
        () = console.deletions.wait_for_question(region) => {}
        () = console.copies.wait_for_question(region) => {}
        () = memory.exports.wait_for_question(region) => {}
        () = tokio::time::sleep(Duration::from_millis(VITALS_WAIT_MS)) => {}
    }
    let questions = memory.searches.open_for(region).into_iter();
    let seats = memory.taken_seats.open_for(region).pop();
    let deletion = console.deletions.open_for(region).pop();
    let copies = console.copies.open_for(region).pop();
    Ok(Json(VitalsReply {
        received_at: Timestamp::from_datetime(received_at.into()),
        waited_ms: arrived.elapsed().as_millis() as u64,
        check_provider: memory.checks.is_watched(),
        check_beacon: memory.checks.is_draw_watched(),
        characters_to_print: memory.checks.characters.recent(),
        questions: questions.map(|(id, text)| OrderQuestion { id, text }).collect(),
        seats: seats.map(|(id, concert)| SeatQuestion { id, concert }),
        deletion: deletion.map(|(id, concert)| DeletionQuestion { id, concert }),
        copies: copies.map(|(id, region)| CopiesQuestion { id, region }),
        export: memory.exports.take_question(region),
        revoked_keys: context.node.status().revoked_keys.clone(),
    }))
}
