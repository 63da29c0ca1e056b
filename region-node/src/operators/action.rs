//! Defines a concert of a standalone region, and reopens its sale.

use crate::app::AppState;
use common::http::Refusal;
use inventory::fencing::generations;
use region_api::wire::{ConcertDefinition, ReopenRequest};
use region_api::{Code, ConcertName, Timestamp};
use store::concerts::{self, settlement};

/// Creates a concert or changes its definition.
pub(super) async fn define_concert(
    app: &AppState,
    concert: &ConcertName,
    mut definition: ConcertDefinition,
    operator: &str,
) -> Result<(), Refusal> {
    definition.check_name(concert)?;
    let checked = app.config.payments.check_can_sell(&definition);
    checked.map_err(|error| Refusal::new(Code::Conflict, error.to_string()))?;
    if definition.weights.is_some() {
        return Err(Refusal::invalid("weights", "are not allowed in a standalone region"));
    }
    if definition.draft {
        super::deletion::require_unused(app, concert, "cannot become a draft").await?;
    }
    definition.concert = Some(concert.clone());
    let before = concerts::load(&app.db, concert).await?;
    let before = before.as_ref().map(|row| &row.definition);
    let definition = definition.with_limit_stock(before).with_cancellations_of(before);
    let (shards, services) = (app.config.intake.shards, &app.services);
    let key = app.keys.load().current(region_api::KeyPurpose::User);
    let row =
        concerts::put(&app.db, concert, &definition, shards, key, operator, &**services).await?;
    services.note_commit_seq(row.concert_id, row.commit_seq);
    generations::prepare_if_due(services, &row).await;
    app.catalog.refresh_now().await;
    Ok(())
}

/// Reopens a sale, and abandons a settlement that has begun.
pub(super) async fn reopen_sale(
    app: &AppState,
    concert: &ConcertName,
    sale_closes_at: Option<Timestamp>,
    operator: &str,
) -> Result<(), Refusal> {
    let row = concerts::load(&app.db, concert).await?;
    let row = row.ok_or_else(|| Refusal::not_found("concert"))?;
    if row.cancelled_at_ms.is_some() {
        let detail = format!("{concert} is cancelled; create a new concert instead");
        return Err(Refusal::new(Code::Conflict, detail));
    }
    let (definition, now) = (&row.definition, Timestamp::from_ms(app.catalog.now_ms()));
    // Closing a sale overwrites its closing time, so the default applies again.
    // `now` is an estimate of the database's clock, and may be a little behind.
    let running_until = definition.sale_closes_at.filter(|at| *at > now.plus_ms(1_000));
    let closes_at = sale_closes_at.or(running_until).or(definition.default_sale_end());
    ReopenRequest::check_closing_time(closes_at, definition.sale_opens_at, now)?;
    settlement::abandon(&app.db, concert).await?;
    concerts::reopen(&app.db, concert, closes_at, operator).await?;
    app.catalog.refresh_now().await;
    Ok(())
}
