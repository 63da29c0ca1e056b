//! The answer to a small form that was refused: the reason, and the form again with its texts.

use axum::response::Response;
use common::http::Refusal;
use http::StatusCode;
use uuid::Uuid;

use crate::{
    contents::layout::{page, result_page},
    sessions::ConsoleForm,
};

#[derive(askama::Template)]
#[template(path = "refused_form.html")]
struct RefusedFormPage {
    is_unknown: bool,
    reason: String,
    /// Label, name and text. A field without a label is hidden.
    fields: Vec<(Option<String>, String, String)>,
}

/// The form is sent to the same address again. `label_of` has the labels of the typed fields.
pub(crate) fn show_again(
    refusal: Refusal,
    form: &ConsoleForm,
    label_of: impl Fn(&str) -> Option<String>,
) -> Response {
    // A refusal is remembered under its id, and so is a success of which nobody has heard.
    let text_of = |name: &str| match name {
        "request_id" if !refusal.has_unknown_side_effects() => Uuid::new_v4().to_string(),
        _ => form.text(name).to_owned(),
    };
    let fields = Vec::from_iter(form.names().map(|it| (label_of(it), it.to_owned(), text_of(it))));
    if fields.iter().all(|(label, ..)| label.is_none()) {
        return result_page(Err(refusal));
    }
    let status = StatusCode::from_u16(refusal.code().status());
    let (is_unknown, reason) = (refusal.has_unknown_side_effects(), refusal.detail().to_owned());
    page(status.unwrap_or(StatusCode::BAD_REQUEST), &RefusedFormPage { is_unknown, reason, fields })
}
