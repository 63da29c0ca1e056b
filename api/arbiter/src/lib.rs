//! Wire types of the arbiters' HTTP API, and the roles in certificates.
//!
//! The arbiter, the region node and `ops` share this crate, so that none of them depends on
//! another. It is pure: no I/O, no clock. Concert definitions are types of [`region_api`], rows and
//! grants are types of [`quota_protocol`].

pub mod advice;
pub mod audit;
pub mod calls;
pub mod changes;
pub mod channels;
pub mod checks;
pub mod cluster;
pub mod concert_import;
pub mod concerts;
pub mod continuation;
pub mod copied_sales;
pub mod deletion;
pub mod drafts;
pub mod draws;
pub mod export;
pub mod findings;
pub mod free_seats;
pub mod limits;
pub mod meta;
pub mod operator_role;
pub mod order_search;
pub mod overview;
pub mod plans;
pub mod pools;
pub mod quota;
pub mod regions;
pub mod revoked_keys;
pub mod role;
pub mod seat_maps;
pub mod server_findings;
pub mod sync;
pub mod taken_seats;
pub mod team;
pub mod totals;
pub mod vitals;

pub use audit::{CommittedLogItem, CommittedLogPage, LogBaseState};
pub use changes::{ChangeCursor, ChangeLog, ChangeSpan, SpanOrder};
pub use cluster::{AddMemberRequest, ClusterMember, ClusterView, MemberRole, TransferRequest};
pub use concert_import::{ImportRequest, ImportSummary, RefusedDefinition};
pub use concerts::{
    ChangeConcertRequest, ConcertOrder, ConcertPhase, ConcertQuery, ReplicatedConcerts,
};
pub use meta::{CommandReply, ReplyMeta};
pub use operator_role::RoleSet;
pub use operator_role::{OperatorRole, RoleRefused, RouteRoles};
pub use overview::SalesOverview;
pub use quota::{
    AppliedMove, MoveRequest, QuotaView, RegionQuota, SetTotalRequest, TicketPlace, TierQuota,
};
pub use regions::{RegionOverview, RegionsView, StandbyKind, StandbyRequest, WriteOffRequest};
pub use revoked_keys::{KeyFingerprint, RevokeKeyRequest, RevokedKey, RevokedKeysView};
pub use role::{CertificateRole, InvalidRoleUri};
pub use sync::{PoolStock, ProviderCalls, RegisterReply, SyncBody, SyncReply};
