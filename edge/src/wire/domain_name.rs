//! Domain names from the configuration, in wire format and lower case.
//!
//! `query` reads the names in queries.

use std::fmt;

/// An absolute domain name in wire format and lower case, root label included.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct DomainName(Box<[u8]>);

/// The text is not a domain name that the edge can serve.
#[derive(Debug, thiserror::Error, PartialEq, Eq)]
pub enum DomainNameError {
    /// A label is empty or longer than 63 bytes.
    #[error("{0:?}: every label needs 1 to 63 characters")]
    Label(String),
    /// The name is longer than 255 bytes.
    #[error("{0:?}: longer than 255 octets")]
    Long(String),
    /// The name has an escape or wildcard.
    #[error("{0:?}: only letters, digits, '-' and '_' are served (no escapes, no wildcards)")]
    Character(String),
}

impl DomainName {
    /// Parses an absolute name in presentation format, with or without the final dot.
    ///
    /// # Errors
    /// [`DomainNameError`] if a label or the name is too long, or has characters other than
    /// letters, digits, `-` and `_`.
    pub fn parse(text: &str) -> Result<Self, DomainNameError> {
        let plain = text.strip_suffix('.').unwrap_or(text);
        let mut wire = Vec::with_capacity(plain.len() + 2);
        if !plain.is_empty() {
            for label in plain.split('.') {
                let len = u8::try_from(label.len()).ok().filter(|n| (1..=63).contains(n));
                wire.push(len.ok_or_else(|| DomainNameError::Label(text.to_owned()))?);
                if !label.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-' || b == b'_') {
                    return Err(DomainNameError::Character(text.to_owned()));
                }
                wire.extend(label.bytes().map(|b| b.to_ascii_lowercase()));
            }
        }
        wire.push(0);
        if wire.len() > 255 {
            Err(DomainNameError::Long(text.to_owned()))
        } else {
            Ok(Self(wire.into_boxed_slice()))
        }
    }

    /// The name in wire format and lower case, root label included.
    pub(crate) fn wire(&self) -> &[u8] {
        &self.0
    }

    /// Whether this name is `zone` or lies below it.
    pub(crate) fn is_under(&self, zone: &DomainName) -> bool {
        let mut rest = self.wire();
        loop {
            if rest == zone.wire() {
                return true;
            }
            match rest.first() {
                Some(&len) if len > 0 => {
                    rest = rest.get(usize::from(len) + 1..).unwrap_or_default()
                }
                _ => return false,
            }
        }
    }

    /// The name without its first label; `None` for the root.
    pub fn parent(&self) -> Option<DomainName> {
        let len = usize::from(*self.0.first()?);
        (len > 0).then(|| DomainName(self.0[len + 1..].into()))
    }
}

impl fmt::Display for DomainName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut rest = self.wire();
        if rest.len() == 1 {
            return f.write_str(".");
        }
        while let Some((&len, tail)) = rest.split_first() {
            if len == 0 {
                break;
            }
            let (label, after) = tail.split_at(usize::from(len).min(tail.len()));
            write!(f, "{}.", String::from_utf8_lossy(label))?;
            rest = after;
        }
        Ok(())
    }
}

impl fmt::Debug for DomainName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{self}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_parsed_and_printed() {
        assert_eq!(DomainName::parse("Sale.Example").unwrap().wire(), b"\x04sale\x07example\x00");
        assert_eq!(DomainName::parse("sale.example.").unwrap().to_string(), "sale.example.");
        assert_eq!(DomainName::parse(".").unwrap().to_string(), ".");
        assert!(matches!(DomainName::parse("a..b"), Err(DomainNameError::Label(_))));
        assert!(matches!(DomainName::parse("*.b"), Err(DomainNameError::Character(_))));
        assert!(matches!(
            DomainName::parse(&"abcdefgh.".repeat(29)),
            Err(DomainNameError::Long(_))
        ));
    }

    #[test]
    fn a_name_is_below_another_only_at_a_label_boundary() {
        let zone = DomainName::parse("sale.example").unwrap();
        assert!(DomainName::parse("sale.example").unwrap().is_under(&zone));
        assert!(DomainName::parse("a.b.sale.example").unwrap().is_under(&zone));
        assert!(!DomainName::parse("wholesale.example").unwrap().is_under(&zone));
        assert!(!DomainName::parse("example").unwrap().is_under(&zone));
        assert_eq!(DomainName::parse("a.b").unwrap().parent(), DomainName::parse("b").ok());
        assert_eq!(DomainName::parse(".").unwrap().parent(), None);
    }
}
