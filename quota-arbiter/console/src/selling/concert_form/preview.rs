//! A sketch of the concert's page on a phone, beside the form.

use region_api::Money;

use super::{form::ConcertForm, reader::FormReader};
use crate::contents::layout::{day_text, hour_text};

/// The typed values, as far as they can be read.
pub(super) struct PhonePreview {
    pub(super) poster: String,
    pub(super) title: String,
    pub(super) lines: Vec<String>,
    pub(super) lowest_price: Option<Money>,
}

impl PhonePreview {
    pub(super) fn of(form: &ConcertForm) -> Self {
        let typed = FormReader::new(form).read(false);
        let (zone, mut lines) = (typed.time_zone.as_ref(), Vec::new());
        if let Some(start) = typed.starts_at {
            let doors =
                typed.doors_open_at.map(|at| format!(", doors open {}", hour_text(zone, at)));
            lines.push(day_text(zone, start));
            lines.push(format!("{}{}", hour_text(zone, start), doors.unwrap_or_default()));
        }
        lines.push(typed.venue.clone());

        let prices = typed.listed_products().filter(|it| !it.body.hidden).map(|it| it.body.price);
        Self {
            poster: poster_path(form.values.text("picture")),
            title: if typed.title.is_empty() { "Your concert" } else { &typed.title }.to_owned(),
            lines,
            lowest_price: prices.min_by_key(|price| price.amount).filter(|it| it.amount > 0),
        }
    }
}

/// The address of the picture with this typed id, or of the plain cover.
pub(super) fn poster_path(id: &str) -> String {
    match id.parse::<region_api::PictureId>() {
        Ok(id) => format!("/console/pictures/{id}-small.jpg"),
        Err(_) => "/console/cover.svg".to_owned(),
    }
}
