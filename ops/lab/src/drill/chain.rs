//! Several faults in one sale, for tests: the start of a cluster and the end of a sale cost more
//! than a fault.
//!
//! Each earlier fault is repaired and checked before the next one strikes. The report is that of
//! the last drill, and its checks of buyers, doors and books cover the whole sale.

use super::drill_run::{DrillRun, SCARCE};
use super::progress::{WaitProgress, wait_while_progressing};
use super::{books, shown_figures};
use anyhow::{Context as _, Result, ensure};

impl DrillRun<'_> {
    pub(super) async fn survive_earlier_faults(&mut self) -> Result<()> {
        let last = self.drill;
        for drill in &last.earlier {
            let name = &drill.claims.name;
            self.drill = drill;
            self.survive_fault().await.with_context(|| format!("the earlier drill {name}"))?;
            self.timeline.act(format!("{name} has passed"));
        }
        self.drill = last;
        Ok(())
    }

    async fn survive_fault(&mut self) -> Result<()> {
        let fault = self.break_and_repair().await?;
        self.broken_ms = None;
        let sold = self.sold_while_stopped.take().unwrap_or(0);
        ensure!(sold == 0, "{sold} sales while east must wait");

        self.audit_without_arrivals().await?;
        self.wait_for_recovery().await?;
        self.wait_for_queue().await?;

        if let Some(symptom) = &self.drill.claims.symptom {
            let events = self.timeline.events();
            let mut reports = events.iter().filter(|it| it.is_report && it.at_ms >= fault.begun_ms);
            ensure!(reports.any(|it| it.text.contains(symptom)), "no report of \"{symptom}\"");
        }
        Ok(())
    }

    /// The pause also keeps a slow machine from carrying a backlog into the next fault.
    async fn audit_without_arrivals(&self) -> Result<()> {
        self.steady.set_rate(0.0);
        wait_while_progressing("the steady buyers have left", async || {
            Ok(match self.steady.present() {
                0 => WaitProgress::Done(()),
                present => WaitProgress::At(present),
            })
        })
        .await?;

        let cluster = &self.cluster.description;
        let (books, tiers) = books::audit(cluster, &[]).await?;
        let counts = (books.lost, books.oversold, books.paid_for_nothing);
        ensure!(counts == (0, 0, 0) && books.problems.is_empty(), "wrong books: {books:#?}");
        // A later restart or restore could clear a wrong figure.
        let paused: &[&str] = if self.is_scarce_sale_open { &[] } else { &[SCARCE] };
        let wrong =
            shown_figures::find_differences(cluster, &self.nodes, &[], paused, tiers).await?;
        ensure!(wrong.is_empty(), "wrong figures: {wrong:#?}");

        self.steady.set_rate(self.full_rate());
        Ok(())
    }
}
