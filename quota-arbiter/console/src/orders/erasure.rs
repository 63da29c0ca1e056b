//! `/console/erase`: deletes a buyer's names and addresses in all regions, as `people forget` does.
//!
//! An address selects the orders that have it. Only an order without one selects its user. Nothing
//! is deleted while a region is silent, because the page could not show what that region has.

use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use region_api::{
    EmailAddress,
    wire::people::{PersonForgotten, PersonFound, PersonRequest},
};
use uuid::Uuid;

use crate::{
    contents::layout::{list_text, page},
    relay::{RegionCall, Relay},
    sessions::{ConsoleForm, ConsoleOperator},
};

#[derive(askama::Template, Default)]
#[template(path = "erasure.html")]
struct ErasurePage {
    email: String,
    /// Hashes of user ids, with spaces between them.
    users: String,
    /// The sum of all regions, once each has answered.
    found: Option<PersonFound>,
    is_erased: bool,
    problem: Option<String>,
    /// The regions that were written off; empty if there are none.
    written_off: String,
}

/// `GET /console/erase`
pub(crate) async fn show_erasure(_: ConsoleOperator) -> Response {
    page(StatusCode::OK, &ErasurePage::default())
}

/// `POST /console/erase`: shows what is stored, and with `confirmed` deletes it.
pub(crate) async fn erase_buyer(relay: Relay, form: ConsoleForm) -> Response {
    let mut shown = ErasurePage {
        email: form.text("email").to_owned(),
        users: form.text("users").to_owned(),
        written_off: list_text(relay.written_off()),
        ..ErasurePage::default()
    };
    let person = match shown.find(&relay).await {
        Ok(person) => person,
        Err(refusal) => {
            shown.problem = Some(format!("Nothing was deleted – {}.", refusal.detail()));
            let status = StatusCode::from_u16(refusal.code().status());
            return page(status.unwrap_or(StatusCode::BAD_REQUEST), &shown);
        }
    };
    if form.text("confirmed").is_empty() {
        return page(StatusCode::OK, &shown);
    }

    let call = RegionCall::post("/v1/people/forget", &person).slow();
    let missing = relay.ask_all::<PersonForgotten>(&call).await.missing;
    shown.is_erased = missing.is_empty();
    shown.problem = (!shown.is_erased).then(|| {
        let missing = list_text(&missing);
        format!("The erasure is incomplete: {missing}. Keep this page open, and press again later.")
    });
    page(if shown.is_erased { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE }, &shown)
}

impl ErasurePage {
    /// Counts what all regions have of the address, or else of the users.
    async fn find(&mut self, relay: &Relay) -> Result<PersonRequest, Refusal> {
        let users = self.users.split_whitespace().map(str::parse::<Uuid>);
        let users: Vec<Uuid> =
            users.collect::<Result<_, _>>().map_err(|why| Refusal::invalid("users", why))?;
        // An order may have no address, or one that an earlier release has accepted.
        if users.is_empty() {
            let address = self.email.parse::<EmailAddress>();
            address.map_err(|why| Refusal::invalid("E-mail address", why))?;
        }

        let person = match self.email.is_empty() {
            true => PersonRequest { users, email: None },
            false => PersonRequest { users: Vec::new(), email: Some(self.email.clone()) },
        };
        self.found = Some(count_stored(relay, &person).await?);
        Ok(person)
    }
}

async fn count_stored(relay: &Relay, person: &PersonRequest) -> Result<PersonFound, Refusal> {
    let call = RegionCall::post("/v1/people/find", person).slow();
    let mut sum = PersonFound::default();
    for (_, found) in relay.ask_all::<PersonFound>(&call).await.complete()? {
        sum.contacts += found.contacts;
        sum.waiting_list_entries += found.waiting_list_entries;
        sum.reservations += found.reservations;
        sum.invoices += found.invoices;
    }
    Ok(sum)
}
