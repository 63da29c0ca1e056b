//! `--tier`: a number of tickets, or seats of the concert's map, with a price.
//!
//! An existing tier keeps its seats. A command line that was written before somebody took seats out
//! of sale must not put them on sale again.

use crate::CommandFailure;
use crate::seat_maps::{seats_in, seats_out_of_sale, short_names, spaces_of};
use anyhow::{Context as _, Result};
use region_api::search_text::fold;
use region_api::title::trim;
use region_api::wire::TierDefinition;
use region_api::{Money, SeatMap, SeatSet, TierName};

const SHAPE: &str = "write a tier as NAME=TOTAL@PRICE, such as A=1000@120.00EUR";
/// In place of a category: the map's wheelchair spaces.
const WHEELCHAIR: &str = "wheelchair";
/// In place of a category: all seats that no other tier has.
const ALL: &str = "all";

/// A tier as it was typed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct TypedTier {
    name: TierName,
    /// A total or categories. Only the map tells which, because categories are often numbers.
    stock: Option<String>,
    price: Money,
}

/// Parses `A=1000@120.00EUR`, `A=Stalls@120.00EUR` or `A@120.00EUR`.
pub(super) fn parse_tier(text: &str) -> Result<TypedTier> {
    let (rest, price) = text.rsplit_once('@').context(SHAPE)?;
    let (name, stock) = rest.split_once('=').unwrap_or((rest, ""));
    let stock = Some(trim(stock).to_owned()).filter(|stock| !stock.is_empty());
    Ok(TypedTier {
        name: TierName::new(name.trim())?,
        stock,
        price: Money::parse_tier_price(price)?,
    })
}

/// The definitions of typed tiers, in their order. `stored` has the concert's tiers in this map.
pub(super) fn resolve_tiers(
    typed: &[TypedTier],
    stored: &[TierDefinition],
    map: Option<&SeatMap>,
) -> Result<Vec<TierDefinition>, CommandFailure> {
    // `all` comes last, wherever it was typed.
    let mut order = Vec::from_iter(typed.iter().enumerate());
    order.sort_by_key(|(_, tier)| tier.stock.as_deref().is_some_and(|it| fold(it) == ALL));

    let (mut known, mut resolved) = (stored.to_vec(), Vec::new());
    for (position, tier) in order {
        let definition = match stored.iter().find(|old| old.tier == tier.name) {
            Some(old) => tier.replace(old, map),
            None => tier.create(&known, map),
        };
        let refuse = |why| CommandFailure::Usage(format!("--tier {}: {why}", tier.name));
        let definition = definition.map_err(refuse)?;
        known.push(definition.clone());
        resolved.push((position, definition));
    }

    if let Some(map) = map.filter(|_| known.iter().all(|tier| tier.seats.is_none())) {
        let why = format!("--seat-map: no tier has seats. {}", choices(map));
        return Err(CommandFailure::Usage(why));
    }
    resolved.sort_by_key(|(position, _)| *position);
    Ok(resolved.into_iter().map(|(_, definition)| definition).collect())
}

impl TypedTier {
    fn with_total(&self, total: u64) -> TierDefinition {
        TierDefinition::new(self.name.clone(), self.price, total)
    }

    fn total(&self) -> Option<u64> {
        self.stock.as_ref()?.parse().ok()
    }

    fn replace(
        &self,
        old: &TierDefinition,
        map: Option<&SeatMap>,
    ) -> Result<TierDefinition, String> {
        let (Some(_), Some(map)) = (&old.seats, map) else {
            let total = self.total().or(self.stock.is_none().then_some(old.total));
            return Ok(self.with_total(total.ok_or(SHAPE)?));
        };
        let is_total = self.total() == Some(old.total);
        if self.stock.as_ref().is_some_and(|it| !is_total && find_seats(it, &[], map).is_none()) {
            return Err(format!(
                "has {} numbered seats, which change with `cargo ops seats move`. To set its \
                 price, write {}@PRICE",
                old.total, self.name
            ));
        }
        Ok(TierDefinition { price: self.price, ..old.clone() })
    }

