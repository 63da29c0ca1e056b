//! Copies the commands with which operators changed concerts at the arbiters into the audit log.

use crate::db::{Db, DbError};
use arbiter_api::audit::OperatorAction;
use serde_json::json;

const INSERT_ACTIONS: &str = "
INSERT INTO operator_action (arbiter_number, at, operator, action, details)
SELECT number, at, who, 'arbiter command',
       jsonb_build_object('command', command, 'concerts', string_to_array(concerts, ' '))
FROM jsonb_to_recordset($1)
    AS given (number bigint, at timestamptz, who text, command text, concerts text)
ON CONFLICT DO NOTHING";

/// Stores the commands with their operators' names. Idempotent.
pub async fn store_operator_actions(db: &Db, actions: &[OperatorAction]) -> Result<(), DbError> {
    if actions.is_empty() {
        return Ok(());
    }
    let rows = actions.iter().map(|OperatorAction { number, at, who, order, concerts, .. }| {
        json!({"number": number, "at": at, "who": who, "command": order, "concerts": concerts})
    });
    db.execute(INSERT_ACTIONS, &[&rows.collect::<serde_json::Value>()]).await?;
    Ok(())
}
