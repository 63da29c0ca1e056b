//! The shop's settings reach pages, mails and invoices of all regions without a restart.

use super::office::Office;
use crate::support::{run_ops, run_ops_json, run_ops_text};
use image::{ImageFormat, Rgb, RgbImage};
use serde_json::json;
use tests::{raw_http, wait_until};

const PAGE: &str = "/console/shop";

pub(super) async fn run(office: &mut Office) {
    let tier = json!({ "tier": "A", "price": { "amount": 900, "currency": "EUR" }, "total": 90 });
    office.open_concert("brand", json!({ "tiers": [tier], "vat_rate": 19 })).await;
    office.buy(0, "brand", "A", 1, "before@example.org").await;
    wait_for_invoices(office, &["Hall Ltd"]).await;

    a_command_changes_all_regions(office).await;
    the_form_keeps_a_colleague_s_change_and_the_seller_of_invoices(office).await;
    invoices_wait_for_an_address(office).await;
    the_concert_s_form_warns_of_a_rate_without_a_vat_id(office).await;
    the_console_turns_on_e_invoices_and_has_their_files(office).await;

    office.cluster.arbiters[0].kill();
    office.cluster.regions[1].node.kill();
    office.cluster.restart_node(1).unwrap();
    let url = format!("http://{}/", office.cluster.regions[1].node.public);
    wait_until("a node has the settings without the arbiters", async || {
        let Ok(answer) = office.cluster.http().get(&url).send().await else { return false };
        answer.text().await.is_ok_and(|page| page.contains("Tide &#38; Co"))
    })
    .await;
    office.cluster.restart_arbiter(1).unwrap();
    office.cluster.wait_until_ready().await.unwrap();

    change(office, &["--unset", "name,logo,colour,languages,vat_id,country,e_invoices"]).await;
    wait_for_pages(office, "Hall Ltd").await;
}

/// Repeats, because a new leader takes no change until all regions have reported.
async fn change(office: &Office, flags: &[&str]) {
    let line = [&["shop", "change"], flags].concat();
    let is_done = async || run_ops(&office.cluster, &line).await.status.success();
    wait_until("the settings are changed", is_done).await;
}

/// Returns the first page of the last region.
async fn wait_for_pages(office: &Office, words: &str) -> String {
    let mut page = String::new();
    for region in &office.cluster.regions {
        let get = async || raw_http::ask(region.node.public, "GET", "/", &[], b"").await.text();
        wait_until(words, async || get().await.contains(words)).await;
        page = get().await;
    }
    page
}

async fn wait_for_invoices(office: &Office, sellers: &[&str]) {
    let names =
        "SELECT array(SELECT document -> 'seller' ->> 'name' FROM invoice WHERE concert_id =
                   (SELECT concert_id FROM concert WHERE concert = 'brand'))";
    let sql = office.cluster.sql(0).await.unwrap();
    wait_until("the invoices name their sellers", async || {
        let mut found: Vec<String> = sql.query_one(names, &[]).await.unwrap().get(0);
        found.sort();
        found == sellers
    })
    .await;
}

async fn a_command_changes_all_regions(office: &Office) {
    let file = tempfile::NamedTempFile::new().unwrap();
    let noise = |x: u32, y: u32| Rgb([(x * y % 251) as u8, (x * x % 241) as u8, (y * y) as u8]);
    RgbImage::from_fn(900, 300, noise).save_with_format(file.path(), ImageFormat::Png).unwrap();
    assert!(file.as_file().metadata().unwrap().len() > 100_000);
    let logo = file.path().to_str().unwrap();
    let look = ["--logo", logo, "--colour", "d6336c", "--languages", "de,en", "--vat-id", ""];
    change(office, &[&["--name", "Tide & Co"], &look[..]].concat()).await;

    let page = wait_for_pages(office, "Tide &#38; Co").await;
    assert!(page.contains("<html lang=\"de\"") && page.contains("?lang=en"), "{page}");
    assert!(page.contains("Street 1") && !page.contains("XX000") && !page.contains("?lang=fr"));
    let path = page.split('"').find(|part| part.starts_with("/assets/logo.")).unwrap();
    let served = raw_http::ask(office.cluster.regions[0].node.public, "GET", path, &[], b"").await;
    assert!(served.status == 200 && served.body.len() <= 100_000);

    let shown = run_ops_text(&office.cluster, &["shop", "show"]).await;
    assert!(shown.contains("instead of the file's Hall Ltd"), "{shown}");
    for (flags, reason) in [
        (["--languages", "nl", "--contact", "a"], "there are no texts in"),
        (["--if-revision", "0", "--contact", "a"], "somebody else has changed"),
    ] {
        let refused = run_ops(&office.cluster, &[&["shop", "change"], &flags[..]].concat()).await;
        assert!(String::from_utf8_lossy(&refused.stderr).contains(reason), "{refused:?}");
    }
    let values = &run_ops_json(&office.cluster, &["shop", "show"]).await["values"];
    assert_eq!(json!([values["address"], values["contact"]]), json!(["Street 1", ""]));
}

