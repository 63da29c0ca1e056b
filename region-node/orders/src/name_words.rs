//! The words by which staff find orders: at the door those of the names of buyer and tickets, and
//! in the back office also those of the e-mail address and the invoice.
//!
//! They are stored with the summary of an order, so a purchase does not wait for them. They end
//! with its contact or billing address, although its invoice is kept.

use deadpool_postgres::Transaction;
use region_api::search_text::fold;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use store::db::statements::statements;
use store::db::{DbError, execute, query};
use uuid::Uuid;

use crate::limits::{NAME_WORD_MAX_CHARS, NAME_WORDS_MAX, SHORT_NAME_MAX_BYTES};

statements! {
    /// Skips a contact or a billing address that is being deleted. A contact with only the names on
    /// tickets may be that of an erased buyer, so its invoice gives no words.
    BUYER_TEXTS finds [
        "reservation_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
        "billing_address_pkey(concert_id, entry)", "invoice_order(concert_id, entry)",
    ] returns BuyerTexts {
        entry: i64, user_hash: Uuid, name: Option<String>, email: Option<String>,
        billed: Option<Value>, invoiced: Option<Value>, names: Option<Vec<String>>,
    } = "
SELECT o.entry, r.user_hash, k.name, k.email, b.address AS billed, (
    SELECT document -> 'buyer' FROM invoice i WHERE i.concert_id = $1 AND i.entry = o.entry
        AND (k.name <> '' OR k.email <> '' OR b.address IS NOT NULL)
    ORDER BY i.ordinal DESC LIMIT 1) AS invoiced,
    array_remove(k.names[1:r.quantity], NULL) AS names
FROM unnest($2::bigint[]) o (entry)
CROSS JOIN LATERAL (
    SELECT user_hash, quantity FROM reservation r
    WHERE r.concert_id = $1 AND r.entry = o.entry LIMIT 1
) r
LEFT JOIN LATERAL (
    SELECT name, email, names FROM contact k
    WHERE k.concert_id = $1 AND k.entry = o.entry AND k.user_hash = r.user_hash
    LIMIT 1 FOR KEY SHARE SKIP LOCKED
) k ON true
LEFT JOIN LATERAL (
    SELECT address FROM billing_address b WHERE b.concert_id = $1 AND b.entry = o.entry
    LIMIT 1 FOR KEY SHARE SKIP LOCKED
) b ON true
WHERE num_nonnulls(k.name, b.address) > 0";

    DELETE_WORDS finds [
        "contact_word_pkey(concert_id, entry)", "order_word_pkey(concert_id, entry)",
    ] = "
WITH of_names AS (
    DELETE FROM contact_word WHERE ctid = ANY (ARRAY(
        SELECT w.ctid FROM unnest($2::bigint[]) o (entry) CROSS JOIN LATERAL (
            SELECT ctid FROM contact_word w WHERE w.concert_id = $1 AND w.entry = o.entry
            ORDER BY w.user_hash OFFSET 0
        ) w))
)
DELETE FROM order_word WHERE ctid = ANY (ARRAY(
    SELECT w.ctid FROM unnest($2::bigint[]) o (entry) CROSS JOIN LATERAL (
        SELECT ctid FROM order_word w WHERE w.concert_id = $1 AND w.entry = o.entry
        ORDER BY w.user_hash OFFSET 0
    ) w))";

    STORE_WORDS finds ["ticket_concert_id_entry_number_key(concert_id, entry)"] = "
WITH sold AS MATERIALIZED (
    SELECT n.*, date_trunc('milliseconds', t.issued_at) AS sold_at
    FROM jsonb_to_recordset($2) n (entry bigint, user_hash uuid, of_name text[], words text[])
    CROSS JOIN LATERAL (
        SELECT issued_at FROM ticket t WHERE t.concert_id = $1 AND t.entry = n.entry
        ORDER BY t.number LIMIT 1
    ) t
), of_names AS (
    INSERT INTO contact_word (concert_id, entry, user_hash, word, all_words, sold_at)
    SELECT $1, entry, user_hash, unnest(of_name), ' ' || array_to_string(of_name, ' '), sold_at
    FROM sold ON CONFLICT DO NOTHING
)
INSERT INTO order_word (concert_id, entry, user_hash, word, all_words, sold_at)
SELECT $1, entry, user_hash, unnest(words), ' ' || array_to_string(words, ' '), sold_at
FROM sold ON CONFLICT DO NOTHING";
}

