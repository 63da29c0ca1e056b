//! Limits of `ops concert`, each with its reason.

/// Wait for the arbiters in `concert show`, which needs them only for the capacity of a gate.
pub(super) const CAPACITY_WAIT: std::time::Duration = std::time::Duration::from_secs(3);
