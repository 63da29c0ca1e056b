//! `/console/concerts/{concert}/orders/{number}`: buyer, tickets and money of one order.

use std::sync::Arc;

use arbiter_common::body::PathSegments;
use axum::{
    extract::{FromRequestParts, State},
    response::{IntoResponse as _, Response},
};
use common::http::Refusal;
use http::{StatusCode, Uri, request::Parts};
use quota_protocol::ConcertId;
use region_api::{
    Code, ConcertName, OrderNumber, RegionName,
    export::ExportedState,
    wire::{Invoice, InvoiceKind, OrderDetails, OrderedTicket, PaidBy},
};
use uuid::Uuid;

use super::{
    action_form::OrderAction,
    export::attachment,
    words::{OrderTag, action_text, mail_text, ticket_facts, ticket_title},
};
use crate::{
    contents::layout::{moment_text, page},
    context::ConsoleContext,
    parts::concert_head::{ConcertHead, poster_path},
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
};

/// The order in the address of a page, and the way to its region.
pub(crate) struct OrderInPath {
    pub(super) relay: Relay,
    concert: ConcertName,
    number: OrderNumber,
}

impl FromRequestParts<Arc<ConsoleContext>> for OrderInPath {
    type Rejection = Response;

    async fn from_request_parts(
        parts: &mut Parts,
        context: &Arc<ConsoleContext>,
    ) -> Result<Self, Response> {
        let relay = Relay::from_request_parts(parts, context).await?;
        let path = PathSegments::from_request_parts(parts, context).await;
        let order = path.and_then(|path| {
            Ok(Self { relay, concert: path.get(0, "concert")?, number: path.get(1, "order")? })
        });
        order.map_err(|refusal| refusal.into_response())
    }
}

impl OrderInPath {
    /// The address of its page.
    pub(super) fn page_path(&self) -> String {
        format!("/console/concerts/{}/orders/{}", self.concert, self.number)
    }

    /// One of its routes at a node.
    pub(super) fn route(&self, below: &str) -> String {
        format!("/v1/concerts/{}/orders/{}/{below}", self.concert, self.number)
    }

    /// Reads the order from the region that sold it, or from its heir. Returns that region too.
    pub(super) async fn load(&self) -> Result<(RegionName, OrderDetails), Refusal> {
        let (seller, call) = (&self.number.region, RegionCall::get(self.route("details")));
        let own = self.relay.ask::<OrderDetails>(seller, &call).await;
        match (own, self.relay.heir_of(seller)) {
            (Err(refusal), Some(heir)) => match self.relay.ask(heir, &call).await {
                Ok(order) => Ok((heir.clone(), order)),
                Err(other) if refusal.code() == Code::NotFound => Err(other),
                Err(_) => Err(refusal),
            },
            (own, _) => Ok((seller.clone(), own?)),
        }
    }
}

#[derive(askama::Template)]
#[template(path = "paid_order.html")]
struct PaidOrderPage {
    order: OrderDetails,
    path: String,
    role: ConsoleRole,
    poster: String,
    date_and_venue: String,
    /// The result of the form that led here.
    done: Option<&'static str>,
    request_id: Uuid,
}

struct TicketPass {
    number: u16,
    colour: &'static str,
    title: String,
    facts: String,
    may_refund: bool,
    may_void: bool,
    may_rename: bool,
}

impl PaidOrderPage {
    fn heading(&self) -> &str {
        let OrderDetails { name, email, order, .. } = &self.order;
        name.as_ref().or(email.as_ref()).unwrap_or(order)
    }

    fn tag(&self) -> OrderTag {
        OrderTag::of(self.order.state, self.order.total.amount == 0)
    }

    fn sold_at(&self) -> String {
        moment_text(self.order.time_zone.as_ref(), self.order.sold_at)
    }

    /// Whether the action with this name fits the order, and the role may take it.
    fn offers(&self, name: &str) -> bool {
        name.parse::<OrderAction>().is_ok_and(|action| action.fits(&self.order))
            && self.role.may(&format!("POST {ORDER_ROUTE}/{name}"))
    }

    fn offers_seats(&self) -> bool {
        self.order.tickets.iter().any(|it| super::other_seats::may_change_seat(&self.order, it))
            && self.role.may(&format!("POST {ORDER_ROUTE}/seats"))
    }

    fn has_pdf(&self) -> bool {
        let is_sent = |ticket: &OrderedTicket| OrderAction::Resend.applies_to(ticket);
        !self.order.inherited && self.order.tickets.iter().any(is_sent)
    }

    fn passes(&self) -> Vec<TicketPass> {
        let pass = |ticket: &OrderedTicket| TicketPass {
            number: ticket.number,
            colour: if ticket.state == ExportedState::Valid { "sold" } else { "ended" },
            title: ticket_title(&self.order, ticket),
            facts: ticket_facts(&self.order, ticket),
            may_refund: self.offers("refund") && OrderAction::Refund.applies_to(ticket),
            may_void: self.offers("void") && OrderAction::Void.applies_to(ticket),
            may_rename: self.offers("rename") && OrderAction::Rename.applies_to(ticket),
        };
        self.order.tickets.iter().map(pass).collect()
    }

