//! Judges the provider's keys and webhook endpoints.
//!
//! A key must be able to read all objects that a node uses. An enabled endpoint must be at an
//! address of the shop, and have all events. Another API version is a warning.

use crate::check::{CheckLine, NamedCheck};
use region_api::payment_provider::{STRIPE_API_VERSION, WEBHOOK_EVENTS};
use region_api::wire::diagnosis::{ProviderDiagnosis, ProviderEndpoint, ProviderKeyMode};
use url::Url;

const WEBHOOK_PATH: &str = "/v1/webhooks/stripe";
/// Only draws with saved cards need it.
const SAVED_CARD_EVENT: &str = "checkout.session.completed";
/// `charge.refund.updated` reports the same, and our API version has no `refund.failed`.
const OPTIONAL_EVENTS: [&str; 2] = ["refund.updated", "refund.failed"];

pub(crate) fn judge_key(name: &str, provider: Option<&ProviderDiagnosis>) -> CheckLine {
    let check = NamedCheck("provider", name);
    let Some(provider) = provider else {
        return check.skipped("[payments] is not configured, so only free concerts sell");
    };
    let key_fix = "write a secret key from the provider's dashboard into payments.secret_key_file";
    let rights_fix = "let the key in payments.secret_key_file write payment intents, checkout \
                      sessions and refunds, and read disputes and events";
    match (&provider.forbidden, provider.mode) {
        (Err(error), _) => match error.split_once(": 401 ") {
            Some((_, why)) => check.failed(format!("the key is refused: {why}"), key_fix),
            None if error.contains("permission") => check.failed(error, rights_fix),
            None if error.contains("secret_key_required") => check.failed(error, key_fix),
            None => check.failed(error, "correct payments.api_url, or let the node connect to it"),
        },
        (Ok(forbidden), _) if !forbidden.is_empty() => {
            check.failed(format!("the key may not read {}", forbidden.join(", ")), rights_fix)
        }
        (_, ProviderKeyMode::Test) => check.ok("accepts the test key; buyers pay no real money"),
        (_, ProviderKeyMode::Live) => check.ok("accepts the live key"),
        (_, ProviderKeyMode::Unclear) => {
            check.warning("accepts a key of an unknown kind, which counts as live", key_fix)
        }
    }
}

/// Fails if buyers would pay real money at some nodes only. `None` is a node without a provider.
pub(crate) fn judge_modes(modes: &[Option<ProviderKeyMode>]) -> Option<CheckLine> {
    let is_test = |mode: Option<ProviderKeyMode>| mode.map(|mode| mode == ProviderKeyMode::Test);
    modes.array_windows().any(|&[mode, next]| is_test(mode) != is_test(next)).then(|| {
        let fix = "give every node a key of the same account and mode in payments.secret_key_file";
        NamedCheck("provider", "all").failed("the nodes' keys differ in their mode", fix)
    })
}

/// The reason why these keys allow no test purchase.
pub(crate) fn purchase_obstacle(modes: &[Option<ProviderKeyMode>]) -> Option<&'static str> {
    if modes.iter().flatten().any(|mode| *mode != ProviderKeyMode::Test) {
        return Some("a key is or may be live, so no money is moved");
    }
    (modes.is_empty() || modes.contains(&None)).then_some("[payments] is not configured")
}

/// `shops` are the base URLs at which a webhook reaches this node's region, the preferred first.
pub(crate) fn judge_endpoints(
    name: &str,
    provider: &ProviderDiagnosis,
    shops: &[&str],
) -> CheckLine {
    let check = NamedCheck("endpoint", name);
    let all = match &provider.endpoints {
        Ok(all) => all,
        Err(error) => return check.skipped(format!("the webhook endpoints are unread: {error}")),
    };
    let is_ours = |it: &&ProviderEndpoint| shops.iter().any(|shop| leads_to(&it.url, shop));
    let ours: Vec<_> = all.iter().filter(is_ours).filter(|it| it.status == "enabled").collect();
    let Some(first) = ours.first() else {
        let finding = "no enabled webhook endpoint has the shop's address";
        let shop = shops.first().copied().unwrap_or_default();
        let fix = format!("add or enable {shop}{WEBHOOK_PATH} in the provider's dashboard");
        // `stripe listen` needs no endpoint, and the purchase shows whether webhooks arrive.
        return match provider.mode {
            ProviderKeyMode::Test => check.warning(finding, &fix),
            _ => check.failed(finding, &fix),
        };
    };

    let selected: Vec<&str> =
        ours.iter().flat_map(|it| &it.enabled_events).map(String::as_str).collect();
    let needed = WEBHOOK_EVENTS.into_iter().filter(|it| !OPTIONAL_EVENTS.contains(it));
    let missing: Vec<_> = needed.filter(|it| !selected.contains(it)).collect();
    if !missing.is_empty() && !selected.contains(&"*") {
        let fix = format!("select {} in the provider's dashboard", missing.join(", "));
        return check.failed(format!("{} lacks events", first.url), &fix);
    }
    if let Some(other) =
        ours.iter().find(|it| it.api_version.as_deref() != Some(STRIPE_API_VERSION))
    {
        let version = other.api_version.as_deref().unwrap_or("of the account");
        let fix =
            format!("create the endpoint again by the API, with api_version={STRIPE_API_VERSION}");
        return check.warning(format!("{} has the API version {version}", other.url), &fix);
    }
    let finding = format!("{} has all events and the right version", first.url);
    if selected.contains(&SAVED_CARD_EVENT) || selected.contains(&"*") {
        return check.ok(finding);
    }
    check.ok(format!("{finding}; for draws with saved cards, also select {SAVED_CARD_EVENT}"))
}

