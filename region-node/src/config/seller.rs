//! `[seller]`: who sells the tickets, and how the shop looks.

use common::config::ConfigError;
use common_api::{Checked, InvalidField};
use documents::mail::{ButtonColours, MailBrand, MailPicture};
use documents::seller::Seller;
use region_api::VenueZone;
use region_api::shop::{SellerColour, ShopKey, check_e_invoices, is_public_link, line_problem};
use serde::Deserialize;
use std::path::PathBuf;
use url::Url;

use super::picture_host::PictureHost;
use super::seller_logo::SellerLogo;
use super::seller_texts::SellerTextsConfig;
use super::wallets::{AppleWalletConfig, GoogleWalletConfig, WalletKeys};
use crate::limits;

/// `[seller]`
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct SellerConfig {
    /// Name of the business, on every page, mail, ticket and invoice.
    pub name: Option<String>,
    /// Postal address, on one line.
    pub address: Option<String>,
    /// Code of the seller's country, such as `DE`. In the EEA and in `GB`, the checkout says that
    /// there is no right of withdrawal.
    pub country: Option<String>,
    /// VAT identification number.
    pub vat_id: Option<String>,
    /// Zone in which invoices are dated, such as `Europe/Berlin`; by default `public.time_zone`.
    pub time_zone: Option<VenueZone>,
    /// Whether each invoice with a billing address also exists as XML by EN 16931. Needs
    /// `seller.country`, and a `seller.vat_id` that begins with its country.
    pub e_invoices: bool,
    /// How buyers reach the seller, such as an e-mail address or a phone number.
    pub contact: Option<String>,
    /// PNG, JPEG, WebP or SVG file of at most 100 kB, also in Base64. A node reads it when it
    /// starts.
    pub logo_file: Option<PathBuf>,
    /// The logo for mails and Apple Wallet, which show no SVG. Default: `seller.logo_file`.
    pub mail_logo_file: Option<PathBuf>,
    /// Colour of the buttons, such as `#d6336c`. Needs a contrast of 3 to 1 on light and on dark
    /// pages.
    pub colour: Option<SellerColour>,
    /// Address of the terms of sale. The button that pays names them.
    pub terms_url: Option<Url>,
    /// Address of the privacy notice.
    pub privacy_url: Option<Url>,
    /// Address of the imprint.
    pub imprint_url: Option<Url>,
    /// Address of the information on accessibility.
    pub accessibility_url: Option<Url>,
    /// Hosts from which pages may load the pictures of concerts, such as `pictures.example`.
    pub picture_hosts: Vec<PictureHost>,
    /// Tags of the languages that buyers can choose; the first is the default. If empty: `en`,
    /// `zh-Hans`, `de`, `fr`, `es`, `pt`, `ja` and those of `seller.texts`.
    pub languages: Vec<String>,
    /// Changed texts and further languages.
    pub texts: Vec<SellerTextsConfig>,
    /// Offers tickets for Apple Wallet.
    pub apple_wallet: Option<AppleWalletConfig>,
    /// Offers tickets for Google Wallet.
    pub google_wallet: Option<GoogleWalletConfig>,
}

impl SellerConfig {
    /// The facts that documents name.
    pub fn seller(&self) -> Seller {
        let Self { name, address, vat_id, contact, country, e_invoices, .. } = self.clone();
        Seller { name, address, vat_id, contact, country, e_invoices, is_test: false }
    }

    /// Checks that the seller has what e-invoices need, if they are on.
    pub(crate) fn check_e_invoices(&self) -> Result<(), InvalidField> {
        let [country, vat_id] =
            [&self.country, &self.vat_id].map(|text| text.as_deref().unwrap_or_default());
        let checked = if self.e_invoices { check_e_invoices(country, vat_id) } else { Ok(()) };
        checked.map_err(|it| InvalidField::new(format!("seller.{}", it.field), it.message))
    }

    pub(super) fn read_logo(&self) -> Result<Option<SellerLogo>, ConfigError> {
        self.logo_file.as_deref().map(SellerLogo::read).transpose()
    }

    pub(super) fn read_mail_logo(&self) -> Result<Option<SellerLogo>, ConfigError> {
        const KEY: &str = "seller.mail_logo_file";
        let Some(file) = self.mail_logo_file.as_deref() else { return self.read_logo() };
        let logo = SellerLogo::read(file)
            .map_err(|error| ConfigError::in_file(KEY, file, error.problem))?;
        match MailPicture::logo(&logo.content) {
            Ok(_) => Ok(Some(logo)),
            Err(error) => Err(ConfigError::in_file(KEY, file, error.to_string())),
        }
    }

