//! A file that pages load. Its address contains a hash of its content.

use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use http::HeaderValue;
use sha2::{Digest, Sha256};
use std::io::Write as _;
use std::sync::LazyLock;

/// The icon as an address that needs no request. It can stand between double quotes.
pub(crate) static ICON_URL: LazyLock<String> = LazyLock::new(|| {
    let icon = include_str!("../../web/icon.svg").trim().replace('"', "'").replace('#', "%23");
    format!("data:image/svg+xml,{}", icon.replace('<', "%3C").replace('>', "%3E"))
});

/// A file that pages load.
pub(crate) struct PageAsset {
    pub(crate) name: &'static str,
    pub(crate) kind: HeaderValue,
    pub(crate) path: String,
    pub(crate) plain: Bytes,
    /// `None` for pictures that are compressed already.
    pub(crate) compressed: Option<Bytes>,
}

impl PageAsset {
    pub(crate) fn new(name: &'static str, kind: &'static str, content: impl Into<Bytes>) -> Self {
        let plain = content.into();
        let hash = Sha256::digest(&plain);
        let (stem, extension) = name.rsplit_once('.').unwrap_or((name, ""));
        let path = format!(
            "/assets/{stem}.{:02x}{:02x}{:02x}{:02x}.{extension}",
            hash[0], hash[1], hash[2], hash[3]
        );
        let is_compressed = matches!(extension, "png" | "jpg" | "webp");
        let compressed = (!is_compressed).then(|| compress(&plain, Compression::best()));
        Self { name, kind: HeaderValue::from_static(kind), path, plain, compressed }
    }
}

/// Compresses with gzip, which every browser understands.
pub(crate) fn compress(text: &[u8], level: Compression) -> Bytes {
    let mut encoder = GzEncoder::new(Vec::with_capacity(text.len() / 2), level);
    let written = encoder.write_all(text).and_then(|()| encoder.finish());
    written.expect("writing into memory cannot fail").into()
}
