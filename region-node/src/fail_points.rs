//! Names of all fail points: one between every two steps of allocator, recycler and payments.
//! [`common::fail_points`] explains how tests use them.

/// All fail points. Tests iterate over this list.
pub const ALL: &[&str] = &[
    "cards.charge.after_cancel",
    "cards.charge.after_commit",
    "cards.charge.after_confirm",
    "cards.charge.after_intent",
    "payments.expire.before_commit",
    "payments.expiry.after_ask",
    "payments.expiry.after_cancel",
    "payments.expiry.after_claim",
    "payments.expiry.after_commit",
    "payments.expiry.after_extend",
    "payments.expiry.after_mark",
    "payments.expiry.before_expire",
    "payments.refund.after_call",
    "payments.refund.after_commit",
    "payments.refund.before_call",
    "payments.settle.after_commit",
    "payments.settle.before_lock",
    "payments.settle.before_commit",
    "payments.start.after_commit",
    "payments.start.after_intent",
    "payments.start.before_commit",
    "payments.start.before_intent",
    "payments.webhook.after_claim",
    "payments.webhook.after_store",
    "payments.webhook.before_store",
    "allocator.before_open",
    "allocator.after_open",
    "allocator.after_ledger",
    "allocator.after_holds",
    "allocator.before_commit",
    "allocator.after_commit",
    "allocator.after_note",
    "allocator.between_trims",
    "housekeeping.before_lock",
    "housekeeping.before_commit",
    "generations.after_record",
    "recycler.before_expire",
    "recycler.before_commit",
    "recycler.after_commit",
    "sales_rollup.after_lock",
    "sales_rollup.before_commit",
    "sales_rollup.after_commit",
    "cancel.before_insert",
    "cancel.before_commit",
    "reclaim.before_commit",
    "archive.after_batch",
    "invoices.after_numbers",
    "invoices.before_commit",
    "invoices.after_commit",
    "quota.before_register",
    "quota.before_report",
    "quota.deliver.before_commit",
    "quota.deliver.after_commit",
    "quota.adopt.before_commit",
    "quota.adopt.after_commit",
    "quota.return.before_commit",
    "quota.return.after_commit",
    "outbox.between_send_and_delete",
    "cancellation.before_commit",
    "cancellation.after_commit",
];

/// Safeguards that the sabotage of a drill can switch off.
pub(crate) const SAFEGUARDS: &[&str] = &[
    // Cursors move in the transaction that writes the decisions.
    "allocator.atomic_cursors",
    // Other nodes decide the concerts of a dead one.
    "allocator.takeover",
    // Accepted books get a new queue generation, and a search for the payments that they lack.
    "fencing.restore_repair",
    // An older copy of the database is refused, by commit sequence and by registration.
    "fencing.rollback_guard",
    // A payment buys only the hold for which it was opened.
    "payments.hold_check",
    // The provider is asked about payments whose webhook has not come.
    "payments.status_check",
    // Payments to a written-off region that bought no ticket are refunded.
    "payments.written_off_refunds",
    // Other regions take the joins of one that drains.
    "peers.hand_over",
    // The backup region of an heir copies the inherited tickets.
    "peers.inherited_tickets",
    // Tickets are held without the answer of a region that stays silent.
    "peers.skip_silent",
    // The settings of PostgreSQL and Redis are checked.
    "storage.settings_check",
    // Background tasks are woken when their work is due.
    "tasks.wake_ups",
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_listed_once() {
        let mut names = ALL.to_vec();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), ALL.len());
    }
}
