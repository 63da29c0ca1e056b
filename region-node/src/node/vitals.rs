//! The vitals task: reports this node's health to the arbiters' leader, for the operators' console,
//! and answers operators' questions for orders, sold seats and pages of exports. Every node
//! runs one, and it owns its samples.
//!
//! The leader's answers also name the revoked certificates.
//!
//! The task goes on while the database or Redis is away. Searches are never logged.

use super::draw_vitals::DrawReadings;
use crate::app::AppState;
use crate::config::NodeRole;
use crate::limits::{
    EXPORT_QUERY_TIMEOUT, PROVIDER_CHECK_INTERVAL, PROVIDER_FAILURES_MIN, VITALS_GAP_MIN,
    VITALS_QUERY_TIMEOUT, VITALS_RATE_PERIOD, VITALS_RETRY_PAUSE, VITALS_SLOW_INTERVAL,
};
use crate::operators::deletion::find_usage;
use crate::operators::export;
use arbiter_api::copied_sales::{CopiesAnswer, CopiesQuestion};
use arbiter_api::deletion::{DeletionAnswer, DeletionQuestion};
use arbiter_api::export::{ExportAnswer, ExportQuestion};
use arbiter_api::limits::{PAYING_COUNTED_MAX, REPORTED_QUEUES_MAX};
use arbiter_api::order_search::{OrderAnswer, OrderQuestion};
use arbiter_api::taken_seats::{SeatAnswer, SeatQuestion};
use arbiter_api::vitals::{
    ClockOffset, FontCoverage, NodeCapacity, NodeVitals, ProviderCallResult, ProviderVitals,
    QueueVitals, RegionFault, VitalsBody, VitalsReply,
};
use common::config::ServerConfig as _;
use documents::pdf_fonts::missing_characters;
use documents::sale_terms::owes_withdrawal_notice;
use inventory::quota::arbiter_client::ArbiterClientConfig;
use inventory::quota::{ArbiterClient, ArbiterClientError};
use orders::history::{console, order_history};
use orders::provider::provider_watch::ProviderCallCounts;
use orders::tickets::sql::inherited_tickets;
use region_api::wire::OrderHistory;
use region_api::{ReservationId, Timestamp};
use std::cmp::Reverse;
use std::collections::{BTreeMap, VecDeque};
use std::str::FromStr;
use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};
use store::db::DbError;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

/// Counters of this node at one moment.
#[derive(Clone, Copy)]
struct CounterSample {
    at: Instant,
    refused_joins: u64,
    provider: ProviderCallCounts,
}

/// A reading of another machine's clock.
#[derive(Clone, Copy)]
struct ClockReading {
    /// When this node asked.
    asked: Instant,
    /// The other clock's time when the question arrived.
    time_ms: u64,
    /// Time of question and answer on their way.
    round_trip: Duration,
}

struct VitalsTask<'a> {
    app: &'a AppState,
    client: ArbiterClient,
    node: String,
    /// Oldest first.
    samples: VecDeque<CounterSample>,
    leader_clock: Option<ClockReading>,
    /// When the certificates were read, and the first end among them.
    certificates: Option<(Instant, Option<Timestamp>)>,
    answers: Vec<OrderAnswer>,
    export: Option<ExportAnswer>,
    seats: Option<SeatAnswer>,
    deletion: Option<DeletionAnswer>,
    copies: Option<CopiesAnswer>,
    /// A check of the provider that is under way.
    provider_check: JoinSet<()>,
    fonts: FontCoverage,
    /// A search in the fonts that is under way.
    font_check: JoinSet<FontCoverage>,
    draws: DrawReadings,
    /// The latest count of the holds, and when it began.
    paying: Option<(Instant, u32)>,
}

