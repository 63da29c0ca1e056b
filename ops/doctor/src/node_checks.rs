//! Judges a node's diagnosis and status, apart from clocks and payments.
//!
//! A node must accept the operator's token, reach its databases, every arbiter and every other
//! region, and not be halted. Its region must report to the arbiters. The provider of the check for
//! bots must refuse a made-up token without objecting to the secret.

use crate::certificates::INTERNAL;
use crate::check::{CheckLine, NamedCheck};
use arbiter_api::{advice, findings};
use region_api::RegionName;
use region_api::shop::{NodeShop, ShopKey};
use region_api::wire::NodeStatus;
use region_api::wire::diagnosis::{NodeDiagnosis, ProbeResult};

pub(crate) const BOTS_CHECK: &str = "bots";

/// `regions` are all that answer.
pub(crate) fn judge(name: &str, node: &NodeDiagnosis, regions: &[&RegionName]) -> Vec<CheckLine> {
    let mut lines = vec![match &node.postgres {
        Ok(_) => NamedCheck("postgres", name).ok("accepts a new login"),
        Err(error) => postgres_failure(name, error),
    }];
    if !node.missing.iter().any(|problem| problem.to_lowercase().contains("redis")) {
        lines.push(NamedCheck("redis", name).ok("takes joins"));
    }
    let is_new = |problem: &&String| node.postgres.is_ok() || !problem.starts_with("postgres");
    lines.extend(node.missing.iter().filter(is_new).map(|problem| judge_problem(name, problem)));
    for warning in &node.warnings {
        lines.push(NamedCheck("settings", name).warning(warning, warning_fix(warning)));
    }
    lines.extend(node.shop.iter().flat_map(|shop| judge_shop(name, shop)));
    lines.extend(judge_links(name, node, regions));
    lines.extend(judge_certificates(name, node));
    let sender = node.sender.as_ref().filter(|_| node.mail == Some(Ok(())));
    let refusal = sender.and_then(|it| crate::sender::judge_sender(NamedCheck("mail", name), it));
    lines.push(refusal.unwrap_or_else(|| judge_mail(name, node.mail.as_ref())));
    lines.extend(node.human_check.iter().map(|tried| judge_human_check(name, tried)));
    lines
}

fn judge_human_check(name: &str, tried: &ProbeResult) -> CheckLine {
    let check = NamedCheck(BOTS_CHECK, name);
    match tried {
        Ok(()) => check.ok(
            "the provider refuses a made-up token. Only a real one proves the secret, so join once",
        ),
        Err(error) if error.contains("secret") => check.failed(
            error,
            "write the secret key of human_check.site_key into human_check.secret_file",
        ),
        Err(error) => {
            check.failed(error, "let the node reach the provider, or see its status page")
        }
    }
}

/// One line for each key that has different values in the node's file and the shop's settings.
fn judge_shop(name: &str, shop: &NodeShop) -> Vec<CheckLine> {
    let line = |key: &ShopKey| {
        let (own, applied) = (shop.overridden(*key)?, shop.value(*key));
        let (key, applied) = (key.name, if applied.is_empty() { "none" } else { applied });
        let finding = format!("{key} is {applied} by the shop's settings, not the file's {own}");
        Some(NamedCheck("seller", name).ok(finding))
    };
    ShopKey::ALL.iter().filter_map(line).collect()
}

fn warning_fix(warning: &str) -> &'static str {
    if warning.starts_with("its backup region") || warning.starts_with("its copies") {
        "start the nodes of that region, and let both regions reach each other's peer ports"
    } else if ["seller.name ", "seller.vat_id "].iter().any(|key| warning.starts_with(key)) {
        "enter it on the console's page Shop, or in [seller]"
    } else if warning.contains(" get no XML: ") {
        "mend that, and then correct the invoices that were issued meanwhile"
    } else if warning.starts_with("no backup region") {
        "start another region, or rely on backups of this one"
    } else if warning.contains("there is no standby") {
        "add a standby before a real sale; if a hosted service mirrors the disk, set \
         accepted_risks.postgres_mirrored_disk"
    } else {
        "change this before a real sale, unless you accept the risk"
    }
}

