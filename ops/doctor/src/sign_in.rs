//! Judges `[jwt]` of the nodes by the answers of the identity provider.
//!
//! The issuer must be that of the discovery document, the node must get a key for signatures, and
//! `token_url` must answer a made-up code with `invalid_grant`. Other differences from the document
//! or between nodes are warnings.

use crate::check::{CheckLine, NamedCheck};
use region_api::wire::diagnosis::{
    OpenIdMetadata, ProbeResult, SignInDiagnosis, TokenEndpointRefusal,
};
use url::Url;

pub(crate) const CHECK: &str = "sign-in";

pub(crate) fn judge(name: &str, node: Option<&SignInDiagnosis>) -> Vec<CheckLine> {
    let check = NamedCheck(CHECK, name);
    let Some(node) = node else {
        return vec![check.skipped("the node reports no [jwt]; without it, all buyers are guests")];
    };
    let mut lines = match &node.discovered {
        Ok(document) => compare(check, node, document),
        Err(error) => vec![check.warning(
            format!("{} gives no discovery document: {error}", node.configured.issuer),
            "correct jwt.issuer, or compare [jwt] with the provider's manual",
        )],
    };
    if lines.is_empty() {
        lines.push(check.ok("[jwt] agrees with the provider's discovery document"));
    }
    lines.push(judge_keys(check, &node.keys));
    lines.push(match &node.exchange {
        Some(Ok(refusal)) => judge_client(check, refusal),
        Some(Err(error)) => check.unreachable(format!("jwt.token_url: {error}"), "jwt.token_url"),
        None => check.skipped("jwt.authorize_url is not set, so the pages have no sign-in"),
    });
    lines
}

/// A sign-in may begin at one node and end at any other.
pub(crate) fn judge_agreement(nodes: &[Option<&SignInDiagnosis>]) -> Option<CheckLine> {
    let settings = nodes.iter().map(|node| {
        node.map(|it| {
            let OpenIdMetadata { issuer, claims_supported, .. } = &it.configured;
            (issuer, claims_supported, &it.audience, it.exchange.is_some())
        })
    });
    let settings: Vec<_> = settings.collect();
    settings.array_windows().any(|[one, next]| one != next).then(|| {
        let fix = "give every node the same [jwt] and the same release";
        NamedCheck(CHECK, "all").warning("the nodes report different [jwt]", fix)
    })
}

/// One line for each difference from the discovery document.
fn compare(
    check: NamedCheck<'_>,
    node: &SignInDiagnosis,
    theirs: &OpenIdMetadata,
) -> Vec<CheckLine> {
    let (ours, mut lines) = (&node.configured, Vec::new());
    let mut differs = |key: &str, own: &str, named: &str, fails: bool| {
        let finding = format!("jwt.{key} is {own:?}, but the provider names {named:?}");
        let fix = format!("set jwt.{key} = {named:?}, and restart the node");
        lines.push(if fails { check.failed(finding, &fix) } else { check.warning(finding, &fix) });
    };
    if ours.issuer != theirs.issuer && !node.other_issuers.contains(&theirs.issuer) {
        differs("issuer", &ours.issuer, &theirs.issuer, true);
    }
    // Another address may work too: a custom domain, or one in a private network.
    for (key, own, named) in [
        ("authorize_url", &ours.authorization_endpoint, &theirs.authorization_endpoint),
        ("token_url", &ours.token_endpoint, &theirs.token_endpoint),
        ("jwks_url", &ours.jwks_uri, &theirs.jwks_uri),
    ] {
        if let (Some(own), Some(named)) = (own, named)
            && without_query(own) != without_query(named)
        {
            differs(key, own, named, false);
        }
    }

    // Providers' lists are often incomplete, so these are warnings.
    for (own, listed, fix) in [
        (
            &ours.token_endpoint_auth_methods_supported,
            &theirs.token_endpoint_auth_methods_supported,
            "change jwt.client_secret_post",
        ),
        (
            &ours.id_token_signing_alg_values_supported,
            &theirs.id_token_signing_alg_values_supported,
            "let the provider sign with RS256, or connect it through a broker",
        ),
        (
            &ours.claims_supported,
            &theirs.claims_supported,
            "sign in once; if that fails, add the claim to the tokens or change jwt.required_claim",
        ),
    ] {
        if let (Some(own), Some(listed)) = (own, listed)
            && !own.iter().any(|it| listed.contains(it))
        {
            let (own, listed) = (own.join(" or "), listed.join(", "));
            lines.push(check.warning(format!("the provider lists no {own}, only {listed}"), fix));
        }
    }
    lines
}

fn without_query(address: &str) -> Option<Url> {
    let mut url = Url::parse(address).ok()?;
    url.set_query(None);
    Some(url)
}

