//! Collects the documents of a period from the regions.

use std::collections::BTreeMap;

use common::http::Refusal;
use region_api::{
    Code, RegionName,
    export::{ExportCursor, ExportPage, ExportedInvoice, InvoicePeriod},
};

use crate::relay::{RegionCall, Relay, encode};

pub(super) struct PeriodDocument {
    pub(super) line: ExportedInvoice,
    /// False for the copy of a written-off region's document, which has no PDF file.
    pub(super) is_original: bool,
}

pub(super) struct PeriodDocuments {
    /// In the order of their numbers.
    pub(super) documents: Vec<PeriodDocument>,
    /// Each region's last page, without its lines.
    pub(super) last_pages: Vec<(RegionName, ExportPage)>,
}

/// The call for one page.
pub(super) fn page_call(period: &InvoicePeriod, after: Option<&ExportCursor>) -> RegionCall {
    let (from, to) = (encode(&period.from), encode(&period.to));
    let after = after.map(|cursor| format!("&after={}", encode(&cursor.0))).unwrap_or_default();
    RegionCall::get(format!("/v1/invoices?from={from}&to={to}{after}"))
}

impl PeriodDocuments {
    /// Reads on from the regions' first pages. Refuses more than `most` documents.
    pub(super) async fn collect(
        relay: &Relay,
        period: &InvoicePeriod,
        mut pages: Vec<(RegionName, ExportPage)>,
        most: usize,
        if_too_many: &str,
    ) -> Result<Self, Refusal> {
        let mut by_number = BTreeMap::new();
        for (region, page) in &mut pages {
            loop {
                for line in page.invoices.drain(..) {
                    // A former backup region may have the same copies.
                    let (key, is_original) = (number_order(&line.number), line.region == *region);
                    if is_original || !by_number.contains_key(&key) {
                        by_number.insert(key, PeriodDocument { line, is_original });
                    }
                }
                if by_number.len() > most {
                    return Err(Refusal::new(Code::Conflict, if_too_many));
                }

                let Some(next) = page.next.take() else { break };
                *page = relay.ask(region, &page_call(period, Some(&next)).slow()).await?;
            }
        }
        Ok(Self { documents: by_number.into_values().collect(), last_pages: pages })
    }
}

/// Series and position, because the text of position 1,000,000 is before that of 999,999.
fn number_order(number: &str) -> (String, u32) {
    let (series, position) = number.rsplit_once('-').unwrap_or((number, ""));
    (series.to_owned(), position.parse().unwrap_or_default())
}
