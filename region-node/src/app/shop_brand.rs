//! The seller's part of the pages: name, logo, colour and legal links. Prepared for each change.

use documents::picture::PosterHue;
use documents::sale_terms::owes_withdrawal_notice;
use documents::texts::{HtmlText, PageLanguage};
use region_api::wire::Concert;
use region_api::{PictureId, PictureSize};
use std::sync::OnceLock;
use url::Url;

use super::page_asset::{ICON_URL, PageAsset};
use crate::config::{SellerConfig, SellerLogo};

/// The name of a shop whose seller gave none.
const DEFAULT_NAME: &str = "Boxoffice";
/// Served as one file, so that they take one request.
const STYLE_SHEETS: [&str; 4] = [
    include_str!("../../web/buyer.css"),
    include_str!("../../web/concerts.css"),
    include_str!("../../web/ticket-box.css"),
    include_str!("../../web/tickets.css"),
];

/// The seller's part of all pages.
pub(crate) struct ShopBrand {
    pub(super) config: SellerConfig,
    pub(crate) logo: Option<PageAsset>,
    /// The style sheet of all pages, with the icon and the seller's rules.
    pub(crate) style: PageAsset,
    /// In the order of [`PageLanguage::all`]. Each is prepared at its first use.
    texts: Vec<OnceLock<SellerTexts>>,
}

/// The texts about the seller in one language.
pub(crate) struct SellerTexts {
    /// Name, address and contact.
    pub(crate) sold_by: Option<HtmlText>,
    pub(crate) vat_id: Option<HtmlText>,
    pub(crate) links: Vec<LegalLink>,
    /// Stands at each button that orders.
    pub(crate) accept_terms: Option<HtmlText>,
    /// Whether the law of the seller's country demands the notice on withdrawal.
    pub(crate) owes_withdrawal_notice: bool,
}

pub(crate) struct LegalLink {
    pub(crate) address: String,
    pub(crate) text: HtmlText,
}

impl ShopBrand {
    pub(crate) fn new(config: &SellerConfig, logo: Option<SellerLogo>) -> Self {
        const STYLE: &str = "text/css; charset=utf-8";
        let has_seller = *config != SellerConfig::default() || logo.is_some();
        let icon = format!("\"{}\"", *ICON_URL);
        let mut style = STYLE_SHEETS.concat().replace("icon.svg", &icon);
        style.extend(PosterHue::all().map(tint_rule));
        style.extend(has_seller.then(|| style_sheet(config)));
        Self {
            logo: logo.map(|logo| PageAsset::new(logo.name, logo.media_type, logo.content)),
            style: PageAsset::new("buyer.css", STYLE, minify(&style)),
            texts: PageLanguage::all().iter().map(|_| OnceLock::new()).collect(),
            config: config.clone(),
        }
    }

    /// The name in titles and in the previews of links.
    pub(crate) fn name(&self) -> &str {
        self.config.name.as_deref().unwrap_or(DEFAULT_NAME)
    }

    /// Whether invoices also exist as XML, for which a billing address needs its country.
    pub(crate) fn has_e_invoices(&self) -> bool {
        self.config.e_invoices
    }

    pub(crate) fn has_name(&self) -> bool {
        self.config.name.is_some()
    }

    pub(crate) fn texts(&self, language: &PageLanguage) -> &SellerTexts {
        let all = PageLanguage::all();
        let index = all.iter().position(|other| other.tag == language.tag).unwrap_or(0);
        self.texts[index].get_or_init(|| SellerTexts::new(&self.config, &all[index]))
    }

    /// The address of a concert's picture, if pages may load it. An uploaded one is at `site`.
    pub(crate) fn picture_of(&self, concert: &Concert, site: &str) -> Option<String> {
        match concert.picture.as_deref().and_then(|id| id.parse::<PictureId>().ok()) {
            Some(id) => Some(format!("{site}{}", id.path(PictureSize::Full))),
            None => self.config.allowed_picture(concert.picture_url.as_deref()?).map(String::from),
        }
    }
}

impl SellerTexts {
    fn new(config: &SellerConfig, language: &'static PageLanguage) -> Self {
        let link = |(url, id): (&Option<Url>, &str)| {
            Some(LegalLink { address: url.as_ref()?.to_string(), text: language.say(id) })
        };
        let links = [
            (&config.terms_url, "seller-terms"),
            (&config.privacy_url, "seller-privacy"),
            (&config.imprint_url, "seller-imprint"),
            (&config.accessibility_url, "seller-accessibility"),
        ];
        let vat_id = |id: &String| language.fill("seller-vat-id", [("id", id.into())]);
        let accept = |url: &Url| language.fill("seller-accept", [("link", url.as_str().into())]);
        Self {
            sold_by: config.seller().sold_by(language),
            vat_id: config.vat_id.as_ref().map(vat_id),
            links: links.into_iter().filter_map(link).collect(),
            accept_terms: config.terms_url.as_ref().map(accept),
            owes_withdrawal_notice: owes_withdrawal_notice(config.country.as_deref()),
        }
    }

    pub(crate) fn has_footer(&self) -> bool {
        self.sold_by.is_some() || self.vat_id.is_some() || !self.links.is_empty()
    }
}

/// Removes comments, and the spaces after punctuation. Strings must have no such space.
fn minify(style: &str) -> String {
    let is_comment = |line: &str| line.starts_with("/*") && line.ends_with("*/");
    let style: String = style.lines().map(str::trim).filter(|line| !is_comment(line)).collect();
    let padded = [" { ", " }", "; ", ": ", ", ", " > "];
    padded.into_iter().fold(style, |style, sign| style.replace(sign, sign.trim()))
}

/// The colours of a hue. On a concert's page, they also apply to the header.
fn tint_rule(hue: PosterHue) -> String {
    let (deep, glow, pale) = (hue.deep(), hue.glow(), hue.pale());
    format!(
        ":is([data-hue='{hue}'], body:has(.hero[data-hue='{hue}'])) \
         {{ --deep: #{deep:06x}; --glow: #{glow:06x}; --pale: #{pale:06x} }}\n"
    )
}

/// The content policy forbids styles in a page, so the colour is part of a file.
fn style_sheet(config: &SellerConfig) -> String {
    let layout = include_str!("../../web/seller.css");
    let Some(colour) = config.colour else { return layout.to_owned() };
    let (rules, text) = (include_str!("../../web/seller-colour.css"), colour.text_colour());
    format!("{layout}{rules}:root {{ --seller: {colour}; --on-seller: {text} }}\n")
}
