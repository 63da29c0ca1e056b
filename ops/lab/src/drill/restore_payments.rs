//! The drill `restore-open-payments`: east continues on a backup while buyers pay for holds that
//! the backup lacks.
//!
//! The arbiters refuse a database that is older than the region's last report, so east is cut off
//! before its backup. Its HAProxy stops too. Only this drill's own buyers, who call a node directly
//! and have a concert of their own, then act in the lost time.

use super::books::superuser_of;
use super::catalogue::{self, ARBITERS, CREATE_BACKUP_KEY, Drill, EAST_POSTGRES, OTHER_REGIONS};
use super::drill_run::{DrillRun, SCARCE, STEADY, wait_for};
use super::progress::{WaitProgress, wait_while_progressing};
use super::sabotage::Sabotage;
use super::steps::DrillStep::*;
use super::steps::EAST;
use anyhow::{Result, ensure};
use cluster::client::fetch_json;
use futures::future::try_join_all;
use load::buyer_client::{BuyerClient, JoinParameters, RequestPlaces, StartedPayment};
use reqwest::Method;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::time::Duration;
use uuid::Uuid;

const CONCERT: &str = "restored";
/// Buyers of each group: enough that two groups meet in some of the eight queue shards.
const GROUP: usize = 12;
/// File in the operator's folder that passes the [`OpenPayments`] from the fault to the repair.
const PAYMENTS_FILE: &str = "open-payments.json";
/// Faster polls would void a reservation.
const POLL_PAUSE: Duration = Duration::from_millis(600);
const EAST_REDIS: &[&str] = &["east-redis", "east-redis-replica"];
const EAST_NODES: &[&str] = &["east-node-1", "east-node-2"];

/// A buyer with a hold and its payment.
#[derive(Serialize, Deserialize)]
struct PayingBuyer {
    session: String,
    reservation: String,
    intent: String,
    client_secret: String,
}

impl PayingBuyer {
    async fn pay(&self, client: &BuyerClient) -> Result<()> {
        let (intent, client_secret) = (self.intent.clone(), self.client_secret.clone());
        let payment = StartedPayment { intent, client_secret };
        let is_paid = client.confirm(&payment, "pm_card_visa").await?;
        ensure!(is_paid, "the provider has refused {}", self.intent);
        Ok(())
    }
}

/// The buyers from before the restore.
#[derive(Serialize, Deserialize)]
struct OpenPayments {
    /// The backup has their holds. They pay in the lost time.
    in_backup: Vec<PayingBuyer>,
    /// The backup lacks their holds. They pay in the lost time.
    lost_and_paid: Vec<PayingBuyer>,
    /// The backup lacks their holds. They pay after the restore.
    lost_and_open: Vec<PayingBuyer>,
}

pub(super) fn drills() -> Vec<Drill> {
    let sabotage = Sabotage::SwitchOff {
        servers: "east-node",
        safeguards: "fencing.restore_repair,payments.hold_check",
        description: "accepted books get no new queue generation and no search for payments, and \
                      a payment is not compared with its hold",
    };
    let drill = Drill::new("restore-open-payments", sabotage)
        .breaks("east is cut off, and loses PostgreSQL and Redis while payments are open")
        .must_hold("east continues on its backup; each payment buys its own hold or is refunded")
        .preparation(&[
            CREATE_BACKUP_KEY,
            Operator("cargo ops concert create restored --tier A=3000@10.00EUR --hold 15m"),
        ])
        .fault(&[Call("lose payments", |run| Box::pin(run.lose_open_payments()))])
        .repair(&[
            Operator("cargo ops backup restore old/east-postgres.tar.age --key key --into data"),
            Operator("cargo ops backup restore old/east-redis.rdb.age --key key --into queue"),
            MoveToServer { folder: "data", server: "east-postgres" },
            MoveToServer { folder: "queue", server: "east-redis" },
            OnData(&["east-redis"], "mv queue/* ."),
            HealLinks,
            Start(EAST_POSTGRES),
            Start(EAST_REDIS),
            Start(EAST_NODES),
            Call("accept the books", |run| Box::pin(run.accept_east_books())),
            RepairAll,
            Call("follow the payments", |run| Box::pin(run.follow_open_payments())),
        ])
        .may_stop(catalogue::EAST)
        .shows("east is silent");
    vec![drill]
}

