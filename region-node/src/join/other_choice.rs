//! The answer to a concert's form if the buyer already waits for other tickets, or holds them.
//!
//! The buyer keeps them or takes the new choice. The second is offered only if the new join would
//! be accepted, because the former place is given up first.

use askama::Template;
use common::http::Refusal;
use documents::price_texts::list_titles;
use documents::texts::{HtmlText, PageLanguage};
use inventory::catalog::concert_view::ConcertView;
use inventory::catalog::status::CardChargeState;
use queue::limits::LAPSE_COOL_DOWN;
use region_api::wire::{Concert, JoinRequest, LastPayment, Reservation, ReservationStatus};
use region_api::{ReservationId, Session, TierName, Timestamp};

use super::action::{count_tickets_left, queue_item};
use super::open_stock;
use super::sale_window::check_sale_open;
use crate::app::AppState;
use crate::concerts::concert_view::{ConcertFacts, JoinForm};
use crate::pages::frame::{PageFrame, PageRequest, render};
use crate::reservation::reservation_lookup::{self, ReservationLookup};

#[derive(Template)]
#[template(path = "other-choice.html")]
struct OtherChoicePage<'a> {
    page: PageFrame<'a>,
    concert: ConcertFacts,
    former_tickets: HtmlText,
    former_link: String,
    new_tickets: HtmlText,
    /// The consequence of the change, or why there can be none.
    why: HtmlText,
    /// The form that takes the new choice. Empty if it is not offered.
    fields: Vec<(String, String)>,
}

/// A checked form of a concert, and the reservation that its buyer has.
pub(super) struct RepeatedJoin<'a> {
    pub(super) view: &'a ConcertView,
    pub(super) concert: &'a Concert,
    pub(super) form: &'a JoinForm,
    pub(super) request: &'a JoinRequest,
    pub(super) reservation: &'a str,
}

impl RepeatedJoin<'_> {
    /// The page that asks the buyer. `None` if the reservation has what the form asks for.
    pub(super) async fn ask(
        &self,
        app: &AppState,
        page: &PageRequest<'_>,
        session: &Session,
    ) -> Result<Option<String>, Refusal> {
        let Self { view, concert, form, request, reservation: text } = *self;
        let id = ReservationId::parse_unverified(text).map_err(Refusal::internal)?;
        let lookup = reservation_lookup::look_up(app, view, &id).await?;
        let former = reservation_lookup::show(app, view, &id, text.to_owned(), &lookup);
        let is_held = former.status == ReservationStatus::Held;
        let is_live = is_held || former.status == ReservationStatus::Queued;
        if !is_live || view.is_gate() || self.is_met_by(app, &id, &former)? {
            return Ok(None);
        }

        let page = &page.about(concert);
        let (language, now) = (page.language(), Timestamp::from_ms(app.catalog.now_ms()));
        let is_entry = concert.draw.as_ref().is_some_and(|draw| now < draw.entry_closes_at);
        let (state, heading, consequence) = match (is_held, is_entry) {
            (true, _) => ("held-other", "other-choice-held", "other-choice-give-back"),
            (false, true) => ("waiting", "other-choice-entered", "other-choice-replace"),
            (false, false) => ("waiting", "other-choice-queued", "other-tickets-how"),
        };
        let heading = language.fill(heading, [("quantity", former.quantity.into())]);
        let obstacle = self.find_obstacle(app, language, session, &id, &lookup, &former).await?;
        let change = JoinForm { instead_of: text.to_owned(), give_back: is_held, ..form.clone() };
        let describe = |quantity: u16, tiers: &[TierName]| {
            let titles = list_titles(concert, tiers);
            let values = [("quantity", quantity.into()), ("tier", (&titles).into())];
            language.fill("other-tier-without-total", values)
        };
        let former_tiers = match &former.tier {
            Some(tier) => vec![tier.clone()],
            None => view.product_names(&id.tiers),
        };
        render(&OtherChoicePage {
            page: PageFrame::new(page, heading, &concert.title, state, now),
            concert: ConcertFacts::of_ticket(page, concert, former.tier.as_ref()),
            former_tickets: describe(former.quantity, &former_tiers),
            former_link: page.link(&format!("/r/{text}")),
            new_tickets: describe(request.quantity, &request.tiers),
            fields: if obstacle.is_none() { change.fields() } else { Vec::new() },
            why: obstacle.unwrap_or_else(|| language.say(consequence)),
        })
        .map(Some)
    }

    /// Other prices and seats are no reason to ask, as long as the hold can still get them.
    fn is_met_by(
        &self,
        app: &AppState,
        id: &ReservationId,
        former: &Reservation,
    ) -> Result<bool, Refusal> {
        let Self { view, concert, form, request, .. } = *self;
        let is_same_wish = u16::from(id.quantity) == request.quantity
            && id.any_quantity == request.any_quantity
            && view.product_names(&id.tiers)[..] == request.tiers[..];
        let holds_first_choice =
            former.quantity == request.quantity && former.tier.as_ref() == request.tiers.first();
        let identity = queue_item(app, view, id.user, request)?.identity;
        let is_same_person = identity.is_none() || identity == id.identity;

        let tier = concert.product(&form.first).filter(|tier| !tier.prices.is_empty());
        let has_final_prices = holds_first_choice && former.prices.is_empty();
        let lacks_prices = match (tier, former.amount) {
            (Some(tier), Some(total)) if has_final_prices && !form.counts.is_empty() => {
                let tickets = form.counts.tickets_in(&tier);
                tickets.iter().map(|ticket| ticket.amount).sum::<i64>() != total.amount
            }
            _ => false,
        };
        Ok((is_same_wish || holds_first_choice) && is_same_person && !lacks_prices)
    }

    /// Why the buyer cannot change now.
    async fn find_obstacle(
        &self,
        app: &AppState,
        language: &PageLanguage,
        session: &Session,
        id: &ReservationId,
        lookup: &ReservationLookup,
        former: &Reservation,
    ) -> Result<Option<HtmlText>, Refusal> {
        let is_being_paid = former.last_payment == Some(LastPayment::Processing)
            || lookup.card_charge() == Some(CardChargeState::Waiting);
        if is_being_paid {
            return Ok(Some(language.say("other-choice-paying")));
        }
        if check_replacement(app, self.view, id, self.request).is_err() {
            return Ok(Some(language.say("other-choice-unavailable")));
        }
        if former.status != ReservationStatus::Held {
            return Ok(None);
        }

        // A join with a hold counts as a retry, so the limit per person was not checked.
        let left = count_tickets_left(app, self.view, session, self.concert.max_per_person).await?
            + u64::from(former.quantity);
        if !self.request.any_quantity && u64::from(self.request.quantity) > left {
            return Ok(Some(language.fill("limit-left", [("left", left.into())])));
        }
        let has_to_wait = app.queue.is_lapse_penalised(self.view.queue(), id.user).await?;
        let minutes = LAPSE_COOL_DOWN.as_secs() / 60;
        Ok(has_to_wait.then(|| language.fill("other-choice-wait", [("minutes", minutes.into())])))
    }
}

/// Refuses a request that the sale would not take in place of this reservation.
pub(super) fn check_replacement(
    app: &AppState,
    view: &ConcertView,
    former: &ReservationId,
    request: &JoinRequest,
) -> Result<(), Refusal> {
    check_sale_open(app, view)?;
    open_stock::narrow(view, &mut queue_item(app, view, former.user, request)?)
}
