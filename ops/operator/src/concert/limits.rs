//! Limits of `ops concert`, each with its reason.

/// Wait for the arbiters in `concert show`, which needs them only for the capacity of a gate.
pub(super) const CAPACITY_WAIT: std::time::Duration = std::time::Duration::from_secs(3);
/// Time to send the largest picture at 1 Mbit/s, and to convert it.
pub(super) const UPLOAD_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(120);
