//! A pass as Google Wallet's API takes it: a class for the concert, and an object for the ticket.
//!
//! Source: <https://developers.google.com/wallet/reference/rest/v1/eventticketobject>

use ring::digest::{SHA256, digest};
use serde_json::{Value, json};

use super::pass_content::PassContent;
use crate::sparse_json::without_blanks;

/// Two resources, each with an `id`.
pub struct GooglePass {
    /// An `EventTicketClass`, shared by the passes of one concert and language.
    pub class: Value,
    /// An `EventTicketObject`.
    pub object: Value,
}

impl GooglePass {
    /// `poster` is the address of the concert's picture.
    pub fn new(content: &PassContent, issuer_id: &str, poster: Option<&str>) -> Self {
        // All passes of a class show the same times.
        let event_id = match content.schedule.own.is_some() {
            true => short_hash(&format!("{} {}", content.link, content.ticket.tier)),
            false => short_hash(&content.link),
        };
        let class_id = format!("{issuer_id}.{event_id}-{}", content.language.tag);
        // Google shows a changed object to all who have saved it. The new code of a transferred
        // ticket must therefore be in another object.
        let object_id = format!("{class_id}-{}", short_hash(&content.ticket.code));

        let mut class = describe_concert(content, poster);
        class["id"] = json!(class_id);
        class["eventId"] = json!(event_id);
        let mut object = describe_ticket(content);
        object["id"] = json!(object_id);
        object["classId"] = json!(class_id);
        Self { class, object }
    }
}

fn describe_concert(content: &PassContent, poster: Option<&str>) -> Value {
    let (concert, place) = (&content.concert, &content.schedule);
    // Google demands both the name and the address of a venue.
    let name = if place.venue.is_empty() { &place.address } else { &place.venue };
    let address = if place.address.is_empty() { name } else { &place.address };
    without_blanks(json!({
        "issuerName": content.shop_name,
        "reviewStatus": "UNDER_REVIEW",
        "multipleDevicesAndHoldersAllowedStatus": "MULTIPLE_HOLDERS",
        "eventName": localized(content, &concert.title),
        "venue": { "name": localized(content, name), "address": localized(content, address) },
        "dateTime": { "start": content.start, "end": content.end, "doorsOpen": content.doors_open },
        "hexBackgroundColor": format!("#{:06x}", content.hue.deep()),
        "logo": { "sourceUri": { "uri": poster } },
        "homepageUri": { "uri": content.link, "description": content.shop_name },
    }))
}

fn describe_ticket(content: &PassContent) -> Value {
    without_blanks(json!({
        "state": "ACTIVE",
        "barcode": {
            "type": "QR_CODE",
            "value": content.ticket.code,
            "alternateText": content.number,
        },
        "ticketHolderName": content.ticket.name,
        "ticketType": localized(content, &content.tier),
        "seatInfo": {
            "section": localized(content, &content.section),
            "row": localized(content, &content.row),
            "seat": localized(content, &content.seat),
        },
        "textModulesData": [{ "header": content.say("wallet-details"), "body": content.details }],
    }))
}

fn localized(content: &PassContent, text: &str) -> Value {
    match text {
        "" => Value::Null,
        _ => json!({ "defaultValue": { "language": content.language.tag, "value": text } }),
    }
}

fn short_hash(text: &str) -> String {
    hex::encode(&digest(&SHA256, text.as_bytes()).as_ref()[..12])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample;
    use crate::ticket_pdf::TicketPdf;
    use region_api::wire::ticket::TicketStatus;
    use region_api::wire::{Concert, Ticket};
    use region_api::{Seat, TicketSeat};

    fn pass(concert: Concert, seat: Option<TicketSeat>) -> GooglePass {
        let ticket = Ticket {
            ticket: uuid::Uuid::nil(),
            concert: concert.concert.clone(),
            tier: concert.tiers[0].tier.clone(),
            seat,
            line: None,
            reservation: String::new(),
            status: TicketStatus::Valid,
            code: "ABC".into(),
            code_from: None,
            transfer: None,
            name: None,
        };
        let order = TicketPdf {
            language: "en".into(),
            time_zone: jiff::tz::TimeZone::UTC,
            concert,
            seller: Default::default(),
            buyer: None,
            tickets: vec![ticket],
            first_number: 1,
            quantity: 2,
            amount: sample::euros(9_000),
        };
        let content = PassContent::new(&order, "Tide", "https://tickets.example").unwrap();
        GooglePass::new(&content, "7", None)
    }

    #[test]
    fn a_pass_has_the_seat_and_the_paid_price_and_omits_what_is_unknown() {
        let place = Seat { section: "Stalls".into(), row: "Row A".into(), seat: "7".into() };
        let seat = TicketSeat { place, admits: None, companions: Vec::new() };
        let GooglePass { class, object } = pass(sample::concert(), Some(seat));
        assert_eq!(class["venue"]["address"]["defaultValue"]["value"], "Tidal Hall & Garden");
        for (part, name) in [("section", "Stalls"), ("row", "A"), ("seat", "7")] {
            assert_eq!(object["seatInfo"][part]["defaultValue"]["value"], name);
        }

        let bare = Concert { venue: String::new(), starts_at: None, ..sample::concert() };
        let GooglePass { class, object } = pass(bare, None);
        assert_eq!(["venue", "dateTime", "logo"].map(|key| class.get(key)), [None; 3]);
        assert_eq!(object.get("seatInfo"), None);
        assert_eq!(object["textModulesData"][0]["body"], "Front seats, €45.00");
    }
}
