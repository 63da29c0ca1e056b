//! `POST …/payment`: opens one payment per hold, even for repeated or concurrent requests.
//!
//! A hold is paid either by a payment intent, which the client confirms itself, or on a page of the
//! provider (a checkout session), never by both.
//!
//! The provider's idempotency key is derived from the hold and its prices, so concurrent or
//! repeated calls usually get the same payment. If not, buyers get the one that was stored first.
//! The amount comes from the hold, never from the client. Free tickets are sold at once, without
//! the provider.

use super::context::PaymentContext;
use super::order_metadata::OrderMetadata;
use super::service::{OPENING_MAX, PaymentService, PaymentsConfig};
use super::sql::{
    self, AttachOutcome, OpenedPayment, PayableLookup, PayableReservation, PaymentToAttach, settle,
};
use crate::limits::{CARD_TURN_WAIT_MAX, OPENING_RETRY_MAX, OPENING_STALLED_AFTER};
use crate::provider::turns::{PlannedCalls, wait_for_turn};
use crate::provider::{NewPayment, NewPaymentPage, ProviderError, ProviderPayment, ReturnUrls};
use common::http::Refusal;
use deadpool_postgres::{PoolError, TimeoutType};
use futures::future::BoxFuture;
use inventory::catalog::status::CardChargeState;
use region_api::Code;
use region_api::payment_provider::INSTALLATION_KEY;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use store::db::batcher::DbBatcher;
use store::db::{Db, DbError};
use store::payment_pace::opening_watch::OpeningWatch;
use time::OffsetDateTime;
use tokio::sync::SemaphorePermit;
use tokio::time::timeout;

/// How long a request waits for its turn to open a payment before it fails. Below the ten seconds
/// that other regions wait for a forwarded request.
const TURN_WAIT_MAX: Duration = Duration::from_secs(8);

/// A payment page stays open at the provider for at least 30 minutes. It is closed with the hold,
/// and closes by itself if this region is lost.
const PAGE_OPEN_AFTER_HOLD_S: i64 = 31 * 60;
/// Longest time that a payment page can be open, less a minute for the request.
const PAGE_OPEN_MAX_S: i64 = 24 * 3600 - 60;

/// An open payment, as the API returns it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StartedPayment {
    /// `stripe` or `sandbox`.
    pub provider: String,
    /// `pi_…`, or `cs_…` for a payment page.
    pub intent: String,
    /// Authorises the buyer's browser at the provider. Only for the owner; never logged. Empty for
    /// a payment page.
    pub client_secret: String,
    /// The provider's payment page, if the buyer pays there.
    pub checkout_url: Option<String>,
    /// When the hold ends.
    pub expires_at: OffsetDateTime,
}

impl StartedPayment {
    fn new(opened: OpenedPayment, expires_at: OffsetDateTime) -> Self {
        let OpenedPayment { intent, provider, client_secret, checkout_url, .. } = opened;
        Self { provider, intent, client_secret, checkout_url, expires_at }
    }
}

/// Why no payment was opened.
#[derive(Debug, thiserror::Error)]
pub enum PaymentStartError {
    /// The reservation is not held, or its hold has expired: 409 `conflict`. Nothing was stored.
    #[error("only a held reservation can be paid")]
    NotHeld,
    /// The hold's time ran out in an outage, and the clock of holds is about to give it back: 503
    /// `unavailable`. A retry is safe.
    #[error("the hold has not got the time of an outage back yet")]
    OwedTime,
    /// So many buyers want to pay that the provider would refuse: 503 `overloaded`. Contains the
    /// time until this one can. Nothing was stored.
    #[error("your tickets are on hold; you can pay at `pay_opens_at`")]
    NotOpenYet(Duration),
    /// A payment of the other kind was begun for this hold: 409 `conflict`. Nothing was stored.
    #[error(
        "the payment of this hold was begun in another way: a hold has either a payment intent or \
         a payment page"
    )]
    OtherKind,
    /// The buyer has chosen other prices meanwhile: 409 `conflict`. Nothing is charged.
    #[error("the prices of this hold have changed: read its amount, then pay again")]
    PricesChanged,
    /// The hold is the win of a draw, and the buyer's saved card pays it: 409 `conflict`.
    #[error("your saved card is being charged; you can pay only if it is refused")]
    ChargingCard,
    /// The provider refused the request, because of the configuration or the price.
    #[error("the payment provider refused: {0}")]
    Refused(String),
    /// The provider is unavailable: 503 `unavailable`. A retry is safe.
    #[error("the payment provider cannot be reached: {0}")]
    Unavailable(String),
    /// The database is unavailable.
    #[error(transparent)]
    Db(#[from] DbError),
}

