//! The keys of revoked certificates in the replicated state. A revocation cannot be undone.

use std::collections::BTreeMap;

use arbiter_api::{KeyFingerprint, RevokedKey};
use region_api::Timestamp;

use super::{CommandEffect, ReplicatedState, operator_commands::OperatorCommandRefused};
use crate::limits::REVOKED_KEYS_MAX;

impl ReplicatedState {
    /// The keys whose certificates are refused.
    pub fn revoked_keys(&self) -> &BTreeMap<KeyFingerprint, RevokedKey> {
        &self.revoked_keys
    }

    pub(super) fn revoke_key(
        &mut self,
        key: KeyFingerprint,
        name: &str,
        now: Timestamp,
    ) -> CommandEffect {
        if self.revoked_keys.contains_key(&key) {
            return CommandEffect::Unchanged("it was revoked before".to_owned());
        }
        if self.revoked_keys.len() >= REVOKED_KEYS_MAX {
            let message = format!("{REVOKED_KEYS_MAX} keys are revoked: replace the authority");
            return CommandEffect::Refused(OperatorCommandRefused::Conflict(message));
        }
        self.revoked_keys.insert(key, RevokedKey { name: name.to_owned(), revoked_at: now });
        CommandEffect::Changed(format!("the arbiters refuse the certificate {name} from now on"))
    }
}
