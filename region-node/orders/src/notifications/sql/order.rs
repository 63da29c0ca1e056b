//! Reads a reservation with its buyer's contact, tickets and concert, for the text of a
//! notification.

use documents::texts::PageLanguage;
use inventory::catalog::status::CardChargeState;
use inventory::has_queued_long;
use region_api::wire::ticket_schedule::{OwnTimes, TicketSchedule};
use region_api::wire::{Contact, OrderLine, Translations};
use region_api::{Currency, Money, TicketSeat, Timestamp, VenueZone};
use sale::reservation_state::ReservationState;
use store::db::statements::statements;
use store::db::{Db, DbError, ReadColumns as _};
use store::seat_maps;
use tokio_postgres::Row;
use uuid::Uuid;

statements! {
    /// `$3` is a refund or NULL.
    ORDER finds [
        "reservation_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
        "refund_pkey(refund_id)", "card_charge_pkey(concert_id, entry)",
        "ticket_concert_id_entry_number_key(concert_id, entry)",
        "draw_place_entry(concert_id, region, entry)",
    ] = concat!("
SELECT c.concert, c.title, c.venue, c.starts_at, t.title AS tier_title, t.price_currency,
       r.state::text, r.quantity, r.amount, r.lines, c.time_zone, c.version AS concert_version,
       c.seat_map, r.first_seat, r.changed_seats, t.wheelchair IS TRUE AS wheelchair,
       CASE WHEN r.first_seat IS NOT NULL THEN
           (SELECT array_agg(i.number)
                       FILTER (WHERE i.refund_id IS NOT NULL OR i.owner_hash <> r.user_hash)
            FROM ticket i WHERE i.concert_id = r.concert_id AND i.entry = r.entry)
       END AS seats_gone,
       coalesce(c.address, '') AS address,
       c.settings -> 'translations' AS translations,
       CASE WHEN coalesce(r.pay_opens_at <= now(), true) THEN r.hold_expires_at END
           AS hold_expires_at,
       c.ends_at, c.doors_open_at, c.former_time_zone, c.former_venue, t.own_times,
       CASE WHEN t.own_times IS NULL THEN c.former_starts_at ELSE (
           SELECT min(p.former_starts_at) FROM tier p
           WHERE p.concert_id = t.concert_id AND p.tier = ANY (moving_tiers(t))
               AND p.moved_at > coalesce(c.mailed_moves_at, '-infinity')
       ) END AS former_starts_at,
       k.signed_id, k.name, k.email, k.language, r.paid_by IS NOT NULL AS is_of_box_office,
       (SELECT amount FROM refund WHERE refund_id = $3) AS returned,
       (SELECT array_agg(i.number) FILTER (WHERE i.refund_id = $3) FROM ticket i
        WHERE i.concert_id = r.concert_id AND i.entry = r.entry) AS refunded_numbers,
       c.cancelled_at IS NOT NULL AS is_cancelled, (c.settings ? 'stops') IS TRUE AS is_train,
       coalesce(r.lines -> 0 ? 'vat_rate' AND r.amount > 0, false) AS has_invoice,
       (SELECT tier FROM draw_place p
        WHERE p.concert_id = $1 AND p.region = (SELECT region FROM region) AND p.entry = $2)
           IS NOT NULL AS is_draw_win,
       ", has_queued_long!(), " IS TRUE AS has_queued_long,
       (SELECT state FROM card_charge h WHERE h.concert_id = $1 AND h.entry = $2) AS card_charge,
       ARRAY(SELECT ticket_id FROM ticket i WHERE i.concert_id = r.concert_id AND i.entry = r.entry
             ORDER BY i.number) AS tickets,
       CASE WHEN c.settings ? 'named' THEN (
           SELECT array_remove(array_agg(k.names[i.number] ORDER BY i.number) FILTER (
               WHERE i.status <> 'void' AND (i.owner_hash <> r.user_hash) IS NOT TRUE), NULL)
           FROM ticket i WHERE i.concert_id = r.concert_id AND i.entry = r.entry)
       END AS names,
       (c.settings ? 'named' AND coalesce(cardinality(k.names), 0) < r.quantity) IS TRUE
           AS lacks_names,
       r.revived AND (
           SELECT true FROM operator_action
           WHERE details ? 'entry' AND details -> 'concert_id' = to_jsonb(r.concert_id)
               AND details -> 'entry' = to_jsonb(r.entry) AND action = 'issue order again' LIMIT 1
       ) IS TRUE AS is_reissued
FROM (SELECT * FROM reservation r WHERE r.concert_id = $1 AND r.entry = $2 LIMIT 1) r
JOIN concert c ON c.concert_id = r.concert_id
JOIN tier t ON t.concert_id = r.concert_id AND t.tier = r.tier
CROSS JOIN LATERAL (
    SELECT * FROM contact k
    WHERE k.concert_id = r.concert_id AND k.entry = r.entry AND k.user_hash = r.user_hash
    LIMIT 1
) k");

    ADDRESS finds [
        "reservation_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
    ] = "
SELECT email FROM contact WHERE concert_id = $1 AND entry = $2
    AND user_hash = (SELECT user_hash FROM reservation WHERE concert_id = $1 AND entry = $2)";
}

/// A reservation that had tickets, with everything that a mail about it needs.
#[derive(Debug, Clone)]
pub struct ReservedOrder {
    /// Name of the concert.
    pub concert: String,
    /// The version of the concert at the time of this read.
    pub concert_version: i64,
    pub concert_title: String,
    /// Where it takes place.
    pub venue: String,
    /// Address of the venue, or empty.
    pub address: String,
    /// When it begins, if that is known.
    pub starts_at: Option<Timestamp>,
    pub time_zone: Option<VenueZone>,
    /// When it ends.
    pub ends_at: Option<Timestamp>,
    /// When its doors open.
    pub doors_open_at: Option<Timestamp>,
    /// The tickets' windows or trip, which [`Self::schedule`] puts in place of the concert's times.
    pub own_times: Option<OwnTimes>,
    /// Date and venue before their last change.
    pub former: FormerDateAndVenue,
    pub tier_title: String,
    /// Current state.
    pub state: ReservationState,
    /// Number of tickets.
    pub quantity: u16,
    /// Ids of the tickets, if they are sold.
    pub tickets: Vec<Uuid>,
    /// The names on the tickets that the buyer has.
    pub names: Vec<String>,
    /// Whether the tickets need names that the buyer has not given.
    pub lacks_names: bool,
    /// The seat of each ticket; empty in a tier without seats.
    pub seats: Vec<TicketSeat>,
    /// Numbers of the tickets whose seats were returned or given away, from 1.
    pub seats_gone: Vec<i16>,
    /// Price of all tickets.
    pub amount: Money,
    /// The price of each ticket; empty if all cost the same, without fee or tax.
    pub lines: Vec<OrderLine>,
    /// End of the hold; `None` until the buyer can pay, because it may still change.
    pub hold_expires_at: Option<Timestamp>,
    /// Money that goes back although it bought nothing.
    pub returned: Option<Money>,
    /// Numbers of the refunded or voided tickets that the mail is about, from 1.
    pub refunded_numbers: Vec<i16>,
    /// Whether the concert is cancelled.
    pub is_cancelled: bool,
    /// Whether the concert is a train.
    pub is_train: bool,
    /// Whether it was sold for money and with a tax rate.
    pub has_invoice: bool,
    /// Whether the tickets were won in a draw.
    pub is_draw_win: bool,
    /// Whether the buyer has waited for so long that a mail may be the only notice of the hold.
    pub has_queued_long: bool,
    /// Whether it was lost in a restore, and issued again.
    pub is_reissued: bool,
    /// Whether the box office has sold it, so that no refund sends money.
    pub is_of_box_office: bool,
    /// The charge of the winner's saved card, until the hold ends.
    pub card_charge: Option<CardChargeState>,
    /// The reservation id as the buyer has it.
    pub signed_id: String,
    /// The buyer's name and address.
    pub contact: Contact,
    /// Tag of the language for mails.
    pub language: String,
}

/// The facts of a concert before it was moved.
#[derive(Debug, Clone, Default)]
pub struct FormerDateAndVenue {
    /// When it was to begin.
    pub starts_at: Option<Timestamp>,
    pub time_zone: Option<VenueZone>,
    /// Where it was to take place.
    pub venue: Option<String>,
}

impl ReservedOrder {
    /// The texts for its mails.
    pub(crate) fn texts(&self) -> &'static PageLanguage {
        PageLanguage::or_default(&self.language).for_train(self.is_train)
    }

    /// The line of a mail about the names on its tickets, after a line end. Empty without names.
    pub(crate) fn describe_names(&self) -> String {
        let (language, names) = (self.texts(), self.names.join(", "));
        let text = match self.state {
            ReservationState::Held if self.lacks_names => language.say("mail-names-missing"),
            _ if names.is_empty() => return String::new(),
            _ => language.fill("mail-names", [("names", (&names).into())]),
        };
        format!("\n{}", text.to_plain_text())
    }

    /// The times and the place of its tickets.
    pub(crate) fn schedule(&self) -> TicketSchedule {
        let Self { starts_at, ends_at, doors_open_at, .. } = *self;
        let (venue, address) = (self.venue.clone(), self.address.clone());
        TicketSchedule { starts_at, ends_at, doors_open_at, venue, address, own: None }
            .with_own(self.own_times.clone())
    }

    fn read(row: &Row, seats: Vec<TicketSeat>, language: &str) -> Result<Self, DbError> {
        let currency = Currency::new(row.get("price_currency"));
        let currency = currency.map_err(|error| DbError::Corrupt(error.to_string()))?;
        let time = |column| row.get::<_, Option<_>>(column).map(Timestamp::from_datetime);
        let money = |column| {
            let amount: Option<i64> = row.get(column);
            amount.map(|amount| Money { amount, currency })
        };
        let translations: Translations = row.json_or_null("translations")?.unwrap_or_default();
        let translation = translations.of(&PageLanguage::or_default(language).tag);
        let text = |original: &str| translation.text(original).to_owned();
        // A former place is a venue, or a venue with its address. Both may contain commas.
        let place = |whole: &str| {
            let mut parts =
                whole.match_indices(", ").map(|(at, _)| (&whole[..at], &whole[at + 2..]));
            match parts.find(|(venue, _)| translation.texts.contains_key(*venue)) {
                Some((venue, address)) => format!("{}, {}", text(venue), text(address)),
                None => text(whole),
            }
        };
        let mut lines: Vec<OrderLine> = row.json_or_null("lines")?.unwrap_or_default();
        lines.iter_mut().for_each(|line| translation.translate_line(line));
        let mut own_times = row.json_or_null("own_times")?;
        if let Some(OwnTimes::Trip { stop, .. }) = &mut own_times {
            *stop = text(stop);
        }
        Ok(Self {
            own_times,
            concert: row.get("concert"),
            concert_version: row.get("concert_version"),
            concert_title: translation.title(row.get("title")).to_owned(),
            venue: text(row.get("venue")),
            address: text(row.get("address")),
            starts_at: time("starts_at"),
            time_zone: row.get::<_, Option<_>>("time_zone").map(VenueZone::from_stored),
            ends_at: time("ends_at"),
            doors_open_at: time("doors_open_at"),
            former: FormerDateAndVenue {
                starts_at: time("former_starts_at"),
                time_zone: row.get::<_, Option<_>>("former_time_zone").map(VenueZone::from_stored),
                venue: row.get::<_, Option<&str>>("former_venue").map(place),
            },
            tier_title: translation.product_title(row.get("tier_title")),
            state: row.state()?,
            quantity: row.small("quantity"),
            tickets: row.get("tickets"),
            names: row.get::<_, Option<_>>("names").unwrap_or_default(),
            lacks_names: row.get("lacks_names"),
            seats,
            seats_gone: row.get::<_, Option<_>>("seats_gone").unwrap_or_default(),
            amount: money("amount").unwrap_or(Money { amount: 0, currency }),
            hold_expires_at: time("hold_expires_at"),
            returned: money("returned"),
            lines,
            refunded_numbers: row.get::<_, Option<_>>("refunded_numbers").unwrap_or_default(),
            is_cancelled: row.get("is_cancelled"),
            is_train: row.get("is_train"),
            has_invoice: row.get("has_invoice"),
            is_of_box_office: row.get("is_of_box_office"),
            is_reissued: row.get("is_reissued"),
            is_draw_win: row.get("is_draw_win"),
            has_queued_long: row.get("has_queued_long"),
            card_charge: CardChargeState::read(row),
            signed_id: row.get("signed_id"),
            contact: Contact { name: row.get("name"), email: row.get("email") },
            language: language.to_owned(),
        })
    }
}

/// Loads a reservation. `None` if it never had tickets, or its buyer gave no contact.
pub async fn load(
    db: &Db,
    concert_id: i32,
    entry: i64,
    refund: Option<Uuid>,
) -> Result<Option<ReservedOrder>, DbError> {
    load_in(db, concert_id, entry, refund, None).await
}

/// Like [`load`], with the concert's texts in this language instead of the buyer's.
pub(crate) async fn load_in(
    db: &Db,
    concert_id: i32,
    entry: i64,
    refund: Option<Uuid>,
    language: Option<&str>,
) -> Result<Option<ReservedOrder>, DbError> {
    read_in(db, db.query_opt(ORDER.sql, &[&concert_id, &entry, &refund]).await?, language).await
}

/// Reads a row of [`ORDER`].
pub(super) async fn read_in(
    db: &Db,
    row: Option<Row>,
    language: Option<&str>,
) -> Result<Option<ReservedOrder>, DbError> {
    let Some(row) = row else { return Ok(None) };
    let seats = seat_maps::load_order_seats(db, &row).await?;
    ReservedOrder::read(&row, seats, language.unwrap_or_else(|| row.get("language"))).map(Some)
}
