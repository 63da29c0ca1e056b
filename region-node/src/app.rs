//! State shared by all requests: configuration, keys, connections and caches.
//!
//! Created once by [`crate::node::run`]. Handlers hold it in an `Arc` and change only counters and
//! caches.

mod client_rates;
mod draw_reader;
mod find_limits;
pub(crate) mod findings;
mod guess_limits;
mod guest_stock;
pub(crate) mod known_team;
pub(crate) mod large_documents;
pub(crate) mod open_streams;
pub(crate) mod page_asset;
pub(crate) mod page_service;
mod picture_cache;
pub(crate) mod poll_counter;
pub(crate) mod recent_reads;
pub(crate) mod seat_reader;
pub(crate) mod shop_brand;
pub(crate) mod shop_service;
mod unpaid_holds;
pub(crate) mod wallet_service;

use common::reloaded::Reloaded;
use documents::seller::Seller;
use documents::texts::ShopLanguages;
use inventory::allocator::AllocatorState;
use inventory::catalog::ConcertCatalog;
use inventory::catalog::status_reader::StatusReader;
use inventory::demand::JoinLog;
use inventory::fencing::services::RegionServices;
use inventory::holds::canceller::Canceller;
use inventory::holds::reclaim::Reclaimer;
use inventory::peers::backup_regions::BackupRegions;
use inventory::peers::outage_watch::OutageWatch;
use inventory::peers::peer_tls::PeerTls;
use inventory::peers::peer_watch::{JoinIntake, PeerWatch};
use orders::notifications::sql::contact_writer::ContactWriter;
use orders::notifications::{BuyerMailer, SellerWebhookSender};
use orders::payments::PaymentService;
use orders::payments::refunds::ReturnBatcher;
use orders::prices::discount::DiscountWriter;
use orders::revenue::CodeWriter;
use orders::tickets::TicketService;
use orders::traces::JoinTracer;
use queue::Queue;
use region_api::VenueZone;
use region_api::gate_pass::GateKey;
use region_api::wire::InvoiceSeller;
use region_api::wire::concert_demand::RegionDemand;
use sale::overload::OverloadLevel;
use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use store::db::Db;
use store::node_keys::NodeKeys;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;

use crate::config::{Config, NodeRole};
use crate::requests::code_flow::CodeFlowClient;
use crate::requests::credentials::Credentials;
use crate::requests::human_check::HumanCheckClient;
use crate::requests::identity_provider::IdentityProviderKeys;
use crate::requests::peer_regions::PeerRegions;
use crate::requests::request_admission::RequestAdmission;
use draw_reader::DrawReader;
use guess_limits::GuessLimits;
use guest_stock::GuestStock;
use large_documents::LargeDocuments;
use open_streams::EventStreams;
use page_service::PageService;
use picture_cache::PictureCache;
use poll_counter::PollCounter;
use recent_reads::RecentReads;
use seat_reader::SeatReader;
use wallet_service::WalletService;

