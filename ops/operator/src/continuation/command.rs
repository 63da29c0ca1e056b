//! The steps of the command: halt, restore copied tickets, fit the database into its rooms, issue
//! lost orders again, accept the books, and register the database.
//!
//! Invariant: the region sells nothing until the arbiters have accepted the last step, so the
//! command can begin again after any interruption.

use super::{later_payments, losses, paused_sales, seat_history};
use crate::confirmation::Confirmation;
use crate::ticket_copies::{admin_of, fetch_copies, import};
use crate::{CommandContext, CommandFailure, accept_books, lost_orders, output};
use anyhow::{Context as _, Result, bail, ensure};
use arbiter_api::continuation::{
    ContinuationStep, ContinueRequest, RegionRooms, RestoredDatabase, RestoredInvoices,
    RestoredTickets,
};
use arbiter_api::{CommandReply, ConcertQuery, RegionOverview, RegionsView};
use cluster::arbiter_client::ArbiterClient;
use cluster::client::{AdminAccess, AdminClient, ErrorAnswer};
use cluster::concert::fetch_orders;
use cluster::{ClusterFile, RegionAccess};
use quota_protocol::issuer::RegionState;
use quota_protocol::{DatabaseIdentity, Epoch, Incarnation, RegionId};
use region_api::RegionName;
use region_api::body::Checked as _;
use region_api::limits::{INVOICE_COPIES_PER_MESSAGE, TICKETS_PER_IMPORT_MAX};
use region_api::wire::invoice_copies::{InvoiceCopy, SeriesPosition};
use region_api::wire::{NodeStatus, SoldTicket, TicketChangesAnswer, TicketStatus};
use serde::de::DeserializeOwned;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};
use verify::lost_time::{self, LostTime, RestoredRegionFacts};
use verify::provider::ProviderApi;

const NODE_PATH: &str = "/v1/continuation";
/// Time for a node to become the coordinator, and to hear from the arbiters.
pub(super) const NODE_PATIENCE: Duration = Duration::from_mins(1);
pub(super) const POLL_PAUSE: Duration = Duration::from_millis(200);
/// Other regions may take tickets between the reading of the rooms and the registration.
const REGISTRATIONS_MAX: u32 = 5;

const RESUME_QUESTION: &str = "Resume the sales now? Otherwise they stay paused in all regions, \
                               and you can repeat lost changes first.";

/// Arguments of `ops region continue`.
#[derive(Debug, clap::Args)]
pub(crate) struct ContinueArgs {
    /// The region
    pub(crate) region: RegionId,
    /// How its former database was prevented from ever committing again: destroyed, overwritten, or
    /// storage or credentials revoked. Being unreachable is not enough
    #[arg(long, value_name = "TEXT")]
    fenced: String,
    /// Go on although the backup region's copies cannot be read. Tickets that only they have are
    /// lost and refunded
    #[arg(long)]
    accept_loss: bool,
    /// Pause all sales, in all regions, so that you can first repeat the changes that were lost
    #[arg(long)]
    keep_paused: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// One attempt, on a halted database.
struct ContinuationRun<'a> {
    arbiters: &'a ArbiterClient,
    /// The arbiters' route.
    path: String,
    node: AdminClient,
    identity: DatabaseIdentity,
    ends_holds: bool,
    restored: u64,
    voided: u64,
    /// The payments of the copies. Their orders are restored from these, or not at all.
    copied: BTreeSet<String>,
    /// The payments whose orders were issued again.
    issued: BTreeSet<String>,
}

