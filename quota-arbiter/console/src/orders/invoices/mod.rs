//! `/console/invoices`: the invoices and credit notes of a period, from all concerts and regions.

mod download;
mod page;
mod period;

pub(crate) use download::{download_pdf, download_period, download_xml};
pub(crate) use page::show_period;
