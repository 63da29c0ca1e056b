//! Transfers: one of those who accept a link gets the ticket, and no earlier code admits.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use futures::future::join_all;
use harness::mail_server::MailServer;
use harness::{TestRegion, TestRegionSpec};
use lab::test_sale::TestSale as _;
use region_api::TicketCode;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;
use tests::buyer::Buyer;
use tests::crowd::verify_books;
use tests::raw_http::{RawAnswer, ask, assert_refused, call};
use tests::wait_until;
use uuid::Uuid;
use verify::account::ConcertRecords;

use super::copied_tickets::{assert_used, codes, decided};
use super::doors::{door_steps, undo};
use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::identity::{ProviderKey, provider};
use super::mails::{ADDRESS, give_address, mail_config};
use super::other_regions::door_list;
use super::refunds::refund;

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("no text: {value}"))
}

async fn get(user: &Buyer, path: &str) -> RawAnswer {
    user.call("GET", path, &Value::Null).await
}

/// Calls the route of a ticket's link.
async fn link(owner: &Buyer, method: &str, ticket: &str) -> RawAnswer {
    owner.call(method, &format!("/v1/tickets/{ticket}/transfer"), &Value::Null).await
}

/// Opens a link, and returns its key.
async fn offer(owner: &Buyer, ticket: &str) -> String {
    let answer = link(owner, "POST", ticket).await;
    assert_eq!(answer.status, 200, "{}", answer.text());
    text(&answer.json()["key"]).to_owned()
}

async fn accept(user: &Buyer, ticket: &str, key: &str) -> RawAnswer {
    user.call("POST", &format!("/v1/tickets/{ticket}/accept"), &json!({ "key": key })).await
}

#[track_caller]
pub(super) fn assert_replaced(answer: &Value) {
    assert_eq!((&answer["reason"], &answer["transferred"]), (&json!("void"), &json!(true)));
    assert!(answer["valid"] != true && answer["first_use"] != true, "{answer}");
}

fn count_codes(page: &RawAnswer) -> usize {
    assert_eq!(page.status, 200, "{}", page.text());
    page.text().matches("class=\"qr\"").count()
}

