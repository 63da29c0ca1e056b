//! The words of buyers' names, by which staff find orders.
//!
//! They are stored with the summary of an order, so a purchase does not wait for them.

use deadpool_postgres::Transaction;
use region_api::search_text::fold;
use serde_json::{Value, json};
use store::db::statements::statements;
use store::db::{DbError, execute, query};
use uuid::Uuid;

use crate::limits::{NAME_WORD_MAX_CHARS, NAME_WORDS_MAX};

statements! {
    /// Skips a contact that is being deleted.
    BUYER_NAMES finds [
        "reservation_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
    ] returns BuyerName { concert_id: i32, entry: i64, user_hash: Uuid, name: String } = "
SELECT k.* FROM unnest($2::bigint[]) o (entry) CROSS JOIN LATERAL (
    SELECT concert_id, entry, user_hash, name FROM contact k
    WHERE k.concert_id = $1 AND k.entry = o.entry AND k.user_hash = (
        SELECT user_hash FROM reservation r WHERE r.concert_id = $1 AND r.entry = o.entry)
    LIMIT 1 FOR KEY SHARE SKIP LOCKED
) k";

    DELETE_WORDS finds ["contact_word_pkey(concert_id, entry)"] = "
DELETE FROM contact_word WHERE ctid = ANY (ARRAY(
    SELECT w.ctid FROM unnest($2::bigint[]) o (entry)
    CROSS JOIN LATERAL (
        SELECT ctid FROM contact_word w WHERE w.concert_id = $1 AND w.entry = o.entry
        ORDER BY w.user_hash OFFSET 0
    ) w))";

    STORE_WORDS finds ["ticket_concert_id_entry_number_key(concert_id, entry)"] = "
INSERT INTO contact_word (concert_id, entry, user_hash, word, all_words, sold_at)
SELECT n.concert_id, n.entry, n.user_hash, unnest(n.words), ' ' || array_to_string(n.words, ' '),
       date_trunc('milliseconds', t.issued_at)
FROM jsonb_to_recordset($1) n (concert_id integer, entry bigint, user_hash uuid, words text[])
CROSS JOIN LATERAL (
    SELECT issued_at FROM ticket t WHERE t.concert_id = n.concert_id AND t.entry = n.entry
    ORDER BY t.number LIMIT 1
) t
ON CONFLICT DO NOTHING";
}

/// The folded words of a name or a search: sorted, each once, and without the signs of `LIKE`.
pub(crate) fn split(text: &str) -> Vec<String> {
    let folded = fold(text);
    let words = folded.split(|it: char| it.is_ascii_punctuation() || " ·・".contains(it));
    let words = words.filter(|word| !word.is_empty()).take(NAME_WORDS_MAX);
    let mut words: Vec<String> =
        words.map(|word| word.chars().take(NAME_WORD_MAX_CHARS).collect()).collect();
    words.sort_unstable();
    words.dedup();
    words
}

/// Replaces the words of these orders.
pub(crate) async fn index(
    tx: &Transaction<'_>,
    concert_id: i32,
    entries: &[i64],
) -> Result<(), DbError> {
    let rows = query(tx, BUYER_NAMES.sql, &[&concert_id, &entries]).await?;
    if rows.is_empty() {
        return Ok(());
    }

    let mut names = Vec::new();
    for row in &rows {
        let BuyerName { concert_id, entry, user_hash, name } = BuyerName::read(row);
        names.push(json!({
            "concert_id": concert_id, "entry": entry, "user_hash": user_hash, "words": split(&name),
        }));
    }
    execute(tx, DELETE_WORDS.sql, &[&concert_id, &entries]).await?;
    execute(tx, STORE_WORDS.sql, &[&Value::Array(names)]).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_accents_punctuation_and_the_order_of_words_do_not_matter() {
        for (name, words) in [
            ("Zoë O'Neill-Weiß", "oneill weiss zoe"),
            ("LEE, Ann  ann", "ann lee"),
            ("玛丽·居里", "居里 玛丽"),
            ("%_\\ \0", ""),
        ] {
            assert_eq!(split(name).join(" "), words);
        }
    }
}