/// Runs until shutdown.
pub(crate) async fn report_vitals(app: Arc<AppState>, config: ArbiterClientConfig) {
    let work = async {
        loop {
            let Err(error) = VitalsTask::run(&app, &config).await;
            // The sync task warns of the same problems.
            tracing::debug!(%error, "quota.vitals_failed");
            sleep(VITALS_SLOW_INTERVAL).await;
        }
    };
    app.shutdown.run_until_cancelled(work).await;
}

impl<'a> VitalsTask<'a> {
    /// Ends only if the certificates cannot be read.
    async fn run(app: &'a AppState, config: &ArbiterClientConfig) -> Result<!, ArbiterClientError> {
        let mut task = Self {
            app,
            client: ArbiterClient::open(config.clone(), app.config.region.clone())?,
            node: node_name(app),
            samples: VecDeque::new(),
            leader_clock: None,
            certificates: None,
            answers: Vec::new(),
            export: None,
            seats: None,
            deletion: None,
            copies: None,
            provider_check: JoinSet::new(),
            fonts: FontCoverage::default(),
            font_check: JoinSet::new(),
            draws: DrawReadings::new(&app.config.beacon),
            paying: None,
        };
        loop {
            let exchanged = task.exchange().await;
            if let Err(error) = &exchanged {
                tracing::debug!(%error, "quota.vitals_failed");
            }
            sleep(if exchanged.is_ok() { VITALS_GAP_MIN } else { VITALS_RETRY_PAUSE }).await;
        }
    }

    async fn exchange(&mut self) -> Result<(), ArbiterClientError> {
        self.client.refresh();
        let vitals = self.measure().await;
        let answers = std::mem::take(&mut self.answers);
        let body = VitalsBody {
            vitals,
            answers,
            export: self.export.take(),
            seats: self.seats.take(),
            deletion: self.deletion.take(),
            copies: self.copies.take(),
        };
        self.leader_clock = None;
        let asked = Instant::now();
        let VitalsReply {
            received_at,
            waited_ms,
            check_provider,
            check_beacon,
            characters_to_print,
            questions,
            export,
            seats,
            deletion,
            copies,
            revoked_keys,
        } = self.client.send_vitals(&body).await?;
        let round_trip = asked.elapsed().saturating_sub(Duration::from_millis(waited_ms));
        self.leader_clock = Some(ClockReading { asked, time_ms: received_at.ms(), round_trip });
        if let Some(tls) = &self.app.peer_tls {
            tls.revoke(&revoked_keys);
        }
        if check_provider {
            self.check_provider();
        }
        if check_beacon {
            self.draws.check_beacon(&self.app.config.beacon);
        }
        self.check_fonts(characters_to_print);
        // Without an answer, the operator reads that this region gave none.
        for OrderQuestion { id, text } in questions {
            match timeout(VITALS_QUERY_TIMEOUT, find_orders(self.app, &text)).await {
                Ok(Ok(orders)) => self.answers.push(OrderAnswer { id, orders }),
                Ok(Err(_)) | Err(_) => tracing::warn!("quota.order_search_failed"),
            }
        }
        if let Some(SeatQuestion { id, concert }) = seats {
            let taken = console::find_taken_seats(&self.app.db, concert.as_str());
            match timeout(VITALS_QUERY_TIMEOUT, taken).await {
                Ok(Ok(taken)) => self.seats = Some(SeatAnswer { id, taken }),
                Ok(Err(_)) | Err(_) => tracing::warn!(%concert, "quota.taken_seats_unread"),
            }
        }
        if let Some(DeletionQuestion { id, concert }) = deletion {
            match timeout(VITALS_QUERY_TIMEOUT, find_usage(self.app, concert.as_str())).await {
                Ok(Ok(usage)) => self.deletion = Some(DeletionAnswer { id, usage }),
                Ok(Err(_)) | Err(_) => tracing::warn!(%concert, "quota.concert_usage_unread"),
            }
        }
        if let Some(question) = copies {
            self.copies = count_copies(self.app, question).await;
        }
        if let Some(question) = export {
            self.export = answer_export(self.app, question).await;
        }
        Ok(())
    }

