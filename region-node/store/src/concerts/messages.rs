//! Stores messages to the buyers of a concert. The crate `orders` sends them.

use super::concert_lock::record_operator_action;
use crate::db::{Db, DbError, execute, query, query_opt};
use region_api::wire::messages::{BuyerMessage, MailText, MessageAudience};
use region_api::{ConcertName, Timestamp};
use serde_json::{Value, json};

const STORE: &str = "
INSERT INTO message (concert_id, is_reminder, at, subject, text, audience)
SELECT concert_id, false, (m ->> 'at')::timestamptz, m #>> '{mail,subject}', m #>> '{mail,text}',
       m #> '{mail,to}'
FROM concert, jsonb_array_elements($2) m WHERE concert = $1
ON CONFLICT DO NOTHING";

const LOCK: &str = "SELECT concert_id FROM concert WHERE concert = $1 FOR NO KEY UPDATE";
const EARLIER: &str = "
SELECT at, subject, text, audience FROM message
WHERE concert_id = $1 AND NOT is_reminder ORDER BY at";

/// Reads the column `audience`.
pub fn read_audience(stored: Option<Value>) -> Result<MessageAudience, DbError> {
    let audience = stored.map(serde_json::from_value).transpose();
    Ok(audience.map_err(|_| DbError::Corrupt("a message's audience".into()))?.unwrap_or_default())
}

/// Stores the arbiters' messages. Idempotent.
pub async fn follow_arbiters(
    db: &Db,
    concert: &ConcertName,
    messages: &[BuyerMessage],
) -> Result<(), DbError> {
    if !messages.is_empty() {
        db.execute(STORE, &[&concert.as_str(), &json!(messages)]).await?;
    }
    Ok(())
}

/// Stores a message of a standalone region. Returns `false` if it repeats a recent one.
pub async fn add(
    db: &Db,
    concert: &ConcertName,
    mail: &MailText,
    operator: &str,
) -> Result<bool, DbError> {
    let mut client = db.client().await?;
    let tx = client.transaction().await?;
    let locked = query_opt(&tx, LOCK, &[&concert.as_str()]).await?;
    let concert_id: i32 = locked.ok_or(DbError::NoConcert)?.get(0);
    let rows = query(&tx, EARLIER, &[&concert_id]).await?;
    let mut earlier = Vec::new();
    for row in &rows {
        let to = read_audience(row.get("audience"))?;
        let mail = MailText { subject: row.get("subject"), text: row.get("text"), to };
        earlier.push(BuyerMessage { at: Timestamp::from_datetime(row.get("at")), mail });
    }

    let now = Timestamp::from_ms(crate::clock::now_ms());
    let Some(message) = BuyerMessage::following(&earlier, mail, now) else { return Ok(false) };
    execute(&tx, STORE, &[&concert.as_str(), &json!([message])]).await?;
    let details = json!({ "concert": concert, "subject": mail.subject, "to": mail.to });
    record_operator_action(&tx, operator, "send message", &details).await?;
    tx.commit().await?;
    Ok(true)
}
