//! Reads the contact of a waiting buyer who is away, for the mail "Come back".

use store::db::statements::statements;

statements! {
    /// No row if the buyer has come back or left. One who leaves may stay in the deferred queue a
    /// while.
    AWAY_BUYER finds [
        "waitlist_pkey(concert_id, entry)", "contact_pkey(concert_id, entry, user_hash)",
        "reservation_pkey(concert_id, entry)",
    ] returns AwayBuyer { concert: String, signed_id: String, email: String, language: String } = "
SELECT c.concert, k.signed_id, k.email, k.language
FROM (SELECT * FROM waitlist WHERE concert_id = $1 AND entry = $2 ORDER BY tier LIMIT 1) w
JOIN concert c ON c.concert_id = w.concert_id
CROSS JOIN LATERAL (
    SELECT * FROM contact k
    WHERE k.concert_id = w.concert_id AND k.entry = w.entry AND k.user_hash = w.user_hash LIMIT 1
) k
WHERE w.is_away AND k.email <> '' AND c.cancelled_at IS NULL AND c.closed_at IS NULL
    AND (SELECT true FROM reservation r WHERE r.concert_id = $1 AND r.entry = $2) IS NULL";
}
