//! Style sheet, script and pictures. Their addresses contain a hash of their content, so that
//! browsers keep them for ever.

use axum::extract::State;
use axum::response::{IntoResponse, Response};
use common::http::{NO_STORE, Refusal};
use http::header::{
    ACCEPT_ENCODING, CACHE_CONTROL, CONTENT_ENCODING, CONTENT_SECURITY_POLICY, CONTENT_TYPE, VARY,
};
use http::{HeaderMap, HeaderValue};
use std::sync::{Arc, LazyLock};

use crate::app::AppState;
use crate::app::page_asset::PageAsset;
use crate::app::shop_brand::ShopBrand;
use crate::requests::handler_helpers::PathParam;

/// An SVG file that is opened as a page could run scripts with the cookies of the shop.
const LOGO_POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; \
                           frame-ancestors 'none'; sandbox";

static ASSETS: LazyLock<[PageAsset; 14]> = LazyLock::new(|| {
    const STYLE: &str = "text/css; charset=utf-8";
    const SCRIPT: &str = "text/javascript; charset=utf-8";
    let icon = PageAsset::new("icon.svg", "image/svg+xml", include_str!("../../web/icon.svg"));
    let code_reader = include_bytes!("../../web/code-reader.wasm").as_slice();
    let share_picture = include_bytes!("../../web/share.png").as_slice();
    let seat_style = concat!(
        include_str!("../../../common/web/seat-picker.css"),
        include_str!("../../web/seat-pages.css"),
    );
    [
        PageAsset::new("live.js", SCRIPT, live_script()),
        PageAsset::new("history.js", SCRIPT, include_str!("../../web/history.js")),
        icon,
        PageAsset::new("challenge.js", SCRIPT, include_str!("../../web/challenge.js")),
        PageAsset::new("human-check.js", SCRIPT, include_str!("../../web/human-check.js")),
        PageAsset::new("draw.js", SCRIPT, include_str!("../../web/draw.js")),
        PageAsset::new("gate.js", SCRIPT, include_str!("../../web/gate.js")),
        PageAsset::new("share-link.js", SCRIPT, include_str!("../../web/share-link.js")),
        PageAsset::new("seat-picker.css", STYLE, seat_style),
        PageAsset::new("seat-picker.js", SCRIPT, seat_script()),
        PageAsset::new("door.css", STYLE, include_str!("../../web/door.css")),
        PageAsset::new("door.js", SCRIPT, include_str!("../../web/door.js")),
        PageAsset::new("code-reader.wasm", "application/wasm", code_reader),
        PageAsset::new("share.png", "image/png", share_picture),
    ]
});

fn live_script() -> String {
    join_modules(&[
        include_str!("../../web/clock.js"),
        include_str!("../../web/history.js"),
        include_str!("../../web/steppers.js"),
        include_str!("../../web/join.js"),
        include_str!("../../web/trips.js"),
        include_str!("../../web/prices.js"),
        include_str!("../../web/queue.js"),
        include_str!("../../web/live.js"),
        include_str!("../../web/seat-wish.js"),
    ])
}

fn seat_script() -> String {
    join_modules(&[
        include_str!("../../../common/web/seat-hall.js"),
        include_str!("../../../common/web/seat-camera.js"),
        include_str!("../../../common/web/seat-drawing.js"),
        include_str!("../../../common/web/seat-picker.js"),
    ])
}

/// Modules as one script, so that they take one request. Their top-level names must differ, and no
/// string may contain ` = ` or ` => `.
fn join_modules(modules: &[&str]) -> String {
    let lines = modules.iter().copied().flat_map(str::lines).map(str::trim_start);
    let script: String = lines
        .filter(|line| !["//", "/**", "* ", "*/", "import "].iter().any(|it| line.starts_with(*it)))
        .filter(|line| !line.is_empty())
        .flat_map(|line| {
            let is_closed = line.ends_with([';', '{', ',']) && !line.contains("//");
            let end = if is_closed { "" } else { "\n" };
            without_comments(line.trim_start_matches("export ")).chain([end])
        })
        .collect();
    script.replace(" = ", "=").replace(" => ", "=>")
}

/// The parts of a line outside its comments, such as type casts. No string may contain `/*`.
fn without_comments(line: &str) -> impl Iterator<Item = &str> {
    line.split("/*").map(|part| part.split_once("*/").map_or(part, |(_, code)| code))
}

