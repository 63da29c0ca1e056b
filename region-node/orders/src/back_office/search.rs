//! Lists and finds the paid orders of this region, and those that it has inherited.

use region_api::order_link::find_reservation_id;
use region_api::search_text::fold;
use region_api::wire::{ListedOrder, OrderCursor, OrderList, OrderSearch, PaidOrderState};
use region_api::{
    ConcertName, Currency, EmailAddress, Money, OrderNumber, RegionName, ReservationId, Timestamp,
    VenueZone,
};
use store::db::statements::statements;
use store::db::{Db, DbError};
use time::OffsetDateTime;
use tokio_postgres::Row;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

use crate::history::console::find_reservations;
use crate::limits::{NAME_MATCHES_COUNTED_MAX, PASTED_NUMBERS_MAX};
use crate::name_words;

/// The newest `$6` rows of `s` before the cursor `$2` to `$5`. `$1` is their concert, or NULL.
macro_rules! newest {
    () => {
        r#"
WHERE coalesce(s.concert_id = $1::integer, true) AND (
    (s.sold_at, s.region COLLATE "C", s.concert_id, s.entry)
        < ($2::timestamptz, $3::text, $4::integer, $5::bigint)) IS TRUE
ORDER BY s.sold_at DESC, s.region COLLATE "C" DESC, s.concert_id DESC, s.entry DESC LIMIT $6"#
    };
}

