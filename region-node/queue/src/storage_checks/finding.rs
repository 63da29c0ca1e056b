//! Builds findings, and applies the risks that the operator has accepted.

use super::accepted_risks::AcceptedRisks;
use arbiter_api::vitals::{FindingEffect, SettingFinding};

/// A key of `[accepted_risks]`.
#[derive(Debug, Clone, Copy)]
pub enum StorageRisk {
    /// `postgres_asynchronous_standby`
    AsynchronousStandby,
    /// `postgres_without_fsync`
    WithoutFsync,
    /// `postgres_session_settings`
    SessionSettings,
    /// `redis_without_log`
    WithoutLog,
    /// `redis_eviction`
    Eviction,
    /// `redis_asynchronous_replica`
    AsynchronousReplica,
}

impl StorageRisk {
    /// A finding that stops sales, unless this risk is accepted.
    pub fn finding(self, risks: AcceptedRisks, setting: &str, text: &str) -> SettingFinding {
        let (key, is_accepted) = match self {
            Self::AsynchronousStandby => {
                ("postgres_asynchronous_standby", risks.postgres_asynchronous_standby)
            }
            Self::WithoutFsync => ("postgres_without_fsync", risks.postgres_without_fsync),
            Self::SessionSettings => ("postgres_session_settings", risks.postgres_session_settings),
            Self::WithoutLog => ("redis_without_log", risks.redis_without_log),
            Self::Eviction => ("redis_eviction", risks.redis_eviction),
            Self::AsynchronousReplica => {
                ("redis_asynchronous_replica", risks.redis_asynchronous_replica)
            }
        };
        if !is_accepted {
            return stop(setting, &format!("{text} (to sell anyway: accepted_risks.{key})"));
        }
        let text = format!("{text} (accepted by accepted_risks.{key})");
        SettingFinding { effect: FindingEffect::Accepted, ..warning(setting, &text) }
    }
}

/// A finding that stops sales.
pub fn stop(setting: &str, text: &str) -> SettingFinding {
    if common::fail_points::is_switched_off("storage.settings_check") {
        return warning(setting, text);
    }
    SettingFinding { effect: FindingEffect::StopsSales, ..warning(setting, text) }
}

/// A finding with which the node sells.
pub fn warning(setting: &str, text: &str) -> SettingFinding {
    let (setting, text) = (setting.to_owned(), text.to_owned());
    SettingFinding { effect: FindingEffect::Warning, setting, text }
}
