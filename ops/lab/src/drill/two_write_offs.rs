//! The drill `two-write-offs`: east is written off, and then south, which has inherited its
//! tickets.

use super::books::{count_sales, superuser_of};
use super::catalogue::{Drill, EAST_SERVERS};
use super::drill_run::{DrillRun, wait_for};
use super::sabotage::Sabotage;
use super::steps::DrillStep::{Call, Kill, Wait};
use super::steps::EAST;
use anyhow::Result;
use std::collections::HashSet;
use uuid::Uuid;

const WEST: usize = 1;
const SOUTH: usize = 2;
/// All servers of south but the standby of PostgreSQL, on which its sales are counted.
const SOUTH_SERVERS: &[&str] = &[
    "south-postgres",
    "south-redis",
    "south-redis-replica",
    "south-node-1",
    "south-node-2",
    "south-haproxy",
];

pub(super) fn drills() -> Vec<Drill> {
    let sabotage = Sabotage::SwitchOff {
        servers: "node",
        safeguards: "peers.inherited_tickets",
        description: "no region copies the tickets that another one has inherited",
    };
    let mut drill = Drill::new("two-write-offs", sabotage)
        .breaks("east is written off; then south, which has inherited its tickets, is lost too")
        .must_hold("west gets a new backup region, goes on selling, and ends with all tickets")
        .fault(&[
            Kill(&EAST_SERVERS[1..]),
            Wait { seconds: 10 },
            Call("write off east", |run| Box::pin(run.write_off_with_tickets(EAST, ""))),
            Call("wait for copies of west", |run| Box::pin(run.wait_for_copies_of_west())),
            Wait { seconds: 10 },
            Kill(SOUTH_SERVERS),
        ])
        .repair(&[
            // Without the option, the command would refuse after the sabotage, and hide its damage.
            Call("write off south", |run| {
                Box::pin(run.write_off_with_tickets(SOUTH, " --accept-loss"))
            }),
            Call("count lost tickets", |run| Box::pin(run.count_tickets_missing_in_west())),
        ])
        .with_dns()
        .writes_off("east")
        .may_stop(&["east", "south"])
        .shows("east is silent");
    drill.claims.written_off_next = Some("south".to_owned());
    vec![drill]
}

impl DrillRun<'_> {
    /// Imports only the region's own tickets, so that inherited ones survive only as copies.
    async fn write_off_with_tickets(&mut self, at: usize, options: &str) -> Result<()> {
        let region = &self.cluster.description.regions[at];
        let (name, export) = (region.region.as_str(), include_str!("../../../export-tickets.sql"));
        let own = format!("SELECT * FROM ({export}) t WHERE ticket::json ->> 'region' = $1");
        let rows = superuser_of(region).await?.query(&own, &[&name]).await?;
        let lines: Vec<&str> = rows.iter().map(|row| row.get("ticket")).collect();
        std::fs::write(self.cluster.operator_folder().join("tickets"), lines.join("\n"))?;

        let sales = count_sales(region).await?;
        let command = format!("cargo ops region write-off {name} --fenced killed --yes {sales}");
        self.operate(&format!("{command} --tickets tickets{options}")).await?;
        self.accept_loss(cluster::layout::REGIONS[at], self.killed_ms);
        Ok(())
    }

    async fn wait_for_copies_of_west(&mut self) -> Result<()> {
        let sold = self.read_ticket_ids(WEST, "ticket").await?;
        wait_for("south copies the tickets of west", async || {
            Ok(sold.is_subset(&self.read_ticket_ids(SOUTH, "ticket_copy").await?).then_some(()))
        })
        .await?;
        self.timeline.act(format!("south has copied the {} tickets of west", sold.len()));
        Ok(())
    }

    async fn count_tickets_missing_in_west(&mut self) -> Result<()> {
        let copied = self.read_ticket_ids(WEST, "ticket_copy").await?;
        for (at, name) in [(EAST, "east"), (SOUTH, "south")] {
            let sold = self.read_ticket_ids(at, "ticket").await?;
            let what = format!("missing in west, of the {} tickets of {name}", sold.len());
            self.count_violations(&what, sold.difference(&copied).count() as u64);
        }
        Ok(())
    }

    async fn read_ticket_ids(&self, at: usize, table: &str) -> Result<HashSet<Uuid>> {
        let sql = superuser_of(&self.cluster.description.regions[at]).await?;
        let rows = sql.query(&format!("SELECT ticket_id FROM {table}"), &[]).await?;
        Ok(rows.iter().map(|row| row.get(0)).collect())
    }
}
