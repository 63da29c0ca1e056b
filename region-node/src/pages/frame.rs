//! Common parts of all pages: language, links, title and refresh.

pub(crate) use super::contact_state::ContactForm;
pub(super) use super::response::build_response;
pub(crate) use super::response::{page_headers, private_page, redirect, redirect_with, render};
pub(super) use region_api::venue_zone::venue_time;

use documents::concert_times::VenueClock;
use documents::texts::{HtmlText, PageLanguage, clock_time};
use documents::wallet::TicketFormat;
use http::Uri;
use http::request::Parts;
use inventory::catalog::ConcertCatalog;
use inventory::catalog::concert_view::ConcertView;
use jiff::ZonedDateTime;
use jiff::tz::TimeZone;
use percent_encoding::percent_decode_str;
use region_api::hold_key::HoldKey;
use region_api::order_link::OrderKey;
use region_api::venue_zone::{VenueZone, zone_label};
use region_api::wire::Concert;
use region_api::{ReservationId, Timestamp, UserId};
use std::rc::Rc;
use std::sync::Arc;

use super::assets;
use super::billing_form::BillingDraft;
use super::contact_form::ContactDraft;
use super::language_links::language_links;
use super::mailbox_wait::MailboxWait;
use super::prepared_parts::PreparedParts;
use crate::app::AppState;
use crate::app::page_asset::ICON_URL;
use crate::app::shop_brand::{SellerTexts, ShopBrand};
use crate::app::wallet_service::WalletService;
use crate::requests::hold_link::{hold_key_in, takes_hold_key};

/// Shortest reload interval without scripts, while nothing urgent happens. A reload takes away the
/// reader's place on the page.
const RELOAD_MIN_S: u64 = 20;

/// What a page says about signing in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SignInState {
    /// The shop's pages have no sign-in.
    Unavailable,
    /// The visitor is a guest, or the page is the same for everybody.
    Offered,
    /// The visitor is signed in.
    Done,
}

/// How a visitor asked for a page.
#[derive(Clone)]
pub(crate) struct PageRequest<'a> {
    language: &'static PageLanguage,
    /// Whether the address names the language. Links then name it too.
    has_chosen_language: bool,
    is_updating: bool,
    is_timeless: bool,
    /// Whether buyers pay with test cards.
    is_test: bool,
    /// Whether the page belongs to a gate, and speaks of a visit instead of tickets.
    is_gate: bool,
    contact_form: Option<ContactForm>,
    /// Set while the buyer's mailbox is at its limit.
    pub(crate) mailbox_wait: Option<MailboxWait>,
    draft: Option<&'a ContactDraft>,
    /// The fields for a billing address, if the page has them.
    billing: Option<&'a BillingDraft>,
    /// The key in the address, right or wrong.
    key: Option<OrderKey>,
    /// Whether the visitor has only that key, and not the buyer's session.
    is_order_link: bool,
    /// The key of a hold in the address. Links to the hold's other pages keep it.
    hold_key: Option<HoldKey>,
    /// The key that has opened a concert's preview.
    preview_key: Option<&'a str>,
    sign_in: SignInState,
    pub(crate) sends_mail: bool,
    path: &'a str,
    time_zone: &'a TimeZone,
    /// The zone of the concert that the page is about.
    venue_zone: Option<VenueZone>,
    brand: Arc<ShopBrand>,
    /// Has the concerts' seat maps. `None` in render tests.
    pub(crate) catalog: Option<&'a ConcertCatalog>,
    wallets: Option<&'a WalletService>,
    /// Address of this site, without a slash at the end.
    pub(crate) site: &'a str,
}

impl<'a> PageRequest<'a> {
    /// Reads language and options of a request.
    pub(crate) fn of(app: &'a AppState, parts: &'a Parts) -> Self {
        let chosen = query_value(parts, "lang")
            .and_then(|tag| PageLanguage::offered().into_iter().find(|it| it.tag == tag));
        Self {
            language: chosen.unwrap_or_else(|| PageLanguage::accepted(&parts.headers)),
            has_chosen_language: chosen.is_some(),
            is_updating: query_value(parts, "updates").is_none_or(|value| value != "off"),
            is_timeless: false,
            is_test: app.payments.provider().has_test_key(),
            is_gate: false,
            contact_form: ContactForm::of(app, parts),
            mailbox_wait: query_value(parts, MailboxWait::PARAMETER)
                .and_then(|until| MailboxWait::read(&until, app.catalog.now_ms())),
            draft: parts.extensions.get(),
            billing: None,
            key: key_in(&parts.uri),
            hold_key: hold_key_in(&parts.uri),
            is_order_link: false,
            preview_key: None,
            sign_in: match app.code_flow {
                Some(_) => SignInState::Offered,
                None => SignInState::Unavailable,
            },
            sends_mail: app.mailer.is_some(),
            path: parts.uri.path(),
            time_zone: app.pages.time_zone(),
            venue_zone: None,
            brand: app.pages.brand(),
            catalog: Some(&*app.catalog),
            wallets: Some(&app.wallets),
            site: &app.public_url,
        }
    }

