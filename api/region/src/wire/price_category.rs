//! Price categories of a tier, and the lines in which an order keeps those that were chosen.
//!
//! A tier is stock, and a category is one of the prices at which that stock is sold. Every amount
//! is final: it contains the fee and the tax, in minor units of the tier's currency.

use super::definition_checks::check_line;
use super::{TierDefinition, VatRate};
use crate::body::{Checked, InvalidField};
use crate::limits;
use crate::units::Money;
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

pub use common_api::names::CategoryName;

/// Name of the category that every tier has: its own price.
pub const FULL_PRICE: &str = "full";

/// Another price for tickets of a tier, such as a child's.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PriceCategory {
    /// Name in requests; not `full`, which is the tier's own price.
    pub name: CategoryName,
    /// Title for people; the name by default.
    #[serde(default)]
    pub title: String,
    /// Price of one ticket, in minor units of the tier's currency.
    pub amount: i64,
    /// The part of `amount` that is a fee. By default the tier's, but at most `amount`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fee: Option<i64>,
    /// What the holder shows at the door, such as "Student card".
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub proof: String,
    /// Whether the order also needs a ticket of a category without this rule: no child alone.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_full_price: bool,
    /// Whether only buyers with a code that names this category can see and choose it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_code: bool,
}

impl PriceCategory {
    /// The title, or the name if there is none.
    pub fn title(&self) -> &str {
        if self.title.is_empty() { self.name.as_str() } else { &self.title }
    }
}

/// The price of one ticket as it was chosen. Ticket number n of an order has its n-th line. Later
/// changes of the concert do not reach it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct OrderLine {
    /// The chosen category; missing for the tier's own price.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub category: Option<CategoryName>,
    /// Title of that category.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub title: Option<String>,
    /// Price in minor units, with fee and tax.
    pub amount: i64,
    /// The part of `amount` that is a fee.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fee: Option<i64>,
    /// What the holder shows at the door.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<String>,
    /// Whether the order needs a ticket without this rule for as long as it has this one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub needs_full_price: bool,
    /// Rate of the tax that `amount` includes. Only orders with a rate get an invoice.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub vat_rate: Option<VatRate>,
    /// Parts of `amount` that went back while the ticket stayed valid, the oldest first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub refunds: Vec<PartRefund>,
}

/// One ticket's part of a refund that voids no ticket.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct PartRefund {
    /// Id of the refund, which the tickets of an order share.
    pub id: uuid::Uuid,
    /// Minor units; 0 for a free ticket.
    pub amount: i64,
    /// When it was decided.
    pub at: crate::Timestamp,
    /// The cancelled tier whose share of a pass it is; missing for an operator's refund.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub day: Option<crate::TierName>,
}

impl OrderLine {
    /// The sum of its `refunds`, minor units.
    pub fn refunded_parts(&self) -> i64 {
        self.refunds.iter().map(|part| part.amount).sum()
    }

    /// The money that a refund of the ticket gives back, minor units.
    pub fn price_left(&self) -> i64 {
        self.amount - self.refunded_parts()
    }

    /// Whether no part is negative, and all together stay within the price.
    pub(crate) fn has_sound_parts(&self) -> bool {
        let take = |left: i64, part: &PartRefund| {
            (0..=left).contains(&part.amount).then(|| left - part.amount)
        };
        self.refunds.iter().try_fold(self.amount, take).is_some()
    }
}

/// The price that was paid for one ticket, in minor units. The tickets of an order without lines
/// share its amount equally.
pub fn price_of_ticket(
    line: Option<&OrderLine>,
    order_amount: i64,
    quantity: impl Into<i64>,
) -> i64 {
    line.map_or_else(|| order_amount / quantity.into().max(1), |line| line.amount)
}

/// Body of `PUT /v1/reservations/{id}/prices`.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PricesRequest {
    /// The name of a price category for each ticket; `full` is the price at which the hold was
    /// made. May be left out with a `code`, to see what the code opens.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub prices: Option<Vec<CategoryName>>,
    /// A discount code. The categories that it opens stay open for this reservation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<String>,
}

/// Hides the code.
impl fmt::Debug for PricesRequest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PricesRequest").field("prices", &self.prices).finish_non_exhaustive()
    }
}

impl Checked for PricesRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let most = usize::from(limits::QUANTITY_MAX);
        match &self.prices {
            Some(prices) if (1..=most).contains(&prices.len()) => Ok(()),
            None if self.code.is_some() => Ok(()),
            _ => Err(InvalidField::new("prices", "must have one name for each ticket")),
        }
    }
}

impl TierDefinition {
    /// Refuses impossible fees and categories. `field` gives the path of one of the tier's fields.
    pub(super) fn check_categories(
        &self,
        field: impl Fn(&str) -> String,
    ) -> Result<(), InvalidField> {
        check_fee(&field("fee"), self.fee, self.price)?;
        let most = limits::CATEGORIES_PER_TIER_MAX;
        if self.prices.len() > most {
            return Err(InvalidField::new(field("prices"), format!("must be at most {most}")));
        }

        for (index, category) in self.prices.iter().enumerate() {
            let field = |name: &str| field(&format!("prices[{index}].{name}"));
            if category.name.as_str().eq_ignore_ascii_case(FULL_PRICE) {
                let message = format!("{FULL_PRICE} is the tier's own price: use another name");
                return Err(InvalidField::new(field("name"), message));
            }
            if self.prices[..index].iter().any(|other| other.name == category.name) {
                let message = format!("{} is defined twice", category.name);
                return Err(InvalidField::new(field("name"), message));
            }
            check_line(&field("title"), &category.title)?;
            check_line(&field("proof"), &category.proof)?;
            let price = Money { amount: category.amount, ..self.price };
            super::prices::check_amount(&field("amount"), price)?;
            check_fee(&field("fee"), category.fee, price)?;
        }
        Ok(())
    }
}

fn check_fee(field: &str, fee: Option<i64>, price: Money) -> Result<(), InvalidField> {
    if fee.is_none_or(|fee| (0..=price.amount).contains(&fee)) {
        return Ok(());
    }
    Err(InvalidField::new(field, format!("is a part of the price, so it must be 0 to {price}")))
}
