//! The operator's steps, from the refusal of the old data to its removal.
//!
//! The test kills an upgrade, repeats it, compares the rows, runs `ops up`, sells out and ends with
//! `--finish`. It uses `unshare` to get the addresses of a local cluster. The loaded dumps are new
//! databases to the arbiters, so the regions register again.
//!
//! The release's `data/` is the home of `ops up --regions 2`, with three arbiters, configurations,
//! public test keys and dumps, written with the shifted clock. `data/orders.json` has the sessions,
//! cookies, ids and codes of orders in every state, and codes and ids forged with the old keys.

use super::buyers::ConvertedSale;
use super::old_home::{OldHome, PROGRAMS_WITHIN};
use crate::data::sale::{EAST, WEST};
use crate::data::stored_cluster::run_shell;
use std::collections::BTreeSet;
use tests::wait_within;

/// Tables, and their columns that keep their values. `COMMIT_SEQ` was renamed.
const KEPT_COLUMNS: [(&str, &str); 8] = [
    (
        "concert",
        "concert, title, venue, starts_at, sale_opens_at, closed_at, hold_ms, max_per_order, \
         max_per_person, max_per_identity, guests, challenge, shards, version",
    ),
    ("tier", "tier, name, title, price_amount, price_currency"),
    ("quota", "tier, granted, returned, held_in, released, sold, refunded"),
    (
        "reservation",
        "entry, user_hash, request_id, identity_hash, arrival_ms, state, reason, tier, quantity, \
         amount, held_at, hold_expires_at, intent, changed_at, COMMIT_SEQ",
    ),
    ("payment", "entry, intent, provider, amount, currency, status, client_secret, created_at"),
    ("refund", "entry, refund_id, intent, amount, reason, provider_refund, created_at, done_at"),
    ("ticket", "entry, ticket_id, number, tier, holder_hash, status, issued_at, used_at"),
    ("ledger", "entry, ledger_id, kind, tier, tickets, at, COMMIT_SEQ"),
];

const OLD_SCHEMAS: &str = "SELECT nspname::text FROM pg_namespace WHERE nspname = 'afaddab'";

/// The form for a seller's own servers.
const UPGRADE_REGIONS: &str =
    "ops upgrade --yes --node-config east/node/node.toml --node-config west/node/node.toml";

pub(crate) async fn check() {
    let mut home = OldHome::restore().await;
    let old_rows = rows(&home, "book").await;

    programs_refuse_the_old_data(&home).await;
    an_obstacle_and_a_dry_run_change_nothing(&home).await;
    kill_an_upgrade_between_the_regions(&home).await;
    assert_eq!(home.ops_while_stopped("upgrade --yes").await["outcome"], "converted");
    assert_same(&old_rows, &rows(&home, "commit_seq").await);

    home.start_cluster().await;
    let sale = ConvertedSale::open(&home).await;
    sale.guests_reach_their_orders().await;
    sale.old_keys_forge_nothing().await;
    sale.old_codes_admit_once().await;
    tokio::join!(sale.an_old_order_is_refunded(&home), sale.queues_move_on(), sale.sells_out());

    only_verified_books_lose_their_old_data(&home).await;
    sale.assert_admits_once("free", 1, EAST).await;
}

async fn rows(home: &OldHome, commit_seq: &str) -> BTreeSet<String> {
    let selects = KEPT_COLUMNS.map(|(table, columns)| {
        format!("SELECT '{table} ' || ROW(concert_id, {columns})::text FROM {table}")
    });
    let rows = home.select(&selects.join(" UNION ALL ").replace("COMMIT_SEQ", commit_seq)).await;
    for (table, _) in KEPT_COLUMNS {
        assert!(rows.iter().any(|row| row.starts_with(&format!("east {table} "))), "no {table}");
    }
    rows
}

#[track_caller]
fn assert_same(before: &BTreeSet<String>, after: &BTreeSet<String>) {
    assert!(before == after, "lost: {:#?}\nnew: {:#?}", before - after, after - before);
}

async fn programs_refuse_the_old_data(home: &OldHome) {
    // With its old keys, a server would not get as far as the data.
    let rename = "sed '/^ticket_key_file/d; /^.arbiter/,$d' east/node/node.toml > node.toml
        sed 's/^machines/peer_listen/; s/^people = .https/operator_url = \"https/
            s/^people/operator_listen/; s/^address/peer_url/' arbiter-1/*.toml > arbiter.toml";
    run_shell(home.folder.path(), rename).await;
    for line in ["region-node --config node.toml", "quota-arbiter --config arbiter.toml", "ops up"]
    {
        home.assert_refuses(line, "ops upgrade").await;
    }
}

async fn an_obstacle_and_a_dry_run_change_nothing(home: &OldHome) {
    let before = home.contents().await;
    let old_node = home.sql(WEST).await;
    old_node.batch_execute("SET application_name = 'region-node'").await.unwrap();
    home.assert_refuses(UPGRADE_REGIONS, "stop all nodes").await;
    old_node.batch_execute("SET application_name = 'test'").await.unwrap();

    assert_eq!(home.ops("upgrade --dry-run").await["outcome"], "possible");
    let with_old_keys = "quota-arbiter --config arbiter-1/arbiter.toml upgrade --dry-run";
    let ended = home.command(with_old_keys).env("BOXOFFICE_LOG", "info").output().await.unwrap();
    assert!(ended.stdout.ends_with(b"can be converted\n"), "{ended:?}");
    assert_same(&before, &home.contents().await);
}

/// A lock stops the command in the middle of the second region's transaction.
async fn kill_an_upgrade_between_the_regions(home: &OldHome) {
    let blocker = home.sql(WEST).await;
    blocker.batch_execute("BEGIN; LOCK ticket IN ACCESS SHARE MODE").await.unwrap();
    let mut upgrade = home.command(UPGRADE_REGIONS).spawn().unwrap();
    wait_within(PROGRAMS_WITHIN, "the upgrade waits for the lock", async || {
        assert_eq!(upgrade.try_wait().unwrap(), None);
        !blocker.query("SELECT 1 FROM pg_locks WHERE NOT granted", &[]).await.unwrap().is_empty()
    })
    .await;
    upgrade.kill().await.unwrap();

    assert_eq!(Vec::from_iter(home.select(OLD_SCHEMAS).await), ["east afaddab"]);
    home.assert_refuses("ops up", "ops upgrade").await;
}

async fn only_verified_books_lose_their_old_data(home: &OldHome) {
    wait_within(PROGRAMS_WITHIN, "an audit finds the books at rest", async || {
        home.ops("verify").await["looked_at"]["at_rest"] == true
    })
    .await;
    let old_data = async || {
        let find = "find . -name 'raft.redb.*' -o -name key-ring.json -o -name ticket-key.pem";
        let mut found = home.select(OLD_SCHEMAS).await;
        found.extend(run_shell(home.folder.path(), find).await.lines().map(str::to_owned));
        found
    };

    let sql = home.sql(WEST).await;
    sql.batch_execute("UPDATE payment SET amount = amount + 1").await.unwrap();
    home.assert_refuses("ops upgrade --finish --yes", "the books are wrong").await;
    let kept = old_data().await;
    assert_eq!(kept.len(), 7, "two schemas, three logs and two keys: {kept:?}");

    sql.batch_execute("UPDATE payment SET amount = amount - 1").await.unwrap();
    home.ops("upgrade --finish --yes").await;
    assert_eq!(old_data().await, BTreeSet::new());
}
