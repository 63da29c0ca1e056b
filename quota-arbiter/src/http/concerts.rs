//! The routes for many concerts: the list in pages, one definition, and the import.

use std::{ops::Bound, sync::Arc};

use arbiter_api::{
    ConcertOrder, ConcertQuery, ImportRequest, ImportSummary, OperatorRole, ReplicatedConcerts,
    limits::CONCERTS_LISTED_MAX, pools::page_admits,
};
use arbiter_common::body::PathSegments;
use arbiter_state::log_entry::OperatorCommand;
use axum::{
    Extension, Json,
    extract::{Query, State, rejection::QueryRejection},
};
use quota_protocol::{ConcertId, page_size::PageSize};
use region_api::{Code, SearchText, wire::warnings::WarnedAnswer};

use super::{ApiContext, Refusal, command_request::CommandRequest, draw_rules};
use crate::{
    limits::CONCERTS_SEARCHED_MAX,
    node::{NodeView, ReadConsistency},
};

/// `GET /v1/concerts`
pub(super) async fn list(
    State(context): State<Arc<ApiContext>>,
    Extension(role): Extension<OperatorRole>,
    query: Result<Query<ConcertQuery>, QueryRejection>,
) -> Result<Json<ReplicatedConcerts>, Refusal> {
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let limit = query.limit.unwrap_or(CONCERTS_LISTED_MAX);
    if !(1..=CONCERTS_LISTED_MAX).contains(&limit) {
        return Err(Refusal::invalid("limit", format!("must be from 1 to {CONCERTS_LISTED_MAX}")));
    }
    let consistency =
        if query.stale { ReadConsistency::Stale } else { ReadConsistency::Linearizable };
    let mut page = context.node.read(consistency, move |view| page(view, &query, limit)).await?;
    page.concerts.iter_mut().for_each(|order| role.hide_codes(&mut order.definition));
    Ok(Json(page))
}

/// Raft waits meanwhile, so a page also ends when many concerts did not match.
fn page(view: &NodeView<'_>, query: &ConcertQuery, limit: usize) -> ReplicatedConcerts {
    let (meta, search) = (view.meta(), SearchText::new(&query.search));
    let is_wanted = |order: &ConcertOrder| {
        let texts = [order.concert.as_str(), &order.definition.title, &order.definition.venue];
        !order.is_deleted()
            && query.state.is_none_or(|state| order.phase(meta.as_of) == state)
            && search.finds(&texts)
    };
    let start = query.after.map_or(Bound::Unbounded, Bound::Excluded);
    let mut rest = view.state().concerts((start, Bound::Unbounded));
    let (mut concerts, mut last, mut size) = (Vec::new(), None, PageSize::default());
    for order in rest.by_ref().take(CONCERTS_SEARCHED_MAX) {
        last = Some(order.concert);
        if !is_wanted(order) {
            continue;
        }
        concerts.push(order.clone());
        if concerts.len() == limit || !page_admits(&mut size, &order.definition) {
            break;
        }
    }
    let next = rest.next().and(last);
    ReplicatedConcerts { meta, concerts_version: view.state().concerts_version(), concerts, next }
}

/// `GET /v1/concerts/{concert}`
pub(super) async fn show(
    State(context): State<Arc<ApiContext>>,
    Extension(role): Extension<OperatorRole>,
    path: PathSegments,
) -> Result<Json<ConcertOrder>, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let read = context
        .node
        .read(ReadConsistency::Linearizable, move |view| view.state().concert(&concert).cloned());
    let not_found = || Refusal::new(Code::NotFound, format!("there is no concert {concert}"));
    let mut order = read.await?.ok_or_else(not_found)?;
    role.hide_codes(&mut order.definition);
    Ok(Json(order))
}

/// `POST /v1/concerts`
pub(super) async fn import(
    mut request: CommandRequest,
) -> Result<Json<WarnedAnswer<ImportSummary>>, Refusal> {
    let ImportRequest { concerts, dry_run, read_version } =
        request.body_with_definitions(1).await?;
    let vitals = request.context.console.nodes.recent();
    let preview = request.context.node.read(ReadConsistency::Linearizable, move |view| {
        let concerts = Vec::from_iter(concerts.into_iter().map(|new| {
            let id = new.concert.as_ref().and_then(|name| ConcertId::new(name.as_str()).ok());
            let before = id.and_then(|id| view.state().concert(&id));
            let before = before.map(|order| &order.definition);
            new.with_limit_stock(before).with_cancellations_of(before)
        }));
        let mut summary = view.state().preview_import(&concerts, read_version, view.meta().as_of);
        draw_rules::refuse_in_preview(view, &concerts, &vitals, &mut summary);
        (summary, view.state().replaced_definitions(&concerts), concerts)
    });
    let (summary, replaces, definitions) = preview.await?;
    let warnings: Vec<_> = definitions.iter().flat_map(|it| it.import_warnings(None)).collect();
    let has_effect = summary.created > 0 || !summary.changed.is_empty();
    if !dry_run && has_effect && summary.refused.is_empty() {
        let _saved =
            request.execute(OperatorCommand::ImportConcerts { definitions, replaces }).await?;
    }
    Ok(Json(WarnedAnswer::new(summary, &warnings)))
}
