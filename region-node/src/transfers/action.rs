//! Transfers a ticket in the region that sold it.

use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use http::StatusCode;
use http::request::Parts;
use orders::tickets::transfers::TransferableTicket;
use region_api::wire::SoldTicket;
use region_api::{Code, Session, TransferKey, UserHash};
use uuid::Uuid;

use crate::app::AppState;
use crate::concerts::lookup;
use crate::join::action::buyer_hash;
use crate::payment::page::return_url;
use crate::requests::caller;
use crate::sessions::order_rights;
use crate::tickets::action::wait_for_backup_report;

/// A request about the transfer of a ticket, as it can be forwarded.
pub(super) struct TransferRequest<'a> {
    pub(super) app: &'a AppState,
    pub(super) parts: &'a Parts,
    /// The part of the path with the ticket's id.
    pub(super) ticket: &'a str,
    /// The caller's session token.
    pub(super) token: Option<&'a str>,
    pub(super) body: Bytes,
}

/// A ticket, or the answer of the region that has it.
pub(super) enum FoundTicket<'a> {
    Here(Box<TransferableTicket<'a>>),
    Answered(Response),
}

impl<'a> TransferRequest<'a> {
    /// Finds the ticket here, or forwards the request. All other regions get it at once, because
    /// only one of them can change the ticket.
    pub(super) async fn find(self) -> Result<FoundTicket<'a>, Refusal> {
        let Self { app, parts, ticket, token, body } = self;
        let ticket: Uuid = ticket.parse().map_err(|_| Refusal::not_found("ticket"))?;
        let here = match app.tickets.find_to_transfer(ticket, &app.catalog).await {
            Ok(found) => return Ok(FoundTicket::Here(Box::new(found))),
            Err(error) => Refusal::from(error),
        };
        if caller::is_from_peer(parts) || !matches!(here.code(), Code::NotFound | Code::Unavailable)
        {
            return Err(here);
        }

        let mut undecided = Err(here);
        for (region, answer) in app.peers.forward_to_all(parts, token, &body).await {
            match answer {
                Ok(answer) if answer.status() == StatusCode::NOT_FOUND => {}
                Ok(answer) if !answer.status().is_server_error() => {
                    return Ok(FoundTicket::Answered(answer));
                }
                _ if app.backups.is_gone(&region) => {}
                // The ticket may be there.
                failure => undecided = failure,
            }
        }
        undecided.map(FoundTicket::Answered)
    }
}

/// Whether a user hash is the session's, also from before a sign-in or a rotation of the key.
pub(super) fn is_user_of(app: &AppState, session: &Session) -> impl Fn(UserHash) -> bool {
    move |hash| session.owns(&app.keys.load(), hash)
}

/// The users for whom the visitor of a page may act on one ticket.
pub(super) struct VisitorRights<'a> {
    app: &'a AppState,
    session: &'a Session,
    buyer: Option<UserHash>,
}

impl VisitorRights<'_> {
    pub(super) fn acts_as(&self, user: UserHash) -> bool {
        self.buyer == Some(user) || self.session.owns(&self.app.keys.load(), user)
    }
}

/// Like [`is_user_of`] for a page, where the one-time code of the ticket's order counts too.
pub(super) async fn load_rights<'a>(
    app: &'a AppState,
    session: &'a Session,
    sold: &SoldTicket,
) -> Result<VisitorRights<'a>, Refusal> {
    let acts_as_buyer = order_rights::acts_as_buyer(app, session, sold).await?;
    let buyer = acts_as_buyer.then_some(UserHash::from_uuid(sold.user_hash));
    Ok(VisitorRights { app, session, buyer })
}

/// Whether the person who accepts the ticket must give a name for it.
pub(super) async fn needs_name(
    app: &AppState,
    ticket: &TransferableTicket<'_>,
) -> Result<bool, Refusal> {
    Ok(lookup::find_concert(app, ticket.sold.concert.as_str()).await?.is_named())
}

/// The hash under which the session's user would own the ticket. Waits first until it is known
/// whether the backup region has admitted the ticket.
pub(super) async fn prepare_acceptance(
    app: &AppState,
    session: &Session,
    ticket: &TransferableTicket<'_>,
) -> Result<UserHash, Refusal> {
    wait_for_backup_report(app, ticket.sold.ticket_id).await?;
    // The concert's key is kept as long as the concert is.
    let view = lookup::find_concert(app, ticket.sold.concert.as_str()).await?;
    buyer_hash(app, &view, &session.user)
}

/// Whether a new owner has to give an address, because the ticket gets its code later.
pub(super) async fn needs_address(app: &AppState, sold: &SoldTicket) -> Result<bool, Refusal> {
    let view = lookup::find_concert(app, sold.concert.as_str()).await?;
    Ok(app.mailer.is_some() && view.code_from(sold, app.catalog.now_ms()).is_some())
}

/// The link to send to the new owner. The key is in its query, which no log contains.
pub(super) fn accept_url(
    app: &AppState,
    parts: &Parts,
    ticket: Uuid,
    key: TransferKey,
) -> Result<String, Refusal> {
    let link = format!("/tickets/{ticket}/accept?key={}", key.to_text());
    Ok(return_url(app, parts, &link)?.into())
}
