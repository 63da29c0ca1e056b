//! The keys of the shop's settings. A row gives the check, the field in the console and the flag of
//! `shop change`; the node's `SellerConfig` says what the value does.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest as _, Sha256};
use url::Url;

use super::{LogoFormat, SellerColour};
use crate::VenueZone;
use crate::country::{check_country, country_code};
use crate::limits::{SELLER_ADDRESS_MAX_CHARS, SELLER_TEXT_MAX_CHARS, SHOP_LINK_MAX_CHARS};
use ShopKeyKind::{Colour, Country, Flag, Languages, Line, Link, Logo, Zone};

/// A key of the shop's settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShopKey {
    /// Its name in JSON.
    pub name: &'static str,
    pub kind: ShopKeyKind,
    /// Its name in the console.
    pub label: &'static str,
    /// What it does, in a sentence or two.
    pub hint: &'static str,
}

/// What a value contains. All values are texts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ShopKeyKind {
    /// One line of at most so many characters.
    Line(usize),
    Link,
    Zone,
    Colour,
    /// A file in Base64.
    Logo,
    /// Tags, separated by commas.
    Languages,
    /// A code of ISO 3166-1.
    Country,
    /// `true`, or empty.
    Flag,
}

const TEXT: ShopKeyKind = Line(SELLER_TEXT_MAX_CHARS);

impl ShopKey {
    pub const NAME: Self =
        Self::new("name", TEXT, "Name", "On every page, mail, ticket and invoice.");
    pub const ADDRESS: Self = Self::new(
        "address",
        Line(SELLER_ADDRESS_MAX_CHARS),
        "Postal address",
        "On one line. Invoices need name and address.",
    );
    pub const COUNTRY: Self = Self::new(
        "country",
        Country,
        "Country",
        "A code such as DE. In Europe, the checkout then says that a sale is final.",
    );
    pub const CONTACT: Self = Self::new(
        "contact",
        TEXT,
        "Contact",
        "How buyers reach you. Replies to mails go to its first e-mail address.",
    );
    pub const VAT_ID: Self = Self::new("vat_id", TEXT, "VAT id", "On every page and invoice.");
    pub const TIME_ZONE: Self =
        Self::new("time_zone", Zone, "Time zone of invoices", "A name such as Europe/Berlin.");
    pub const E_INVOICES: Self = Self::new(
        "e_invoices",
        Flag,
        "Electronic invoices",
        "Adds an XML file by EN 16931 to each invoice with a billing address.",
    );
    pub const LOGO: Self =
        Self::new("logo", Logo, "Logo", "A PNG, JPEG, WebP or SVG file. It is shown on white.");
    pub const MAIL_LOGO: Self = Self::new(
        "mail_logo",
        Logo,
        "Logo for mails",
        "Only needed beside an SVG logo, which mails and Apple Wallet cannot show.",
    );
    pub const COLOUR: Self =
        Self::new("colour", Colour, "Colour", "Of the main button, such as #d6336c.");
    pub const TERMS_URL: Self = Self::new(
        "terms_url",
        Link,
        "Terms of sale",
        "Their web address. The button that pays names them.",
    );
    pub const PRIVACY_URL: Self =
        Self::new("privacy_url", Link, "Privacy notice", "Its web address.");
    pub const IMPRINT_URL: Self = Self::new("imprint_url", Link, "Imprint", "Its web address.");
    pub const ACCESSIBILITY_URL: Self =
        Self::new("accessibility_url", Link, "Information on accessibility", "Its web address.");
    pub const LANGUAGES: Self = Self::new(
        "languages",
        Languages,
        "Languages",
        "Those that buyers can choose. The first is the default.",
    );

    /// In the order of the console's form.
    pub const ALL: &[Self] = &[
        Self::NAME,
        Self::ADDRESS,
        Self::COUNTRY,
        Self::CONTACT,
        Self::VAT_ID,
        Self::TIME_ZONE,
        Self::E_INVOICES,
        Self::LOGO,
        Self::MAIL_LOGO,
        Self::COLOUR,
        Self::TERMS_URL,
        Self::PRIVACY_URL,
        Self::IMPRINT_URL,
        Self::ACCESSIBILITY_URL,
        Self::LANGUAGES,
    ];

