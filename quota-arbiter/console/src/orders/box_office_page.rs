//! The box office of a concert: tickets for cash, for the seller's card terminal, and for guests.

use std::{collections::BTreeMap, sync::Arc};

use arbiter_common::{body::PathSegments, seat_reads::read_map};
use axum::{
    extract::{RawQuery, State},
    response::Response,
};
use common::http::Refusal;
use http::StatusCode;
use region_api::{
    Code, Money, RegionName, SeatMap,
    body::Checked as _,
    limits::QUANTITY_MAX,
    wire::{
        BillingAddress, CategoryName, ConcertDefinition, FULL_PRICE, IssueReceipt, IssueRequest,
        PaidBy, TierDefinition, Trip,
    },
};
use serde_json::json;
use sha2::{Digest as _, Sha256};
use table_files::seats::selection::find_order_run;
use uuid::Uuid;

use crate::{
    contents::layout::status_of,
    contents::{
        concert_state::SoldTickets,
        layout::{count_text, grouped, page},
    },
    context::ConsoleContext,
    parts::concert_head::ConcertHead,
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
    sessions::ConsoleForm,
};

/// The fields that the next sale begins with.
const KEPT_FIELDS: [&str; 5] = ["paid_by", "region", "language", "from", "to"];

#[derive(askama::Template)]
#[template(path = "box_office.html")]
struct BoxOfficePage {
    head: ConcertHead,
    /// By tier.
    stock: Vec<SoldTickets>,
    regions: Vec<RegionName>,
    /// The labels of a train's stops.
    stops: Vec<String>,
    typed: TypedSale,
    /// The tiers, passes and trips that the page lists.
    offers: Vec<TierDefinition>,
    /// The previous sale, and the sentence about it.
    sold: Option<(IssueReceipt, String)>,
    problem: Option<String>,
    /// Whether the form came back, because its button named another total.
    is_unconfirmed: bool,
}

/// The fields of the form.
#[derive(Default)]
struct TypedSale(BTreeMap<String, String>);

/// A price of a tier, with the field for its number of tickets.
struct BoxOfficePrice<'a> {
    tier: &'a TierDefinition,
    category: &'a str,
    title: String,
    /// The document that the holder has to show; may be empty.
    proof: &'a str,
    price: Money,
    field: String,
}

/// `GET /console/concerts/{concert}/box-office`. The script for the total puts fields in the query.
pub(crate) async fn show_box_office(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    RawQuery(query): RawQuery,
) -> Result<Response, Refusal> {
    let concert = path.get(0, "concert")?;
    let (head, stock) = ConcertHead::read_with_tiers(&context, concert, role, "box-office").await?;
    let typed =
        url::form_urlencoded::parse(query.unwrap_or_default().as_bytes()).into_owned().collect();
    let mut shown = BoxOfficePage::new(head, stock, &relay, TypedSale(typed));
    shown.typed.begin_request();
    // The first region is preselected, so silent ones come last.
    let reporting: Vec<_> = context.arbiter.vitals().into_keys().collect();
    shown.regions.sort_by_key(|region| reporting.iter().all(|it| it.as_str() != region.as_str()));
    Ok(page(StatusCode::OK, &shown))
}

/// `POST /console/concerts/{concert}/box-office`
pub(crate) async fn sell_at_box_office(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let concert = path.get(0, "concert")?;
    let (head, stock) = ConcertHead::read_with_tiers(&context, concert, role, "box-office").await?;
    let typed = form.names().map(|name| (name.to_owned(), form.text(name).to_owned())).collect();
    let mut shown = BoxOfficePage::new(head, stock, &relay, TypedSale(typed));
    if shown.typed.0.remove("show_prices").is_some() {
        return Ok(page(StatusCode::OK, &shown));
    }
    let (on_button, total) = (shown.typed.0.remove("shown_sum"), shown.total());
    if on_button.is_some_and(|it| it != total) && !total.is_empty() {
        return Ok(page(StatusCode::OK, &BoxOfficePage { is_unconfirmed: true, ..shown }));
    }

    let Err(refusal) = shown.sell(&context, &relay).await else {
        return Ok(page(StatusCode::OK, &shown));
    };
    let status = status_of(&refusal);
    let detail = refusal.detail();
    shown.problem = Some(if status.is_server_error() || refusal.has_unknown_side_effects() {
        format!(
            "The tickets may have been issued: {detail}. Send the form again unchanged, which \
             issues them only once. Any change, also of the region, makes a new order."
        )
    } else {
        shown.typed.begin_request();
        format!("Nothing was issued: {}.", detail.trim_start_matches("no tickets were issued: "))
    });
    Ok(page(status, &shown))
}

