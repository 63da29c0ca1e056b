//! `[human_check]` of the installation's file.

use super::*;

#[test]
fn every_node_gets_the_keys_and_all_names_of_the_shop() {
    let seller = SellerFolder::new();
    seller.put("bots", "the-secret-of-the-check");
    let section = "\n[human_check]\nprovider = 'hcaptcha'\nsite_key = 'k'\nsecret_file = 'bots'\n";
    let text = three_regions() + section;
    seller.init(&text);

    for node in ["east-1/node", "west-1/node"] {
        let check = &seller.config(node)["human_check"];
        let names = check["hostnames"].as_array().unwrap();
        assert!(names.len() == 3 && names[0] == "tickets.example.org", "{check}");
        let file = format!("{node}/{}", check["secret_file"].as_str().unwrap());
        assert_eq!(seller.files("sites")[&file].trim(), "the-secret-of-the-check");
    }
    assert!(seller.refusal(text.replace("'bots'", "'none'")).contains("cannot read"));
}