impl DrillRun<'_> {
    async fn lose_open_payments(&mut self) -> Result<()> {
        let in_backup = self.open_payments().await?;
        self.perform(&[
            Kill(&["east-haproxy"]),
            Cut { from: catalogue::EAST, to: ARBITERS },
            Cut { from: OTHER_REGIONS, to: catalogue::EAST },
        ])
        .await?;

        // PostgreSQL and Redis are copied one after the other, and agree only in a quiet region.
        let busy = "SELECT FROM concert c WHERE concert = $1 AND EXISTS (
            SELECT FROM reservation r WHERE r.concert_id = c.concert_id AND state = 'held'
            UNION ALL SELECT FROM queue_generation g
            WHERE g.concert_id = c.concert_id AND cursor_seq < tail_seq)";
        let sql = superuser_of(&self.cluster.description.regions[EAST]).await?;
        wait_for("the crowd has left east", async || {
            Ok(sql.query(busy, &[&STEADY]).await?.is_empty().then_some(()))
        })
        .await?;
        self.operate("cargo ops backup create old --recipients recipients --region east").await?;

        // This group has the first numbers after the backup, which new buyers could get again.
        let lost_and_open = self.open_payments().await?;
        let lost_and_paid = self.open_payments().await?;
        self.pay_without_webhooks(in_backup.iter().chain(&lost_and_paid)).await?;
        let payments =
            serde_json::to_vec(&OpenPayments { in_backup, lost_and_paid, lost_and_open })?;
        std::fs::write(self.cluster.operator_folder().join(PAYMENTS_FILE), payments)?;

        self.kill(&[EAST_NODES, EAST_POSTGRES, EAST_REDIS].concat()).await?;
        self.perform(&[
            OnData(EAST_POSTGRES, "rm -r data"),
            OnData(EAST_REDIS, "rm -r appendonlydir"),
        ])
        .await
    }

    async fn accept_east_books(&self) -> Result<()> {
        // Each node has noted other commit sequences in its state folder.
        for node in &self.nodes[EAST] {
            for concert in [STEADY, SCARCE, CONCERT] {
                let url = format!("{}/v1/concerts/{concert}/accept-books", node.admin_url);
                let request = self.http.post(url).json(&json!({"reason": "the disks are lost"}));
                fetch_json::<Value>(request.bearer_auth(&node.token)).await?;
            }
        }
        self.timeline.act("operator: accept-books for all concerts of east".to_owned());
        Ok(())
    }

    /// Lets new buyers get holds and the old ones pay, and counts the wrong results.
    async fn follow_open_payments(&mut self) -> Result<()> {
        let payments = std::fs::read(self.cluster.operator_folder().join(PAYMENTS_FILE))?;
        let OpenPayments { in_backup, lost_and_paid, lost_and_open } =
            serde_json::from_slice(&payments)?;
        let newcomers = self.open_payments().await?;
        self.pay_all(lost_and_open.iter()).await?;

        let lost = || lost_and_paid.iter().chain(&lost_and_open);
        let count_open = async || {
            tokio::time::sleep(POLL_PAUSE).await;
            let unsold = GROUP as u64 - self.count_sold(&in_backup).await?;
            anyhow::Ok([unsold, self.count_unrefunded(lost()).await?])
        };
        // The search reaches these payments after all newer ones of all regions.
        let sql = superuser_of(&self.cluster.description.regions[EAST]).await?;
        let followed = wait_while_progressing("each payment has tickets or a refund", async || {
            let search = sql.query_opt("SELECT position FROM restore_search", &[]).await?;
            let position: Option<String> = search.and_then(|row| row.get(0));
            Ok(match count_open().await? {
                [0, 0] => WaitProgress::Done(()),
                open => WaitProgress::At((position, open)),
            })
        });
        if let Err(error) = followed.await {
            self.timeline.act(format!("{error:#}"));
        }

        let ([unsold, unrefunded], wrongly_sold) = wait_for("east answers", async || {
            Ok(Some((count_open().await?, self.count_sold(&newcomers).await?)))
        })
        .await?;
        for (what, count) in [
            ("paid holds without tickets", unsold),
            ("payments of lost holds without a refund", unrefunded),
            ("buyers with tickets for another's money", wrongly_sold),
        ] {
            self.count_violations(what, count);
        }

        // The audit waits for all holds. Sold reservations refuse this.
        for buyer in in_backup.iter().chain(&newcomers) {
            wait_for("east answers a cancellation", async || {
                match self.east_node_client().cancel(&buyer.session, &buyer.reservation).await {
                    Err(error) if error.retryable() => Err(error.into()),
                    _ => Ok(Some(())),
                }
            })
            .await?;
        }
        Ok(())
    }

    fn east_node_client(&self) -> BuyerClient {
        let sandbox = self.cluster.description.sandbox.as_ref().map(|it| it.url.clone());
        let node = self.nodes[EAST][0].public_url.clone();
        BuyerClient::new(self.http.clone(), RequestPlaces::new(2 * GROUP), node, sandbox)
    }

    /// Lets a group of new buyers get holds in east and open their payments.
    async fn open_payments(&self) -> Result<Vec<PayingBuyer>> {
        let client = self.east_node_client();
        let buyers = try_join_all((0..GROUP).map(|_| open_payment(&client, CONCERT))).await?;
        self.timeline.act(format!("{GROUP} buyers have holds and open payments in east"));
        Ok(buyers)
    }

    async fn pay_all(&self, buyers: impl Iterator<Item = &PayingBuyer>) -> Result<()> {
        for buyer in buyers {
            buyer.pay(&self.east_node_client()).await?;
        }
        Ok(())
    }

    /// The provider never repeats the webhooks of the lost time, as if they had been acknowledged.
    async fn pay_without_webhooks(&self, buyers: impl Iterator<Item = &PayingBuyer>) -> Result<()> {
        self.put_provider_faults(&json!({"webhook_drop": 1.0})).await?;
        self.pay_all(buyers).await?;
        self.put_provider_faults(&json!({})).await?;
        self.timeline.act("buyers have paid, and their webhooks are lost".to_owned());
        Ok(())
    }

    async fn count_sold(&self, buyers: &[PayingBuyer]) -> Result<u64> {
        let client = self.east_node_client();
        let polls = buyers.iter().map(|buyer| client.poll(&buyer.session, &buyer.reservation));
        Ok(try_join_all(polls).await?.iter().filter(|it| it.status == "sold").count() as u64)
    }

    /// Asks the provider, not the books.
    async fn count_unrefunded(&self, buyers: impl Iterator<Item = &PayingBuyer>) -> Result<u64> {
        let request = self.control_sandbox(Method::GET, "refunds")?;
        let refunds: Vec<sandbox::payment_provider::ProviderRefund> = fetch_json(request).await?;
        Ok(buyers.filter(|buyer| refunds.iter().all(|it| it.intent != buyer.intent)).count() as u64)
    }
}

/// Takes a new buyer of one ticket as far as the provider's form.
async fn open_payment(client: &BuyerClient, concert: &str) -> Result<PayingBuyer> {
    let begun = wait_for("a session begins", async || Ok(Some(client.begin_session().await?)));
    let session = begun.await?.session;
    let join = JoinParameters {
        concert,
        request_id: Uuid::new_v4(),
        quantity: 1,
        tiers: vec!["A"],
        any_quantity: false,
    };
    let joined =
        wait_for("the region takes a join", async || Ok(Some(client.join(&session, &join).await?)));
    let reservation = joined.await?.0.reservation;

    let opened = wait_for("the buyer can pay", async || {
        tokio::time::sleep(POLL_PAUSE).await;
        Ok(Some(client.start_payment(&session, &reservation).await?))
    });
    let StartedPayment { intent, client_secret } = opened.await?;
    Ok(PayingBuyer { session, reservation, intent, client_secret })
}
