//! Crowds of simulated buyers, and the check of the books after their sale.

use lab::test_sale::TestSale;
use load::LoadOptions;
use load::crowd_plan::ArrivalCurve;
use std::time::Duration;
use verify::AuditVerdict;

/// Number of buyers in tests of lost regions and cancelled concerts: `BOXOFFICE_TEST_BUYERS`, by
/// default what a few seconds are enough for.
pub fn crowd_size(default: usize) -> usize {
    let size = std::env::var("BOXOFFICE_TEST_BUYERS").ok();
    size.map_or(default, |size| size.parse().expect("BOXOFFICE_TEST_BUYERS must be a number"))
}

/// Buyers who arrive evenly. Some cancel, some do not pay, and some send each join twice.
pub fn crowd(concert: &str, users: u64, over: Duration) -> LoadOptions {
    LoadOptions {
        concert: concert.to_owned(),
        users,
        seed: users,
        spread: None,
        via: None,
        over,
        curve: ArrivalCurve::Flat,
        lapse: 0.1,
        cancel: 0.05,
        double: 0.1,
        // Holds are short in tests. The poll interval that the region recommends is made for holds
        // of minutes.
        poll_every: Some(Duration::from_millis(700)),
        patience: None,
        say_goodbye: false,
        pay_after: Duration::ZERO,
        codes: None,
        waiting_list: None,
        touts: 0,
        mail_viewer: None,
        expects_drain: false,
        until: Duration::from_secs(150),
    }
}

/// Runs the checks of `ops verify`, which must pass and must have had something to check.
pub async fn verify_books(sale: &impl TestSale) -> AuditVerdict {
    let verdict = sale.verify().await.unwrap();
    assert!(verdict.ok, "{:#?}", verdict.problems);
    assert!(verdict.looked_at.ledger_rows > 0, "{:?}", verdict.looked_at);
    verdict
}
