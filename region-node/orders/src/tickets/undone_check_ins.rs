//! Reports to a selling region the check-ins that this one took back while it was lost.

use http::StatusCode;
use inventory::peers::peer_tls::PeerClient;
use region_api::limits::UNDONE_CHECK_INS_PER_MESSAGE_MAX;
use region_api::wire::undo_check::UndoneCheckIns;
use store::db::Db;

use super::sql::door_events;

/// Reports all of them. They have to arrive before later admissions of the same tickets, which
/// would otherwise count as second ones.
pub(super) async fn report(db: &Db, seller: &PeerClient) -> anyhow::Result<()> {
    loop {
        let most = UNDONE_CHECK_INS_PER_MESSAGE_MAX;
        let undone = door_events::undone_to_report(db, &seller.region, most).await?;
        if undone.is_empty() {
            return Ok(());
        }

        let message = UndoneCheckIns { undone };
        let request = seller.http().post(seller.address.join("/v1/tickets/undone")?);
        let sent = request.timeout(inventory::limits::FORWARD_TIMEOUT).json(&message).send().await;
        let answer = sent.map_err(reqwest::Error::without_url)?;
        // A region of 76d8c98 lacks the route, and its tickets must still be copied.
        if answer.status() == StatusCode::METHOD_NOT_ALLOWED {
            return Ok(());
        }
        answer.error_for_status().map_err(reqwest::Error::without_url)?;

        for undone in &message.undone {
            door_events::mark_reported(db, undone).await?;
        }
    }
}
