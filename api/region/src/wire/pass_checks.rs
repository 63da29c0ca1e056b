//! The rules for passes and windows, and the changes of passes that an existing concert allows.
//!
//! The position of a pass gives its number in ids and databases, and a refund frees the tiers that
//! its sale took. So passes are only appended, and keep their tiers.

use super::{ConcertDefinition, PassDefinition};
use crate::body::InvalidField;
use crate::limits::PASSES_PER_CONCERT_MAX;
use std::collections::BTreeMap;

impl ConcertDefinition {
    /// The same concert without tiers, passes and trips.
    #[must_use]
    pub fn without_products(&self) -> Self {
        Self {
            tiers: Vec::new(),
            passes: Vec::new(),
            stops: Vec::new(),
            stop_times: Vec::new(),
            classes: Vec::new(),
            trip_prices: BTreeMap::new(),
            ..self.clone()
        }
    }

    pub(super) fn check_windows(&self) -> Result<(), InvalidField> {
        for (index, tier) in self.tiers.iter().enumerate() {
            let (name, message) = match (tier.admits_from, tier.admits_until) {
                (None, None) => continue,
                _ if self.gate.is_some() => ("admits_from", "a gate sells nothing"),
                (None, Some(_)) => ("admits_from", "is missing: a window needs a start"),
                (Some(_), None) => ("admits_until", "is missing: a window needs an end"),
                (Some(from), Some(until)) if from < until => continue,
                (Some(_), Some(_)) => ("admits_until", "must be after the start of the window"),
            };
            return Err(InvalidField::new(format!("tiers[{index}].{name}"), message));
        }
        Ok(())
    }

    pub(super) fn check_passes(&self) -> Result<(), InvalidField> {
        let refuse = |message: &str| Err(InvalidField::new("passes", message));
        if self.passes.is_empty() {
            return Ok(());
        } else if self.passes.len() > PASSES_PER_CONCERT_MAX {
            return refuse(&format!("must be at most {PASSES_PER_CONCERT_MAX}"));
        } else if self.gate.is_some() {
            return refuse("a gate sells nothing");
        } else if self.draw.is_some() {
            return refuse("cannot be in a draw: make each a tier with tickets of its own");
        }

        for (index, pass) in self.passes.iter().enumerate() {
            let field = |name: &str| format!("passes[{index}].{name}");
            let is_taken = self.tiers.iter().any(|tier| tier.tier == pass.tier)
                || self.passes[..index].iter().any(|other| other.tier == pass.tier)
                || self.train().trip(pass.tier.as_str()).is_some();
            if is_taken {
                let message = format!("{} is defined twice", pass.tier);
                return Err(InvalidField::new(field("tier"), message));
            }
            pass.body().check_title_and_prices(field)?;
            self.check_takes(pass).map_err(|message| InvalidField::new(field("takes"), message))?;
        }
        Ok(())
    }

    fn check_takes(&self, pass: &PassDefinition) -> Result<(), String> {
        if pass.takes.is_empty() {
            return Err("must name the tiers from which the pass takes a ticket".to_owned());
        }
        for (index, name) in pass.takes.iter().enumerate() {
            let fault = match self.tiers.iter().find(|tier| tier.tier == *name) {
                _ if pass.takes[..index].contains(name) => "is named twice",
                Some(tier) if tier.seats.is_none() => continue,
                Some(_) => "has numbered seats, which a pass cannot take",
                None if self.product_number(name.as_str()).is_some() => {
                    "is a pass itself: name its tiers instead"
                }
                None => "is no tier",
            };
            return Err(format!("{name} {fault}"));
        }
        Ok(())
    }

    /// Requires that the tiers of `before` keep their positions.
    pub(super) fn check_passes_stay(&self, before: &Self) -> Result<(), InvalidField> {
        for (index, old) in before.passes.iter().enumerate() {
            let Some(new) = self.passes.get(index) else {
                let message = format!("{} may not be removed; hide it to end its sale", old.tier);
                return Err(InvalidField::new("passes", message));
            };
            let (name, kept) = if new.tier != old.tier {
                ("tier", format!("{}: passes keep their order, append new ones", old.tier))
            } else if self.tiers_taken_by(new) != before.tiers_taken_by(old) {
                let names = Vec::from_iter(old.takes.iter().map(|name| name.as_str()));
                ("takes", format!("{}: add another pass for other tiers", names.join("+")))
            } else if new.price.currency != old.price.currency {
                ("price.currency", old.price.currency.to_string())
            } else {
                continue;
            };
            let field = format!("passes[{index}].{name}");
            return Err(InvalidField::new(field, format!("must stay {kept}")));
        }
        Ok(())
    }
}
