//! The lines of the list of invoices.

use super::position::{ExportPart, ExportPosition};
use super::sql::INVOICES;
use deadpool_postgres::Transaction;
use region_api::export::ExportedInvoice;
use region_api::wire::Invoice;
use region_api::{RegionName, VenueZone};
use store::db::{DbError, query, to_i64};
use tokio_postgres::Row;
use tokio_postgres::types::Json;

/// Loads about `most` documents of the orders after an entry.
pub(super) async fn load(
    tx: &Transaction<'_>,
    region: &RegionName,
    shop_zone: &VenueZone,
    concert_id: i32,
    after: i64,
    most: usize,
) -> Result<ExportPart<ExportedInvoice>, DbError> {
    let mut rows = query(tx, INVOICES.sql, &[&concert_id, &after, &to_i64(most as u64)]).await?;
    rows.sort_by_key(|row| (row.get::<_, i64>("entry"), row.get::<_, i32>("ordinal")));
    let last = rows.last().filter(|_| rows.len() >= most);
    let next = last.map(|row| ExportPosition::Invoices(row.get("entry")));
    let lines = rows.iter().map(|row| read_line(row, region, shop_zone));
    Ok(ExportPart { lines: lines.collect::<Result<_, _>>()?, next })
}

pub(super) fn read_line(
    row: &Row,
    region: &RegionName,
    shop_zone: &VenueZone,
) -> Result<ExportedInvoice, DbError> {
    // The parser's error could quote a buyer's address.
    let unreadable = |_| DbError::Corrupt("the document of an invoice".to_owned());
    let Json(invoice): Json<Invoice> = row.try_get("document").map_err(unreadable)?;
    let buyer = invoice.buyer.as_ref();
    Ok(ExportedInvoice {
        has_xml: invoice.check_xml().is_ok(),
        name: buyer.map(|buyer| buyer.name.clone()),
        address: buyer.map(|buyer| buyer.address.replace('\n', ", ")),
        vat_id: buyer.map(|buyer| buyer.vat_id.clone()).filter(|id| !id.is_empty()),
        country: buyer.map(|buyer| buyer.country.clone()).filter(|code| !code.is_empty()),
        time_zone: Some(invoice.date_zone().unwrap_or(shop_zone).clone()),
        concert: Some(invoice.concert.name),
        paid_by: row.get("paid_by"),
        seller_vat_id: invoice.seller.vat_id,
        is_correction: invoice.is_correction,
        number: invoice.number,
        kind: invoice.kind,
        time: invoice.issued_at,
        order: invoice.order,
        corrects: invoice.corrects,
        total: invoice.kind.signed(invoice.amount),
        tax: invoice.kind.signed(invoice.tax),
        vat_rate: invoice.vat_rate,
        currency: invoice.currency,
        region: region.clone(),
    })
}
