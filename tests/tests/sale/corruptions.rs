//! Test of `ops verify`: it must find each of these corruptions of a real database and name the
//! violated invariant.

use super::support::{assert_sale_in_order, concert_with_long_holds, crowd, start};
use harness::cluster::node_config::ALL_ROLES;
use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use std::time::Duration;
use tests::unpaid_holds::run_crowd;

/// Description, SQL statement, and the invariant that must report it.
const CORRUPTIONS: &[(&str, &str, &str)] = &[
    (
        "a counter raised",
        "UPDATE quota SET granted = granted + 1 WHERE tier = 0",
        "invariant_conservation",
    ),
    (
        "a sale of a previous database that never existed",
        "UPDATE quota SET granted = granted + 1, seeded = 1, sold = sold + 1, \
         held_in = held_in + 1 WHERE tier = 0; \
         INSERT INTO ledger (concert_id, commit_seq, kind, tier, tickets) \
         SELECT concert_id, commit_seq, 'grant', 0, 1 FROM concert_lock",
        "invariant_conservation",
    ),
    (
        "a ledger row of a hold deleted",
        "DELETE FROM ledger WHERE ledger_id = (SELECT max(ledger_id) FROM ledger \
         WHERE kind = 'hold')",
        "invariant_conservation",
    ),
    (
        "a ledger row changed in size",
        "UPDATE ledger SET tickets = tickets + 1 WHERE ledger_id = (SELECT min(ledger_id) \
         FROM ledger WHERE kind = 'sell')",
        "invariant_state_is_in_the_ledger",
    ),
    (
        "a sale without a reservation",
        "UPDATE reservation SET state = 'sold', reason = NULL WHERE entry = (SELECT min(entry) \
         FROM reservation WHERE state = 'expired')",
        "invariant_state_is_in_the_ledger",
    ),
    (
        "a sold reservation marked as expired",
        "UPDATE reservation SET state = 'expired' WHERE entry = (SELECT min(entry) \
         FROM reservation WHERE state = 'sold')",
        "invariant_state_is_in_the_ledger",
    ),
    (
        "a reservation deleted",
        "DELETE FROM ticket WHERE entry = (SELECT min(entry) FROM reservation \
         WHERE state = 'sold'); DELETE FROM payment WHERE entry = (SELECT min(entry) \
         FROM reservation WHERE state = 'sold'); \
         DELETE FROM reservation WHERE entry = (SELECT min(entry) FROM reservation \
         WHERE state = 'sold')",
        "invariant_accepted",
    ),
    (
        "all decided reservations deleted",
        "DELETE FROM ticket; DELETE FROM payment; DELETE FROM reservation",
        "invariant_accepted",
    ),
    (
        "a ticket too few",
        "DELETE FROM ticket WHERE ticket_id = (SELECT min(ticket_id::text)::uuid FROM ticket)",
        "invariant_tickets",
    ),
    (
        "a ticket too many",
        "INSERT INTO ticket (ticket_id, concert_id, entry, number, tier, holder_hash, status) \
         SELECT gen_random_uuid(), concert_id, entry, 99, tier, holder_hash, 'valid' FROM ticket \
         LIMIT 1",
        "invariant_tickets",
    ),
    (
        "a ticket with another holder",
        "UPDATE ticket SET holder_hash = gen_random_uuid() WHERE ticket_id = \
         (SELECT min(ticket_id::text)::uuid FROM ticket)",
        "invariant_tickets",
    ),
    (
        "a transferred ticket that keeps the buyer's code",
        "UPDATE ticket SET owner_hash = gen_random_uuid() WHERE ticket_id = \
         (SELECT min(ticket_id::text)::uuid FROM ticket)",
        "invariant_tickets",
    ),
    (
        "a person over the limit",
        "UPDATE reservation SET quantity = 50 WHERE entry = (SELECT min(entry) FROM reservation \
         WHERE state = 'sold')",
        "invariant_limits",
    ),
    (
        "a payment deleted",
        "DELETE FROM payment WHERE intent = (SELECT min(intent) FROM payment \
         WHERE status = 'succeeded')",
        "invariant_payments",
    ),
    (
        "a payment of another amount",
        "UPDATE payment SET amount = amount - 1 WHERE intent = (SELECT min(intent) FROM payment \
         WHERE status = 'succeeded')",
        "invariant_provider",
    ),
    (
        "a refund that never happened",
        "INSERT INTO refund (refund_id, intent, concert_id, entry, amount, currency, reason, \
         done_at) SELECT gen_random_uuid(), intent, concert_id, entry, amount, currency, \
         'late_payment', now() \
         FROM payment WHERE status = 'succeeded' AND intent NOT IN (SELECT intent FROM refund) \
         LIMIT 1",
        "invariant_provider",
    ),
    (
        "a sale counted twice",
        "INSERT INTO sale_to_roll_up (ledger_id, concert_id, tier, tickets) \
         SELECT ledger_id, concert_id, tier, tickets FROM ledger WHERE kind = 'sell' LIMIT 1",
        "invariant_sales_rollup",
    ),
    (
        "the commit sequence decreased",
        "UPDATE concert_lock SET commit_seq = 1",
        "invariant_commit_order",
    ),
    (
        "a cursor moved past undecided entries",
        "UPDATE queue_generation SET cursor_seq = cursor_seq + 3, tail_seq = tail_seq + 3",
        "invariant_cursors",
    ),
    (
        "a reservation with another owner",
        "UPDATE reservation SET user_hash = gen_random_uuid() WHERE entry = (SELECT min(entry) \
         FROM reservation)",
        "invariant_accepted",
    ),
    (
        "a reservation of a request that its buyer never made",
        "UPDATE reservation SET request_id = gen_random_uuid() WHERE entry = (SELECT min(entry) \
         FROM reservation WHERE state = 'sold')",
        "invariant_accepted",
    ),
    (
        "one request with two reservations",
        "INSERT INTO reservation (concert_id, entry, user_hash, request_id, arrival_ms, state, \
         quantity) SELECT concert_id, entry + 1000000, user_hash, request_id, arrival_ms, \
         'cancelled', 1 FROM reservation WHERE request_id IS NOT NULL LIMIT 1",
        "invariant_one_place",
    ),
    (
        "a request rejected as sold out before any ticket was held",
        "INSERT INTO reservation (concert_id, entry, user_hash, arrival_ms, state, reason, \
         quantity, refusal) SELECT concert_id, 0, gen_random_uuid(), 0, 'rejected', 'sold_out', \
         1, jsonb_build_object('commit_seq', commit_seq, 'tiers', ARRAY[tier], 'min_quantity', 1, \
         'waitlist_full', false) FROM ledger WHERE kind = 'grant' LIMIT 1",
        "invariant_fair_refusal",
    ),
    (
        "a full deferred queue that rejects the buyers of free tickets",
        "INSERT INTO rejected_range SELECT concert_id, 0, 9, 1, 5, 'sold_out', NULL, commit_seq \
         FROM ledger WHERE kind = 'grant' LIMIT 1; \
         INSERT INTO range_decision SELECT concert_id, 0, 9, commit_seq, 1, true, commit_seq, \
         commit_seq FROM rejected_range WHERE generation = 9",
        "invariant_fair_refusal",
    ),
];