/// For browsers without icons in SVG. They ask for this address by themselves.
static FAVICON: &[u8] = include_bytes!("../../web/favicon.ico");

/// Address of a file, such as `/assets/live.0123abcd.js`.
pub(super) fn asset_path(name: &str) -> &'static str {
    ASSETS.iter().find(|asset| asset.name == name).map_or("", |asset| &asset.path)
}

/// Whether the browser understands gzip.
pub(crate) fn accepts_gzip(headers: &HeaderMap) -> bool {
    let accepted = headers.get_all(ACCEPT_ENCODING).iter().filter_map(|value| value.to_str().ok());
    accepted
        .flat_map(|value| value.split(','))
        .any(|encoding| encoding.trim().split(';').next() == Some("gzip"))
}

/// `GET /assets/{file}`. While nodes are being replaced, a page of the new version may ask an old
/// node: it gets that node's file, which browsers must not keep.
pub(crate) async fn get_asset(
    State(app): State<Arc<AppState>>,
    PathParam(file): PathParam,
    headers: HeaderMap,
) -> Result<Response, Refusal> {
    respond(&app.pages.brand(), &file, &headers)
}

fn respond(brand: &ShopBrand, file: &str, headers: &HeaderMap) -> Result<Response, Refusal> {
    let same_file = |asset: &&PageAsset| {
        let (stem, extension) = asset.name.rsplit_once('.').unwrap_or((asset.name, ""));
        file.split('.').next() == Some(stem) && file.rsplit('.').next() == Some(extension)
    };
    let mut assets = std::iter::once(&brand.style).chain(ASSETS.iter()).chain(&brand.logo);
    let asset = assets.find(same_file).ok_or_else(|| Refusal::not_found("file"))?;
    let is_current = asset.path.ends_with(file);
    let cache = if is_current { "public, max-age=31536000, immutable" } else { NO_STORE };
    let mut answer = HeaderMap::from_iter([
        (CONTENT_TYPE, asset.kind.clone()),
        (CACHE_CONTROL, HeaderValue::from_static(cache)),
        (VARY, HeaderValue::from_static("accept-encoding")),
    ]);
    if brand.logo.as_ref().is_some_and(|logo| logo.name == asset.name) {
        answer.insert(CONTENT_SECURITY_POLICY, HeaderValue::from_static(LOGO_POLICY));
    }
    match &asset.compressed {
        Some(compressed) if accepts_gzip(headers) => {
            answer.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
            Ok((answer, compressed.clone()).into_response())
        }
        _ => Ok((answer, asset.plain.clone()).into_response()),
    }
}

/// `GET /favicon.ico`
pub(crate) async fn get_favicon() -> Response {
    let headers = [(CONTENT_TYPE, "image/x-icon"), (CACHE_CONTROL, "public, max-age=86400")];
    (headers, FAVICON).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;
    use bytes::Bytes;

    #[test]
    fn browsers_keep_the_current_files_for_ever() {
        let brand = ShopBrand::new(&Default::default(), None);
        let get = |file: &str| respond(&brand, file, &HeaderMap::new());
        for name in ["buyer.css", "live.js", "icon.svg", "share.png"] {
            let path =
                if name == "buyer.css" { brand.style.path.as_str() } else { asset_path(name) };
            let file = path.rsplit('/').next().unwrap().to_owned();
            let answer = get(&file).unwrap();
            assert!(answer.headers()[CACHE_CONTROL].to_str().unwrap().contains("immutable"));
            let (stem, extension) = name.split_once('.').unwrap();
            let other = format!("{stem}.00000000.{extension}");
            let answer = get(&other).unwrap();
            assert_eq!(answer.headers()[CACHE_CONTROL], NO_STORE);
        }
        assert!(["other.css", "seller.css", "logo.png"].iter().all(|file| get(file).is_err()));
    }

    #[test]
    fn a_joined_script_has_only_code() {
        let module = "// a\n\nexport const b = (/** @type {C} */ c) => /** @type {D} */ (c * 2);";
        assert_eq!(join_modules(&[module]), "const b=( c)=> (c * 2);");
    }

    #[test]
    fn all_files_for_buyers_together_are_small() {
        let brand = ShopBrand::new(&Default::default(), None);
        let compressed =
            [&brand.style, &ASSETS[0]].into_iter().filter_map(|asset| asset.compressed.as_ref());
        let bytes: usize = compressed.map(Bytes::len).sum();
        // Half of what a first visit may have.
        assert!(bytes < 15_000, "{bytes}");
    }
}
