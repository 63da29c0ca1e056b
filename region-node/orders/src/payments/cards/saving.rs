//! Saves a card: stores the consent, opens the provider's page, and reads its result.
//!
//! A webhook only makes the check of a page due; the card is always read from the provider. Open
//! pages are also read without a webhook, more often towards the close.
//!
//! The first such reading is 30 s after the page was opened, and the intervals then grow.

use super::sql::saved_cards::{self, CardKey, ConsentedCard, OpenCardPage};
use crate::limits::{CARD_PAGE_OPEN_S, CARD_TURN_WAIT_MAX};
use crate::payments::service::PaymentService;
use crate::payments::webhook::WebhookError;
use crate::provider::turns::{PlannedCalls, wait_for_turn};
use crate::provider::{CardPageStatus, CompletedCardPage, NewCardPage, ProviderError, ReturnUrls};
use common::http::Refusal;
use region_api::payment_provider::{INSTALLATION_KEY, is_other_installation};
use region_api::wire::DrawSettings;
use region_api::{Code, ConcertHasher, ConcertName, Money, UserHash};
use std::collections::BTreeMap;
use store::db::DbError;
use store::db::due_work::WorkKind;
use uuid::Uuid;

/// A buyer's request to save a card for a draw.
#[derive(Debug, Clone, Copy)]
pub struct CardPageRequest<'a> {
    pub draw: &'a DrawSettings,
    /// The buyer.
    pub user: UserHash,
    /// The highest charge that the buyer has seen and agrees to.
    pub consent: Money,
    /// Where the provider's page sends the buyer.
    pub return_urls: &'a ReturnUrls,
    /// Tag of the page's language.
    pub language: Option<&'a str>,
}

