//! The drill `clock-jump`: the clocks of a region's nodes and databases jump forwards and back.

use super::catalogue::{self, Drill};
use super::drill_run::{DrillRun, wait_for};
use super::sabotage::Sabotage;
use super::steps::DrillStep::{Call, ProveEastStopped};
use super::steps::EAST;
use super::timeline::fetch_nodes;
use crate::full_cluster::RunMode;
use anyhow::Result;
use nix::sys::signal::Signal;
use std::os::unix::fs::symlink;

const SERVERS: [&str; 4] = ["east-postgres", "east-redis", "east-node-1", "east-node-2"];
const ENVIRONMENT: &str =
    "LD_PRELOAD=$CONFIGURATION/clock.so CLOCK_OFFSET_FILE=$CONFIGURATION/clock";

pub(super) fn drill() -> Drill {
    Drill::new("clock-jump", Sabotage::LostSale)
        .breaks("the clocks of east's nodes and databases are four minutes ahead, then behind")
        .must_hold("east sells nothing and ends no hold; west and south sell; sessions stay valid")
        .preparation(&[Call("install clocks", |run| Box::pin(run.install_clocks()))])
        .fault(&[Call("set clocks ahead", |run| Box::pin(run.set_clocks_ahead(240)))])
        .probes(&[
            Call("set clocks behind", |run| Box::pin(run.set_clocks_ahead(-240))),
            ProveEastStopped,
        ])
        .repair(&[Call("correct clocks", |run| Box::pin(run.set_clocks_ahead(0)))])
        .may_stop(catalogue::EAST)
        .shows("east is not ready: clock")
}

impl DrillRun<'_> {
    /// Restarts the servers with clocks that can be set.
    async fn install_clocks(&mut self) -> Result<()> {
        let library = local::shifted_clock::build_library()?;
        // After SIGTERM, PostgreSQL would wait for its clients.
        self.cluster.end(&SERVERS, Signal::SIGINT).await?;
        for server in SERVERS {
            match self.options.mode {
                RunMode::Processes => {
                    symlink(&library, self.cluster.folder_of(server).join("clock.so"))?;
                }
                RunMode::Containers => {
                    self.cluster.write_for(server, "clock.so", std::fs::read(&library)?)?;
                }
            }
            self.cluster.write_for(server, "clock", "0")?;
            self.cluster.write_for(server, "environment", ENVIRONMENT)?;
        }
        self.cluster.start_missing().await.map(drop)
    }

    async fn set_clocks_ahead(&self, seconds: i64) -> Result<()> {
        for server in SERVERS {
            self.cluster.write_for(server, "clock", seconds.to_string())?;
        }
        self.timeline.act(format!("the clocks of east are {seconds} s ahead"));

        let direction = if seconds > 0 { "s ahead of" } else { "s behind" };
        let names_it = |text: &String| text.contains("PostgreSQL") && text.contains(direction);
        wait_for("both nodes of east have noticed the new time", async || {
            let nodes = fetch_nodes(&self.http, &self.nodes[EAST]).await;
            let noticed = nodes.iter().filter(|(_, status)| match seconds {
                0 => status.ready,
                _ => status.missing.iter().any(names_it),
            });
            Ok((noticed.count() == self.nodes[EAST].len()).then_some(()))
        })
        .await
    }
}