    /// Calls the provider in the background, unless there was a call lately.
    fn check_provider(&mut self) {
        while self.provider_check.try_join_next().is_some() {}
        let last = self.app.payments.provider().watch.counts().last;
        let is_due = last.is_none_or(|call| call.at.elapsed() > PROVIDER_CHECK_INTERVAL);
        if is_due && self.provider_check.is_empty() {
            let payments = self.app.payments.clone();
            // The provider's watch notes the result.
            let list = async move { drop(payments.provider().list_payments(0..=1, None).await) };
            self.provider_check.spawn(list);
        }
    }

    /// Looks up characters in the background, unless they are those of the last time.
    fn check_fonts(&mut self, checked: String) {
        if let Some(Ok(fonts)) = self.font_check.try_join_next() {
            self.fonts = fonts;
        }
        if checked != self.fonts.checked && self.font_check.is_empty() {
            let look_up = move || FontCoverage { missing: missing_characters(&checked), checked };
            self.font_check.spawn_blocking(look_up);
        }
    }

    async fn measure(&mut self) -> NodeVitals {
        let app = self.app;
        self.draws.refresh(app);
        let (before, now) = self.take_sample();
        let seconds = (now.at - before.at).as_secs_f32().max(1.0);
        let calls = now.provider.calls - before.provider.calls;
        let failed = now.provider.failed - before.provider.failed;
        let has_halted_concert =
            app.catalog.views().values().any(|view| view.parts().snapshot.halted.is_some());
        let faults = [
            (RegionFault::Postgres, app.outage_watch.is_database_lost()),
            (RegionFault::Redis, !app.queue.health().ready && !app.queue.has_unsafe_setting()),
            (RegionFault::RegionHalted, app.services.arbiter_lease.halted_text().is_some()),
            (RegionFault::ConcertHalted, has_halted_concert),
            (RegionFault::Provider, failed >= PROVIDER_FAILURES_MIN && failed * 2 > calls),
        ];
        let (clock, paying) = tokio::join!(self.compare_clocks(), count_paying(app, self.paying));
        self.paying = paying;
        NodeVitals {
            definition_format: Some(region_api::wire::ConcertDefinition::FORMAT_VERSION),
            names_seller: app.invoice_seller().is_some(),
            lacks_vat_id: app.seller().vat_id.is_none(),
            shop_keys: Some(app.shop.keys()),
            owes_withdrawal_notice: owes_withdrawal_notice(app.seller().country.as_deref()),
            sends_mails: app.mailer.is_some(),
            mails_per_s: app.config.mail.as_ref().and_then(|mail| mail.mails_per_s()),
            checks_humans: app.human_check.is_some(),
            node: self.node.clone(),
            faults: faults.iter().filter(|(_, is_so)| *is_so).map(|(fault, _)| *fault).collect(),
            settings: app.services.setting_findings(),
            findings: app.findings(),
            queues: longest_queues(app),
            last_hold_ends: last_hold_ends(app),
            paying: paying.map(|(_, holds)| holds),
            refused_per_s: (now.refused_joins - before.refused_joins) as f32 / seconds,
            provider: ProviderVitals {
                is_absent: app.payments.provider().is_absent(),
                is_live: app.payments.provider().is_live(),
                calls_per_s: calls as f32 / seconds,
                failed_per_s: failed as f32 / seconds,
                waiting_calls: waiting_calls(app),
                refund_days: app.config.payments.refund_days(),
                last_call: now.provider.last.map(|call| ProviderCallResult {
                    age_ms: call.at.elapsed().as_millis() as u64,
                    took_ms: call.took.as_millis() as u64,
                    succeeded: call.succeeded,
                }),
            },
            fonts: self.fonts.clone(),
            clock,
            certificate_expires_at: self.certificate_end(),
            capacity: Some(capacity(app)),
            draws: self.draws.draws(),
            draws_done_before: self.draws.done_before(),
            beacon: Some(self.draws.beacon()),
        }
    }