/// State shared by all requests.
pub struct AppState {
    /// The node's configuration.
    pub config: Config,
    /// Keys that sign and verify ids and tokens. They follow their file.
    pub keys: Reloaded<NodeKeys>,
    /// Signed sessions for the next new guests.
    pub(crate) guest_stock: GuestStock<NodeKeys>,
    /// The region's database.
    pub db: Db,
    /// The region's queue.
    pub queue: Queue,
    /// Database, queue, fencing and notifications, shared with background tasks.
    pub services: Arc<RegionServices>,
    /// Concerts as of the last refresh, about a second ago.
    pub catalog: Arc<ConcertCatalog>,
    /// Reads reservations for polls, in batches.
    pub status_reader: StatusReader,
    /// Stores that waiting buyers are there.
    pub(crate) signs: inventory::presence::signs::SignWriter,
    /// Reads the statuses and receipts of draws for buyers.
    pub(crate) draws: DrawReader,
    /// Reads free seats and seat maps for buyers.
    pub(crate) seats: SeatReader,
    /// The lists and files of draws that are being sent.
    pub(crate) documents: LargeDocuments,
    /// Cancels reservations, in batches.
    pub canceller: Canceller,
    /// Restores the entries of a lost queue, in batches.
    pub(crate) reclaimer: Reclaimer,
    /// Stores the discounts of joins, in batches.
    pub(crate) discounts: DiscountWriter,
    /// Stores the codes that buyers have used, in batches.
    pub(crate) used_codes: CodeWriter,
    /// Stores the names and addresses of buyers, in batches.
    pub(crate) contacts: ContactWriter,
    /// Takes buyers' tickets back, in batches.
    pub(crate) returns: ReturnBatcher,
    /// Settings and cache of the pages.
    pub pages: PageService,
    /// Uploaded pictures of concerts.
    pub(crate) pictures: PictureCache,
    /// Makes passes for wallets.
    pub(crate) wallets: WalletService,
    /// The seller in the node's file. The shop's settings may replace it.
    pub seller: Seller,
    /// The shop's settings.
    pub(crate) shop: shop_service::ShopService,
    /// The members who may call through the console.
    pub(crate) team: known_team::KnownTeam,
    /// Payment provider and open payments.
    pub payments: PaymentService,
    /// Sends mails to buyers, if a mail server is configured.
    pub mailer: Option<BuyerMailer>,
    /// Sends messages to the seller's own system, if one is configured.
    pub seller_webhook: Option<SellerWebhookSender>,
    /// Shows and checks tickets.
    pub tickets: TicketService,
    /// Forwards requests to other regions.
    pub peers: PeerRegions,
    /// Certificates of calls between regions, if the node has a peer port.
    pub peer_tls: Option<PeerTls>,
    /// Which region answers for the tickets of a lost one.
    pub backups: Arc<BackupRegions>,
    /// Whether other regions answer and take joins.
    pub peer_watch: Arc<PeerWatch>,
    /// The latest check of disks, certificates and refunds.
    pub(crate) measured: findings::MeasuredFindings,
    /// Outages of this node and of its database.
    pub outage_watch: Arc<OutageWatch>,
    /// Verifies identity tokens, if an identity provider is configured.
    pub jwks: Option<IdentityProviderKeys>,
    /// Signs buyers in on the pages, if the identity provider is configured for that.
    pub(crate) code_flow: Option<CodeFlowClient>,
    /// Signs and checks the passes of gates, if a secret is configured.
    pub(crate) gate_key: Option<GateKey>,
    /// Verifies checks for humans, if a provider is configured.
    pub(crate) human_check: Option<HumanCheckClient>,
    /// Detects reservations that are polled too often.
    pub poll_counter: PollCounter,
    pub(crate) list_writer: orders::waiting_list::writer::ListEntryWriter,
    /// Limits wrong codes.
    pub(crate) guess_limits: GuessLimits,
    /// Limits requests in progress.
    pub admission: RequestAdmission,
    /// Begins the traces of joins, if any are sampled.
    pub tracer: Option<JoinTracer>,
    /// Open event streams.
    pub event_streams: Arc<EventStreams>,
    /// Limits database lookups for refused joins, which may be retries of accepted ones.
    pub retry_lookups: Semaphore,
    /// Identifies this physical database.
    pub database_identity: uuid::Uuid,
    /// State of this node's allocator.
    pub allocator: Arc<AllocatorState>,
    /// Set by an operator: this node accepts no new reservations. See [`Self::is_draining`].
    pub draining: AtomicBool,
    /// Joins refused for overload since the start.
    pub refused_joins: AtomicU64,
    /// Records joins for the count of the demand.
    pub(crate) join_log: Arc<JoinLog>,
    /// The latest counts of the demand, by the id of the concert.
    pub(crate) demands: RecentReads<i32, RegionDemand>,
    /// Tokens of operators, monitoring and door staff.
    pub credentials: Credentials,
    /// `public.base_url` without a trailing slash.
    pub public_url: String,
    /// Fires at the signal to stop, `public.stop_delay_ms` before `shutdown`.
    pub stopping: CancellationToken,
    /// Fires when the node stops.
    pub shutdown: CancellationToken,
}

