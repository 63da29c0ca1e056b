//! Texts of errors with their causes. Many libraries name the reason in the innermost cause only.

use std::error::Error;

/// The error and all of its causes, separated by colons.
pub fn error_chain(error: &(dyn Error + 'static)) -> String {
    anyhow::Chain::new(error).map(ToString::to_string).collect::<Vec<_>>().join(": ")
}

/// The innermost cause: "connection refused" instead of "error sending request".
pub fn root_cause(error: &(dyn Error + 'static)) -> String {
    anyhow::Chain::new(error).last().map(ToString::to_string).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn causes_are_listed_from_the_outside_in() {
        let error = anyhow::anyhow!("refused").context("connect").context("send");
        assert_eq!(error_chain(error.as_ref()), "send: connect: refused");
        assert_eq!(root_cause(error.as_ref()), "refused");
    }
}