    /// The counters at the beginning of the period of rates, and now.
    fn take_sample(&mut self) -> (CounterSample, CounterSample) {
        let now = CounterSample {
            at: Instant::now(),
            refused_joins: self.app.refused_joins.load(Ordering::Relaxed),
            provider: self.app.payments.provider().watch.counts(),
        };
        self.samples.push_back(now);
        while self.samples.get(1).is_some_and(|next| now.at - next.at >= VITALS_RATE_PERIOD) {
            self.samples.pop_front();
        }
        (self.samples.front().copied().unwrap_or(now), now)
    }

    async fn compare_clocks(&self) -> Option<ClockOffset> {
        let (leader, asked) = (self.leader_clock?, Instant::now());
        let time_ms = timeout(VITALS_QUERY_TIMEOUT, console::read_clock(&self.app.db)).await;
        let time_ms = time_ms.ok()?.ok()?;
        Some(ClockReading { asked, time_ms, round_trip: asked.elapsed() }.ahead_of(&leader))
    }

    fn certificate_end(&mut self) -> Option<Timestamp> {
        if self.certificates.is_none_or(|(read_at, _)| read_at.elapsed() > VITALS_SLOW_INTERVAL) {
            // A few kilobytes: a blocking read is acceptable.
            let files = self.app.config.certificate_files();
            let ends = files.iter().filter_map(|file| common::certificates::first_end(file));
            let end = ends.min().map(|end| Timestamp::from_datetime(end.into()));
            self.certificates = Some((Instant::now(), end));
        }
        self.certificates.and_then(|(_, end)| end)
    }
}

impl ClockReading {
    /// Compares this clock with one that was read earlier. Each was read in the middle of its round
    /// trip, give or take half of it.
    fn ahead_of(&self, earlier: &Self) -> ClockOffset {
        let middle = |reading: &Self| reading.asked + reading.round_trip / 2;
        let passed_ms = middle(self).duration_since(middle(earlier)).as_millis() as i64;
        ClockOffset {
            ahead_ms: self.time_ms as i64 - earlier.time_ms as i64 - passed_ms,
            error_ms: ((self.round_trip + earlier.round_trip) / 2).as_millis() as u64 + 1,
        }
    }
}

/// The address for operators, with the host's name if the node listens on all addresses.
fn node_name(app: &AppState) -> String {
    let address = app.config.admin.listen;
    match std::fs::read_to_string("/proc/sys/kernel/hostname") {
        Ok(host) if address.ip().is_unspecified() => format!("{}:{}", host.trim(), address.port()),
        _ => address.to_string(),
    }
}

fn capacity(app: &AppState) -> NodeCapacity {
    // Read once, like the runtime does, because it opens several files of the cgroup.
    static AVAILABLE: OnceLock<usize> = OnceLock::new();
    let read = || std::thread::available_parallelism().map_or(1, usize::from);
    let available = *AVAILABLE.get_or_init(read);
    let processors = app.config.worker_threads.unwrap_or(available).min(available);
    let redis_shards = app.queue.health().servers.iter().filter(|server| server.up).count();
    NodeCapacity {
        takes_joins: app.config.has_role(NodeRole::Intake),
        processors: to_u32(processors as u64),
        redis_shards: to_u32(redis_shards as u64),
        queue_shards: app.config.intake.shards,
    }
}

fn to_u32(number: u64) -> u32 {
    u32::try_from(number).unwrap_or(u32::MAX)
}

