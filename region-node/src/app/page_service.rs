//! Settings of all pages, and the cache of public ones.

use super::find_limits::FindRequestLimits;
use super::shop_brand::ShopBrand;
use crate::config::{Config, ProviderKind, SellerLogo};
use bytes::Bytes;
use common::reloaded::Reloaded;
use http::HeaderValue;
use jiff::tz::TimeZone;
use orders::provider::stripe::CHECKOUT_ORIGIN;
use parking_lot::Mutex;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Instant;

/// Settings of all pages, and the public pages of the last second.
pub struct PageService {
    policy: HeaderValue,
    time_zone: TimeZone,
    brand: Reloaded<ShopBrand>,
    pub(crate) find_limits: FindRequestLimits,
    pub(crate) pages: Mutex<HashMap<PublicPageKey, Arc<PublicPage>>>,
}

/// A public page: its address and the tag of its language.
type PublicPageKey = (String, &'static str);

pub(crate) struct PublicPage {
    pub(crate) rendered_at: Instant,
    pub(crate) etag: HeaderValue,
    pub(crate) plain: Bytes,
    pub(crate) compressed: Bytes,
}

impl PageService {
    /// Reads the settings that pages need.
    pub fn new(config: &Config, logo: Option<SellerLogo>) -> Self {
        Self {
            policy: content_policy(config),
            time_zone: config.public.time_zone.clone(),
            brand: Reloaded::fixed(ShopBrand::new(&config.seller, logo)),
            find_limits: FindRequestLimits::default(),
            pages: Mutex::default(),
        }
    }

    /// The seller's name, logo, colour and links.
    pub(crate) fn brand(&self) -> Arc<ShopBrand> {
        self.brand.load_full()
    }

    pub(super) fn change_brand(&self, brand: ShopBrand) {
        self.brand.replace(brand);
        self.pages.lock().clear();
    }

    /// Content security policy of all pages.
    pub(crate) fn policy(&self) -> HeaderValue {
        self.policy.clone()
    }

    /// Zone of the times on the pages.
    pub(crate) fn time_zone(&self) -> &TimeZone {
        &self.time_zone
    }
}

/// Browsers apply `form-action` also to the redirect that follows a form, so it has to name the
/// payment provider.
fn content_policy(config: &Config) -> HeaderValue {
    let mut provider = match config.payments.provider {
        ProviderKind::None => String::new(),
        ProviderKind::Stripe => CHECKOUT_ORIGIN.to_owned(),
        ProviderKind::Sandbox => config.payments.api_url.origin().ascii_serialization(),
    };
    if let Some(custom) = &config.payments.checkout_origin {
        provider = format!("{provider} {}", custom.origin().ascii_serialization());
    }
    let hosts = config.seller.picture_hosts.iter();
    let pictures: String = hosts.flat_map(|host| [" ", host.origin()]).collect();
    let policy = format!(
        "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self' data:{pictures}; \
         connect-src 'self'; form-action 'self' {provider}; base-uri 'none'; \
         frame-ancestors 'none'"
    );
    HeaderValue::from_str(&policy).expect("an origin is ASCII")
}
