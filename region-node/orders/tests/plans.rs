//! Checks that every SQL statement of a sale uses its index, whatever PostgreSQL's statistics say.
//!
//! A crowd can arrive while the statistics are those of an idle database, and plans may have been
//! made on empty tables. Row types are compared with the columns of their statements.

use harness::local::testing::{self, TestDatabase};
use region_api::RegionName;
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::Path;
use store::db::statements::SaleStatement;
use store::db::{Db, DbConfig, shared_query, statements};
use tokio_postgres::Client;

const CONCERTS: &str = include_str!("plans/concerts.sql");
const FORMER_SALE: &str = include_str!("plans/former_sale.sql");
const CROWD: &str = include_str!("plans/crowd.sql");
/// Many concerts with one buyer each, so that PostgreSQL expects one row per concert.
const SMALL_SALES: &str = "
INSERT INTO reservation (concert_id, entry, user_hash, request_id, arrival_ms, state, quantity)
SELECT 100 + n, n, gen_random_uuid(), gen_random_uuid(), n, 'cancelled', 1
FROM generate_series(1, 250) n";
const NO_AUTOVACUUM: &str = "
DO $$ DECLARE name regclass; BEGIN
    FOR name IN SELECT oid FROM pg_class WHERE relkind = 'r'
    AND relnamespace = 'public'::regnamespace LOOP
        EXECUTE format('ALTER TABLE %s SET (autovacuum_enabled = false)', name);
    END LOOP;
END $$";

/// Statements that also run for several concerts at once.
const FOR_EACH_CONCERT: [&str; 4] =
    ["READ_STOCK", "SAMPLE_DEFERRED_QUEUE", "SERVABLE_DEFERRED_QUEUE", "DEMAND"];

/// Statements that also run for several keys at once, with their parameters.
const FOR_EACH_KEY: [(&str, &str, &[&str]); 8] = [
    ("notifications::order", "ORDER", &["concert", "entry", "id"]),
    ("notifications::order", "ADDRESS", &["concert", "entry"]),
    ("order_state", "ORDER_TICKETS", &["id"]),
    ("invoices::issued", "DOCUMENTS_OF_ORDER", &["concert", "entry", "id"]),
    ("waiting_list::mail_limit", "USED_TIME", &["id"]),
    ("waiting_list::stored", "OF_MAIL", &["id"]),
    ("waiting_list::stored", "OF_LINK", &["id"]),
    ("waiting_list::stored", "OF_USER", &["concert", "id"]),
];

/// Tables that grow with the number of buyers. All others have a few rows per concert and may be
/// scanned.
const LARGE_TABLES: &[&str] = &[
    "reservation",
    "waitlist",
    "unseen_hold",
    "ledger",
    "sale_to_roll_up",
    "sales_rollup",
    "outbox",
    "payment",
    "webhook_event",
    "refund",
    "reversal",
    "ticket",
    "door_event",
    "google_pass",
    "buyer_question",
    "hold_intent",
    "contact",
    "owner_contact",
    "list_entry",
    "list_mail_limit",
    "billing_address",
    "join_discount",
    "join_prices",
    "accepted_conditions",
    "order_code",
    "order_summary",
    "order_word",
    "summary_due",
    "invoice",
    "invoice_copy",
    "invoice_due",
    "invoice_recipient",
    "notification",
    "message_recipient",
    "codes_mail_due",
    "ticket_copy",
    "card_charge",
    "draw_entry",
    "draw_wish",
    "draw_block",
    "draw_place",
    "draw_card",
];

#[tokio::test]
async fn statements_use_their_index_on_a_database_that_was_never_analysed() {
    check_plans("").await;
}

#[tokio::test]
async fn statements_use_their_index_on_a_database_that_was_analysed_while_empty() {
    check_plans("ANALYZE").await;
}

#[tokio::test]
async fn statements_use_their_index_on_a_database_that_was_idle_since_its_last_sale() {
    check_plans(&format!("{FORMER_SALE}; ANALYZE")).await;
}

