//! The header `traceparent` of [W3C Trace Context](https://www.w3.org/TR/trace-context/). Pure.

use http::HeaderName;
use std::fmt;

/// Names the trace and the span that a request belongs to.
pub const TRACEPARENT: HeaderName = HeaderName::from_static("traceparent");

/// Contents of a `traceparent`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct TraceContext {
    pub(super) trace_id: u128,
    pub(super) span_id: u64,
    /// Whether the sender records this trace.
    pub(super) sampled: bool,
}

impl TraceContext {
    /// `None` for an invalid header, which counts as absent.
    pub(super) fn parse(header: &str) -> Option<Self> {
        let mut fields = header.split('-');
        let mut hexadecimal = |digits: usize| {
            let is_digit = |byte: u8| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
            let field = fields.next().filter(|field| field.len() == digits)?;
            u128::from_str_radix(field, 16).ok().filter(|_| field.bytes().all(is_digit))
        };
        let (version, trace_id) = (hexadecimal(2)?, hexadecimal(32)?);
        let (span_id, flags) = (u64::try_from(hexadecimal(16)?).ok()?, hexadecimal(2)?);
        // Later versions may have more fields.
        let is_known = version != 0xff && (version > 0 || fields.next().is_none());
        let context = Self { trace_id, span_id, sampled: flags & 1 == 1 };
        (is_known && trace_id != 0 && span_id != 0).then_some(context)
    }
}

impl fmt::Display for TraceContext {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "00-{:032x}-{:016x}-{:02x}", self.trace_id, self.span_id, u8::from(self.sampled))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXAMPLE: &str = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    #[test]
    fn the_example_of_the_standard_is_read_and_written() {
        let context = TraceContext::parse(EXAMPLE).unwrap();
        assert_eq!((context.span_id, context.sampled), (0x00f0_67aa_0ba9_02b7, true));
        assert_eq!(context.to_string(), EXAMPLE);
        let later_version = format!("01{}-more", &EXAMPLE[2..]);
        assert_eq!(TraceContext::parse(&later_version), Some(context));
        assert!(!TraceContext::parse(&EXAMPLE.replace("-01", "-02")).unwrap().sampled);
    }

    #[test]
    fn invalid_headers_count_as_absent() {
        for header in [
            String::new(),
            EXAMPLE.to_uppercase(),
            EXAMPLE[..52].to_owned(),
            format!("{EXAMPLE}-more"),
            format!("ff{}", &EXAMPLE[2..]),
            EXAMPLE.replace("-4b", "-+b"),
            EXAMPLE.replace("00f067aa0ba902b7", &"0".repeat(16)),
            EXAMPLE.replace("4bf92f3577b34da6a3ce929d0e0e4736", &"0".repeat(32)),
        ] {
            assert_eq!(TraceContext::parse(&header), None, "{header}");
        }
    }
}