    /// Leaves the current time out, so that the page and its `ETag` stay the same.
    #[must_use]
    pub(crate) fn timeless(self) -> Self {
        Self { is_timeless: true, ..self }
    }

    /// Marks the page as a preview, which neither updates itself nor sends a form.
    #[must_use]
    pub(crate) fn for_preview(self, key: &'a str) -> Self {
        Self { preview_key: Some(key), is_updating: false, ..self }
    }

    pub(crate) fn preview_key(&self) -> Option<&'a str> {
        self.preview_key
    }

    /// The same request, with the texts of a gate or a train if the concert is one.
    #[must_use]
    pub(crate) fn about(&self, concert: &Concert) -> Self {
        let (language, venue_zone) = (self.language.about(concert), concert.time_zone.clone());
        Self { language, venue_zone, ..self.clone() }.at_gate(concert.gate.is_some())
    }

    /// Like [`Self::about`], for a view.
    #[must_use]
    pub(crate) fn about_view(self, view: &ConcertView) -> Self {
        let language = self.language.for_train(view.parts().concert.definition.is_train());
        Self { language, ..self }.at_gate(view.is_gate())
    }

    /// Like [`Self::about`], for the concert that a link names. Knows only cached concerts, so that
    /// an error page asks no database.
    #[must_use]
    pub(crate) fn about_link(self, app: &AppState, link: &str) -> Self {
        let mut segments = link.split(['/', '?']).skip(1);
        let view = match (segments.next(), segments.next()) {
            (Some("concerts"), Some(name)) => {
                app.catalog.view(name).filter(|view| view.is_public(app.catalog.now_ms()))
            }
            (Some("r"), Some(text)) => ReservationId::parse_unverified(text)
                .ok()
                .and_then(|id| app.catalog.view(id.concert.as_str())),
            _ => None,
        };
        match view {
            Some(view) => self.about_view(&view),
            None => self,
        }
    }

    /// Chooses the texts of a gate. A gate sends no mails, so its pages ask for no address.
    #[must_use]
    pub(crate) fn at_gate(self, is_gate: bool) -> Self {
        if !is_gate {
            return self;
        }
        Self { is_gate, language: self.language.for_gate(), ..self.without_contact_form() }
    }

    /// Closes the form for buyers who gave an address earlier, whatever address their browser asks
    /// for.
    #[must_use]
    pub(crate) fn with_known_contact(mut self, has_contact: bool) -> Self {
        if has_contact && self.contact_form == Some(ContactForm::Open) {
            self.contact_form = Some(ContactForm::Given);
        }
        self
    }

    /// Adds the fields for a billing address to a hold's page.
    #[must_use]
    pub(crate) fn with_billing(self, billing: Option<&'a BillingDraft>) -> Self {
        Self { billing, ..self }
    }

    pub(crate) fn billing(&self) -> Option<&'a BillingDraft> {
        self.billing
    }

    /// Lets a private page say that this user is signed in.
    #[must_use]
    pub(crate) fn for_user(self, user: &UserId) -> Self {
        if user.is_guest() { self } else { Self { sign_in: SignInState::Done, ..self } }
    }

    pub(crate) fn sign_in_state(&self) -> SignInState {
        self.sign_in
    }

    /// Whether the visitor is signed in, or can sign in on these pages.
    pub(crate) fn can_sign_in(&self) -> bool {
        self.sign_in != SignInState::Unavailable
    }

    /// A link that signs in, and then leads to another link on this site.
    pub(crate) fn sign_in_link(&self, then: &str) -> String {
        let then: String = url::form_urlencoded::byte_serialize(then.as_bytes()).collect();
        self.link_with("/sign-in", &format!("return={then}"))
    }

    /// Leaves the form out.
    #[must_use]
    pub(crate) fn without_contact_form(self) -> Self {
        Self { contact_form: None, ..self }
    }

    /// Leaves out everything that needs the buyer's session.
    #[must_use]
    pub(crate) fn for_order_link(self) -> Self {
        Self { is_order_link: true, ..self.without_contact_form() }
    }

    /// The link by which a visitor without the buyer's session sees this order.
    pub(crate) fn order_link(&self) -> Option<String> {
        let key = self.key.filter(|_| self.is_order_link)?;
        Some(self.link_with(self.path, &key.to_parameter()))
    }

    /// A link to another page of the order, with the key that has opened this one.
    pub(crate) fn link_with_key(&self, path: &str) -> String {
        match self.key.filter(|_| self.is_order_link) {
            Some(key) => self.link_with(path, &key.to_parameter()),
            None => self.link(path),
        }
    }

    /// A link to a page that needs the buyer's rights. From an order link, it leads there by way of
    /// the one-time code.
    pub(crate) fn link_to_change(&self, path: &str) -> String {
        let Some(key) = self.key.filter(|_| self.is_order_link) else { return self.link(path) };
        let order = self.path.split('/').nth(2).unwrap_or_default();
        let options = format!("{}&then={}", key.to_parameter(), path.replace('/', "%2F"));
        self.link_with(&format!("/r/{order}/access"), &options)
    }

    /// A request for the render tests.
    #[cfg(test)]
    pub(crate) fn for_tests(tag: &str, path: &'a str, time_zone: &'a TimeZone) -> Self {
        static BRAND: std::sync::LazyLock<Arc<ShopBrand>> =
            std::sync::LazyLock::new(|| Arc::new(ShopBrand::new(&Default::default(), None)));
        let language = PageLanguage::by_tag(tag).expect("a known language");
        let has_chosen_language = language.tag != "en";
        Self {
            language,
            has_chosen_language,
            is_updating: true,
            is_timeless: false,
            is_test: false,
            is_gate: false,
            contact_form: path.starts_with("/r/").then_some(ContactForm::Open),
            mailbox_wait: None,
            draft: None,
            billing: None,
            key: None,
            hold_key: None,
            is_order_link: false,
            preview_key: None,
            sign_in: SignInState::Unavailable,
            sends_mail: true,
            path,
            time_zone,
            venue_zone: None,
            brand: BRAND.clone(),
            catalog: None,
            wallets: None,
            site: "https://tickets.example",
        }
    }

    pub(crate) fn wallets(&self) -> Vec<TicketFormat> {
        self.wallets.map(WalletService::offered).unwrap_or_default()
    }

    /// The seller's name, logo, colour and links.
    pub(crate) fn brand(&self) -> &ShopBrand {
        &self.brand
    }

    pub(crate) fn language(&self) -> &'static PageLanguage {
        self.language
    }

    pub(crate) fn hold_key(&self) -> Option<HoldKey> {
        self.hold_key
    }

    /// A link on this site that keeps the chosen language, and the key of a hold.
    pub(crate) fn link(&self, path: &str) -> String {
        if let Some(key) = self.hold_key.filter(|_| takes_hold_key(path)) {
            return self.link_without_key(path, &format!("key={}", key.to_text()));
        }
        match self.chosen_language() {
            Some(tag) => format!("{path}?lang={tag}"),
            None => path.to_owned(),
        }
    }

    /// Like [`Self::link`], with an option such as `updates=off`.
    pub(crate) fn link_with(&self, path: &str, option: &str) -> String {
        match self.hold_key.filter(|_| path.is_empty() || takes_hold_key(path)) {
            Some(key) => self.link_without_key(path, &format!("{option}&key={}", key.to_text())),
            None => self.link_without_key(path, option),
        }
    }

    /// Like [`Self::link_with`], without the key of a hold.
    pub(crate) fn link_without_key(&self, path: &str, option: &str) -> String {
        let language = self.chosen_language().map(|tag| format!("&lang={tag}"));
        format!("{path}?{option}{}", language.unwrap_or_default())
    }

    /// Address of the page itself, without options.
    pub(crate) fn own_link(&self) -> String {
        self.link(self.path)
    }

    pub(crate) fn is_updating(&self) -> bool {
        self.is_updating
    }

    /// Tag of the language, if the address names it.
    pub(crate) fn chosen_language(&self) -> Option<&'static str> {
        self.has_chosen_language.then_some(self.language.tag.as_str())
    }

    /// A time in the zone of the shop.
    pub(super) fn local_time(&self, at: Timestamp) -> ZonedDateTime {
        venue_time(None, self.time_zone, at)
    }

    /// Formats the times of a concert.
    pub(crate) fn venue_clock<'c>(&'c self, concert: &'c Concert) -> VenueClock<'c> {
        let zone = concert.time_zone.as_ref();
        VenueClock { language: self.language, zone, shop_zone: self.time_zone }
    }

    /// A time in the zone of a concert's venue.
    pub(crate) fn venue_time(&self, concert: &Concert, at: Timestamp) -> ZonedDateTime {
        self.venue_clock(concert).local(at)
    }

    /// Hours and minutes of a time.
    pub(crate) fn clock(&self, at: Timestamp) -> String {
        clock_time(&self.local_time(at))
    }
}