    fn way_of_payment(&self) -> &'static str {
        match self.order.paid_by {
            Some(PaidBy::Guest) => "Guest",
            Some(PaidBy::Cash) => "Paid in cash",
            Some(PaidBy::Terminal) => "Paid at the terminal",
            None if self.order.total.amount == 0 => "Free",
            None => "Paid online",
        }
    }

    /// The rows below the total.
    fn money_rows(&self) -> Vec<(String, String)> {
        let OrderDetails { invoices, refunded, owed, .. } = &self.order;
        let mut rows = vec![("Refunded".to_owned(), refunded.to_string())];
        if owed.amount > 0 {
            rows.push(("Still to go back".to_owned(), owed.to_string()));
        }
        if let Some(valid) = Invoice::valid_among(invoices) {
            let tax = valid.money(invoices.iter().map(|it| it.kind.signed(it.tax)).sum());
            let label = if refunded.amount > 0 { "VAT after refunds" } else { "Includes VAT" };
            rows.push((format!("{label}, {}%", valid.vat_rate), tax.to_string()));
        }
        rows
    }

    /// Kind and number of each document.
    fn documents(&self) -> Vec<(&'static str, String)> {
        let name = |document: &Invoice| match document.kind {
            InvoiceKind::Invoice if document.is_correction => "Corrected invoice",
            InvoiceKind::Invoice => "Invoice",
            InvoiceKind::CreditNote => "Credit note",
        };
        self.order.invoices.iter().map(|it| (name(it), it.number.clone())).collect()
    }

    fn has_xml(&self, number: &str) -> bool {
        self.order.invoices.iter().any(|it| it.number == number && it.check_xml().is_ok())
    }

    /// Headings, each with times and texts.
    fn event_lists(&self) -> Vec<(&'static str, Vec<(String, String)>)> {
        let time = |at| moment_text(self.order.time_zone.as_ref(), at);
        let mails = self.order.mails.iter().map(|it| (time(it.at), mail_text(it)));
        let actions = self.order.actions.iter().map(|it| (time(it.at), action_text(it)));
        let lists = [("Mails", Vec::from_iter(mails)), ("Done by staff", Vec::from_iter(actions))];
        lists.into_iter().filter(|(_, events)| !events.is_empty()).collect()
    }
}

const ORDER_ROUTE: &str = "/console/concerts/{concert}/orders/{number}";

/// The sentence for the query with which a form leads back to the order.
fn done_text(query: &str) -> Option<&'static str> {
    Some(match query.strip_prefix("done=")? {
        "resend" => "The tickets are being sent again.",
        "address" => "The address is changed, and the tickets are being sent there.",
        "contact" => "Name and address are saved. No mail was sent.",
        "name" => "The name is changed, and the ticket is being sent.",
        "name-unmailed" => "The name is changed. No mail was sent: tell the owner yourself.",
        "refund" => "The tickets are refunded.",
        "refund-by-hand" => "The tickets are refunded. No money is sent: use “Pay back” for that.",
        "undo" => "The sale is undone. No money is sent: pay it back yourself now.",
        "paid-back" => "The money counts as paid back, out of your till.",
        "amount" => "The amount is being sent back. The tickets stay valid.",
        "amount-by-hand" => "The refund is recorded. No money is sent: use “Pay back” for that.",
        "void" => "The tickets are void. No money goes back.",
        "seats" => "The seats are changed, and the tickets are being sent.",
        "seats-unmailed" => {
            "The seats are changed. Not every owner gets a mail: tell them yourself."
        }
        "invoice" => "The invoice is corrected.",
        "nothing" => "Nothing was changed: this was done already.",
        _ => return None,
    })
}

/// `GET /console/concerts/{concert}/orders/{number}`
pub(crate) async fn show_order(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    named: OrderInPath,
    path: PathSegments,
    uri: Uri,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "orders").await?;
    if head.order.archived_at.is_some() {
        let detail = "the concert is archived, so only the invoices of its orders are left";
        return Err(Refusal::new(Code::NotFound, detail));
    }
    let (_, order) = named.load().await?;
    let shown = PaidOrderPage {
        order,
        path: named.page_path(),
        role,
        poster: poster_path(&head.order),
        date_and_venue: head.date_and_venue(),
        done: uri.query().and_then(done_text),
        request_id: Uuid::new_v4(),
    };
    Ok(page(StatusCode::OK, &shown))
}

/// `GET /console/concerts/{concert}/orders/{number}/pdf`
pub(crate) async fn download_tickets(named: OrderInPath) -> Result<Response, Refusal> {
    let call = RegionCall::get(named.route("pdf")).slow();
    let file = named.relay.ask_bytes(&named.number.region, &call).await?;
    Ok(attachment(&format!("{}.pdf", named.number), "application/pdf", file))
}