/// The folded words of a text, without the signs of `LIKE`.
fn fold_words(text: &str) -> Vec<String> {
    let folded = fold(text);
    let words = folded.split(|it: char| it.is_ascii_punctuation() || " ·・".contains(it));
    let words = words.filter(|word| !word.is_empty()).take(NAME_WORDS_MAX);
    words.map(|word| word.chars().take(NAME_WORD_MAX_CHARS).collect()).collect()
}

/// One form for the spellings of a folded word: Mueller and Müller, Aaberg and Åberg, Djokovic and
/// Đoković, katakana and hiragana. The form of a word's beginning is a beginning of its form.
pub(crate) fn unify_spelling(word: &str) -> String {
    let mut unified = String::with_capacity(word.len());
    for letter in word.chars() {
        match (unified.chars().next_back(), letter) {
            (Some('a' | 'o' | 'u'), 'e') | (Some('a'), 'a') | (Some('d'), 'j') => {}
            (_, 'ァ'..='ヶ') => unified.extend(char::from_u32(u32::from(letter) - 0x60)),
            _ => unified.push(letter),
        }
    }
    unified
}

/// The words of a search: sorted, and each once. Each must begin a stored word.
pub(crate) fn split(text: &str) -> Vec<String> {
    let unify = |word: String| match word.is_ascii() && word.len() <= SHORT_NAME_MAX_BYTES {
        true => word,
        false => unify_spelling(&word),
    };
    Vec::from_iter(fold_words(text).into_iter().map(unify).collect::<BTreeSet<_>>())
}

/// The word by which the domain of an e-mail address is found, such as `@example.org`.
pub(crate) fn domain_word(domain: &str) -> String {
    let letters = domain.chars().filter(|it| it.is_ascii_alphanumeric() || ".-".contains(*it));
    format!("@{}", letters.take(NAME_WORD_MAX_CHARS).collect::<String>().to_ascii_lowercase())
}

fn stored_words(text: &str) -> BTreeSet<String> {
    fold_words(text).into_iter().flat_map(|word| [unify_spelling(&word), word]).collect()
}

impl BuyerTexts {
    /// The words of all texts but the names.
    fn further_words(&self) -> BTreeSet<String> {
        let mut words = BTreeSet::new();
        if let Some((user, domain)) = self.email.as_ref().and_then(|it| it.split_once('@')) {
            words.extend(stored_words(user).into_iter().chain([domain_word(domain)]));
        }
        for address in self.billed.iter().chain(&self.invoiced) {
            let texts = ["name", "address", "vat_id"].map(|field| address[field].as_str());
            words.extend(texts.into_iter().flatten().flat_map(stored_words));
        }
        words
    }
}

/// Replaces the words of these orders.
pub(crate) async fn index(
    tx: &Transaction<'_>,
    concert_id: i32,
    entries: &[i64],
) -> Result<(), DbError> {
    let mut orders = Vec::new();
    for row in query(tx, BUYER_TEXTS.sql, &[&concert_id, &entries]).await? {
        let texts = BuyerTexts::read(&row);
        let names = texts.name.iter().chain(texts.names.iter().flatten());
        let of_name: BTreeSet<String> = names.flat_map(|name| stored_words(name)).collect();
        let words = &of_name | &texts.further_words();
        orders.push(json!({
            "entry": texts.entry, "user_hash": texts.user_hash, "of_name": of_name, "words": words,
        }));
    }
    if orders.is_empty() {
        return Ok(());
    }

    execute(tx, DELETE_WORDS.sql, &[&concert_id, &entries]).await?;
    execute(tx, STORE_WORDS.sql, &[&concert_id, &Value::Array(orders)]).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn finds(typed: &str, name: &str) -> bool {
        let stored = stored_words(name);
        split(typed).iter().all(|typed| stored.iter().any(|word| word.starts_with(typed)))
    }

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

    #[test]
    fn each_spelling_of_a_name_finds_the_others() {
        for spellings in [
            ["Müller", "Mueller", "Muller"],
            ["Sørensen", "Soerensen", "Sörensen"],
            ["Åberg", "Aaberg", "Aberg"],
            ["Kjær", "Kjaer", "Kjär"],
            ["Đoković", "Djokovic", "Dokovic"],
            ["サトウ", "さとう", "ｻﾄｳ"],
        ] {
            for (typed, name) in spellings.iter().flat_map(|it| spellings.map(|name| (it, name))) {
                assert!(finds(typed, name), "{typed} does not find {name}");
            }
        }
        assert!(!finds("Joe", "John") && !finds("Miller", "Müller"));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn every_beginning_of_a_name_finds_it(name in "[aeoudjläøåđ -]{0,12}", end in 0..12usize) {
            prop_assert!(finds(&name.chars().take(end).collect::<String>(), &name));
        }
    }
}