    const fn new(
        name: &'static str,
        kind: ShopKeyKind,
        label: &'static str,
        hint: &'static str,
    ) -> Self {
        Self { name, kind, label, hint }
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|key| key.name == name)
    }

    /// A typed text as it is stored. People leave out `https://` and the `#` of a colour.
    pub fn normalise(self, typed: &str) -> String {
        let typed = typed.trim();
        match self.kind {
            _ if typed.is_empty() => String::new(),
            Link if !typed.contains([':', '@']) && typed.contains('.') => {
                format!("https://{typed}")
            }
            Colour if !typed.starts_with('#') => format!("#{typed}"),
            Languages => {
                let tags = typed.split([',', ' ']).filter(|tag| !tag.is_empty());
                Vec::from_iter(tags).join(",")
            }
            Country => country_code(typed),
            Flag if typed == "false" => String::new(),
            _ => typed.to_owned(),
        }
    }

    /// The error follows the key's name. Each key may be empty.
    pub fn check(self, value: &str) -> Result<(), String> {
        let check_line = |most| line_problem(value, most).map_or(Ok(()), Err);
        match self.kind {
            _ if value.is_empty() => Ok(()),
            Line(most) => check_line(most),
            Link if Url::parse(value).is_ok_and(|url| is_public_link(&url)) => {
                check_line(SHOP_LINK_MAX_CHARS)
            }
            Link => Err("must be an http or https address without user or password".to_owned()),
            Zone => {
                let zone = VenueZone::from_stored(value.to_owned());
                zone.rules().map(drop).map_err(|problem| problem.to_string())
            }
            Colour => SellerColour::try_from(value.to_owned()).map(drop),
            Logo => {
                let file = STANDARD.decode(value).or(Err("must be a file in Base64"))?;
                match LogoFormat::of(&file)? {
                    LogoFormat::SVG if self == Self::MAIL_LOGO => {
                        Err("is an SVG file; save the picture as PNG, JPEG or WebP".to_owned())
                    }
                    _ => Ok(()),
                }
            }
            Languages if value.split(',').all(is_language_tag) => check_line(SHOP_LINK_MAX_CHARS),
            Languages => Err("must be tags with commas between them, such as de,en".to_owned()),
            Country => check_country(value).map_err(|problem| problem.message),
            Flag if value == "true" => Ok(()),
            Flag => Err("must be true, or empty to turn it off".to_owned()),
        }
    }

    /// A value for people. Equal texts mean equal values, so a logo has a part of its digest.
    pub fn describe(self, value: &str) -> String {
        if self.kind != Logo || value.is_empty() {
            return value.to_owned();
        }
        let size_kb = (value.len() * 3 / 4).div_ceil(1_000);
        format!("a picture of {size_kb} kB ({})", hex::encode(&Sha256::digest(value)[..4]))
    }
}

fn is_language_tag(tag: &str) -> bool {
    let is_part = |part: &str| part.bytes().all(|byte| byte.is_ascii_alphanumeric());
    tag.split('-').all(|part| (2..=8).contains(&part.len()) && is_part(part))
}

/// Why a text is not one line of at most `most` characters.
pub fn line_problem(text: &str, most: usize) -> Option<String> {
    let length = text.chars().count();
    if text.trim().is_empty() {
        Some("is empty: write a text, or leave the key out".to_owned())
    } else if text.contains(char::is_control) {
        Some("must be one line without control characters: separate parts by commas".to_owned())
    } else {
        (length > most).then(|| format!("has {length} characters, and may have {most}"))
    }
}

/// Whether pages may link to an address.
pub fn is_public_link(url: &Url) -> bool {
    matches!(url.scheme(), "http" | "https")
        && url.username().is_empty()
        && url.password().is_none()
}