/// Value of a parameter in the request's address.
pub(crate) fn query_value(parts: &Parts, name: &str) -> Option<String> {
    let query = parts.uri.query()?.as_bytes();
    let mut pairs = url::form_urlencoded::parse(query);
    pairs.find(|(key, _)| key == name).map(|(_, value)| value.into_owned())
}

thread_local! {
    /// By language, id of the text, and state.
    static CONTACT_TEXTS: PreparedParts<[&'static str; 3], HtmlText> = PreparedParts::new();
    /// By language.
    static UPDATE_TEXTS: PreparedParts<&'static str, UpdateText> = PreparedParts::new();
}

/// The text about the last update, for all pages of one second.
struct UpdateText {
    now_s: u64,
    zones: (TimeZone, Option<VenueZone>),
    text: HtmlText,
}

/// The frame around the content of a page, for `base.html`.
pub(crate) struct PageFrame<'a> {
    request: &'a PageRequest<'a>,
    /// Main heading. States of a reservation are headings.
    pub(crate) heading: HtmlText,
    /// Title of the window.
    pub(crate) title: HtmlText,
    /// Colours the tickets on the page.
    pub(crate) state: &'static str,
    /// Server time, to which countdowns are set.
    pub(crate) now: Timestamp,
    /// Whether the page needs its script.
    pub(crate) is_live: bool,
    /// Interval at which the script refreshes the page.
    pub(crate) poll_ms: Option<u64>,
    /// Interval at which browsers without scripts reload the page.
    pub(crate) reload_s: Option<u64>,
    /// Parameters that the links to other languages keep.
    pub(crate) kept_query: Option<String>,
}