impl BoxOfficePage {
    fn new(
        head: ConcertHead,
        stock: Vec<SoldTickets>,
        relay: &Relay,
        mut typed: TypedSale,
    ) -> Self {
        let definition = &head.order.definition;
        let stops =
            Vec::from_iter((0..definition.stops.len()).map(|at| definition.train().stop_label(at)));
        for (field, stop) in [("from", stops.first()), ("to", stops.last())] {
            if let Some(stop) = stop {
                typed.0.entry(field.to_owned()).or_insert_with(|| stop.clone());
            }
        }
        let offers = typed.offers(definition);
        Self {
            head,
            stock,
            is_unconfirmed: false,
            regions: relay.regions().to_vec(),
            stops,
            typed,
            offers,
            sold: None,
            problem: None,
        }
    }

    fn prices(&self) -> Vec<BoxOfficePrice<'_>> {
        list_prices(&self.offers)
    }

    /// The positions in `stock` from which a tier, pass or trip takes its tickets.
    fn pools_of(&self, tier: &str) -> Vec<usize> {
        let product = self.head.order.definition.product_named(tier);
        product.into_iter().flat_map(|it| it.pools).map(usize::from).collect()
    }

    /// The unsold tickets of all regions, with those on hold.
    fn left(&self, tier: &TierDefinition) -> String {
        let pools = self.pools_of(tier.tier.as_str()).into_iter();
        let left = pools.filter_map(|pool| self.stock.get(pool)).map(SoldTickets::left).min();
        grouped(left.filter(|_| tier.cancelled_at.is_none()).unwrap_or_default())
    }

    /// Such as "€99.00 in cash". Empty for a guest, and for a form that has a mistake.
    fn total(&self) -> String {
        let way = match self.typed.text("paid_by") {
            "cash" | "" => "in cash",
            "terminal" => "at the terminal",
            _ => return String::new(),
        };
        let Ok((tier, categories)) = self.typed.tickets(&self.offers) else { return String::new() };
        let prices = list_prices(std::slice::from_ref(tier));
        let price_of = |name: &CategoryName| prices.iter().find(|it| it.category == name.as_str());
        let amount = categories.iter().filter_map(price_of).map(|it| it.price.amount).sum();
        format!("{} {way}", Money { amount, ..tier.price })
    }

    /// Issues the typed tickets, and empties the form for the next sale.
    async fn sell(&mut self, context: &ConsoleContext, relay: &Relay) -> Result<(), Refusal> {
        let definition = &self.head.order.definition;
        let mut request = self.typed.to_request(&self.offers)?;
        if let Some(id) = definition.seat_map.filter(|_| self.typed.names_seats()) {
            let map = read_map(&*context.arbiter, id).await?;
            request.first_seat = Some(self.typed.find_first_seat(&map, &self.offers)?);
        }

        // The form names the region, because another one would not recognise a repetition.
        let region = self.regions.iter().find(|it| self.typed.is("region", it.as_str()));
        let region = region.ok_or_else(|| mistake("choose a region that sells"))?;
        let path = format!("/v1/concerts/{}/issue?format=json", self.head.order.concert);
        let call = RegionCall::post(path, &request).slow();
        let receipt = relay.ask::<IssueReceipt>(region, &call).await?;

        let (tickets, amount) = (count_text(request.quantity.into(), "ticket"), receipt.amount);
        let text = match request.paid_by {
            PaidBy::Guest => format!("Issued {tickets} for a guest."),
            PaidBy::Cash => format!("Issued {tickets}. Take {amount} in cash."),
            PaidBy::Terminal => format!("Issued {tickets}. Charge {amount} at the terminal."),
        };
        self.sold = Some((receipt, text));
        // The regions report the sale only later.
        for pool in self.pools_of(request.tier.as_str()) {
            if let Some(tickets) = self.stock.get_mut(pool) {
                tickets.sold += u64::from(request.quantity);
            }
        }
        self.typed.0.retain(|name, _| KEPT_FIELDS.contains(&name.as_str()));
        self.typed.0.retain(|name, text| name != "paid_by" || text != PaidBy::Guest.as_str());
        self.typed.begin_request();
        Ok(())
    }
}

