//! A buyer corrects the address of a paid order. As when staff do it, the codes that the former
//! address has got stop admitting, unless the doors are open.

use region_api::IdentityHash;
use store::concerts::concert_lock::{FencingToken, check_may_write};
use store::db::statements::statements;
use store::db::{Db, DbError, query, query_opt};
use uuid::Uuid;

use super::changes::{LOCK_ITS_TICKETS, LockedTicket, replace_buyers_codes};
use crate::notifications::sql::contact::{GivenContact, SoldAddress, store_contact};

statements! {
    LOCK_OWN_ORDER finds ["reservation_pkey(concert_id, entry)"]
    returns CorrectedOrder {
        entry: i64, is_buyers: bool, identity_hash: Option<Uuid>, tier: Option<String>,
    } = "
SELECT entry, user_hash = $3 AND state = 'sold' AS is_buyers, identity_hash,
       (SELECT name FROM tier t WHERE t.concert_id = $1 AND t.tier = r.tier) AS tier
FROM reservation r WHERE concert_id = $1 AND entry = coalesce(
    (SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2
) FOR NO KEY UPDATE";
}

/// Replaces the address and the codes, and mails the tickets. `are_doors_open` answers for the name
/// of a tier, pass or trip. Returns `false` if the order is not sold, or was changed too often.
pub async fn correct_address(
    db: &Db,
    given: &GivenContact<'_>,
    fencing: FencingToken,
    are_doors_open: impl Fn(&str) -> bool,
) -> Result<bool, DbError> {
    let (concert_id, entry, buyer) = (given.concert_id, given.entry.to_i64(), given.user.to_uuid());
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let row = query_opt(&tx, LOCK_OWN_ORDER.sql, &[&concert_id, &entry, &buyer]).await?;
    let Some(order) = row.as_ref().map(CorrectedOrder::read).filter(|it| it.is_buyers) else {
        return Ok(false);
    };
    let rows = query(&tx, LOCK_ITS_TICKETS.sql, &[&concert_id, &order.entry, &buyer]).await?;
    let tickets = Vec::from_iter(rows.iter().map(LockedTicket::read));
    // An older copy of the database may lack a transfer or a refund.
    check_may_write(&tx, concert_id, fencing).await?;

    // A simultaneous request may have made the same correction, and mailed its codes.
    if store_contact(db, &tx, given, SoldAddress::Keep).await? {
        tx.commit().await?;
        return Ok(true);
    }
    if !store_contact(db, &tx, given, SoldAddress::Replace).await? {
        return Ok(false);
    }
    let identity = order.identity_hash.map(IdentityHash::from_uuid);
    let is_personal = identity.is_some_and(|it| it.code_number().is_none());
    if !is_personal && !order.tier.as_deref().is_some_and(are_doors_open) {
        replace_buyers_codes(&tx, &tickets, buyer).await?;
    }
    tx.commit().await?;
    Ok(true)
}
