//! Checks the parameters of a list of concerts, for `GET /v1/concerts` and the pages.

use common::http::Refusal;
use region_api::wire::ConcertState;
use serde::Deserialize;
use store::concerts::concert_list::{ListOrder, ListPlace, ListQuery};

use crate::limits;

/// Parameters of a list of concerts. Others are ignored, because clients add some to bypass caches.
#[derive(Debug, Clone, Default, Deserialize, utoipa::IntoParams)]
#[into_params(parameter_in = Query)]
#[serde(default)]
pub(crate) struct ConcertSearch {
    /// Parts of the title or the venue; case and accents do not matter. Empty: all concerts.
    pub(crate) search: String,
    /// State of the sale.
    pub(crate) state: Option<ConcertState>,
    /// `next` of the previous page. Empty: the first page.
    pub(crate) after: String,
    /// Largest number of concerts.
    pub(crate) limit: Option<usize>,
}

impl ConcertSearch {
    /// The query for the database.
    pub(crate) fn query(&self, order: ListOrder) -> Result<ListQuery, Refusal> {
        let after = match self.after.as_str() {
            "" => ListPlace::default(),
            text => text.parse().map_err(|()| {
                Refusal::invalid("after", "is not the `next` of an earlier answer")
            })?,
        };
        let limit = self.limit.unwrap_or(limits::CONCERTS_LISTED_MAX);
        if !(1..=limits::CONCERTS_LISTED_MAX).contains(&limit) {
            let range = format!("must be from 1 to {}", limits::CONCERTS_LISTED_MAX);
            return Err(Refusal::invalid("limit", range));
        }
        let search = region_api::search_text::fold(&self.search);
        let search = search.chars().take(limits::SEARCH_LENGTH_MAX).collect();
        Ok(ListQuery { order, search, state: self.state, after, limit })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrong_parameters_are_refused() {
        let after = |text: &str| ConcertSearch { after: text.into(), ..ConcertSearch::default() };
        for wrong in [
            after("demo"),
            after("9000000000000000000.demo"),
            ConcertSearch { limit: Some(0), ..ConcertSearch::default() },
            ConcertSearch { limit: Some(100_000), ..ConcertSearch::default() },
        ] {
            assert!(wrong.query(ListOrder::Opening).is_err(), "{wrong:?}");
        }
    }
}