/// Why a card was not saved, charged or deleted.
#[derive(Debug, thiserror::Error)]
pub enum CardError {
    /// The entry of the draw has closed: 409 `conflict`.
    #[error("the entry has closed, so no card can be saved")]
    Closed,
    /// The provider's limit of calls is used up: 503 `overloaded`. A retry is safe.
    #[error("many buyers are saving cards at this moment; try again")]
    Busy,
    /// The provider refused, or cannot be reached. A retry is safe.
    #[error(transparent)]
    Provider(#[from] ProviderError),
    /// The node lacks the keys that hash the draw's buyers.
    #[error("the node's key ring lacks the key {0}, which hashes the cards of this draw")]
    NoKey(u16),
    /// The database is unavailable.
    #[error(transparent)]
    Db(#[from] DbError),
}

impl From<CardError> for Refusal {
    fn from(error: CardError) -> Self {
        match error {
            CardError::Closed => Self::new(Code::Conflict, error.to_string()),
            CardError::Busy => Self::overloaded(error.to_string()).retry(CARD_TURN_WAIT_MAX),
            CardError::Provider(ProviderError::Refused { .. }) | CardError::NoKey(_) => {
                Self::internal(error)
            }
            CardError::Provider(_) => {
                Self::unavailable("the payment provider cannot be reached", error)
            }
            CardError::Db(error) => error.into(),
        }
    }
}

impl PaymentService {
    /// Stores or raises a consent. Returns the page on which the buyer enters a card, which is the
    /// same while it is open; `None` if a card is saved.
    pub async fn save_card(
        &self,
        request: CardPageRequest<'_>,
    ) -> Result<Option<String>, CardError> {
        let CardPageRequest { draw, user, consent, .. } = request;
        let card = saved_cards::store_consent(&self.0.db, draw, user, consent).await?;
        let card = card.ok_or(CardError::Closed)?;
        if card.is_saved {
            return Ok(None);
        }

        if let Some(open) = &card.page {
            if self.check_card_page(open).await? == CardPageStatus::Open {
                return Ok(Some(open.page.url.clone()));
            }
            // The page has ended. The row now says when, and whether its card counts.
            return Box::pin(self.save_card(request)).await;
        }
        self.open_card_page(&card, request).await
    }

    /// Reads the buyer's open page, if any, so that the next page of the shop knows the card.
    pub async fn check_card(&self, draw: &ConcertName, user: UserHash) -> Result<(), CardError> {
        let key = CardKey { draw: draw.to_string(), user: user.to_uuid() };
        if let Some(open) = saved_cards::load_open_page(&self.0.db, &key).await? {
            self.check_card_page(&open).await?;
        }
        Ok(())
    }

    async fn open_card_page(
        &self,
        card: &ConsentedCard,
        request: CardPageRequest<'_>,
    ) -> Result<Option<String>, CardError> {
        let (inner, key) = (&*self.0, &card.key);
        let region = inner.config.region.as_str();
        let created_us = card.created_at.unix_timestamp_nanos() / 1000;
        let idempotency_key =
            format!("boxoffice-card-{region}-{}-{}-{created_us}", key.draw, key.user.simple());
        let mut metadata =
            BTreeMap::from([("region", region.to_owned()), ("draw", key.draw.clone())]);
        metadata.extend(inner.config.installation.clone().map(|id| (INSTALLATION_KEY, id)));

        self.take_turn(PlannedCalls::TWO).await?;
        let customer = match &card.customer {
            Some(customer) => customer.clone(),
            None => {
                let new = inner.provider.create_customer(&idempotency_key, &metadata).await?;
                saved_cards::store_customer(&inner.db, key, &new).await?
            }
        };

        // A page that has ended must not be replayed for its key.
        let ended_us = card.check_after.unix_timestamp_nanos() / 1000;
        let new = NewCardPage {
            idempotency_key: format!("{idempotency_key}-{ended_us}"),
            customer,
            currency: request.consent.currency.to_string(),
            metadata,
            return_urls: request.return_urls.clone(),
            closes_s: card.read_minute.unix_timestamp() + CARD_PAGE_OPEN_S,
            language: request.language.map(str::to_owned),
        };
        let page = inner.provider.open_card_page(&new).await?;
        Ok(saved_cards::store_page(&inner.db, key, &page, inner.config.card_page_pause()).await?)
    }

    /// Reads a page at the provider. Stores its card, or forgets the page if it has expired.
    pub(super) async fn check_card_page(
        &self,
        open: &OpenCardPage,
    ) -> Result<CardPageStatus, CardError> {
        self.take_turn(PlannedCalls::ONE).await?;
        let status = self.0.provider.retrieve_card_page(&open.page.id).await?;
        let card = match &status {
            CardPageStatus::Open => return Ok(status),
            CardPageStatus::Closed => None,
            CardPageStatus::Saved { payment_method, fingerprint } => {
                let hash = match fingerprint.as_str() {
                    "" if open.needs_fingerprint => {
                        tracing::info!(draw = open.key.draw, "cards.fingerprint_missing");
                        None
                    }
                    // In other draws, the hash only shows that a card is saved.
                    "" => Some(self.hash_card(open, payment_method)?),
                    fingerprint => Some(self.hash_card(open, fingerprint)?),
                };
                Some((payment_method.as_str(), hash))
            }
        };
        if saved_cards::end_page(&self.0.db, open, card).await? {
            tracing::info!(draw = open.key.draw, "cards.saved");
        }
        Ok(status)
    }

    /// Equal in all regions, and different in each draw.
    fn hash_card(&self, open: &OpenCardPage, fingerprint: &str) -> Result<Uuid, CardError> {
        let draw = ConcertName::new(&open.key.draw);
        let draw = draw.map_err(|error| DbError::Corrupt(error.to_string()))?;
        let keys = self.0.config.keys.as_ref().ok_or(CardError::NoKey(open.hash_key))?.load();
        let key = u8::try_from(open.hash_key).ok();
        let hasher = key.and_then(|key| ConcertHasher::new(&keys, key).ok());
        let hasher = hasher.ok_or(CardError::NoKey(open.hash_key))?;
        Ok(hasher.identity(&draw, &format!("card {fingerprint}")).to_uuid())
    }

    pub(super) async fn take_turn(&self, calls: PlannedCalls) -> Result<(), CardError> {
        let has_turn = wait_for_turn(&self.0.db, calls, CARD_TURN_WAIT_MAX).await?;
        if has_turn { Ok(()) } else { Err(CardError::Busy) }
    }

    /// Takes the webhook about a completed page.
    pub(in crate::payments) async fn receive_card_page(
        &self,
        page: CompletedCardPage,
    ) -> Result<(), WebhookError> {
        let config = &self.0.config;
        if is_other_installation(config.installation.as_deref(), page.installation.as_deref()) {
            return Ok(());
        }
        if page.region != config.region.as_str() {
            return Err(WebhookError::Foreign(page.region));
        }
        saved_cards::check_now(&self.0.db, &page.id).await?;
        self.0.db.wake(WorkKind::Cards);
        Ok(())
    }
}
