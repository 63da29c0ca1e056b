//! The findings of a node for its status and its vitals, and the task that measures them.
//!
//! Reading them needs no server. A query without an answer leaves its finding as it is, because an
//! alert must not end with the means to see its fault.

use arbiter_api::server_findings::{CertificateReserve, judge_disk};
use common::disks::DiskSpace;
use inventory::catalog::concert_view::ConcertView;
use orders::payments::refunds::sql::open_refunds;
use parking_lot::Mutex;
use region_api::wire::{ConcertState, ServerFinding, ServerFindingKind as Kind};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};
use store::db::full_disk;
use tokio::time::{sleep, timeout};

use super::AppState;
use super::unpaid_holds::{EndedHolds, HoldHistory};
use crate::limits::{FINDINGS_INTERVAL, FOUND_CONCERTS_MAX, MAIL_FAULT_MIN, PROVIDER_FAILURES_MIN};

/// The latest results of the task.
#[derive(Default)]
pub(crate) struct MeasuredFindings(Mutex<BTreeMap<Kind, Vec<ServerFinding>>>);

impl MeasuredFindings {
    pub(crate) fn is_database_full(&self) -> bool {
        self.0.lock().get(&Kind::DatabaseFull).is_some_and(|found| !found.is_empty())
    }

    fn replace(&self, kind: Kind, found: impl IntoIterator<Item = ServerFinding>) {
        let found = Vec::from_iter(found);
        let before = self.0.lock().insert(kind, found.clone()).unwrap_or_default();
        if let (Some(ServerFinding { cause, .. }), true) = (found.first(), before.is_empty()) {
            tracing::warn!(?kind, cause, "node.finding_began");
        }
    }

    fn replace_urgent(&self, kind: Kind, cause: Option<String>) {
        self.replace(kind, cause.map(|cause| urgent(kind, cause)));
    }
}

fn urgent(kind: Kind, cause: String) -> ServerFinding {
    ServerFinding { kind, is_urgent: true, cause }
}

impl AppState {
    /// The faults of this node and of the servers that it uses.
    pub(crate) fn findings(&self) -> Vec<ServerFinding> {
        let mut found = Vec::from_iter(self.measured.0.lock().values().flatten().cloned());
        found.extend(self.db.clock().fault().map(|cause| urgent(Kind::Clock, cause)));
        if self.config.accepted_risks.unchecked_clock {
            let cause = "accepted_risks.unchecked_clock is set".to_owned();
            found.push(ServerFinding { kind: Kind::Clock, is_urgent: false, cause });
        }
        let mail = self.mailer.as_ref().and_then(|mailer| mailer.server_fault());
        let mail = mail.filter(|fault| fault.lasted >= MAIL_FAULT_MIN);
        found.extend(mail.map(|fault| urgent(Kind::Mail, fault.answer)));
        found
    }
}

/// Measures until shutdown.
pub(crate) async fn run(app: Arc<AppState>) {
    let rounds = async {
        let mut holds = BTreeMap::new();
        loop {
            let before = app.payments.provider().watch.counts();
            measure_machine(&app);
            measure_holds(&app, &mut holds);
            measure_human_check(&app).await;
            // Other tasks report a database that is away.
            let _ = timeout(FINDINGS_INTERVAL, measure_database(&app)).await;
            sleep(app.db.idle().align(FINDINGS_INTERVAL)).await;

            // Other regions have this fault in their vitals.
            let now = app.payments.provider().watch.counts();
            let (calls, failed) = (now.calls - before.calls, now.failed - before.failed);
            let fails = failed >= PROVIDER_FAILURES_MIN && failed * 2 > calls;
            let cause = (fails && app.config.arbiter.is_none())
                .then(|| format!("{failed} of the last {calls} calls have failed"));
            app.measured.replace_urgent(Kind::Provider, cause);
        }
    };
    app.shutdown.run_until_cancelled(rounds).await;
}

fn measure_machine(app: &AppState) {
    let folders = std::iter::once(&app.config.state_dir).chain(&app.config.disks.folders);
    let disks = folders.filter_map(|folder| DiskSpace::measure(folder));
    app.measured.replace(Kind::Disk, disks.filter_map(|it| judge_disk(it.free_ratio, it.text)));

    let shop = app.config.public.tls.as_ref().map(|tls| tls.certificate_file.as_path());
    let judge = |(name, remaining_s): (String, i64)| match shop == Some(Path::new(&name)) {
        true => CertificateReserve::PUBLIC.judge(&name, remaining_s),
        false => CertificateReserve::INTERNAL.judge(&name, remaining_s),
    };
    let certificates = common::certificates::expiring().into_iter().filter_map(judge);
    app.measured.replace(Kind::Certificate, certificates);
}

/// Reports a sale only while buyers wait in it: otherwise unpaid holds keep nobody from a ticket.
fn measure_holds(app: &AppState, histories: &mut BTreeMap<i32, HoldHistory>) {
    let (mut earlier, mut found) = (std::mem::take(histories), Vec::new());
    for (name, view) in app.catalog.views().iter() {
        if view.is_gate() || view.state(app.catalog.now_ms()) != ConcertState::Open {
            continue;
        }
        let stock = &view.parts().snapshot.stock;
        let unpaid = stock.iter().map(|tier| tier.released.saturating_sub(tier.gave_way)).sum();
        let paid = stock.iter().map(|tier| tier.sold + tier.sales_to_roll_up).sum();
        let total = EndedHolds { unpaid, paid };
        let opened_ms = view.parts().concert.definition.sale_opens_at.ms();
        let open_for = Duration::from_millis(app.catalog.now_ms().saturating_sub(opened_ms));
        let known = earlier.remove(&view.concert_id());
        let mut history = known.unwrap_or_else(|| HoldHistory::begin(open_for, total));
        let figures = history.judge(Instant::now(), total);
        histories.insert(view.concert_id(), history);

        if let Some(figures) = figures.filter(|_| view.waiting() > 0) {
            let cause = format!("{name}: {figures}");
            found.push(ServerFinding { kind: Kind::UnpaidHolds, is_urgent: false, cause });
        }
    }
    app.measured.replace(Kind::UnpaidHolds, found.into_iter().take(FOUND_CONCERTS_MAX));
}

/// Calls the provider only while a concert needs it.
async fn measure_human_check(app: &AppState) {
    let needs_check = |view: &ConcertView| {
        let (definition, state) =
            (&view.parts().concert.definition, view.state(app.catalog.now_ms()));
        let is_over = matches!(state, ConcertState::Closed | ConcertState::Cancelled);
        definition.human_check && !definition.draft && !is_over
    };
    let mut names = Vec::new();
    for (name, view) in app.catalog.views().iter() {
        names.extend(needs_check(view).then(|| name.to_string()));
    }
    let fault = match &app.human_check {
        _ if names.is_empty() => None,
        Some(client) => client.find_fault().await,
        None => Some("a node has no [human_check]".to_owned()),
    };
    let named =
        |name: &String| Some(urgent(Kind::HumanCheck, format!("{name}: {}", fault.as_ref()?)));
    app.measured.replace(Kind::HumanCheck, names.iter().take(FOUND_CONCERTS_MAX).filter_map(named));
}

async fn measure_database(app: &AppState) {
    if let Ok(error) = full_disk::check(&app.db).await {
        app.measured.replace_urgent(Kind::DatabaseFull, error);
    }
    if let Ok(failed) = open_refunds::count_failed(&app.db).await {
        let region = &app.config.region;
        let cause = (failed > 0).then(|| format!("the provider has not paid {failed} in {region}"));
        app.measured.replace_urgent(Kind::Refunds, cause);
    }
}
