//! `ops trace`: the way of one buyer from the click to the ticket, as the region has recorded it.

use crate::{CommandContext, CommandFailure, output};
use anyhow::Result;
use cluster::ClusterFile;
use cluster::client::AdminClient;
use region_api::wire::{OrderHistory, OrderStep};
use region_api::{OrderNumber, ReservationId};
use serde_json::json;

/// Arguments of `ops trace`.
#[derive(Debug, clap::Args)]
pub struct TraceArgs {
    /// Id of the reservation, the address of its page (…/r/ID), or the number of a paid order
    #[arg(value_name = "RESERVATION")]
    reservation: String,
}

/// Asks the reservation's region and prints its answer.
pub async fn run(context: &CommandContext, args: TraceArgs) -> Result<()> {
    let history = match args.reservation.parse::<OrderNumber>() {
        Ok(order) => load_by_number(context, &order).await?,
        Err(_) => load_by_id(context, id_in(&args.reservation)).await?,
    };
    if context.json {
        return output::json(&history);
    }
    output::line(describe(&history));
    Ok(())
}

async fn load_by_id(context: &CommandContext, text: &str) -> Result<OrderHistory> {
    let id = ReservationId::parse_unverified(text).map_err(|_| {
        let help = "this is no reservation id; copy it from the address of the buyer's page, \
                    after /r/, or give the whole address or an order number";
        CommandFailure::Usage(help.to_owned())
    })?;
    let cluster = ClusterFile::read(&context.home)?;
    let client = AdminClient::of(cluster.region(Some(&id.region))?)?;
    client.get(&format!("/v1/reservations/{text}/history")).await
}

async fn load_by_number(context: &CommandContext, order: &OrderNumber) -> Result<OrderHistory> {
    let cluster = ClusterFile::read(&context.home)?;
    let client = AdminClient::of(cluster.region(Some(&order.region))?)?;
    let concert = crate::order::find_concert(&client, order).await?;
    client.get(&format!("/v1/concerts/{concert}/orders/{order}")).await
}

/// The id itself, or the one in the address of a reservation.
fn id_in(argument: &str) -> &str {
    let after = ["/r/", "/v1/reservations/"].iter().find_map(|path| argument.split_once(path));
    let rest = after.map_or(argument, |(_, rest)| rest).trim();
    rest.split(['/', '?', '#']).next().unwrap_or(rest)
}

fn describe(history: &OrderHistory) -> String {
    let OrderHistory { region, concert, entry, steps, .. } = history;
    let words = [json!(history.status), json!(history.reason)];
    let state = words.iter().filter_map(|word| word.as_str()).collect::<Vec<_>>().join(", ");
    let trace = match (&history.trace_id, &history.request_id) {
        (Some(trace_id), Some(request_id)) => format!("trace {trace_id}, request {request_id}"),
        _ => "no trace id: the join was not sampled".to_owned(),
    };
    let joined = steps.iter().find(|step| step.step == OrderStep::JOINED);
    let joined_ms = joined.map_or(0, |step| step.at.ms());
    let mut table = output::table(&["time", "seconds", "step", "details"]);
    for OrderStep { at, step, text, .. } in steps {
        let seconds = (at.ms() as f64 - joined_ms as f64) / 1e3;
        table.add_row([&at.to_string(), &format!("{seconds:.3}"), step, text]);
    }
    format!("{concert} in {region}, order {entry}: {state}\n{trace}\n\n{table}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_id_is_found_in_an_address() {
        for argument in [
            " Ab-c_1\n",
            "https://tickets.example/r/Ab-c_1?language=en",
            "http://127.0.11.1:8080/v1/reservations/Ab-c_1/events",
        ] {
            assert_eq!(id_in(argument), "Ab-c_1");
        }
    }

    #[test]
    fn times_count_from_the_join() {
        let step = |at: &str, step, text| {
            let at = format!("2027-03-01T09:{at}Z");
            json!({ "at": at, "step": step, "text": text })
        };
        let history = json!({
            "region": "east", "concert": "demo", "entry": 7, "status": "held", "steps": [
                step("59:00.000", "quota.granted", "50 of tier A came to this region"),
                step("59:30.000", "queue.joined", "asks for 2"),
                step("59:31.250", "hold.made", "2 of tier A, in batch 4"),
            ],
        });
        expect_test::expect![[r#"
            demo in east, order 7: held
            no trace id: the join was not sampled

            TIME                       SECONDS   STEP            DETAILS
            2027-03-01T09:59:00.000Z   -30.000   quota.granted   50 of tier A came to this region
            2027-03-01T09:59:30.000Z     0.000   queue.joined    asks for 2
            2027-03-01T09:59:31.250Z     1.250   hold.made       2 of tier A, in batch 4"#]]
        .assert_eq(&describe(&serde_json::from_value(history).unwrap()));
    }
}
