//! A crowd of browsers, which keep their state between the parts of a measurement.

use super::browser::{BrowserSettings, SimulatedBrowser, VisitStep};
use super::client::{BrowserClient, VisitCounts, build_tls_config};
use crate::opening::choose_by_weight;
use crate::opening_client::source_address;
use anyhow::{Context as _, Result, ensure};
use common::open_files::raise_open_files_limit;
use futures::future::BoxFuture;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

/// Browsers of all crowds so far. Each takes the next address.
static BROWSERS: AtomicU64 = AtomicU64::new(0);

/// A crowd of buyers with new browsers.
#[derive(Debug, Clone)]
pub struct VisitPlan {
    /// Concert name.
    pub concert: String,
    /// Tier that all buyers ask for.
    pub tier: String,
    /// Servers on IPv4 loopback addresses, each with its weight.
    pub targets: Vec<(SocketAddr, u32)>,
    /// Authority of the servers' certificates.
    pub authority_file: PathBuf,
    /// Number of buyers.
    pub buyers: u64,
    /// Divisor of the pauses between polls.
    pub speed: u32,
}

/// The browsers of a plan. Their connections close with this value.
pub struct VisitCrowd {
    settings: BrowserSettings,
    browsers: Vec<SimulatedBrowser>,
}

impl VisitCrowd {
    /// Creates the browsers, which send nothing yet.
    pub fn new(plan: VisitPlan) -> Result<Self> {
        let VisitPlan { concert, tier, targets, authority_file, buyers, speed } = plan;
        ensure!(!targets.is_empty(), "a crowd needs a server");
        ensure!(speed > 0, "the speed must be at least 1");
        raise_open_files_limit().context("raising the limit on open files")?;

        let tls = build_tls_config(&authority_file)?;
        let browsers = (0..buyers).map(|number| {
            let source = source_address(BROWSERS.fetch_add(1, Relaxed));
            let (server, _) = targets[choose_by_weight(&targets, number)];
            SimulatedBrowser::new(BrowserClient::new(source, server, tls.clone()))
        });
        let settings = BrowserSettings { concert, tier, speed, random: rand::random::<f64> };
        Ok(Self { settings, browsers: browsers.collect() })
    }

    /// Replaces the scripts' `Math.random`, for pauses that can be repeated.
    pub fn set_random(&mut self, random: fn() -> f64) {
        self.settings.random = random;
    }

    /// Lets each buyer take the steps, and returns the counts of this run. The buyers begin evenly
    /// during `over`. The failure of one ends the whole crowd.
    pub fn run(
        &mut self,
        steps: &[VisitStep],
        over: Duration,
    ) -> BoxFuture<'_, Result<VisitCounts>> {
        let (steps, settings) = (Arc::<[VisitStep]>::from(steps), Arc::new(self.settings.clone()));
        Box::pin(async move {
            let (began, buyers) = (Instant::now(), self.browsers.len() as f64);
            let mut running = JoinSet::new();
            for (number, mut browser) in std::mem::take(&mut self.browsers).into_iter().enumerate()
            {
                let (steps, settings) = (steps.clone(), settings.clone());
                running.spawn(async move {
                    sleep_until(began + over.mul_f64(number as f64 / buyers)).await;
                    let counts = browser.take_steps(&steps, &settings).await?;
                    anyhow::Ok((browser, counts))
                });
            }

            let mut total = VisitCounts::default();
            while let Some(ended) = running.join_next().await {
                let (browser, counts) = ended.context("a buyer panicked")??;
                self.browsers.push(browser);
                total += counts;
            }
            Ok(total)
        })
    }
}
