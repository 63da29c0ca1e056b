//! Passes, which take one ticket from each of several tiers, and the times at which a tier admits.

use super::{PriceCategory, TierDefinition};
use crate::body::{object, objects};
use crate::names::TierName;
use crate::units::{Money, Timestamp};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A pass as an operator defines it. It is sold like a tier, but has no tickets of its own.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct PassDefinition {
    /// Name in requests; not that of a tier.
    pub tier: TierName,
    /// Title for people; the name by default.
    #[serde(default)]
    pub title: String,
    /// Price of one pass.
    #[serde(deserialize_with = "object")]
    pub price: Money,
    /// The tiers from each of which it takes one ticket. They have no seats, and never change.
    pub takes: Vec<TierName>,
    /// The part of `price` that is a fee, in minor units.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fee: Option<i64>,
    /// Up to 10 other prices, from which buyers choose while they hold tickets.
    #[serde(default, deserialize_with = "objects", skip_serializing_if = "Vec::is_empty")]
    pub prices: Vec<PriceCategory>,
    /// Whether only the box office, and buyers with a code that names it, get this pass.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hidden: bool,
}

impl PassDefinition {
    /// A pass with one price and without a title.
    pub fn new(tier: TierName, price: Money, takes: Vec<TierName>) -> Self {
        Self::from_body(TierDefinition::new(tier, price, 0), takes)
    }

    /// A pass with the name, title, prices and visibility of `body`.
    pub fn from_body(body: TierDefinition, takes: Vec<TierName>) -> Self {
        let TierDefinition { tier, title, price, fee, prices, hidden, .. } = body;
        Self { tier, title, price, takes, fee, prices, hidden }
    }

    /// The fields that it shares with a tier. The total is 0.
    pub fn body(&self) -> TierDefinition {
        TierDefinition {
            title: self.title.clone(),
            fee: self.fee,
            prices: self.prices.clone(),
            hidden: self.hidden,
            ..TierDefinition::new(self.tier.clone(), self.price, 0)
        }
    }

    /// The title, or the name if there is none.
    pub fn title(&self) -> &str {
        if self.title.is_empty() { self.tier.as_str() } else { &self.title }
    }
}

/// A time in which a ticket admits once, such as a day of a festival.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
pub struct AdmissionWindow {
    /// Its first instant.
    pub from: Timestamp,
    /// The first instant after it.
    pub until: Timestamp,
}

impl TierDefinition {
    /// When its tickets admit; `None` if they always do.
    pub fn window(&self) -> Option<AdmissionWindow> {
        Some(AdmissionWindow { from: self.admits_from?, until: self.admits_until? })
    }
}
