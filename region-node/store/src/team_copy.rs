//! The region's copy of the team.

use arbiter_api::team::TeamCopy;
use tokio_postgres::types::Json;

use crate::db::{Db, DbError};

/// Empty until a node has received the team from the arbiters.
pub async fn load(db: &Db) -> Result<TeamCopy, DbError> {
    let row = db.query_opt("SELECT team FROM team_copy", &[]).await?;
    Ok(row.map(|row| row.get::<_, Json<TeamCopy>>("team").0).unwrap_or_default())
}

pub async fn store(db: &Db, team: &TeamCopy) -> Result<(), DbError> {
    let upsert = "INSERT INTO team_copy (team) VALUES ($1)
                  ON CONFLICT (only_row) DO UPDATE SET team = excluded.team";
    db.execute(upsert, &[&Json(team)]).await.map(drop)
}
