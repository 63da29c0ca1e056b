//! The provider's payment page, which every buyer with a browser needs: the prices to try it with,
//! the way to it through the hold's form, and what it must offer.

use crate::check::{CheckLine, NamedCheck};
use crate::limits::{CONCERT_PAGES_MAX, GUESSED_PRICE, STEP_TIMEOUT, TEST_PRICE_CENTS};
use crate::node_visit::VisitedNode;
use crate::requests::{fetch, repeat, send};
use crate::test_concert::{TestConcert, TestedShop};
use crate::test_order::TestOrder;
use anyhow::{Result, ensure};
use region_api::payment_provider::check_chargeable;
use region_api::wire::diagnosis::TEST_CONCERT_PREFIX;
use region_api::wire::trials::{TrialReport, TrialRequest};
use region_api::wire::{ConcertList, ConcertState};
use region_api::{Currency, Money};
use reqwest::Method;
use std::collections::BTreeMap;

pub(crate) const CHECK: &str = "checkout";

/// A price for the payment page in one currency.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PagePrice {
    pub(crate) price: Money,
    pub(crate) source: PriceSource,
}

/// Where a price comes from, the most important first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PriceSource {
    OnSale,
    TestTicket,
    /// Only `payments.methods` names its currency, so no buyer needs it yet.
    Guessed,
}

pub(crate) fn test_price() -> Money {
    Money { amount: TEST_PRICE_CENTS, currency: Currency::new("EUR").expect("a valid code") }
}

/// One price for each currency that is on sale or has its own methods, and the test ticket's. A
/// currency on sale comes first, with its highest price.
pub(crate) async fn find_prices(shop: &TestedShop<'_>) -> Vec<PagePrice> {
    let mut prices = BTreeMap::new();
    let mut add = |price: Money, source| {
        if price.amount > 0 && check_chargeable(price).is_ok() {
            prices.insert(price.currency, PagePrice { price, source });
        }
    };
    let settings = shop.nodes.iter().map(|node| &node.diagnosis.trials);
    for currency in settings.flat_map(|it| it.methods.keys()).flat_map(|it| Currency::new(it)) {
        add(Money { amount: GUESSED_PRICE, currency }, PriceSource::Guessed);
    }
    let test = test_price();
    add(test, PriceSource::TestTicket);

    let mut on_sale = list_prices(shop).await;
    on_sale.sort_by_key(|price| price.amount);
    for price in on_sale {
        add(if price.currency == test.currency { test } else { price }, PriceSource::OnSale);
    }
    let mut prices = Vec::from_iter(prices.into_values());
    prices.sort_by_key(|it| it.source);
    prices
}

/// A list that cannot be read has failed the check `shop`.
async fn list_prices(shop: &TestedShop<'_>) -> Vec<Money> {
    let Some(address) = shop.addresses().pop_first() else { return Vec::new() };
    let (mut prices, mut after) = (Vec::new(), None::<String>);
    for _ in 0..CONCERT_PAGES_MAX {
        let request = shop.http.get(format!("{address}/v1/concerts")).query(&[("after", &after)]);
        let Ok(mut list) = fetch::<ConcertList>(request).await else { break };
        list.concerts.retain(|it| {
            it.state != ConcertState::Cancelled
                && !it.concert.as_str().starts_with(TEST_CONCERT_PREFIX)
        });
        prices.extend(list.concerts.iter().flat_map(|it| &it.tiers).map(|tier| tier.price));
        after = list.next;
        if after.is_none() {
            break;
        }
    }
    prices
}

/// Goes to the page through the form, and gives the tickets back. With `is_strict`, a page that
/// offers only cards in place of the configured methods fails.
pub(crate) async fn try_form<'a>(
    concert: &TestConcert<'a>,
    address: &'a str,
    price: &PagePrice,
    is_strict: bool,
) -> CheckLine {
    let subject = format!("{address} in {}", price.price.currency.as_str());
    let check = NamedCheck(CHECK, &subject);
    let fix = "the node's log has the cause. The proxy must pass cookies and Origin, and the \
               provider must take this currency with the list in payments.methods";
    match open_and_cancel(concert, address, price.price.currency).await {
        Ok(page) => {
            let passed = "the form leads to the payment page, which expires with its hold";
            judge(check, &page, is_strict).unwrap_or_else(|| check.ok(passed))
        }
        Err(error) if price.source == PriceSource::Guessed && !is_strict => {
            check.warning(error, fix)
        }
        Err(error) => check.failed(error, fix),
    }
}

async fn open_and_cancel<'a>(
    concert: &TestConcert<'a>,
    address: &'a str,
    currency: Currency,
) -> Result<TrialReport> {
    let order = TestOrder::hold(concert, address, currency, 1).await?;
    let target = order.open_payment_page().await?;
    let payment = order.find_payment().await?;
    ensure!(target.contains(&payment), "the form does not lead to the page of {payment}");
    let page = read_payment(order.node, &payment).await?;

    send(order.request(Method::DELETE, "")).await?;
    let find_expiry = || async {
        let page = read_payment(order.node, &payment).await?;
        let has_expired = page.answers.iter().any(|it| it.body["status"] == "expired");
        ensure!(has_expired, "the page of a cancelled hold can still be paid");
        Ok(())
    };
    repeat(STEP_TIMEOUT, find_expiry).await?;
    Ok(page)
}

pub(crate) async fn read_payment(node: &VisitedNode, payment: &str) -> Result<TrialReport> {
    node.run_trial(TrialRequest::Read { payment: payment.to_owned() }).await
}

/// The fault of a page that has opened, if it has one.
pub(crate) fn judge(check: NamedCheck, page: &TrialReport, is_strict: bool) -> Option<CheckLine> {
    if let Some(origin) = &page.blocked_origin {
        let fix = format!("set payments.checkout_origin = \"{origin}\", and restart the node");
        return Some(check.failed("browsers block the way to the payment page", &fix));
    }
    let finding = format!("the payment page lacks {}", page.missing_methods.join(", "));
    let fix = "turn these methods on in the provider's dashboard, or take them out of \
               payments.methods; `payments.options_refused` in the node's log has the reason";
    (!page.missing_methods.is_empty())
        .then(|| if is_strict { check.failed(finding, fix) } else { check.warning(finding, fix) })
}
