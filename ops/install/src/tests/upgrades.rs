//! The steps of `init` after an upgrade of the program.

use super::*;

/// Release 0.1.3 did not record its number.
fn forget_release(seller: &SellerFolder) {
    let record = InstallationRecord::read(&seller.home).unwrap();
    let text = serde_json::to_string(&InstallationRecord { release: None, ..record }).unwrap();
    std::fs::write(InstallationRecord::path(&seller.home), text).unwrap();
}

fn without_tls(file: &str) -> String {
    file.replace("{ hosts = ['", "{ ca_file = 'off', hosts = ['")
}

#[test]
fn databases_beyond_loopback_get_tls_but_an_upgrade_asks_first() {
    let seller = SellerFolder::new();
    let check = |region: usize, site: &str, in_node: Value, in_profile: Option<&str>| {
        let node = seller.config(&format!("{site}/node"));
        assert_eq!([&node["postgres"]["ca_file"], &node["redis"]["ca_file"]], [&in_node; 2]);
        let access = ClusterFile::read(&seller.home).unwrap().regions.remove(region);
        let expected = [in_profile; 2].map(|it| it.map(PathBuf::from));
        assert_eq!([access.postgres.ca_file, access.redis.ca_file], expected);
    };
    seller.init(three_regions());
    let system = common::database_tls::SYSTEM_AUTHORITY_FILE;
    check(0, "east-1", Value::Null, None);
    check(1, "west-1", json!(system), Some(system));

    forget_release(&seller);
    let refusal = seller.refusal(three_regions());
    assert!(refusal.contains("add `ca_file = \"off\"`"), "{refusal}");
    seller.init(without_tls(&three_regions()));
    check(1, "west-1", json!("off"), None);
}

#[test]
fn all_arbiters_are_upgraded_before_the_first_node() {
    let seller = SellerFolder::new();
    let file = without_tls(&three_regions())
        + "[[site]]\nname = 'west-2'\nhost = '10.0.2.2'\nregion = 'west'\n";
    seller.init(&file);
    forget_release(&seller);

    let sites = ["east-1", "west-1", "south-1", "west-2"];
    let release = crate::record::RELEASE;
    let programs =
        sites.map(|site| format!("at {site}: # install release {release} of the package or image"));
    let servers = sites.map(|site| format!("at {site}: sh H/sites/{site}/install.sh"));
    let arbiters = servers.clone().map(|step| step + " arbiter");
    assert_eq!(seller.steps(&file), [&programs[..], &arbiters[..3], &servers[..]].concat());
    assert!(seller.steps(&file).is_empty(), "the upgrade is recorded");
}

#[test]
fn one_machine_is_upgraded_in_one_step() {
    let seller = SellerFolder::new();
    seller.init(EXAMPLE);
    forget_release(&seller);
    assert_eq!(seller.steps(EXAMPLE), ["at east-1: sh H/sites/east-1/install.sh"]);
}
