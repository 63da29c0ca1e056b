//! The page behind the link of an order that was lost in a restore or with a region.
//!
//! The link's key depends on the buyer's address, which was lost too. So any key opens this page,
//! and it shows nothing about the order: no name, no tickets and no amount.
//!
//! It answers `410`: the tickets are not valid, and the refund is on its way, has been sent or has
//! failed. Without a known payment, it says what happens to money paid online or at the box office.
//! While a restored database is halted, the link asks the buyer to come back later.

use axum::response::Response;
use bytes::Bytes;
use common::http::Refusal;
use documents::texts::HtmlText;
use http::StatusCode;
use http::request::Parts;
use orders::history::lost_order::{LostOrderRefund, RestoreFacts};
use region_api::wire::ReservationStatus;
use region_api::{Code, ReservationId, Timestamp};

use super::copied_reservations::CopiedReservation;
use super::home::is_written_off;
use super::reservation_lookup::look_up_uncached;
use crate::app::AppState;
use crate::pages::frame::{PageFrame, PageRequest, key_in, private_page, render};
use crate::requests::hold_link::hold_key_in;
use crate::sessions::visitor::PageVisitor;

#[derive(askama::Template)]
#[template(path = "lost-order.html")]
struct LostOrderPage<'a> {
    page: PageFrame<'a>,
    why: HtmlText,
    money: Vec<HtmlText>,
}

/// What became of an order that the database lacks.
#[derive(Debug, Clone, Copy)]
enum OrderLoss {
    /// The database is halted. A newer one or a copy may still bring the order back.
    Undecided,
    /// Without a refund, it was free, unpaid or paid at the box office, or its payment was not
    /// found yet or had gone back before.
    Lost(Option<LostOrderRefund>),
}

/// Answers a link in the buyer's own browser, if the order was paid and lost. The reservation's
/// page would only show its new place in the queue.
pub(super) async fn show_to_buyer(
    app: &AppState,
    parts: &Parts,
    signed_id: &str,
) -> Result<Option<Response>, Refusal> {
    let id = ReservationId::parse(signed_id, &app.keys.load()).ok();
    let Some(id) = id.filter(|id| id.region == app.config.region && is_buyer(app, parts, id))
    else {
        return Ok(None);
    };
    if is_written_off(app, &id) || LostOrderRefund::load(&app.db, &id).await?.is_none() {
        return Ok(None);
    }
    find_in_restore(app, &id).await?.map(|loss| show(app, parts, loss)).transpose()
}

/// Shows the loss in place of a page that was refused. Returns `refusal` if the order is not lost.
pub(super) async fn show_or_refuse(
    app: &AppState,
    parts: &Parts,
    signed_id: &str,
    refusal: Refusal,
) -> Result<Response, Refusal> {
    let has_key = key_in(&parts.uri).is_some() || hold_key_in(&parts.uri).is_some();
    let id = ReservationId::parse_for_routing(signed_id, &app.keys.load()).ok();
    let id = id.filter(|_| matches!(refusal.code(), Code::NotFound | Code::Forbidden));
    let Some(id) = id.filter(|id| has_key || is_buyer(app, parts, id)) else { return Err(refusal) };

    let loss = if !is_written_off(app, &id) {
        if id.region == app.config.region { find_in_restore(app, &id).await? } else { None }
    } else {
        match app.backups.heir_of(&id.region) {
            Some(heir) if heir == app.config.region => find_in_write_off(app, &id).await?,
            Some(heir) if has_key => {
                return app.peers.forward(&heir, parts, None, Bytes::new()).await;
            }
            _ => None,
        }
    };
    show(app, parts, loss.ok_or(refusal)?)
}

fn is_buyer(app: &AppState, parts: &Parts, id: &ReservationId) -> bool {
    PageVisitor::of(app, &parts.headers).is_some_and(|visitor| visitor.is_buyer(app, id))
}

async fn find_in_restore(app: &AppState, id: &ReservationId) -> Result<Option<OrderLoss>, Refusal> {
    let mut changed_at = None;
    if let Some(view) = app.catalog.find(id.concert.as_str()).await? {
        let lookup = look_up_uncached(app, &view, id).await?;
        // The order was restored from copies, or its buyer has got new tickets.
        if matches!(lookup.status(), ReservationStatus::Sold | ReservationStatus::Refunded)
            || lookup.has_contact()
        {
            return Ok(None);
        }
        changed_at = lookup.changed_at();
    }
    if let Some(refund) = LostOrderRefund::load(&app.db, id).await? {
        return Ok(Some(OrderLoss::Lost(Some(refund))));
    }

    let facts = RestoreFacts::load(&app.db, id.concert.as_str()).await?;
    if facts.is_archived {
        return Ok(None);
    }
    if facts.is_halted {
        return Ok(Some(OrderLoss::Undecided));
    }
    // A row that has not changed since the restore was in the backup.
    let is_lost = facts.accepted_at.is_some_and(|accepted_at| {
        id.arrival_ms <= accepted_at.ms() && changed_at.is_none_or(|at| at > accepted_at)
    });
    Ok(is_lost.then_some(OrderLoss::Lost(None)))
}

async fn find_in_write_off(
    app: &AppState,
    id: &ReservationId,
) -> Result<Option<OrderLoss>, Refusal> {
    // The copies of an archived concert are deleted.
    if CopiedReservation::find(app, id).await?.is_some()
        || RestoreFacts::load(&app.db, id.concert.as_str()).await?.is_archived
    {
        return Ok(None);
    }
    Ok(Some(OrderLoss::Lost(LostOrderRefund::load(&app.db, id).await?)))
}

fn show(app: &AppState, parts: &Parts, loss: OrderLoss) -> Result<Response, Refusal> {
    let (status, heading, why) = match loss {
        OrderLoss::Undecided => {
            (StatusCode::SERVICE_UNAVAILABLE, "order-restoring", "order-restoring-why")
        }
        OrderLoss::Lost(_) => (StatusCode::GONE, "order-lost", "order-lost-why"),
    };
    let money: &[&str] = match loss {
        OrderLoss::Undecided => &[],
        OrderLoss::Lost(None) => &["order-lost-if-paid"],
        OrderLoss::Lost(Some(LostOrderRefund::Owed)) => &["order-lost-owed"],
        OrderLoss::Lost(Some(LostOrderRefund::Sent)) => &["order-lost-sent", "refund-when"],
        OrderLoss::Lost(Some(LostOrderRefund::Failed)) => &["refund-failed-why"],
    };

    let request = PageRequest::of(app, parts).for_order_link().about_link(app, parts.uri.path());
    let (language, now) = (request.language(), Timestamp::from_ms(app.catalog.now_ms()));
    let html = render(&LostOrderPage {
        page: PageFrame::new(&request, language.say(heading), request.brand().name(), "ended", now),
        why: language.say(why),
        money: money.iter().map(|id| language.say(id)).collect(),
    })?;
    Ok(private_page(app, status, html))
}