statements! {
    ALL_ORDERS finds ["order_summary_time(sold_at)"] returns SummaryRow {
        concert_id: i32, entry: i64, region: String, sold_at: OffsetDateTime, number: String,
        copied_user: Option<Uuid>, tier: String, currency: String, paid_by: String, tickets: i32,
        refunded_tickets: i32, paid: i64, disputed: i64,
    } = concat!("SELECT * FROM (SELECT * FROM order_summary WHERE sold_at <= $2) s", newest!());

    /// The array keeps the concert in the sort order, which only the concert's index has.
    /// `$7` is a kind of orders, or NULL.
    OF_CONCERT finds [
        "order_summary_concert(concert_id, sold_at)", "reservation_pkey(concert_id, entry)",
        "contact_pkey(concert_id, entry, user_hash)",
    ] returns SummaryRow = concat!("
SELECT * FROM (
    SELECT * FROM order_summary o
    WHERE concert_id = ANY (ARRAY[$1::integer]) AND sold_at <= $2
        AND ((sold_at, region COLLATE \"C\", concert_id, entry) < ($2, $3, $4, $5)) IS TRUE
        AND CASE $7::text WHEN 'guests' THEN paid_by = 'guest' WHEN 'disputed' THEN disputed > 0
            WHEN 'box-office' THEN paid_by IN ('cash', 'terminal')
            WHEN 'refunded' THEN refunded_tickets > 0 OR refunded > 0
            WHEN 'no-address' THEN coalesce((
                SELECT (r.state = 'sold' OR r.reason IN ('concert_cancelled', 'day_cancelled'))
                    IS TRUE AND coalesce((
                        SELECT email FROM contact k WHERE k.concert_id = r.concert_id
                            AND k.entry = r.entry AND k.user_hash = r.user_hash), '') = ''
                FROM reservation r WHERE r.concert_id = o.concert_id AND r.entry = o.entry
                    AND o.copied_user IS NULL
            ), refunded_tickets < tickets) ELSE true END
    ORDER BY concert_id DESC, sold_at DESC FETCH FIRST ($6) ROWS WITH TIES
) s", newest!());

    /// `$8` may lack its check letters.
    BY_NUMBER finds ["order_summary_pkey(entry)"] returns SummaryRow = concat!("
SELECT * FROM (
    SELECT * FROM order_summary WHERE entry = $7 AND starts_with(number || '-', $8 || '-') OFFSET 0
) s", newest!());

    /// `$7` to `$10` are concert, entry, region and buyer. The entry may be that of an alias.
    BY_RESERVATION finds [
        "order_summary_pkey(entry)", "reservation_pkey(concert_id, entry)",
    ] returns SummaryRow = concat!("
SELECT * FROM (
    SELECT s.* FROM (SELECT concert_id FROM concert WHERE concert = $7) c
    LEFT JOIN LATERAL (
        SELECT * FROM reservation r WHERE r.concert_id = c.concert_id AND r.entry = $8 LIMIT 1
    ) r ON r.user_hash = $10
    CROSS JOIN LATERAL (
        SELECT * FROM order_summary WHERE entry = coalesce(r.alias_of, $8) OFFSET 0
    ) s
    WHERE s.concert_id = c.concert_id AND s.region = $9
        AND coalesce(s.copied_user, r.user_hash) = $10 OFFSET 0
) s", newest!());

    BY_ADDRESS finds [
        "contact_email(lower(email))", "reservation_pkey(concert_id, entry)",
        "order_summary_pkey(entry, concert_id)",
    ] returns SummaryRow = concat!("
SELECT * FROM (
    SELECT s.* FROM contact k CROSS JOIN LATERAL (
        SELECT * FROM order_summary s WHERE s.entry = k.entry AND s.concert_id = k.concert_id
        ORDER BY s.region OFFSET 0
    ) s
    WHERE lower(k.email) = lower($7) AND s.copied_user IS NULL AND k.user_hash = (
        SELECT user_hash FROM reservation r WHERE r.concert_id = k.concert_id AND r.entry = k.entry)
    OFFSET 0
) s", newest!());

    /// The orders of which a ticket was given to the address `$7`.
    BY_OWNER finds [
        "owner_contact_email(lower(email))", "ticket_pkey(ticket_id)",
        "order_summary_pkey(entry, concert_id)",
    ] returns SummaryRow = concat!("
SELECT * FROM (
    SELECT s.* FROM (
        SELECT DISTINCT concert_id, (SELECT entry FROM ticket t WHERE t.ticket_id = n.ticket_id)
        FROM owner_contact n WHERE lower(email) = lower($7)
    ) k CROSS JOIN LATERAL (
        SELECT * FROM order_summary s WHERE s.entry = k.entry AND s.concert_id = k.concert_id
        ORDER BY s.region OFFSET 0
    ) s WHERE s.copied_user IS NULL OFFSET 0
) s", newest!());

    /// The beginning in `$1` with the fewest words, of which it counts at most `$2`.
    RAREST_WORD finds ["order_word_start(word)"] = "
SELECT typed FROM unnest($1::text[]) typed ORDER BY (
    SELECT count(*) FROM (
        SELECT FROM order_word WHERE word >= typed AND word < typed || chr(1114111)
        ORDER BY word LIMIT $2) w
), length(typed) DESC LIMIT 1";

    /// `$7` begins a word, and `$8` has a pattern for each typed word. Of several such words in one
    /// order, only the first counts.
    BY_NAME finds [
        "order_word_start(word)", "order_summary_pkey(entry, concert_id)",
    ] returns SummaryRow = concat!("
SELECT s.* FROM (
    SELECT * FROM (
        SELECT concert_id, entry, sold_at, (SELECT region FROM region) FROM order_word
        WHERE word >= $7 AND word < $7 || chr(1114111) AND all_words LIKE ALL ($8::text[])
            AND strpos(all_words, ' ' || $7) = strpos(all_words, ' ' || word)
        ORDER BY word OFFSET 0
    ) s", newest!(), "
) k CROSS JOIN LATERAL (
    SELECT * FROM order_summary s WHERE s.entry = k.entry AND s.concert_id = k.concert_id
    ORDER BY s.region OFFSET 0
) s WHERE s.copied_user IS NULL");

    COPIED_ORDER finds ["ticket_copy_pkey(ticket_id)", "ticket_copy_intent(intent)"]
    returns ReservationKey { concert: String, entry: i64, region: String, user_hash: Uuid } = "
SELECT concert, entry, region, user_hash FROM ticket_copy WHERE ticket_id = $1
UNION ALL
SELECT concert, entry, region, user_hash FROM ticket_copy WHERE intent = $2
LIMIT 1";

    ANY_SUMMARY_DUE finds ["summary_due_pkey(concert_id)"] = "
SELECT FROM summary_due WHERE concert_id BETWEEN coalesce($1, 0) AND coalesce($1, 2147483647)
ORDER BY concert_id, due_id LIMIT 1";

    /// One row for each order, in the same order. The entry of an inherited order is NULL.
    ORDER_TEXTS finds [
        "reservation_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
    ] returns ListedTexts {
        concert: String, title: String, time_zone: Option<String>, tier_title: String,
        name: Option<String>, email: Option<String>,
    } = "
SELECT c.concert, c.title, c.time_zone, nullif(k.name, '') AS name, nullif(k.email, '') AS email,
       coalesce((SELECT nullif(title, '') FROM tier t
                 WHERE t.concert_id = o.concert_id AND t.name = o.tier), o.tier) AS tier_title
FROM unnest($1::integer[], $2::bigint[], $3::text[]) WITH ORDINALITY o (concert_id, entry, tier, n)
CROSS JOIN LATERAL (SELECT * FROM concert c WHERE c.concert_id = o.concert_id LIMIT 1) c
LEFT JOIN LATERAL (
    SELECT name, email FROM contact k
    WHERE k.concert_id = o.concert_id AND k.entry = o.entry AND k.user_hash = (
        SELECT user_hash FROM reservation r WHERE r.concert_id = o.concert_id AND r.entry = o.entry)
    LIMIT 1
) k ON true
ORDER BY o.n";
}

/// Loads one page. An unknown concert has no orders. `region` is this one.
pub async fn find(db: &Db, region: &RegionName, asked: &OrderSearch) -> Result<OrderList, DbError> {
    let mut concert_id: Option<i32> = None;
    if let Some(concert) = &asked.concert {
        let select = "SELECT concert_id FROM concert WHERE concert = $1";
        let row = db.query_opt(select, &[&concert.as_str()]).await?;
        let Some(row) = row else { return Ok(OrderList::default()) };
        concert_id = row.get("concert_id");
    }

    let is_behind = db.query_opt(ANY_SUMMARY_DUE.sql, &[&concert_id]).await?.is_some();
    let start =
        OrderCursor { sold_at: Timestamp::MAX, region: region.clone(), concert_id: 0, entry: 0 };
    let after = asked.after.clone().unwrap_or(start);
    // One more order shows whether a next page exists.
    let page = OrderPageQuery { db, concert_id, after, rows: i64::from(asked.page_size()) + 1 };
    let mut is_similar = false;
    let rows = match asked.search.trim() {
        "" if concert_id.is_some() => page.run(OF_CONCERT.sql, &[&asked.only]).await?,
        "" => page.run(ALL_ORDERS.sql, &[]).await?,
        text => match find_address(text) {
            None => page.search(region, text).await?,
            Some((user, domain)) if user.is_empty() => {
                page.search_words(&[name_words::domain_word(&domain)]).await?
            }
            Some((user, domain)) => {
                let exact = page.search_address(&format!("{user}@{domain}")).await?;
                is_similar = exact.is_empty();
                if is_similar { page.search_words(&name_words::split(&user)).await? } else { exact }
            }
        },
    };

    let orders = add_texts(db, &rows).await?;
    let list = OrderList { orders, next: None, is_behind, is_similar };
    Ok(OrderList::merge(vec![list], asked.page_size()))
}

/// The parts before and after the `@` of an e-mail address in a text. Either may be empty.
fn find_address(text: &str) -> Option<(String, String)> {
    let whole = EmailAddress::search_text(text).replace('＠', "@");
    let mut parts = whole.split(|it: char| it.is_whitespace() || "<>()[]\",;:“”„«»".contains(it));
    let part = parts.find(|part| part.contains('@'))?.trim_matches(['.', '\'', '‘', '’']);
    let address = EmailAddress::search_text(part);
    address.split_once('@').map(|(user, domain)| (user.to_owned(), domain.to_owned()))
}

/// The text, and the numbers that it may be: after a label, in quotes, with other dashes, or with
/// spaces for its hyphens. The id of a payment keeps its capitals.
fn pasted_numbers(text: &str) -> Vec<String> {
    let trim = |part: &str| part.trim_matches(|it: char| !it.is_alphanumeric()).to_owned();
    let folded = fold(text);
    let joined = Vec::from_iter(folded.split([' ', '-']).filter(|it| !it.is_empty())).join("-");
    let parts = text.split([' ', ':', '#', '：']).map(|part| match part.contains('_') {
        true => trim(part),
        false => trim(&fold(part)),
    });

    let mut numbers = vec![text.to_owned()];
    for number in [trim(&joined)].into_iter().chain(parts) {
        let is_number = number.contains(['-', '_']) && number.contains(char::is_numeric);
        if is_number && !numbers.contains(&number) && numbers.len() < PASTED_NUMBERS_MAX {
            numbers.push(number);
        }
    }
    numbers
}

/// The parameters that all searches share.
struct OrderPageQuery<'a> {
    db: &'a Db,
    concert_id: Option<i32>,
    after: OrderCursor,
    rows: i64,
}

impl OrderPageQuery<'_> {
    async fn run(&self, sql: &str, more: &[&(dyn ToSql + Sync)]) -> Result<Vec<Row>, DbError> {
        let OrderCursor { sold_at, region, concert_id, entry } = &self.after;
        let (sold_at, region) = (sold_at.to_datetime(), region.as_str());
        let mut values: Vec<&(dyn ToSql + Sync)> =
            vec![&self.concert_id, &sold_at, &region, concert_id, entry, &self.rows];
        values.extend_from_slice(more);
        self.db.query(sql, &values).await
    }

    /// Takes the text for a name if it is nothing else.
    async fn search(&self, own: &RegionName, text: &str) -> Result<Vec<Row>, DbError> {
        for number in pasted_numbers(text) {
            if let Some(rows) = self.search_number(own, &number).await? {
                return Ok(rows);
            }
        }
        self.search_words(&name_words::split(text)).await
    }

    async fn search_address(&self, address: &str) -> Result<Vec<Row>, DbError> {
        let mut rows = self.run(BY_ADDRESS.sql, &[&address]).await?;
        rows.extend(self.run(BY_OWNER.sql, &[&address]).await?);

        // The buyer may have got a ticket back.
        let key = |row: &Row| (row.get::<_, i32>("concert_id"), row.get::<_, i64>("entry"));
        rows.sort_by_key(key);
        rows.dedup_by_key(|row| key(row));
        Ok(rows)
    }

    /// `None` if the text is no known number or id.
    async fn search_number(
        &self,
        own: &RegionName,
        text: &str,
    ) -> Result<Option<Vec<Row>>, DbError> {
        if let Ok(number) = text.parse::<OrderNumber>() {
            let (entry, number) = (number.entry.to_i64(), number.to_string());
            let rows = self.run(BY_NUMBER.sql, &[&entry, &number]).await?;
            if !rows.is_empty() {
                return Ok(Some(rows));
            }
        }
        let Some(key) = find_reservation(self.db, own, text).await? else { return Ok(None) };
        let ReservationKey { concert, entry, region, user_hash } = key;
        self.run(BY_RESERVATION.sql, &[&concert, &entry, &region, &user_hash]).await.map(Some)
    }

    async fn search_words(&self, words: &[String]) -> Result<Vec<Row>, DbError> {
        let row = self.db.query_opt(RAREST_WORD.sql, &[&words, &NAME_MATCHES_COUNTED_MAX]).await?;
        let Some(row) = row else { return Ok(Vec::new()) };
        let rarest: String = row.get("typed");
        let patterns: Vec<String> = words.iter().map(|word| format!("% {word}%")).collect();
        self.run(BY_NAME.sql, &[&rarest, &patterns]).await
    }
}

/// The reservation with this link, invoice, ticket or payment, or with this number of an alias.
async fn find_reservation(
    db: &Db,
    own: &RegionName,
    text: &str,
) -> Result<Option<ReservationKey>, DbError> {
    let id = match ReservationId::parse_unverified(&find_reservation_id(text)) {
        Ok(id) => Some(id),
        Err(_) => find_reservations(db, own, text).await?.pop(),
    };
    if let Some(id) = id {
        return Ok(Some(ReservationKey {
            concert: id.concert.to_string(),
            entry: id.entry.to_i64(),
            region: id.region.to_string(),
            user_hash: id.user.to_uuid(),
        }));
    }

    let ticket = Uuid::try_parse(text).ok();
    let row = db.query_opt(COPIED_ORDER.sql, &[&ticket, &text]).await?;
    Ok(row.as_ref().map(ReservationKey::read))
}

async fn add_texts(db: &Db, rows: &[Row]) -> Result<Vec<ListedOrder>, DbError> {
    let orders: Vec<SummaryRow> = rows.iter().map(SummaryRow::read).collect();
    let concerts: Vec<i32> = orders.iter().map(|it| it.concert_id).collect();
    let entries: Vec<Option<i64>> =
        orders.iter().map(|it| it.copied_user.is_none().then_some(it.entry)).collect();
    let tiers: Vec<String> = orders.iter().map(|it| it.tier.clone()).collect();

    let texts = db.query(ORDER_TEXTS.sql, &[&concerts, &entries, &tiers]).await?;
    let listed = orders.into_iter().zip(&texts).map(|(order, texts)| {
        let listed = list_order(order, ListedTexts::read(texts));
        listed.ok_or_else(|| DbError::Corrupt("the summary of an order".to_owned()))
    });
    listed.collect()
}

fn list_order(order: SummaryRow, texts: ListedTexts) -> Option<ListedOrder> {
    let (concert_id, entry) = (order.concert_id, order.entry);
    let region = RegionName::new(&order.region).ok()?;
    let sold_at = Timestamp::from_datetime(order.sold_at);
    let (tickets, refunded) = (order.tickets.unsigned_abs(), order.refunded_tickets.unsigned_abs());
    Some(ListedOrder {
        cursor: OrderCursor { sold_at, region: region.clone(), concert_id, entry },
        order: order.number,
        region,
        concert: ConcertName::new(&texts.concert).ok()?,
        concert_title: texts.title,
        time_zone: texts.time_zone.map(VenueZone::from_stored),
        sold_at,
        name: texts.name,
        email: texts.email,
        tier_title: texts.tier_title,
        tickets,
        state: PaidOrderState::of(tickets as usize, refunded as usize, order.disputed > 0),
        total: Money { amount: order.paid, currency: Currency::new(&order.currency).ok()? },
        paid_by: order.paid_by,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    #[test]
    fn addresses_and_numbers_are_read_as_people_paste_them() {
        for pasted in
            ["Ann <ann@x.org>", "From: \"ann@x.org\".", "mailto:ann＠X.org", "(ann@x.org)"]
        {
            assert_eq!(find_address(pasted), Some(("ann".into(), "x.org".into())), "{pasted}");
        }
        for pasted in ["Order #EAST-3-1-57-KQXM.", "EAST 3 1 57 KQXM", "“EAST–3–1–57–KQXM”"]
        {
            assert!(pasted_numbers(pasted).contains(&"east-3-1-57-kqxm".to_owned()), "{pasted}");
        }
        assert!(pasted_numbers("Payment: pi_3Mtw,").contains(&"pi_3Mtw".to_owned()));
        assert_eq!(pasted_numbers("Ann Lee-Kim"), ["Ann Lee-Kim"]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn any_text_is_a_bounded_search(text in "[a1_@＠<>:. ü–-]{0,40}") {
            prop_assert!(pasted_numbers(&text).len() <= PASTED_NUMBERS_MAX);
            prop_assert_eq!(find_address(&text).is_some(), text.contains(['@', '＠']));
        }
    }
}
