//! Messages that regions and operators exchange with the arbiters.

use quota_protocol::{
    CommandOutcome, DatabaseRegistration, RegionId, RegionReport, Tickets,
    wire::{RegisterResponse, SyncResponse},
};

/// Request of a region. `region` is the region's index, for the reply.
#[derive(Clone, Debug)]
pub(crate) enum RegionRequest {
    /// A heartbeat. It has no report while the database is not registered.
    Sync {
        region: usize,
        id: RegionId,
        report: Option<Box<RegionReport>>,
    },
    Register {
        region: usize,
        registration: Box<DatabaseRegistration>,
    },
}

/// Reply to a region.
#[derive(Clone, Debug)]
pub(crate) enum ArbiterReply {
    Sync {
        response: Box<SyncResponse>,
        /// The largest order that the pool with seats may still serve.
        largest_order: Option<Tickets>,
    },
    Register(Box<RegisterResponse>),
}

/// Result of an operator's request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum RequestResult {
    Outcome(CommandOutcome),
    /// The request was applied before; its outcome is unknown.
    AppliedBefore,
    /// The request may or may not be applied.
    Unknown,
}
