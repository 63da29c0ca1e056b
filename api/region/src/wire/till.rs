//! `GET /v1/till`: the money that staff have taken and paid back at the box office.

use super::PaidBy;
use crate::body::{Checked, InvalidField};
use crate::{Currency, Money};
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
    /// The money that this person has paid back, also for earlier sales.
    pub paid_back: i64,
}

/// Body of `POST /v1/concerts/{concert}/orders/{number}/pay-back`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PayBackRequest {
    /// The money that the buyer gets. Must be all that the order is owed.
    pub amount: Money,
}

impl Checked for PayBackRequest {
    fn check(&self) -> Result<(), InvalidField> {
        Ok(())
    }
}
