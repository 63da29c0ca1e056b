//! The leader's work beside raft. It collects the regions' reports and derives log entries from
//! them (accepted returns, raised floors, grants), the answers to regions, and the regions that
//! must be notified. The server and the simulator use the same code.
//!
//! Pure: times are arguments. Nothing here can sell a ticket twice, because the issuer checks each
//! command again when it is applied. All of it but the kept slices is lost with the leadership; the
//! next leader needs a round or two to collect it again.

mod channel_claims;
mod kept_slices;
mod manual_transfers;
mod move_history;
mod pool_changes;
mod provider_calls;
mod quota_leader;
mod received_report;
mod round;
mod seat_choice;
mod seat_claims;
mod seat_grants;
#[cfg(test)]
mod seat_tests;
mod seated_draws;
#[cfg(test)]
mod tests;

pub use move_history::TicketMove;
pub use pool_changes::ChangedPools;
pub use quota_leader::QuotaLeader;
pub use round::RoundProposals;
