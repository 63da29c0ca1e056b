//! Runs a whole node: builds the shared state, starts the background tasks of its roles, serves
//! HTTP, and shuts down in order.
//!
//! When `shutdown` fires, tasks stop and requests in progress are still answered.

mod database_start;
mod draw_vitals;
mod hold_outages;
mod office_changes;
mod outside_clocks;
mod public_ports;
mod relayed_calls;
mod start_and_stop;
mod vitals;

pub(crate) use database_start::migrate;

use anyhow::Context;
use common::http_server::{admin_connections, serve};
use common::open_files::raise_open_files_limit;
use common::server::install_crypto_provider;
use common::tls::AdminTls;
use database_start::{db_config, wait_for_database};
use futures::future::BoxFuture;
use inventory::catalog::status_reader::StatusReader;
use inventory::catalog::{self, ConcertCatalog, revocations};
use inventory::fencing::rollback_guard;
use inventory::fencing::services::RegionServices;
use inventory::holds::canceller::Canceller;
use inventory::peers::backup_regions::BackupRegions;
use inventory::peers::buyer_limits::BuyerLimits;
use inventory::peers::outage_watch::{self, OutageWatch};
use inventory::peers::peer_tls::PeerTls;
use inventory::peers::peer_watch::{self, PeerWatch};
use inventory::quota;
use nix::sys::prctl;
use orders::notifications::messages::MessageSender;
use orders::notifications::sql::contact_writer::ContactWriter;
use orders::notifications::{self, BuyerMailer, SellerWebhookSender};
use orders::payments::{PaymentService, PaymentsConfig};
use orders::prices::discount::DiscountWriter;
use orders::provider::stripe::StripeClient;
use orders::revenue::CodeWriter;
use orders::tickets::TicketService;
use orders::tickets::inherited_tickets::CopyCollector;
use orders::tickets::ticket_copier::TicketCopier;
use orders::traces::JoinTracer;
use queue::{Queue, QueueConfig};
use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::time::Duration;
use store::db::Db;
use store::db::EnabledChannels;
use store::holder;
use store::holder::arbiter_lease::ArbiterLease;
use store::storage_checks::{DatabaseChecker, refuse_shared_sessions};
use tokio::net::{TcpListener, TcpSocket};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio_util::sync::{CancellationToken, DropGuard};

use crate::app::AppState;
use crate::app::open_streams::EventStreams;
use crate::app::page_service::PageService;
use crate::app::poll_counter::PollCounter;
use crate::app::shop_service::ShopService;
use crate::app::wallet_service::WalletService;
use crate::config::{Config, NodeRole, NodeSecrets, ProviderKind, SellerValues};
use crate::http::{admin_router, peer_port};
use crate::limits;
use crate::requests::client_address::with_client;
use crate::requests::code_flow::CodeFlowClient;
use crate::requests::credentials::Credentials;
use crate::requests::headers::with_headers;
use crate::requests::human_check::HumanCheckClient;
use crate::requests::identity_provider::IdentityProviderKeys;
use crate::requests::peer_regions::PeerRegions;
use crate::requests::request_admission::RequestAdmission;
use crate::server_certificates::{self, TlsServer};

/// The sockets of a node.
pub struct NodeListeners {
    /// For buyers.
    pub public: TcpListener,
    /// For operators.
    pub admin: TcpListener,
    /// For other regions.
    pub peer: Option<TcpListener>,
}

/// Binds the configured addresses.
pub async fn listen(config: &Config) -> anyhow::Result<NodeListeners> {
    listen_beside(bind_key("admin.listen", config.admin.listen)?, config)
}

fn listen_beside(admin: TcpListener, config: &Config) -> anyhow::Result<NodeListeners> {
    let peer = config.peer_port.as_ref().map(|port| bind_key("peer_port.listen", port.listen));
    let public = bind_key("public.listen", config.public.listen)?;
    Ok(NodeListeners { public, admin, peer: peer.transpose()? })
}

fn bind_key(key: &str, address: SocketAddr) -> anyhow::Result<TcpListener> {
    bind(address).with_context(|| format!("{key}: cannot listen on {address}"))
}

