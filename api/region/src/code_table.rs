//! The codes of a concert, prepared for checking what buyers type.

use crate::names::{IdentityHash, TierName};
use crate::wire::personal_code::{SeriesKey, TypedCode};
use crate::wire::{AccessCode, CategoryName, CodeNumbers, CodeSeries};
use sha2::{Digest, Sha256};
use subtle::{ConditionallySelectable, ConstantTimeEq};

/// What a code opens. The default opens nothing.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CodeAccess {
    /// Whether it admits to the presale.
    pub presale: bool,
    /// Hidden tiers.
    pub tiers: Vec<TierName>,
    /// Price categories with `needs_code`.
    pub prices: Vec<CategoryName>,
    /// The tier that counts the tickets of a shared code with a limit.
    pub counted_in: Option<TierName>,
}

impl CodeAccess {
    /// Its price categories as a region keeps them for a hold: `CATEGORY`, or `CATEGORY@TIER` if
    /// only a hold that counts in the tier of a limit gets it.
    pub fn discounts(&self) -> impl Iterator<Item = String> + use<'_> {
        self.prices.iter().map(|name| match &self.counted_in {
            Some(limit) => format!("{name}@{limit}"),
            None => name.to_string(),
        })
    }
}

/// A code of one of a concert's series.
#[derive(Debug, Clone, Copy)]
pub struct PersonalCode<'a> {
    /// Name of the series.
    pub series: &'a str,
    /// Its number there.
    pub number: u32,
    /// The identity under which its tickets are counted.
    pub identity: IdentityHash,
    /// What it opens, unless it is revoked.
    pub access: &'a CodeAccess,
    /// Whether the seller has revoked it.
    pub is_revoked: bool,
}

struct PreparedSeries {
    name: String,
    key: SeriesKey,
    access: CodeAccess,
    revoked: CodeNumbers,
}

impl PreparedSeries {
    fn new(series: &CodeSeries) -> Self {
        let (presale, tiers) = (series.presale, series.tiers.clone());
        Self {
            name: series.name.clone(),
            key: SeriesKey::new(series),
            access: CodeAccess { presale, tiers, ..CodeAccess::default() },
            revoked: series.revoked.clone(),
        }
    }

    fn describe(&self, number: u32, identity: IdentityHash) -> PersonalCode<'_> {
        let is_revoked = self.revoked.contains(number);
        PersonalCode { series: &self.name, number, identity, access: &self.access, is_revoked }
    }
}

/// A concert's shared and personal codes.
#[derive(Default)]
pub struct CodeTable {
    /// The digests of the folded codes, each with what it opens.
    shared: Vec<([u8; 32], CodeAccess)>,
    series: Vec<PreparedSeries>,
    any_unlimited: CodeAccess,
}

impl CodeTable {
    /// Folds the codes of a definition.
    pub fn new(codes: &[AccessCode]) -> Self {
        let row = |AccessCode { code, presale, tiers, prices, limit, counted_in }: &AccessCode| {
            let (tiers, prices) = (tiers.clone(), prices.clone());
            let counted_in = limit.and(counted_in.clone());
            (digest(code), CodeAccess { presale: *presale, tiers, prices, counted_in })
        };
        let unlimited = || codes.iter().filter(|code| code.limit.is_none());
        let any_unlimited = CodeAccess {
            presale: unlimited().any(|code| code.presale),
            tiers: unlimited().flat_map(|code| code.tiers.clone()).collect(),
            ..CodeAccess::default()
        };
        Self { shared: codes.iter().map(row).collect(), series: Vec::new(), any_unlimited }
    }

    /// The tickets that any shared code without a limit opens, for a buyer whose code is unknown.
    pub fn any_unlimited(&self) -> &CodeAccess {
        &self.any_unlimited
    }

    /// The same table with the personal codes of a definition.
    #[must_use]
    pub fn with_series(self, series: &[CodeSeries]) -> Self {
        Self { series: series.iter().map(PreparedSeries::new).collect(), ..self }
    }

    /// The personal code that was typed.
    pub fn find_personal(&self, typed: &str) -> Option<PersonalCode<'_>> {
        let typed = TypedCode::parse(typed)?;
        self.series.iter().find_map(|it| Some(it.describe(typed.number, it.key.verify(typed)?)))
    }

    /// The personal code of a reservation with this identity.
    pub fn find_identity(&self, identity: IdentityHash) -> Option<PersonalCode<'_>> {
        let mut series = self.series.iter();
        series.find_map(|it| Some(it.describe(it.key.number_of_identity(identity)?, identity)))
    }

    /// What a shared code opens. The time of the search depends on none of the codes.
    pub fn find(&self, typed: &str) -> Option<&CodeAccess> {
        let (typed, mut found) = (digest(typed), u64::MAX);
        for (index, (known, _)) in (0..).zip(&self.shared) {
            found.conditional_assign(&index, known.ct_eq(&typed));
        }
        self.shared.get(usize::try_from(found).ok()?).map(|(_, access)| access)
    }
}

fn digest(code: &str) -> [u8; 32] {
    Sha256::digest(AccessCode::fold(code).as_bytes()).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_found_however_it_is_spelled_and_no_part_of_it_is() {
        let code = |code: &str, presale| AccessCode {
            code: code.to_owned(),
            presale,
            ..AccessCode::default()
        };
        let table = CodeTable::new(&[code("Fan-Café 26", true), code("PRESS", false)]);
        for (typed, presale) in [
            ("Fan-Café 26", Some(true)),
            (" FANCAFE26 ", Some(true)),
            ("p-r-e-s-s", Some(false)),
            ("fancafe2", None),
            ("press1", None),
            ("--", None),
            ("", None),
        ] {
            assert_eq!(table.find(typed).map(|access| access.presale), presale, "{typed:?}");
        }
    }
}
