//! The draws of a data set: `gala` is done, and the entry of `ballot` is open.

use super::features::assert_contains;
use super::sale::{EAST, SavedOrder, WEST, text};
use super::stored_cluster::{REGIONS, StoredCluster, run_shell};
use region_api::Timestamp;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tests::buyer::reservation;
use tests::wait_until;

/// The public files of `gala` and its saved seals are in the folder `draw`.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedDraws {
    winner: SavedOrder,
    loser: SavedOrder,
    pub(super) beacon_signature: String,
    /// The result of [`VERIFY`].
    verdict: Value,
    ballot_entry: SavedOrder,
}

const VERIFY: &str =
    "draw verify draw/file --seals draw/seals --beacon-key $(cat draw/beacon-key) --winners";

/// Paths below both `/v1/draws/gala` and the folder `draw`.
const FILES: [&str; 3] = ["file", "lists/east", "lists/west"];

impl SavedDraws {
    pub(super) async fn record(cluster: &StoredCluster) -> Self {
        create(cluster, "ballot", 3_600).await;
        let ballot_entry = SavedOrder::join(cluster, EAST, "ballot").await;

        create(cluster, "gala", 10).await;
        let mut winner = SavedOrder::join(cluster, EAST, "gala").await;
        let mut loser = SavedOrder::join(cluster, WEST, "gala").await;
        let key = cluster.servers.beacon_key().unwrap();
        run_shell(&cluster.home, &format!("mkdir -p draw/lists; echo {key} > draw/beacon-key"))
            .await;
        cluster.ops("draw watch gala --seals draw/seals").await;
        for at in 0..REGIONS.len() {
            let is_done = async || status(cluster, at).await["state"] == "done";
            wait_until("the draw is done", is_done).await;
        }

        if poll(cluster, &loser).await["status"] == "held" {
            std::mem::swap(&mut winner, &mut loser);
        }
        winner.open_payment(cluster).await;
        winner.pay(cluster).await;
        loser.buyer(cluster).until(&loser.reservation, &["rejected"]).await;

        for file in FILES {
            let content = download(cluster, EAST, &format!("/{file}")).await;
            std::fs::write(cluster.home.join("draw").join(file), content).unwrap();
        }
        let beacon_signature = text(&status(cluster, EAST).await["beacon"]);
        Self { winner, loser, beacon_signature, verdict: cluster.ops(VERIFY).await, ballot_entry }
    }

    pub(super) async fn check(&self, cluster: &StoredCluster) {
        assert_contains(&cluster.ops(VERIFY).await, &self.verdict, "verdict");
        for file in FILES {
            let saved = std::fs::read_to_string(cluster.home.join("draw").join(file)).unwrap();
            for at in 0..REGIONS.len() {
                assert_eq!(download(cluster, at, &format!("/{file}")).await, saved);
            }
        }
        assert_eq!(poll(cluster, &self.winner).await["tickets"], json!(self.winner.tickets));
        assert_eq!(self.winner.show_at_door(cluster).await["first_use"], true);
        assert_eq!(poll(cluster, &self.loser).await["status"], "rejected");

        let entry = &self.ballot_entry;
        assert_eq!(poll(cluster, entry).await["status"], "queued");
        let repeated = entry.buyer(cluster).ask_for("ballot", "A", entry.request_id, 2).await;
        assert_eq!(reservation(&repeated), entry.reservation);
        let demand = cluster.ops("draw demand ballot").await;
        let in_east = &demand["tiers"][0]["ranks"][0]["regions"]["east"];
        assert_contains(in_east, &json!({"persons": 1, "tickets": 2}), "demand");
    }
}

/// Opens a draw of two tickets. The regions get ten seconds to seal their lists.
async fn create(cluster: &StoredCluster, concert: &str, entry_s: u64) {
    let now_s = time::OffsetDateTime::now_utc().unix_timestamp() as u64;
    let [opens, closes, drawn] =
        [0, entry_s, entry_s + 10].map(|later_s| Timestamp::from_ms((now_s + later_s) * 1_000));
    let definition = json!({
        "sale_opens_at": opens, "shards": 1,
        "tiers": [{"tier": "A", "total": 2, "price": {"amount": 1000, "currency": "EUR"}}],
        "draw": {"entry_opens_at": opens, "entry_closes_at": closes, "draw_at": drawn},
    });
    cluster.servers.create_concert(concert, definition).await.unwrap();
}

async fn poll(cluster: &StoredCluster, order: &SavedOrder) -> Value {
    order.buyer(cluster).poll(&order.reservation).await.json()
}

async fn status(cluster: &StoredCluster, at: usize) -> Value {
    serde_json::from_str(&download(cluster, at, "").await).unwrap()
}

async fn download(cluster: &StoredCluster, at: usize, path: &str) -> String {
    let url = format!("http://{}/v1/draws/gala{path}", cluster.servers.regions[at].node.public);
    let answer = cluster.servers.http().get(url).send().await.unwrap();
    answer.error_for_status().unwrap().text().await.unwrap()
}