/// Like `TcpListener::bind`, with a larger accept backlog.
fn bind(address: SocketAddr) -> std::io::Result<TcpListener> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    socket.listen(limits::BACKLOG)
}

/// Waits for the database, then runs a node like [`run`]. Only the operators' port is open during
/// the wait: buyers and other regions must not wait too.
pub(crate) async fn start(config: Config, signal: CancellationToken) -> anyhow::Result<()> {
    let admin = bind_key("admin.listen", config.admin.listen)?;
    let tls = AdminTls::acceptor("admin.tls", config.admin.tls.as_ref())?;
    let probes = start_and_stop::answer_probes(&admin, tls)?;
    if !wait_for_database(&config, &signal).await? {
        return Ok(());
    }
    build_and_serve(listen_beside(admin, &config)?, config, signal, Some(probes)).await
}

/// Runs a node until `shutdown` fires and requests in progress have been answered.
pub async fn run(
    listeners: NodeListeners,
    config: Config,
    shutdown: CancellationToken,
) -> anyhow::Result<()> {
    build_and_serve(listeners, config, shutdown, None).await
}

async fn build_and_serve(
    listeners: NodeListeners,
    config: Config,
    signal: CancellationToken,
    probes: Option<DropGuard>,
) -> anyhow::Result<()> {
    let shutdown = match config.public.stop_delay_ms {
        0 => signal.clone(),
        _ => CancellationToken::new(),
    };
    let secrets = config.read_secrets()?;
    config.seller.read_languages()?.install();
    let public = public_ports::PublicPorts::open(listeners.public, &config.public)?;
    secrets.keys.load().record_use(&config.state_dir);
    let mut tasks = JoinSet::new();
    let app = build_app(config, &secrets, &mut tasks, shutdown.clone()).await?;
    app.load_shop().await.context("postgres")?;
    let findings = app.services.database_findings.clone();
    let checker = DatabaseChecker::start(app.db.reserved(), app.config.accepted_risks, findings);
    tasks.spawn(checker.await.context("postgres")?.run(shutdown.clone()));
    tasks.spawn(outside_clocks::start(app.clone()).await.context("clock")?);
    spawn_tasks(&mut tasks, &app);
    hold_outages::start(&mut tasks, &app).await;
    if app.config.has_role(NodeRole::Allocator) {
        tasks.spawn(inventory::draws::run(draw_context(&app)?, shutdown.clone()));
    }
    tasks.spawn(start_and_stop::stop_after_delay(app.clone(), signal));
    drop(probes);

    tracing::info!(
        region = %app.config.region,
        public = %app.config.public.listen,
        tls = app.config.public.tls.as_ref().map(|tls| tls.listen.to_string()),
        admin = %app.config.admin.listen,
        "node.serving"
    );
    let operators = admin_router(app.clone());
    let operators = |client| with_headers(with_client(operators.clone(), client), false);
    let admin =
        serve(listeners.admin, secrets.admin_tls, operators, admin_connections(), shutdown.clone());
    let peer = peer_port::serve(listeners.peer, &app);
    let (served, (), (), supervised) =
        tokio::join!(public.serve(&app), admin, peer, supervise_tasks(tasks, &shutdown));
    supervised.and(served)
}

/// Waits until all tasks have ended. A task that panics stops the node, because nothing else would
/// do its work; the process supervisor restarts the node.
async fn supervise_tasks(
    mut tasks: JoinSet<()>,
    shutdown: &CancellationToken,
) -> anyhow::Result<()> {
    let mut result = Ok(());
    // Tasks receive `shutdown` at the same time. Those that exceed the drain time are aborted,
    // which is safe because all of them survive a crash.
    let mut drained = pin!(async {
        shutdown.cancelled().await;
        tokio::time::sleep(common::limits::DRAIN_TIMEOUT).await;
    });
    loop {
        let done = tokio::select! {
            done = tasks.join_next() => done,
            () = &mut drained => {
                tracing::warn!("node.drain_timed_out");
                return result;
            }
        };
        match done {
            None => return result,
            Some(Ok(())) => {}
            Some(Err(error)) => {
                tracing::error!(%error, "node.task_panicked");
                shutdown.cancel();
                result = Err(error).context("a background task panicked");
            }
        }
    }
}