fn list_prices(tiers: &[TierDefinition]) -> Vec<BoxOfficePrice<'_>> {
    let mut prices = Vec::new();
    for tier in tiers {
        let full = (FULL_PRICE, tier.title().to_owned(), "", tier.price.amount);
        let others = tier.prices.iter().map(|it| {
            let title = format!("{}, {}", tier.title(), it.title());
            (it.name.as_str(), title, it.proof.as_str(), it.amount)
        });
        for (category, title, proof, amount) in [full].into_iter().chain(others) {
            let field = format!("count.{}.{category}", tier.tier);
            let price = Money { amount, ..tier.price };
            prices.push(BoxOfficePrice { tier, category, title, proof, price, field });
        }
    }
    prices
}

fn mistake(text: &str) -> Refusal {
    Refusal::new(Code::InvalidRequest, text)
}

impl TypedSale {
    fn text(&self, name: &str) -> &str {
        self.0.get(name).map_or("", String::as_str)
    }

    fn is(&self, name: &str, value: &str) -> bool {
        self.text(name) == value
    }

    fn optional(&self, name: &str) -> Option<String> {
        self.0.get(name).filter(|text| !text.is_empty()).cloned()
    }

    fn begin_request(&mut self) {
        self.0.insert("request_id".to_owned(), Uuid::new_v4().to_string());
    }

    /// Follows from all fields: staff who go back and type the next guest must get a new order.
    fn request_id(&self) -> Result<Uuid, Refusal> {
        if self.text("request_id").is_empty() {
            return Err(mistake("the form was incomplete; send it again"));
        }
        let hash: [u8; 32] = Sha256::digest(json!(self.0).to_string()).into();
        Ok(Uuid::from_bytes(std::array::from_fn(|index| hash[index])))
    }

    /// The tiers and passes. In place of a train's legs, the chosen trip in each class.
    fn offers(&self, definition: &ConcertDefinition) -> Vec<TierDefinition> {
        let train = definition.train();
        let is_chosen = |trip: &Trip| {
            let stops = [("from", trip.from), ("to", trip.to)];
            stops.iter().all(|&(field, at)| self.text(field).trim() == train.stop_label(at).trim())
        };
        let trips = train.trips().filter(is_chosen);
        let trips = trips.filter_map(|trip| definition.product(train.number(trip)));
        let all = trips.chain(definition.listed_products().filter(|it| it.trip.is_none()));
        all.map(|it| it.body).filter(|it| !it.is_code_limit()).collect()
    }

