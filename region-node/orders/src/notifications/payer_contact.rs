//! Gives an order that was paid without an address the one that the provider has. Storing it sends
//! the tickets, as for a buyer who gives an address after the sale.

use documents::texts::PageLanguage;
use region_api::wire::Contact;
use region_api::{EmailAddress, Entry, UserHash};
use store::db::statements::statements;
use store::db::{Db, DbError};
use uuid::Uuid;

use super::sql::contact::{self, GivenContact};
use super::sql::delivery::{ClaimedNotification, DeliveryResult};
use crate::limits::CARD_TURN_WAIT_MAX;
use crate::provider::stripe::StripeClient;
use crate::provider::turns::{PlannedCalls, wait_for_turn};
use crate::provider::{PayerContact, ProviderError};

statements! {
    ORDER_WITHOUT_CONTACT finds [
        "reservation_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
    ] returns OrderWithoutContact {
        user_hash: Uuid, signed_id: Option<String>, intent: Option<String>
    } = "
SELECT user_hash, signed_id, intent FROM reservation r
WHERE concert_id = $1 AND entry = $2 AND (
    SELECT nullif(email <> '', false) FROM contact k
    WHERE k.concert_id = $1 AND k.entry = $2 AND k.user_hash = r.user_hash) IS NULL";
}

/// Handles `payer.asked`. The result is never `Delivered`, because this sends no mail itself.
pub(super) async fn adopt(
    db: &Db,
    provider: Option<&StripeClient>,
    &ClaimedNotification { concert_id, entry, .. }: &ClaimedNotification,
) -> Result<DeliveryResult, DbError> {
    let order = load(db, concert_id, entry).await?;
    let Some(OrderWithoutContact { user_hash, signed_id: Some(signed_id), intent: Some(intent) }) =
        order
    else {
        return Ok(DeliveryResult::Obsolete);
    };
    let Some(provider) = provider else { return Ok(DeliveryResult::Obsolete) };
    if !wait_for_turn(db, PlannedCalls::TWO, CARD_TURN_WAIT_MAX).await? {
        return Ok(DeliveryResult::postponed());
    }
    let payer = match find_payer(provider, &intent).await {
        Ok(Some(payer)) => payer,
        Ok(None) => return Ok(DeliveryResult::Obsolete),
        Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
    };

    // The buyer may have given an address during the calls.
    if let (Ok(email), Some(_), Some(entry)) = (
        payer.email.parse::<EmailAddress>(),
        load(db, concert_id, entry).await?,
        Entry::from_i64(entry),
    ) {
        let given = GivenContact {
            concert_id,
            entry,
            user: UserHash::from_uuid(user_hash),
            signed_id: &signed_id,
            contact: &Contact { name: String::new(), email: email.as_str().to_owned() },
            language: &payer.language.tag,
        };
        contact::give(db, &given).await?;
    }
    Ok(DeliveryResult::Obsolete)
}

async fn load(
    db: &Db,
    concert_id: i32,
    entry: i64,
) -> Result<Option<OrderWithoutContact>, DbError> {
    let row = db.query_opt(ORDER_WITHOUT_CONTACT.sql, &[&concert_id, &entry]).await?;
    Ok(row.as_ref().map(OrderWithoutContact::read))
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
