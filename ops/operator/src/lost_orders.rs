//! Has a restored region issue the paid orders of its lost time again, before its sale resumes. The
//! region refunds every payment that is left.

use crate::output;
use anyhow::Result;
use arbiter_api::continuation::{
    ContinuationStep, DatabaseIdentity, LostPayment, LostPaymentPage, RegionRooms, ReissueRooms,
};
use cluster::client::{AdminClient, ErrorAnswer};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Duration;

const NODE_PATH: &str = "/v1/continuation";
/// How long the provider may be silent. With the 68 s after which `region continue` gives up its
/// preview, the sale waits for less than two minutes.
const PROVIDER_PATIENCE: Duration = Duration::from_secs(45);
const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// Each order is a transaction, and a node must answer within ten seconds.
const ORDERS_PER_STEP: usize = 25;

/// Lists the payments that the database lacks. If the provider fails, returns those found so far.
pub(crate) async fn find_payments(node: &AdminClient) -> Vec<LostPayment> {
    let (mut found, mut position) = (Vec::new(), None);
    loop {
        let step = ContinuationStep::FindLostPayments { position };
        match with_patience(PROVIDER_PATIENCE, || node.put::<LostPaymentPage>(NODE_PATH, &step))
            .await
        {
            Ok(LostPaymentPage { payments, next }) => {
                found.extend(payments);
                position = next;
            }
            Err(error) => {
                output::note(format_args!(
                    "warning: not all lost orders were found, and the others will be refunded: \
                     {error:#}"
                ));
                position = None;
            }
        }
        if position.is_none() {
            return found;
        }
    }
}

/// Repeats a call until it is answered or refused, or the time is over.
async fn with_patience<T, F: Future<Output = Result<T>>>(
    patience: Duration,
    call: impl Fn() -> F,
) -> Result<T> {
    let is_refusal = |answer: &ErrorAnswer| answer.status.is_client_error();
    let attempts = async {
        loop {
            match call().await {
                Err(error) if !error.downcast_ref().is_some_and(is_refusal) => {}
                answer => return answer,
            }
            tokio::time::sleep(RETRY_PAUSE).await;
        }
    };
    let answer = tokio::time::timeout(patience, attempts).await;
    answer.unwrap_or_else(|_| Err(anyhow::anyhow!("the payment provider does not answer")))
}

/// Returns the payments whose orders were issued again. Without a `continuation`, they take the
/// tickets that the region has.
pub(crate) async fn reissue(
    node: &AdminClient,
    mut payments: Vec<LostPayment>,
    continuation: Option<(DatabaseIdentity, &RegionRooms)>,
) -> Result<BTreeSet<String>> {
    // Of two payments for a seat, the one for the earlier hold came too late.
    payments.sort_by_cached_key(|it| (it.concert.clone(), Reverse(it.held_at_s)));
    let mut issued = BTreeSet::new();
    for of_concert in payments.chunk_by(|a, b| a.concert == b.concert) {
        let concert = of_concert[0].concert.parse()?;
        let rooms = continuation.map(|(identity, rooms)| {
            let tiers = rooms.concerts.get(&concert).cloned().unwrap_or_default();
            ReissueRooms { identity, concert, tiers }
        });
        let paid_entries = BTreeSet::from_iter(of_concert.iter().map(|payment| payment.entry));
        for payments in of_concert.chunks(ORDERS_PER_STEP) {
            let step = ContinuationStep::Reissue {
                payments: payments.to_vec(),
                paid_entries: paid_entries.clone(),
                rooms: rooms.clone(),
            };
            issued.extend(node.put::<Vec<String>>(NODE_PATH, &step).await?);
        }
    }
    Ok(issued)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_silent_or_failing_provider_is_given_up() {
        let patience = Duration::from_millis(20);
        let silent = with_patience(patience, std::future::pending::<Result<()>>).await;
        let failing = with_patience(patience, || async { Err(anyhow::anyhow!("reset")) }).await;
        for answer in [silent, failing] {
            assert_eq!(answer.unwrap_err().to_string(), "the payment provider does not answer");
        }
    }
}
