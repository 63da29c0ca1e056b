//! A waiting list for the length of one step: a refunded ticket goes down the list until somebody
//! pays for it.

use super::names::names_of;
use super::seller::change_definition;
use super::tickets::{choose_ticket, refund_ticket};
use crate::breach::{Checked, Rule, eventually};
use crate::clients::{Caller, REGIONS, text};
use crate::model::{OrderState, Ticket, TicketState, Wish};
use crate::setup::{CODE, ConcertSetup, pools};
use crate::stock::Place;
use crate::walk::Walk;
use rand::RngExt as _;
use region_api::Timestamp;
use serde_json::{Value, json};

/// A part of the link in the mail of an offer.
const OFFER_LINK: &str = "key=hold";

/// The list for a tier without free tickets, of which one is about to be refunded.
pub(super) struct OpenList {
    /// One ticket of that tier.
    pub(super) wish: Wish,
    ticket: usize,
    path: String,
    /// Those who still wait, in their order.
    entrants: Vec<ListEntrant>,
}

struct ListEntrant {
    buyer: Caller,
    email: String,
    wish: Wish,
}

pub(super) async fn offer_to_list(walk: &mut Walk) -> Checked {
    let Some(mut list) = OpenList::open(walk, |_, _| true).await? else { return Ok(()) };
    for _ in 0..3 {
        let (quantity, any_quantity) = (walk.dice.random_range(1..=2), walk.dice.random_bool(0.4));
        list.enter(walk, Wish { quantity, any_quantity, ..list.wish.clone() }, CODE).await?;
    }
    list.refund(walk).await?;
    list.serve(walk).await?;
    list.close(walk).await
}

impl OpenList {
    /// Chooses a ticket whose tier fulfils a condition. `None` if there is none.
    pub(super) async fn open(
        walk: &mut Walk,
        allows: fn(&ConcertSetup, usize) -> bool,
    ) -> Checked<Option<Self>> {
        let orders = walk.orders_where(|sold| allows(&walk.setup, sold.tier));
        Self::open_for(walk, orders).await
    }

    /// Chooses a ticket of these orders.
    pub(super) async fn open_for(walk: &mut Walk, mut orders: Vec<usize>) -> Checked<Option<Self>> {
        // Buyers in a queue come before the list.
        orders.retain(|at| {
            let sold = &walk.orders[*at];
            let (night, mut queued) =
                (sold.wish.night, walk.orders.iter().filter(|it| it.is_queued()));
            !queued.any(|it| it.wish.night == night && it.wish.competes_for(sold.tier))
                && walk.nights[night].is_on_sale(sold.tier)
        });
        let fits =
            |it: &Ticket| it.record.state == TicketState::Unused && orders.contains(&it.order);
        let Some(ticket) = choose_ticket(walk, "is refunded for a list", fits) else {
            return Ok(None);
        };
        let order = &walk.orders[walk.tickets[ticket].order];
        let Wish { night, region, .. } = order.wish;
        let wish = Wish { night, region, tiers: vec![order.tier], quantity: 1, ..Wish::default() };
        if !hold_free_tickets(walk, &wish).await? {
            return Ok(None);
        }

        change_definition(walk, night, |it| it["waiting_list_hold_ms"] = json!(86_400_000)).await?;
        let path = format!("/v1/concerts/{}/waiting-list", walk.nights[night].name);
        Ok(Some(Self { wish, ticket, path, entrants: Vec::new() }))
    }

    /// Returns the new entrant's address.
    pub(super) async fn enter_for_one(
        &mut self,
        walk: &mut Walk,
        code: &str,
        discount: Option<String>,
    ) -> Checked<String> {
        self.enter(walk, Wish { discount, ..self.wish.clone() }, code).await
    }

    /// A new person enters in any region.
    async fn enter(&mut self, walk: &mut Walk, wish: Wish, code: &str) -> Checked<String> {
        let wish = Wish { region: walk.dice.random_range(0..REGIONS.len()), ..wish };
        self.enter_and_confirm(walk, wish, code).await
    }

    /// A first person enters in this region, and gets the offer. Returns the session and the path
    /// of that hold.
    pub(super) async fn make_offer_in(
        &mut self,
        walk: &mut Walk,
        region: usize,
    ) -> Checked<(Caller, String)> {
        let email =
            self.enter_and_confirm(walk, Wish { region, ..self.wish.clone() }, CODE).await?;
        self.refund(walk).await?;
        let buyer = self.entrants[0].buyer.clone();
        let (_, hold) = self.wait_for_offer(walk, &buyer, &email).await?;
        Ok((buyer, hold))
    }

    async fn enter_and_confirm(
        &mut self,
        walk: &mut Walk,
        wish: Wish,
        code: &str,
    ) -> Checked<String> {
        let email = format!("list{}@{}.example", walk.dice.random::<u32>(), walk.name);
        walk.note(format_args!("  {email} waits for {wish}"));

        let buyer = walk.clients.new_guest(wish.region).await?;
        let mut body = walk.setup.request(&wish, code);
        body["email"] = json!(email);
        buyer.ask("PUT", &self.path, body).await?;
        let link = eventually(async || {
            let link = walk.clients.mail.linked_paths(&email, "/confirm?").pop();
            link.ok_or_else(|| Rule::MAIL.broken(format_args!("{email} has no link to confirm")))
        });
        walk.clients.visitor(wish.region).ask("POST", &link.await?, Value::Null).await?;
        self.entrants.push(ListEntrant { buyer, email: email.clone(), wish });
        Ok(email)
    }

