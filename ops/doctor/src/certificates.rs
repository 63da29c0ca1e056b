//! Judges the ends of certificates and the shop's key. Handshakes have checked names and chains.

use crate::check::{CheckLine, NamedCheck};
use crate::limits;
use arbiter_api::advice::{CERTIFICATE_RENEW, INIT};
use cluster::shop_key::ShopKey;
use region_api::Timestamp;
use reqwest::tls::TlsInfo;

const DAY_MS: u64 = 86_400_000;

/// When and how a kind of certificate must be renewed.
pub(crate) struct RenewalRule {
    failure_days: u64,
    warning_days: u64,
    fix: fn() -> String,
}

pub(crate) const INTERNAL: RenewalRule = RenewalRule {
    failure_days: limits::INTERNAL_FAILURE_DAYS,
    warning_days: limits::INTERNAL_WARNING_DAYS,
    fix: || {
        format!(
            "run `{INIT}` and its steps; in other installations, run `{CERTIFICATE_RENEW}` or ask \
             its issuer, and copy the new file there"
        )
    },
};

pub(crate) const PUBLIC: RenewalRule = RenewalRule {
    failure_days: limits::PUBLIC_FAILURE_DAYS,
    warning_days: limits::PUBLIC_WARNING_DAYS,
    fix: || {
        "renew it with your ACME client, and see that it writes the file in haproxy.certificate \
         or public.tls.certificate_file"
            .to_owned()
    },
};

pub(crate) const CONSOLE: RenewalRule = RenewalRule {
    fix: || "renew it, and pass it to `boxoffice-deploy-certificate --console`".to_owned(),
    ..PUBLIC
};

impl RenewalRule {
    pub(crate) fn judge(&self, subject: &str, name: &str, end: Timestamp) -> CheckLine {
        let (check, fix) = (NamedCheck("certificate", subject), (self.fix)());
        let Some(left_ms) = end.ms().checked_sub(cluster::clock::now().ms()) else {
            return check.failed(format!("{name} expired at {end}"), &fix);
        };
        let finding = format!("{name} is valid until {}", end.to_datetime().date());
        match left_ms / DAY_MS {
            days if days < self.failure_days => check.failed(finding, &fix),
            days if days < self.warning_days => check.warning(finding, &fix),
            _ => check.ok(finding),
        }
    }

    /// Judges the certificate that a server has shown. `None` without TLS.
    pub(crate) fn judge_shown(
        &self,
        subject: &str,
        response: &reqwest::Response,
    ) -> Option<CheckLine> {
        let shown = response.extensions().get::<TlsInfo>()?.peer_certificate()?;
        let end = common::certificates::expires_at(&shown.into())?;
        let name = "name and chain are right, and it";
        Some(self.judge(subject, name, Timestamp::from_datetime(end.into())))
    }
}

/// States what the shop's key costs. `None` is a type that was not measured.
pub(crate) fn judge_key(url: &str, key: Option<ShopKey>) -> CheckLine {
    let check = NamedCheck("key", url);
    let finding = match key {
        Some(ShopKey::P256) => return check.ok("P-256, which has the cheapest handshake"),
        Some(key) => format!(
            "{key}: each new connection costs about {} ms more processor time than with P-256 in \
             HAProxy, or {} ms in a node",
            key.haproxy_extra_ms(),
            key.node_extra_ms()
        ),
        None => "an unusual type, which may be slow or unknown to browsers".to_owned(),
    };
    let fix = "unless this is a CDN's key, get a P-256 one: --key-type ecdsa --elliptic-curve \
               secp256r1 for certbot, privateKey { algorithm: ECDSA, size: 256 } for cert-manager";
    check.warning(finding, fix)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::CheckVerdict::{self, Failed, Warning};

    #[test]
    fn a_costly_key_gets_a_warning_with_its_cost() {
        assert_eq!(judge_key("", Some(ShopKey::P256)).result, CheckVerdict::Ok);
        let line = judge_key("", Some(ShopKey::Rsa4096));
        assert!(line.result == Warning && line.finding.contains("6 ms more"), "{line}");
    }

    #[test]
    fn a_certificate_gets_a_warning_before_it_fails() {
        for (days, internal, public) in [
            (-1, Failed, Failed),
            (1, Failed, Failed),
            (5, Failed, Warning),
            (20, Warning, CheckVerdict::Ok),
            (40, CheckVerdict::Ok, CheckVerdict::Ok),
        ] {
            let end_ms = cluster::clock::now().ms().saturating_add_signed(days * DAY_MS as i64);
            let judge = |rule: RenewalRule| rule.judge("", "", Timestamp::from_ms(end_ms)).result;
            assert_eq!((judge(INTERNAL), judge(PUBLIC)), (internal, public), "{days}");
        }
    }
}
