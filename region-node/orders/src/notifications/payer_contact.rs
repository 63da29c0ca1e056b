//! Gives an order that was paid without an address the one that the provider has. Storing it sends
//! the tickets, as for a buyer who gives an address after the sale.
//!
//! An order that was restored from copies is mailed only at its latest address, which the digest of
//! its link recognises. Staff may have replaced the backup's or the payer's, and those must get no
//! codes. The digest is nil if the order had no address yet.

use common::reloaded::Reloaded;
use documents::texts::PageLanguage;
use region_api::order_link::OrderKey;
use region_api::wire::Contact;
use region_api::{EmailAddress, Entry, UserHash};
use store::db::statements::statements;
use store::db::{Db, DbError, EnabledChannels};
use store::node_keys::NodeKeys;
use store::notifications::event::NotificationEvent;
use store::notifications::store::{NotificationSubject, store};
use uuid::Uuid;

use super::sql::contact::{self, GivenContact};
use super::sql::delivery::{ClaimedNotification, DeliveryResult};
use crate::limits::CARD_TURN_WAIT_MAX;
use crate::provider::stripe::StripeClient;
use crate::provider::turns::{PlannedCalls, wait_for_turn};
use crate::provider::{PayerContact, ProviderError};

statements! {
    /// Only a restored order has a digest here, until its address changes.
    ASKED_ORDER finds [
        "reservation_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
        "ticket_concert_id_entry_number_key(concert_id, entry, number)",
    ] returns AskedOrder {
        user_hash: Uuid, signed_id: Option<String>, intent: Option<String>, email: Option<String>,
        link_digest: Option<Uuid>, is_halted: bool,
    } = "
SELECT user_hash, signed_id, intent, (
    SELECT nullif(email, '') FROM contact k
    WHERE k.concert_id = $1 AND k.entry = $2 AND k.user_hash = r.user_hash) AS email, (
    SELECT link_digest FROM ticket t WHERE t.concert_id = $1 AND t.entry = $2 AND t.number = 1),
    (SELECT halt_reason FROM region) IS NOT NULL AS is_halted
FROM reservation r WHERE concert_id = $1 AND entry = $2";
}

/// Handles `payer.asked`. The result is never `Delivered`, because this sends no mail itself.
pub(super) async fn adopt(
    db: &Db,
    provider: Option<&StripeClient>,
    keys: Option<&Reloaded<NodeKeys>>,
    &ClaimedNotification { concert_id, entry, .. }: &ClaimedNotification,
) -> Result<DeliveryResult, DbError> {
    let Some(order) = load(db, concert_id, entry).await? else {
        return Ok(DeliveryResult::Obsolete);
    };
    let Some(signed_id) = &order.signed_id else { return Ok(DeliveryResult::Obsolete) };
    // `region continue` may still book refunds and other seats.
    if order.is_halted && order.link_digest.is_some() {
        return Ok(DeliveryResult::postponed());
    }
    let digest_of = |email: &str| Some(OrderKey::new(&keys?.load(), signed_id, email)?.digest());
    match (&order.email, order.link_digest) {
        (Some(_), None) => return Ok(DeliveryResult::Obsolete),
        (Some(email), Some(own)) if digest_of(email) == Some(own) => {
            mail_tickets_again(db, concert_id, entry).await?;
            return Ok(DeliveryResult::Obsolete);
        }
        _ => {}
    }

    let (Some(provider), Some(intent)) = (provider, &order.intent) else {
        return Ok(DeliveryResult::Obsolete);
    };
    if !wait_for_turn(db, PlannedCalls::TWO, CARD_TURN_WAIT_MAX).await? {
        return Ok(DeliveryResult::postponed());
    }
    let payer = match find_payer(provider, intent).await {
        Ok(Some(payer)) => payer,
        Ok(None) => return Ok(DeliveryResult::Obsolete),
        Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
    };
    if order.link_digest.is_some_and(|own| !own.is_nil() && digest_of(&payer.email) != Some(own)) {
        return Ok(DeliveryResult::Obsolete);
    }

    // The buyer may have given an address during the calls.
    if let (Ok(email), Some(_), Some(entry)) = (
        payer.email.parse::<EmailAddress>(),
        load(db, concert_id, entry).await?.filter(|latest| latest.email == order.email),
        Entry::from_i64(entry),
    ) {
        let given = GivenContact {
            concert_id,
            entry,
            user: UserHash::from_uuid(order.user_hash),
            signed_id,
            contact: &Contact { name: String::new(), email: email.as_str().to_owned() },
            language: &payer.language.tag,
        };
        contact::give(db, &given).await?;
    }
    Ok(DeliveryResult::Obsolete)
}

/// For a restored order whose address the backup already has.
async fn mail_tickets_again(db: &Db, concert_id: i32, entry: i64) -> Result<(), DbError> {
    let channels = EnabledChannels { mail: true, webhook: false };
    let about = [NotificationSubject::order(concert_id, entry)].into_iter();
    store(&db.client().await?, channels, NotificationEvent::OrderPaid, about).await?;
    Ok(())
}

async fn load(db: &Db, concert_id: i32, entry: i64) -> Result<Option<AskedOrder>, DbError> {
    let row = db.query_opt(ASKED_ORDER.sql, &[&concert_id, &entry]).await?;
    Ok(row.as_ref().map(AskedOrder::read))
}

/// The charge of a saved card has no page, so only the card has an address.
async fn find_payer(
    provider: &StripeClient,
    intent: &str,
) -> Result<Option<PayerContact>, ProviderError> {
    if let Some(payer) = provider.find_payer(intent).await? {
        return Ok(Some(payer));
    }
    let email = provider.find_billing_email(intent).await?;
    Ok(email.map(|email| PayerContact { email, language: PageLanguage::shop_default() }))
}
