//! Personal data: exports and deletes that of one person, and keeps the salts under which people
//! are in archives.
//!
//! A user selects all orders of that user. An address selects only the orders that have it, because
//! one user may order for several people. An address that staff have replaced selects only the
//! records of that change.
//!
//! Operators do this rarely, so it reads the whole key of `contact` and asks every concert for the
//! user, instead of an index that a sale would pay for.

use crate::tickets::order_links::END_LINKS;
use deadpool_postgres::Transaction;
use inventory::unopened_payment_time;
use region_api::EmailAddress;
use region_api::wire::people::{
    PersonForgotten, PersonFound, PersonRequest, PersonSalts, PersonalData,
};
use serde_json::{Value, json};
use store::concerts::concert_lock::record_operator_action;
use store::db::statements::statements;
use store::db::{Db, DbError, execute, query, query_one};
use uuid::Uuid;

use crate::{name_words, ticket_names};

/// The reservations of other users than `$1` that have the address `$2`, or had it to their end.
macro_rules! addressed {
    () => {
        "addressed AS MATERIALIZED (
    SELECT concert_id, entry, user_hash FROM (
        SELECT concert_id, entry, user_hash FROM contact WHERE lower(email) = lower($2)
        UNION
        SELECT concert_id, entry, user_hash FROM invoice_recipient WHERE email_hash = hash_email($2)
        OFFSET 0
    ) k WHERE user_hash <> ALL ($1::uuid[]))"
    };
}

/// The time of the last record in `k.changes` that has the address `$1`, which follows the name.
macro_rules! last_record {
    () => {
        "(SELECT max(key::numeric) FROM jsonb_each(k.changes) WHERE lower($1) IN (
    lower(substring(value ->> 'from' FROM '[^ ]*$')),
    lower(substring(value ->> 'to' FROM '[^ ]*$'))))"
    };
}

