//! Large documents that never change, such as the public file of a draw.
//!
//! Each one is loaded once and shared by all its downloads. It stays in memory until no download
//! uses it, so slow clients cannot cause a second copy.

use axum::body::Body;
use bytes::Bytes;
use common::http::Refusal;
use futures::FutureExt as _;
use futures::future::{BoxFuture, Shared};
use parking_lot::Mutex;
use std::collections::HashMap;
use std::convert::Infallible;
use std::sync::Arc;
use tokio::sync::Semaphore;

use crate::limits;

/// The content, or the cause of a failure.
type LoadResult = Result<Bytes, String>;
type SharedLoad = Shared<BoxFuture<'static, LoadResult>>;

/// Whether limits apply to a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum DocumentReader {
    /// Anybody.
    Public,
    /// Another region or an operator, who are never refused.
    Trusted,
}

struct CachedDocument {
    estimated_bytes: u64,
    load: SharedLoad,
}

impl CachedDocument {
    fn is_unused(&self) -> bool {
        self.load.peek().is_some_and(|loaded| loaded.as_ref().map_or(true, Bytes::is_unique))
    }
}

/// The documents in memory, by their `ETag`.
#[derive(Clone)]
pub(crate) struct LargeDocuments {
    cached: Arc<Mutex<HashMap<String, CachedDocument>>>,
    long_downloads: Arc<Semaphore>,
}

impl Default for LargeDocuments {
    fn default() -> Self {
        let long_downloads = Arc::new(Semaphore::new(limits::LONG_DOWNLOADS_MAX));
        Self { cached: Arc::default(), long_downloads }
    }
}

impl LargeDocuments {
    /// The document with this tag. Runs `load` unless it is in memory or being loaded.
    pub(crate) async fn get(
        &self,
        tag: &str,
        estimated_bytes: u64,
        reader: DocumentReader,
        load: BoxFuture<'static, LoadResult>,
    ) -> Result<Bytes, Refusal> {
        let load = {
            let mut cached = self.cached.lock();
            match cached.get(tag) {
                Some(document) => document.load.clone(),
                None => {
                    if !make_room(&mut cached, estimated_bytes) && reader == DocumentReader::Public
                    {
                        return Err(Refusal::overloaded("too many large files are being sent"));
                    }
                    let document = CachedDocument { estimated_bytes, load: load.shared() };
                    let load = document.load.clone();
                    cached.insert(tag.to_owned(), document);
                    tokio::spawn(self.clone().load_and_expire(tag.to_owned(), load.clone()));
                    load
                }
            }
        };
        load.await.map_err(|cause| Refusal::unavailable("the file cannot be read now", cause))
    }

    /// Completes a load even if its clients leave, and frees the memory when it is unused.
    async fn load_and_expire(self, tag: String, load: SharedLoad) {
        let has_failed = load.await.is_err();
        loop {
            if !has_failed {
                tokio::time::sleep(limits::LARGE_DOCUMENT_LIFE).await;
            }
            let mut cached = self.cached.lock();
            if cached.get(&tag).is_none_or(CachedDocument::is_unused) {
                cached.remove(&tag);
                return;
            }
            if has_failed {
                return;
            }
        }
    }

    /// The body of a download. The server ends a connection that takes longer than its idle timeout
    /// for a body in one piece, but lets a stream take its time. So public streams are limited.
    pub(crate) fn body(&self, document: Bytes, reader: DocumentReader) -> Body {
        let permit = match reader {
            _ if document.len() <= limits::DOWNLOAD_CHUNK_BYTES => return document.into(),
            DocumentReader::Trusted => None,
            DocumentReader::Public => match self.long_downloads.clone().try_acquire_owned() {
                Ok(permit) => Some(permit),
                Err(_) => return document.into(),
            },
        };
        let chunks = futures::stream::unfold((document, permit), |(mut rest, permit)| async move {
            let chunk = rest.split_to(rest.len().min(limits::DOWNLOAD_CHUNK_BYTES));
            (!chunk.is_empty()).then_some((Ok::<_, Infallible>(chunk), (rest, permit)))
        });
        Body::from_stream(chunks)
    }
}

/// Drops unused documents if a new one needs their memory. Returns whether it fits. A single
/// document always does.
fn make_room(cached: &mut HashMap<String, CachedDocument>, needed_bytes: u64) -> bool {
    let fits = |cached: &HashMap<String, CachedDocument>| {
        let used_bytes: u64 = cached.values().map(|document| document.estimated_bytes).sum();
        cached.is_empty() || used_bytes + needed_bytes <= limits::LARGE_DOCUMENTS_MAX_BYTES
    };
    if !fits(cached) {
        cached.retain(|_, document| !document.is_unused());
    }
    fits(cached)
}

#[cfg(test)]
mod tests {
    use super::DocumentReader::{Public, Trusted};
    use super::*;
    use axum::body::HttpBody as _;

    const HUGE: u64 = limits::LARGE_DOCUMENTS_MAX_BYTES;

    fn text(text: &str) -> BoxFuture<'static, LoadResult> {
        std::future::ready(Ok(Bytes::from(text.to_owned()))).boxed()
    }

    #[tokio::test]
    async fn a_document_in_use_is_shared_and_only_trusted_readers_exceed_the_memory() {
        let documents = LargeDocuments::default();
        let first = documents.get("a", HUGE, Public, text("first")).await.unwrap();
        let again = documents.get("a", HUGE, Public, text("loaded twice")).await.unwrap();
        assert_eq!(first.as_ptr(), again.as_ptr());
        assert!(documents.get("b", 1, Public, text("b")).await.is_err());
        assert_eq!(documents.get("c", 1, Trusted, text("c")).await.unwrap(), "c");

        drop((first, again));
        assert_eq!(documents.get("b", 1, Public, text("b")).await.unwrap(), "b");
    }

    #[tokio::test]
    async fn a_failed_load_is_repeated() {
        let documents = LargeDocuments::default();
        let failure = std::future::ready(Err("no database".to_owned())).boxed();
        assert!(documents.get("a", 1, Public, failure).await.is_err());
        tokio::task::yield_now().await;
        assert_eq!(documents.get("a", 1, Public, text("a")).await.unwrap(), "a");
    }

    #[tokio::test]
    async fn other_regions_get_a_stream_however_many_downloads_are_running() {
        let documents = LargeDocuments::default();
        let document = Bytes::from(vec![7; 2 * limits::DOWNLOAD_CHUNK_BYTES + 1]);
        let download = |reader| documents.body(document.clone(), reader);
        let is_stream = |body: &Body| body.size_hint().exact().is_none();

        let running: Vec<_> = (0..limits::LONG_DOWNLOADS_MAX).map(|_| download(Public)).collect();
        assert!(running.iter().all(is_stream) && !is_stream(&download(Public)));
        let body = download(Trusted);
        assert!(is_stream(&body));
        assert_eq!(axum::body::to_bytes(body, usize::MAX).await.unwrap(), document);
    }
}
