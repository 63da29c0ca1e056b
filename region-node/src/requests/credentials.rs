//! Bearer tokens of operators, monitoring and door staff, and protection against guessing them.
//!
//! Each token grants one role. Failed attempts are logged, and responses to a client network with
//! many failed attempts are delayed. Valid tokens are never delayed, so that an attacker cannot
//! lock out door staff behind the same address.

use arbiter_api::{CertificateRole, OperatorRole};
use common::connections::ClientNetwork;
use common::http::{Refusal, bearer_token};
use common::secrets::read_secret;
use http::HeaderMap;
use http::request::Parts;
use parking_lot::Mutex;
use region_api::Code;
use sha2::{Digest, Sha256};
use std::collections::HashMap;
use std::net::{IpAddr, Ipv4Addr};
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};
use subtle::ConstantTimeEq;
use tokio::sync::Semaphore;

use super::client_address::client_network;
use crate::config::AdminConfig;
use crate::limits;
use common::config::ConfigError;

/// Operator name recorded for the shared token of `admin.operator_token_file`.
const SHARED_OPERATOR: &str = "operator";

/// Operator name, as recorded in the database with each change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct OperatorName(pub(crate) Arc<str>);

/// Role that a token grants.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum TokenRole {
    /// The routes of the operators' port that this role may use.
    Operator(OperatorName, OperatorRole),
    /// Read-only status, metrics and health.
    Reader,
    /// Checking tickets at the entrance.
    Door,
}

/// Accepted tokens, and recent failed attempts by client network.
pub struct Credentials {
    /// Role and SHA-256 of each token in hexadecimal. The tokens themselves are not kept.
    roles: Vec<(TokenRole, String)>,
    failed_attempts: FailedAttempts,
}

impl Credentials {
    /// Reads the configured tokens. Rejects short tokens, and one token for two roles.
    pub fn load(admin: &AdminConfig) -> Result<Self, ConfigError> {
        let mut credentials =
            Self { roles: Vec::new(), failed_attempts: FailedAttempts::default() };
        let shared = TokenRole::Operator(OperatorName(SHARED_OPERATOR.into()), OperatorRole::Admin);
        credentials.add_file("admin.operator_token_file", &admin.operator_token_file, shared)?;
        credentials.add_file("admin.door_token_file", &admin.door_token_file, TokenRole::Door)?;
        if let Some(path) = &admin.reader_token_file {
            credentials.add_file("admin.reader_token_file", path, TokenRole::Reader)?;
        }
        if admin.operators.len() > limits::OPERATORS_MAX {
            return Err(invalid(format!("more than {}", limits::OPERATORS_MAX)));
        }
        for operator in &admin.operators {
            // Names follow the same rules as in certificates and at the arbiters.
            let name = &operator.name;
            format!("boxoffice://operator/{name}")
                .parse::<CertificateRole>()
                .map_err(|error| invalid(format!("{name:?}: {error}")))?;
            let digest = operator.token_sha256.to_ascii_lowercase();
            if digest.len() != 64 || !digest.bytes().all(|byte| byte.is_ascii_hexdigit()) {
                return Err(invalid(format!(
                    "{name:?}: token_sha256 is not a SHA-256 in hexadecimal"
                )));
            }
            let role = TokenRole::Operator(OperatorName(name.as_str().into()), operator.role);
            if credentials.has_name(name) {
                return Err(invalid(format!("{name:?} is listed twice")));
            }
            credentials
                .add(digest, role)
                .map_err(|problem| invalid(format!("{name:?}: {problem}")))?;
        }
        Ok(credentials)
    }

    fn add_file(&mut self, key: &str, path: &Path, role: TokenRole) -> Result<(), ConfigError> {
        let token = read_secret(key, path)?;
        let file_error = |problem: String| ConfigError::in_file(key, path, problem);
        if token.reveal().len() < limits::TOKEN_MIN_BYTES {
            let problem = format!("a token has at least {} characters", limits::TOKEN_MIN_BYTES);
            return Err(file_error(problem));
        }
        self.add(digest(token.reveal()), role).map_err(file_error)
    }

    fn add(&mut self, digest: String, role: TokenRole) -> Result<(), String> {
        if self.roles.iter().any(|(_, known)| *known == digest) {
            return Err("this token is already used for another role".to_owned());
        }
        self.roles.push((role, digest));
        Ok(())
    }

    /// Whether an operator's token has this name.
    pub(crate) fn has_name(&self, name: &str) -> bool {
        let is_named =
            |role: &TokenRole| matches!(role, TokenRole::Operator(it, _) if *it.0 == *name);
        self.roles.iter().any(|(role, _)| is_named(role))
    }

    /// Returns the role of a request's bearer token. Constant time per token.
    pub(crate) fn token_role(&self, headers: &HeaderMap) -> Option<&TokenRole> {
        let given = digest(bearer_token(headers)?);
        let holds = |known: &String| bool::from(known.as_bytes().ct_eq(given.as_bytes()));
        self.roles.iter().find(|(_, known)| holds(known)).map(|(role, _)| role)
    }