    /// The tier, and the price category of each ticket.
    fn tickets<'a>(
        &self,
        tiers: &'a [TierDefinition],
    ) -> Result<(&'a TierDefinition, Vec<CategoryName>), Refusal> {
        let (mut tier, mut categories) = (None::<&TierDefinition>, Vec::new());
        for price in list_prices(tiers) {
            let count = match self.optional(&price.field).map(|text| text.parse::<u16>()) {
                None | Some(Ok(0)) => continue,
                Some(Ok(count)) if count <= QUANTITY_MAX => usize::from(count),
                Some(_) => {
                    let rule = format!("type a number from 0 to {QUANTITY_MAX}");
                    return Err(Refusal::invalid(&price.title, rule));
                }
            };
            if tier.replace(price.tier).is_some_and(|other| other.tier != price.tier.tier) {
                return Err(mistake("an order has tickets of one tier; issue one for each"));
            }
            let category = CategoryName::new(price.category).map_err(Refusal::internal)?;
            categories.extend(std::iter::repeat_n(category, count));
        }
        Ok((tier.ok_or_else(|| mistake("choose at least one ticket"))?, categories))
    }

    fn names_seats(&self) -> bool {
        ["section", "row", "seats"].iter().any(|name| !self.text(name).is_empty())
    }

    /// The first of the seats that are typed by name.
    fn find_first_seat(&self, map: &SeatMap, tiers: &[TierDefinition]) -> Result<u32, Refusal> {
        if !self.text("first_seat").is_empty() {
            return Err(mistake("choose the seats either on the map or by name"));
        }
        let (tier, tickets) = self.tickets(tiers)?;
        let of_tier = tier.seats.as_ref().ok_or_else(|| mistake("these tickets have no seats"))?;
        let seats = self.optional("seats").ok_or_else(|| mistake("name the seats, such as 3-4"))?;
        let seats = Vec::from_iter(seats.splitn(QUANTITY_MAX.into(), ',').map(str::to_owned));
        let (section, row) = (self.optional("section"), self.optional("row"));

        let names = [section.as_slice(), row.as_slice(), seats.as_slice()];
        let run = find_order_run(map, of_tier, names).map_err(|why| mistake(&why))?;
        if run.length as usize != tickets.len() {
            return Err(mistake("name one seat for each ticket"));
        }
        Ok(run.first)
    }

    fn billing_address(&self) -> Option<BillingAddress> {
        let fields = ["billing_name", "billing_address", "billing_country", "vat_id"];
        fields.iter().any(|name| !self.text(name).is_empty()).then(|| BillingAddress {
            name: self.optional("billing_name").or(self.optional("name")).unwrap_or_default(),
            address: self.text("billing_address").replace("\r\n", "\n"),
            country: self.text("billing_country").to_uppercase(),
            vat_id: self.text("vat_id").to_owned(),
        })
    }

    fn to_request(&self, tiers: &[TierDefinition]) -> Result<IssueRequest, Refusal> {
        let (tier, categories) = self.tickets(tiers)?;
        let paid_by = self.text("paid_by").parse::<PaidBy>();
        let paid_by = paid_by.map_err(|_| mistake("choose how the tickets are paid"))?;
        let is_guest = paid_by == PaidBy::Guest;
        let usual_reason = if is_guest { "guest list" } else { "box office" };
        let has_categories = categories.iter().any(|it| it.as_str() != FULL_PRICE);
        let first_seat = self.optional("first_seat").map(|text| text.parse::<u32>()).transpose();

        let mut request = IssueRequest {
            request_id: self.request_id()?,
            tier: tier.tier.clone(),
            quantity: u16::try_from(categories.len()).unwrap_or(u16::MAX),
            paid_by,
            reason: self.optional("reason").unwrap_or_else(|| usual_reason.to_owned()),
            prices: (has_categories && !is_guest).then_some(categories),
            name: self.text("name").to_owned(),
            email: self.optional("email"),
            language: self.optional("language"),
            identity: None,
            identity_number: self.optional("identity_number"),
            billing_address: self.billing_address(),
            anytime: true,
            first_seat: first_seat.map_err(|_| mistake("choose the seats again"))?,
        };
        request.clean_texts();
        request.check().map_err(|error| mistake(&error.to_string()))?;
        Ok(request)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(fields: &[(&str, &str)]) -> Result<IssueRequest, String> {
        let price = json!({"amount": 4950, "currency": "EUR"});
        let child = json!({"name": "child", "amount": 2500});
        let tiers = json!([{"tier": "A", "price": price, "total": 9, "prices": [child]},
                           {"tier": "B", "price": price, "total": 9}]);
        let tiers: Vec<TierDefinition> = serde_json::from_str(&tiers.to_string()).unwrap();
        let usual = [("request_id", "1"), ("paid_by", "cash"), ("count.A.full", "1")];
        let all = usual.iter().chain(fields).map(|&(name, text)| (name.into(), text.into()));
        TypedSale(all.collect()).to_request(&tiers).map_err(|it| it.detail().to_owned())
    }

    #[test]
    fn counts_become_a_category_for_each_ticket_except_for_guests() {
        let cash = read(&[("count.A.child", "2"), ("count.B.full", "0")]).unwrap();
        assert_eq!(json!(cash.prices), json!(["full", "child", "child"]));
        let guest = read(&[("count.A.child", "2"), ("paid_by", "guest")]).unwrap();
        assert_eq!((guest.quantity, guest.prices), (3, None));
    }

    #[test]
    fn only_an_unchanged_form_repeats_its_request() {
        let id = |name, text| read(&[(name, text)]).unwrap().request_id;
        assert_eq!(id("name", "Ann"), id("name", "Ann"));
        assert_ne!(id("name", "Ann"), id("name", "Bea"));
        assert_ne!(id("request_id", "1"), id("request_id", "2"));
    }

    #[test]
    fn seats_are_found_by_their_names() {
        let plan = br#"{"version": 1, "blocks": [{"row": "A", "seats": [1, 1, 6]}]}"#;
        let map = SeatMap::from_json(plan).unwrap();
        let tiers = r#"[{"tier": "A", "price": {"amount": 4950, "currency": "EUR"},
                         "total": 5, "seats": "0-4"}]"#;
        let tiers: Vec<TierDefinition> = serde_json::from_str(tiers).unwrap();
        for (field, text, expected) in [
            ("row", "a", "Ok(2)"),
            ("seats", "2, 1", "Ok(0)"),
            ("row", "B", "there is no row"),
            ("seats", "", "name the seats"),
            ("seats", "1,3", "side by side"),
            ("seats", "1-3", "one seat for each"),
            ("seats", "5-6", "not in this tier"),
            ("first_seat", "0", "either on the map"),
        ] {
            let fields = [("count.A.full", "2"), ("seats", "3-4"), (field, text)];
            let typed = TypedSale(fields.map(|(name, it)| (name.to_owned(), it.to_owned())).into());
            let found = typed.find_first_seat(&map, &tiers).map_err(|it| it.detail().to_owned());
            assert!(format!("{found:?}").contains(expected), "{field}: {found:?}");
        }
    }

    #[test]
    fn a_train_offers_the_chosen_trip_and_none_backwards() {
        let train = br#"{"title": "T", "sale_opens_at": "2047-01-01T00:00:00Z",
            "stops": ["A", "B", "C", "A"],
            "classes": [{"class": "x", "total": 9, "price": {"amount": 900, "currency": "EUR"}}]}"#;
        let train: ConcertDefinition = region_api::body::parse(train).unwrap();
        for (from, to, expected) in
            [("A (1)", "C", "x-1-3"), ("B", "A (4)", "x-2-4"), ("C", "A (1)", "")]
        {
            let typed = TypedSale([("from".into(), from.into()), ("to".into(), to.into())].into());
            let names: String = typed.offers(&train).iter().map(|it| it.tier.as_str()).collect();
            assert_eq!(names, expected);
        }
    }

    #[test]
    fn a_mistake_is_named() {
        for (field, text, expected) in [
            ("count.A.full", "", "at least one ticket"),
            ("count.A.full", "-1", "from 0 to 100"),
            ("count.A.child", "100", "must be 1 to 100"),
            ("count.B.full", "1", "of one tier"),
            ("paid_by", "", "how the tickets are paid"),
            ("first_seat", "A1", "choose the seats again"),
            ("email", "ann", "email"),
            ("vat_id", "DE1", "billing_address"),
        ] {
            let refusal = read(&[(field, text)]).err().unwrap_or_default();
            assert!(refusal.contains(expected), "{field}: {refusal}");
        }
    }
}
