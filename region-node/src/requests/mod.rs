//! Parts that all requests share: admission, credentials, headers and forwarding.

pub(crate) mod admission;
pub(crate) mod caller;
pub(crate) mod client_address;
pub(crate) mod code_flow;
pub(crate) mod code_sender;
pub(crate) mod credentials;
pub(crate) mod google_wallet;
pub(crate) mod handler_helpers;
pub(crate) mod headers;
pub(crate) mod hold_link;
pub(crate) mod human_check;
pub(crate) mod identity_provider;
pub(crate) mod outside_client;
pub(crate) mod peer_regions;
pub(crate) mod request_admission;
pub(crate) mod signature_keys;
mod token_signatures;
mod turns;