#[tokio::test]
async fn statements_use_their_index_after_many_small_sales() {
    check_plans(&format!("{SMALL_SALES}; ANALYZE")).await;
}

/// The usual state of a new region, because heartbeats seldom cause an `ANALYZE`.
#[tokio::test]
async fn statements_use_their_index_if_only_the_region_was_never_analysed() {
    let analyze = "
DO $$ DECLARE name regclass; BEGIN
    FOR name IN SELECT relid FROM pg_stat_user_tables WHERE relname <> 'region' LOOP
        EXECUTE format('ANALYZE %s', name);
    END LOOP;
END $$";
    check_plans(&format!("{FORMER_SALE}; {analyze}")).await;
}

#[tokio::test]
async fn row_types_match_the_columns_of_their_statements() {
    let (_database, db) = region().await;
    let all = orders::statement_list::all().into_iter().map(|(_, statement)| statement);
    let typed: Vec<_> = all.filter(|statement| !statement.columns.is_empty()).collect();
    assert!(!typed.is_empty(), "no statement has a row type");

    let wrong = unreadable_columns(&db, &typed).await;
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[tokio::test]
async fn a_wrong_name_or_type_in_a_row_type_is_found() {
    statements::statements! {
        RIGHT finds [] returns SampleRow { sold: i32, note: Option<String> } =
            "SELECT NULL::text AS note, 7 AS sold, true AS unread";
        WRONG_NAME finds [] returns SampleRow = "SELECT 7 AS held, 'a' AS note";
        WRONG_TYPE finds [] returns SampleRow = "SELECT count(*) AS sold, 'a' AS note";
    }
    let (_database, db) = region().await;

    let row = SampleRow::read(&db.query_one(RIGHT.sql, &[]).await.unwrap());
    assert_eq!((row.sold, row.note), (7, None));
    assert_eq!(
        unreadable_columns(&db, STATEMENTS).await,
        ["WRONG_NAME: no column sold", "WRONG_TYPE: the field sold cannot read int8"]
    );
}

async fn unreadable_columns(db: &Db, statements: &[SaleStatement]) -> Vec<String> {
    let client = db.client().await.unwrap();
    let mut wrong = Vec::new();
    for SaleStatement { name, sql, columns, .. } in statements {
        let prepared = client.prepare(sql).await.unwrap();
        for field in *columns {
            let column = prepared.columns().iter().find(|column| column.name() == field.name);
            match column.map(|column| column.type_()) {
                Some(found) if (field.accepts)(found) => {}
                Some(found) => {
                    wrong.push(format!("{name}: the field {} cannot read {found}", field.name))
                }
                None => wrong.push(format!("{name}: no column {}", field.name)),
            }
        }
    }
    wrong
}

/// Every statement on these tables must be declared with `statements!`, so that its plan is
/// checked here.
#[test]
fn all_statements_on_large_tables_are_declared() {
    let mut undeclared = Vec::new();
    visit_node_sources(&mut |path, text| {
        // The queries of the kinds of work are parts of `DUE_WORK`.
        let mut text = text.replace("\nwork_kinds! {\n", "\nstatements! {\n");
        // These macros are parts of the statements that expire and restart holds.
        for name in ["expire_unpaid", "restarted_hold_end", "move_hold_ends"] {
            text = text.replace(&format!("\nmacro_rules! {name} {{\n"), "\nstatements! {\n");
        }
        // These are parts of the statements about away buyers.
        for name in ["first_that_fit", "rows_still_away"] {
            text = text.replace(&format!("\nmacro_rules! {name} {{\n"), "\nstatements! {\n");
        }
        // These select the data of a person, for its export and its erasure.
        for name in ["addressed", "received_tickets"] {
            text = text.replace(&format!("\nmacro_rules! {name} {{\n"), "\nstatements! {\n");
        }
        let declared = text.split("\nstatements! {\n").enumerate();
        // Only the text after the end of a declaration is outside of it.
        let outside = declared
            .map(|(n, part)| if n == 0 { part } else { part.split_once("\n}\n").unwrap().1 });
        for line in outside.flat_map(str::lines).filter(|line| !line.trim_start().starts_with("//"))
        {
            let words: Vec<&str> = line.split(|c: char| !c.is_alphanumeric() && c != '_').collect();
            let reads = |pair: &[&str]| {
                ["FROM", "JOIN", "UPDATE", "USING"].contains(&pair[0])
                    && LARGE_TABLES.contains(&pair[1])
            };
            if words.windows(2).any(reads) {
                undeclared.push(format!("{}: {}", path.display(), line.trim()));
            }
        }
    });
    assert!(undeclared.is_empty(), "declare these with statements!:\n{}", undeclared.join("\n"));
}

/// Visits the files in `src` of the server and of every crate below its folder.
fn visit_node_sources(look: &mut impl FnMut(&Path, &str)) {
    let mut above = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    let node = above.find(|folder| folder.ends_with("region-node")).unwrap();
    let folders = std::fs::read_dir(node).unwrap().map(|entry| entry.unwrap().path());
    let mut crates: Vec<_> = folders.filter(|folder| folder.join("Cargo.toml").exists()).collect();
    for name in ["store", "inventory", "orders"] {
        assert!(crates.contains(&node.join(name)), "the crate {name} was not found");
    }
    crates.push(node.to_owned());

    for folder in crates {
        let mut files = 0;
        visit_files(&folder.join("src"), &mut |path, text| {
            files += 1;
            look(path, text);
        });
        assert!(files > 0, "no source file in {}", folder.display());
    }
}

fn visit_files(folder: &Path, look: &mut impl FnMut(&Path, &str)) {
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            visit_files(&path, look);
        } else if path.extension().is_none_or(|extension| extension != "png") {
            look(&path, &std::fs::read_to_string(&path).unwrap());
        }
    }
}