async fn build_app(
    config: Config,
    secrets: &NodeSecrets,
    tasks: &mut JoinSet<()>,
    shutdown: CancellationToken,
) -> anyhow::Result<Arc<AppState>> {
    let settings = db_config(&config, secrets);
    let channels =
        EnabledChannels { mail: config.mail.is_some(), webhook: config.seller_webhook.is_some() };
    let db = Db::connect(&settings).await.context("postgres")?.with_notifications(channels);
    refuse_shared_sessions(&db).await.context("postgres")?;
    let database_identity = db.migrate(&config.region).await.context("postgres")?;
    let settings = QueueConfig {
        urls: config.redis.urls.clone(),
        username: config.redis.username.clone(),
        password: secrets.redis_password.clone(),
        ca_file: config.redis.authority_file(),
        cluster: config.redis.cluster,
        wait_replicas: config.redis.wait_replicas,
        accepted_risks: config.accepted_risks,
        response_timeout: Duration::from_millis(config.redis.response_timeout_ms),
        batch_items_max: config.intake.batch_items_max,
        batch_wait_max: Duration::from_millis(config.intake.batch_wait_max_ms),
        inflight_max: config.intake.inflight_max,
    };
    let queue = Queue::start(&settings).await.context("redis")?;
    let keys = secrets.keys.clone();
    holder::check_region_mode(&db, config.arbiter.is_some()).await.context("postgres")?;
    let arbiter_lease = match &config.arbiter {
        Some(arbiter) => ArbiterLease::under_arbiters(arbiter.autonomy_ms),
        None => ArbiterLease::standalone(),
    };
    let (region, state_dir) = (config.region.clone(), config.state_dir.clone());
    let services = RegionServices::with_arbiter_lease(
        Arc::new(arbiter_lease),
        db.clone(),
        queue.clone(),
        region,
        state_dir,
    )?;
    services
        .payment_pace
        .set_own_limits(config.payments.calls_per_s, config.payments.endpoint_calls_per_s);
    let catalog = Arc::new(ConcertCatalog::default());
    let payments = build_payments(&config, secrets, &db, &services)?;
    install_crypto_provider();
    let client = common::http_client::builder().connect_timeout(Duration::from_secs(2)).build()?;
    let public = &config.public.limits;
    let peers = secrets.peer_tls.as_ref().map(PeerTls::clients).unwrap_or_default();
    let peer_watch = Arc::new(PeerWatch::new(config.peers.keys()));
    let backups = Arc::new(BackupRegions::new(
        config.region.clone(),
        config.peers.keys(),
        peer_watch.clone(),
        services.arbiter_lease.clone(),
    ));
    backups.load(&db).await.context("postgres")?;
    let buyer_limits = BuyerLimits::new(
        config.region.clone(),
        &peers,
        keys.clone(),
        peer_watch.clone(),
        backups.clone(),
    );
    if let Some(buyer_limits) = buyer_limits {
        services.buyer_limits.get_or_init(|| Arc::new(buyer_limits));
    }
    let region = config.region.clone();
    let tickets = TicketService::new(db.clone(), region, keys.clone())
        .with_backups(backups.clone())
        .with_catalog(catalog.clone());
    let mailer = build_mailer(&config, secrets, &db, &tickets, &catalog, &keys)?;
    let mailer = mailer.map(|mailer| mailer.with_provider(payments.shared_provider()));
    let seller_webhook = build_seller_webhook(&config, secrets, &db, &tickets)?;
    let tracer = JoinTracer::new(&config, db.clone(), client.clone()).map(|(tracer, follower)| {
        tasks.spawn(follower.with_headers(secrets.otlp_headers.clone()).run(shutdown.clone()));
        tracer
    });
    Ok(Arc::new(AppState {
        tracer,
        tickets,
        backups,
        peers: PeerRegions::new(peers, public.forwards_per_region_max, peer_watch.clone()),
        peer_tls: secrets.peer_tls.clone(),
        peer_watch,
        outage_watch: Arc::new(OutageWatch::at_start()),
        wallets: WalletService::new(&secrets.wallets, client.clone()),
        human_check: HumanCheckClient::new(&config, secrets, &client),
        code_flow: config.jwt.as_ref().and_then(|jwt| {
            CodeFlowClient::new(jwt, secrets.client_secret.clone(), client.clone())
        }),
        jwks: config.jwt.as_ref().map(|jwt| IdentityProviderKeys::new(jwt, client)),
        gate_key: secrets.gate_key.clone(),
        credentials: Credentials::load(&config.admin)?,
        public_url: config.public.base_url.as_str().trim_end_matches('/').to_owned(),
        pages: PageService::new(&config, secrets.logo.clone()),
        seller: config.seller.seller(),
        shop: ShopService::new(SellerValues {
            config: config.seller.clone(),
            logo: secrets.logo.clone(),
            mail_logo: secrets.mail_logo.clone(),
        }),
        team: crate::app::known_team::KnownTeam::load(&db).await.context("postgres")?,
        status_reader: StatusReader::start(db.clone()),
        signs: inventory::presence::signs::SignWriter::start(&db),
        guest_stock: Default::default(),
        list_writer: crate::waiting_list::action::start_writer(&db, public.requests_max),
        guess_limits: Default::default(),
        measured: Default::default(),
        draws: Default::default(),
        seats: crate::app::seat_reader::SeatReader::new(&config, catalog.clone())?,
        documents: Default::default(),
        pictures: Default::default(),
        reclaimer: Default::default(),
        discounts: DiscountWriter::start(services.db.clone()),
        used_codes: CodeWriter::start(services.db.clone()),
        contacts: ContactWriter::start(db.clone()),
        canceller: Canceller::new(services.clone()),
        returns: crate::refunds::action::return_batcher(&services, public.requests_max),
        poll_counter: PollCounter::default(),
        admission: RequestAdmission::new(public.requests_max),
        event_streams: EventStreams::new(public.event_streams_max),
        retry_lookups: Semaphore::new((config.postgres.pool_size / 4).max(1)),
        allocator: Arc::default(),
        draining: AtomicBool::new(false),
        refused_joins: AtomicU64::default(),
        join_log: Arc::default(),
        demands: crate::app::recent_reads::RecentReads::new(crate::limits::DEMAND_KEPT),
        keys,
        db,
        queue,
        services,
        catalog,
        payments,
        mailer,
        seller_webhook,
        database_identity,
        stopping: shutdown.child_token(),
        shutdown,
        config,
    }))
}