/// A reason why a node accepts no reservations. Its text form includes the details for operators.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReadinessProblem {
    /// Short name, shown to everybody.
    pub name: String,
    /// Addresses and errors, shown to operators only.
    pub detail: Option<String>,
}

impl fmt::Display for ReadinessProblem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.detail {
            Some(detail) => write!(f, "{}: {detail}", self.name),
            None => f.write_str(&self.name),
        }
    }
}

impl AppState {
    /// How overloaded the node is. Tells the allocator too, which then paces its holds.
    pub(crate) fn note_overload(&self) -> OverloadLevel {
        let level = self.admission.overload_level();
        if level != OverloadLevel::Normal {
            self.allocator.hold_pace.note_overload();
        }
        level
    }

    /// Whether an operator has drained this node or the whole region.
    pub(crate) fn is_draining(&self) -> bool {
        self.draining.load(Ordering::Relaxed) || self.services.arbiter_lease.is_draining()
    }

    /// Whether other regions should forward joins to this node. Buyers who ask here directly can
    /// also join while the database is lost.
    pub(crate) fn join_intake(&self) -> JoinIntake {
        if self.outage_watch.is_database_lost() {
            return JoinIntake::NoDatabase;
        }
        if self.is_draining() {
            return JoinIntake::HandedOver;
        }
        let takes_joins = self.config.has_role(NodeRole::Intake)
            && !self.shutdown.is_cancelled()
            && self.queue.health().ready
            && !self.services.database_stops_sales()
            && self.catalog.waiting() < self.config.intake.queue_max
            && self.services.arbiter_lease.halted_text().is_none();
        if takes_joins { JoinIntake::Accepted } else { JoinIntake::Refused }
    }

    /// Risks with which this node still sells.
    pub(crate) fn warnings(&self) -> Vec<String> {
        let findings = self.services.setting_findings().into_iter();
        let settings = findings.filter(|finding| !finding.stops_sales());
        let texts = settings.map(|finding| finding.text).chain(self.backups.warnings());
        let texts = texts.chain(self.invoice_warning()).chain(self.wallets.certificate_warning());
        let mode = self.payments.provider().key_mode();
        let texts = texts.chain(self.config.payments.publishable_key_warning(mode));
        // The log has all warnings about the seller's texts.
        let texts = texts.chain(ShopLanguages::current().warnings.first().cloned());
        let of_concerts = [self.gate_warning(), self.picture_warning()].into_iter().flatten();
        texts.chain(self.config.plain_http_warnings()).chain(of_concerts).collect()
    }

    /// Names one of the cached concerts whose picture the pages leave out.
    fn picture_warning(&self) -> Option<String> {
        let views = self.catalog.views();
        let refused = views.iter().filter_map(|(name, view)| {
            let definition = &view.parts().concert.definition;
            let address =
                definition.picture_url.as_deref().filter(|_| definition.picture.is_none())?;
            self.config.seller.allowed_picture(address).is_none().then_some((name, address))
        });
        let (concert, address) = refused.min()?;
        let host = url::Url::parse(address).ok()?.origin().ascii_serialization();
        Some(format!("seller.picture_hosts lacks {host}, so the picture of {concert} is not shown"))
    }

    /// The zone of a concert that has none.
    pub(crate) fn shop_zone(&self) -> VenueZone {
        VenueZone::from_stored(self.config.public.time_zone.iana_name().unwrap_or("UTC").to_owned())
    }

    /// The zone in which this node dates invoices.
    pub(crate) fn invoice_zone(&self) -> VenueZone {
        self.pages.brand().config.time_zone.clone().unwrap_or_else(|| {
            let name = self.config.public.time_zone.iana_name().unwrap_or_default();
            let of_shop = Some(VenueZone::from_stored(name.to_owned()));
            let known = of_shop.filter(|zone| zone.rules().is_ok());
            known.unwrap_or_else(|| VenueZone::from_stored("UTC".to_owned()))
        })
    }

