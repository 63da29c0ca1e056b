//! `GET /v1/till`: the money that staff have taken and paid back at the box office.

use super::PaidBy;
use crate::Currency;
use serde::{Deserialize, Serialize};

/// The till of one region, over all concerts.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TillReport {
    /// One for each day, operator, way of payment and currency.
    pub rows: Vec<TillRow>,
}

/// What one person has moved on one day. Amounts are in minor units.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TillRow {
    /// False for yesterday. Days are those of each concert's venue.
    pub is_today: bool,
    /// Name of the operator.
    pub operator: String,
    /// `cash` or `terminal`.
    pub paid_by: PaidBy,
    /// Currency of the amounts.
    pub currency: Currency,
    /// The prices of the sales.
    pub taken: i64,
    /// The refunds, also those of earlier sales.
    pub paid_back: i64,
}