#[tokio::test(flavor = "multi_thread")]
async fn every_corruption_is_found_and_named() {
    let mut test_region = start(TestRegionSpec {
        nodes: vec![vec!["intake"], ALL_ROLES.to_vec()],
        ..TestRegionSpec::default()
    })
    .await;
    test_region.create_concert("victim", concert_with_long_holds(60)).await.unwrap();
    let options = crowd("victim", 80, Duration::from_secs(1));
    let done = run_crowd(&test_region, &options).await;
    test_region.wait_until_settled(Duration::from_secs(30)).await.unwrap();
    assert_sale_in_order(&test_region, &done, options.users).await;
    // Every node sums up orders, which could deadlock with the restoring of the tables.
    let (books, due) = (test_region.sql().await.unwrap(), "SELECT FROM summary_due");
    let is_summed_up = async || books.query(due, &[]).await.unwrap().is_empty();
    tests::wait_until("all orders are summed up", is_summed_up).await;
    // Only the node that `verify` asks keeps running, and none that writes.
    test_region.nodes[1].stop();
    let mut missed = Vec::new();
    for (what, sql, invariant) in CORRUPTIONS {
        let (found, untouched) = verify_corrupted(&test_region, sql).await;
        if untouched {
            missed.push(format!("{what}: the statement changed nothing"));
        } else if !found.contains(*invariant) {
            missed.push(format!("{what}: {invariant} did not notice; found {found:?}"));
        }
    }
    assert!(missed.is_empty(), "{missed:#?}");
    tests::crowd::verify_books(&test_region).await;
}

/// Corrupts the database, runs `verify`, and restores the tables. Returns the violated invariants,
/// and whether the statement had no effect.
async fn verify_corrupted(
    test_region: &TestRegion,
    sql: &str,
) -> (std::collections::BTreeSet<&'static str>, bool) {
    const TABLES: [&str; 12] = [
        "quota",
        "ledger",
        "reservation",
        "ticket",
        "payment",
        "refund",
        "sale_to_roll_up",
        "sales_rollup",
        "concert_lock",
        "queue_generation",
        "rejected_range",
        "range_decision",
    ];
    let admin = test_region.sql_superuser().await.unwrap();
    // A superuser can switch off triggers, foreign keys and the append-only rule.
    let mut keep = "SET session_replication_role = replica;".to_owned();
    for table in TABLES {
        keep += &format!(
            "DROP TABLE IF EXISTS kept_{table}; CREATE TABLE kept_{table} AS TABLE {table};"
        );
    }
    admin.batch_execute(&keep).await.unwrap();
    admin
        .batch_execute(
            "DROP INDEX IF EXISTS reservation_request; DROP INDEX IF EXISTS reservation_active",
        )
        .await
        .unwrap();
    admin.batch_execute(sql).await.unwrap_or_else(|error| panic!("{sql}: {error}"));
    let mut untouched = true;
    for table in TABLES {
        let differs = format!(
            "SELECT EXISTS (TABLE {table} EXCEPT TABLE kept_{table}) \
             OR EXISTS (TABLE kept_{table} EXCEPT TABLE {table})"
        );
        untouched &= !admin.query_one(&differs, &[]).await.unwrap().get::<_, bool>(0);
    }
    let verdict = test_region.verify().await.unwrap();
    let mut restore = String::new();
    for table in TABLES {
        restore += &format!("TRUNCATE {table} CASCADE;");
    }
    for table in TABLES {
        let stored = "SELECT string_agg(quote_ident(attname), ',') FROM pg_attribute
            WHERE attrelid = $1::text::regclass AND attnum > 0 AND NOT attisdropped
                AND attgenerated = ''";
        let columns: String = admin.query_one(stored, &[&table]).await.unwrap().get(0);
        restore += &format!(
            "INSERT INTO {table} ({columns}) OVERRIDING SYSTEM VALUE \
             SELECT {columns} FROM kept_{table}; DROP TABLE kept_{table};"
        );
    }
    admin.batch_execute(&restore).await.unwrap_or_else(|error| panic!("{error:?}"));
    (verdict.problems.iter().map(|problem| problem.invariant).collect(), untouched)
}