pub(crate) async fn run(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    overview: &RegionOverview,
    args: ContinueArgs,
) -> Result<()> {
    let ContinueArgs { region, fenced, accept_loss, keep_paused, confirmation } = args;
    let begin = ContinuationStep::Begin { fenced: fenced.clone() };
    begin.check().map_err(|error| CommandFailure::Usage(error.to_string()))?;
    let cluster = ClusterFile::read(&context.home)?;
    let access = cluster.region(Some(&RegionName::new(region.as_str())?))?;
    let (node, path) = (AdminClient::of(access)?, format!("/v1/regions/{region}/continuation"));
    let database: RestoredDatabase = node.get(NODE_PATH).await?;
    let rooms: RegionRooms = arbiters.get(&path).await?;
    check_database(overview, &database, &rooms)?;
    let ends_holds = are_others_awaited(&cluster, arbiters, region).await?;

    let (backup, copies) = match fetch_copies(&cluster, overview).await {
        Ok(copies) => (overview.backup_region, copies),
        Err(error) if accept_loss => {
            output::note(format_args!("the copies of the tickets cannot be read: {error:#}"));
            Default::default()
        }
        Err(error) => bail!(CommandFailure::Check(format!(
            "nothing was done: the copies of the tickets cannot be read: {error:#}\nStart the \
             backup region, or add --accept-loss."
        ))),
    };
    let later = losses::compare(&database, &rooms, &copies);
    let concerts = fetch_orders(arbiters, ConcertQuery::default(), usize::MAX).await?;
    let lost = ask_provider(&cluster, access, overview, backup, &database).await;
    let have_survived = losses::have_arbiters_survived(overview.awaited, &later);
    let payments = match &lost {
        Ok(lost) => later_payments::describe(lost, &concerts, have_survived),
        Err(error) => vec![format!("Later payments and cancellations are UNKNOWN: {error:#}")],
    };
    let what = losses::describe(&database, &later, payments, backup.is_some(), &fenced);
    confirmation.ask(&what, region.as_str())?;

    let resumes = !keep_paused && confirmation.ask_yes_or_no(RESUME_QUESTION)?;
    let (mut payments, refunds) = lost.ok().map(|lost| (lost.payments, lost.mass_refunds)).unzip();
    let suspects = refunds.iter().filter(|_| !have_survived).flat_map(BTreeMap::keys);
    let suspects = BTreeSet::from_iter(suspects.map(|concert| concert.as_str()));
    let stays_paused = |concert: &str| !resumes || suspects.contains(concert);
    let paused = paused_sales::pause(arbiters, &concerts, stays_paused).await?;
    describe_paused(&paused).into_iter().for_each(output::note);
    let list = later_payments::write_list(&context.home, region, payments.as_deref())?;

    let identity = node.put(NODE_PATH, &begin).await?;
    let (restored, voided, copied, issued) = Default::default();
    let mut run = ContinuationRun {
        arbiters,
        path,
        node,
        identity,
        ends_holds,
        restored,
        voided,
        copied,
        issued,
    };
    let steps = async {
        if let Some(backup) = backup {
            run.restore_copies(&admin_of(&cluster, backup)?, overview).await?;
        }
        // This also waits for the concerts of the lost time, whose books must be accepted too.
        run.fit().await?;
        let epoch = run.reissue(&suspects).await?;
        if let Some(backup) = backup {
            run.restore_invoices(&admin_of(&cluster, backup)?, overview).await?;
        }
        accept_books::accept_all(access, "region continue").await?;
        paused_sales::wait_until_known(&run.node, &paused).await?;
        run.register(&fenced, rooms.incarnation, epoch).await?;
        run.wait_until_registered().await
    };
    steps.await.with_context(|| format!("{region} is still halted; repeat this command"))?;

    if let (Some(unread), None) = (overview.backup_region, backup) {
        output::note(format_args!(
            "repeat this command when {unread} answers: its copies of lost tickets still admit"
        ));
    }
    let ContinuationRun { restored, voided, issued, .. } = run;
    if let Some((file, payments)) = list.zip(payments.as_mut()) {
        later_payments::note_issued(&file, payments, &issued)?;
    }
    if context.json {
        return output::json(&json!({
            "region": region, "later_sales": later, "restored": restored, "voided": voided,
            "later_payments": payments, "paused": paused, "issued_again": issued.len(),
        }));
    }
    output::line(format_args!("Paid orders of the lost time issued again: {}", issued.len()));
    print_result(region, restored, voided, paused);
    Ok(())
}

