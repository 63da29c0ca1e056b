//! The flags that make a concert a gate, or change one.

use super::dates::usage;
use anyhow::Result;
use region_api::wire::{ConcertDefinition, GateDefinition, TierDefinition};
use region_api::{Currency, InvalidField, Money, TierName};

/// The tier of a gate that is created with `--capacity`.
const VISIT_TIER: &str = "visit";

/// The settings of a gate that an operator has typed.
#[derive(Debug, Clone, Default, clap::Args)]
pub(super) struct GateFlags {
    /// Sell nothing, and admit visitors to the shop at this address. A hold is a visit
    #[arg(long, value_name = "URL")]
    pub(super) gate: Option<String>,
    /// Most visits of a gate that begin in a minute, in all regions together
    #[arg(long, value_name = "N")]
    pub(super) admit_per_min: Option<u32>,
    /// Most visitors of a gate at once. Short for --tier visit=N@0EUR
    #[arg(long, value_name = "N", conflicts_with = "tiers")]
    pub(super) capacity: Option<u64>,
}

impl GateFlags {
    /// Whether any of the flags was typed.
    pub(super) fn are_given(&self) -> bool {
        self.gate.is_some() || self.admit_per_min.is_some() || self.capacity.is_some()
    }

    /// Makes a new definition a gate, if the flags ask for that.
    pub(super) fn create(self, definition: &mut ConcertDefinition) -> Result<()> {
        if !self.are_given() {
            return Ok(());
        }
        let missing = |flag| usage(InvalidField::new(flag, "is needed for a gate"));
        definition.gate = Some(GateDefinition {
            shop_url: self.gate.ok_or_else(|| missing("--gate"))?,
            admit_per_min: self.admit_per_min.ok_or_else(|| missing("--admit-per-min"))?,
        });
        if let Some(total) = self.capacity {
            let price = Money { amount: 0, currency: Currency::new("EUR")? };
            let tier = TierName::new(VISIT_TIER)?;
            definition.tiers = vec![TierDefinition::new(tier, price, total)];
        }
        check(definition)
    }

    /// Sets the typed values of an existing gate and keeps the others.
    pub(super) fn change(self, definition: &mut ConcertDefinition) -> Result<()> {
        let Some(gate) = &mut definition.gate else {
            if !self.are_given() {
                return Ok(());
            }
            let why = "this concert is no gate, and only a new concert can become one";
            return Err(usage(InvalidField::new("--gate, --admit-per-min, --capacity", why)).into());
        };
        if let Some(shop_url) = self.gate {
            gate.shop_url = shop_url;
        }
        gate.admit_per_min = self.admit_per_min.unwrap_or(gate.admit_per_min);
        if let Some((tier, total)) = definition.tiers.first_mut().zip(self.capacity) {
            tier.total = total;
        }
        check(definition)
    }
}

/// The error names the flag to correct.
fn check(definition: &ConcertDefinition) -> Result<()> {
    let Err(error) = definition.check_gate() else { return Ok(()) };
    let flag = match error.field.as_str() {
        "gate.shop_url" => "--gate",
        "gate.admit_per_min" => "--admit-per-min",
        "tiers" => "--tier",
        "tiers[0].price.amount" => "the price in --tier",
        "tiers[0].total" => "--capacity",
        "draw.save_card" => "--save-card",
        "refundable" => "--refundable",
        "hold_ms" => "--hold",
        other => other,
    };
    Err(usage(InvalidField::new(flag, error.message)).into())
}

/// A gate in one line. Buyers' routes do not tell the capacity.
pub(super) fn gate_text(gate: &GateDefinition, capacity: Option<u64>) -> String {
    let at_once = capacity.map(|visitors| format!("{visitors} at once, ")).unwrap_or_default();
    format!("{at_once}{} a minute to {}", gate.admit_per_min, gate.shop_url)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn concert() -> ConcertDefinition {
        let fields = json!({"title": "T", "sale_opens_at": "2031-01-01T00:00:00Z", "tiers": []});
        serde_json::from_value(fields).unwrap()
    }

    fn flags(gate: Option<&str>, admit_per_min: Option<u32>, capacity: Option<u64>) -> GateFlags {
        GateFlags { gate: gate.map(str::to_owned), admit_per_min, capacity }
    }

    const SHOP: Option<&str> = Some("https://shop.example/");

    #[test]
    fn a_change_keeps_the_other_settings() {
        let mut gate = concert();
        flags(SHOP, Some(60), Some(100)).create(&mut gate).unwrap();
        let text =
            |it: &ConcertDefinition| gate_text(it.gate.as_ref().unwrap(), it.gate_capacity());
        flags(None, None, Some(40)).change(&mut gate).unwrap();
        assert_eq!(text(&gate), "40 at once, 60 a minute to https://shop.example/");
        flags(None, Some(5), None).change(&mut gate).unwrap();
        assert_eq!(text(&gate), "40 at once, 5 a minute to https://shop.example/");
    }

    #[test]
    fn an_error_names_the_flag() {
        for (typed, flag) in [
            (flags(None, Some(60), Some(100)), "--gate"),
            (flags(SHOP, None, Some(100)), "--admit-per-min"),
            (flags(SHOP, Some(0), Some(100)), "--admit-per-min"),
            (flags(Some("shop.example"), Some(60), Some(100)), "--gate"),
            (flags(SHOP, Some(60), Some(0)), "--capacity"),
        ] {
            let error = typed.create(&mut concert()).unwrap_err().to_string();
            assert!(error.starts_with(&format!("{flag}: ")), "{error}");
        }
        let error = flags(None, Some(60), None).change(&mut concert()).unwrap_err();
        assert!(error.to_string().contains("no gate"), "{error}");
    }
}
