//! The fields and files of a form. Only a session may send large forms and files.
//!
//! A file that is too large is cut, and the form is still read to its end. So the handler has all
//! typed texts, and can show the error at the file's field.

use std::{collections::BTreeMap, sync::Arc};

use arbiter_api::limits::OPERATOR_BODY_MAX_BYTES;
use arbiter_common::body;
use axum::extract::{DefaultBodyLimit, FromRequest, Multipart, Request, multipart::MultipartError};
use bytes::Bytes;
use common::http::Refusal;
use http::{HeaderMap, StatusCode, header::CONTENT_TYPE};
use region_api::Code;
use tokio::time::timeout;

use super::session::{find_session, is_from_own_page};
use crate::{
    context::ConsoleContext,
    limits::{
        CONSOLE_FILE_MAX_BYTES, CONSOLE_FORM_MAX_BYTES, CONSOLE_UPLOAD_MAX_BYTES,
        CONSOLE_UPLOAD_TIMEOUT,
    },
};

/// A form that was sent by a page of the console.
#[derive(Default)]
pub(crate) struct ConsoleForm {
    fields: BTreeMap<String, String>,
    files: BTreeMap<String, UploadedFile>,
}

/// A file in a form.
pub(crate) struct UploadedFile {
    /// Its name on the operator's machine.
    pub(crate) name: String,
    /// Ends one byte after [`CONSOLE_FILE_MAX_BYTES`], so a handler must check the length first.
    pub(crate) bytes: Bytes,
}

impl ConsoleForm {
    /// The text in a field; empty if there is no such field.
    pub(crate) fn text(&self, name: &str) -> &str {
        self.fields.get(name).map(|text| text.trim()).unwrap_or_default()
    }

    #[cfg(test)]
    pub(crate) fn of(fields: &[(&str, &str)]) -> Self {
        let fields = fields.iter().map(|(name, text)| ((*name).to_owned(), (*text).to_owned()));
        Self { fields: fields.collect(), ..Self::default() }
    }

    /// Names of all fields.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.fields.keys().map(String::as_str)
    }

    /// The file in a field, if the operator has chosen one.
    pub(crate) fn file(&self, name: &str) -> Option<&UploadedFile> {
        self.files.get(name)
    }

    async fn read_multipart(mut request: Request) -> Result<Self, Refusal> {
        let refusal = |error: MultipartError| match error.status() {
            StatusCode::PAYLOAD_TOO_LARGE => {
                Refusal::new(Code::TooLarge, "the file is too large: go back and choose another")
            }
            _ => body::cut_off(),
        };
        DefaultBodyLimit::max(CONSOLE_UPLOAD_MAX_BYTES).apply(&mut request);
        let mut parts = Multipart::from_request(request, &()).await.map_err(|_| body::cut_off())?;

        let mut form = Self::default();
        while let Some(mut part) = parts.next_field().await.map_err(refusal)? {
            let field = part.name().unwrap_or_default().to_owned();
            let file_name = part.file_name().map(str::to_owned);
            let mut bytes = Vec::new();
            while let Some(chunk) = part.chunk().await.map_err(refusal)? {
                let kept = chunk.len().min(CONSOLE_FILE_MAX_BYTES + 1 - bytes.len());
                bytes.extend_from_slice(&chunk[..kept]);
            }

            match file_name {
                // Browsers send a field in which no file was chosen without a file name.
                Some(name) if name.is_empty() => {}
                Some(name) => {
                    form.files.insert(field, UploadedFile { name, bytes: bytes.into() });
                }
                None if bytes.len() > CONSOLE_FILE_MAX_BYTES => {
                    return Err(body::too_large(CONSOLE_FILE_MAX_BYTES));
                }
                None => drop(form.fields.insert(field, String::from_utf8_lossy(&bytes).into())),
            }
        }
        Ok(form)
    }
}

impl FromRequest<Arc<ConsoleContext>> for ConsoleForm {
    type Rejection = Refusal;

    async fn from_request(
        request: Request,
        context: &Arc<ConsoleContext>,
    ) -> Result<Self, Refusal> {
        if !is_from_own_page(request.headers(), request.extensions()) {
            let detail = "the form was not sent by a page of this console: open /console again";
            return Err(Refusal::new(Code::Forbidden, detail));
        }
        let session = find_session(context, request.headers(), request.extensions());
        let size_max_bytes = match session {
            Some(_) if has_files(request.headers()) => {
                let form = timeout(CONSOLE_UPLOAD_TIMEOUT, Self::read_multipart(request)).await;
                return form.map_err(|_| body::too_slow())?;
            }
            Some(_) => CONSOLE_FORM_MAX_BYTES,
            None => OPERATOR_BODY_MAX_BYTES,
        };
        let body = body::read(request.into_body(), size_max_bytes).await?;
        let fields = url::form_urlencoded::parse(&body).into_owned().collect();
        Ok(Self { fields, ..Self::default() })
    }
}

fn has_files(headers: &HeaderMap) -> bool {
    headers.get(CONTENT_TYPE).is_some_and(|it| it.as_bytes().starts_with(b"multipart/form-data"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_form_keeps_all_its_texts_also_around_a_file_that_is_too_large() {
        let read = |file: &str, end: &str| {
            let part = "--b\r\nContent-Disposition: form-data; name=";
            let body = format!(
                "{part}\"title\"\r\n\r\nFête\r\n{part}\"hall\"; filename=\"\"\r\n\r\n\r\n\
                 {part}\"picture\"; filename=\"a.png\"\r\n\r\n{file}\r\n\
                 {part}\"venue\"\r\n\r\nDome\r\n{end}"
            );
            let mut request = Request::new(axum::body::Body::from(body));
            let media_type = "multipart/form-data; boundary=b".parse().unwrap();
            request.headers_mut().insert(CONTENT_TYPE, media_type);
            ConsoleForm::read_multipart(request)
        };
        let form = read("PNG", "--b--").await.unwrap();
        let UploadedFile { name, bytes } = form.file("picture").unwrap();
        assert_eq!((form.text("title"), name.as_str(), bytes.len()), ("Fête", "a.png", 3));
        assert!(form.file("hall").is_none());

        assert_eq!(read("PNG", "").await.err().map(|it| it.code()), Some(Code::InvalidRequest));
        let huge = read(&"x".repeat(20 << 20), "--b--").await.unwrap();
        assert_eq!((huge.text("title"), huge.text("venue")), ("Fête", "Dome"));
        let cut = &huge.file("picture").unwrap().bytes;
        assert_eq!(cut.len(), CONSOLE_FILE_MAX_BYTES + 1);
        let refusal = table_files::check_upload(cut).unwrap_err().to_string();
        assert!(refusal.contains("is larger than 16 MiB"), "{refusal}");
    }
}
