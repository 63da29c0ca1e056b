//! The route that writes a region off.
//!
//! Invariant: the place of a copied ticket does not return to the pool. The copy admits after the
//! write-off, so that place would be sold twice.

use std::collections::{BTreeMap, BTreeSet};

use arbiter_api::{
    WriteOffRequest,
    copied_sales::{PoolCopies, check_count},
};
use arbiter_state::log_entry::{EntryPayload, OperatorCommand};
use axum::extract::{Query, rejection::QueryRejection};
use quota_protocol::{Issuer, PoolId, QuotaCommand, RegionId, SeatSet, command::CountedSales};
use region_api::{Code, RegionName, wire::ticket_copies::CopiedSales};
use serde::Deserialize;

use super::{
    ApiContext, Refusal,
    command_request::{CommandRequest, CommandResponse},
    operator_commands::size_with_all_tiers,
};
use crate::{limits::COPIES_WAIT, node::ReadConsistency};

/// Not part of the body, where arbiters of earlier releases would refuse it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WriteOffQuery {
    /// Whether to go on if the backup region does not answer.
    #[serde(default)]
    accept_loss: bool,
}

/// `POST /v1/regions/{region}/write-off`
pub(super) async fn write_off_region(
    query: Result<Query<WriteOffQuery>, QueryRejection>,
    mut request: CommandRequest,
) -> CommandResponse {
    let Query(query) = query.map_err(|error| Refusal::invalid("query", error.body_text()))?;
    let (context, region) = (request.context.clone(), request.path.get(0, "region")?);
    let mut count: WriteOffRequest =
        request.body_of_size(size_with_all_tiers(&context).await?).await?;

    // The answer holds until the command is applied: a recovery begins only when arbiters start.
    let read = context.node.read(ReadConsistency::Linearizable, move |view| {
        let issuer = view.state().issuer();
        let is_awaited = is_awaited(issuer, &region);
        let may_have_had = |pool: &PoolId| {
            issuer.pools().contains_key(pool)
                && (is_awaited || !issuer.slice(&region, pool).granted.is_zero())
        };
        // A count with a total lists every tier, also those of which the region never had a ticket.
        if count.sold_in_total.is_some() {
            count.sales.retain(|CountedSales { pool, sold, refunded, .. }| {
                !sold.is_zero() || !refunded.is_zero() || may_have_had(pool)
            });
        }
        let backup = view.state().backup_plan().backup_of(&region);
        (count, is_awaited, backup.filter(|_| issuer.pools().keys().any(may_have_had)))
    });
    let (count, is_awaited, backup) = read.await?;
    if is_awaited && count.sold_in_total.is_none() {
        return Err(lacks_total(region));
    }

    let count = match backup {
        // Restored arbiters grant nothing until the write-off, so it must not depend on an answer.
        Some(backup) => {
            let needs_answer = !is_awaited && !query.accept_loss;
            check_with_backup(&context, (region, backup), count, needs_answer).await?
        }
        None => count,
    };

    // The command makes one of the stored backup regions an heir.
    context.node.propose(EntryPayload::KeepBackupRegions {}).await?;
    let WriteOffRequest { fenced, sales, request_id, .. } = count;
    let command = OperatorCommand::Quota(QuotaCommand::WriteOff { region, fenced, sales });
    request.execute_once(&request_id, command).await
}

fn is_awaited(issuer: &Issuer, region: &RegionId) -> bool {
    issuer.recovering().is_some_and(|awaited| awaited.contains(region))
}

/// Restored arbiters do not know which concerts were on sale after their backup, so only the total
/// shows that no sales are left out.
fn lacks_total(region: RegionId) -> Refusal {
    let detail = format!(
        "sold_in_total: the arbiters were restored and do not know which concerts {region} has \
         sold. Count its sold tickets of all concerts (count-sales.sql does), and add \
         --sold-in-total to `{} region write-off`",
        common::program_name::name()
    );
    Refusal::new(Code::Conflict, detail)
}

/// Asks the backup region for its copies, and returns the count if it covers them.
async fn check_with_backup(
    context: &ApiContext,
    (region, backup): (RegionId, RegionId),
    count: WriteOffRequest,
    needs_answer: bool,
) -> Result<WriteOffRequest, Refusal> {
    let name = RegionName::new(region.as_str()).map_err(|it| Refusal::invalid("region", it))?;
    let mut answers =
        context.console.copies.ask(name, &BTreeSet::from([backup]), COPIES_WAIT).await;
    let Some(copied) = answers.remove(&backup) else {
        let detail = format!(
            "{region} is not written off: its backup region {backup} does not tell the arbiters \
             which tickets it has copied. Start or upgrade its nodes. If it is lost too, write it \
             off first, or add --accept-loss (in the route: ?accept_loss=true)"
        );
        return if needs_answer { Err(Refusal::new(Code::Conflict, detail)) } else { Ok(count) };
    };

    let read = context.node.read(ReadConsistency::Linearizable, move |view| {
        copies_in_slices(view.state().issuer(), &region, &copied)
    });
    check_count(&count.sales, count.sold_in_total, &read.await?)
        .map_err(|detail| Refusal::new(Code::Conflict, detail))?;
    Ok(count)
}

