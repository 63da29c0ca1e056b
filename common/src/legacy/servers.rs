//! The variables and keys of each server of release afaddab. These lists never grow.

use super::warnings::has_warned;
use crate::program_name;

/// Every node of afaddab needed this key, and no later one has it.
const TICKET_KEY: &str = "keys.ticket_key_file";
/// The only key whose value is a table with names of the operator's choice.
pub(super) const PEERS_KEY: &str = "peers";

/// The settings of one server that had other names in release afaddab.
#[derive(Clone, Copy, Debug)]
pub struct LegacySettings {
    /// First part of the variables for `variable_keys`.
    pub(super) prefix: &'static str,
    /// Old keys whose variables have another name now.
    pub(super) variable_keys: &'static [&'static str],
    /// The variable that named the configuration file.
    pub(super) file_variable: Option<&'static str>,
    /// The variable for `log.filter`.
    pub(super) log_variable: Option<&'static str>,
    /// Old keys, each with its change.
    pub(super) changed_keys: &'static [(&'static str, ConfigKeyChange)],
}

#[derive(Clone, Copy, Debug)]
pub(super) enum ConfigKeyChange {
    /// The new key, in the same table.
    Renamed(&'static str),
    /// The reason.
    Removed(&'static str),
}

impl LegacySettings {
    /// For programs that afaddab did not have.
    pub const NONE: Self = Self {
        prefix: "BOXOFFICE_",
        variable_keys: &[],
        file_variable: None,
        log_variable: None,
        changed_keys: &[],
    };

    /// The region node.
    pub const NODE: Self = Self {
        prefix: "BOXOFFICE_",
        variable_keys: &[
            "region",
            "state_dir",
            "roles",
            "worker_threads",
            "public.listen",
            "public.base_url",
            "admin.listen",
            "admin.operator_token_file",
            "admin.reader_token_file",
            "admin.door_token_file",
            "postgres.host",
            "postgres.port",
            "postgres.user",
            "postgres.database",
            "postgres.password_file",
            "postgres.pool_size",
            "redis.urls",
            "redis.username",
            "redis.password_file",
            "redis.cluster",
            "redis.wait_replicas",
            "intake.batch_items_max",
            "intake.batch_wait_max_ms",
            "intake.inflight_max",
            "intake.shards",
            "intake.queue_max",
            "intake.capacity_per_s",
            "keys.ring_file",
            TICKET_KEY,
            "payments.provider",
            "payments.api_url",
            "payments.secret_key_file",
            "payments.webhook_secret_file",
            "jwt.jwks_url",
            "jwt.issuer",
            "jwt.audience",
            "arbiter.urls",
            "arbiter.ca_file",
            "arbiter.certificate_file",
            "arbiter.key_file",
            "arbiter.autonomy_ms",
            PEERS_KEY,
        ],
        file_variable: Some("BOXOFFICE_CONFIG"),
        log_variable: Some("BOXOFFICE_LOG"),
        changed_keys: &[(
            TICKET_KEY,
            ConfigKeyChange::Removed("the key for tickets is in `keys.ring_file`"),
        )],
    };

    /// The arbiter, whose prefix has not changed.
    pub const ARBITER: Self = Self {
        prefix: "BOXOFFICE_ARBITER_",
        variable_keys: &["machines", "people", "operators.people"],
        file_variable: None,
        log_variable: Some("BOXOFFICE_LOG"),
        changed_keys: &[
            ("machines", ConfigKeyChange::Renamed("peer_listen")),
            ("people", ConfigKeyChange::Renamed("operator_listen")),
            ("operators.people", ConfigKeyChange::Renamed("operators.tokens")),
            ("cluster.members.address", ConfigKeyChange::Renamed("cluster.members.peer_url")),
            ("cluster.members.people", ConfigKeyChange::Renamed("cluster.members.operator_url")),
        ],
    };

    /// The edge, which had variables for three keys only.
    pub const EDGE: Self = Self {
        prefix: "EDGE_",
        variable_keys: &["admin", "state_folder", "udp_threads"],
        file_variable: Some("EDGE_CONFIG"),
        log_variable: Some("EDGE_LOG"),
        changed_keys: &[],
    };
}

/// Names `ops upgrade` in the error that ends a node, if its configuration is one of afaddab. Many
/// checks can refuse such a node before it reads the old key ring.
pub fn advise_upgrade(error: anyhow::Error) -> anyhow::Error {
    let is_old = has_warned(TICKET_KEY) || has_warned("BOXOFFICE_KEYS__TICKET_KEY_FILE");
    if !is_old || format!("{error:#}").contains(" upgrade`") {
        return error;
    }
    error.context(program_name::in_message(
        "the node failed with a configuration of release afaddab; unless that is done, convert \
         the installation with `cargo ops upgrade` (docs/operations/upgrades.md)",
    ))
}
