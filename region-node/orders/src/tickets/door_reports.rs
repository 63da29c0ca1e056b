//! Reports to a selling region what it must know before it records this region's admissions: their
//! codes, and the check-ins that were taken back.

use inventory::peers::peer_tls::PeerClient;
use region_api::limits::{ADMITTED_CODES_PER_MESSAGE_MAX, UNDONE_CHECK_INS_PER_MESSAGE_MAX};
use region_api::wire::TicketUse;
use region_api::wire::admitted_codes::AdmittedCodes;
use region_api::wire::undo_check::UndoneCheckIns;
use serde_json::{Value, json};
use store::db::Db;

use super::sql::{admitted_codes, door_events};

/// Reports the codes of these admissions, and of guests who have left. They have to arrive first,
/// or a replaced code would use the ticket of its new owner.
pub(super) async fn report_codes(
    db: &Db,
    seller: &PeerClient,
    uses: &[TicketUse],
) -> anyhow::Result<()> {
    let codes = admitted_codes::load_to_report(db, &seller.region, uses).await?;
    for codes in codes.chunks(ADMITTED_CODES_PER_MESSAGE_MAX) {
        let message = AdmittedCodes { codes: codes.to_vec() };
        send(seller, "/v1/tickets/admitted", json!(message)).await?;
    }
    Ok(())
}

/// Reports all check-ins that were taken back. They have to arrive before later admissions of the
/// same tickets, which would otherwise count as second ones.
pub(super) async fn report_undone(db: &Db, seller: &PeerClient) -> anyhow::Result<()> {
    loop {
        let most = UNDONE_CHECK_INS_PER_MESSAGE_MAX;
        let undone = door_events::undone_to_report(db, &seller.region, most).await?;
        let message = UndoneCheckIns { undone };
        if message.undone.is_empty() {
            return Ok(());
        }

        send(seller, "/v1/tickets/undone", json!(message)).await?;
        for undone in &message.undone {
            door_events::mark_reported(db, undone).await?;
        }
    }
}

async fn send(seller: &PeerClient, path: &str, body: Value) -> anyhow::Result<()> {
    let request = seller.http().post(seller.address.join(path)?);
    let sent = request.timeout(inventory::limits::FORWARD_TIMEOUT).json(&body).send().await;
    let answer = sent.map_err(reqwest::Error::without_url)?;
    answer.error_for_status().map_err(reqwest::Error::without_url)?;
    Ok(())
}
