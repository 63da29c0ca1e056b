//! The documents of all concerts in a period: first the region's own, by their time of issue, then
//! its copies from written-off regions, by their numbers.

use super::invoices::read_line;
use super::pages::ExportError;
use super::sql::{COPIED_INVOICES, INVOICES_OF_PERIOD, PERIOD_STATE};
use common::http::Refusal;
use region_api::body::Checked as _;
use region_api::export::{ExportCursor, ExportPage, ExportedInvoice, InvoicePeriod};
use region_api::wire::invoice_copies::SeriesPosition;
use region_api::{RegionName, Timestamp, VenueZone};
use serde_json::json;
use std::collections::BTreeMap;
use store::concerts::concert_lock::record_operator_action;
use store::db::{Db, DbError, to_i64};
use store::holder;

/// The place after which a page begins.
enum PeriodPosition {
    Own(Timestamp),
    Copied(RegionName, SeriesPosition),
}

impl PeriodPosition {
    fn read(ExportCursor(text): &ExportCursor) -> Option<Self> {
        let Some((region, rest)) = text.split_once('_') else {
            return text.parse().ok().map(Self::Own);
        };
        let (series, position) = rest.split_once('_')?;
        let after = SeriesPosition { series: series.to_owned(), position: position.parse().ok()? };
        after.check().ok()?;
        Some(Self::Copied(RegionName::new(region).ok()?, after))
    }

    /// The beginning of the copies of the next region that was written off since this time.
    fn next_part(
        &self,
        write_offs: &BTreeMap<String, Timestamp>,
        since: Timestamp,
    ) -> Option<ExportCursor> {
        let done = match self {
            Self::Own(_) => "",
            Self::Copied(region, _) => region.as_str(),
        };
        let (region, _) = write_offs.iter().find(|(of, at)| of.as_str() > done && **at >= since)?;
        Some(copies_after(region, "", 0))
    }
}

fn copies_after(region: &str, series: &str, position: i32) -> ExportCursor {
    ExportCursor(format!("{region}_{series}_{position}"))
}

/// Loads a page of about `lines` documents, and records that in the audit log.
pub async fn load_period_page(
    db: &Db,
    region: &RegionName,
    period: &InvoicePeriod,
    operator: &str,
    shop_zone: VenueZone,
    lines: usize,
) -> Result<ExportPage, Refusal> {
    let instants = period.instants()?;
    let after = match &period.after {
        Some(cursor) => PeriodPosition::read(cursor).ok_or(ExportError::Cursor)?,
        None => PeriodPosition::Own(instants.start),
    };
    let registration = holder::read_registration(db).await?;
    let state = db.query_one(PERIOD_STATE.sql, &[]).await?;
    if let Some(why) = registration.halted_text.or(state.get("halt_reason")) {
        return Err(ExportError::Halted(why).into());
    }

    let write_offs =
        BTreeMap::from_iter(registration.write_offs.iter().map(|(of, it)| (of.to_string(), it.at)));
    let most = to_i64(lines as u64);
    let mut invoices: Vec<ExportedInvoice> = Vec::new();
    let next = match &after {
        PeriodPosition::Own(after) => {
            let (after, end) = (after.to_string(), instants.end.to_string());
            for row in db.query(INVOICES_OF_PERIOD.sql, &[&after, &end, &most]).await? {
                invoices.push(read_line(&row, region, &shop_zone)?);
            }
            let last = invoices.last().filter(|_| invoices.len() >= lines);
            last.map(|line| ExportCursor(line.time.to_string()))
        }
        PeriodPosition::Copied(issuer, SeriesPosition { series, position }) => {
            let name = issuer.as_str();
            let written_off_at = *write_offs.get(name).ok_or(ExportError::Cursor)?;
            let rows = db.query(COPIED_INVOICES.sql, &[&name, series, position, &most]).await?;
            for row in &rows {
                invoices.push(read_line(row, issuer, &shop_zone)?);
            }
            // After a new start, the region lists its later documents itself.
            invoices.retain(|line| line.time <= written_off_at);
            let last = rows.last().filter(|_| rows.len() >= lines);
            last.map(|row| copies_after(name, row.get("series"), row.get("position")))
        }
    };
    let next = next.or_else(|| after.next_part(&write_offs, instants.start));
    invoices.retain(|line| period.contains(line.time_zone.as_ref(), line.time));
    record_page(db, operator, period, invoices.len()).await?;

    Ok(ExportPage {
        time_zone: shop_zone,
        write_offs,
        has_due_invoices: state.get("has_due_invoices"),
        tickets: Vec::new(),
        invoices,
        waiting_list: Vec::new(),
        next,
    })
}

async fn record_page(
    db: &Db,
    operator: &str,
    period: &InvoicePeriod,
    lines: usize,
) -> Result<(), DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let details = json!({"period": period, "lines": lines});
    record_operator_action(&tx, operator, "export invoices", &details).await?;
    Ok(tx.commit().await?)
}
