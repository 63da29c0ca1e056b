//! A `.pkpass` file: a ZIP archive with `pass.json`, pictures, their hashes and a signature.
//!
//! Source: <https://developer.apple.com/documentation/walletpasses/pass>

use region_api::Timestamp;
use ring::digest::{SHA1_FOR_LEGACY_USE_ONLY, digest};
use serde_json::{Value, json};
use std::io::{Cursor, Write as _};
use zip::result::ZipResult;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use super::apple_pictures::PassPictures;
use super::apple_signature::{PassCertificate, PassSigner};
use super::pass_content::PassContent;
use super::pass_error::WalletPassError;
use crate::sparse_json::without_blanks;

/// Returns the file. A phone replaces an earlier pass of the same ticket with it.
pub fn write_apple_pass(
    content: &PassContent,
    pictures: PassPictures,
    signer: &PassSigner,
    now: Timestamp,
) -> Result<Vec<u8>, WalletPassError> {
    let mut files = pictures.0;
    let pass = describe_pass(content, &signer.certificate);
    files.push(("pass.json".to_owned(), pass.to_string().into_bytes()));

    let mut manifest = json!({});
    for (name, file) in &files {
        manifest[name.as_str()] = json!(hex::encode(digest(&SHA1_FOR_LEGACY_USE_ONLY, file)));
    }
    let manifest = manifest.to_string().into_bytes();
    files.push(("signature".to_owned(), signer.sign(&manifest, now)?));
    files.push(("manifest.json".to_owned(), manifest));
    Ok(pack(files)?)
}

/// A ticket for one day has no `expirationDate`, because it stays valid if the concert is
/// postponed. One for several days has that date alone: a phone files a pass under "expired" a day
/// after its `relevantDate` (<https://github.com/pretix/pretix-passbook/pull/45>).
fn describe_pass(content: &PassContent, certificate: &PassCertificate) -> Value {
    let (relevant, expires) = match content.has_several_days() {
        true => ("", content.end.as_str()),
        false => (content.start.as_str(), ""),
    };
    let barcode = json!({
        "format": "PKBarcodeFormatQR",
        "message": content.ticket.code,
        "messageEncoding": "iso-8859-1",
        "altText": content.number,
    });
    without_blanks(json!({
        "formatVersion": 1,
        "passTypeIdentifier": certificate.pass_type(),
        "teamIdentifier": certificate.team(),
        "serialNumber": content.ticket.ticket.to_string(),
        "groupingIdentifier": content.concert.concert.as_str(),
        "organizationName": content.shop_name,
        "logoText": content.shop_name,
        "description": format!("{}, {}", content.concert.title, content.number),
        "relevantDate": relevant,
        "expirationDate": expires,
        "backgroundColor": rgb(content.hue.deep()),
        "labelColor": rgb(content.hue.pale()),
        "foregroundColor": rgb(0xff_ff_ff),
        "barcodes": [barcode],
        "eventTicket": describe_fields(content),
    }))
}

fn describe_fields(content: &PassContent) -> Value {
    let field = |id: &str, value: &str| match value {
        "" => Value::Null,
        _ => json!({ "key": id, "label": content.say(id), "value": value }),
    };
    let time = |id: &str, value: &str| {
        let mut time = field(id, value);
        if time.is_object() {
            time["dateStyle"] = json!("PKDateStyleMedium");
            time["timeStyle"] = json!("PKDateStyleShort");
            // Shows the time at the venue, wherever the phone is.
            time["ignoresTimeZone"] = json!(true);
        }
        time
    };
    let (concert, schedule) = (&content.concert, &content.schedule);
    let start = if schedule.is_trip() { "wallet-departure" } else { "wallet-start" };
    let end = if content.has_several_days() { content.end.as_str() } else { "" };

    // A phone cuts long texts on the front, so the back repeats them.
    let lines = [&concert.title, &content.when, &schedule.venue, &schedule.address];
    let lines = lines.into_iter().chain([&content.details]).filter(|line| !line.is_empty());
    let details = Vec::from_iter(lines.map(String::as_str)).join("\n");
    let changes = format!("{}\n{}", content.say("wallet-changes-why"), content.link);
    json!({
        "primaryFields": [{ "key": "title", "value": concert.title }],
        "secondaryFields": [
            time(start, &content.start),
            time("wallet-end", end),
            field("wallet-venue", &schedule.venue),
        ],
        "auxiliaryFields": [
            field("wallet-name", content.ticket.name.as_deref().unwrap_or_default()),
            field("wallet-tier", &content.tier),
            field("wallet-section", &content.section),
            field("wallet-row", &content.row),
            field("wallet-seat", &content.seat),
        ],
        "backFields": [
            field("wallet-details", &details),
            field("wallet-changes", &changes),
        ],
    })
}

fn rgb(colour: u32) -> String {
    let [_, red, green, blue] = colour.to_be_bytes();
    format!("rgb({red}, {green}, {blue})")
}

/// Does not compress, because most bytes are in PNG files.
fn pack(files: Vec<(String, Vec<u8>)>) -> ZipResult<Vec<u8>> {
    let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, file) in files {
        archive.start_file(name, options)?;
        archive.write_all(&file)?;
    }
    Ok(archive.finish()?.into_inner())
}
