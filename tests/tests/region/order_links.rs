//! Orders on another device: the link in mails, and "Find my tickets".

use harness::TestRegion;
use harness::mail_server::{MailServer, ReceivedMail};
use serde_json::{Value, json};
use tests::buyer::Buyer;
use tests::raw_http::{RawAnswer, ask, call};

use super::fixtures::*;
use super::forwarding::east_and_west_with;
use super::mails::{ADDRESS, assert_about, give_address, mail_config, region_with_mail};

/// Path and query of the link in a mail.
pub(super) fn link(mail: &ReceivedMail) -> String {
    let link = &mail.content[mail.content.find("/r/").unwrap()..];
    link.lines().next().unwrap().replacen("=3D", "=", 1)
}

/// Sends a request as a browser without cookies.
async fn visit(region: &TestRegion, method: &str, path: &str, form: &str) -> RawAnswer {
    let headers = [("accept", "text/html"), ("sec-fetch-site", "same-origin")];
    ask(region.public(), method, path, &headers, form.as_bytes()).await
}

/// Opens a link, and follows one redirect.
pub(super) async fn open(region: &TestRegion, link: &str) -> RawAnswer {
    let answer = visit(region, "GET", link, "").await;
    let Some(target) = answer.header("location") else { return answer };
    visit(region, "GET", target, "").await
}

async fn buy(region: &TestRegion, email: &str) -> (Buyer, String) {
    let buyer = Buyer::new(region).await;
    let id = buyer.buy(region, 2).await["reservation"].as_str().unwrap().to_owned();
    assert_eq!(give_address(&buyer, &id, email).await, 204);
    (buyer, id)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_link_shows_its_order_in_every_region_and_allows_nothing_else() {
    let server = MailServer::start().await.unwrap();
    let refundable = json!({ "refundable": true });
    let (east, west) = east_and_west_with(&mail_config(&server.url()), refundable).await;
    let (buyer, id) = buy(&east, ADDRESS).await;
    let link = link(&server.wait_for(1).await.unwrap()[0]);
    let (path, key) = link.split_once("?key=").unwrap();
    for region in [&east, &west] {
        for sent in [
            link.clone(),
            format!("{link})."),
            format!("{link}%3E?utm_source=mail"),
            format!("{path}/?utm_source=mail&amp;key={}", key.to_uppercase()),
            format!("{path}%3Fkey%3D{key}"),
            format!("{}%0D%0A%20{}", &link[..30], &link[30..]),
        ] {
            let page = open(region, &sent).await;
            assert_eq!(page.text().matches("<svg").count(), 2, "{sent}: {}", page.text());
            assert!(!page.text().contains("/refund") && !page.text().contains("<form"));
            assert_eq!(page.header("set-cookie"), None);
        }
        let file = open(region, &format!("{link}&ticket=2.pdf")).await;
        assert_eq!(file.header("content-type"), Some("application/pdf"));
        assert_eq!(open(region, &format!("{link}&ticket=3")).await.status, 404);
    }

    for action in ["refund", "contact", "cancel", "pay"] {
        let answer = visit(&east, "POST", &format!("{path}/{action}?key={key}"), "").await;
        assert_eq!(answer.status, 401, "{action}");
    }
    let other = buyer.hold(1).await;
    assert_eq!(give_address(&buyer, &other, ADDRESS).await, 204);
    assert_eq!(open(&east, &format!("/r/{other}?key={key}")).await.status, 403);
    assert!(!open(&east, &format!("/me?key={key}")).await.text().contains(&other));
    for (visitor, may_return) in [(&buyer, true), (&Buyer::new(&east).await, false)] {
        let page = visitor.call("GET", &link, &Value::Null).await;
        assert_eq!((page.status, page.text().contains("/refund")), (200, may_return));
    }

    // The link that went to a mistyped address ends with its correction.
    assert_eq!(give_address(&buyer, &id, "ann@example.net").await, 204);
    let refused = open(&west, &link).await;
    assert!(refused.status == 403 && refused.text().contains("Find my tickets"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_regions_mail_their_links_within_limits_and_the_answer_reveals_nothing() {
    let server = MailServer::start().await.unwrap();
    let (east, mut west) = east_and_west_with(&mail_config(&server.url()), json!({})).await;
    let ((_, in_east), (_, in_west)) = tokio::join!(buy(&east, ADDRESS), buy(&west, ADDRESS));
    server.wait_for(2).await.unwrap();
    let find = async |typed: &str| {
        let answer = visit(&east, "POST", "/find", &format!("email={typed}")).await;
        (answer.status, answer.header("location").unwrap_or_default().to_owned(), answer.text())
    };
    let unknown = find("nobody@example.org").await;
    assert_eq!((unknown.0, unknown.1.as_str()), (303, "/find?asked=all"));
    assert_eq!(find("+Ann@Example.org+").await, unknown);
    let mails = server.wait_for(4).await.unwrap();
    for id in [&in_east, &in_west] {
        let mail = mails[2..].iter().find(|mail| mail.content.contains(id)).unwrap();
        assert_about(mail, ADDRESS, "Your tickets", id);
        assert!(open(&east, &link(mail)).await.text().contains("You have 2 tickets"));
    }

    for _ in 0..3 {
        assert_eq!(find(ADDRESS).await, unknown);
    }
    let sent = "SELECT count(*) FROM notification WHERE event = 'link.requested'";
    assert_eq!((query_number(&east, sent).await, query_number(&west, sent).await), (3, 3));
    let (status, _, page) = find("ann@example,org").await;
    assert!(status == 400 && page.contains("value=\"ann@example,org\""), "{page}");

    west.nodes[0].kill();
    assert_eq!(find(ADDRESS).await.1, "/find?asked=some");
    let many = futures::future::join_all((0..30).map(|_| find(ADDRESS))).await;
    assert!(many.iter().any(|(status, _, page)| *status == 429 && page.contains(ADDRESS)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_link_follows_its_order_until_the_buyer_is_forgotten() {
    let server = MailServer::start().await.unwrap();
    let region = region_with_mail(&server.url(), 2).await;
    let (first, buyer) = (Buyer::new(&region).await, Buyer::new(&region).await);
    let taken = first.hold(2).await;
    let id = buyer.join(2).await;
    assert_eq!(give_address(&buyer, &id, "kim@xn--bcher-kva.example").await, 204);
    assert_eq!(first.cancel(&taken).await.status, 200);
    let link = link(&server.wait_for(1).await.unwrap()[0]);
    let page = open(&region, &link).await.text();
    assert!(page.contains("held until") && !page.contains("<form"), "{page}");
    buyer.until(&id, &["held"]).await;
    buyer.confirm(&region, &buyer.payment(&id).await).await;
    server.wait_for(2).await.unwrap();
    assert!(open(&region, &link).await.text().contains("You have 2 tickets"));

    let (node, token) = (region.nodes[0].admin, region.admin().unwrap().token);
    let person = json!({ "email": " Kim@bücher.example" });
    let forgotten = call(node, &token, "POST", "/v1/people/forget", &person).await;
    assert_eq!(forgotten.json()["contacts"], 1);
    assert_eq!(open(&region, &link).await.status, 403);
    let asked = visit(&region, "POST", "/find", "email=kim@xn--bcher-kva.example").await;
    assert_eq!(asked.header("location"), Some("/find?asked=all"));
    assert_eq!(query_number(&region, "SELECT count(*) FROM notification").await, 2);
}
