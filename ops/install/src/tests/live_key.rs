//! A live key needs backups away from the machine, a copy of their key, and alerts.

use super::*;
use operator::backup::BackupPlan;

const ALERTS: &str = "alerts.webhook_url = 'https://chat.example.org/hook'\n";
const COPY: &str = "backup.copy_command = 'rsync -a $BACKUP vault:'\n";
const HOSTED: &str = "backup.skip_regions = ['east']\n";
const BUCKET: &str = "backup.continuous = { store = 'https://s3.example.org/vault', key_id = 'ID', \
                      secret_file = 's3-secret' }\n";

/// The example with `stripe`, after these keys.
fn paid(keys: &[&str]) -> String {
    keys.concat() + &EXAMPLE.replace("# stripe", "stripe")
}

fn with_live_key() -> SellerFolder {
    let seller = SellerFolder::new();
    seller.put("stripe-key", "rk_live_first");
    seller
}

fn next_step(seller: &SellerFolder) -> Option<String> {
    let alarm =
        BackupPlan::read(&seller.home).unwrap().unwrap().protection_finding(&seller.home)?;
    assert!(alarm.is_urgent);
    Some(alarm.next_step)
}

#[test]
fn the_first_live_key_is_refused_with_all_that_is_missing() {
    let seller = with_live_key();
    let folder = |path: &str| format!("backup.continuous.store = '{path}'\n");
    let compose = |text: String| text.replace("\"systemd\"", "'compose'");
    let hosted = |text: String| text.replace("# postgres", "postgres");
    let steps = ["[backup.continuous]", "keys and concerts", "database of east", "alerts.mail_to"];
    let [store, home, database, alerts] = steps;
    for (text, expected) in [
        (paid(&[]), vec![store, alerts]),
        (paid(&[BUCKET, "alerts.heartbeat_url = 'https://example.org'\n"]), vec![alerts]),
        (paid(&[ALERTS, COPY, HOSTED]), vec![store]),
        (paid(&[ALERTS, &folder(crate::live_key::DATA_FOLDER)]), vec![store]),
        (paid(&[ALERTS, &folder("/srv/not-mounted")]), vec![store]),
        (paid(&[ALERTS, &BUCKET.replace("s3.example.org", "localhost")]), vec![store]),
        (compose(paid(&[ALERTS])), vec![home, database]),
        (compose(paid(&[ALERTS, COPY, HOSTED])), vec![database]),
        (hosted(paid(&[ALERTS, BUCKET])), vec![database]),
        (hosted(paid(&[ALERTS, HOSTED])), vec![home]),
        (
            hosted(paid(&[ALERTS, COPY])).replace("superuser_password_file", "superuser"),
            vec![database],
        ),
    ] {
        let refusal = seller.refusal(&text);
        let named = Vec::from_iter(steps.into_iter().filter(|step| refusal.contains(step)));
        assert_eq!(named, expected, "{refusal}\n{text}");
    }
}

#[test]
fn payments_open_once_the_key_of_the_backups_has_a_copy() {
    for (text, key) in [
        (paid(&[ALERTS, BUCKET]), "recovery.key"),
        (paid(&[ALERTS, BUCKET, HOSTED]).replace("# postgres", "postgres"), "recovery.key"),
        (paid(&[ALERTS, COPY]).replace("# postgres", "postgres"), "backup.key"),
        (paid(&[ALERTS, COPY]).replace("\"systemd\"", "'compose'"), "backup.key"),
    ] {
        let seller = with_live_key();
        let error = initialize(&seller.home, &seller.put("shop.toml", &text), None).unwrap_err();
        assert!(error.to_string().contains(&format!("secrets/{key} elsewhere")), "{error}");
        assert!(seller.home.secrets().join(key).exists() && seller.files("sites").is_empty());

        seller.put("state/backup-key-confirmed", "");
        seller.init(&text);
        assert_eq!(seller.files("sites")["east-1/node/east-payment-key"], "rk_live_first");
        assert_eq!(next_step(&seller), None);
    }
}

#[test]
fn a_test_key_needs_nothing_until_a_file_or_a_rotation_replaces_it() {
    let seller = SellerFolder::new();
    seller.init(paid(&[]));
    assert_eq!(next_step(&seller), None);

    seller.put("stripe-key", "sk_live_given");
    assert!(seller.refusal(paid(&[])).contains(":21: with a live key"));
    seller.put("stripe-key", "sk_test_first");
    write_once(&seller.home.secrets().join("east-payment-key"), "sk_live_rotated").unwrap();
    assert!(seller.refusal(paid(&[])).contains(":21: with a live key"));
}

#[test]
fn an_installation_that_takes_money_gets_a_finding_and_can_replace_its_key() {
    let seller = SellerFolder::new();
    seller.init(paid(&[]));
    // As release 0.1.4 has left them.
    for name in ["east-payment-key", "east-payment-key.issued", "east-payment-key.active"] {
        seller.put(&format!("state/secrets/{name}"), "sk_live_leaked");
    }

    seller.put("stripe-key", "sk_live_new");
    seller.init(paid(&[]));
    assert_eq!(seller.files("sites")["east-1/node/east-payment-key"], "sk_live_new");
    assert!(next_step(&seller).unwrap().contains("[backup.continuous]"));
    seller.init(paid(&[ALERTS, BUCKET]));
    assert!(next_step(&seller).unwrap().contains("recovery.key elsewhere"));
    seller.put("state/backup-key-confirmed", "");
    assert_eq!(next_step(&seller), None);
}
