//! Finds the concerts that a request names.

use super::concert_search::ConcertSearch;
use crate::app::AppState;
use common::http::Refusal;
use inventory::catalog::CatalogError;
use inventory::catalog::concert_view::ConcertView;
use region_api::ConcertName;
use region_api::wire::ConcertList;
use std::sync::Arc;
use store::concerts::concert_list::ListOrder;

/// Finds a concert by name. If the database cannot be asked this is `503`, not `404`: the concert
/// may well exist.
pub(crate) async fn find_concert(
    app: &AppState,
    concert: &str,
) -> Result<Arc<ConcertView>, Refusal> {
    app.catalog.find(concert).await?.ok_or_else(|| Refusal::not_found("concert"))
}

/// Like [`find_concert`], for a name that anybody can send: `404` until the announcement.
pub(crate) async fn find_public_concert(
    app: &AppState,
    concert: &str,
) -> Result<Arc<ConcertView>, Refusal> {
    let view = app.catalog.find(concert).await?;
    view.filter(|it| it.is_public(app.catalog.now_ms()))
        .ok_or_else(|| Refusal::not_found("concert"))
}

/// One page of a list of concerts.
pub(crate) async fn find_concerts(
    app: &AppState,
    search: &ConcertSearch,
    order: ListOrder,
) -> Result<Arc<ConcertList>, Refusal> {
    Ok(app.catalog.list(&app.db, &app.config.region, &search.query(order)?).await?)
}

/// `503` for the first second after the start, until the catalog has been loaded.
pub(crate) fn catalog_not_loaded() -> Refusal {
    CatalogError::NotLoaded.into()
}

/// Parses the name of a concert that must exist.
pub(crate) fn parse_concert_name(concert: &str) -> Result<ConcertName, Refusal> {
    ConcertName::new(concert).map_err(|_| Refusal::not_found("concert"))
}