    pub(super) async fn refund(&self, walk: &mut Walk) -> Checked {
        refund_ticket(walk, self.ticket).await
    }

    pub(super) async fn wait_until_first_has_ended(&mut self) -> Checked {
        let first = self.entrants.remove(0);
        let entry = first.buyer.wait_for(&self.path, |shown| shown["status"] != "waiting").await?;
        Rule::NO_OFFER.require(entry["status"] == "ended", &entry)
    }

    /// Lets the entrants answer their offers, until one has paid or none fits.
    pub(super) async fn serve(&mut self, walk: &mut Walk) -> Checked {
        while walk.nights[self.wish.night].can_serve(&self.wish) && self.next_served().is_some() {
            self.answer_offer(walk, |_| true).await?;
        }
        Ok(())
    }

    fn next_served(&self) -> Option<usize> {
        self.entrants.iter().position(|it| it.wish.least() == 1)
    }

    /// Waits for the offer of the only free ticket. Pays or cancels it with the key from the mail.
    pub(super) async fn answer_offer(
        &mut self,
        walk: &mut Walk,
        has_price: impl Fn(&Value) -> bool,
    ) -> Checked {
        let ListEntrant { buyer, email, wish } = self.entrants.remove(self.next_served().unwrap());
        let (key, hold) = self.wait_for_offer(walk, &buyer, &email).await?;
        let (night, tier) = (wish.night, wish.tiers[0]);
        // Polls are answered from the node's cache, which may be older than the offer.
        eventually(async || {
            let shown = buyer.get(&hold).await?;
            let is_wished = shown["quantity"] == 1 && shown["tier"] == walk.setup.name(tier);
            Rule::OFFER.require(is_wished && has_price(&shown), &shown)?;
            let end = serde_json::from_value::<Timestamp>(shown["hold_expires_at"].clone()).ok();
            let Some(sale_end) = walk.nights[night].sale_end(tier) else { return Ok(()) };
            let detail = format_args!("the sale ends at {}: {shown}", json!(sale_end));
            Rule::SALE_END.require(end.is_some_and(|end| end <= sale_end), detail)
        })
        .await?;

        let (visitor, pays) = (walk.clients.visitor(wish.region), walk.dice.random_bool(0.5));
        walk.note(format_args!("  {email} {} the offer", if pays { "pays" } else { "cancels" }));
        if !pays {
            return visitor.ask("DELETE", &format!("{hold}?{key}"), Value::Null).await.map(drop);
        }
        if walk.setup.has_names() {
            visitor.ask("PUT", &format!("{hold}/names?{key}"), names_of(0, 1)).await?;
        }
        let payment = visitor.ask("POST", &format!("{hold}/payment?{key}"), Value::Null).await?;
        if payment["intent"] != "free" {
            tests::buyer::pay(&walk.clients.http, &walk.clients.sandbox().url, &payment).await;
        }
        buyer.wait_for(&hold, |shown| shown["status"] == "sold").await?;
        for stock in &mut walk.nights[night].tiers[pools(tier)] {
            let free = stock.free();
            stock.set(&free[..1], Place::Sold);
        }
        Ok(())
    }

    /// The key in the mail of an offer, which no other entrant may get, and the path of its hold.
    async fn wait_for_offer(
        &self,
        walk: &Walk,
        buyer: &Caller,
        email: &str,
    ) -> Checked<(String, String)> {
        let link_of = |email: &str| walk.clients.mail.linked_paths(email, OFFER_LINK).pop();
        let link = eventually(async || {
            let mut others = self.entrants.iter().filter(|it| it.email != email);
            if let Some(other) = others.find(|it| link_of(&it.email).is_some()) {
                return Ok(Err(Rule::OFFER.broken(format_args!("{} passed {email}", other.email))));
            }
            link_of(email).map(Ok).ok_or_else(|| Rule::OFFER.broken(format!("{email} has none")))
        })
        .await??;
        let entry = buyer.wait_for(&self.path, |shown| shown["status"] == "offered").await?;
        let key = link.split_once('?').unwrap().1.to_owned();
        Ok((key, format!("/v1/reservations/{}", text(&entry["reservation"]))))
    }

    pub(super) async fn close(self, walk: &Walk) -> Checked {
        for entrant in &self.entrants {
            entrant.buyer.ask("DELETE", &self.path, Value::Null).await?;
        }
        change_definition(walk, self.wish.night, |it| it["waiting_list_hold_ms"] = Value::Null)
            .await
    }
}

/// Lets new persons hold all free tickets of the tier. Returns `false` if one is refused.
async fn hold_free_tickets(walk: &mut Walk, wish: &Wish) -> Checked<bool> {
    loop {
        let free = walk.nights[wish.night].largest_order(wish.tiers[0]);
        let quantity = free.min(walk.setup.max_per_order);
        if quantity == 0 {
            return Ok(true);
        }
        let wish = Wish { quantity, any_quantity: false, ..wish.clone() };
        let at = walk.join(vec![vec![wish]]).await?[0];
        walk.wait_for_owed().await?;
        if walk.orders[at].state != OrderState::Held {
            return Ok(false);
        }
    }
}
