//! Deletes a draw with its lists and cards, once the rows of all its concerts are deleted and the
//! payment provider has none of its cards any more.
//!
//! The concerts lose their draw in the same statement as its row. So nothing can begin it again,
//! and its routes answer as for an unknown one.

use crate::limits::{DELETION_BATCH_ROWS, DELETION_DRAW_BLOCKS};
use store::db::statements::statements;
use store::db::{Db, DbError};

statements! {
    /// The deletion of saved cards at the provider needs the draw's concerts.
    DUE finds ["draw_card_customer(draw)"] = "
SELECT draw_name FROM (
    SELECT draw_name FROM concert WHERE draw_name IS NOT NULL
    GROUP BY draw_name HAVING bool_and(deleted_at IS NOT NULL)
) archived
LEFT JOIN LATERAL (
    SELECT draw FROM draw_card WHERE draw = archived.draw_name AND customer IS NOT NULL
    ORDER BY check_after LIMIT 1
) card ON true
WHERE card.draw IS NULL";

    /// Each block has up to 1,024 lines.
    DELETE_BLOCKS finds ["draw_block_pkey(draw)"] = "
DELETE FROM draw_block
WHERE ctid = ANY (ARRAY(SELECT ctid FROM draw_block WHERE draw = $1 LIMIT $2))";

    DELETE_CARDS finds ["draw_card_pkey(draw)"] = "
DELETE FROM draw_card WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM draw_card WHERE draw = $1 AND customer IS NULL LIMIT $2))";

    DELETE_DRAW finds [] = "
WITH lists AS (DELETE FROM draw_list WHERE draw = $1), draws AS (DELETE FROM draw WHERE draw = $1)
UPDATE concert SET draw = NULL, draw_name = NULL, draw_totals = NULL WHERE draw_name = $1";
}

/// Deletes every draw whose concerts are all archived. Can be repeated, also by several nodes.
pub(crate) async fn delete_all(db: &Db) -> Result<(), DbError> {
    for row in db.query(DUE.sql, &[]).await? {
        let draw: &str = row.get("draw_name");
        while db.execute(DELETE_BLOCKS.sql, &[&draw, &DELETION_DRAW_BLOCKS]).await? > 0 {}
        while db.execute(DELETE_CARDS.sql, &[&draw, &DELETION_BATCH_ROWS]).await? > 0 {}
        db.execute(DELETE_DRAW.sql, &[&draw]).await?;
        tracing::info!(draw, "archive.draw_deleted");
    }
    Ok(())
}
