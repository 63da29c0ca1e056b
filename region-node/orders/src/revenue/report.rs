//! Reads this region's part of a report.

use region_api::revenue::{RevenueGrouping, RevenueReport, RevenueRow, day_key};
use region_api::wire::AccessCode;
use region_api::{ConcertName, Timestamp, VenueZone};
use std::collections::BTreeMap;
use store::db::statements::statements;
use store::db::{Db, DbError};
use tokio_postgres::types::Json;

statements! {
    REPORTED_CONCERTS finds ["summary_due_pkey(concert_id)"] returns ReportedConcert {
        concert_id: i32, concert: String, time_zone: Option<String>, codes: Vec<String>,
        is_behind: bool,
    } = "
SELECT concert_id, concert, time_zone,
       ARRAY(SELECT jsonb_path_query(codes, '$[*].code') #>> '{}' WHERE $2 = 'code') AS codes,
       archived_at IS NULL AND coalesce((SELECT halt_text FROM region),
           (SELECT halt_reason FROM concert_lock l WHERE l.concert_id = c.concert_id)) IS NOT NULL
       OR (SELECT due_id FROM summary_due d WHERE d.concert_id = c.concert_id
           ORDER BY due_id LIMIT 1) IS NOT NULL AS is_behind
FROM concert c WHERE concert = ANY ($1::text[])";

    /// Gives each [`RevenueRow`] as JSON. `$4` is the grouping. `revenue` has no way of payment, so
    /// the few orders of the box office are moved from the key `online` to their own.
    REVENUE_ROWS finds ["order_summary_box_office(concert_id)"] = "
SELECT to_jsonb(sums) FROM unnest($1::integer[], $2::text[], $3::text[]) asked (id, concert, today)
CROSS JOIN LATERAL (
    SELECT CASE $4::text WHEN 'tier' THEN tier WHEN 'category' THEN category WHEN 'code' THEN code
               WHEN 'day' THEN day WHEN 'payment' THEN way
               ELSE CASE day WHEN today THEN 'today' ELSE 'earlier' END
           END AS key,
           currency, asked.concert, sum(sign * orders) AS orders, sum(sign * tickets) AS tickets,
           sum(sign * refunded_tickets) AS refunded_tickets, sum(sign * paid) AS paid,
           sum(sign * refunded) AS refunded, sum(sign * tax) AS tax,
           sum(sign * tax_refunded) AS tax_refunded, sum(sign * fees) AS fees,
           sum(sign * owed) AS owed, sum(sign * disputed) AS disputed,
           sum(sign * at_provider) AS at_provider
    FROM (
        SELECT 'online' AS way, 1 AS sign, * FROM revenue WHERE concert_id = asked.id
        UNION ALL
        SELECT moved.*, part.* FROM (
            (SELECT paid_by, shares FROM order_summary
             WHERE concert_id = asked.id AND paid_by IN ('guest', 'cash', 'terminal')
             ORDER BY paid_by OFFSET 0)
            UNION ALL SELECT paid_by, shares FROM box_office_revenue WHERE concert_id = asked.id
        ) s, jsonb_populate_recordset(NULL::revenue, s.shares) part,
            LATERAL (VALUES (s.paid_by, 1), ('online', -1)) moved
        WHERE $4 = 'payment'
    ) parts GROUP BY 1, 2 HAVING sum(sign * tickets) > 0
) sums";
}

/// Loads the revenue of these concerts. One that this region does not know has no rows.
pub async fn load_report(
    db: &Db,
    concerts: &[ConcertName],
    by: RevenueGrouping,
    shop_zone: &VenueZone,
) -> Result<RevenueReport, DbError> {
    let asked: Vec<&str> = concerts.iter().map(ConcertName::as_str).collect();
    let now = Timestamp::from_ms(store::clock::now_ms());
    let (mut ids, mut names, mut todays) = (Vec::new(), Vec::new(), Vec::new());
    let (mut report, mut spellings) = (RevenueReport::default(), BTreeMap::new());
    for row in db.query(REPORTED_CONCERTS.sql, &[&asked, &by.as_str()]).await? {
        let found = ReportedConcert::read(&row);
        for code in found.codes {
            spellings.insert((found.concert.clone(), AccessCode::fold(&code)), code);
        }
        let zone = found.time_zone.map(VenueZone::from_stored);
        todays.push(day_key(zone.as_ref().or(Some(shop_zone)), now));
        ids.push(found.concert_id);
        names.push(found.concert);
        report.is_behind |= found.is_behind;
    }

    for row in db.query(REVENUE_ROWS.sql, &[&ids, &names, &todays, &by.as_str()]).await? {
        let Json(mut row): Json<RevenueRow> = row.try_get(0)?;
        // A code that the concert no longer has stays folded.
        let spell = |code: &str| {
            let known = spellings.get(&(row.concert.clone(), code.to_owned()));
            known.cloned().unwrap_or_else(|| code.to_owned())
        };
        if by == RevenueGrouping::Code {
            row.key = Vec::from_iter(row.key.split('+').map(spell)).join(" + ");
        }
        report.rows.push(row);
    }
    Ok(RevenueReport::merge(vec![report]))
}