/// Leaves out the places that the region has given back after a refund which was not copied. No
/// count can keep those, and `verify` names their copies.
fn copies_in_slices(
    issuer: &Issuer,
    region: &RegionId,
    copied: &CopiedSales,
) -> BTreeMap<PoolId, PoolCopies> {
    let pools = copied.tiers.iter().filter_map(|tier| {
        let id: PoolId = format!("{}/{}", tier.concert, tier.tier).parse().ok()?;
        let pool = issuer.pools().get(&id)?;
        let (most, owned) = if is_awaited(issuer, region) {
            let room = issuer.room(region, &id, pool);
            let seats = room.seats.zip(pool.seats.as_ref());
            (room.tickets, seats.map(|(room, tier)| room.intersection(&tier.all)))
        } else {
            let slice = issuer.slice(region, &id);
            (slice.granted - slice.accepted, pool.seats.as_ref().map(|it| it.slice(region).clone()))
        };
        let seats = owned.map(|it| it.intersection(tier.seats.as_ref().unwrap_or(&SeatSet::EMPTY)));
        let unrefunded = tier.sold.saturating_sub(tier.refunded).min(most.get());
        let tickets = seats.as_ref().map_or(unrefunded, SeatSet::count);
        Some((id, PoolCopies { tickets, refunded: tier.refunded, seats }))
    });
    pools.collect()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    /// South has six tickets of `demo/A`, and the seats 0 to 5 of `demo/S`.
    fn issuer() -> Issuer {
        let commands = json!([
            {"register": {"region": "south", "identity": format!("1:1:{:032}", 1),
                "incarnation": 0, "epoch_as_read": 0, "database": null}},
            {"create_pool": {"pool": "demo/A", "total": 12}},
            {"create_pool": {"pool": "demo/S", "total": 12, "seats": "0-11"}},
            {"grant_up_to": {"region": "south", "epoch": 1, "pool": "demo/A", "granted": 6}},
            {"grant_up_to": {"region": "south", "epoch": 1, "pool": "demo/S", "granted": 6,
                "seats": "0-5"}},
        ]);
        let mut issuer = Issuer::default();
        for command in serde_json::from_value::<Vec<QuotaCommand>>(commands).unwrap() {
            issuer.apply(&command);
        }
        issuer
    }

    /// Tier, sold tickets, refunded ones, and seats.
    type Sales = (&'static str, u64, u64, Option<&'static str>);

    /// The options that replace those of a refused count, without their pool.
    fn correct(counted: Option<Sales>, (tier, sold, refunded, seats): Sales) -> Option<String> {
        let copied = json!({"inherited": [], "tiers": [{"concert": "demo", "tier": tier,
            "sold": sold, "refunded": refunded, "seats": seats}]});
        let (copied, south) = (serde_json::from_value(copied).unwrap(), "south".parse().unwrap());
        let copies = copies_in_slices(&issuer(), &south, &copied);

        let row = |(tier, sold, refunded, seats): Sales| -> Value {
            json!({"pool": format!("demo/{tier}"), "sold": sold, "refunded": refunded,
                "seats": seats})
        };
        let sales = Vec::from_iter(counted.map(row));
        let count = json!({"fenced": "wiped", "request_id": "", "sales": sales,
            "sold_in_total": counted.map_or(0, |it| it.1) + 10});
        let count: WriteOffRequest = serde_json::from_value(count).unwrap();
        let refusal = check_count(&count.sales, count.sold_in_total, &copies).err()?;
        let options =
            refusal.split_once("options:").unwrap().1.replace(&format!("demo/{tier}="), "");
        Some(Vec::from_iter(options.split_whitespace()).join(" "))
    }

    #[test]
    fn a_count_below_the_copies_is_refused_with_options_that_cover_them() {
        let (four, pair) = (("A", 4, 0, None), ("S", 3, 1, Some("0,5")));
        for (counted, copied, options) in [
            (Some(("A", 0, 0, None)), four, "--sold 4 --refunded 0 --sold-in-total 14"),
            (None, four, "--sold 4 --refunded 0 --sold-in-total 14"),
            // A return was not copied, so its ticket still admits.
            (Some(("A", 4, 1, None)), four, "--sold 5 --refunded 1 --sold-in-total 15"),
            (
                Some(("S", 2, 0, Some("0-1"))),
                pair,
                "--sold 4 --refunded 1 --seats 0-1,5 --sold-in-total 14",
            ),
            (Some(("S", 3, 1, None)), pair, "--sold 3 --refunded 1 --seats 0,5 --sold-in-total 13"),
        ] {
            assert_eq!(correct(counted, copied).as_deref(), Some(options), "{counted:?}");
        }
    }

    #[test]
    fn a_count_passes_if_it_covers_the_copies_whose_places_the_region_still_has() {
        for (counted, copied) in [
            (("A", 4, 0, None), ("A", 4, 0, None)),
            (("A", 5, 1, None), ("A", 4, 0, None)),
            (("S", 4, 1, Some("0-1,5")), ("S", 3, 1, Some("0,5"))),
            // After a return that was not copied, the region has given the place back.
            (("A", 7, 1, None), ("A", 7, 0, None)),
            (("S", 2, 1, Some("0")), ("S", 2, 0, Some("0,9"))),
            // The arbiters keep no pools of an archived concert.
            (("A", 0, 0, None), ("Z", 4, 0, None)),
        ] {
            assert_eq!(correct(Some(counted), copied), None, "{copied:?}");
        }
    }
}