    /// Refuses a request without valid credentials. The response is delayed if the client network
    /// has had many failed attempts.
    pub(crate) async fn refuse(&self, request: &Parts) -> Refusal {
        let network = client_network(request)
            .unwrap_or_else(|| ClientNetwork::of(IpAddr::V4(Ipv4Addr::UNSPECIFIED)));
        let (delay, refused) = self.failed_attempts.note(network, Instant::now());
        if let Some(refused) = refused {
            let path = request.uri.path();
            tracing::warn!(
                client.network = ?network,
                request.path = path,
                refused,
                "http.credentials_refused"
            );
        }
        if !delay.is_zero()
            && let Ok(_permit) = self.failed_attempts.waiting.try_acquire()
        {
            tokio::time::sleep(delay).await;
        }
        Refusal::new(Code::Unauthenticated, "valid credentials are required")
    }
}

fn invalid(problem: String) -> ConfigError {
    ConfigError { key: "admin.operators".into(), origin: "configuration".into(), problem }
}

fn digest(token: &str) -> String {
    hex::encode(Sha256::digest(token))
}

/// Failed attempts by client network.
struct FailedAttempts {
    counts: Mutex<AttemptCounts>,
    /// Limits the number of delayed responses.
    waiting: Semaphore,
}

#[derive(Default)]
struct AttemptCounts {
    /// Time at which a network's attempts are forgiven, at a rate of one per
    /// [`limits::REFUSED_CREDENTIALS_EVERY`].
    forgiven_at: HashMap<ClientNetwork, Instant>,
    /// Failed attempts since the last log line.
    refused: u64,
    logged_at: Option<Instant>,
}

impl Default for FailedAttempts {
    fn default() -> Self {
        Self {
            counts: Mutex::default(),
            waiting: Semaphore::new(limits::REFUSED_CREDENTIALS_WAITING_MAX),
        }
    }
}

impl FailedAttempts {
    /// Records a failed attempt. Returns the delay of its response and, about once a second, the
    /// number of attempts to log.
    fn note(&self, network: ClientNetwork, now: Instant) -> (Duration, Option<u64>) {
        let mut counts = self.counts.lock();
        counts.refused += 1;
        let log =
            counts.logged_at.is_none_or(|at| now.duration_since(at) >= Duration::from_secs(1));
        let refused = log.then(|| std::mem::take(&mut counts.refused));
        if log {
            counts.logged_at = Some(now);
        }
        let networks = &mut counts.forgiven_at;
        if networks.len() >= limits::REFUSED_CREDENTIALS_NETWORKS_MAX
            && !networks.contains_key(&network)
        {
            networks.retain(|_, at| *at > now);
            if networks.len() >= limits::REFUSED_CREDENTIALS_NETWORKS_MAX {
                return (Duration::ZERO, refused);
            }
        }
        let free = limits::REFUSED_CREDENTIALS_EVERY * limits::REFUSED_CREDENTIALS_FREE;
        let at = networks.entry(network).or_insert(now);
        *at = ((*at).max(now) + limits::REFUSED_CREDENTIALS_EVERY)
            .min(now + free + limits::REFUSED_CREDENTIALS_DELAY_MAX);
        (at.duration_since(now).saturating_sub(free), refused)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_networks_with_many_failed_attempts_get_delayed_responses() {
        let (failed_attempts, now) = (FailedAttempts::default(), Instant::now());
        let network = |last| ClientNetwork::of(IpAddr::V4(Ipv4Addr::new(192, 0, 2, last)));
        for _ in 0..limits::REFUSED_CREDENTIALS_FREE {
            assert_eq!(failed_attempts.note(network(1), now).0, Duration::ZERO);
        }
        assert_eq!(failed_attempts.note(network(1), now).0, limits::REFUSED_CREDENTIALS_EVERY);
        assert_eq!(failed_attempts.note(network(2), now).0, Duration::ZERO, "another network");
        let last = (0..1_000).map(|_| failed_attempts.note(network(1), now).0).last();
        assert_eq!(last, Some(limits::REFUSED_CREDENTIALS_DELAY_MAX));
        let later = now + Duration::from_mins(10);
        assert_eq!(failed_attempts.note(network(1), later).0, Duration::ZERO, "forgiven");
    }

    #[test]
    fn refusals_are_logged_about_once_a_second() {
        let (failed_attempts, now) = (FailedAttempts::default(), Instant::now());
        let network = ClientNetwork::of(IpAddr::V4(Ipv4Addr::LOCALHOST));
        let logged: Vec<_> = (0..25)
            .filter_map(|i| failed_attempts.note(network, now + Duration::from_millis(i * 100)).1)
            .collect();
        assert_eq!(logged, [1, 10, 10]);
    }
}