pub(crate) fn judge_status(name: &str, status: &anyhow::Result<NodeStatus>) -> Vec<CheckLine> {
    let check = NamedCheck("node", name);
    match status {
        Ok(status) => match findings::of_nodes(&[status]).as_slice() {
            [] => vec![check.ok(format!("runs version {}", status.version))],
            found => found.iter().map(|finding| check.alarm(finding)).collect(),
        },
        Err(error) => {
            vec![check.failed(format!("no status: {error:#}"), "mend its databases first")]
        }
    }
}

pub(crate) fn postgres_failure(name: &str, error: &str) -> CheckLine {
    let check = NamedCheck("postgres", name);
    let fixes = [
        ("password", "write the role's password into postgres.password_file, and restart the node"),
        ("pg_hba", "allow the node's address and role in pg_hba.conf, and reload PostgreSQL"),
        ("does not exist", "create it, or correct postgres.user and postgres.database"),
        ("does not support TLS", common::database_tls::TLS_ADVICE),
        ("too many", "raise max_connections, or lower postgres.pool_size"),
        ("connection slots", "raise max_connections, or lower postgres.pool_size"),
    ];
    match fixes.iter().find(|(words, _)| error.contains(words)) {
        Some((_, fix)) => check.failed(error, fix),
        None => check.unreachable(error, "postgres.host"),
    }
}

/// Judges a reason why a node is not ready.
fn judge_problem(name: &str, problem: &str) -> CheckLine {
    let (node, redis) = (NamedCheck("node", name), NamedCheck("redis", name));
    let (kind, detail) = problem.split_once(": ").unwrap_or((problem, problem));
    if let Some(setting) = kind.strip_prefix("unsafe setting ") {
        return NamedCheck("settings", name).failed(detail, &setting_fix(setting));
    }
    let says = |word: &str| detail.to_lowercase().contains(word);
    match kind {
        "redis" if says("authentic") || says("password") => redis
            .failed(detail, "correct redis.password_file or redis.username, and restart the node"),
        "redis" if says("replica is missing") => {
            redis.failed(detail, "start the replica, or lower redis.wait_replicas")
        }
        "redis" => redis.unreachable(detail, "redis.urls"),
        "postgres" => postgres_failure(name, detail),
        "clock" => NamedCheck("clock", name).failed(detail, crate::clocks::FIX),
        "role intake" => node.skipped(problem),
        _ if kind.contains("draining") => node.warning(
            problem,
            &format!(
                "end it with `{}`, or `POST /v1/resume` at a single node",
                advice::REGION_RESUME
            ),
        ),
        _ => node.failed(problem, &format!("follow `{}` and the node's log", advice::STATUS)),
    }
}

fn setting_fix(setting: &str) -> String {
    let change = format!("change {setting} at that server and in its configuration file");
    let hosted = "if a hosted service has a durable log of its own, set accepted_risks";
    match setting {
        "fsync" => format!("{change}; {hosted}.postgres_external_log"),
        "appendonly" | "appendfsync" => format!("{change}; {hosted}.redis_external_log"),
        "log functions" => {
            "grant the role these functions; on Aurora, set rds.logical_replication = 1".to_owned()
        }
        _ => change,
    }
}

fn judge_links(name: &str, node: &NodeDiagnosis, regions: &[&RegionName]) -> Vec<CheckLine> {
    let link = |check: &'static str, to: &str, key: &str, result: &ProbeResult| {
        let subject = format!("{name} to {to}");
        let check = NamedCheck(check, &subject);
        match result {
            Ok(()) => check.ok("connects, with trusted certificates"),
            Err(error) => check.unreachable(error, key),
        }
    };
    let mut lines = Vec::new();
    for (url, result) in &node.arbiters {
        lines.push(link("arbiter", url, "arbiter.urls", result));
    }
    for (peer, result) in &node.peers {
        lines.push(link("peer", peer.as_str(), &format!("peers.{peer}"), result));
    }

    let check = NamedCheck("peer", name);
    for &region in regions {
        if *region != node.region && !node.arbiters.is_empty() && !node.peers.contains_key(region) {
            let fix = format!("set peers.{region}, and restart the node");
            lines.push(check.failed(format!("has no address of {region}"), &fix));
        }
    }
    if !lines.iter().any(|line| line.check == "peer") {
        lines.push(check.skipped("[peers] is not configured"));
    }
    lines
}

