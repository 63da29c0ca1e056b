//! The page of a period: its sums by tax rate, and its newest documents.

use std::{cmp::Reverse, collections::BTreeMap};

use axum::{
    extract::{Query, rejection::QueryRejection},
    response::Response,
};
use common::http::Refusal;
use http::StatusCode;
use jiff::tz::TimeZone;
use region_api::{
    Currency, Money,
    export::{ExportPage, InvoicePeriod},
    wire::InvoiceKind,
};
use serde::Deserialize;

use super::period::{PeriodDocument, PeriodDocuments, page_call};
use crate::{
    contents::layout::{count_text, day_text, page},
    limits::{LISTED_DOCUMENTS_MAX, SUMMED_DOCUMENTS_MAX},
    relay::Relay,
};

/// The first and the last day; by default those of this month.
#[derive(Deserialize)]
pub(crate) struct InvoicesPageQuery {
    from: Option<String>,
    to: Option<String>,
}

#[derive(Default, askama::Template)]
#[template(path = "invoices.html")]
pub(super) struct InvoicesPage {
    first_day: String,
    last_day: String,
    /// Missing regions, and other problems.
    missing: Vec<String>,
    notes: Vec<String>,
    offers_download: bool,
    /// Each tax rate with net, tax and total.
    sums: Vec<(String, [Money; 3])>,
    caption: String,
    documents: Vec<PeriodDocument>,
}

/// `GET /console/invoices?from=&to=`
pub(crate) async fn show_period(
    relay: Relay,
    query: Result<Query<InvoicesPageQuery>, QueryRejection>,
) -> Result<Response, Refusal> {
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let today = jiff::Timestamp::now().to_zoned_datetime(TimeZone::UTC).date();
    let period = InvoicePeriod {
        from: query.from.unwrap_or_else(|| today.first_of_month().to_string()),
        to: query.to.unwrap_or_else(|| today.last_of_month().to_string()),
        after: None,
    };
    let instants = match period.instants() {
        Ok(instants) => instants,
        Err(error) => {
            let day = if error.field == "from" { "first" } else { "last" };
            let problem = format!("The {day} day {}.", error.message);
            return Ok(page(StatusCode::BAD_REQUEST, &InvoicesPage::new(&period, vec![problem])));
        }
    };

    let first = relay.ask_all::<ExportPage>(&page_call(&period, None)).await;
    let mut shown = InvoicesPage::new(&period, first.notices("invoices"));
    if first.answers.iter().any(|(_, page)| page.has_due_invoices) {
        shown.notes.push("Some sales or refunds still wait for their documents.".to_owned());
    }
    for (region, at) in first.answers.iter().take(1).flat_map(|(_, page)| &page.write_offs) {
        if *at >= instants.start {
            shown.notes.push(format!(
                "{region} was written off on {}. Its documents until then are listed as far as \
                 they were copied, without addresses and PDF files.",
                day_text(None, *at)
            ));
        }
    }

    let too_many = "This period has too many documents to show. Download it, or choose fewer days.";
    let all =
        PeriodDocuments::collect(&relay, &period, first.answers, SUMMED_DOCUMENTS_MAX, too_many);
    match all.await {
        Ok(all) => shown.add_documents(all.documents),
        Err(refusal) => shown.missing.push(refusal.detail().to_owned()),
    }
    Ok(page(StatusCode::OK, &shown))
}

impl InvoicesPage {
    /// The forms, without documents.
    pub(super) fn new(period: &InvoicePeriod, problems: Vec<String>) -> Self {
        Self {
            first_day: period.from.clone(),
            last_day: period.to.clone(),
            missing: problems,
            offers_download: period.instants().is_ok(),
            ..Self::default()
        }
    }

    fn add_documents(&mut self, mut documents: Vec<PeriodDocument>) {
        let mut sums: BTreeMap<(Currency, String), [i64; 2]> = BTreeMap::new();
        for PeriodDocument { line, .. } in &documents {
            let [tax, total] = sums.entry((line.currency, line.vat_rate.to_string())).or_default();
            (*tax, *total) = (tax.saturating_add(line.tax), total.saturating_add(line.total));
        }
        for ((currency, rate), [tax, total]) in sums {
            let amounts = [total.saturating_sub(tax), tax, total];
            self.sums.push((rate, amounts.map(|amount| Money { amount, currency })));
        }

        let count = count_text(documents.len() as u64, "document");
        self.caption = match documents.len() > LISTED_DOCUMENTS_MAX {
            true => format!("The newest {LISTED_DOCUMENTS_MAX} of {count}"),
            false => count,
        };
        // Among documents of one instant, the higher number is the newer one.
        documents.reverse();
        documents.sort_by_key(|document| Reverse(document.line.time));
        documents.truncate(LISTED_DOCUMENTS_MAX);
        self.documents = documents;
    }
}

impl PeriodDocument {
    fn kind_text(&self) -> &'static str {
        match (self.line.kind, self.line.is_correction) {
            (InvoiceKind::Invoice, false) => "Invoice",
            (InvoiceKind::Invoice, true) => "Corrected invoice",
            (InvoiceKind::CreditNote, false) => "Credit note",
            (InvoiceKind::CreditNote, true) => "Credit note of a correction",
        }
    }

    fn day(&self) -> String {
        day_text(self.line.time_zone.as_ref(), self.line.time)
    }

    fn total(&self) -> Money {
        Money { amount: self.line.total, currency: self.line.currency }
    }
}
