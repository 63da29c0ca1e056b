//! The field `draw` of a concert's definition: its defaults, its bounds, and when it may change.
//!
//! Invariant: from the opening of the entry, nothing changes that the terms or an entry rely on.

use super::setting::{CONCERT_SETTINGS, ChangePeriod};
use super::{ConcertDefinition, TierDefinition};
use crate::body::InvalidField;
use crate::draw::{self, DrawName};
use crate::keys::KeyId;
use crate::{ConcertName, Timestamp, limits};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A draw as an operator defines it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct DrawDefinition {
    /// Concerts with the same name share one draw. By default the concert's name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<ConcertName>,
    /// From then on, buyers can enter.
    pub entry_opens_at: Timestamp,
    /// Later buyers queue behind the draw. By default 15 s after `sale_opens_at`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entry_closes_at: Option<Timestamp>,
    /// The first round of the beacon from then on decides. By default 2 minutes after the close.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub draw_at: Option<Timestamp>,
    /// How long reserves wait for winners who get no tickets although all regions answer: 1 s to a
    /// day, by default 2 minutes.
    #[serde(default = "default_wait_ms")]
    #[schema(minimum = 1000, maximum = 86400000)]
    pub wait_ms: u64,
    /// The unit that gets one number; by default the user.
    #[serde(default)]
    pub per: DrawPer,
    /// Whether an entry needs a saved card, which is charged if it wins.
    #[serde(default)]
    pub save_card: bool,
}

/// The unit that gets one number in a draw.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DrawPer {
    /// A guest or an account.
    #[default]
    User,
    /// An identity document.
    Identity,
    /// A saved card.
    Card,
    /// A personal code.
    Code,
}

/// The definition of a draw with all its defaults.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DrawSettings {
    /// Name in URLs.
    pub name: ConcertName,
    /// From then on, buyers can enter.
    pub entry_opens_at: Timestamp,
    /// Later buyers queue behind the draw.
    pub entry_closes_at: Timestamp,
    /// The first round of the beacon from then on decides.
    pub draw_at: Timestamp,
    /// How long reserves wait for winners who get no tickets although all regions answer.
    pub wait_ms: u64,
    /// The unit that gets one number.
    pub per: DrawPer,
    /// Whether an entry needs a saved card, which is charged if it wins.
    pub save_card: bool,
}

/// A concert with the data on which the rules for a shared draw rely.
#[derive(Debug, Clone, Copy)]
pub struct DrawMember<'a> {
    /// Its name.
    pub concert: &'a ConcertName,
    /// Its definition.
    pub definition: &'a ConcertDefinition,
    /// Number of the keys that hash its buyers.
    pub hash_key: KeyId,
}

fn default_wait_ms() -> u64 {
    limits::DRAW_WAIT_MS_DEFAULT
}

impl DrawDefinition {
    /// A draw with all defaults.
    pub fn opening_at(entry_opens_at: Timestamp) -> Self {
        let (wait_ms, per) = (default_wait_ms(), DrawPer::default());
        let (name, entry_closes_at, draw_at) = (None, None, None);
        Self { name, entry_opens_at, entry_closes_at, draw_at, wait_ms, per, save_card: false }
    }

    fn closes_at(&self, sale_opens_at: Timestamp) -> Timestamp {
        self.entry_closes_at.unwrap_or(sale_opens_at.plus_ms(limits::DRAW_CLOSE_MS_DEFAULT))
    }

    pub(super) fn drawn_at(&self, sale_opens_at: Timestamp) -> Timestamp {
        self.draw_at.unwrap_or(self.closes_at(sale_opens_at).plus_ms(limits::DRAW_SEAL_MS_DEFAULT))
    }
}

impl DrawSettings {
    /// The round of the beacon that decides.
    pub fn round(&self) -> u64 {
        draw::round_at(self.draw_at)
    }

    /// Whether a join at this time is an entry.
    pub fn takes_entries(&self, at: Timestamp) -> bool {
        (self.entry_opens_at..self.entry_closes_at).contains(&at)
    }
}

impl ConcertDefinition {
    /// The name of the draw of the concert with this name.
    pub fn draw_name<'a>(&'a self, concert: &'a ConcertName) -> Option<&'a DrawName> {
        Some(self.draw.as_ref()?.name.as_ref().unwrap_or(concert))
    }

    /// The draw of the concert with this name.
    pub fn draw_settings(&self, concert: &ConcertName) -> Option<DrawSettings> {
        let draw = self.draw.as_ref()?;
        Some(DrawSettings {
            name: self.draw_name(concert)?.clone(),
            entry_opens_at: draw.entry_opens_at,
            entry_closes_at: draw.closes_at(self.sale_opens_at),
            draw_at: draw.drawn_at(self.sale_opens_at),
            wait_ms: draw.wait_ms,
            per: draw.per,
            save_card: draw.save_card,
        })
    }

