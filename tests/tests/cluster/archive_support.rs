//! Helpers of the tests of settlement and archives: `ops`, purchases, and a search for leftovers.

use crate::support::on_terminal;
use harness::cluster::ClusterFile;
use harness::cluster::home::ClusterHome;
use harness::local::redis::LocalRedis;
use harness::{operator_shell, program};
use serde_json::{Value, json};
use std::io::Write as _;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};
use tempfile::TempDir;
use tests::buyer::{Buyer, pay, reservation};
use tokio_postgres::Client;
use uuid::Uuid;

/// `ops` with a state folder of its own.
pub(crate) struct OpsProgram(TempDir);

impl OpsProgram {
    /// On a machine that knows no cluster.
    pub(crate) fn without_cluster() -> Self {
        Self(tempfile::tempdir().unwrap())
    }

    pub(crate) fn of(cluster: &ClusterFile) -> Self {
        let ops = Self::without_cluster();
        cluster.write(&ClusterHome::new(Some(ops.0.path().to_owned())).unwrap()).unwrap();
        ops
    }

    /// A path in the state folder, which is also the working folder.
    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    fn command(&self, line: &str) -> Command {
        let mut command = Command::new(program("ops").unwrap());
        command.arg("--home").arg(self.0.path()).args(line.split(' '));
        command.current_dir(self.0.path()).stdin(Stdio::null());
        command
    }

    pub(crate) async fn run(&self, line: &str) -> Output {
        let mut command = self.command(line);
        tokio::task::spawn_blocking(move || command.output().unwrap()).await.unwrap()
    }

    /// Runs a command that must succeed on a terminal, and returns all that it has shown.
    pub(crate) async fn type_into(&self, line: &str, typed: &str) -> String {
        let mut terminal = on_terminal(&self.command(line)).stdout(Stdio::piped()).spawn().unwrap();
        let mut keyboard = terminal.stdin.take().unwrap();
        keyboard.write_all(typed.as_bytes()).unwrap();
        let output = tokio::task::spawn_blocking(move || terminal.wait_with_output().unwrap());
        let output = output.await.unwrap();
        let shown = String::from_utf8(output.stdout).unwrap();
        assert!(output.status.success(), "{line}: {shown}");
        shown
    }

    /// Runs shell lines of a document, in which `cargo ops` is this program. All must succeed.
    /// Returns their output.
    pub(crate) async fn run_script(&self, lines: &str) -> String {
        let shell = operator_shell(self.0.path(), &format!("set -x\n{lines}")).unwrap();
        let output = tokio::process::Command::from(shell).output().await.unwrap();
        let text = String::from_utf8(output.stdout).unwrap();
        assert!(output.status.success(), "{text}{}", String::from_utf8_lossy(&output.stderr));
        text
    }

    /// Runs a command that must succeed, and returns its output.
    pub(crate) async fn text(&self, line: &str) -> String {
        let output = self.run(line).await;
        let text = String::from_utf8(output.stdout).unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success(), "{line:.100}: {said}{text}");
        text
    }

    pub(crate) async fn json(&self, line: &str) -> Value {
        serde_json::from_str(&self.text(&format!("--json {line}")).await).unwrap()
    }

    /// Runs a command that must fail with these words.
    pub(crate) async fn refused(&self, line: &str, words: &str) {
        let output = self.run(line).await;
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && said.contains(words), "{line}: {output:?}");
    }
}

/// A paid order.
pub(crate) struct PaidOrder {
    pub(crate) user_id: String,
    pub(crate) intent: String,
    /// Texts of the tickets' QR codes.
    pub(crate) codes: Vec<Value>,
}

/// Holds two tickets of tier A. Returns the reservation id.
pub(crate) async fn hold_two(buyer: &Buyer, concert: &str) -> String {
    let id = reservation(&buyer.ask_for(concert, "A", Uuid::new_v4(), 2).await);
    buyer.until(&id, &["held"]).await;
    id
}

/// A new buyer gives this address and buys two tickets of tier A.
pub(crate) async fn buy_two(
    cluster: &ClusterFile,
    node: SocketAddr,
    concert: &str,
    email: &str,
) -> PaidOrder {
    let session = tests::raw_http::ask(node, "POST", "/v1/session", &[], b"{}").await.json();
    let [token, user_id] = ["session", "user_id"].map(|key| session[key].as_str().unwrap().into());
    let buyer = Buyer { address: node, token };
    let id = hold_two(&buyer, concert).await;
    let contact = json!({"name": "Ann Example", "email": email});
    let given = buyer.call("PUT", &format!("/v1/reservations/{id}/contact"), &contact).await;
    assert!(given.status < 300, "{}", given.text());
    let payment = buyer.payment(&id).await;
    pay(&reqwest::Client::new(), &cluster.sandbox.as_ref().unwrap().url, &payment).await;
    let intent = payment["intent"].as_str().unwrap().to_owned();
    let mut codes = Vec::new();
    for ticket in buyer.until(&id, &["sold"]).await["tickets"].as_array().unwrap() {
        let path = format!("/v1/tickets/{}", ticket.as_str().unwrap());
        codes.push(buyer.call("GET", &path, &Value::Null).await.json()["code"].clone());
    }
    PaidOrder { user_id, intent, codes }
}

pub(crate) async fn count(sql: &Client, rows: &str) -> i64 {
    sql.query_one(&format!("SELECT count(*) FROM {rows}"), &[]).await.unwrap().get(0)
}

/// The tables with rows of archived concerts, and the keys of such concerts in Redis. The tables
/// come from the catalogue, so that a new one is noticed.
pub(crate) async fn leftovers(sql: &Client, redis: &LocalRedis) -> Vec<String> {
    let columns = "
        SELECT table_name::text, column_name::text FROM information_schema.columns
        JOIN information_schema.tables USING (table_schema, table_name)
        WHERE table_schema = 'public' AND table_type = 'BASE TABLE'
            AND column_name IN ('concert', 'concert_id') ORDER BY 1";
    let (columns, mut left) = (sql.query(columns, &[]).await.unwrap(), Vec::new());
    assert!(columns.len() > 20, "the catalogue shows only {} columns", columns.len());
    for row in columns {
        let (table, column): (&str, &str) = (row.get(0), row.get(1));
        let archived = format!("SELECT {column} FROM concert WHERE archived_at IS NOT NULL");
        if count(sql, &format!("{table} WHERE {column} IN ({archived})")).await > 0 {
            left.push(table.to_owned());
        }
    }
    left.dedup();
    let mut connection = redis.connect().await.unwrap();
    let keys: Vec<String> = redis::cmd("KEYS").arg("*").query_async(&mut connection).await.unwrap();
    let marks = tests::region::marked_concerts(redis).await;
    let archived = "SELECT concert_id FROM concert WHERE archived_at IS NOT NULL";
    for row in sql.query(archived, &[]).await.unwrap() {
        let id: i32 = row.get(0);
        left.extend(marks.contains(&id).then(|| format!("mark of {id}")));
        let tags = [format!("{{{id}."), format!("{{{id}}}")];
        left.extend(keys.iter().filter(|key| tags.iter().any(|tag| key.contains(tag))).cloned());
    }
    left
}
