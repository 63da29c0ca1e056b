//! The settings that all our HTTP clients begin with.

use reqwest::{ClientBuilder, redirect::Policy};

/// Has our `User-Agent` and follows no redirects, so that requests go only to configured addresses.
pub fn builder() -> ClientBuilder {
    crate::server::install_crypto_provider();
    ClientBuilder::new().user_agent(crate::http::USER_AGENT).redirect(Policy::none())
}
