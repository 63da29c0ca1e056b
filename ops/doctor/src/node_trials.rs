//! The checks for which each node writes at an outside service. They move no money, also with a
//! live key.
//!
//! For `checkout`, a node opens a payment page at an origin that browsers may go to, and expires
//! it. A page that lacks a configured method is a warning, and so is a refusal with a live key
//! while no paid concert is on sale. For `wallet`, it gets a token and stores the draft class
//! `boxoffice-doctor` at Google.

use crate::check::{CheckLine, NamedCheck};
use crate::node_visit::VisitedNode;
use crate::payment_pages::{self, PagePrice, PriceSource};
use region_api::wire::diagnosis::ProviderKeyMode;
use region_api::wire::trials::TrialRequest;

pub(crate) const WALLET_CHECK: &str = "wallet";

pub(crate) async fn run(node: &VisitedNode, price: PagePrice) -> Vec<CheckLine> {
    let mut lines = Vec::new();
    // A key that is refused has its own line.
    if let Some(account) = node.diagnosis.provider.as_ref().filter(|it| it.forbidden.is_ok()) {
        lines.push(try_payment_page(node, account.mode, price).await);
    }
    if node.diagnosis.trials.has_google_wallet {
        lines.push(try_google_wallet(node).await);
    }
    lines
}

async fn try_payment_page(
    node: &VisitedNode,
    mode: ProviderKeyMode,
    tried: PagePrice,
) -> CheckLine {
    let (check, price) = (NamedCheck(payment_pages::CHECK, &node.name), tried.price);
    match node.run_trial(TrialRequest::PaymentPage { price }).await {
        Ok(page) => payment_pages::judge(check, &page, false).unwrap_or_else(|| {
            check.ok(format!("opened a payment page for {price}, and expired it"))
        }),
        Err(error) => judge_refusal(check, &format!("{error:#}"), mode, tried),
    }
}

/// A live account need not take a currency in which nothing is on sale.
fn judge_refusal(
    check: NamedCheck,
    error: &str,
    mode: ProviderKeyMode,
    tried: PagePrice,
) -> CheckLine {
    let fix = "let the key in payments.secret_key_file write checkout sessions, complete the \
               account in the provider's dashboard, or correct payments.methods";
    if mode == ProviderKeyMode::Test || tried.source == PriceSource::OnSale {
        return check.failed(error, fix);
    }
    check.warning(format!("{error} (tried {}, as no paid concert is on sale)", tried.price), fix)
}

async fn try_google_wallet(node: &VisitedNode) -> CheckLine {
    let check = NamedCheck(WALLET_CHECK, &node.name);
    match node.run_trial(TrialRequest::GoogleWallet).await {
        Ok(_) => check.ok("Google Wallet gives a token, and stores a class"),
        Err(error) => check.failed(
            error,
            "enable the Wallet API, make the account in seller.google_wallet.key_file a developer \
             of the issuer, or correct seller.google_wallet.issuer_id",
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::check::CheckVerdict::{Failed, Warning};

    #[test]
    fn a_refused_page_only_warns_if_the_key_is_live_and_no_buyer_needs_its_price() {
        for (mode, source, expected) in [
            (ProviderKeyMode::Live, PriceSource::OnSale, Failed),
            (ProviderKeyMode::Live, PriceSource::TestTicket, Warning),
            (ProviderKeyMode::Test, PriceSource::TestTicket, Failed),
        ] {
            let tried = PagePrice { price: payment_pages::test_price(), source };
            assert_eq!(judge_refusal(NamedCheck("", ""), "no", mode, tried).result, expected);
        }
    }
}
