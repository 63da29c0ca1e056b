//! The recipients of invoices: what remains of a contact that ends by age or with the archiving.
//!
//! The statement that deletes the contact stores the recipient, so links in mails never stop
//! working. It has no keys, so it copies the address. [`run`] replaces that by the links' key.

use crate::limits::{DELETION_BATCH_ROWS, DELETION_INTERVAL};
use crate::notifications::sql::order_links;
use common::reloaded::Reloaded;
use region_api::keys::KeyRing;
use region_api::order_link::OrderKey;
use region_api::wire::Invoice;
use region_api::{OrderNumber, ReservationId};
use store::db::background::BackgroundTask;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};
use store::node_keys::NodeKeys;
use tokio_util::sync::CancellationToken;

statements! {
    WITH_ADDRESS finds ["invoice_recipient_address()"]
    returns AddressedRecipient { signed_id: String, email: String } = "
SELECT signed_id, email FROM invoice_recipient WHERE email IS NOT NULL ORDER BY email LIMIT $1";

    /// Leaves a recipient whose address has changed since it was read.
    REPLACE_ADDRESS finds ["invoice_recipient_pkey(signed_id)"] = "
UPDATE invoice_recipient SET email = NULL, link_key = $3
WHERE signed_id = $1 AND email IS NOT DISTINCT FROM $2";

    RECIPIENT finds ["invoice_recipient_pkey(signed_id)"]
    returns InvoiceRecipient { entry: i64, email: Option<String>, link_key: Option<String> } = "
SELECT entry, email, link_key FROM invoice_recipient WHERE signed_id = $1";

    KEPT_DOCUMENTS finds ["invoice_order(concert_id, entry)"] = "
SELECT jsonb_agg(document) AS invoices FROM (
    SELECT document FROM invoice
    WHERE concert_id = $1 AND entry = $2 AND coalesce(user_hash, $3) = $3 ORDER BY ordinal
) i";
}

/// How a visitor shows that an order is theirs.
#[derive(Clone, Copy)]
pub enum BuyerCredential {
    /// The caller has checked that the session owns the reservation.
    Session,
    /// The key in the link of a mail.
    Link(OrderKey),
}

/// Loads the documents of an order without its reservation. `id` is the verified content of
/// `signed_id`. Empty if the credential does not open them.
pub async fn load_documents(
    db: &Db,
    keys: &Reloaded<NodeKeys>,
    id: &ReservationId,
    signed_id: &str,
    credential: BuyerCredential,
) -> Result<Vec<Invoice>, DbError> {
    let select = "SELECT concert_id FROM concert WHERE concert = $1";
    let Some(concert) = db.query_opt(select, &[&id.concert.as_str()]).await? else {
        return Ok(Vec::new());
    };
    let concert_id: i32 = concert.get("concert_id");

    // The contact is read first, because it may become a recipient meanwhile.
    let contact = order_links::load_address(db, concert_id, id).await?;
    let row = db.query_opt(RECIPIENT.sql, &[&signed_id]).await?;
    let recipient = row.as_ref().map(InvoiceRecipient::read);
    if let BuyerCredential::Link(key) = credential {
        let expected = expected_key(&keys.load(), signed_id, contact, recipient.as_ref());
        if !expected.is_some_and(|expected| expected.matches(key)) {
            return Ok(Vec::new());
        }
    }

    // The recipient knows the entry behind an alias.
    let entry = recipient.as_ref().map_or(id.entry.to_i64(), |recipient| recipient.entry);
    let row = db.query_one(KEPT_DOCUMENTS.sql, &[&concert_id, &entry, &id.user.to_uuid()]).await?;
    let mut documents: Vec<Invoice> = row.json_or_null("invoices")?.unwrap_or_default();
    if recipient.is_none() {
        // A restored database may have given the entry to another buyer.
        let order = OrderNumber::of(id).to_string();
        documents.retain(|document| document.order == order);
    }
    Ok(documents)
}

fn expected_key(
    ring: &KeyRing,
    signed_id: &str,
    contact: Option<String>,
    recipient: Option<&InvoiceRecipient>,
) -> Option<OrderKey> {
    match contact.or_else(|| recipient?.email.clone()) {
        Some(email) => OrderKey::new(ring, signed_id, &email),
        None => OrderKey::find(recipient?.link_key.as_deref()?),
    }
}

/// Replaces the addresses of new recipients until `shutdown`.
pub async fn run(db: Db, keys: Reloaded<NodeKeys>, shutdown: CancellationToken) {
    let task = BackgroundTask::periodic("invoice_recipients", DELETION_INTERVAL);
    task.run(&shutdown, (db, keys), |(db, keys)| Box::pin(replace_addresses(db, keys))).await;
}

async fn replace_addresses(db: &Db, keys: &Reloaded<NodeKeys>) -> Result<(), DbError> {
    loop {
        let rows = db.query(WITH_ADDRESS.sql, &[&DELETION_BATCH_ROWS]).await?;
        if rows.is_empty() {
            return Ok(());
        }
        for row in rows {
            let AddressedRecipient { signed_id, email } = AddressedRecipient::read(&row);
            let key = OrderKey::new(&keys.load(), &signed_id, &email).map(OrderKey::to_parameter);
            db.execute(REPLACE_ADDRESS.sql, &[&signed_id, &email, &key]).await?;
        }
    }
}
