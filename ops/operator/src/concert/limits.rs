//! Limits of `ops concert`, each with its reason.

/// Wait for the arbiters in `concert show`, which needs them only for the capacity of a gate.
pub(super) const CAPACITY_WAIT: std::time::Duration = std::time::Duration::from_secs(3);

/// Pause between two questions about a search for payers: about one call to the provider.
pub(super) const PAYER_SEARCH_POLL: std::time::Duration = std::time::Duration::from_millis(250);

/// How long such a search may stand still: until another node has taken over a page.
pub(super) const PAYER_SEARCH_STALL: std::time::Duration = std::time::Duration::from_secs(75);
