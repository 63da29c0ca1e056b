//! Orders the search for payments after a restore, which the crate `orders` then makes.

use store::db::statements::statements;
use store::db::{Db, DbError};

statements! {
    /// Any payment since the ledger's first row may have been refunded in the lost time. Unknown
    /// ones are younger than the backup, and so than its last archive and the database itself. Ten
    /// minutes are for the provider's clock.
    BEGIN_SEARCH finds ["ledger_pkey()"] = "
INSERT INTO restore_search (opened_after)
SELECT least((SELECT at FROM ledger ORDER BY ledger_id LIMIT 1), coalesce(
    (SELECT max(archived_at) FROM concert),
    (SELECT min(applied_on::timestamptz) FROM refinery_schema_history)
)) - interval '10 min'
ON CONFLICT (only_row) DO UPDATE SET accepted_at = now(), position = NULL,
    opened_after = excluded.opened_after, try_after = now()";
}

/// Begins the search, or begins it again.
pub async fn begin(db: &Db) -> Result<(), DbError> {
    db.execute(BEGIN_SEARCH.sql, &[]).await.map(drop)
}
