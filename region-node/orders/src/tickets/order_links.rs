//! The digests by which an order's link opens it without the buyer's address: in the backup region,
//! and after the order was restored from copies.
//!
//! A trigger marks the tickets of an order as changed when its address changes.

use inventory::peers::peer_tls::PeerClient;
use region_api::ReservationId;
use region_api::order_link::OrderKey;
use region_api::wire::SoldTicket;
use region_api::wire::ticket_copies::LinkDigestsRequest;
use store::db::statements::statements;
use store::db::{Db, DbError};
use uuid::Uuid;

use super::TicketService;
use super::ticket_copier::CopyProgress;
use crate::limits::LINK_DIGESTS_PER_MESSAGE;

statements! {
    /// One row for each id, also for an unknown one.
    LINKS_OF_TICKETS finds [
        "ticket_pkey(ticket_id)", "reservation_pkey(concert_id, entry)",
        "contact_pkey(concert_id, entry, user_hash)",
    ] returns TicketLinkRow {
        n: i64, link_digest: Option<Uuid>, signed_id: Option<String>, email: Option<String>,
    } = "
SELECT asked.n, t.link_digest, k.signed_id, nullif(k.email, '') AS email
FROM unnest($1::uuid[]) WITH ORDINALITY asked (ticket_id, n)
LEFT JOIN LATERAL (SELECT * FROM ticket t WHERE t.ticket_id = asked.ticket_id LIMIT 1) t ON true
LEFT JOIN LATERAL (
    SELECT * FROM contact k
    WHERE k.concert_id = t.concert_id AND k.entry = t.entry AND k.user_hash = (
        SELECT user_hash FROM reservation r WHERE r.concert_id = t.concert_id AND r.entry = t.entry)
    LIMIT 1
) k ON true";

    COPIES_WITHOUT_LINK finds ["ticket_copy_without_link(region)"] = "
SELECT ticket_id FROM ticket_copy WHERE region = $1 AND link_digest IS NULL LIMIT $2";

    /// A digest that has come with a change meanwhile is the newer one.
    ADD_LINKS finds ["ticket_copy_pkey(ticket_id)"] = "
UPDATE ticket_copy
SET link_digest = coalesce(link_digest, ($2::uuid[])[array_position($1::uuid[], ticket_id)])
WHERE ticket_id = ANY ($1::uuid[])";

    /// Only for orders without an address, because a copy may be older than a change of it.
    RESTORE_LINKS finds [
        "ticket_pkey(ticket_id)", "contact_pkey(concert_id, entry)",
    ] = "
UPDATE ticket t SET link_digest = ($2::uuid[])[array_position($1::uuid[], ticket_id)]
WHERE ticket_id = ANY ($1::uuid[]) AND (
    SELECT bool_or(email <> '') FROM contact k
    WHERE k.concert_id = t.concert_id AND k.entry = t.entry) IS NOT TRUE";

    RESTORED_TICKETS finds ["ticket_concert_id_entry_number_key(concert_id, entry)"] = "
SELECT ticket_id FROM ticket
WHERE concert_id = (SELECT concert_id FROM concert WHERE concert = $1) AND entry = $2
    AND link_digest = $3
ORDER BY number";

    /// Has the tickets of a person copied again. `$1` are the person's hashes, `$2` the address.
    END_LINKS finds [
        "contact_email(lower(email))", "contact_pkey(user_hash)", "ticket_pkey(ticket_id)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
    ] = "
UPDATE ticket SET link_digest = NULL WHERE ticket_id = ANY (ARRAY(
    SELECT t.ticket_id FROM contact k CROSS JOIN LATERAL (
        SELECT ticket_id FROM ticket t WHERE t.concert_id = k.concert_id AND t.entry = k.entry
        OFFSET 0
    ) t WHERE k.user_hash = ANY ($1) OR lower(k.email) = lower($2)))";
}

impl TicketService {
    /// The digests of the links of these tickets' orders, in the same order. Nil without a link.
    pub async fn link_digests(&self, tickets: &[Uuid]) -> Result<Vec<Uuid>, DbError> {
        let mut digests = vec![Uuid::nil(); tickets.len()];
        if tickets.is_empty() {
            return Ok(digests);
        }
        for row in self.db.query(LINKS_OF_TICKETS.sql, &[&tickets]).await? {
            let TicketLinkRow { n, link_digest, signed_id, email } = TicketLinkRow::read(&row);
            let key = (signed_id.zip(email)).and_then(|(signed_id, email)| {
                OrderKey::new(&self.keys.load(), &signed_id, &email)
            });
            digests[n as usize - 1] = key.map(OrderKey::digest).or(link_digest).unwrap_or_default();
        }
        Ok(digests)
    }
}

/// Completes some copies that an earlier release has made.
pub(super) async fn complete_copies(db: &Db, seller: &PeerClient) -> anyhow::Result<CopyProgress> {
    let (region, most) = (seller.region.as_str(), LINK_DIGESTS_PER_MESSAGE);
    let rows = db.query(COPIES_WITHOUT_LINK.sql, &[&region, &most]).await?;
    if rows.is_empty() {
        return Ok(CopyProgress::Complete);
    }

    let asked = LinkDigestsRequest { tickets: rows.iter().map(|row| row.get(0)).collect() };
    let request = seller.http().post(seller.address.join("/v1/tickets/links")?);
    let sent = request.timeout(inventory::limits::FORWARD_TIMEOUT).json(&asked).send().await;
    let answer = sent.map_err(reqwest::Error::without_url)?;
    let digests = async { answer.error_for_status()?.json().await };
    let digests: Vec<Uuid> = digests.await.map_err(reqwest::Error::without_url)?;
    anyhow::ensure!(digests.len() == rows.len(), "its answer lacks the digests of links");

    db.execute(ADD_LINKS.sql, &[&asked.tickets, &digests]).await?;
    Ok(CopyProgress::More)
}

/// Keeps the links of restored orders, whose addresses are lost.
pub(crate) async fn restore(db: &Db, copies: &[SoldTicket]) -> Result<(), DbError> {
    let link = |copy: &SoldTicket| Some((copy.ticket_id, copy.link_digest?));
    let (tickets, digests): (Vec<Uuid>, Vec<Uuid>) =
        copies.iter().filter_map(link).filter(|(_, digest)| !digest.is_nil()).unzip();
    db.execute(RESTORE_LINKS.sql, &[&tickets, &digests]).await.map(drop)
}

/// The tickets of a restored order, if the key is that of its link.
pub async fn find_restored(
    db: &Db,
    id: &ReservationId,
    key: OrderKey,
) -> Result<Vec<Uuid>, DbError> {
    let (concert, entry) = (id.concert.as_str(), id.entry.to_i64());
    let rows = db.query(RESTORED_TICKETS.sql, &[&concert, &entry, &key.digest()]).await?;
    Ok(rows.iter().map(|row| row.get(0)).collect())
}
