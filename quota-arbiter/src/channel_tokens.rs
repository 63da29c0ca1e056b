//! Bearer tokens of channels. They follow the configuration file while the arbiter runs, so that a
//! token is added or withdrawn without a restart.
//!
//! Invariant: no channel has the token of an operator, of the metrics or of another channel.

use std::{collections::BTreeSet, fmt::Display, path::PathBuf};

use anyhow::{Context as _, ensure};
use common::reloaded::Reloaded;
use quota_protocol::ChannelId;

use crate::{
    config::{ChannelsConfig, Config},
    limits::CHANNEL_TOKENS_MAX,
    operator_tokens::{OperatorTokens, owner_of, parse_token_digest},
};

/// The accepted tokens. A channel may have several, while one replaces another.
#[derive(Debug, Default)]
pub struct ChannelTokens(Vec<(ChannelId, [u8; 32])>);

impl ChannelTokens {
    /// Checks the configured tokens.
    ///
    /// # Errors
    /// If a digest is invalid or belongs to somebody else too.
    pub fn load(channels: &ChannelsConfig, operators: &OperatorTokens) -> anyhow::Result<Self> {
        const KEY: &str = "configuration key `channels.tokens`";
        ensure!(
            channels.tokens.len() <= CHANNEL_TOKENS_MAX,
            "{KEY}: more than {CHANNEL_TOKENS_MAX}"
        );
        let mut tokens = Vec::new();
        for token in &channels.tokens {
            let name = token.name;
            let sha256 = parse_token_digest(&token.token_sha256);
            let sha256 = sha256.with_context(|| format!("{KEY}: {name}"))?;
            let is_taken =
                operators.has_digest(&sha256) || tokens.iter().any(|(_, known)| *known == sha256);
            ensure!(!is_taken, "{KEY}: {name}: an operator or another entry has the same token");
            tokens.push((name, sha256));
        }
        Ok(Self(tokens))
    }

    /// Reads the tokens of a configuration file, and again whenever it changes.
    ///
    /// # Errors
    /// If they cannot be used now.
    pub(crate) fn watch(
        file: PathBuf,
        operators: OperatorTokens,
    ) -> anyhow::Result<Reloaded<Self>> {
        let files = vec![file.clone()];
        let read = move |_: Option<&Self>| {
            let tokens = Self::load(&Config::load(&file)?.channels, &operators);
            tokens.map_err(|error| anyhow::anyhow!("{error:#}"))
        };
        Reloaded::watch("--config", files, read, log_reload)
    }

    /// The channel to which a token belongs. Takes the same time for every token.
    pub fn channel(&self, token: &[u8]) -> Option<ChannelId> {
        owner_of(&self.0, token).copied()
    }

    /// All channels that have a token.
    pub fn names(&self) -> BTreeSet<ChannelId> {
        self.0.iter().map(|(name, _)| *name).collect()
    }
}

fn log_reload(result: Result<&ChannelTokens, &dyn Display>) {
    match result {
        Ok(tokens) => tracing::info!(tokens = tokens.0.len(), "channels.tokens_reloaded"),
        Err(error) => tracing::warn!(%error, "channels.tokens_not_reloaded"),
    }
}

#[cfg(test)]
mod tests {
    use sha2::{Digest as _, Sha256};

    use super::*;
    use crate::config::{ChannelTokenConfig, OperatorTokenConfig, OperatorsConfig};

    fn sha256(token: &str) -> String {
        hex::encode(Sha256::digest(token))
    }

    fn load(tokens: &[(&str, &str)]) -> anyhow::Result<ChannelTokens> {
        let ann = OperatorTokenConfig {
            name: "ann".to_owned(),
            token_sha256: sha256("of-ann"),
            role: Default::default(),
        };
        let operators =
            OperatorsConfig { token_file: None, tokens: vec![ann], reader_token_file: None };
        let tokens = tokens.iter().map(|(name, token)| ChannelTokenConfig {
            name: name.parse().unwrap(),
            token_sha256: sha256(token),
        });
        let channels = ChannelsConfig { tokens: tokens.collect() };
        ChannelTokens::load(&channels, &OperatorTokens::load(&operators).unwrap())
    }

    #[test]
    fn a_channel_may_have_two_tokens_but_none_of_somebody_else() {
        let tokens = load(&[("shop", "old"), ("shop", "new"), ("agency", "other")]).unwrap();
        let name = |token: &str| tokens.channel(token.as_bytes()).map(|name| name.to_string());
        let names = ["old", "new", "other", "of-ann", ""].map(|it| name(it).unwrap_or_default());
        assert_eq!(names, ["shop", "shop", "agency", "", ""]);

        for (tokens, words) in [
            (&[("shop", "of-ann")][..], "same token"),
            (&[("shop", "one"), ("agency", "one")], "same token"),
            (&[("shop", "")], "empty token"),
        ] {
            let refused = format!("{:#}", load(tokens).unwrap_err());
            assert!(refused.contains(words), "{refused}");
        }
    }
}