fn print_result(region: RegionId, restored: u64, voided: u64, paused: BTreeSet<String>) {
    output::advice(format_args!(
        "✓ {region} continues. Tickets restored from copies: {restored}; void because their seat \
         or money was given away: {voided}. Make a new backup, and run `cargo ops verify` when the \
         lost payments have gone back"
    ));
    describe_paused(&paused).into_iter().for_each(output::advice);
}

fn describe_paused(paused: &BTreeSet<String>) -> Option<String> {
    let names = Vec::from_iter(paused.iter().map(String::as_str)).join(" ");
    (!paused.is_empty()).then(|| {
        format!("These sales are paused, each until `cargo ops concert resume NAME`: {names}")
    })
}

/// Reads the payments and refunds of the lost time. A failure does not stop the command, because
/// the region searches for them too, once the provider answers.
async fn ask_provider(
    cluster: &ClusterFile,
    access: &RegionAccess,
    overview: &RegionOverview,
    backup: Option<RegionId>,
    database: &RestoredDatabase,
) -> Result<LostTime> {
    let provider = ProviderApi::of(cluster)?.context("the profile names no payment provider")?;
    output::note("Asking the payment provider about the time after the backup.");
    let copies = match backup {
        Some(backup) => read_copies(&admin_of(cluster, backup)?, overview).await?,
        None => Vec::new(),
    };
    let region = RestoredRegionFacts {
        access: &AdminAccess::of(access)?,
        last_moved_at: database.last_moved_at,
        written_off_at: overview.written_off_at,
        copied: copies.into_iter().filter_map(|copy| copy.intent).collect(),
    };
    lost_time::read(&cluster.http()?, &provider, &region).await
}

fn check_database(
    overview: &RegionOverview,
    database: &RestoredDatabase,
    rooms: &RegionRooms,
) -> Result<(), CommandFailure> {
    let known = database.registration.incarnation;
    let why = if overview.state == RegionState::WrittenOff
        || overview.written_off_at >= Some(database.began_at)
    {
        "the region was written off after this database began, and its heir has the tickets".into()
    } else if database.registration.database.is_none() {
        "the database is empty; restore a backup, or write the region off".into()
    } else if known > rooms.incarnation {
        format!("the database knows later arbiters; restore them again with --above {known}")
    } else {
        return Ok(());
    };
    Err(CommandFailure::Check(format!("nothing was done: {why}")))
}

/// Whether restored arbiters wait for other regions. Fails unless these are halted, because they
/// may be selling tickets that this region gave back in the lost time.
async fn are_others_awaited(
    cluster: &ClusterFile,
    arbiters: &ArbiterClient,
    region: RegionId,
) -> Result<bool> {
    let mut others = arbiters.get::<RegionsView>("/v1/regions").await?.regions;
    others.retain(|other| other.awaited && other.region != region);
    for other in &others {
        let status = admin_of(cluster, other.region)?.get::<NodeStatus>("/v1/status").await;
        if status.ok().and_then(|status| status.arbiter?.halted).is_none() {
            bail!(CommandFailure::Check(format!(
                "nothing was done: the restored arbiters do not know the tickets of {} yet. Start \
                 its nodes or write it off, and repeat this command",
                other.region
            )));
        }
    }
    Ok(!others.is_empty())
}

