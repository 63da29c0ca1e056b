//! `[alerts]` becomes the watcher's settings.

use super::{EXAMPLE, SellerFolder};
use operator::alerts::{AlertSettings, WebhookFormat};

const MAIL: &str = "smtp_url = 'smtps://a@smtp.example.org'\npassword_file = 'smtp-password'\n\
                    from = 'a@example.org'";

#[test]
fn alerts_take_the_shop_s_mail_server_unless_they_have_their_own_and_mistakes_are_named() {
    let seller = SellerFolder::new();
    let with = |keys: &str| format!("{EXAMPLE}\n[alerts]\n{keys}");
    let to = "mail_to = ['Ann <ann@example.org>']";
    let own = format!("[alerts.mail]\n{}", MAIL.replace("smtp.example", "other.example"));
    for (keys, mistake) in [
        ("webhook_url = 'ftp://example.org'".to_owned(), "must begin with https://"),
        ("webhook_format = 'slack'".to_owned(), "expected one of `full`, `text`"),
        (to.to_owned(), "needs [mail] or [alerts.mail]"),
        (own.clone(), "add alerts.mail_to"),
        (format!("mail_to = ['ann']\n{own}"), "\"ann\" is no mail address"),
        (format!("{to}\n{}", own.replace("smtps:", "smtp:")), "because it names a user"),
    ] {
        let refusal = seller.refusal(with(&keys));
        assert!(refusal.contains(mistake), "{refusal}");
    }

    for (own, host) in [("", "smtp.example.org"), (&own, "other.example.org")] {
        seller.init(with(&format!("{to}\n{own}\n[mail]\n{MAIL}")));
        let mail = AlertSettings::read(&seller.home).unwrap().mail.unwrap();
        assert_eq!(mail.smtp_url.host_str(), Some(host));
        assert_eq!(mail.password.unwrap(), "the-secret-in-smtp-password");
    }
    seller.init(with("webhook_url = 'https://ntfy.example.org/a'\nwebhook_format = 'plain'"));
    assert_eq!(
        AlertSettings::read(&seller.home).unwrap().webhook_format,
        Some(WebhookFormat::Plain)
    );
    seller.init(EXAMPLE);
    assert!(AlertSettings::read(&seller.home).unwrap() == AlertSettings::default());
}