/// Prepares all statements on the data of `before`, adds the crowd, and checks both the old and new
/// plans.
async fn check_plans(before: &str) {
    let (_database, db) = region().await;
    let early = db.client().await.unwrap();
    early.batch_execute(&format!("{NO_AUTOVACUUM}; {CONCERTS}; {before}")).await.unwrap();
    let statements = prepare(&early).await;
    let mut wrong = unexpected_plans("before the crowd", &early, &statements).await;
    early.batch_execute(CROWD).await.unwrap();
    wrong.extend(unexpected_plans("planned before the crowd", &early, &statements).await);
    let late = db.client().await.unwrap();
    let statements = prepare(&late).await;
    wrong.extend(unexpected_plans("planned in the crowd", &late, &statements).await);
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Connects to a region's database with the settings of a node, because they affect plans.
async fn region() -> (TestDatabase, Db) {
    let database = testing::database().await.unwrap();
    let address = database.address();
    let config = DbConfig {
        standby_hosts: Vec::new(),
        host: address.host.to_string(),
        port: address.port,
        user: address.user.clone(),
        database: address.database.clone(),
        password: Some(address.password.clone().into()),
        authority: None,
        pool_size: 4,
    };
    let db = Db::connect(&config).await.unwrap();
    db.migrate(&RegionName::new("east").unwrap()).await.unwrap();
    (database, db)
}

struct PreparedStatement {
    name: String,
    /// `EXECUTE` with NULL for each parameter. One generic plan serves all values.
    execute: String,
    finds: BTreeSet<String>,
}

async fn prepare(client: &Client) -> Vec<PreparedStatement> {
    let mut prepared = Vec::new();
    let trigger = trigger_statement(client).await;
    let all = orders::statement_list::all()
        .into_iter()
        .map(|(module, statement)| (module, statement.name, statement.sql, statement.finds));
    let mut for_each: Vec<_> =
        (all.clone().filter(|(_, name, ..)| FOR_EACH_CONCERT.contains(name)))
            .map(|(_, name, sql, finds)| (name, statements::for_each_concert(sql), finds))
            .collect();
    assert_eq!(for_each.len(), FOR_EACH_CONCERT.len());
    for (module, name, parameters) in FOR_EACH_KEY {
        let found = all.clone().find(|it| (it.0, it.1) == (module, name));
        let (.., sql, finds) = found.unwrap_or_else(|| panic!("{module} has no {name}"));
        for_each.push((name, shared_query::for_each_key(sql, parameters), finds));
    }
    let for_each = for_each.iter().map(|(name, sql, finds)| ("each", *name, sql.as_str(), *finds));
    for (module, name, sql, finds) in
        all.chain(for_each).chain([("schema", "payment_check_now", &*trigger, TRIGGER_FINDS)])
    {
        if sql.trim_start().starts_with("COPY") {
            continue;
        }
        let name = format!("{}_{name}", module.replace("::", "_")).to_lowercase();
        let refused = |error| panic!("{name}: {error:?}");
        client.batch_execute(&format!("PREPARE {name} AS {sql}")).await.unwrap_or_else(refused);
        let count =
            "SELECT cardinality(parameter_types) FROM pg_prepared_statements WHERE name = $1";
        let parameters: i32 = client.query_one(count, &[&name]).await.unwrap().get(0);
        let nulls = vec!["NULL"; parameters as usize].join(", ");
        let execute = if nulls.is_empty() { name.clone() } else { format!("{name} ({nulls})") };
        prepared.push(PreparedStatement {
            name,
            execute,
            finds: finds.iter().map(|&found| found.to_owned()).collect(),
        });
    }
    prepared
}

const TRIGGER_FINDS: &[&str] = &["payment_reservation(concert_id, entry)"];

/// The statement that a trigger runs at the end of a hold.
async fn trigger_statement(client: &Client) -> String {
    let source = "SELECT prosrc FROM pg_proc WHERE proname = 'payment_check_now'";
    let source: String = client.query_one(source, &[]).await.unwrap().get(0);
    let statement = source.trim().trim_start_matches("BEGIN").split(';').next().unwrap().to_owned();
    statement.replace("NEW.concert_id", "$1").replace("NEW.entry", "$2")
}

async fn unexpected_plans(
    when: &str,
    client: &Client,
    statements: &[PreparedStatement],
) -> Vec<String> {
    let mut wrong = Vec::new();
    for PreparedStatement { name, execute, finds } in statements {
        let explain = format!("EXPLAIN (FORMAT JSON) EXECUTE {execute}");
        let plan: Value = client.query_one(&explain, &[]).await.unwrap().get(0);
        let mut found = BTreeSet::new();
        collect_index_use(&plan[0]["Plan"], &mut found);
        if found != *finds {
            wrong.push(format!("{name}, {when}: finds rows by {found:?}, not by {finds:?}"));
        }
    }
    wrong
}

/// Collects the indexes that a plan uses on these tables with the columns of their conditions, and
/// the tables that it scans.
fn collect_index_use(node: &Value, found: &mut BTreeSet<String>) {
    let text = |key: &str| node[key].as_str().unwrap_or_default();
    let of_the_crowd = |name: &str| {
        LARGE_TABLES.iter().any(|table| name == *table || name.starts_with(&format!("{table}_")))
    };
    match text("Node Type") {
        "Index Scan" | "Index Only Scan" | "Bitmap Index Scan"
            if of_the_crowd(text("Index Name")) =>
        {
            found.insert(format!(
                "{}({})",
                text("Index Name"),
                condition_columns(text("Index Cond"))
            ));
        }
        "Seq Scan" if of_the_crowd(text("Relation Name")) => {
            found.insert(text("Relation Name").to_owned());
        }
        _ => {}
    }
    for child in node["Plans"].as_array().into_iter().flatten() {
        collect_index_use(child, found);
    }
}

/// Returns `concert_id, entry` for `((r.concert_id = $1) AND (r.entry = due.entry))`.
fn condition_columns(condition: &str) -> String {
    let mut columns: Vec<&str> = Vec::new();
    for part in condition.split(" AND ").filter(|part| !part.is_empty()) {
        let column =
            part.trim_start_matches('(').split(' ').next().unwrap().rsplit('.').next().unwrap();
        if !columns.contains(&column) {
            columns.push(column);
        }
    }
    columns.join(", ")
}