/// Creates the task that reads reservations. Requests that arrive together share a query.
pub(super) fn reading_task(
    db: Db,
    context: Arc<dyn PaymentContext>,
) -> DbBatcher<(i32, i64), PayableLookup> {
    DbBatcher::spawn_for_crowd(OPENING_MAX, move |asked: Vec<(i32, i64)>| {
        let (db, context) = (db.clone(), context.clone());
        async move { sql::load_payables(&db, &asked, &*context).await }
    })
}

/// Creates the task that stores opened payments. Those that arrive together share a transaction.
pub(super) fn storing_task(db: Db) -> DbBatcher<PaymentToAttach, AttachOutcome> {
    DbBatcher::spawn_for_crowd(OPENING_MAX, move |payments: Vec<PaymentToAttach>| {
        let db = db.clone();
        async move { sql::attach(&db, &payments).await }
    })
}

/// Creates the task that extends holds after failed openings.
pub(super) fn keeping_task(db: Db) -> DbBatcher<(i32, i64), ()> {
    DbBatcher::spawn(OPENING_MAX, move |holds: Vec<(i32, i64)>| {
        let db = db.clone();
        async move {
            sql::failed_openings::keep_holds(&db, &holds).await?;
            Ok(vec![(); holds.len()])
        }
    })
}

impl PaymentService {
    /// Opens a payment intent for a hold, or returns the one that is open. `signed_id` is the
    /// reservation id in the form that the buyer has.
    pub async fn start(
        &self,
        concert_id: i32,
        entry: region_api::Entry,
        signed_id: &str,
    ) -> Result<StartedPayment, PaymentStartError> {
        self.open(concert_id, entry, signed_id, None, None, None).await
    }

    /// Like [`Self::start`], but opens a page of the provider. From there, buyers go to one of the
    /// `return_urls`.
    pub async fn start_on_page(
        &self,
        concert_id: i32,
        entry: region_api::Entry,
        signed_id: &str,
        return_urls: &ReturnUrls,
    ) -> Result<StartedPayment, PaymentStartError> {
        self.open(concert_id, entry, signed_id, Some(return_urls), None, None).await
    }