/// From the catalog, without a query.
fn longest_queues(app: &AppState) -> Vec<QueueVitals> {
    let views = app.catalog.views();
    let queues = views.iter().filter(|(_, view)| view.waiting() > 0).filter_map(|(name, view)| {
        Some(QueueVitals {
            concert: name.as_str().parse().ok()?,
            waiting: to_u32(view.waiting()),
            typical_wait_ms: view.wait_ms(view.waiting().div_ceil(2)).map(to_u32),
        })
    });
    let mut queues: Vec<QueueVitals> = queues.collect();
    queues.sort_by_key(|queue| Reverse(queue.waiting));
    queues.truncate(REPORTED_QUEUES_MAX);
    queues
}

fn last_hold_ends<Id: FromStr + Ord>(app: &AppState) -> BTreeMap<Id, Timestamp> {
    let views = app.catalog.views();
    let ends = views.iter().filter_map(|(name, view)| {
        let end = view.last_hold_end()?;
        Some((name.as_str().parse().ok()?, end))
    });
    ends.take(REPORTED_QUEUES_MAX).collect()
}

/// The calls of the whole region, so only the coordinator reports them.
fn waiting_calls(app: &AppState) -> u32 {
    match app.allocator.is_coordinator() {
        true => to_u32(app.services.payment_pace.waiting_calls()),
        false => 0,
    }
}

/// The `last` count stays valid while the region is idle.
async fn count_paying(app: &AppState, last: Option<(Instant, u32)>) -> Option<(Instant, u32)> {
    if !app.allocator.is_coordinator() {
        return None;
    }
    if app.db.idle().is_idle_since(last.map(|(at, _)| at)) {
        return last;
    }
    let (at, count) = (Instant::now(), console::count_holds(&app.db, PAYING_COUNTED_MAX));
    Some((at, to_u32(timeout(VITALS_QUERY_TIMEOUT, count).await.ok()?.ok()?)))
}

/// `None` if the database is too slow; the leader then asks again.
async fn answer_export(app: &AppState, question: ExportQuestion) -> Option<ExportAnswer> {
    let ExportQuestion { id, operator, concert, query } = question;
    let page = timeout(EXPORT_QUERY_TIMEOUT, export::load_page(app, &concert, &query, &operator));
    let page = page.await.inspect_err(|_| tracing::warn!(%concert, "export.page_late")).ok()?;
    Some(ExportAnswer { id, page: page.map_err(|refusal| refusal.detail().to_owned()) })
}

/// `None` if the database fails or is too slow; the leader then refuses the write-off.
async fn count_copies(app: &AppState, question: CopiesQuestion) -> Option<CopiesAnswer> {
    let CopiesQuestion { id, region } = question;
    let count = inherited_tickets::count(&app.db, &region, app.backups.written_off_at(&region));
    let Ok(Ok(copied)) = timeout(EXPORT_QUERY_TIMEOUT, count).await else {
        tracing::warn!(%region, "quota.copies_uncounted");
        return None;
    };
    Some(CopiesAnswer { id, copied })
}

async fn find_orders(app: &AppState, text: &str) -> Result<Vec<OrderHistory>, DbError> {
    // Buyers often send the address of their page, or the link of a mail.
    let id = region_api::order_link::find_reservation_id(text);
    let ids = match ReservationId::parse(&id, &app.keys.load()) {
        Ok(id) if id.region == app.config.region => vec![id],
        _ => console::find_reservations(&app.db, &app.config.region, text).await?,
    };
    let mut orders = Vec::new();
    for id in &ids {
        orders.extend(order_history::load(&app.db, id).await?);
    }
    Ok(orders)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_on_the_way_and_between_two_readings_is_no_offset() {
        let (start, ms) = (Instant::now(), Duration::from_millis);
        let leader = ClockReading { asked: start, time_ms: 50_100, round_trip: ms(200) };
        let database =
            |time_ms| ClockReading { asked: start + ms(2_200), time_ms, round_trip: ms(4) };
        assert_eq!(database(52_202).ahead_of(&leader), ClockOffset { ahead_ms: 0, error_ms: 103 });
        assert_eq!(database(51_862).ahead_of(&leader).ahead_ms, -340);
    }
}
