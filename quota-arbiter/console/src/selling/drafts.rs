//! The way to a concert's page or preview in the shop, and the buttons that publish and delete it.

use std::sync::Arc;

use arbiter_common::{
    backend::ConsoleCommand,
    body::PathSegments,
    commands::{change_command, new_id},
    limits::CONCERT_CHANGE_POLL,
};
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};
use common::http::Refusal;
use http::{HeaderValue, StatusCode, header::LOCATION};
use quota_protocol::ConcertId;
use region_api::{Code, preview::ShopLinks, wire::ConcertDefinition};

use super::concert_form::gaps_before_publishing;
use crate::{
    contents::layout::{ConfirmPage, page},
    context::ConsoleContext,
    limits::SHOP_LINK_ATTEMPTS,
    parts::concert_head::ConcertHead,
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
    sessions::{ConsoleForm, ConsoleOperator},
};

/// `GET /console/concerts/{concert}/shop`. Only regions know the shop's address.
pub(crate) async fn open_shop(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "").await?;
    let ShopLinks { public_url, preview_url } = fetch_links(&relay, concert).await?;
    let url =
        if head.order.definition.is_public(head.now) { Some(public_url) } else { preview_url };
    let why = "the concert is not announced yet, and its preview needs the role programme or admin";
    let url = url.ok_or_else(|| Refusal::new(Code::Forbidden, why))?;
    let location = HeaderValue::from_str(&url).map_err(Refusal::internal)?;
    Ok((StatusCode::SEE_OTHER, [(LOCATION, location)]).into_response())
}

/// Waits for a concert that is still on its way to the regions.
pub(crate) async fn fetch_links(relay: &Relay, concert: ConcertId) -> Result<ShopLinks, Refusal> {
    let call = RegionCall::get(format!("/v1/concerts/{concert}/preview"));
    for _ in 1..SHOP_LINK_ATTEMPTS {
        match relay.ask_any::<ShopLinks>(&call).await {
            Err(refusal) if refusal.code() == Code::NotFound => {}
            answer => return answer,
        }
        tokio::time::sleep(CONCERT_CHANGE_POLL).await;
    }
    relay.ask_any(&call).await
}

/// `GET /console/concerts/{concert}/publish`: the question for a concert that has gaps.
pub(crate) async fn ask_to_publish(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "").await?;
    let back = format!("/console/concerts/{concert}/overview");
    if !head.order.definition.draft {
        return Ok(Redirect::to(&back).into_response());
    }
    let mut lines = gaps_before_publishing(&head.order.definition, head.now);
    lines.push("You can still edit a published concert, but not rename or remove its tiers.");
    let question = ConfirmPage {
        heading: format!("Publish {}?", head.order.definition.title),
        lines: lines.into_iter().map(str::to_owned).collect(),
        mail: None,
        action: format!("/console/concerts/{concert}/publish"),
        fields: Vec::new(),
        button: "Publish now".to_owned(),
        back,
    };
    Ok(page(StatusCode::OK, &question))
}

/// `POST /console/concerts/{concert}/publish`
pub(crate) async fn publish(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    role: ConsoleRole,
    path: PathSegments,
    _from_this_site: ConsoleForm,
) -> Result<Redirect, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let from = ConcertHead::read(&context, concert, role, "").await?.order.definition;
    let to = ConcertDefinition { draft: false, ..from.clone() };
    let command = change_command(concert, from, to)?;
    context.execute(operator, new_id(), command).await?;
    Ok(Redirect::to(&format!("/console/concerts/{concert}/overview?published")))
}

/// `GET /console/concerts/{concert}/delete`
pub(crate) async fn ask_to_delete(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "").await?;
    let mut question = ConfirmPage {
        heading: format!("Delete {}?", head.order.definition.title),
        lines: vec![
            "The concert leaves the shop and all lists. This cannot be undone.".to_owned(),
            format!("No other concert can have the address /concerts/{concert}."),
            "If anybody has bought, holds or waits for tickets, nothing is deleted.".to_owned(),
        ],
        mail: None,
        action: format!("/console/concerts/{concert}/delete"),
        fields: Vec::new(),
        button: "Delete the concert".to_owned(),
        back: format!("/console/concerts/{concert}/overview"),
    };
    if !head.order.definition.draft {
        let advice = "If your shop is backed up only daily, ask your engineer for a new backup \
                      afterwards, because earlier ones still have this concert's tickets.";
        question.lines.push(advice.to_owned());
    }
    Ok(page(StatusCode::OK, &question))
}

/// `POST /console/concerts/{concert}/delete`
pub(crate) async fn delete(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    _from_this_site: ConsoleForm,
) -> Result<Redirect, Refusal> {
    let concert = path.get(0, "concert")?;
    context.arbiter.clone().propose(operator, ConsoleCommand::DeleteConcert(concert)).await?;
    Ok(Redirect::to("/console/concerts"))
}
