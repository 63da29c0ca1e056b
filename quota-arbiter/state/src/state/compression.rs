//! Large snapshots are compressed. Each arbiter keeps its latest one in memory and on disk, and
//! sends it to a new member in one request.

use std::{
    borrow::Cow,
    io::{self, BufWriter, Read as _},
};

use flate2::{Compression, bufread::GzDecoder, write::GzEncoder};
use serde::Serialize;

/// The first bytes of gzip data. No JSON text begins with them.
const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// A value as compressed JSON. The JSON is never in memory as a whole.
pub(super) fn compress(value: &impl Serialize) -> io::Result<Vec<u8>> {
    let mut writer = BufWriter::new(GzEncoder::new(Vec::new(), Compression::fast()));
    serde_json::to_writer(&mut writer, value)?;
    writer.into_inner()?.finish()
}

/// The JSON of a snapshot, whether or not it is compressed.
///
/// # Errors
/// If the compressed data is damaged.
pub fn snapshot_json(snapshot: &[u8]) -> Result<Cow<'_, [u8]>, serde_json::Error> {
    if !snapshot.starts_with(&GZIP_MAGIC) {
        return Ok(Cow::Borrowed(snapshot));
    }
    let mut json = Vec::new();
    GzDecoder::new(snapshot).read_to_end(&mut json).map_err(serde_json::Error::io)?;
    Ok(Cow::Owned(json))
}
