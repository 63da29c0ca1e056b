//! The console's download of an export, page by page. Questions and answers travel with
//! [`crate::vitals`]. Answers contain personal data: they are never stored or logged.

use region_api::{
    ConcertName,
    export::{ExportPage, ExportQuery},
};
use serde::{Deserialize, Serialize};

/// Asks one node for one page.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportQuestion {
    /// Number of the question at the leader.
    pub id: u64,
    /// The operator who asks, for the region's audit log.
    pub operator: String,
    pub concert: ConcertName,
    /// The page.
    pub query: ExportQuery,
}

/// The node's answer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportAnswer {
    /// Number of the question.
    pub id: u64,
    /// The page, or the reason why the region cannot give it.
    pub page: Result<ExportPage, String>,
}