    /// Name, logo and colour for mails. They show the name in place of an SVG logo.
    pub(crate) fn mail_brand(&self, logo: Option<&SellerLogo>) -> MailBrand {
        let logo = logo.map(|logo| MailPicture::logo(&logo.content));
        if let Some(Err(error)) = &logo {
            tracing::info!(%error, advice = "set seller.mail_logo_file", "mail.logo_left_out");
        }
        let colours = self.colour.map(|colour| ButtonColours {
            background: colour.to_string(),
            text: colour.text_colour().to_string(),
        });
        let has_wallets = self.apple_wallet.is_some() || self.google_wallet.is_some();
        MailBrand { seller: self.seller(), logo: logo.and_then(Result::ok), colours, has_wallets }
    }

    pub(super) fn read_wallet_keys(&self) -> Result<WalletKeys, ConfigError> {
        Ok(WalletKeys {
            apple: self.apple_wallet.as_ref().map(AppleWalletConfig::watch).transpose()?,
            google: self.google_wallet.as_ref().map(GoogleWalletConfig::read).transpose()?,
        })
    }

    /// The address of a concert's picture, if pages may load it.
    pub(crate) fn allowed_picture(&self, address: &str) -> Option<Url> {
        let url = Url::parse(address).ok()?;
        self.picture_hosts.iter().any(|host| host.serves(&url)).then_some(url)
    }
}

impl Checked for SellerConfig {
    fn check(&self) -> Result<(), InvalidField> {
        for (key, text, most) in [
            ("seller.name", &self.name, limits::SELLER_TEXT_MAX_CHARS),
            ("seller.address", &self.address, limits::SELLER_ADDRESS_MAX_CHARS),
            ("seller.country", &self.country, limits::SELLER_TEXT_MAX_CHARS),
            ("seller.vat_id", &self.vat_id, limits::SELLER_TEXT_MAX_CHARS),
            ("seller.contact", &self.contact, limits::SELLER_TEXT_MAX_CHARS),
        ] {
            if let Some(problem) = text.as_deref().and_then(|text| line_problem(text, most)) {
                return Err(InvalidField::new(key, problem));
            }
        }

        for (key, url) in [
            ("seller.terms_url", &self.terms_url),
            ("seller.privacy_url", &self.privacy_url),
            ("seller.imprint_url", &self.imprint_url),
            ("seller.accessibility_url", &self.accessibility_url),
        ] {
            if url.as_ref().is_some_and(|url| !is_public_link(url)) {
                let problem = "must be an http or https address without user or password";
                return Err(InvalidField::new(key, problem));
            }
        }

        let country = ShopKey::COUNTRY.check(self.country.as_deref().unwrap_or_default());
        country.map_err(|problem| InvalidField::new("seller.country", problem))?;
        self.check_e_invoices()?;
        if let Some(Err(problem)) = self.time_zone.as_ref().map(VenueZone::rules) {
            return Err(InvalidField::new("seller.time_zone", problem.to_string()));
        }

        self.google_wallet.as_ref().map_or(Ok(()), Checked::check)?;
        if self.picture_hosts.len() > limits::PICTURE_HOSTS_MAX {
            let problem = format!("may name at most {} hosts", limits::PICTURE_HOSTS_MAX);
            return Err(InvalidField::new("seller.picture_hosts", problem));
        }
        self.check_texts()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_svg_file_may_be_the_logo_of_pages_but_not_that_of_mails() {
        let web = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("web");
        let read = |file: Option<&str>| {
            let (logo_file, mail_logo_file) =
                (Some(web.join("icon.svg")), file.map(|it| web.join(it)));
            let seller = SellerConfig { logo_file, mail_logo_file, ..SellerConfig::default() };
            let logo = seller.read_mail_logo().map_err(|error| error.key);
            logo.map(|logo| seller.mail_brand(logo.as_ref()).logo.is_some())
        };
        assert_eq!([read(None), read(Some("share.png"))], [Ok(false), Ok(true)]);
        assert_eq!(read(Some("icon.svg")), Err("seller.mail_logo_file".to_owned()));
    }
}