    /// Refuses a draw that cannot take place.
    pub fn check_draw(&self) -> Result<(), InvalidField> {
        let Some(draw) = &self.draw else { return Ok(()) };
        let (least, most) = (limits::DRAW_WAIT_MS_MIN, limits::DRAW_WAIT_MS_MAX);
        super::definition_checks::check_range("draw.wait_ms", draw.wait_ms, least, most)?;

        let (closes_at, draw_at) =
            (draw.closes_at(self.sale_opens_at), draw.drawn_at(self.sale_opens_at));
        let ends_early = |ends_at| ends_at < draw_at.plus_ms(2 * draw.wait_ms);
        let is_free = self.tiers.iter().all(|tier| tier.price.amount == 0);
        let (field, message) = if closes_at <= draw.entry_opens_at {
            ("draw.entry_opens_at", "must be before the entry closes")
        } else if draw.entry_opens_at > self.sale_opens_at {
            ("draw.entry_opens_at", "must not be after sale_opens_at")
        } else if draw_at <= closes_at {
            ("draw.draw_at", "must be after the entry closes")
        } else if draw_at < self.sale_opens_at {
            ("draw.draw_at", "must not be before sale_opens_at")
        } else if self.sale_ends_at().is_some_and(ends_early) {
            ("draw.draw_at", "the sale must stay open from then on for twice wait_ms")
        } else if draw.per == DrawPer::Card && !draw.save_card {
            ("draw.per", "card needs save_card")
        } else if draw.per == DrawPer::Identity && self.max_per_identity.is_none() {
            ("draw.per", "identity needs max_per_identity")
        } else if draw.save_card && is_free {
            ("draw.save_card", "needs a tier with a price")
        } else {
            return Ok(());
        };
        Err(InvalidField::new(field, message))
    }

    /// Refuses a new or changed definition that comes too late for its draw. `is_done`: all regions
    /// have finished the draw of `before`.
    pub fn check_draw_change(
        &self,
        concert: &ConcertName,
        before: Option<&Self>,
        now: Timestamp,
        is_done: bool,
    ) -> Result<(), InvalidField> {
        let (new, old) =
            (self.draw_settings(concert), before.and_then(|it| it.draw_settings(concert)));
        let has_opened = old.as_ref().is_some_and(|old| old.entry_opens_at <= now);
        if new != old {
            let message = if has_opened {
                "cannot change once its entry has opened"
            } else if before.is_some_and(|before| before.sale_opens_at <= now) {
                "a concert whose sale has opened cannot get a draw"
            } else if new.is_some_and(|new| new.entry_closes_at <= now) {
                "its entry would close in the past"
            } else {
                return Ok(());
            };
            return Err(InvalidField::new("draw", message));
        }

        let frozen = before.filter(|_| has_opened && !is_done);
        match frozen.and_then(|before| self.changed_draw_condition(before)) {
            Some(field) => Err(InvalidField::new(
                field,
                "cannot change from the opening of the entry until all regions have ended the draw",
            )),
            None => Ok(()),
        }
    }

    /// Whether buyers can win the tickets of a tier. A hidden one without a code is left to staff.
    pub fn is_drawn(&self, tier: &TierDefinition) -> bool {
        let has_code = self.tiers_with_codes().any(|name| *name == tier.tier);
        self.draw.is_some() && (!tier.hidden || has_code)
    }

    /// Refuses a change that brings a tier with issued tickets into a draw, which would give out
    /// its whole total. `has_sales` gets the number of a tier.
    pub fn check_drawn_tiers(
        &self,
        concert: &ConcertName,
        before: &Self,
        now: Timestamp,
        has_sales: impl Fn(usize) -> bool,
    ) -> Result<(), InvalidField> {
        if self.draw_settings(concert).is_none_or(|draw| draw.entry_closes_at <= now) {
            return Ok(());
        }
        for (number, (new, old)) in self.tiers.iter().zip(&before.tiers).enumerate() {
            if self.is_drawn(new) && !before.is_drawn(old) && has_sales(number) {
                let message = format!(
                    "would give out all tickets of {}, but some are issued; refund them, or keep \
                     the tier hidden and without a code",
                    new.tier
                );
                return Err(InvalidField::new("draw", message));
            }
        }
        Ok(())
    }

    /// The first changed field among those that entrants rely on.
    fn changed_draw_condition(&self, before: &Self) -> Option<&'static str> {
        let tiers = |of: &Self| -> Vec<_> {
            let terms = of.tiers.iter().map(|tier| {
                let prices = tier.prices.iter().map(|it| (it.name.clone(), it.amount));
                let stock = (tier.total, tier.seats.clone());
                (tier.tier.clone(), tier.price, stock, tier.hidden, Vec::from_iter(prices))
            });
            terms.collect()
        };
        let conditions =
            CONCERT_SETTINGS.iter().filter(|it| it.changes == ChangePeriod::OutsideDraw);
        std::iter::once(("tiers", tiers(self) != tiers(before)))
            .chain(conditions.map(|it| (it.name, it.differs(self, before))))
            .chain([("waitlist_factor", self.waitlist_factor != before.waitlist_factor)])
            .find_map(|(field, has_changed)| has_changed.then_some(field))
    }
}

impl DrawMember<'_> {
    /// Refuses a concert that cannot share its draw with the `others` in it. `is_new`: the concert
    /// was not in this draw before.
    pub fn check_shares_draw(
        &self,
        others: &[DrawMember<'_>],
        is_new: bool,
        now: Timestamp,
    ) -> Result<(), InvalidField> {
        let Some(own) = self.definition.draw_settings(self.concert) else { return Ok(()) };
        let refuse = |message: String| Err(InvalidField::new("draw.name", message));
        if others.len() >= limits::DRAW_CONCERTS_MAX {
            return refuse(format!("a draw has at most {} concerts", limits::DRAW_CONCERTS_MAX));
        }

        for other in others {
            let Some(theirs) = other.definition.draw_settings(other.concert) else { continue };
            let problem = if is_new && theirs.entry_opens_at <= now {
                "its entry has opened, so no concert can be added; choose another name"
            } else if own != theirs {
                "they need the same times, wait_ms, per and save_card"
            } else if own.per == DrawPer::Identity {
                "per cannot be identity, because each concert hashes documents differently"
            } else if own.per == DrawPer::Code {
                "per cannot be code, because each concert has its own codes"
            } else if self.hash_key != other.hash_key {
                "they hash buyers with different keys; choose another name"
            } else {
                continue;
            };
            return refuse(format!("the draw is shared with {}: {problem}", other.concert));
        }
        Ok(())
    }
}
