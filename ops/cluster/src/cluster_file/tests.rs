//! Tests of profiles that a person wrote, based on the example in the operations guide.

use super::*;
use serde_json::json;

fn example() -> &'static str {
    let guide = include_str!("../../../../docs/operations/README.md");
    guide.split("```json\n").nth(1).unwrap().split("```").next().unwrap()
}

/// The example with one more key in line 3, which belongs to its region.
fn example_with(key: &str, value: &Value) -> String {
    example().replace("\"region\":", &format!("\"{key}\": {value}, \"region\":"))
}

#[test]
fn the_guide_s_profile_is_read_and_absent_parts_name_their_keys() {
    let folder = tempfile::tempdir().unwrap();
    let home = ClusterHome::new(Some(folder.path().to_owned())).unwrap();
    std::fs::write(home.cluster_file(), example()).unwrap();
    let profile = ClusterFile::read(&home).unwrap();
    let east = &profile.regions[0];
    assert!(profile.unknown_keys(example()).unwrap().is_empty());
    assert_eq!(east.operator_token_file, folder.path().join("east-operator-token"));
    assert!(east.postgres.hosts().is_empty() && east.redis.urls().is_empty());
    assert!(!profile.start_advice().contains(" up"));
    for (error, key) in [
        (east.required_postgres().unwrap_err(), "`postgres` of the region east"),
        (east.required_redis().unwrap_err(), "`redis` of the region east"),
        (profile.required_master_keys_file().unwrap_err(), "`master_keys_file`"),
    ] {
        assert!(error.to_string().contains(key), "{error}");
    }

    profile.write(&home).unwrap();
    assert_eq!(ClusterFile::read(&home).unwrap(), profile);
}

#[test]
fn paths_count_from_the_working_folder_only_if_none_is_beside_the_profile() {
    let (home, working) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let records = || {
        let text = r#"{"regions": [], "master_keys_file": "keys", "records_folder": "records"}"#;
        let mut profile = ClusterFile::parse(text).unwrap();
        profile.resolve_paths(home.path(), working.path());
        profile.records_folder
    };
    assert_eq!(records(), home.path().join("records"));
    std::fs::create_dir(working.path().join("records")).unwrap();
    assert_eq!(records(), working.path().join("records"));
    std::fs::write(home.path().join("keys"), "").unwrap();
    assert_eq!(records(), home.path().join("records"));
}

#[test]
fn a_database_beyond_loopback_gets_tls_unless_it_is_turned_off() {
    let folder = tempfile::tempdir().unwrap();
    let home = ClusterHome::new(Some(folder.path().to_owned())).unwrap();
    let system = Some(PathBuf::from(database_tls::SYSTEM_AUTHORITY_FILE));
    for (ca_file, expected) in [(None, system), (Some("off"), None)] {
        let redis = json!({ "url": "redis://queue", "password_file": "p", "ca_file": ca_file });
        std::fs::write(home.cluster_file(), example_with("redis", &redis)).unwrap();
        assert_eq!(ClusterFile::read(&home).unwrap().regions[0].redis.ca_file, expected);
    }
}

#[test]
fn an_unused_address_may_be_empty() {
    let arbiter = json!({"id": 1, "address": "https://a", "people": "", "data_dir": ""});
    assert_eq!(ArbiterAccess::deserialize(&arbiter).unwrap().operator_url, "");
}

#[test]
fn a_mistake_is_reported_with_its_key_and_line() {
    for (key, value, expected) in [
        ("postgres", json!({"host": "db:5432"}), "regions[0].postgres.host: "),
        ("postgres", json!({"host": "10.0.0.256"}), "regions[0].postgres.host: "),
        ("postgres", json!({"host": "db"}), "regions[0].postgres: missing field `database`"),
        ("admins", json!(["east-2:9080"]), "regions[0].admins[0]: "),
        ("managed_elsewhere", json!("yes"), "regions[0].managed_elsewhere: "),
    ] {
        let error = ClusterFile::parse(&example_with(key, &value)).unwrap_err().to_string();
        assert!(error.starts_with(expected) && error.contains("line 3 "), "{error}");
    }
    let text = example_with("managed", &json!(true));
    let unknown = ClusterFile::parse(&text).unwrap().unknown_keys(&text).unwrap();
    assert_eq!(unknown, ["regions[0].managed"]);
}

#[test]
fn addresses_and_names_are_written_as_they_were_read() {
    for hosts in [["10.0.0.1", "10.0.0.2"], ["db-1.example", "db-2"]] {
        let written = json!({
            "host": hosts[0], "standby_host": hosts[1], "port": 5433, "user": "u", "database": "d",
            "password_file": "/p", "superuser_password_file": null, "ca_file": null,
        });
        let postgres = PostgresAccess::deserialize(&written).unwrap();
        assert_eq!(postgres.hosts(), hosts);
        assert_eq!(postgres.standby_host, hosts[1].parse::<Ipv4Addr>().ok());
        assert_eq!(json!(postgres), written);

        let written = json!({
            "edge": "e", "dns": format!("{}:53", hosts[0]), "admin": "https://e", "zone": "z",
            "admin_ca_file": null, "operator_token_file": "/t", "folder": "/f",
        });
        assert_eq!(json!(EdgeAccess::deserialize(&written).unwrap()), written);
    }
}