    /// The seller as invoices name it. `None` if this node issues none.
    pub(crate) fn invoice_seller(&self) -> Option<InvoiceSeller> {
        let seller = orders::invoices::numbering::invoice_seller(&self.seller())?;
        Some(InvoiceSeller { time_zone: Some(self.invoice_zone()), ..seller })
    }

    /// Names one of the cached concerts whose invoices are missing or incomplete.
    fn invoice_warning(&self) -> Option<String> {
        let (seller, views) = (self.invoice_seller(), self.catalog.views());
        let brand = self.pages.brand();
        views.iter().find_map(|(concert, view)| {
            let parts = view.parts();
            let definition = &parts.concert.definition;
            let is_exempt = definition.vat_rate?.thousandths() == 0;
            let lack = match &seller {
                None => "seller.name or seller.address is not set, so this node issues no invoices",
                Some(seller) if seller.vat_id.is_none() && definition.vat_id.is_empty() => {
                    "seller.vat_id is not set, so it is missing in the invoices"
                }
                Some(_) if is_exempt && definition.vat_exemption.is_empty() => {
                    "--vat-exemption is not set, so the reason for 0 % is missing in the invoices"
                }
                Some(_) if brand.has_e_invoices() => {
                    let gap = brand.config.check_e_invoices().err();
                    let gap = gap.or_else(|| definition.e_invoice_gap())?;
                    return Some(format!("the invoices for {concert} get no XML: {gap}"));
                }
                Some(_) => return None,
            };
            Some(format!("{lack} for {concert}, which has a tax rate"))
        })
    }

    fn gate_warning(&self) -> Option<String> {
        let views = self.catalog.views();
        let (gate, _) = views.iter().find(|(_, view)| self.gate_key.is_none() && view.is_gate())?;
        Some(format!("gate.secret_file is not set, so nobody can join the gate {gate}"))
    }

    /// Reasons why this node accepts no reservations. Empty when it is ready.
    pub(crate) fn readiness_problems(&self) -> Vec<ReadinessProblem> {
        let mut readiness_problems = Vec::new();
        let mut add = |name: &str, detail: Option<String>| {
            readiness_problems.push(ReadinessProblem { name: name.to_owned(), detail })
        };
        if self.stopping.is_cancelled() {
            add("the node is stopping", None);
        }
        if !self.config.has_role(NodeRole::Intake) {
            add("role intake: this node accepts no reservations", None);
        }
        if self.draining.load(Ordering::Relaxed) {
            add("draining, as requested by an operator", None);
        }
        // Edges take a node out of HAProxy whose problem begins with `draining`. The nodes of a
        // draining region go on serving its queue.
        if self.services.arbiter_lease.is_draining() {
            add("the region is draining, as requested by an operator", None);
        }
        for finding in self.services.setting_findings().into_iter().filter(|it| it.stops_sales()) {
            let name = match finding.setting.as_str() {
                arbiter_api::server_findings::CLOCK_SETTING => finding.setting,
                setting => format!("unsafe setting {setting}"),
            };
            add(&name, Some(finding.text));
        }
        let queue = self.queue.health();
        if !queue.ready && !self.queue.has_unsafe_setting() {
            let down = queue.servers.iter().filter(|server| !server.up || server.lacks_replicas);
            let down: Vec<String> = down
                .map(|s| format!("{} ({})", s.address, s.note.as_deref().unwrap_or("unavailable")))
                .collect();
            add("redis", Some(down.join(", ")));
        }
        let age_max_ms = self.catalog.ready_age_max_ms(self.outage_watch.is_database_lost());
        match self.catalog.age_ms() {
            None => add("postgres", Some("not read yet".to_owned())),
            Some(age_ms) if age_ms > age_max_ms => {
                add("postgres", Some(format!("not read for {} s", age_ms / 1000)));
            }
            Some(_) => {}
        }
        if self.measured.is_database_full() {
            add("the database's disk is full", None);
        }
        if let Some(why) = self.services.arbiter_lease.halted_text() {
            add("the region is halted", Some(why));
        }
        readiness_problems
    }
}