    /// Opens a page if there are `return_urls`, and otherwise a payment intent. `language` is the
    /// tag of the page's language; by default that of the buyer's mails. With `shown_amount`,
    /// refuses a hold that costs anything else.
    pub fn open<'a>(
        &'a self,
        concert_id: i32,
        entry: region_api::Entry,
        signed_id: &'a str,
        return_urls: Option<&'a ReturnUrls>,
        language: Option<&'a str>,
        shown_amount: Option<i64>,
    ) -> BoxFuture<'a, Result<StartedPayment, PaymentStartError>> {
        Box::pin(async move {
            let inner = &*self.0;
            let hold = (concert_id, entry.to_i64());
            let mut permit = self.wait_for_permit(hold).await?;
            let mut payable = self.load_payable(concert_id, entry.to_i64()).await?;
            if shown_amount.is_some_and(|amount| amount != payable.amount) {
                return Err(PaymentStartError::PricesChanged);
            }
            if payable.amount == 0 {
                return self.sell_free(concert_id, &payable, signed_id).await;
            }
            if payable.card_charge == Some(CardChargeState::Waiting) {
                return Err(PaymentStartError::ChargingCard);
            }
            if payable.opened.is_none() {
                if let Some(wait) = payable.opens_after {
                    return Err(PaymentStartError::NotOpenYet(wait));
                }
                // The refused charge has used the opening time of the hold.
                if payable.card_charge == Some(CardChargeState::Refused) {
                    drop(permit.take());
                    if !wait_for_turn(&inner.db, PlannedCalls::ONE, CARD_TURN_WAIT_MAX).await? {
                        return Err(PaymentStartError::NotOpenYet(CARD_TURN_WAIT_MAX));
                    }
                    permit = self.wait_for_permit(hold).await?;
                }
                fail::fail_point!("payments.start.before_intent");
                let new = self.describe_payment(&payable, Some(signed_id), return_urls, language);
                let opened = self.open_at_provider(hold, &new).await?;
                fail::fail_point!("payments.start.after_intent");
                let (signed_id, prices_id) = (signed_id.to_owned(), payable.prices_id);
                let payment =
                    PaymentToAttach { concert_id, payable, opened: opened.clone(), signed_id };
                let outcome = inner.openings.run(payment).await?;
                fail::fail_point!("payments.start.after_commit");
                if let AttachOutcome::New { hold_expires_at } = outcome {
                    return Ok(StartedPayment::new(opened, hold_expires_at));
                }
                // The hold has ended or has other prices, or a concurrent call stored its payment
                // first.
                payable = self.load_payable(concert_id, entry.to_i64()).await?;
                if payable.prices_id != prices_id {
                    return Err(PaymentStartError::PricesChanged);
                }
            }
            drop(permit);
            match (payable.opened.filter(|opened| opened.open), payable.hold_expires_at) {
                (Some(opened), _) if opened.checkout_url.is_some() != return_urls.is_some() => {
                    Err(PaymentStartError::OtherKind)
                }
                (Some(opened), Some(expires_at)) => Ok(StartedPayment::new(opened, expires_at)),
                _ => Err(PaymentStartError::NotHeld),
            }
        })
    }

    /// Waits until fewer than [`OPENING_MAX`] payments are being opened. `hold` is the concert and
    /// the entry.
    async fn wait_for_permit(
        &self,
        hold: (i32, i64),
    ) -> Result<Option<SemaphorePermit<'_>>, DbError> {
        let permit = timeout(TURN_WAIT_MAX, self.0.opening.acquire()).await;
        // Calls to a provider that does not answer keep all permits.
        if permit.is_err() && self.0.context.opening_watch().is_some_and(OpeningWatch::is_failing) {
            self.keep_hold(hold).await;
        }
        Ok(permit.map_err(|_| PoolError::Timeout(TimeoutType::Wait))?.ok())
    }

    /// Gives more time to a buyer who cannot pay because of the provider.
    async fn keep_hold(&self, hold: (i32, i64)) {
        if let Err(error) = self.0.failed_openings.try_run(hold).await {
            tracing::warn!(%error, "payments.hold_not_kept");
        }
    }

    /// Calls the provider. If that fails or stalls, keeps the hold and tells the allocator.
    async fn open_watched(
        &self,
        hold: (i32, i64),
        new: &NewPayment,
    ) -> Result<ProviderPayment, ProviderError> {
        let (provider, watch) = (&self.0.provider, self.0.context.opening_watch());
        let mut call = Box::pin(provider.open_payment(new));
        let prompt = timeout(OPENING_STALLED_AFTER, &mut call).await;

        let is_answered = match &prompt {
            Ok(Err(error)) => error.is_caused_by_request(),
            prompt => prompt.is_ok(),
        };
        if !is_answered && !provider.is_absent() {
            if let Some(watch) = watch {
                watch.note_failure(hold);
            }
            self.keep_hold(hold).await;
        }

        let opened = match prompt {
            Ok(opened) => opened?,
            Err(_) => call.await?,
        };
        if let Some(watch) = watch {
            watch.note_success();
        }
        Ok(opened)
    }

    /// Sells a free hold. Idempotent.
    async fn sell_free(
        &self,
        concert_id: i32,
        payable: &PayableReservation,
        signed_id: &str,
    ) -> Result<StartedPayment, PaymentStartError> {
        let inner = &*self.0;
        let Some(expires_at) = payable.hold_expires_at else {
            return Err(PaymentStartError::NotHeld);
        };
        if !settle::sell_free(&inner.db, concert_id, payable.entry, signed_id, &*inner.context)
            .await?
        {
            return Err(PaymentStartError::NotHeld);
        }
        Ok(StartedPayment {
            provider: inner.provider.stored_name().to_owned(),
            intent: region_api::wire::PaymentAnswer::FREE.to_owned(),
            client_secret: String::new(),
            checkout_url: None,
            expires_at,
        })
    }

    /// Reads the reservation and checks that it can be paid.
    pub(super) async fn load_payable(
        &self,
        concert_id: i32,
        entry: i64,
    ) -> Result<PayableReservation, PaymentStartError> {
        let payable = self.0.payables.run((concert_id, entry)).await??;
        if payable.as_ref().is_some_and(|it| !it.held && it.is_owed_time) {
            return Err(PaymentStartError::OwedTime);
        }
        let can_be_paid =
            |payable: &PayableReservation| payable.held || payable.sold && payable.amount == 0;
        payable.filter(can_be_paid).ok_or(PaymentStartError::NotHeld)
    }

    /// The request that opens a hold's payment, with the name of this installation. With the
    /// reservation's `signed_id`, it also describes the order.
    pub(super) fn describe_payment(
        &self,
        payable: &PayableReservation,
        signed_id: Option<&str>,
        return_urls: Option<&ReturnUrls>,
        language: Option<&str>,
    ) -> NewPayment {
        let config = &self.0.config;
        let mut new = new_payment(config, payable, return_urls, language);
        new.metadata.extend(config.installation.clone().map(|id| (INSTALLATION_KEY, id)));
        let order = signed_id.map(|signed_id| OrderMetadata {
            signed_id: signed_id.to_owned(),
            tickets: payable.tickets.clone(),
            language: language.or(payable.language.as_deref()).map(str::to_owned),
        });
        new.metadata.extend(order.into_iter().flat_map(OrderMetadata::write));
        new
    }

    /// Opens the payment at the provider.
    async fn open_at_provider(
        &self,
        hold: (i32, i64),
        new: &NewPayment,
    ) -> Result<OpenedPayment, PaymentStartError> {
        let inner = &*self.0;
        let payment = self.open_watched(hold, new).await.map_err(|error| match error {
            ProviderError::Refused { .. } => PaymentStartError::Refused(error.to_string()),
            ProviderError::Unreachable(_) | ProviderError::Unknown(_) => {
                PaymentStartError::Unavailable(error.to_string())
            }
        })?;
        Ok(OpenedPayment {
            intent: payment.id,
            provider: inner.provider.stored_name().to_owned(),
            client_secret: payment.client_secret,
            checkout_url: payment.checkout_url,
            open: true,
        })
    }
}

