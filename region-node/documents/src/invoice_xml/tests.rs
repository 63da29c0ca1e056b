//! The rare cases of the XML. `packages/checks/e-invoices.sh` runs the standard's rules over them.

use super::*;
use serde_json::{Value, json};

/// A sale of one ticket, with other values at these JSON pointers.
fn invoice(changes: &Value) -> Invoice {
    let mut document = json!({
        "number": "east-k7f3q2-000124", "kind": "invoice", "order": "EAST-3-1-57-KQXM",
        "issued_at": "2031-05-31T22:30:00Z", "paid_at": "2031-05-31T22:30:00Z",
        "seller": {
            "name": "Tide", "address": "Pier 2, Kiel", "vat_id": "DE 123456789", "country": "DE",
            "time_zone": "Europe/Berlin",
        },
        "buyer": { "name": "Ebb", "address": "Quay 1", "vat_id": "NL1B01", "country": "NL" },
        "concert": {
            "name": "spring", "title": "Spring #1, #2", "venue": "Hall", "tier": "Front",
            "starts_at": "2031-06-13T03:00:00Z", "time_zone": "America/Toronto",
        },
        "currency": "EUR", "vat_rate": 19, "vat_exemption": "",
        "lines": [{ "ticket": 1, "amount": 25_006, "tax": 3_993 }],
    });
    for (pointer, value) in changes.as_object().unwrap() {
        *document.pointer_mut(pointer).unwrap() = value.clone();
    }
    for total in ["amount", "tax"] {
        let lines = document["lines"].as_array().unwrap().iter();
        document[total] = json!(lines.map(|line| line[total].as_i64().unwrap()).sum::<i64>());
    }
    serde_json::from_value(document).unwrap()
}

fn write_and_keep(name: &str, invoice: &Invoice, language: &PageLanguage) -> String {
    let xml = write(invoice, language, &TimeZone::UTC).unwrap();
    if let Some(folder) = std::env::var_os("E_INVOICE_FOLDER") {
        std::fs::write(std::path::Path::new(&folder).join(format!("{name}.xml")), &xml).unwrap();
    }
    xml
}

#[test]
fn an_e_invoice_has_the_stored_figures_and_texts() {
    let line = |amount: i64, tax: i64| json!({ "ticket": 1, "amount": amount, "tax": tax });
    let deduction = json!([line(5_000, 798), { "amount": -5_000, "tax": -798 }]);
    let hundred = Vec::from_iter((0..100).map(|index| line(1_000, 159 + i64::from(index < 66))));
    let cases: [(&str, Value, &[&str]); 8] = [
        ("cent", json!({}), &[">210.13<", ">39.93<", ">250.06</cbc:Prepaid", ">0.00</cbc:Payable"]),
        (
            "days",
            json!({}),
            &[">2031-06-01</cbc:Issue", ">2031-06-12</cbc:Actual", ">DE123456789<"],
        ),
        ("hundred", json!({ "/lines": hundred }), &["<cbc:ID>100<", ">159.66<"]),
        (
            "deduction",
            json!({ "/kind": "credit_note", "/lines": deduction }),
            &[">-1</cbc:Credited", ">-42.02</cbc:LineExt", ", Credited before<", ">381<"],
        ),
        ("kept", json!({ "/lines/0/ticket": null }), &["stayed with the seller<"]),
        ("yen", json!({ "/currency": "JPY" }), &["\"JPY\">25006<"]),
        (
            "undated",
            json!({ "/concert/starts_at": null, "/concert/venue": "", "/buyer/country": "XK" }),
            &[">1A<"],
        ),
        (
            "markup",
            json!({ "/buyer/name": "<Ebb> & \u{ffff}\u{1}Flow", "/buyer/address": "a\nb\nc\nd" }),
            &[">&#60;Ebb&#62; &#38; Flow<", ">b</cbc:Additional", ">c, d</cbc:Line>"],
        ),
    ];
    for (name, changes, parts) in cases {
        let xml = write_and_keep(name, &invoice(&changes), &PageLanguage::all()[0]);
        for part in parts {
            assert!(xml.contains(part), "{name} lacks {part}: {xml}");
        }
    }
}

#[test]
fn an_e_invoice_in_any_language_leaves_out_a_buyer_s_vat_id_without_its_country() {
    for language in PageLanguage::all() {
        let xml = write_and_keep(&language.tag, &invoice(&json!({"/buyer/vat_id": "1"})), language);
        assert_eq!(xml.matches("<cbc:CompanyID>").count(), 1, "{xml}");
        assert!(xml.contains("Spring #1, #2") && xml.contains("<cbc:Percent>19<"), "{xml}");
    }
}

#[test]
fn no_e_invoice_is_written_that_the_standard_would_refuse() {
    // A credit note has this tax if it balances the rounding of the invoice.
    let balanced = json!([{ "ticket": 2, "amount": 1_003, "tax": 195 }]);
    for (changes, reason) in [
        (json!({ "/buyer": null }), NoInvoiceXml::BuyerCountry),
        (json!({ "/buyer/country": "" }), NoInvoiceXml::BuyerCountry),
        (json!({ "/seller/country": null }), NoInvoiceXml::TurnedOff),
        (json!({ "/seller/vat_id": "123456789" }), NoInvoiceXml::SellerVatId),
        (json!({ "/vat_rate": 0 }), NoInvoiceXml::Exemption),
        (json!({ "/currency": "KWD" }), NoInvoiceXml::Currency),
        (json!({"/currency": "ISK", "/vat_rate": 24, "/lines": balanced}), NoInvoiceXml::Currency),
    ] {
        let written = write(&invoice(&changes), &PageLanguage::all()[0], &TimeZone::UTC);
        assert_eq!(written, Err(reason), "{changes}");
    }
}