async fn the_form_keeps_a_colleague_s_change_and_the_seller_of_invoices(office: &Office) {
    let admin = office.log_in("admin").await;
    admin.get(PAGE).await.assert_shows(200, "Test mode");
    admin.get("/console/shop/preview").await.assert_shows(200, "--seller:#d6336c");
    let stale = admin.post(PAGE, &[("was-name", "Hall Ltd"), ("name", "Ebb")]).await;
    stale.assert_shows(400, "somebody else has changed this");
    assert_eq!(stale.field("name"), "Ebb");
    let cleared = admin.post(PAGE, &[("was-address", "Street 1")]).await;
    cleared.assert_shows(400, "is needed for the invoices");
    let damaged = admin.upload(PAGE, &[("contact", "a")], ("file-logo", "a.pdf", b"%PDF")).await;
    damaged.assert_shows(400, "is a PDF file");

    let tested = admin.post(PAGE, &[("do", "test-mail"), ("mail_to", "own@example.org")]).await;
    tested.assert_shows(200, "has taken a mail");
    let mail = office.mail.mails_to("own@example.org").remove(0);
    assert!(mail.text.contains("Tide & Co") && mail.html.contains("#d6336c"), "{mail:?}");
    assert!(mail.html.contains("<img src=\"data:image/jpeg"), "no logo: {}", mail.html);
    mail.save_for_review("test-mail").unwrap();
}

async fn invoices_wait_for_an_address(office: &Office) {
    let clear = ["shop", "change", "--address", "", "--yes"];
    for (line, status) in [(&clear[..4], 2), (&clear[..], 0)] {
        let said = run_ops(&office.cluster, line).await;
        assert!(String::from_utf8_lossy(&said.stderr).contains("invoices wait"), "{said:?}");
        assert_eq!(said.status.code(), Some(status));
    }
    let admin = office.log_in("admin").await;
    wait_until("the readiness list leads to the address", async || {
        let list = admin.get("/console/concerts/brand/readiness").await.text;
        list.contains("address is missing") && list.contains("/console/shop#address")
    })
    .await;

    let east = office.cluster.regions[0].node.public;
    wait_until("east has no address", async || {
        !raw_http::ask(east, "GET", "/", &[], b"").await.text().contains("Street 1")
    })
    .await;
    office.buy(0, "brand", "A", 1, "after@example.org").await;
    wait_for_invoices(office, &["Hall Ltd"]).await;
    change(office, &["--unset", "address"]).await;
    wait_for_invoices(office, &["Hall Ltd", "Tide & Co"]).await;
}

async fn the_concert_s_form_warns_of_a_rate_without_a_vat_id(office: &Office) {
    let (admin, path) = (office.log_in("admin").await, "/console/new-concert");
    let base = admin.get(path).await.field("base").replace("&#34;", "\"");
    let fields = [
        ("base", base.as_str()),
        ("hold_ms", "10m"),
        ("max_per_order", "4"),
        ("max_per_person", "4"),
        ("guests", "on"),
        ("title", "Taxed"),
        ("time_zone", "Europe/Berlin"),
        ("sale_opens_at", "2047-01-12T10:00"),
        ("currency", "EUR"),
        ("tier-0-title", "Stalls"),
        ("tier-0-price", "10.00"),
        ("tier-0-total", "9"),
        ("vat_rate", "19"),
        ("do", "draft"),
    ];
    admin.post(path, &fields).await.assert_shows(200, "gives invoices without your VAT id");
}

async fn the_console_turns_on_e_invoices_and_has_their_files(office: &Office) {
    let refused = run_ops(&office.cluster, &["shop", "change", "--e-invoices", "true"]).await;
    let said = String::from_utf8_lossy(&refused.stderr);
    assert!(said.contains("--country: is needed"), "{refused:?}");
    let admin = office.log_in("admin").await;
    let fields = |vat_id| [("e_invoices", "true"), ("country", "de"), ("vat_id", vat_id)];
    admin.post(PAGE, &fields("123")).await.assert_shows(400, "the letters of its country");
    admin.post(PAGE, &fields("DE123456789")).await;
    wait_for_pages(office, "DE123456789").await;

    let sql = office.cluster.sql(0).await.unwrap();
    let any = "SELECT document ->> 'order' FROM invoice
               WHERE document -> 'concert' ->> 'name' = 'brand' LIMIT 1";
    let order: String = sql.query_one(any, &[]).await.unwrap().get(0);
    let correct = format!("invoice correct brand {order} --name Ebb --address Port --country NL");
    let words = Vec::from_iter(correct.split(' ').chain(["--reason", "asked"]));
    let corrected = run_ops_json(&office.cluster, &words).await;
    let number = corrected["invoice"].as_str().unwrap();

    let (finance, link) = (office.log_in("finance").await, format!("/invoices/{number}/xml"));
    let period = [("from", "2020-01-01"), ("to", "2999-12-31"), ("format", "zip")];
    let archive = finance.post("/console/invoices", &period).await;
    assert!(archive.text.contains(&format!("{number}.xml<?xml")), "{}", archive.status);
    finance.get("/console/invoices?from=2020-01-01&to=2999-12-31").await.assert_shows(200, &link);
    finance.get(&format!("/console/concerts/brand/orders/{order}")).await.assert_shows(200, &link);
    finance.get(&format!("/console{link}")).await.assert_shows(200, ">DE123456789<");
}
