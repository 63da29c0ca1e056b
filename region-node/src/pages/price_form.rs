//! The fields for prices, which a hold's page sends with each of its buttons.

use common::http::Refusal;
use documents::texts::HtmlText;
use region_api::wire::CategoryName;

/// The content of the fields.
#[derive(Default)]
pub(crate) struct PriceForm {
    /// A category for each ticket; empty if the page had no choice.
    pub(crate) names: Vec<CategoryName>,
    /// A discount code, or nothing. No page repeats it.
    pub(crate) code: String,
    /// The total that the page showed, minor units.
    pub(crate) shown_amount: Option<i64>,
}

impl PriceForm {
    pub(crate) fn read(body: &[u8]) -> Result<Self, Refusal> {
        let mut form = Self::default();
        for (field, value) in url::form_urlencoded::parse(body) {
            match &*field {
                "price" => {
                    let name = CategoryName::new(&value);
                    form.names.push(name.map_err(|error| Refusal::invalid("price", error))?);
                }
                "code" => value.trim().clone_into(&mut form.code),
                "amount" => {
                    let amount = value.parse::<i64>();
                    form.shown_amount = Some(amount.map_err(|it| Refusal::invalid("amount", it))?);
                }
                _ => {}
            }
        }
        Ok(form)
    }
}

/// The answer to these fields. As an extension of a request, it appears on the page.
#[derive(Clone, Default)]
pub(crate) struct PriceNotice {
    /// Why the choice was not stored.
    pub(crate) problem: Option<HtmlText>,
    /// That choice, for the buyer to correct.
    pub(crate) refused: Vec<CategoryName>,
    /// Why the code opened nothing.
    pub(crate) code_problem: Option<HtmlText>,
    /// What has changed.
    pub(crate) news: Option<HtmlText>,
}

impl PriceNotice {
    pub(crate) fn has_problem(&self) -> bool {
        self.problem.is_some() || self.code_problem.is_some()
    }
}
