//! Codes that many buyers share: for a presale, a hidden tier or a discount.
//!
//! Codes are part of a definition, which only operators read. No public answer contains one.

use super::{CategoryName, Concert, ConcertDefinition};
use crate::body::{Checked, InvalidField};
use crate::limits::{CODE_MAX_CHARS, CODE_MIN_CHARS, CODES_PER_CONCERT_MAX, TYPED_CODE_MAX_CHARS};
use crate::names::TierName;
use serde::{Deserialize, Serialize};
use std::fmt;
use utoipa::ToSchema;

/// A code and what it opens.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct AccessCode {
    /// What buyers type: 4 to 32 letters and digits. Case, accents, spaces and hyphens do not
    /// matter.
    pub code: String,
    /// Whether it admits buyers to the presale, before `public_opens_at`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub presale: bool,
    /// The hidden tiers and passes that it opens.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tiers: Vec<TierName>,
    /// The price categories with `needs_code` that it opens, in all tiers that have them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub prices: Vec<CategoryName>,
    /// Most tickets that all buyers together get with it. Not with seats, a draw or a train.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(maximum = 10000000)]
    pub limit: Option<u64>,
    /// The hidden tier that counts these tickets. Servers add it, and a request may leave it out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counted_in: Option<TierName>,
}

/// Hides the code.
impl fmt::Debug for AccessCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("AccessCode")
            .field("presale", &self.presale)
            .field("tiers", &self.tiers)
            .field("prices", &self.prices)
            .field("limit", &self.limit)
            .finish_non_exhaustive()
    }
}

impl AccessCode {
    /// The form in which codes are compared.
    pub fn fold(typed: &str) -> String {
        let mut folded = crate::search_text::fold(typed);
        folded.retain(char::is_alphanumeric);
        folded
    }

    /// Refuses a field `code` of a request that is too long to be one.
    pub(crate) fn check_typed(typed: &str) -> Result<(), InvalidField> {
        Self::check_typed_in("code", typed)
    }

    pub(super) fn check_typed_in(field: &str, typed: &str) -> Result<(), InvalidField> {
        if typed.chars().count() <= TYPED_CODE_MAX_CHARS {
            return Ok(());
        }
        let message = format!("must have at most {TYPED_CODE_MAX_CHARS} characters");
        Err(InvalidField::new(field, message))
    }

    fn check(&self, field: &str, concert: &ConcertDefinition) -> Result<(), InvalidField> {
        let refuse = |name: &str, message: String| {
            Err(InvalidField::new(format!("{field}.{name}"), message))
        };
        if !self.code.chars().all(|letter| is_plain(letter) || is_mark_or_separator(letter))
            || self.code.chars().count() > CODE_MAX_CHARS
            || Self::fold(&self.code).chars().count() < CODE_MIN_CHARS
        {
            let message = format!(
                "must have {CODE_MIN_CHARS} to {CODE_MAX_CHARS} letters and digits, with hyphens \
                 or spaces if you like"
            );
            return refuse("code", message);
        }

        if !self.presale && self.tiers.is_empty() && self.prices.is_empty() {
            let message = "opens nothing: give it the presale, a hidden tier or a price category";
            return refuse("code", message.to_owned());
        }
        if self.presale && concert.public_opens_at.is_none() {
            return refuse("presale", "needs public_opens_at, the end of the presale".to_owned());
        }

        if let Some(name) = self.tiers.iter().find(|name| !concert.can_open(name)) {
            return refuse("tiers", format!("{name} is not a hidden tier"));
        }
        let of_passes = || concert.passes.iter().flat_map(|pass| &pass.prices);
        let categories = || concert.tiers.iter().flat_map(|tier| &tier.prices).chain(of_passes());
        let needs_code =
            |name: &CategoryName| categories().any(|it| it.needs_code && it.name == *name);
        if let Some(name) = self.prices.iter().find(|name| !needs_code(name)) {
            return refuse("prices", format!("{name} is not a price category that needs a code"));
        }
        Ok(())
    }
}

fn is_plain(letter: char) -> bool {
    letter.is_alphanumeric() || "-_ ".contains(letter)
}

/// The separators are the dashes and spaces of word processors and East Asian keyboards.
fn is_mark_or_separator(letter: char) -> bool {
    crate::title::is_mark(letter)
        || matches!(letter, '\u{2010}'..='\u{2015}' | '\u{ff0d}' | '\u{a0}' | '\u{3000}')
}

/// Body of `POST /v1/concerts/{concert}/code`. Not `Debug`: logs must not contain a code.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CodeRequest {
    /// The code as the buyer typed it.
    #[schema(max_length = 64)]
    pub code: String,
}

impl Checked for CodeRequest {
    fn check(&self) -> Result<(), InvalidField> {
        AccessCode::check_typed(&self.code)
    }
}

/// Answer to a [`CodeRequest`].
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct CodeAnswer {
    /// Whether the code admits to the presale.
    pub presale: bool,
    /// The concert, with the hidden tiers and the price categories that the code opens.
    pub concert: Concert,
}

impl ConcertDefinition {
    /// Whether a code may name this tier or pass.
    pub(super) fn can_open(&self, name: &TierName) -> bool {
        let is_hidden = self.tiers.iter().any(|it| it.hidden && it.tier == *name)
            || self.passes.iter().any(|it| it.hidden && it.tier == *name);
        is_hidden && !AccessCode::is_limit_name(name.as_str())
    }

    /// Whether a code must come with the join also outside a presale.
    pub(super) fn has_join_codes(&self) -> bool {
        self.tiers_with_codes().next().is_some()
            || self.codes.iter().any(|code| code.limit.is_some() && !code.prices.is_empty())
    }

    /// Whether a buyer may need one code for the tickets, and have another for a discount.
    pub(super) fn takes_price_code(&self) -> bool {
        let may_need_code = self.public_opens_at.is_some()
            || !self.personal_codes.is_empty()
            || self.tiers_with_codes().next().is_some();
        may_need_code && self.codes.iter().any(|code| !code.prices.is_empty())
    }

    /// Refuses codes that open nothing, and a presale that nobody could enter.
    pub(super) fn check_codes(&self) -> Result<(), InvalidField> {
        if self.codes.len() > CODES_PER_CONCERT_MAX {
            let message = format!("must be at most {CODES_PER_CONCERT_MAX}");
            return Err(InvalidField::new("codes", message));
        }
        let mut seen = Vec::new();
        for (index, code) in self.codes.iter().enumerate() {
            code.check(&format!("codes[{index}]"), self)?;
            let folded = AccessCode::fold(&code.code);
            if seen.contains(&folded) {
                let message = "is defined twice; case, accents and hyphens do not matter";
                return Err(InvalidField::new(format!("codes[{index}].code"), message));
            }
            seen.push(folded);
        }

        let message = match self.public_opens_at {
            Some(at) if at <= self.sale_opens_at => {
                "must be after sale_opens_at, when the presale begins"
            }
            Some(_)
                if !self.codes.iter().any(|code| code.presale) && !self.has_presale_series() =>
            {
                "needs a code for the presale"
            }
            _ => return Ok(()),
        };
        Err(InvalidField::new("public_opens_at", message))
    }
}