/// Reads the copies of a region's tickets, by concert and in the order of their sale.
async fn read_copies(backup: &AdminClient, of: &RegionOverview) -> Result<Vec<SoldTicket>> {
    let (mut latest, mut after) = (BTreeMap::new(), Some((String::new(), 0)));
    while let Some((database, change)) = after {
        let path =
            format!("/v1/copied-regions/{}/tickets?database={database}&change={change}", of.region);
        let page: TicketChangesAnswer = backup.get(&path).await?;
        ensure!(!page.is_blocked, "an old transaction is open in the backup region's database");
        latest.extend(page.tickets.into_iter().map(|copy| (copy.ticket_id, copy)));
        after = page.more.then_some((page.position.database, page.position.change));
    }

    let mut copies: Vec<SoldTicket> = latest.into_values().collect();
    // An heir has the tickets from before a write-off. A refund without an id is that of a copy
    // which an earlier continuation has refused.
    copies.retain(|it| Some(it.issued_at) > of.written_off_at);
    copies.retain(|it| it.refunded == it.refund_id.is_some());
    copies.sort_by_cached_key(|it| (it.concert.clone(), it.issued_at, it.entry, it.number));
    Ok(copies)
}

/// Reads the copies of the documents after the `known` positions, in the order of their issue.
async fn read_invoices(
    backup: &AdminClient,
    of: &RegionOverview,
    known: &BTreeMap<String, i32>,
) -> Result<Vec<InvoiceCopy>> {
    let path = format!("/v1/copied-regions/{}/invoices", of.region);
    let last_known = |at: &SeriesPosition| known.get(&at.series).copied().unwrap_or(0);
    let (mut copies, mut after) = (Vec::<InvoiceCopy>::new(), SeriesPosition::default());
    loop {
        let page: Vec<InvoiceCopy> = backup.post(&path, &after).await?;
        let Some(InvoiceCopy { at, .. }) = page.last() else { break };
        after = SeriesPosition { position: at.position.max(last_known(at)), ..at.clone() };
        copies.extend(page.into_iter().filter(|it| it.at.position > last_known(&it.at)));
    }

    let mut series = Vec::from_iter(copies.chunk_by(|a, b| a.at.series == b.at.series));
    series.retain(|series| Some(series[0].document.issued_at) > of.written_off_at);
    series.sort_by_key(|series| series[0].document.issued_at);
    Ok(series.concat())
}

pub(super) fn has_status(error: &anyhow::Error, status: u16) -> bool {
    error.downcast_ref().is_some_and(|answer: &ErrorAnswer| answer.status == status)
}

