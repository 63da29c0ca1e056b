//! Codes of countries, and the VAT ids that begin with one.

use crate::body::InvalidField;
use crate::title::clean_line;

/// ISO 3166-1 alpha-2, from `iso3166.tab` of the time zone database, and `XK` for Kosovo.
const COUNTRY_CODES: &str = "
    AD AE AF AG AI AL AM AO AQ AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ BR
    BS BT BV BW BY BZ CA CC CD CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM DO DZ
    EC EE EG EH ER ES ET FI FJ FK FM FO FR GA GB GD GE GF GG GH GI GL GM GN GP GQ GR GS GT GU GW
    GY HK HM HN HR HT HU ID IE IL IM IN IO IQ IR IS IT JE JM JO JP KE KG KH KI KM KN KP KR KW KY
    KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK ML MM MN MO MP MQ MR MS MT MU MV
    MW MX MY MZ NA NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK PL PM PN PR PS PT PW PY
    QA RE RO RS RU RW SA SB SC SD SE SG SH SI SJ SK SL SM SN SO SR SS ST SV SX SY SZ TC TD TF TG
    TH TJ TK TL TM TN TO TR TT TV TW TZ UA UG UM US UY UZ VA VC VE VG VI VN VU WF WS XK YE YT ZA
    ZM ZW";

/// The longest ids have 14 characters in the EU, and 16 in Switzerland.
const VAT_ID_MAX_CHARS: usize = 16;

/// Follows the name of a field with a VAT id.
pub(crate) const NEEDS_PREFIX: &str =
    "must begin with the letters of its country for electronic invoices, as in DE123456789";

/// Also reads the two codes in which the European Union differs from ISO 3166-1.
pub(crate) fn country_code(typed: &str) -> String {
    match clean_line(typed).to_ascii_uppercase().as_str() {
        "UK" => "GB".to_owned(),
        "EL" => "GR".to_owned(),
        code => code.to_owned(),
    }
}

pub(crate) fn check_country(country: &str) -> Result<(), InvalidField> {
    if country.is_empty() || COUNTRY_CODES.split_whitespace().any(|code| code == country) {
        return Ok(());
    }
    Err(InvalidField::new("country", "must be a code of ISO 3166-1, such as DE or GB"))
}

/// A VAT id without spaces and punctuation. `None` unless it begins with a country (BR-CO-09).
pub fn prefixed_vat_id(typed: &str) -> Option<String> {
    let is_gap = |letter: char| letter.is_whitespace() || matches!(letter, '.' | '-');
    let id = typed.replace(is_gap, "").to_ascii_uppercase();
    let (prefix, number) = id.split_at_checked(2)?;
    // Greece and Northern Ireland have prefixes of their own, and Kosovo has none.
    let is_country =
        matches!(prefix, "EL" | "XI") || prefix != "XK" && check_country(prefix).is_ok();
    let is_number = number.bytes().any(|byte| byte.is_ascii_digit())
        && number.bytes().all(|byte| byte.is_ascii_alphanumeric());
    (is_country && is_number && id.len() <= VAT_ID_MAX_CHARS).then_some(id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_vat_id_counts_only_with_its_country() {
        for (typed, expected) in [
            ("de 123 456 789", Some("DE123456789")),
            ("NL0012.34.567.B01", Some("NL001234567B01")),
            ("CHE-123.456.789 MWST", Some("CHE123456789MWST")),
            ("EL123456789", Some("EL123456789")),
            ("123456789", None),
            ("XX123", None),
            ("none", None),
            ("Steuernummer 12/345/67890", None),
            ("USt-IdNr. DE123456789", None),
            ("a税1", None),
            ("", None),
        ] {
            assert_eq!(prefixed_vat_id(typed).as_deref(), expected, "{typed}");
        }
    }
}
