//! Bearer tokens of operators, their roles, and the names under which the audit records them.
//!
//! Only digests of tokens are kept. Each request's token is compared with all of them in constant
//! time.

use anyhow::{Context as _, ensure};
use arbiter_api::{CertificateRole, OperatorRole};
use arbiter_common::route_roles::TokenOwner;
use common::secrets::read_secret;
use sha2::{Digest, Sha256};
use subtle::{ConditionallySelectable as _, ConstantTimeEq as _};

use crate::{
    config::{OperatorTokenConfig, OperatorsConfig},
    limits::OPERATORS_MAX,
};

/// Name in the audit for users of the shared token.
const SHARED_TOKEN_NAME: &str = "operator";

/// The accepted tokens.
#[derive(Clone)]
pub struct OperatorTokens {
    operators: Vec<(TokenOwner, [u8; 32])>,
    /// Allows only the metrics.
    reader: Option<[u8; 32]>,
}

impl OperatorTokens {
    /// Reads the configured tokens.
    ///
    /// # Errors
    /// If a name or digest is invalid or occurs twice, or if there is no token.
    pub fn load(operators: &OperatorsConfig) -> anyhow::Result<Self> {
        let mut tokens = Self { operators: Vec::new(), reader: None };
        if let Some(file) = &operators.token_file {
            let owner =
                TokenOwner { name: SHARED_TOKEN_NAME.to_owned(), role: OperatorRole::Admin };
            let token = read_secret("operators.token_file", file)?;
            tokens.operators.push((owner, digest(token.reveal().as_bytes())));
        }
        for token in &operators.tokens {
            tokens.add(token).with_context(|| {
                format!("configuration key `operators.tokens`: {:?}", token.name)
            })?;
        }
        ensure!(
            !tokens.operators.is_empty(),
            "configuration key `operators`: no token_file and no tokens"
        );
        ensure!(
            tokens.operators.len() <= OPERATORS_MAX,
            "configuration key `operators.tokens`: more than {OPERATORS_MAX}"
        );
        if let Some(file) = &operators.reader_token_file {
            let token = read_secret("operators.reader_token_file", file)?;
            ensure!(
                tokens.operator(token.reveal().as_bytes()).is_none(),
                "configuration key `operators.reader_token_file`: an operator has the same token"
            );
            tokens.reader = Some(digest(token.reveal().as_bytes()));
        }
        Ok(tokens)
    }

    fn add(&mut self, token: &OperatorTokenConfig) -> anyhow::Result<()> {
        // The same form as in a certificate, so that an operator has one name at both ports.
        format!("boxoffice://operator/{}", token.name).parse::<CertificateRole>()?;
        let sha256 = parse_token_digest(&token.token_sha256)?;
        ensure!(!self.has_name(&token.name), "the name occurs twice");
        ensure!(
            !self.operators.iter().any(|(_, known)| *known == sha256),
            "another name has the same token"
        );
        self.operators.push((TokenOwner { name: token.name.clone(), role: token.role }, sha256));
        Ok(())
    }

    /// Whether this is the token that allows only the metrics.
    pub(crate) fn is_reader(&self, token: &[u8]) -> bool {
        self.reader.is_some_and(|reader| reader.ct_eq(&digest(token)).into())
    }

    /// The operator to whom a token belongs. Takes the same time for every token.
    pub fn operator(&self, token: &[u8]) -> Option<&TokenOwner> {
        owner_of(&self.operators, token)
    }

    /// Whether a token has this name.
    pub(crate) fn has_name(&self, name: &str) -> bool {
        self.operators.iter().any(|(known, _)| known.name == name)
    }

    /// Whether an operator or the metrics have the token with this digest.
    pub(crate) fn has_digest(&self, sha256: &[u8; 32]) -> bool {
        self.reader == Some(*sha256) || self.operators.iter().any(|(_, known)| known == sha256)
    }
}

/// The owner of a token, among owners with the digests of their tokens. In constant time.
pub(crate) fn owner_of<'a, T>(owners: &'a [(T, [u8; 32])], token: &[u8]) -> Option<&'a T> {
    let given = digest(token);
    // Index of the matching token plus one.
    let mut found = 0_u64;
    for (index, (_, known)) in owners.iter().enumerate() {
        found.conditional_assign(&(index as u64 + 1), known.ct_eq(&given));
    }
    owners.get((found.checked_sub(1)?) as usize).map(|(owner, _)| owner)
}

/// Reads the value of a key `token_sha256`.
pub(crate) fn parse_token_digest(text: &str) -> anyhow::Result<[u8; 32]> {
    let sha256 = parse_sha256(text).context("token_sha256 is no SHA-256")?;
    ensure!(sha256 != digest(b""), "token_sha256 is that of an empty token");
    Ok(sha256)
}

fn digest(token: &[u8]) -> [u8; 32] {
    Sha256::digest(token).into()
}

fn parse_sha256(hexadecimal: &str) -> Option<[u8; 32]> {
    let (pairs, rest) = hexadecimal.as_bytes().as_chunks::<2>();
    let byte = |pair: &[u8; 2]| {
        let digit = |byte: u8| char::from(byte).to_digit(16);
        Some((digit(pair[0])? * 16 + digit(pair[1])?) as u8)
    };
    let bytes = pairs.iter().map(byte).collect::<Option<Vec<u8>>>().filter(|_| rest.is_empty())?;
    bytes.try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn token(name: &str, token: &str) -> OperatorTokenConfig {
        let token_sha256 = hex::encode(digest(token.as_bytes()));
        OperatorTokenConfig { name: name.to_owned(), token_sha256, role: OperatorRole::Admin }
    }

    fn load(tokens: Vec<OperatorTokenConfig>) -> anyhow::Result<OperatorTokens> {
        OperatorTokens::load(&OperatorsConfig { token_file: None, tokens, reader_token_file: None })
    }

    #[test]
    fn a_token_identifies_its_operator() {
        let tokens = load(vec![token("ann", "one"), token("bea", "two")]).unwrap();
        let name = |token: &str| tokens.operator(token.as_bytes()).map(|it| it.name.clone());
        assert_eq!(name("one").unwrap(), "ann");
        assert_eq!(name("two").unwrap(), "bea");
        for wrong in ["", "three", "on", "one ", "two\0"] {
            assert_eq!(name(wrong), None, "{wrong:?}");
        }
    }

    #[test]
    fn ambiguous_and_invalid_tokens_are_refused() {
        let short = OperatorTokenConfig { token_sha256: "ab".to_owned(), ..token("ann", "one") };
        let wrong = OperatorTokenConfig { token_sha256: "xy".repeat(32), ..token("ann", "one") };
        for (tokens, words) in [
            (vec![], "no token_file"),
            (vec![token("ann", "one"), token("ann", "two")], "twice"),
            (vec![token("ann", "one"), token("bea", "one")], "same token"),
            (vec![token("", "one")], "operators.tokens"),
            (vec![token("a/b", "one")], "operators.tokens"),
            (vec![short], "no SHA-256"),
            (vec![wrong], "no SHA-256"),
            (vec![token("ann", "")], "empty token"),
        ] {
            let refused = load(tokens).err().map(|error| format!("{error:#}")).unwrap_or_default();
            assert!(refused.contains(words), "{words}: {refused}");
        }
    }
}
