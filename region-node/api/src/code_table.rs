//! The codes of a concert, prepared for checking what buyers type.

use crate::names::TierName;
use crate::wire::{AccessCode, CategoryName};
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
}

/// The digests of a concert's folded codes, each with what it opens.
pub struct CodeTable(Vec<([u8; 32], CodeAccess)>);

impl CodeTable {
    /// Folds the codes of a definition.
    pub fn new(codes: &[AccessCode]) -> Self {
        let row = |AccessCode { code, presale, tiers, prices }: &AccessCode| {
            let (tiers, prices) = (tiers.clone(), prices.clone());
            (digest(code), CodeAccess { presale: *presale, tiers, prices })
        };
        Self(codes.iter().map(row).collect())
    }

    /// What a typed code opens. The time of the search depends on none of the codes.
    pub fn find(&self, typed: &str) -> Option<&CodeAccess> {
        let (typed, mut found) = (digest(typed), u64::MAX);
        for (index, (known, _)) in (0..).zip(&self.0) {
            found.conditional_assign(&index, known.ct_eq(&typed));
        }
        self.0.get(usize::try_from(found).ok()?).map(|(_, access)| access)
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
            tiers: Vec::new(),
            prices: Vec::new(),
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