statements! {
    /// Leaves out what grants access: signed ids, ticket codes, and the secrets of payments and
    /// links. Buyer and new owner of a ticket learn nothing about each other.
    EXPORT finds [
        "contact_email(lower(email))", "contact_pkey(user_hash)", "contact_pkey(concert_id, entry)",
        "reservation_request(concert_id, user_hash)", "ticket_copy_user(user_hash)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
        "payment_reservation(concert_id, entry)", "reservation_pkey(concert_id, entry)",
        "ticket_owner(owner_hash)", "ticket_copy_owner(owner_hash)",
        "billing_address_user(user_hash)", "invoice_user(user_hash)",
        "invoice_recipient_user(user_hash)", "invoice_recipient_email_hash(email_hash)",
        "invoice_order(concert_id, entry)",
        "owner_contact_owner(owner_hash)", "owner_contact_email(lower(email))",
        "billing_address_pkey(concert_id, entry)", "ticket_pkey(ticket_id)",
    ] = concat!("
WITH recipient AS MATERIALIZED (
    SELECT * FROM invoice_recipient WHERE user_hash = ANY ($1) OR email_hash = hash_email($2)
), ", addressed!(), ", addressed_order AS MATERIALIZED (
    SELECT r.* FROM addressed a CROSS JOIN LATERAL (
        SELECT * FROM reservation r WHERE r.concert_id = a.concert_id AND r.entry = a.entry LIMIT 1
    ) r WHERE r.user_hash = a.user_hash AND r.state <> 'alias'
)
SELECT json_build_object(
    'contacts', ARRAY(
        SELECT json_build_object(
            'concert', (SELECT concert FROM concert c WHERE c.concert_id = n.concert_id),
            'entry', entry, 'user_hash', user_hash, 'name', name, 'email', email,
            'language', language, 'changes', CASE WHEN user_hash = ANY ($1) THEN changes END,
            'names', CASE WHEN names IS NOT NULL THEN ARRAY(
                SELECT names[place] FROM generate_series(1, array_upper(names, 1)) place
                WHERE (SELECT bool_or(t.number = place AND t.owner_hash <> n.user_hash)
                       FROM ticket t WHERE t.concert_id = n.concert_id AND t.entry = n.entry
                      ) IS NOT TRUE) END)
        FROM contact n WHERE user_hash = ANY ($1) OR lower(email) = lower($2)
        UNION ALL
        SELECT json_build_object(
            'concert', (SELECT concert FROM concert c WHERE c.concert_id = n.concert_id),
            'ticket_id', ticket_id, 'user_hash', owner_hash, 'email', email, 'language', language)
        FROM owner_contact n WHERE owner_hash = ANY ($1) OR lower(email) = lower($2)
        UNION ALL
        SELECT json_build_object(
            'concert', (SELECT concert FROM concert c WHERE c.concert_id = n.concert_id),
            'entry', entry, 'user_hash', user_hash, 'email_hash', encode(email_hash, 'hex'))
        FROM recipient n),
    'reservations', ARRAY(
        SELECT to_jsonb(r) - 'signed_id' - 'concert_id' || jsonb_build_object(
            'concert', (SELECT concert FROM concert c WHERE c.concert_id = r.concert_id),
            'last_payment_at', nullif(r.last_payment_at, ", unopened_payment_time!(), "),
            'tickets', ARRAY(
                SELECT to_jsonb(t) - 'concert_id' - 'changed_in' - 'offer_key' - 'owner_hash'
                FROM ticket t
                WHERE t.concert_id = r.concert_id AND t.entry = r.entry ORDER BY t.number),
            'payments', ARRAY(
                SELECT json_build_object('intent', intent, 'amount', amount, 'currency', currency,
                    'status', status, 'created_at', created_at, 'payer', payer, 'mailbox', mailbox,
                    'account_holder', account_holder)
                FROM payment p WHERE p.concert_id = r.concert_id AND p.entry = r.entry))
        FROM (
            SELECT r.* FROM concert c CROSS JOIN unnest($1::uuid[]) u (user_hash)
            CROSS JOIN LATERAL (
                SELECT * FROM reservation r WHERE r.concert_id = c.concert_id
                    AND r.user_hash = u.user_hash AND r.state <> 'alias'
                ORDER BY r.request_id
            ) r WHERE c.deleted_at IS NULL
            UNION ALL SELECT * FROM addressed_order
        ) r),
    'ticket_copies', ARRAY(
        SELECT to_jsonb(t) - 'code' - 'reservation' - 'changed_in' - 'owner_hash'
        FROM ticket_copy t WHERE user_hash = ANY ($1)),
    'received_tickets', ARRAY(
        SELECT to_jsonb(t) FROM (
            SELECT (SELECT concert FROM concert c WHERE c.concert_id = t.concert_id),
                   ticket_id, owner_hash, status, used_at, transferred_at,
                   (SELECT max(names[t.number]) FILTER (WHERE k.user_hash = (
                        SELECT user_hash FROM reservation r
                        WHERE r.concert_id = t.concert_id AND r.entry = t.entry))
                    FROM contact k WHERE k.concert_id = t.concert_id AND k.entry = t.entry) AS name
            FROM (", ticket_names::received_tickets!(), ") t
            UNION ALL
            SELECT concert, ticket_id, t.owner_hash, status, used_at, NULL, NULL
            FROM unnest($1::uuid[]) u (owner_hash) CROSS JOIN LATERAL (
                SELECT * FROM ticket_copy t WHERE t.owner_hash = u.owner_hash OFFSET 0
            ) t
        ) t),
    'billing_addresses', ARRAY(
        SELECT b.address || jsonb_build_object('entry', entry,
            'concert', (SELECT concert FROM concert c WHERE c.concert_id = b.concert_id))
        FROM (
            SELECT * FROM billing_address WHERE user_hash = ANY ($1)
            UNION ALL
            SELECT b.* FROM addressed_order r CROSS JOIN LATERAL (
                SELECT * FROM billing_address b
                WHERE b.concert_id = r.concert_id AND b.entry = r.entry LIMIT 1
            ) b
        ) b),
    'invoices', ARRAY(
        SELECT document FROM invoice WHERE user_hash = ANY ($1)
        UNION ALL
        SELECT i.document FROM (
            SELECT concert_id, entry FROM recipient
            UNION SELECT concert_id, entry FROM addressed_order
        ) n CROSS JOIN LATERAL (
            SELECT * FROM invoice i WHERE i.concert_id = n.concert_id AND i.entry = n.entry
            ORDER BY i.ordinal OFFSET 0
        ) i WHERE (i.user_hash = ANY ($1)) IS NOT TRUE),
    'salts', (
        SELECT coalesce(json_object_agg(user_hash, salt), '{}') FROM person_salt
        WHERE user_hash = ANY ($1 || ARRAY(SELECT user_hash FROM recipient)))
)::text");

    /// The order is no longer this person's, so the row has nothing else of it.
    EXPORT_REPLACED finds ["contact"] = concat!("
SELECT jsonb_build_object('email', $1::text, 'is_replaced', true,
    'concert', (SELECT concert FROM concert c WHERE c.concert_id = k.concert_id))
FROM contact k
WHERE changes IS NOT NULL AND lower(email) <> lower($1) AND ", last_record!(), " IS NOT NULL");

    /// Leaves out the address of the provider's page, which grants access too.
    EXPORT_DRAWS finds [
        "draw_card_pkey(draw, user_hash)", "draw_entry_user(user_hash)",
        "draw_wish_pkey(concert_id, entry, user_hash)", "draw_entry_pkey(concert_id, entry)",
        "contact_email(lower(email))", "invoice_recipient_email_hash(email_hash)",
    ] = concat!("
WITH ", addressed!(), ", addressed_entry AS MATERIALIZED (
    SELECT e.* FROM addressed a CROSS JOIN LATERAL (
        SELECT * FROM draw_entry e WHERE e.concert_id = a.concert_id AND e.entry = a.entry LIMIT 1
    ) e WHERE e.user_hash = a.user_hash
)
SELECT to_jsonb(ARRAY(
    SELECT to_jsonb(e) - 'concert_id' || jsonb_build_object(
        'concert', (SELECT concert FROM concert c WHERE c.concert_id = e.concert_id),
        'ranks', (SELECT ranks FROM draw_wish w WHERE w.concert_id = e.concert_id
                  AND w.entry = e.entry AND w.user_hash = e.user_hash))
    FROM (
        SELECT * FROM draw_entry WHERE user_hash = ANY ($1) UNION ALL SELECT * FROM addressed_entry
    ) e)) AS entries,
to_jsonb(ARRAY(
    SELECT to_jsonb(k) - 'session' - 'checkout_url' FROM (
        SELECT draw, user_hash FROM draw CROSS JOIN unnest($1::uuid[]) u (user_hash)
        UNION SELECT draw_name, user_hash FROM addressed_entry JOIN concert USING (concert_id)
    ) d CROSS JOIN LATERAL (
        SELECT * FROM draw_card k WHERE k.draw = d.draw AND k.user_hash = d.user_hash LIMIT 1
    ) k)) AS cards");

    EXPORT_LIST_ENTRIES finds ["list_entry_email(lower(email))", "list_entry_pkey(user_hash)"] = "
SELECT to_jsonb(ARRAY(SELECT to_jsonb(e) FROM (
    SELECT (SELECT concert FROM concert c WHERE c.concert_id = l.concert_id), user_hash,
           identity_hash, quantity, any_quantity, tiers, name, email, language, place_ms, state,
           created_at, called_at, entry
    FROM list_entry l WHERE user_hash = ANY ($1) OR lower(email) = lower($2)
) e))";

    DELETE_LIST_ENTRIES finds ["list_entry_email(lower(email))", "list_entry_pkey(user_hash)"] = "
DELETE FROM list_entry WHERE user_hash = ANY ($1) OR lower(email) = lower($2)";

    DELETE_CONTACTS finds ["contact_email(lower(email))", "contact_pkey(user_hash)"] = "
DELETE FROM contact WHERE user_hash = ANY ($1) OR lower(email) = lower($2)";

    DELETE_OWNERS finds ["owner_contact_owner(owner_hash)", "owner_contact_email(lower(email))"] = "
DELETE FROM owner_contact WHERE owner_hash = ANY ($1) OR lower(email) = lower($2)";

    DELETE_RECIPIENTS finds [
        "invoice_recipient_user(user_hash)", "invoice_recipient_email_hash(email_hash)",
    ] = "
DELETE FROM invoice_recipient WHERE user_hash = ANY ($1) OR email_hash = hash_email($2)";

    DELETE_BILLING_ADDRESSES finds [
        "billing_address_user(user_hash)", "billing_address_pkey(concert_id, entry)",
        "contact_email(lower(email))", "invoice_recipient_email_hash(email_hash)",
    ] = concat!("
WITH ", addressed!(), "
DELETE FROM billing_address WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM billing_address WHERE user_hash = ANY ($1)
    UNION ALL
    SELECT b.ctid FROM addressed a CROSS JOIN LATERAL (
        SELECT ctid, user_hash FROM billing_address b
        WHERE b.concert_id = a.concert_id AND b.entry = a.entry LIMIT 1
    ) b WHERE b.user_hash = a.user_hash))");

    /// Earlier records go too, because they have the names that belonged to this address.
    DELETE_RECORDS finds ["contact"] = concat!("
UPDATE contact k SET changes = (
    SELECT jsonb_object_agg(key, value) FROM jsonb_each(k.changes)
    WHERE key::numeric > ", last_record!(), ")
WHERE changes IS NOT NULL AND ", last_record!(), " IS NOT NULL RETURNING concert_id, entry");
}

/// Loads all that the region stores about a person. The audit log gets the operator's name, but not
/// the person's.
pub async fn export(
    db: &Db,
    person: &PersonRequest,
    operator: &str,
) -> Result<PersonalData, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let data = load(&tx, person).await?;
    record_operator_action(&tx, operator, "export person", &json!({})).await?;
    tx.commit().await?;
    Ok(data)
}

/// Counts what [`export`] would give.
pub async fn find(db: &Db, person: &PersonRequest) -> Result<PersonFound, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    Ok(PersonFound::from(&load(&tx, person).await?))
}

async fn load(tx: &Transaction<'_>, person: &PersonRequest) -> Result<PersonalData, DbError> {
    let email = person.email.as_deref().map(EmailAddress::search_text);
    let row = query_one(tx, EXPORT.sql, &[&person.users, &email]).await?;
    let draws = query_one(tx, EXPORT_DRAWS.sql, &[&person.users, &email]).await?;
    let listed = query_one(tx, EXPORT_LIST_ENTRIES.sql, &[&person.users, &email]).await?;

    let corrupt = |error: serde_json::Error| DbError::Corrupt(error.to_string());
    let rows = |column| serde_json::from_value(draws.get(column)).map_err(corrupt);
    let mut others: PersonalData = serde_json::from_str(row.get(0)).map_err(corrupt)?;
    let replaced = query(tx, EXPORT_REPLACED.sql, &[&email]).await?;
    others.contacts.extend(replaced.iter().map(|row| row.get::<_, Value>(0)));
    Ok(PersonalData {
        draw_entries: rows("entries")?,
        saved_cards: rows("cards")?,
        waiting_list_entries: serde_json::from_value(listed.get(0)).map_err(corrupt)?,
        ..others
    })
}

/// Deletes a person's contacts, replaced addresses, names on tickets, entries of waiting lists and
/// billing addresses, and the salts of the users, but no invoice. Idempotent.
pub async fn forget(
    db: &Db,
    person: &PersonRequest,
    operator: &str,
) -> Result<PersonForgotten, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let email = person.email.as_deref().map(EmailAddress::search_text);
    // First, because the contacts lead to them.
    execute(&tx, END_LINKS.sql, &[&person.users, &email]).await?;
    let mut changed = ticket_names::forget_received(&tx, &person.users, email.as_deref()).await?;
    let of_others = ticket_names::forget_bought(&tx, &person.users, email.as_deref()).await?;
    let deleted = execute(&tx, DELETE_BILLING_ADDRESSES.sql, &[&person.users, &email]).await?
        + execute(&tx, DELETE_CONTACTS.sql, &[&person.users, &email]).await?
        + execute(&tx, DELETE_OWNERS.sql, &[&person.users, &email]).await?
        + execute(&tx, DELETE_LIST_ENTRIES.sql, &[&person.users, &email]).await?
        + execute(&tx, DELETE_RECIPIENTS.sql, &[&person.users, &email]).await?;

    let records = query(&tx, DELETE_RECORDS.sql, &[&email]).await?;
    changed.extend(records.iter().map(|row| (row.get("concert_id"), row.get("entry"))));
    let contacts = deleted + changed.len() as u64;
    changed.extend(ticket_names::restore(&tx, of_others).await?);
    // The words of the search must not outlast this transaction either.
    for (concert_id, entry) in changed {
        name_words::index(&tx, concert_id, &[entry]).await?;
    }

    let delete = "DELETE FROM person_salt WHERE user_hash = ANY ($1)";
    let salts = execute(&tx, delete, &[&person.users]).await?;
    let forgotten = PersonForgotten { contacts, salts };
    record_operator_action(&tx, operator, "forget person", &json!(forgotten)).await?;
    tx.commit().await?;
    Ok(forgotten)
}

/// Stores the proposed salts of those users who have none. Returns the salts of all of them.
pub async fn store_salts(db: &Db, proposed: &PersonSalts) -> Result<PersonSalts, DbError> {
    let (users, salts): (Vec<Uuid>, Vec<Uuid>) = proposed.salts.iter().unzip();
    let insert = "INSERT INTO person_salt SELECT * FROM unnest($1::uuid[], $2::uuid[])
                  ON CONFLICT (user_hash) DO UPDATE SET salt = person_salt.salt
                  RETURNING user_hash, salt";
    let rows = db.query(insert, &[&users, &salts]).await?;
    Ok(PersonSalts {
        salts: rows.iter().map(|row| (row.get("user_hash"), row.get("salt"))).collect(),
    })
}