fn judge_keys(check: NamedCheck<'_>, keys: &ProbeResult<usize>) -> CheckLine {
    match keys {
        Ok(0) => check.failed(
            "jwt.jwks_url has no usable key for signatures",
            "give the provider a key for RS256 or ES256",
        ),
        Ok(count) => check.ok(format!("keys for signatures at jwt.jwks_url: {count}")),
        Err(error) if error.starts_with("answered") => check.failed(
            format!("jwt.jwks_url {error}"),
            "correct jwt.jwks_url, or let the provider's firewall admit the node",
        ),
        Err(error) => check.unreachable(format!("jwt.jwks_url: {error}"), "jwt.jwks_url"),
    }
}

fn judge_client(check: NamedCheck<'_>, refusal: &TokenEndpointRefusal) -> CheckLine {
    let finding = format!("jwt.token_url {}", refusal.text);
    match (refusal.status, refusal.error.as_deref()) {
        (_, Some("invalid_grant")) => {
            check.ok("jwt.token_url refuses a made-up code, and does not object to the client")
        }
        (401, _) | (_, Some("invalid_client" | "unauthorized_client")) => check.failed(
            finding,
            "correct jwt.audience, jwt.client_secret_file or jwt.client_secret_post, and restart \
             the node",
        ),
        (200 | 400 | 429, Some(_)) => check.warning(finding, "open /me and sign in once"),
        _ => check.failed(
            finding,
            "correct jwt.token_url, or let the provider's firewall admit the node",
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    /// A sound diagnosis with one other value.
    fn diagnosis(pointer: &str, value: Value) -> SignInDiagnosis {
        let metadata = json!({
            "issuer": "https://id.example",
            "jwks_uri": "https://id.example/keys",
            "authorization_endpoint": "https://id.example/authorize",
            "token_endpoint": "https://id.example/token",
            "token_endpoint_auth_methods_supported": ["client_secret_basic"],
            "id_token_signing_alg_values_supported": ["RS256"],
            "claims_supported": ["email_verified"],
        });
        let mut node = json!({
            "configured": metadata, "other_issuers": ["id.example"], "audience": "shop",
            "discovered": { "Ok": metadata }, "keys": { "Ok": 1 },
            "exchange": { "Ok": { "status": 400, "error": "invalid_grant", "text": "answered" } },
        });
        *node.pointer_mut(pointer).unwrap() = value;
        serde_json::from_value(node).unwrap()
    }

    /// Expects one line that is not `ok`, or none if `result` is empty.
    fn check(pointer: &str, value: Value, result: &str, words: &str) {
        let lines = judge("east", Some(&diagnosis(pointer, value)));
        let mut lines: Vec<String> = lines.iter().map(ToString::to_string).collect();
        lines.retain(|line| !line.starts_with("ok"));
        assert_eq!(lines.len(), usize::from(!result.is_empty()), "{pointer}: {lines:?}");
        assert!(lines.iter().all(|it| it.starts_with(result) && it.contains(words)), "{lines:?}");
    }

    #[test]
    fn each_difference_from_the_discovery_document_names_its_key() {
        for (field, value, result, words) in [
            ("issuer", "https://id.example/", "FAILED", "jwt.issuer = \"https://id.example/\""),
            ("issuer", "id.example", "", ""),
            ("authorization_endpoint", "https://id.example/a", "warning", "jwt.authorize_url"),
            ("authorization_endpoint", "https://ID.example:443/authorize?p=1", "", ""),
            ("token_endpoint", "https://id.example/t", "warning", "jwt.token_url"),
            ("jwks_uri", "https://id.example/k", "warning", "jwt.jwks_url"),
            ("token_endpoint_auth_methods_supported/0", "none", "warning", "client_secret_post"),
            ("id_token_signing_alg_values_supported/0", "HS256", "warning", "broker"),
            ("claims_supported/0", "email", "warning", "jwt.required_claim"),
        ] {
            check(&format!("/discovered/Ok/{field}"), json!(value), result, words);
        }
        check("/discovered/Ok/claims_supported", Value::Null, "", "");
    }

    #[test]
    fn each_failed_request_names_its_key() {
        check("/discovered", json!({ "Err": "answered 404" }), "warning", "jwt.issuer");
        check("/keys/Ok", json!(0), "FAILED", "no usable key");
        check("/keys", json!({ "Err": "answered 403" }), "FAILED", "provider's firewall");
        check("/exchange", json!({ "Err": "dns error" }), "FAILED", "DNS record");
        check("/exchange/Ok/error", json!("invalid_client"), "FAILED", "jwt.client_secret_file");
        check("/exchange/Ok/error", json!("invalid_request"), "warning", "sign in once");
        check("/exchange/Ok/error", Value::Null, "FAILED", "correct jwt.token_url");
        check("/exchange", Value::Null, "skipped", "no sign-in");
    }

    #[test]
    fn all_nodes_need_the_same_client() {
        let [shop, app] = ["shop", "app"].map(|client| diagnosis("/audience", json!(client)));
        for other in [Some(&app), None] {
            assert!(judge_agreement(&[Some(&shop), other]).is_some());
            assert!(judge_agreement(&[other, other]).is_none());
        }
    }
}