pub(super) fn read_pdf(file: &[u8]) -> String {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("tickets.pdf");
    std::fs::write(&path, file).unwrap();
    let output = std::process::Command::new("pdftotext").arg(path).arg("-").output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

/// Eight people accept one link at once, in both regions. Returns the one who gets the ticket.
async fn race_for(ticket: &str, key: &str, regions: [&TestRegion; 2]) -> Buyer {
    let people = join_all((0..8).map(|number| Buyer::new(regions[number % 2]))).await;
    let answers = join_all(people.iter().map(|person| accept(person, ticket, key))).await;
    let (won, lost): (Vec<_>, Vec<_>) =
        people.into_iter().zip(answers).partition(|(_, answer)| answer.status == 200);
    assert_eq!(won.len(), 1, "{won:?} {lost:?}");
    for (person, answer) in &lost {
        assert_refused(answer, 409, "conflict", "another person was faster");
        assert_eq!(get(person, &format!("/v1/tickets/{ticket}")).await.status, 403);
    }
    let (winner, answer) = &won[0];
    assert_eq!(accept(winner, ticket, key).await.json(), answer.json(), "a repeated request");
    winner.clone()
}

/// The buyer of two tickets has the code of the second one only.
async fn assert_hidden_from(buyer: &Buyer, sold: &Value) {
    let (order, ticket) = (text(&sold["reservation"]), text(&sold["tickets"][0]));
    let shown = get(buyer, &format!("/v1/tickets/{ticket}")).await.json();
    assert_eq!(
        [&shown["code"], &shown["status"], &shown["transfer"]].map(text),
        ["", "void", "given"]
    );
    assert_eq!(get(buyer, "/v1/me").await.json()["tickets"][0], shown);
    assert!(get(buyer, "/me").await.text().contains("<b>1 ticket</b>, 1 given away"));
    assert_eq!(get(buyer, &format!("/v1/tickets/{ticket}.svg")).await.status, 403);
    assert_eq!(count_codes(&get(buyer, &format!("/r/{order}")).await), 1);
    assert_eq!(count_codes(&get(buyer, &format!("/tickets/{ticket}")).await), 0);
    let file = read_pdf(&get(buyer, &format!("/tickets/{ticket}.pdf")).await.body);
    assert!(file.contains("You gave this ticket away") && !file.contains("Show this"), "{file}");
}

/// A mail after the transfer, and its link, have the code of the second ticket only.
async fn assert_hidden_in_mail(buyer: &Buyer, sold: &Value, server: &MailServer) {
    assert_eq!(give_address(buyer, text(&sold["reservation"]), ADDRESS).await, 204);
    let mail = server.wait_for(1).await.unwrap().remove(0).content;
    // From `%PDF` in base64 to the next part. The mail server may have dropped a last `=`.
    let file = mail[mail.find("JVBER").unwrap()..].split(['=', '-']).next().unwrap();
    let file = read_pdf(&STANDARD_NO_PAD.decode(file.replace('\n', "")).unwrap());
    let counts = ["You gave this ticket away", "Show this code"].map(|it| file.matches(it).count());
    assert_eq!(counts, [1, 1], "{file}");

    let link = mail[mail.find("/r/").unwrap()..].lines().next().unwrap().replacen("=3D", "=", 1);
    let page = ask(buyer.address, "GET", &link, &[], b"").await;
    assert!(count_codes(&page) == 1 && !page.text().contains("/transfer"), "{}", page.text());
    let file = ask(buyer.address, "GET", &format!("{link}&ticket=1.pdf"), &[], b"").await;
    assert!(read_pdf(&file.body).contains("You gave this ticket away"));
}

/// The new owner of the first ticket has it everywhere, and nothing of its order.
async fn assert_shown_to(owner: &Buyer, sold: &Value, code: &str) {
    let (ticket, other) = (text(&sold["tickets"][0]), text(&sold["tickets"][1]));
    let (mine, list) = (get(owner, "/v1/me").await, get(owner, "/me").await);
    let expected = json!([{ "ticket": ticket, "concert": "demo", "tier": "A", "reservation": "",
                            "status": "valid", "code": code, "transfer": "received" }]);
    assert_eq!((&mine.json()["tickets"], &mine.json()["reservations"]), (&expected, &json!([])));
    assert!(list.text().contains(&format!("/tickets/{ticket}?v=")), "{}", list.text());
    let page = get(owner, &format!("/tickets/{ticket}")).await;
    assert_eq!(count_codes(&page), 1);
    for answer in [mine, list, page] {
        for secret in [text(&sold["reservation"]), other, ADDRESS, "/r/", "€100", " of 2", "EAST-"]
        {
            assert!(!answer.text().contains(secret), "{secret}: {}", answer.text());
        }
    }
    let file = read_pdf(&get(owner, &format!("/tickets/{ticket}.pdf")).await.body);
    assert!(file.contains("Show this code") && file.contains("Ticket 1 of 1"), "{file}");
    assert!(!file.contains("Order number"), "{file}");
    assert_eq!(get(owner, &format!("/v1/tickets/{other}")).await.status, 403);
}

/// The list for doors has the holder of this code, and of no other.
async fn assert_listed(at: &TestRegion, code: &str, transfers: u32) {
    let code = TicketCode::verify_issuer(code, &at.ring().unwrap().ticket_keys()).unwrap();
    let listed = door_list(at).await.transferred;
    let listed = listed.iter().map(|(id, it)| (*id, it.holder.into_bytes(), it.transfers));
    assert_eq!(Vec::from_iter(listed), [(code.ticket, code.holder, transfers)]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn one_person_gets_the_ticket_and_earlier_codes_fail_in_both_regions() {
    let server = MailServer::start().await.unwrap();
    let concert = json!({ "transferable": true });
    let (mut east, west) = east_and_west_with(&mail_config(&server.url()), concert).await;
    let at_east = Buyer::new(&east).await;
    let sold = at_east.buy(&west, 2).await;
    let buyer = Buyer { address: west.public(), ..at_east };
    let (ticket, first_code) = (text(&sold["tickets"][0]), codes(&buyer, &sold).await.remove(0));
    let key = offer(&buyer, ticket).await;

    let path = format!("/tickets/{ticket}/accept?key={key}");
    let opened = ask(west.public(), "GET", &path, &[("accept", "text/html")], b"").await;
    assert!(opened.text().contains("Accept the ticket"), "{}", opened.text());
    let headers = ["set-cookie", "referrer-policy"].map(|name| opened.header(name));
    assert_eq!(headers, [None, Some("strict-origin")]);
    assert_eq!(offer(&buyer, ticket).await, key, "opening the link has changed nothing");

    let winner = race_for(ticket, &key, [&east, &west]).await;
    let second_code = get(&winner, &format!("/v1/tickets/{ticket}")).await.json();
    let second_code = text(&second_code["code"]);
    assert_replaced(&decided(&east, &first_code).await);
    assert_shown_to(&winner, &sold, second_code).await;
    assert_hidden_from(&buyer, &sold).await;
    assert_hidden_in_mail(&buyer, &sold, &server).await;
    assert_refused(&link(&buyer, "POST", ticket).await, 409, "conflict", "it is another's");

    let last = Buyer::new(&west).await;
    let last_code = winner.give(ticket, &last).await;
    assert_eq!(get(&winner, &format!("/v1/tickets/{ticket}")).await.status, 403);
    assert_eq!(get(&winner, "/v1/me").await.json()["tickets"], json!([]));
    assert_listed(&west, &last_code, 2).await;
    let copied = "SELECT count(*) FROM ticket_copy WHERE transfers = 2";
    wait_until("the transfer is copied", async || query_number(&west, copied).await == 1).await;

    east.nodes[0].kill();
    for code in [first_code.as_str(), second_code] {
        assert_replaced(&decided(&west, code).await);
    }
    assert_listed(&west, &last_code, 2).await;
    assert_shown_to(&last, &sold, &last_code).await;
    assert_hidden_from(&buyer, &sold).await;
    assert_refused(&link(&last, "POST", ticket).await, 503, "unavailable", "a copy stays as it is");
    assert_used(&decided(&west, &last_code).await, true);
    for region in [&east, &west] {
        assert!(!std::fs::read_to_string(region.nodes[0].log()).unwrap().contains(&key));
    }
}

/// Only the open link of an unused, valid ticket moves it.
async fn check_refusals(east: &TestRegion, buyer: &Buyer, sold: &Value) {
    let ([used, returned], friend) =
        ([2, 3].map(|at| &sold["tickets"][at]), Buyer::new(east).await);
    assert_refused(&link(&friend, "POST", text(used)).await, 403, "forbidden", "a stranger");
    let unknown = Uuid::new_v4().to_string();
    assert_refused(&link(buyer, "POST", &unknown).await, 404, "not_found", "no such ticket");

    let withdrawn = offer(buyer, text(used)).await;
    assert_eq!(link(buyer, "GET", text(used)).await.json()["key"], withdrawn);
    assert_refused(&link(&friend, "GET", text(used)).await, 403, "forbidden", "a stranger");
    assert_eq!(link(buyer, "DELETE", text(used)).await.json(), json!({ "key": null, "url": null }));
    let key = offer(buyer, text(used)).await;
    assert_refused(&accept(&friend, text(used), &withdrawn).await, 409, "conflict", "withdrawn");
    assert_refused(&accept(&friend, text(used), "abc").await, 400, "invalid_request", "no key");

    let code = codes(buyer, sold).await.remove(2);
    assert_used(&decided(east, &code).await, true);
    assert_refused(&accept(&friend, text(used), &key).await, 409, "conflict", "used");
    assert_eq!(undo(east, &code, "exit").await["undone"], true);
    assert_refused(&accept(&friend, text(used), &key).await, 409, "conflict", "used and left");

    let key = offer(buyer, text(returned)).await;
    assert_eq!(refund(buyer, sold, &[returned]).await.status, 202);
    assert_refused(&accept(&friend, text(returned), &key).await, 409, "conflict", "returned");
}

/// The new owner is exported as a person, and is in an archive only under a salt.
async fn check_personal_data(east: &TestRegion, ticket: &str) {
    let select = format!("SELECT owner_hash FROM ticket WHERE ticket_id = '{ticket}'");
    let owner: Uuid = east.sql().await.unwrap().query_one(&select, &[]).await.unwrap().get(0);
    let (node, token) = (east.nodes[0].admin, east.admin().unwrap().token);
    let data = call(node, &token, "POST", "/v1/people/export", &json!({ "users": [owner] })).await;
    assert_eq!(data.json()["received_tickets"][0]["ticket_id"], ticket, "{}", data.text());
    assert_eq!(data.json()["reservations"], json!([]));

    let mut records =
        ConcertRecords { books: east.evidence().await.unwrap().books, provider: None };
    assert!(records.customers().contains(&owner));
    records.replace_people(&"demo".parse().unwrap(), &BTreeMap::from([(owner, Uuid::new_v4())]));
    let archived = json!(records).to_string();
    assert!(archived.contains("owner_hash") && !archived.contains(&owner.to_string()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_unused_tickets_move_and_their_money_stays_with_the_buyer() {
    let ((identities, extra_config), signer) = (provider().await, ProviderKey::new("key"));
    *identities.keys.lock() = vec![signer.public()];
    let spec = TestRegionSpec { extra_config, ..TestRegionSpec::default() };
    let mut east = region_with_spec(spec, 10, json!({ "refundable": true })).await;
    let (buyer, guest) = (Buyer::new(&east).await, Buyer::new(&east).await);
    let sold = buyer.buy(&east, 4).await;
    let ([given, back], old) = ([0, 1].map(|at| &sold["tickets"][at]), codes(&buyer, &sold).await);
    assert_refused(&link(&buyer, "POST", text(given)).await, 409, "conflict", "not transferable");
    let terms = json!({ "refundable": true, "transferable": true });
    east.create_concert("demo", definition(10, terms)).await.unwrap();

    let code = buyer.give(text(given), &guest).await;
    buyer.give(text(back), &guest).await;
    assert_refused(&buyer.ask(Uuid::new_v4(), 1).await, 422, "limit_exceeded", "all four count");
    assert_refused(&refund(&buyer, &sold, &[back]).await, 409, "conflict", "given away");
    assert_refused(&refund(&guest, &sold, &[back]).await, 403, "forbidden", "not the buyer");
    check_personal_data(&east, text(given)).await;

    let body = json!({ "id_token": signer.token(json!({ "sub": "ann" })) });
    let signed_in = guest.call("POST", "/v1/session", &body).await.json();
    let user = Buyer { token: text(&signed_in["session"]).to_owned(), ..guest };
    assert_eq!(get(&user, "/v1/me").await.json()["tickets"].as_array().unwrap().len(), 2);
    let third_code = user.give(text(back), &buyer).await;
    assert_eq!(codes(&buyer, &sold).await[1], third_code);
    assert_replaced(&decided(&east, &old[1]).await);
    assert_eq!(refund(&buyer, &sold, &[back]).await.status, 202, "it is the buyer's again");
    check_refusals(&east, &buyer, &sold).await;
    assert_healthy(&mut east).await;

    // A door with an old list has admitted the old code.
    let report = format!("check?scan={}&admitted=true", Uuid::new_v4());
    for _ in 0..2 {
        assert_replaced(&super::doors::ask(&east, &report, json!({ "code": old[0] })).await);
    }
    assert_used(&decided(&east, &code).await, true);
    assert_replaced(&undo(&east, &old[0], "exit").await);
    assert_used(&decided(&east, &code).await, false);
    let steps = door_steps(&east, &sold).await;
    let count = |name: &str| steps.iter().filter(|step| *step == name).count();
    assert_eq!(["transferred", "admitted_void"].map(count), [2, 1], "{steps:?}");

    operate(&east, "/v1/concerts/demo/cancel").await;
    buyer.until(text(&sold["reservation"]), &["refunded"]).await;
    east.wait_until_settled(Duration::from_secs(40)).await.unwrap();
    verify_books(&east).await;
    assert_eq!(east.evidence().await.unwrap().provider.unwrap()[0].kept, 0);
    assert_eq!(get(&user, "/v1/me").await.json()["tickets"][0]["status"], "void");
}