/// One line for each certificate with a problem, or else for the first to end.
fn judge_certificates(name: &str, node: &NodeDiagnosis) -> Vec<CheckLine> {
    let check = NamedCheck("certificate", name);
    let mut ends: Vec<_> = node.certificates.iter().collect();
    ends.sort_by_key(|(_, end)| end.as_ref().ok().copied());
    let lines = ends.into_iter().map(|(place, end)| match end {
        Ok(end) => INTERNAL.judge(name, place, *end),
        Err(error) if place.contains("://") => {
            check.unreachable(format!("{place}: {error}"), "its address at the node")
        }
        Err(error) => check.failed(format!("{place}: {error}"), "copy the file to the node again"),
    });
    let (problems, sound): (Vec<_>, Vec<_>) = lines.partition(|line| line.fix.is_some());
    if !problems.is_empty() {
        return problems;
    }
    vec![sound.into_iter().next().unwrap_or_else(|| check.skipped("none is configured"))]
}

fn judge_mail(name: &str, login: Option<&ProbeResult>) -> CheckLine {
    let check = NamedCheck("mail", name);
    match login {
        None => check.skipped("[mail] is not configured, so buyers get no mails"),
        Some(Ok(())) => check.ok("the server accepts the node; no mail was sent"),
        // SMTP's codes 530 to 538 are about the login.
        Some(Err(error)) if error.contains("(53") || error.contains("authentication") => {
            let fix = "correct mail.password_file or the user in mail.smtp_url; restart the node";
            check.failed(error, fix)
        }
        Some(Err(error)) => check.unreachable(error, "mail.smtp_url"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::CheckVerdict::{Failed, Skipped, Warning};

    #[test]
    fn each_reason_for_not_being_ready_has_its_own_fix() {
        for (problem, result, fix) in [
            ("redis: a:1 (Password authentication failed)", Failed, "redis.password_file"),
            ("redis: a:1 (a replica is missing)", Failed, "redis.wait_replicas"),
            ("redis: a:1 (Connection refused)", Failed, "redis.urls"),
            ("postgres: not read for 9 s", Failed, "postgres.host"),
            ("clock: the clock of Redis is 9 s behind the arbiters", Failed, "chronyc"),
            ("unsafe setting fsync: fsync is off", Failed, "change fsync"),
            ("unsafe setting appendonly: it is off", Failed, "accepted_risks.redis_external_log"),
            ("unsafe setting log functions: wal_level", Failed, "rds.logical_replication"),
            ("draining, as requested by an operator", Warning, "resume"),
            ("role intake: this node accepts no reservations", Skipped, ""),
            ("a reason of a later release", Failed, "status"),
        ] {
            let line = judge_problem("east", problem);
            assert_eq!(line.result, result, "{line}");
            assert!(line.fix.unwrap_or_default().contains(fix), "{problem}");
        }
    }

    #[test]
    fn a_key_in_file_and_settings_is_named_with_the_value_that_applies() {
        let mut shop = NodeShop::default();
        for key in [ShopKey::NAME, ShopKey::CONTACT, ShopKey::VAT_ID] {
            shop.file.set(key, "Old");
        }
        shop.document.set(ShopKey::NAME, "New");
        shop.document.set(ShopKey::CONTACT, "Old");
        let findings = Vec::from_iter(judge_shop("east", &shop).into_iter().map(|it| it.finding));
        assert_eq!(findings, ["name is New by the shop's settings, not the file's Old"]);
    }

    #[test]
    fn a_refused_mail_login_names_the_password() {
        let refused = Err("permanent error (535): 5.7.8 Bad credentials".to_owned());
        assert!(judge_mail("east", Some(&refused)).to_string().contains("mail.password_file"));
        assert_eq!(judge_mail("east", None).result, Skipped);
    }
}
