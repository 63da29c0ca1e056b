//! Stores passes at Google Wallet, and keeps them the same as their tickets and concerts.
//!
//! Invariant: a pass never gets the code of a later holder, because its phone would show it.

use anyhow::Context as _;
use documents::ticket_pdf::TicketPdf;
use documents::wallet::{GooglePass, PassContent, TicketFormat};
use futures::future::join_all;
use orders::tickets::TicketError;
use orders::tickets::sql::google_passes::{self, DueResource, SentResource};
use orders::tickets::sql::ticket_copies;
use region_api::wire::SoldTicket;
use region_api::wire::ticket::TicketStatus;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::sync::Arc;
use store::db::background::{BackgroundTask, NextRound};
use uuid::Uuid;

use super::printed_ticket::load_printed_ticket;
use crate::app::AppState;
use crate::limits::{GOOGLE_UPDATE_INTERVAL, GOOGLE_UPDATE_LEASE, GOOGLE_UPDATES_AT_ONCE};
use crate::requests::google_wallet::id_of;

/// Stores the pass of a ticket, and returns the link that saves it. `order` is translated.
pub(super) async fn add_pass(
    app: &AppState,
    sold: &SoldTicket,
    order: &TicketPdf,
) -> anyhow::Result<String> {
    let view = app.catalog.find(sold.concert.as_str()).await?.context("no such concert")?;
    let pass = describe_pass(app, order)?;
    let link = app.wallets.make_google_link(&pass, &app.public_url).await?;

    let sent = [&pass.class, &pass.object];
    let sent = sent.map(|it| SentResource { id: id_of(it), digest: digest_of(it) });
    google_passes::record(&app.db, view.concert_id(), sold, &order.language, sent).await?;
    Ok(link)
}

/// Updates passes until the node stops. Ends at once if Google Wallet is not configured.
pub(crate) async fn keep_current(app: Arc<AppState>) {
    if app.wallets.offered().contains(&TicketFormat::GoogleWallet) {
        let task = BackgroundTask::periodic("google_passes", GOOGLE_UPDATE_INTERVAL);
        task.run(&app.shutdown, app.clone(), |app| Box::pin(update_due(app))).await;
    }
}

async fn update_due(app: &AppState) -> anyhow::Result<NextRound> {
    google_passes::mark_changed_classes(&app.db).await?;
    let due = google_passes::claim(&app.db, GOOGLE_UPDATES_AT_ONCE, GOOGLE_UPDATE_LEASE).await?;
    let updates = join_all(due.iter().map(|resource| update(app, resource)));
    for result in tokio::time::timeout(GOOGLE_UPDATE_LEASE, updates).await? {
        result?;
    }
    let is_full = due.len() as u64 == GOOGLE_UPDATES_AT_ONCE;
    Ok(if is_full { NextRound::AT_ONCE } else { NextRound::WHEN_DUE })
}

/// Calls Google if it has something else than the ticket and its concert say now.
async fn update(app: &AppState, due: &DueResource) -> anyhow::Result<()> {
    if due.is_archived {
        let ended = describe_ended(&due.id);
        if !due.is_class && due.digest != Some(digest_of(&ended)) {
            app.wallets.open_google_session().await?.replace_object(&ended).await?;
        }
        return Ok(due.forget(&app.db).await?);
    }

    let Some(sold) = load_ticket(app, due.ticket).await? else {
        return Ok(due.forget(&app.db).await?);
    };
    let Some(view) = app.catalog.find(sold.concert.as_str()).await? else {
        return Ok(due.forget(&app.db).await?);
    };
    let concert = &view.parts().concert;
    let has_ended = sold.status == TicketStatus::Void || sold.holder_hash != due.holder_hash;
    let sold = if sold.is_given_away() { sold.without_order() } else { sold };
    let mut order = load_printed_ticket(app, &view, &due.language, &sold).await?.translated();
    // A saved pass keeps its code, also while the concert withholds codes.
    order.tickets[0].code.clone_from(&sold.code);
    let GooglePass { class, mut object } = describe_pass(app, &order)?;

    let wanted = match (due.is_class, has_ended) {
        // The ticket's tier has got or lost its own times, so it no longer stands for this class.
        (true, _) if id_of(&class) != due.id => return Ok(due.forget(&app.db).await?),
        (true, _) => class,
        (false, true) => describe_ended(&due.id),
        (false, false) => {
            // A new key of the region changes the code, and with it the id.
            object["id"] = json!(due.id);
            object["classId"] = json!(class_of(&due.id));
            object
        }
    };

    let sent = Some(digest_of(&wanted)).filter(|digest| due.digest.as_ref() != Some(digest));
    if sent.is_some() {
        let google = app.wallets.open_google_session().await?;
        match (due.is_class, has_ended) {
            (true, _) => google.store_class(wanted).await?,
            (false, true) => google.replace_object(&wanted).await?,
            (false, false) => google.store_object(&wanted).await?,
        }
    }
    Ok(due.finish(&app.db, sent, concert.version).await?)
}

/// Also finds the copy of a ticket whose region was away when the pass was made.
async fn load_ticket(app: &AppState, ticket: Uuid) -> anyhow::Result<Option<SoldTicket>> {
    match app.tickets.find(ticket, |_| true).await {
        Err(TicketError::NotFound) => Ok(ticket_copies::load(&app.db, ticket).await?),
        found => Ok(Some(found?)),
    }
}

fn describe_pass(app: &AppState, order: &TicketPdf) -> anyhow::Result<GooglePass> {
    let (brand, site) = (app.pages.brand(), app.public_url.as_str());
    let content = PassContent::new(order, brand.name(), site).context("no ticket")?;
    app.wallets.describe_for_google(&content, brand.picture_of(&order.concert, site).as_deref())
}

/// Google cannot delete an object, so an ended pass keeps only the required fields, and no name.
fn describe_ended(object_id: &str) -> Value {
    json!({ "id": object_id, "classId": class_of(object_id), "state": "INACTIVE" })
}

fn class_of(object_id: &str) -> Option<&str> {
    object_id.rsplit_once('-').map(|(class, _)| class)
}

fn digest_of(resource: &Value) -> Vec<u8> {
    Sha256::digest(resource.to_string()).to_vec()
}