fn seconds(at: Option<OffsetDateTime>) -> i64 {
    at.map_or(0, OffsetDateTime::unix_timestamp)
}

/// The request that opens a hold's payment. Repeated calls for the same hold make equal requests.
fn new_payment(
    config: &PaymentsConfig,
    payable: &PayableReservation,
    return_urls: Option<&ReturnUrls>,
    language: Option<&str>,
) -> NewPayment {
    let region = config.region.as_str();
    let held_us = payable.held_at.map_or(0, |at| at.unix_timestamp_nanos() / 1000);
    let user = payable.user_hash.simple();
    let mut idempotency_key =
        format!("boxoffice-{region}-{}-{}-{user}-{held_us}", payable.concert, payable.entry);
    let mut metadata = BTreeMap::from([
        ("region", region.to_owned()),
        ("concert", payable.concert.clone()),
        ("entry", payable.entry.to_string()),
        ("held_at", seconds(payable.held_at).to_string()),
    ]);
    if let Some(prices_id) = payable.prices_id {
        idempotency_key += &format!("-{}", prices_id.simple());
        metadata.insert("prices", prices_id.to_string());
    }
    let page = return_urls.map(|return_urls| {
        let closes_s = (seconds(payable.hold_expires_at) + PAGE_OPEN_AFTER_HOLD_S)
            .min(payable.read_minute.unix_timestamp() + PAGE_OPEN_MAX_S);
        metadata.insert("checkout", "true".to_owned());
        NewPaymentPage {
            return_urls: return_urls.clone(),
            description: payable.description.clone(),
            closes_s,
            language: language.or(payable.language.as_deref()).map(str::to_owned),
            email: payable.email.clone(),
        }
    });
    NewPayment {
        idempotency_key,
        amount: payable.amount,
        currency: payable.currency.clone(),
        metadata,
        methods: config.methods.get(&payable.currency).cloned().unwrap_or_default(),
        page,
    }
}

impl From<PaymentStartError> for Refusal {
    fn from(error: PaymentStartError) -> Self {
        match error {
            PaymentStartError::NotHeld
            | PaymentStartError::OtherKind
            | PaymentStartError::PricesChanged
            | PaymentStartError::ChargingCard => Self::new(Code::Conflict, error.to_string()),
            PaymentStartError::NotOpenYet(wait) => {
                Self::overloaded(error.to_string()).retry(wait.min(OPENING_RETRY_MAX))
            }
            PaymentStartError::OwedTime => {
                Self::unavailable("your tickets are still on hold; try again in a moment", error)
            }
            PaymentStartError::Refused(_) => Self::internal(error),
            PaymentStartError::Unavailable(_) => {
                Self::unavailable("the payment provider cannot be reached", error)
            }
            PaymentStartError::Db(error) => error.into(),
        }
    }
}