    fn create(
        &self,
        others: &[TierDefinition],
        map: Option<&SeatMap>,
    ) -> Result<TierDefinition, String> {
        let name = self.name.as_str();
        let Some(map) = map else {
            let why = || format!("{SHAPE}. A category needs --seat-map");
            return self.total().map(|total| self.with_total(total)).ok_or_else(why);
        };

        let stock = self.stock.as_deref().unwrap_or(name);
        let Some(found) = find_seats(stock, others, map) else {
            return match self.total() {
                Some(_) if find_category(name, map).is_some() => Err(format!(
                    "is a category of the map. Write {name}@PRICE to sell its seats, or give \
                     another name to a tier without seats"
                )),
                Some(total) => Ok(self.with_total(total)),
                None => Err(format!("the map has no category {stock:?}. {}", choices(map))),
            };
        };
        if found.seats.is_empty() {
            return Err(format!("no seat is left for {stock:?}. {}", choices(map)));
        }
        for other in others {
            let shared = seats_in([other]).intersection(&found.seats);
            if !shared.is_empty() {
                return Err(format!("tier {} has {}", other.tier, short_names(map, &shared)));
            }
        }
        let NamedSeats { title, seats, wheelchair } = found;
        Ok(TierDefinition { title, wheelchair, ..self.with_total(0) }.with_seats(seats))
    }
}

/// The seats that a typed word stands for.
struct NamedSeats {
    title: String,
    seats: SeatSet,
    wheelchair: bool,
}

/// Categories never include wheelchair spaces and their companion seats.
fn find_seats(stock: &str, others: &[TierDefinition], map: &SeatMap) -> Option<NamedSeats> {
    let spaces = spaces_of(map);
    if fold(stock) == WHEELCHAIR && !spaces.is_empty() {
        let title = "Wheelchair space".to_owned();
        return Some(NamedSeats { title, seats: spaces, wheelchair: true });
    }

    let (title, seats) = match find_category(stock, map) {
        Some(category) => category,
        None if fold(stock) == ALL => (String::new(), seats_out_of_sale(others, map)),
        None => {
            let parts = stock.split('+').map(|name| find_category(trim(name), map));
            let parts = parts.collect::<Option<Vec<_>>>()?;
            (String::new(), parts.iter().fold(SeatSet::EMPTY, |all, (_, it)| all.union(it)))
        }
    };
    let seats = seats.difference(&spaces).difference(&map.companions_of(&spaces));
    Some(NamedSeats { title, seats, wheelchair: false })
}

/// Name and seats of the category with this name, or of the only one that differs from it just in
/// case, accents and spaces. So the tier `rank-1` finds `Rank 1`.
fn find_category(name: &str, map: &SeatMap) -> Option<(String, SeatSet)> {
    let plain = |name: &str| fold(name).replace([' ', '-', '_'], "");
    let all = || map.plan().categories.iter().filter(|it| !it.name.is_empty());
    let similar = Vec::from_iter(all().filter(|it| plain(&it.name) == plain(name)));
    let only = similar.first().copied().filter(|_| similar.len() == 1);
    all().find(|it| it.name == name).or(only).map(|it| (it.name.clone(), it.seats.clone()))
}

/// Lists what may follow the `=`.
fn choices(map: &SeatMap) -> String {
    let named = map.plan().categories.iter().filter(|it| !it.name.is_empty());
    let mut words = Vec::from_iter(named.map(|it| format!("\"{}\"", it.name)));
    words.extend((!spaces_of(map).is_empty()).then(|| WHEELCHAIR.to_owned()));
    words.push(ALL.to_owned());
    format!("Write NAME=CATEGORY@PRICE with one of: {}", words.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<TierDefinition> {
        Ok(resolve_tiers(&[parse_tier(text)?], &[], None)?.remove(0))
    }

    #[test]
    fn a_tier_is_parsed_as_documented() {
        let tier = read("A=1000@120.00EUR").unwrap();
        assert_eq!((tier.tier.as_str(), tier.total, tier.price.amount), ("A", 1000, 12_000));
        assert_eq!(tier.price.currency.as_str(), "EUR");
        for wrong in
            ["A", "A=1", "A=1@EUR", "A=1@5", "=1@0EUR", "A=x@0EUR", "A=1@5euro", "A=-1@0EUR"]
        {
            assert!(read(wrong).is_err(), "{wrong}");
        }
    }
}
