//! E-mail addresses, from the way people type or paste them to the way mail servers take them.

use crate::limits;
use std::fmt;
use std::str::FromStr;

/// An e-mail address in ASCII, with its domain in lower case. It cannot end a line or name two
/// people, so it is safe in the header of a mail.
#[derive(Clone, PartialEq, Eq)]
pub struct EmailAddress(String);

/// Why a text is no e-mail address. Never contains the text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum EmailAddressError {
    /// The text has another form, or is too long.
    #[error("must be an address such as ann@example.org")]
    Malformed,
    /// Every mail server on the way would have to support SMTPUTF8.
    #[error("must have only the letters a to z, without accents, before the @")]
    UserNotAscii,
}

impl EmailAddress {
    /// The address as it is stored and sent.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// The text to compare with stored addresses, which earlier rules may have accepted.
    pub fn search_text(typed: &str) -> String {
        typed.parse().map_or_else(|_| typed.trim().to_owned(), |Self(address)| address)
    }
}

/// Leaves the address out, so that no log can contain it.
impl fmt::Debug for EmailAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("EmailAddress(…)")
    }
}

/// Accepts what HTML calls a valid e-mail address, with a dot in the domain, which may be in any
/// script. Quoted names and comments, which RFC 5322 also allows, are not in use.
impl FromStr for EmailAddress {
    type Err = EmailAddressError;

    fn from_str(typed: &str) -> Result<Self, EmailAddressError> {
        use EmailAddressError::{Malformed, UserNotAscii};
        if typed.len() > limits::TYPED_EMAIL_MAX_BYTES {
            return Err(Malformed);
        }
        let text: String = typed.chars().filter_map(plain_form).collect();
        let (user, domain) = without_surroundings(&text).split_once('@').ok_or(Malformed)?;
        if !user.is_ascii() {
            return Err(UserNotAscii);
        }

        let domain = idna::domain_to_ascii(domain).map_err(|_| Malformed)?;
        let address = format!("{user}@{domain}");
        let is_valid = address.len() <= limits::CONTACT_EMAIL_MAX_BYTES
            && is_user(user)
            && domain.contains('.')
            && domain.split('.').all(is_label);
        is_valid.then_some(Self(address)).ok_or(Malformed)
    }
}

/// Drops the invisible marks that copying brings along, and narrows the full-width forms of East
/// Asian keyboards.
fn plain_form(letter: char) -> Option<char> {
    match letter {
        '\u{ad}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{feff}' => None,
        '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' => None,
        '！'..='～' => char::from_u32(u32::from(letter) - u32::from('！') + u32::from('!')),
        '。' => Some('.'),
        '’' => Some('\''),
        _ => Some(letter),
    }
}

/// The address within `Ann <ann@example.org>;` or `mailto:ann@example.org`.
fn without_surroundings(text: &str) -> &str {
    let text = text.trim().trim_end_matches(['.', ',', ';']);
    let text = match text.strip_suffix('>').and_then(|text| text.split_once('<')) {
        Some((name, address)) if !name.contains('@') => address,
        _ => text,
    };
    match text.split_once(':') {
        Some((scheme, address)) if scheme.eq_ignore_ascii_case("mailto") => address.trim(),
        _ => text.trim(),
    }
}

fn is_user(user: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "!#$%&'*+/=?^_`{|}~-".contains(c);
    user.len() <= 64 && user.split('.').all(|part| !part.is_empty() && part.chars().all(is_allowed))
}

fn is_label(label: &str) -> bool {
    (1..=63).contains(&label.len())
        && label.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
        && !label.starts_with('-')
        && !label.ends_with('-')
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn parse(text: &str) -> Result<String, EmailAddressError> {
        text.parse().map(|EmailAddress(address)| address)
    }

    #[test]
    fn harmless_differences_give_the_same_address() {
        for typed in [
            "kim@example.org ",
            "\u{a0}kim@Example.ORG\r\n",
            "\u{202a}kim@example.org\u{202c}",
            "ｋｉｍ＠ｅｘａｍｐｌｅ。ｏｒｇ",
            "kim@example.org. ",
            "MAILTO:kim@example.org",
            "김민준 <kim@example.org>;",
        ] {
            assert_eq!(parse(typed).as_deref(), Ok("kim@example.org"), "{typed:?}");
        }
        assert_eq!(parse("O’Neill@example.org").unwrap(), "O'Neill@example.org");
    }

    #[test]
    fn domains_may_be_in_any_script() {
        for domain in ["bücher", "BU\u{308}CHER", "xn--bcher-kva"] {
            assert_eq!(parse(&format!("a@{domain}.example")).unwrap(), "a@xn--bcher-kva.example");
        }
        assert_eq!(parse("a@faß.example").unwrap(), "a@xn--fa-hia.example");
        assert_eq!(parse("a@例子.测试").unwrap(), "a@xn--fsqu00a.xn--0zwm56d");
    }

    #[test]
    fn nothing_is_guessed() {
        for typed in ["a@x.org <b@x.org>", "<a@x.org>, <b@x.org>", "a b@x.org", "a@x,org", "@x.org"]
        {
            assert_eq!(parse(typed), Err(EmailAddressError::Malformed), "{typed}");
        }
        assert_eq!(parse("jörg@example.org"), Err(EmailAddressError::UserNotAscii));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn an_address_is_safe_in_a_header_and_parses_to_itself(
            valid in "[a-zA-Z+]{1,8}[@＠][a-zA-Zäßσ한]{1,8}[.。][a-z]{2,4}",
            noise in "[\\r\\n<>,;:@ ]|\\PC",
            at in 0..6_usize,
        ) {
            prop_assert_eq!(parse(&format!(" {valid}\t")).unwrap(), parse(&valid).unwrap());
            let mut typed = valid.clone();
            typed.insert_str(valid.char_indices().nth(at).unwrap().0, &noise);
            for address in [parse(&valid), parse(&typed)].into_iter().flatten() {
                let is_safe = |c: char| c.is_ascii_graphic() && !"<>,;:".contains(c);
                prop_assert!(address.chars().all(is_safe) && address.matches('@').count() == 1);
                prop_assert_eq!(parse(&address), Ok(address.clone()));
            }
        }
    }
}