impl<'a> PageFrame<'a> {
    /// A page that does not change by itself. `context` follows the heading in the title.
    pub(crate) fn new(
        request: &'a PageRequest<'a>,
        heading: HtmlText,
        context: &str,
        state: &'static str,
        now: Timestamp,
    ) -> Self {
        let title = HtmlText::joined(&heading.without_tags(), " – ", &HtmlText::escape(context));
        let (poll_ms, reload_s, kept_query) = (None, None, None);
        Self { request, heading, title, state, now, is_live: false, poll_ms, reload_s, kept_query }
    }

    /// Makes the page refresh itself, unless the visitor has switched that off. An urgent page is
    /// also reloaded at short intervals where scripts are off.
    #[must_use]
    pub(crate) fn refreshing(mut self, every_ms: u64, is_urgent: bool) -> Self {
        self.is_live = true;
        if self.request.is_updating {
            self.poll_ms = Some(every_ms);
            let shortest_s = if is_urgent { 1 } else { RELOAD_MIN_S };
            let reload_s = every_ms.div_ceil(1000).max(shortest_s);
            self.reload_s = self.request.draft.is_none().then_some(reload_s);
        }
        self
    }

    pub(crate) fn language(&self) -> &'static PageLanguage {
        self.request.language
    }
    /// HTML with the links to this page in the other languages.
    pub(crate) fn language_choice(&self) -> Rc<String> {
        let key = self.request.key.map(|key| format!("&{}", key.to_parameter()));
        let key = self.kept_query.as_ref().map(|query| format!("&{query}")).or(key);
        let key = match self.request.preview_key {
            Some(preview) => Some(format!("{}&preview={preview}", key.unwrap_or_default())),
            None => key,
        };
        let key = match self.request.hold_key() {
            Some(hold) => Some(format!("{}&key={}", key.unwrap_or_default(), hold.to_text())),
            None => key,
        };
        language_links(self.request.language, key.as_deref())
    }
    pub(crate) fn say(&self, id: &str) -> HtmlText {
        self.request.language.say(id)
    }
    pub(crate) fn title_classes(&self, title: &str) -> String {
        super::title_style::title_classes(title)
    }
    pub(crate) fn asset(&self, name: &str) -> &'static str {
        assets::asset_path(name)
    }
    pub(crate) fn brand(&self) -> &'a ShopBrand {
        &self.request.brand
    }
    pub(crate) fn icon(&self) -> &'static str {
        ICON_URL.as_str()
    }
    pub(crate) fn is_preview(&self) -> bool {
        self.request.preview_key.is_some()
    }
    pub(crate) fn is_test(&self) -> bool {
        self.request.is_test && !self.request.is_gate
    }
    pub(crate) fn is_timeless(&self) -> bool {
        self.request.is_timeless
    }
    pub(crate) fn seller_texts(&self) -> &'a SellerTexts {
        self.request.brand.texts(self.request.language)
    }
    /// Complete address of the picture in previews of a link: other sites load it.
    pub(crate) fn share_picture(&self) -> String {
        format!("{}{}", self.request.site, assets::asset_path("share.png"))
    }
    pub(crate) fn link(&self, path: &str) -> String {
        self.request.link(path)
    }
    pub(crate) fn path(&self) -> &str {
        self.request.path
    }
    pub(crate) fn chosen_language(&self) -> Option<&'static str> {
        self.request.chosen_language()
    }
    pub(crate) fn own_link(&self) -> String {
        self.request.own_link()
    }
    /// Address of a form on a reservation's page.
    pub(crate) fn action(&self, action: &str) -> String {
        self.request.link(&format!("{}/{action}", self.request.path))
    }
    pub(crate) fn contact_form(&self) -> Option<ContactForm> {
        self.request.contact_form
    }
    /// Whether the page has fields for name and address.
    pub(crate) fn takes_contact(&self) -> bool {
        self.contact_form().is_some_and(|form| form != ContactForm::NoMail)
    }
    pub(crate) fn requires_address(&self) -> bool {
        self.state.starts_with("held") && self.contact_form() != Some(ContactForm::Given)
    }
    pub(crate) fn draft(&self) -> ContactDraft {
        self.request.draft.cloned().unwrap_or_default()
    }
    /// A text about mails, which differs before and after the sale.
    pub(crate) fn about_contact(&self, id: &'static str) -> HtmlText {
        // Stages of a hold have names such as `held-refused`.
        let state = self.state.split('-').next().unwrap_or_default();
        let language = self.language();
        let prepare = || language.fill(id, [("state", state.into())]);
        let text =
            CONTACT_TEXTS.with(|texts| texts.get([language.tag.as_str(), id, state], prepare));
        HtmlText::clone(&text)
    }
    /// Says which mail comes to the given address, or that none can for now.
    pub(crate) fn announce_mail(&self) -> HtmlText {
        let is_unpaid = ["draw", "queued", "held"].iter().any(|it| self.state.starts_with(it));
        match self.request.mailbox_wait.filter(|_| is_unpaid) {
            Some(wait) => {
                self.language().fill("contact-limited", [("minutes", wait.minutes().into())])
            }
            None => self.about_contact("contact-given"),
        }
    }
    pub(crate) fn is_updating(&self) -> bool {
        self.request.is_updating
    }
    pub(crate) fn is_gate(&self) -> bool {
        self.request.is_gate
    }
    pub(crate) fn can_sign_in(&self) -> bool {
        self.request.can_sign_in()
    }
    pub(crate) fn is_signed_in(&self) -> bool {
        self.request.sign_in == SignInState::Done
    }
    pub(crate) fn without_updates(&self) -> String {
        self.request.link_with("", "updates=off")
    }
    /// Time of the last update, in the venue's zone if the page is about one concert.
    pub(crate) fn updated(&self) -> HtmlText {
        if self.is_timeless() {
            return self.say("updates-on");
        }
        let (now_s, zone) = (self.now.ms() / 1_000, self.request.time_zone);
        let venue = &self.request.venue_zone;
        let is_current =
            |text: &UpdateText| (text.now_s, &text.zones.0, &text.zones.1) == (now_s, zone, venue);
        let zones = || (zone.clone(), venue.clone());
        let prepare = || UpdateText { now_s, zones: zones(), text: self.format_updated() };
        let tag = self.language().tag.as_str();
        UPDATE_TEXTS.with(|texts| texts.get_current(tag, is_current, prepare)).text.clone()
    }
    fn format_updated(&self) -> HtmlText {
        let now = venue_time(self.request.venue_zone.as_ref(), self.request.time_zone, self.now);
        let time = format!("{} {}", now.strftime("%H:%M:%S"), zone_label(&now));
        self.request.language.fill("updated", [("time", (&time).into())])
    }
}

/// The key in a request's address. Redirectors may have encoded the `?` and `=` before it.
pub(crate) fn key_in(uri: &Uri) -> Option<OrderKey> {
    let link = uri.path_and_query()?.as_str();
    let may_have_key =
        (link.starts_with("/r/") || link.starts_with("/tickets/")) && link.contains(['?', '%']);
    may_have_key.then(|| OrderKey::find(&percent_decode_str(link).decode_utf8_lossy()))?
}
