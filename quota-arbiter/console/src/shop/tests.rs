//! The form saves what was changed, and loses nothing.

use std::collections::BTreeMap;

use arbiter_api::vitals::NodeVitals;
use arbiter_common::node_reports::RegionVitals;
use region_api::shop::{NodeShop, ShopKey};
use serde_json::{Value, json};

use super::{form::ShopForm, page::ShopPage, services::describe_services};
use crate::sessions::ConsoleForm;

fn shop() -> NodeShop {
    let languages = ["en", "de", "fr"].map(|tag| json!({ "tag": tag, "name": tag }));
    let shop = json!({
        "base_url": "https://tickets.example",
        "file": { "name": "File", "contact": "file@tide.example", "logo": "a picture" },
        "document": { "name": "Tide" },
        "languages": languages,
    });
    serde_json::from_value(shop).unwrap()
}

/// Opens the form, changes these fields, and sends it. An empty checkbox is left out.
fn send(typed: &[(&str, &str)]) -> ShopForm {
    let mut form = ShopForm::new(shop());
    let mut fields = BTreeMap::new();
    for field in &form.fields {
        fields.insert(format!("was-{}", field.key.name), field.current.as_str());
        fields.insert(field.key.name.to_owned(), field.text());
    }
    let languages =
        [("languages", "en"), ("offer-en", "on"), ("offer-de", "on"), ("offer-fr", "on")];
    fields.extend(languages.iter().chain(typed).map(|(name, text)| ((*name).to_owned(), *text)));
    fields.retain(|_, text| !text.is_empty());
    let sent = ConsoleForm::of(&Vec::from_iter(fields.iter().map(|(a, b)| (a.as_str(), *b))));
    form.read(&sent, Vec::new());
    form
}

fn change(typed: &[(&str, &str)]) -> Value {
    let form = send(typed);
    assert!(!form.has_mistakes(), "{typed:?}");
    json!(form.to_change(1).settings)
}

#[test]
fn only_changed_fields_are_saved() {
    assert_eq!(change(&[]), json!({}));
    assert_eq!(change(&[("name", " Ebb ")]), json!({ "name": "Ebb" }));
    assert_eq!(change(&[("use-file-name", "on")]), json!({ "name": null }));
    let none = change(&[("contact", ""), ("remove-logo", "on")]);
    assert_eq!(none, json!({ "contact": "", "logo": "" }));
    let completed = change(&[("terms_url", "tide.example/terms"), ("colour", "d6336c")]);
    let expected = json!({ "terms_url": "https://tide.example/terms", "colour": "#d6336c" });
    assert_eq!(completed, expected);
    assert_eq!(change(&[("languages", "fr"), ("offer-de", "")]), json!({ "languages": "fr,en" }));
    let european = change(&[("country", "uk"), ("e_invoices", "true")]);
    assert_eq!(european, json!({ "country": "GB", "e_invoices": "true" }));
    assert!(send(&[("name", "")]).find_cleared_seller().is_some());
    assert!(send(&[("use-file-name", "on")]).find_cleared_seller().is_none());
}

#[test]
fn e_invoices_need_a_country_and_a_vat_id_that_begins_with_one() {
    let refused = [("", "DE1", Some("country")), ("DE", "1", Some("vat_id")), ("DE", "DE1", None)];
    for (country, vat_id, expected) in refused {
        let mut form = send(&[("e_invoices", "true"), ("country", country), ("vat_id", vat_id)]);
        form.check_together(&form.to_change(1));
        let wrong = form.fields.iter().find(|field| field.mistake.is_some());
        assert_eq!(wrong.map(|field| field.key.name), expected);
    }
}

#[test]
fn a_colleague_s_change_is_kept_or_named() {
    assert_eq!(change(&[("was-name", "Old"), ("name", "Old")]), json!({}));
    let form = send(&[("was-name", "Old"), ("name", "Mine")]);
    let name = &form.fields[0];
    assert!(name.mistake.as_ref().unwrap().contains("changed this to Tide"));
    assert_eq!((name.key, name.text(), name.current.as_str()), (ShopKey::NAME, "Mine", "Tide"));
}

#[test]
fn a_refused_form_keeps_texts_and_logo_and_names_the_file_s_values() {
    let logo = "/9j/4AAQ";
    let page = ShopPage {
        form: send(&[("address", "<Quay> 1"), ("colour", "#ff0"), ("logo", logo)]),
        revision: 1,
        services: describe_services(&BTreeMap::new(), None),
        notices: Vec::new(),
        behind: String::new(),
        outcome: Some(Err("Nothing was saved.".to_owned())),
        mail_to: String::new(),
    };
    let page = page.to_string();
    for part in [
        "&#60;Quay&#62; 1",
        " name=\"colour\" value=\"#ff0\"",
        "Colour: #ffff00 has a",
        logo,
        "<bdi>File</bdi>",
    ] {
        assert!(page.contains(part), "{part}: {page}");
    }
}

#[test]
fn regions_are_named_only_where_their_services_differ() {
    let region = |name: &str, is_live| {
        let mut node = NodeVitals { sends_mails: true, ..NodeVitals::default() };
        node.provider.is_live = is_live;
        (name.parse().unwrap(), RegionVitals(vec![node; 2]))
    };
    let vitals = [region("east", true), region("west", false)].into();
    let [payments, mails, _] = describe_services(&vitals, None).map(|(_, state)| state);
    assert!(payments.contains("real money (east). Test mode") && payments.ends_with("(west)"));
    assert_eq!(mails, "They leave");
}
