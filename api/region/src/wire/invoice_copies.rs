//! Copies of invoices and credit notes in the backup region, from which a continuation restores
//! them. They have no billing address, because names stay in their region.

use super::Invoice;
use crate::OrderNumber;
use crate::body::{Checked, InvalidField};
use serde::{Deserialize, Serialize};

/// A place in a series. As a request it asks for the documents after it; the default, for all.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SeriesPosition {
    /// Name of the series.
    pub series: String,
    /// From 1.
    pub position: i32,
}

impl Checked for SeriesPosition {
    fn check(&self) -> Result<(), InvalidField> {
        if self.series.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
            return Ok(());
        }
        Err(InvalidField::new("series", "may have only letters, digits and hyphens"))
    }
}

/// A row of the table `invoice`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct InvoiceCopy {
    /// Its number.
    pub at: SeriesPosition,
    /// Position among the documents of its order, from 1.
    pub ordinal: i32,
    /// The document without its buyer.
    pub document: Invoice,
}

impl Checked for InvoiceCopy {
    fn check(&self) -> Result<(), InvalidField> {
        let Self { at, document, .. } = self;
        let is_sound = at.position >= 1
            && document.number == Invoice::number_of(&at.series, at.position)
            && document.order.parse::<OrderNumber>().is_ok();
        if is_sound {
            at.check()
        } else {
            Err(InvalidField::new("invoices", "have a wrong number"))
        }
    }
}
