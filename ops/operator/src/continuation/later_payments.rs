//! Describes what the provider knows of the time after the backup.

use anyhow::{Context as _, Result};
use arbiter_api::ConcertOrder;
use cluster::home::ClusterHome;
use quota_protocol::RegionId;
use region_api::money::amount_text;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use verify::lost_time::{LaterOutcome, LaterPayment, LostTime, MassRefund};

/// The lines about money, before the question.
pub(super) fn describe(
    lost: &LostTime,
    concerts: &[ConcertOrder],
    have_arbiters_survived: bool,
) -> Vec<String> {
    let mut lines = vec![match lost.payments.is_empty() {
        true => "The provider has no payment that the database lacks.".to_owned(),
        false => "The provider has payments that the database lacks:".to_owned(),
    }];
    let find = |name: &str| concerts.iter().find(|order| order.concert.as_str() == name);

    // The number of payments and their sum.
    let mut sums: BTreeMap<(&str, LaterOutcome, &str), (u64, i64)> = BTreeMap::new();
    for LaterPayment { concert, amount, currency, outcome, .. } in &lost.payments {
        let (count, sum) = sums.entry((concert.as_str(), *outcome, currency)).or_default();
        (*count, *sum) = (*count + 1, *sum + amount);
    }
    for ((concert, outcome, currency), (count, sum)) in sums {
        let missing = if find(concert).is_none() { " (this concert is lost too)" } else { "" };
        let outcome = match outcome {
            LaterOutcome::GoesBack => "LOST, and to be issued again or refunded",
            LaterOutcome::IssuedAgain => "issued again",
            LaterOutcome::WentBack => "refunded already",
            LaterOutcome::Kept => "kept, for a hold of the backup or copied tickets",
            LaterOutcome::Withheld => "LOST and NOT refunded: it may have been played and archived",
        };
        let sum = amount_text(sum, currency);
        lines.push(format!("  {concert}{missing}: {count} with {sum} in total, {outcome}"));
    }

    for (concert, MassRefund { refunded, orders }) in &lost.mass_refunds {
        if find(concert.as_str()).is_none_or(|order| order.cancelled_at.is_some()) {
            continue;
        }
        if have_arbiters_survived {
            lines.push(format!(
                "{concert} was not cancelled, the arbiters say, although {refunded} of its \
                 {orders} orders were refunded since."
            ));
        } else {
            lines.push(format!(
                "{concert} MAY HAVE BEEN CANCELLED: {refunded} of its {orders} orders were \
                 refunded since. Its sale does not resume. If it or one of its days was cancelled, \
                 repeat that with `cargo ops concert cancel {concert}`."
            ));
        }
    }
    lines
}

/// Writes all payments into a new file of the home: afterwards, nothing tells them from the others.
pub(super) fn write_list(
    home: &ClusterHome,
    region: RegionId,
    payments: Option<&[LaterPayment]>,
) -> Result<Option<PathBuf>> {
    let Some(payments) = payments.filter(|payments| !payments.is_empty()) else { return Ok(None) };
    let now_ms = crate::clock::now().ms();
    let file = home.path().join(format!("later-payments-{region}-{now_ms}.csv"));
    write_to(&file, payments)?;
    crate::output::note(format_args!("The later payments are listed in {}", file.display()));
    Ok(Some(file))
}

/// Corrects the outcomes of the `issued` payments, also in the file of [`write_list`].
pub(super) fn note_issued(
    file: &Path,
    payments: &mut [LaterPayment],
    issued: &BTreeSet<String>,
) -> Result<()> {
    for payment in payments.iter_mut().filter(|payment| issued.contains(&payment.intent)) {
        payment.outcome = LaterOutcome::IssuedAgain;
    }
    write_to(file, payments)
}

fn write_to(file: &Path, payments: &[LaterPayment]) -> Result<()> {
    let mut text = "payment,concert,minor_units,currency,outcome\n".to_owned();
    for LaterPayment { intent, concert, amount, currency, outcome } in payments {
        let outcome = crate::output::state_text(outcome);
        text += &format!("{intent},{concert},{amount},{currency},{outcome}\n");
    }
    std::fs::write(file, text).with_context(|| format!("writing {}", file.display()))
}