/// A webhook to an address of several regions reaches one of them, which must then forward it.
pub(crate) fn judge_sharing(
    name: &str,
    provider: &ProviderDiagnosis,
    shops: &[&str],
    of_others: &[&str],
) -> Option<CheckLine> {
    let finding = "shares its address with another region, and drops that region's webhooks";
    let fix = "give each region its own address and endpoint, or set \
               payments.webhooks_to_all_regions = false";
    let is_shared = shops.iter().all(|shop| of_others.contains(shop));
    (provider.needs_own_endpoint && is_shared)
        .then(|| NamedCheck("endpoint", name).warning(finding, fix))
}

fn leads_to(endpoint: &str, shop: &str) -> bool {
    Url::parse(endpoint).is_ok_and(|url| Url::parse(&format!("{shop}{WEBHOOK_PATH}")) == Ok(url))
}

#[cfg(test)]
mod tests {
    use super::*;
    use ProviderKeyMode::{Live, Test, Unclear};

    fn live_account(change: fn(&mut ProviderEndpoint)) -> ProviderDiagnosis {
        let mut endpoint = ProviderEndpoint {
            url: format!("https://tickets.example{WEBHOOK_PATH}"),
            status: "enabled".to_owned(),
            enabled_events: WEBHOOK_EVENTS.map(String::from).to_vec(),
            api_version: Some(STRIPE_API_VERSION.to_owned()),
        };
        change(&mut endpoint);
        let (forbidden, endpoints) = (Ok(Vec::new()), Ok(vec![endpoint]));
        ProviderDiagnosis { mode: Live, forbidden, endpoints, needs_own_endpoint: false }
    }

    #[test]
    fn an_endpoint_needs_the_shop_s_address_all_events_and_the_version() {
        let check = |change: fn(&mut ProviderEndpoint), result: &str, words: &str| {
            let shops = ["https://tickets.example:443"];
            let line = judge_endpoints("east", &live_account(change), &shops).to_string();
            assert!(line.starts_with(result) && line.contains(words), "{line}");
        };
        check(|_| (), "ok", "with saved cards, also select checkout.session.completed");
        check(|it| it.enabled_events = vec!["*".into()], "ok", "all events");
        check(
            |it| it.enabled_events.retain(|name| !name.starts_with("refund.")),
            "ok",
            "all events",
        );
        check(|it| it.url.push('/'), "FAILED", "add or enable");
        check(|it| it.status = "disabled".into(), "FAILED", "add or enable");
        check(|it| it.enabled_events.truncate(10), "FAILED", "select charge.dispute.closed in");
        check(|it| it.api_version = None, "warning", STRIPE_API_VERSION);
    }

    #[test]
    fn a_restricted_key_must_read_events_but_not_endpoints() {
        let mut account = live_account(|_| ());
        (account.forbidden, account.endpoints) = (Ok(vec!["events".into()]), Err("403".into()));
        assert!(judge_key("east", Some(&account)).to_string().starts_with("FAILED"));
        assert!(judge_endpoints("east", &account, &[]).to_string().starts_with("skipped"));
    }

    #[test]
    fn a_purchase_needs_a_test_key_at_every_node() {
        assert_eq!(purchase_obstacle(&[Some(Test), Some(Test)]), None);
        assert!(purchase_obstacle(&[]).is_some());
        for other in [Some(Live), Some(Unclear), None] {
            assert!(purchase_obstacle(&[Some(Test), other]).is_some());
            assert!(judge_modes(&[Some(Test), other]).is_some());
            assert!(judge_modes(&[other, other]).is_none());
        }
    }

    #[test]
    fn regions_with_one_address_must_forward_webhooks() {
        let mut account = live_account(|_| ());
        assert!(judge_sharing("east", &account, &["all"], &["all"]).is_none());
        account.needs_own_endpoint = true;
        assert!(judge_sharing("east", &account, &["all"], &["all"]).is_some());
        assert!(judge_sharing("east", &account, &["all", "east"], &["all"]).is_none());
    }
}
