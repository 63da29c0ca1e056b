//! Joins `[seller]` and the shop's settings. A key that the settings lack keeps the file's value.

use region_api::shop::{ShopKey, ShopSettings};
use serde::de::DeserializeOwned;
use std::fmt::Display;

use super::{SellerConfig, SellerLogo};

/// `[seller]` with its logos.
#[derive(Clone, Default)]
pub(crate) struct SellerValues {
    pub(crate) config: SellerConfig,
    pub(crate) logo: Option<SellerLogo>,
    /// The logo of pages, unless mails have their own.
    pub(crate) mail_logo: Option<SellerLogo>,
}

impl SellerValues {
    fn fields(&mut self) -> [(ShopKey, &mut dyn SellerField); ShopKey::ALL.len()] {
        let config = &mut self.config;
        [
            (ShopKey::NAME, &mut config.name),
            (ShopKey::ADDRESS, &mut config.address),
            (ShopKey::COUNTRY, &mut config.country),
            (ShopKey::CONTACT, &mut config.contact),
            (ShopKey::VAT_ID, &mut config.vat_id),
            (ShopKey::TIME_ZONE, &mut config.time_zone),
            (ShopKey::E_INVOICES, &mut config.e_invoices),
            (ShopKey::LOGO, &mut self.logo),
            (ShopKey::MAIL_LOGO, &mut self.mail_logo),
            (ShopKey::COLOUR, &mut config.colour),
            (ShopKey::TERMS_URL, &mut config.terms_url),
            (ShopKey::PRIVACY_URL, &mut config.privacy_url),
            (ShopKey::IMPRINT_URL, &mut config.imprint_url),
            (ShopKey::ACCESSIBILITY_URL, &mut config.accessibility_url),
            (ShopKey::LANGUAGES, &mut config.languages),
        ]
    }

    /// These values, replaced by those of `settings`.
    pub(crate) fn with(&self, settings: &ShopSettings) -> Self {
        let mut values = self.clone();
        for (key, field) in values.fields() {
            if settings.get(key).is_some() {
                field.read_from(settings, key);
            }
        }

        // A new logo also replaces the file's logo for mails, which shows the old one.
        let follows_logo = match settings.get(ShopKey::MAIL_LOGO) {
            Some(own) => own.is_empty(),
            None => settings.get(ShopKey::LOGO).is_some(),
        };
        if follows_logo {
            values.mail_logo = values.logo.clone();
        }
        values
    }

    /// The keys that have a value.
    pub(crate) fn to_settings(&self) -> ShopSettings {
        let (mut values, mut settings) = (self.clone(), ShopSettings::default());
        if self.mail_logo.to_text() == self.logo.to_text() {
            values.mail_logo = None;
        }
        for (key, field) in values.fields() {
            if let Some(text) = field.to_text() {
                settings.set(key, text);
            }
        }
        settings
    }
}

/// A field that has a key in the shop's settings.
trait SellerField {
    fn to_text(&self) -> Option<String>;
    /// A value that this release cannot read counts as none.
    fn read_from(&mut self, settings: &ShopSettings, key: ShopKey);
}

impl<T: Display + DeserializeOwned> SellerField for Option<T> {
    fn to_text(&self) -> Option<String> {
        self.as_ref().map(T::to_string)
    }
    fn read_from(&mut self, settings: &ShopSettings, key: ShopKey) {
        let text = settings.get(key).filter(|text| !text.is_empty());
        *self = text.and_then(|text| serde_json::from_value(text.into()).ok());
    }
}

impl SellerField for Option<SellerLogo> {
    fn to_text(&self) -> Option<String> {
        self.as_ref().map(|logo| ShopSettings::encode_file(&logo.content))
    }
    fn read_from(&mut self, settings: &ShopSettings, key: ShopKey) {
        *self = settings.file(key).and_then(|file| SellerLogo::recognise(file).ok());
    }
}

impl SellerField for bool {
    fn to_text(&self) -> Option<String> {
        self.then(|| "true".to_owned())
    }
    fn read_from(&mut self, settings: &ShopSettings, key: ShopKey) {
        *self = settings.get(key) == Some("true");
    }
}

impl SellerField for Vec<String> {
    fn to_text(&self) -> Option<String> {
        (!self.is_empty()).then(|| self.join(","))
    }
    fn read_from(&mut self, settings: &ShopSettings, key: ShopKey) {
        let text = settings.get(key).unwrap_or_default();
        *self = text.split_terminator(',').map(str::to_owned).collect();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::shop::ShopKeyKind;

    fn logo(content: &[u8]) -> Option<SellerLogo> {
        Some(SellerLogo::recognise([b"\xff\xd8\xff", content].concat()).unwrap())
    }

    #[test]
    fn each_key_replaces_the_file_s_value_also_by_none() {
        let (mut full, mut none) = (ShopSettings::default(), ShopSettings::default());
        for key in ShopKey::ALL {
            let value = match key.kind {
                ShopKeyKind::Line(_) => format!("a {}", key.name),
                ShopKeyKind::Link => format!("https://tide.example/{}", key.name),
                ShopKeyKind::Zone => "Europe/Berlin".to_owned(),
                ShopKeyKind::Colour => "#d6336c".to_owned(),
                ShopKeyKind::Logo => logo(key.name.as_bytes()).to_text().unwrap(),
                ShopKeyKind::Languages => "de,en".to_owned(),
                ShopKeyKind::Country => "DE".to_owned(),
                ShopKeyKind::Flag => "true".to_owned(),
            };
            assert_eq!(key.check(&value), Ok(()), "{}", key.name);
            full.set(*key, value);
            none.set(*key, "");
        }
        let file = SellerValues::default().with(&full);
        assert_eq!(file.with(&ShopSettings::default()).to_settings(), full);
        assert_eq!(file.with(&none).to_settings(), ShopSettings::default());
    }

    #[test]
    fn mails_get_a_new_logo_unless_the_settings_give_them_their_own() {
        let file =
            SellerValues { logo: logo(b"old"), mail_logo: logo(b"mail"), ..Default::default() };
        let mut settings = ShopSettings::default();
        for (key, content) in [(ShopKey::LOGO, b"new"), (ShopKey::MAIL_LOGO, b"own")] {
            settings.set(key, logo(content).to_text().unwrap());
            assert_eq!(file.with(&settings).mail_logo.to_text(), logo(content).to_text());
        }
    }
}
