//! The public certificate as HAProxy reads it.
//!
//! HAProxy 2.6 wants chain and key in one file, and ACME clients write two, one after the other.
//! So HAProxy gets a copy in the state folder, which only a pair that it accepts replaces.

use std::path::{Path, PathBuf};

use common::files::create_durably;
use siphasher::sip::SipHasher;

use super::{HaproxyError, check_with_haproxy, io_error};
use crate::config::proxy::ProxySettings;

const COPY_FILE: &str = "haproxy-certificate.pem";

/// The file with chain and key, unless there has been no good pair yet.
pub(super) fn served_file(config: &ProxySettings) -> Option<PathBuf> {
    if config.haproxy.certificate_key.is_none() {
        return config.haproxy.certificate.clone();
    }
    std::path::absolute(config.state_folder.join(COPY_FILE)).ok().filter(|copy| copy.exists())
}

/// A line for HAProxy's file that changes with the certificate, and so causes a reload.
pub(super) fn version_comment(pem: &Path) -> String {
    // `haproxy -c` reports a file that cannot be read.
    let content = std::fs::read(pem).unwrap_or_default();
    format!("\n# Version of the certificate: {:016x}\n", SipHasher::new().hash(&content))
}

/// Replaces the copy if chain or key have changed. After an error it is as before.
pub(super) fn update_copy(config: &ProxySettings) -> Result<(), HaproxyError> {
    let haproxy = &config.haproxy;
    let (Some(chain), Some(key)) = (&haproxy.certificate, &haproxy.certificate_key) else {
        return Ok(());
    };
    let mut pair = std::fs::read(chain).map_err(io_error(chain))?;
    if key != chain {
        pair.push(b'\n');
        pair.extend(std::fs::read(key).map_err(io_error(key))?);
    }
    let copy = config.state_folder.join(COPY_FILE);
    if std::fs::read(&copy).is_ok_and(|current| current == pair) {
        return Ok(());
    }

    let (new, trial) = (copy.with_extension("new"), copy.with_extension("cfg"));
    // A refused pair may still be there.
    let _ = std::fs::remove_file(&new);
    create_durably(&new, &pair).map_err(io_error(&new))?;
    let text = format!(
        "frontend trial\n    timeout client 1s\n    bind 127.0.0.1:443 ssl crt {}\n",
        new.display()
    );
    std::fs::write(&trial, text).map_err(io_error(&trial))?;
    check_with_haproxy(&trial).map_err(|error| match error {
        // HAProxy's message has its process id, and so would be logged again in every round.
        HaproxyError::Refused(_) => HaproxyError::Refused(format!(
            "{chain:?} is incomplete or has no matching key in {key:?}; \
             for details run `haproxy -c -f {trial:?}`"
        )),
        other => other,
    })?;

    std::fs::rename(&new, &copy).map_err(io_error(&copy))?;
    tracing::info!(file = %chain.display(), "haproxy.certificate_accepted");
    Ok(())
}
