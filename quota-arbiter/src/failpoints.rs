//! Fail points: places between the steps of the node's thread at which tests let the process crash
//! (see [`common::fail_points`]).

/// All fail points. Tests iterate over them.
pub const ALL: &[&str] = &[
    "node.before_persist",
    "node.after_persist",
    "node.before_compact",
    "node.after_compact",
    "node.after_apply",
    "node.after_send",
];

/// Safeguards that the sabotage of a drill can switch off.
pub(crate) const SAFEGUARDS: &[&str] = &[
    // Restored arbiters grant nothing until the regions have registered their counters again.
    "quota.recovery",
    // Followers elect another leader when theirs is silent.
    "raft.elections",
];

/// Marks a fail point.
pub(crate) fn fail_point(name: &str) {
    fail::fail_point!(name);
}