impl ContinuationRun<'_> {
    /// Waits if the step's concert has not arrived from the arbiters.
    async fn take_step<T: DeserializeOwned>(&self, step: &ContinuationStep) -> Result<T> {
        let began = Instant::now();
        loop {
            match self.node.put(NODE_PATH, step).await {
                Err(error) if has_status(&error, 404) && began.elapsed() < NODE_PATIENCE => {}
                answer => return answer,
            }
            tokio::time::sleep(POLL_PAUSE).await;
        }
    }

    async fn restore_copies(&mut self, backup: &AdminClient, of: &RegionOverview) -> Result<()> {
        let mut batches: Vec<Vec<SoldTicket>> = Vec::new();
        for copy in seat_history::in_order_of_events(&read_copies(backup, of).await?) {
            self.copied.extend(copy.intent.clone());
            let has_room = |batch: &[SoldTicket]| {
                batch[0].concert == copy.concert
                    && (batch.len() < TICKETS_PER_IMPORT_MAX || copy.number > 1)
                    && batch.iter().all(|it| it.ticket_id != copy.ticket_id)
            };
            match batches.last_mut() {
                Some(batch) if has_room(batch) => batch.push(copy),
                _ => batches.push(vec![copy]),
            }
        }

        for tickets in batches {
            let (identity, concert) = (self.identity, tickets[0].concert.as_str().parse()?);
            let step = ContinuationStep::Restore { identity, concert, tickets };
            let RestoredTickets { added, mut refused } = self.take_step(&step).await?;
            refused.retain(|copy| !copy.refunded);
            for copy in &mut refused {
                output::note(format_args!("ticket {} of {concert} cannot be kept", copy.ticket_id));
                (copy.status, copy.refunded) = (TicketStatus::Void, true);
            }
            // These copies would admit while the region is away. A code without a valid signature
            // is refused here, and admits nowhere.
            for copy in refused.chunks(1) {
                match import(backup, copy).await {
                    Err(error) if !has_status(&error, 400) => return Err(error),
                    _ => self.voided += 1,
                }
            }
            self.restored += added;
        }
        Ok(())
    }

    /// Issues lost orders again, except those of concerts that may have been cancelled. Returns the
    /// region's epoch.
    async fn reissue(&mut self, suspects: &BTreeSet<&str>) -> Result<Epoch> {
        let mut payments = lost_orders::find_payments(&self.node).await;
        payments.retain(|it| !self.copied.contains(&it.intent) && !suspects.contains(&*it.concert));
        // Read after the search, which may take long.
        let rooms: RegionRooms = self.arbiters.get(&self.path).await?;
        let continuation = Some((self.identity, &rooms));
        self.issued = lost_orders::reissue(&self.node, payments, continuation).await?;
        Ok(rooms.epoch)
    }

    async fn restore_invoices(&self, backup: &AdminClient, of: &RegionOverview) -> Result<()> {
        let identity = self.identity;
        let step = |invoices| ContinuationStep::RestoreInvoices { identity, invoices };
        let known: RestoredInvoices = self.take_step(&step(Vec::new())).await?;
        let copies = read_invoices(backup, of, &known.last_positions).await?;
        for page in copies.chunks(INVOICE_COPIES_PER_MESSAGE) {
            let restored: RestoredInvoices = self.take_step(&step(page.to_vec())).await?;
            for number in restored.without_order {
                output::note(format_args!(
                    "{number} is kept, but fits no order. Unless its concert is archived, cancel \
                     it by hand"
                ));
            }
        }
        Ok(())
    }

    /// Fits the database into the present rooms, and returns these.
    async fn fit(&mut self) -> Result<RegionRooms> {
        let all: RegionRooms = self.arbiters.get(&self.path).await?;
        for (concert, rooms) in all.concerts.clone() {
            let Self { identity, ends_holds, .. } = *self;
            let step = ContinuationStep::Fit { identity, concert, rooms, ends_holds };
            self.voided += self.take_step::<u64>(&step).await?;
        }
        Ok(all)
    }

    /// All requests name the same epoch, so the arbiters accept at most one.
    async fn register(
        &mut self,
        fenced: &str,
        incarnation: Incarnation,
        epoch: Epoch,
    ) -> Result<()> {
        let mut attempts = 1;
        loop {
            let RestoredDatabase { mut registration, .. } = self.node.get(NODE_PATH).await?;
            ensure!(registration.identity == self.identity, "its database has changed meanwhile");
            (registration.incarnation, registration.epoch_as_read) = (incarnation, epoch);
            let request = ContinueRequest { fenced: fenced.to_owned(), registration };
            match self.arbiters.post::<CommandReply>(&self.path, &request).await {
                Err(error) if has_status(&error, 409) && attempts < REGISTRATIONS_MAX => {}
                reply => return reply.map(drop),
            }
            self.fit().await?;
            attempts += 1;
        }
    }

    async fn wait_until_registered(&self) -> Result<()> {
        let (began, identity) = (Instant::now(), Some(self.identity.to_string()));
        loop {
            let status: NodeStatus = self.node.get("/v1/status").await?;
            if status.arbiter.is_some_and(|it| it.registered && it.identity == identity)
                && status.concerts.iter().all(|concert| concert.halted.is_none())
            {
                return Ok(());
            }
            ensure!(began.elapsed() < NODE_PATIENCE, "its nodes have not heard from the arbiters");
            tokio::time::sleep(POLL_PAUSE).await;
        }
    }
}
