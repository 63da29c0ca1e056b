//! An operator's search for an order. Questions and answers travel with [`crate::vitals`]. Both may
//! contain personal data: they are never stored or logged, and `Debug` leaves the text out.

use std::fmt;

use region_api::wire::OrderHistory;
use serde::{Deserialize, Serialize};

/// A question to all regions.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderQuestion {
    /// Number of the question at the leader.
    pub id: u64,
    /// An order or invoice number, an e-mail address, or the id of a reservation, ticket or
    /// payment.
    pub text: String,
}

impl fmt::Debug for OrderQuestion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("OrderQuestion").field("id", &self.id).finish_non_exhaustive()
    }
}

/// A region's answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OrderAnswer {
    /// Number of the question.
    pub id: u64,
    /// At most [`crate::limits::FOUND_ORDERS_MAX`] orders.
    pub orders: Vec<OrderHistory>,
}
