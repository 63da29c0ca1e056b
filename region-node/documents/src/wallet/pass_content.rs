//! The texts and times of a pass, for both wallets.

use region_api::seat_map::SeatNamePart;
use region_api::wire::ticket_schedule::{OwnTimes, TicketSchedule};
use region_api::wire::{Concert, Ticket};

use crate::order_state::name_order;
use crate::picture::PosterHue;
use crate::price_texts::{product_title, proof_text, ticket_price, tier_and_category};
use crate::seat_texts::SeatTexts;
use crate::texts::{HtmlText, PageLanguage};
use crate::ticket_pdf::TicketPdf;

/// A ticket that lasts longer is for several days.
const ONE_DAY_MAX_MS: u64 = 24 * 3_600_000;

/// One valid ticket in the buyer's language. Missing texts are empty.
pub struct PassContent {
    pub(super) language: &'static PageLanguage,
    pub(super) concert: Concert,
    pub(super) ticket: Ticket,
    pub(super) shop_name: String,
    /// Address of the concert's page.
    pub(super) link: String,
    pub(super) hue: PosterHue,
    /// The times as a sentence.
    pub(super) when: String,
    pub(super) schedule: TicketSchedule,
    /// In ISO 8601 with the venue's offset, like the next two.
    pub(super) start: String,
    pub(super) end: String,
    pub(super) doors_open: String,
    /// Such as "Ticket 1 of 2".
    pub(super) number: String,
    pub(super) tier: String,
    pub(super) section: String,
    pub(super) row: String,
    pub(super) seat: String,
    /// Lines about price, seat, order and seller.
    pub(super) details: String,
}

impl PassContent {
    /// The pass of the first ticket in a translated `order`. `site` is the shop's address.
    pub fn new(order: &TicketPdf, shop_name: &str, site: &str) -> Option<Self> {
        let language = PageLanguage::or_default(&order.language).about(&order.concert);
        let (concert, ticket) = (order.concert.clone(), order.tickets.first()?.clone());

        let (clock, schedule) = (order.clock(), order.schedule());
        let times = [schedule.starts_at, schedule.ends_at, schedule.doors_open_at];
        let [start, end, doors_open] =
            times.map(|at| at.map(|at| clock.iso_time(at)).unwrap_or_default());
        let tier = product_title(&concert, &ticket.tier);
        let tier = tier_and_category(&tier, ticket.line.as_ref());
        let place = ticket.seat.as_ref().map(|seat| &seat.place);
        let values = [("number", order.first_number.into()), ("quantity", order.quantity.into())];
        Some(Self {
            language,
            shop_name: shop_name.to_owned(),
            link: format!("{site}/concerts/{}", concert.concert),
            hue: PosterHue::of(concert.picture.as_deref(), concert.concert.as_str()),
            when: plain(clock.line(&schedule)),
            schedule,
            start,
            end,
            doors_open,
            number: language.fill("ticket-of", values).to_plain_text(),
            section: place.map(|it| it.section.clone()).unwrap_or_default(),
            row: place.map_or("", |it| SeatNamePart::Row.shorten(&it.row)).to_owned(),
            seat: place.map_or("", |it| SeatNamePart::Seat.shorten(&it.seat)).to_owned(),
            details: list_details(order, &ticket, &tier, language),
            tier,
            concert,
            ticket,
        })
    }

    pub(super) fn has_several_days(&self) -> bool {
        let TicketSchedule { starts_at, ends_at, own, .. } = &self.schedule;
        matches!(own, Some(OwnTimes::Windows(windows)) if windows.len() > 1)
            || starts_at.is_some_and(|start| Some(start.plus_ms(ONE_DAY_MAX_MS)) < *ends_at)
    }

    pub(super) fn say(&self, id: &str) -> String {
        self.language.say(id).to_plain_text()
    }
}

fn list_details(order: &TicketPdf, ticket: &Ticket, tier: &str, language: &PageLanguage) -> String {
    let seat = SeatTexts::new(language, &ticket.seat);
    let price = language.money(ticket_price(ticket, order.amount, order.quantity));
    let mut lines = vec![
        format!("{tier}, {}", price.to_plain_text()),
        plain(seat.as_ref().map(|it| it.names.clone())),
        plain(seat.and_then(|it| it.spaces.first().cloned())),
        plain(proof_text(language, ticket.line.as_ref())),
        order.name_on(ticket).unwrap_or_default().to_owned(),
        plain(name_order(language, &ticket.reservation)),
        plain(order.seller.sold_by(language)),
    ];
    lines.retain(|line| !line.is_empty());
    lines.join("\n")
}

fn plain(text: Option<HtmlText>) -> String {
    text.map(|it| it.to_plain_text()).unwrap_or_default()
}