fn build_payments(
    config: &Config,
    secrets: &NodeSecrets,
    db: &Db,
    services: &Arc<RegionServices>,
) -> anyhow::Result<PaymentService> {
    let key = secrets.payment_key.clone();
    let name = match config.payments.provider {
        ProviderKind::Sandbox => "sandbox",
        ProviderKind::Stripe => "stripe",
        ProviderKind::None => StripeClient::ABSENT,
    };
    let provider = StripeClient::new(name, config.payments.api_url.clone(), key)?;
    let mut settings = PaymentsConfig::new(config.region.clone(), secrets.webhook_secrets.clone());
    settings.installation = secrets.keys.load().installation_id();
    settings.keys = Some(secrets.keys.clone());
    settings.methods = config.payments.methods_by_currency();
    Ok(PaymentService::new(db.clone(), provider, services.clone(), settings))
}

fn build_mailer(
    config: &Config,
    secrets: &NodeSecrets,
    db: &Db,
    tickets: &TicketService,
    catalog: &Arc<ConcertCatalog>,
    keys: &common::reloaded::Reloaded<store::node_keys::NodeKeys>,
) -> anyhow::Result<Option<BuyerMailer>> {
    let Some(mail) = &config.mail else { return Ok(None) };
    let (password, catalog, keys) = (secrets.mail_password.as_ref(), catalog.clone(), keys.clone());
    let (base_url, zone) = (&config.public.base_url, config.public.time_zone.clone());
    let mailer =
        BuyerMailer::new(mail, password, base_url, zone, db.clone(), tickets.clone(), catalog);
    Ok(Some(mailer.context("mail.smtp_url")?.with_order_links(keys)))
}

