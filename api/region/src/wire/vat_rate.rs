//! The rate of a value-added tax, in percent.

use serde::{Deserialize, Serialize, Serializer};
use std::fmt;
use std::str::FromStr;
use utoipa::ToSchema;

/// A tax rate: 0 to 100 percent with up to three decimals, such as `19` or `8.875`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, ToSchema)]
#[serde(try_from = "f64")]
#[schema(value_type = f64)]
pub struct VatRate(u32);

/// Why a rate was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("must be a percentage from 0 to 100 with at most three decimals, such as 19 or 8.1")]
pub struct VatRateError;

impl VatRate {
    /// Thousandths of a percent in 100 percent.
    pub const WHOLE: u32 = 100_000;

    /// The rate in thousandths of a percent.
    pub fn thousandths(self) -> u32 {
        self.0
    }

    /// Whether it is between 0 and 1. A spreadsheet stores 19 % as 0.19.
    pub fn may_be_fraction(self) -> bool {
        (1..1_000).contains(&self.0)
    }

    /// Parses what a person typed. Without a percent sign, a rate below 1 has two meanings.
    pub fn parse_typed(typed: &str) -> Result<Self, String> {
        // Folding turns the wide digits of East Asian keyboards into plain ones.
        let text = crate::search_text::fold(typed);
        let rate = text.parse::<Self>().map_err(|error| error.to_string())?;
        if rate.may_be_fraction() && !text.ends_with('%') {
            let message = "may be a fraction; write 19 for 19 %, and a rate below 1 with %";
            return Err(message.to_owned());
        }
        Ok(rate)
    }

    fn percent(self) -> f64 {
        f64::from(self.0) / 1_000.0
    }
}

impl TryFrom<f64> for VatRate {
    type Error = VatRateError;

    fn try_from(percent: f64) -> Result<Self, VatRateError> {
        let rate = Self((percent * 1_000.0).round() as u32);
        let is_exact = (rate.percent() - percent).abs() < 1e-9;
        if is_exact && rate.0 <= Self::WHOLE { Ok(rate) } else { Err(VatRateError) }
    }
}

/// Reads `19`, `7,7` and `8.1 %`.
impl FromStr for VatRate {
    type Err = VatRateError;

    fn from_str(typed: &str) -> Result<Self, VatRateError> {
        let number = crate::title::trim(typed).trim_end_matches(['%', '％']).trim_end();
        number.replace(',', ".").parse::<f64>().map_err(|_| VatRateError)?.try_into()
    }
}

/// The number without a percent sign.
impl fmt::Display for VatRate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.percent().fmt(f)
    }
}

impl Serialize for VatRate {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0 % 1_000 {
            0 => serializer.serialize_u32(self.0 / 1_000),
            _ => serializer.serialize_f64(self.percent()),
        }
    }
}
