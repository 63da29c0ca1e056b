//! Durable storage of a node's raft state: term and vote, log, and last snapshot.
//!
//! Each batch is one transaction, on disk when [`LogStore::persist`] returns. After an error the
//! process must end and read the store again. A damaged log is refused and never shortened, because
//! the missing part may have been acknowledged.

mod disk;
mod disk_id;
mod history;
pub mod legacy;
mod log_store;

pub use disk::DiskStore;
pub use disk_id::DiskId;
pub use history::{HistoryPage, LogHistory};
pub use log_store::{LogStore, LogStoreError, StoredRaftState, WriteBatch};