fn build_seller_webhook(
    config: &Config,
    secrets: &NodeSecrets,
    db: &Db,
    tickets: &TicketService,
) -> anyhow::Result<Option<SellerWebhookSender>> {
    let (Some(webhook), Some(keys)) = (&config.seller_webhook, &secrets.seller_webhook_secrets)
    else {
        return Ok(None);
    };
    let sender = SellerWebhookSender::new(webhook, keys, db.clone(), tickets.clone());
    Ok(Some(sender.context("seller_webhook")?))
}

fn draw_context(app: &AppState) -> reqwest::Result<inventory::draws::DrawContext> {
    Ok(inventory::draws::DrawContext {
        services: app.services.clone(),
        allocator: app.allocator.clone(),
        keys: app.keys.clone(),
        peers: app.peers.clients().cloned().collect(),
        backups: app.backups.clone(),
        beacon: app.config.beacon.clone(),
        http: common::http_client::builder().build()?,
    })
}

fn message_sender(app: &AppState) -> MessageSender {
    MessageSender {
        db: app.db.clone(),
        keys: app.keys.clone(),
        region: app.config.region.clone(),
        peers: app.peers.clients().cloned().collect(),
        backups: app.backups.clone(),
    }
}

/// Starts the background tasks of this node's roles.
fn spawn_tasks(tasks: &mut JoinSet<()>, app: &Arc<AppState>) {
    // One type for all tasks, because tokio's task code is compiled for each type.
    let mut spawn = |task: BoxFuture<'static, ()>| drop(tasks.spawn(task));
    let stop = || app.shutdown.clone();
    let (db, queue, region) = (app.db.clone(), app.queue.clone(), app.config.region.clone());
    spawn(Box::pin(catalog::run(app.catalog.clone(), db, queue, region, stop())));
    spawn(Box::pin(app.db.clone().close_idle_connections(stop())));
    spawn(Box::pin(store::db::idle_watch::run(app.db.clone(), stop())));
    spawn(Box::pin(outage_watch::run(app.outage_watch.clone(), app.db.clone(), stop())));
    spawn(Box::pin(crate::app::findings::run(app.clone())));
    spawn(Box::pin(app.join_log.clone().run(app.db.clone(), stop())));
    spawn(Box::pin(rollback_guard::run(app.services.clone(), stop())));
    spawn(Box::pin(orders::revenue::run(app.db.clone(), app.shop_zone(), stop())));
    spawn(Box::pin(orders::settlement::archive_cleanup::run(app.services.clone(), stop())));
    spawn(Box::pin(server_certificates::run(TlsServer::all_in(&app.config), stop())));
    for peer in app.peers.clients() {
        spawn(Box::pin(peer_watch::run(app.peer_watch.clone(), peer.clone(), stop())));
    }
    if let Some(arbiter) = &app.config.arbiter {
        let parts = quota::SyncContext {
            services: app.services.clone(),
            catalog: app.catalog.clone(),
            allocator: app.allocator.clone(),
            config: arbiter.clone(),
            shards: app.config.intake.shards,
        };
        spawn(Box::pin(quota::run(parts, stop())));
        spawn(Box::pin(relayed_calls::answer_calls(app.clone(), arbiter.clone())));
        spawn(Box::pin(office_changes::follow_office(app.clone(), arbiter.clone())));
        spawn(Box::pin(vitals::report_vitals(app.clone(), arbiter.clone())));
    }
    if app.config.has_role(NodeRole::Allocator) {
        let (services, state) = (app.services.clone(), app.allocator.clone());
        spawn(Box::pin(inventory::allocator::run(services, state, stop())));
        spawn(Box::pin(crate::regions::waiting_list::run_rounds(app.clone())));
    }
    if app.config.has_role(NodeRole::Recycler) {
        spawn(Box::pin(inventory::holds::recycler::run(app.services.clone(), stop())));
        spawn(Box::pin(inventory::holds::sales_rollup::run(app.services.clone(), stop())));
        spawn(Box::pin(inventory::holds::outbox::run(app.services.clone(), stop())));
        let (db, keys) = (app.db.clone(), app.keys.clone());
        spawn(Box::pin(orders::settlement::invoice_recipients::run(db, keys, stop())));
        spawn(Box::pin(app.clone().issue_invoices()));
        spawn(Box::pin(notifications::remove_old_contacts(app.db.clone(), stop())));
        if let Some(mailer) = &app.mailer {
            spawn(Box::pin(notifications::run(app.db.clone(), mailer.clone(), stop())));
            spawn(Box::pin(notifications::announce_moves(app.db.clone(), stop())));
            spawn(Box::pin(message_sender(app).run(stop())));
        }
        if let Some(webhook) = &app.seller_webhook {
            spawn(Box::pin(notifications::run(app.db.clone(), webhook.clone(), stop())));
        }
        let payments = app.payments.clone();
        let end = stop();
        spawn(Box::pin(async move { payments.run(end).await }));
        let (payments, backups, end) = (app.payments.clone(), app.backups.clone(), stop());
        spawn(Box::pin(async move { payments.refund_lost_payments(&backups, &end).await }));
        let (db, backups, region) =
            (app.db.clone(), app.backups.clone(), app.config.region.clone());
        let peers = app.peers.clients().cloned().collect();
        spawn(Box::pin(CopyCollector { db, backups, region, peers }.run(stop())));
        spawn(Box::pin(revocations::delete_expired(app.db.clone(), stop())));
        spawn(Box::pin(crate::tickets::google_passes::keep_current(app.clone())));
        spawn(Box::pin(crate::pictures::copier::run(app.clone())));
        for peer in app.peers.clients() {
            let (db, catalog, keys) = (app.db.clone(), app.catalog.clone(), app.keys.clone());
            spawn(Box::pin(revocations::send(db, catalog, keys, peer.clone(), stop())));
            let (db, backups) = (app.db.clone(), app.backups.clone());
            spawn(Box::pin(TicketCopier { db, copied: peer.clone(), backups }.run(stop())));
        }
    }
}

