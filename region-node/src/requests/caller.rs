//! The region that sent a request, if it came through the peer port.

use http::request::Parts;
use region_api::RegionName;

/// Request extension: the region in the client's certificate.
#[derive(Clone)]
pub(crate) struct CallingRegion(pub(crate) RegionName);

/// The region that sent the request; `None` on the public port.
pub(crate) fn calling_region(parts: &Parts) -> Option<&RegionName> {
    parts.extensions.get().map(|CallingRegion(region)| region)
}

/// Whether another region sent the request. It is then not forwarded again.
pub(crate) fn is_from_peer(parts: &Parts) -> bool {
    calling_region(parts).is_some()
}
