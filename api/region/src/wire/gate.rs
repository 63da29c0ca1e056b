//! The field `gate` of a concert's definition: its bounds, and the addresses to which a gate leads.
//!
//! Invariant: every address that this module returns has the origin of `shop_url`.

use super::ConcertDefinition;
use super::definition_checks::check_range;
use crate::body::InvalidField;
use crate::gate_pass::{PASS_PARAMETER, query_without_pass};
use crate::limits;
use serde::{Deserialize, Serialize};
use url::Url;
use utoipa::ToSchema;

/// A waiting room in front of another shop. The total of the concert's only tier is the number of
/// visitors at once, and a hold is a visit.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct GateDefinition {
    /// The page of the shop at which a visit begins, unless the visitor came from another one.
    pub shop_url: String,
    /// Most visits that begin in a minute, in all regions together.
    #[schema(minimum = 1, maximum = 1000000)]
    pub admit_per_min: u32,
}

impl GateDefinition {
    /// The address of `target` without a pass. `target` may be relative to `shop_url`. One that is
    /// malformed or has another origin gives `shop_url`. `None` if that is no address.
    pub fn shop_page(&self, target: Option<&str>) -> Option<Url> {
        let shop = Url::parse(&self.shop_url).ok()?;
        let target = target.filter(|text| text.len() <= limits::SHOP_URL_MAX_BYTES);
        let target = target.and_then(|text| shop.join(text).ok());
        let is_in_shop = |page: &Url| is_plain_address(page) && page.origin() == shop.origin();

        let mut page = target.filter(is_in_shop).unwrap_or(shop);
        let query = page.query().and_then(query_without_pass);
        page.set_query(query.as_deref());
        Some(page)
    }

    /// [`Self::shop_page`] with a pass.
    pub fn pass_url(&self, target: Option<&str>, pass: &str) -> Option<String> {
        let mut page = self.shop_page(target)?;
        // Not by `query_pairs_mut`, which would encode the tildes of the pass.
        let before = page.query().map(|query| format!("{query}&")).unwrap_or_default();
        page.set_query(Some(&format!("{before}{PASS_PARAMETER}={pass}")));
        Some(page.into())
    }

    fn check(&self) -> Result<(), InvalidField> {
        let most = limits::SHOP_URL_MAX_BYTES;
        if !is_web_address(&self.shop_url) {
            let message = format!(
                "must be an address like https://shop.example/, without user or password, of at \
                 most {most} bytes"
            );
            return Err(InvalidField::new("gate.shop_url", message));
        }
        let most = limits::ADMIT_PER_MIN_MAX.into();
        check_range("gate.admit_per_min", self.admit_per_min.into(), 1, most)
    }
}

/// Whether a text is the address of a page or a picture, without user or password.
pub(super) fn is_web_address(text: &str) -> bool {
    let is_one_word = !text.contains(|c: char| c.is_whitespace() || c.is_control());
    text.len() <= limits::SHOP_URL_MAX_BYTES
        && is_one_word
        && Url::parse(text).is_ok_and(|url| is_plain_address(&url))
}

fn is_plain_address(url: &Url) -> bool {
    matches!(url.scheme(), "http" | "https")
        && url.username().is_empty()
        && url.password().is_none()
}

impl ConcertDefinition {
    /// The number of visitors at once, if the concert is a gate.
    pub fn gate_capacity(&self) -> Option<u64> {
        Some(self.gate.as_ref().and(self.tiers.first())?.total)
    }

    /// Refuses a gate that would sell something, or whose visits could have no pass.
    pub fn check_gate(&self) -> Result<(), InvalidField> {
        let Some(gate) = &self.gate else { return Ok(()) };
        gate.check()?;

        let (field, message) = if self.tiers.len() != 1 {
            ("tiers", "a gate sells nothing: it has one tier, whose total is its capacity")
        } else if self.tiers.iter().any(|tier| tier.price.amount != 0) {
            ("tiers[0].price.amount", "a gate sells nothing: must be 0")
        } else if self.draw.as_ref().is_some_and(|draw| draw.save_card) {
            ("draw.save_card", "a gate sells nothing")
        } else if self.refundable {
            ("refundable", "a gate sells nothing")
        } else if self.gate_capacity() == Some(0) {
            ("tiers[0].total", "must be at least 1 for a gate; pause it to admit nobody")
        } else if self.hold_ms < limits::VISIT_MS_MIN {
            ("hold_ms", "a visit lasts at least 3 minutes")
        } else {
            return Ok(());
        };
        Err(InvalidField::new(field, message))
    }

    /// Refuses a change that would turn visits into tickets, or tickets into visits.
    pub(super) fn check_stays_gate(&self, before: &Self) -> Result<(), InvalidField> {
        match (&before.gate, &self.gate) {
            (None, Some(_)) => Err(InvalidField::new("gate", "can only be set for a new concert")),
            (Some(_), None) => Err(InvalidField::new("gate", "cannot be removed from a gate")),
            _ => Ok(()),
        }
    }

    /// Most tickets in one order. Visitors of a gate come singly, whatever `max_per_order` says.
    pub fn order_limit(&self) -> u16 {
        if self.gate.is_some() { 1 } else { self.max_per_order }
    }
}