/// Forbids core dumps and debuggers of the same user, because the process memory holds keys.
pub(crate) fn forbid_core_dumps() -> io::Result<()> {
    Ok(prctl::set_dumpable(false)?)
}

/// Raises the limit on open files as far as possible, and returns how many connections fit.
/// The rest stays reserved: a node without free file descriptors could not accept anybody.
pub(crate) fn connections_max() -> io::Result<usize> {
    let files = usize::try_from(raise_open_files_limit()?).unwrap_or(usize::MAX);
    Ok(files / 100 * limits::CONNECTION_FILES_PERCENT)
}

#[cfg(test)]
mod tests {
    use super::*;
    use nix::sys::resource::{Resource, getrlimit};

    #[tokio::test]
    async fn a_task_that_panics_stops_the_node_and_one_that_ends_does_not() {
        let (shutdown, mut tasks) = (CancellationToken::new(), JoinSet::new());
        tasks.spawn(async {});
        let stop = shutdown.clone();
        tasks.spawn(async move { stop.cancelled().await });
        let mut supervised = pin!(supervise_tasks(tasks, &shutdown));
        let before = tokio::time::timeout(Duration::from_millis(50), &mut supervised).await;
        assert!(before.is_err() && !shutdown.is_cancelled());
        shutdown.cancel();
        supervised.await.unwrap();

        let (shutdown, mut tasks) = (CancellationToken::new(), JoinSet::new());
        let stop = shutdown.clone();
        tasks.spawn(async move { stop.cancelled().await });
        tasks.spawn(async { panic!("on purpose") });
        let error = supervise_tasks(tasks, &shutdown).await.unwrap_err();
        assert!(
            shutdown.is_cancelled() && format!("{error:#}").contains("on purpose"),
            "{error:#}"
        );
    }

    #[test]
    fn core_dumps_are_forbidden_and_files_are_left_for_other_things() {
        assert!(prctl::get_dumpable().unwrap());
        forbid_core_dumps().unwrap();
        assert!(!prctl::get_dumpable().unwrap());
        let connections = connections_max().unwrap();
        let (files, _) = getrlimit(Resource::RLIMIT_NOFILE).unwrap();
        assert!(connections > 0 && (connections as u64) < files);
    }
}
