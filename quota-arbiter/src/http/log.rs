//! The committed log entries, for `verify` and the audit.
//!
//! Both routes read the disk of the arbiter that is asked and are not redirected, so that the logs
//! of several arbiters can be compared.

use std::sync::Arc;

use arbiter_api::{CommittedLogItem, CommittedLogPage, LogBaseState, limits::LOG_PAGE_MAX};
use arbiter_raft::store::LogStoreError;
use arbiter_state::{
    log_entry::{EntryPayload, LogEntry, UnreadableEntry},
    state::snapshot_json,
};
use axum::{
    Json,
    extract::{Query, State, rejection::QueryRejection},
};
use raft::eraftpb::{Entry, EntryType};
use region_api::{Code, Timestamp};
use serde::Deserialize;

use super::{ApiContext, Refusal};
use crate::{legacy, node::ReadConsistency};

/// The query of `GET /v1/log`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct LogPageQuery {
    #[serde(default)]
    after: u64,
    #[serde(default)]
    stale: bool,
}

fn internal(error: impl std::fmt::Display) -> Refusal {
    Refusal::new(Code::Internal, error.to_string())
}

fn unavailable(error: LogStoreError) -> Refusal {
    Refusal::new(Code::Unavailable, error.to_string())
}

/// `GET /v1/log?after=`: a page of entries that this arbiter has applied.
pub(super) async fn page(
    State(context): State<Arc<ApiContext>>,
    query: Result<Query<LogPageQuery>, QueryRejection>,
) -> Result<Json<CommittedLogPage>, Refusal> {
    let Query(LogPageQuery { after, stale }) =
        query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let consistency = if stale { ReadConsistency::Stale } else { ReadConsistency::Linearizable };
    let meta = context.node.read(consistency, |view| view.meta()).await?;
    let history = context.history.clone();
    let reading = move || history.page(after, meta.index, LOG_PAGE_MAX);
    let page =
        tokio::task::spawn_blocking(reading).await.map_err(internal)?.map_err(unavailable)?;
    let mut entries = Vec::new();
    for entry in page.entries {
        entries.extend(log_item(entry).map_err(internal)?);
    }
    Ok(Json(CommittedLogPage {
        meta,
        first_index: page.first_index,
        entries,
        next_after: page.next_after,
    }))
}

/// `GET /v1/log/base`: the state from which this arbiter's entries can be replayed.
pub(super) async fn base(
    State(context): State<Arc<ApiContext>>,
) -> Result<Json<LogBaseState>, Refusal> {
    let meta = context.node.read(ReadConsistency::Stale, |view| view.meta()).await?;
    let history = context.history.clone();
    // The state can have tens of megabytes. Parsing it must not delay raft messages.
    let reading = move || {
        let (base_index, state) = history
            .base()
            .map_err(unavailable)?
            .ok_or_else(|| Refusal::new(Code::NotFound, "this arbiter has no state yet"))?;
        let json = snapshot_json(&state).map_err(internal)?;
        let state = serde_json::from_slice(&json).map_err(internal)?;
        Ok(Json(LogBaseState { meta, base_index, state }))
    };
    tokio::task::spawn_blocking(reading).await.map_err(internal)?
}

/// `None` for entries of raft itself.
fn log_item(entry: Entry) -> Result<Option<CommittedLogItem>, UnreadableEntry> {
    if entry.get_entry_type() != EntryType::EntryNormal || entry.data.is_empty() {
        return Ok(None);
    }
    if let Some(original) = legacy::original_entry(&entry.data) {
        return legacy::log_item(&entry, original).map(Some);
    }
    let LogEntry { proposed_at_ms, work, .. } = LogEntry::decode(&entry.data)?;
    let who = match &work {
        EntryPayload::Request(request) => Some(request.who.clone()),
        EntryPayload::Channel(call) => Some(format!("channel/{}", call.channel)),
        EntryPayload::Quota(_)
        | EntryPayload::Bootstrap(_)
        | EntryPayload::MemberDisks(_)
        | EntryPayload::KeepBackupRegions {} => None,
    };
    let work = serde_json::to_value(&work)?;
    let proposed_at = Timestamp::from_ms(proposed_at_ms);
    let Entry { index, term, .. } = entry;
    Ok(Some(CommittedLogItem { index, term, proposed_at, who, work, converted: false }))
}
