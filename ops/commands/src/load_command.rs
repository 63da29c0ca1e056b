//! The subcommand `load`: simulates buyers on the running cluster, then audits the sale.

use anyhow::Result;
use arbiter_api::checks::OperatorCheck;
use cluster::ClusterFile;
use cluster::{CommandContext, CommandFailure, output};
use load::crowd_orders::ToutTally;
use load::crowd_tally::{CrowdReport, CrowdTally, JoinTimes};
use load::dns_routing::RoutingReport;
use load::sell_out::SellOutMinutes;
use load::waiting_list::ListTally;
use load::{LoadOptions, LoadTarget};
use operator::verify_command;
use region_api::ConcertName;
use serde::Serialize;
use starter::build_profile::{BuildProfile, continue_in_release_build};
use verify::AuditVerdict;

/// The output with `--json`.
#[derive(Serialize)]
struct LoadOutput<'a> {
    #[serde(flatten)]
    report: &'a CrowdReport,
    #[serde(flatten)]
    join_times: JoinTimes,
    #[serde(skip_serializing_if = "Option::is_none")]
    waiting_list: Option<ListTally>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tickets: Option<ToutTally>,
    /// Absent if the books were not read.
    #[serde(skip_serializing_if = "Option::is_none")]
    minutes_until_sold: Option<SellOutMinutes>,
}

/// Runs the command. Exit code 1 if an invariant is broken or a response breaks the API.
pub(crate) async fn run(context: &CommandContext, options: LoadOptions) -> Result<()> {
    let cluster = ClusterFile::read(&context.home)?;
    if !common::program_name::is_installed() {
        choose_build(context, &cluster)?;
    }
    let options = LoadOptions { mail_viewer: cluster.mail_viewer.clone(), ..options };
    let done = load::run(&LoadTarget::of(&cluster), &options, true).await?;
    output::note("auditing the sale");
    let concert = ConcertName::new(&options.concert)?;
    let verdict = verify_command::audit_cluster(&cluster, Some(concert), Vec::new()).await;
    let mut report = done
        .report(options.users + options.touts, verdict.as_ref().is_ok_and(|verdict| verdict.ok));
    if verdict.is_err() {
        report.books = "not read";
    }
    let passed = report.errors == 0 && verdict.as_ref().is_ok_and(|verdict| verdict.ok);
    let summary =
        format!("{} buyers, {} errors, books {}", report.users, report.errors, report.books);
    operator::readiness::report(&cluster, OperatorCheck::LoadTest, passed, summary).await;
    let join_times = done.crowd.tally.join_times();
    let minutes_until_sold = verdict.as_ref().ok().map(|it| time_sell_out(&done.crowd.tally, it));
    if context.json {
        let (waiting_list, tickets) = (done.list_tally(), done.touts);
        let report = &report;
        output::json(&LoadOutput {
            report,
            join_times,
            waiting_list,
            tickets,
            minutes_until_sold,
        })?;
    } else {
        print_report(&report, join_times, done.list_tally(), done.touts);
        print_ending(&report, minutes_until_sold);
    }
    for (code, count, first) in done.crowd.tally.problems() {
        output::note(format_args!("{count} × {code}, such as: {first}"));
    }
    let verdict = verdict?;
    for problem in &verdict.problems {
        output::note(format_args!(
            "✗ {} in {}: {}",
            problem.invariant, problem.place, problem.detail
        ));
    }
    output::note(format_args!("the crowd's record: {}", done.record.display()));
    if let Some(routing) = report.via_dns.as_ref().filter(|routing| routing.misplaced > 0) {
        let why =
            format!("{} buyers were sent to a distant region without a reason", routing.misplaced);
        return Err(CommandFailure::Check(why).into());
    }
    if report.errors > 0 {
        return Err(CommandFailure::Check(format!(
            "{} buyers got no valid response",
            report.errors
        ))
        .into());
    }
    if verdict.ok {
        Ok(())
    } else {
        Err(CommandFailure::Check("the books are wrong".to_owned()).into())
    }
}

/// `verdict` is the audit of the crowd's concert alone.
fn time_sell_out(tally: &CrowdTally, verdict: &AuditVerdict) -> SellOutMinutes {
    let total: u64 = verdict.concerts.iter().map(|tier| tier.total).sum();
    let rows = verdict.concerts.iter().flat_map(|tier| tier.regions.values());
    let sold: i64 = rows.map(|row| row.sold - row.refunded).sum();
    tally.time_sell_out(total, total.saturating_sub(sold.unsigned_abs()))
}

/// Changes to the release build if the servers have it, so that the buyers are not the slower part.
/// Servers beyond loopback come from packages or images.
fn choose_build(context: &CommandContext, cluster: &ClusterFile) -> Result<()> {
    let servers = BuildProfile::of_cluster(&context.home);
    let is_local = cluster.regions.iter().all(|region| region.public.contains("://127."));
    if servers == Some(BuildProfile::Release) || !is_local {
        continue_in_release_build(&[])?;
    }

    let buyers = BuildProfile::own();
    output::note(match servers {
        Some(servers) if servers == buyers => format!("servers and buyers run the {buyers}"),
        Some(servers) => format!("the servers run the {servers}, the buyers the {buyers}"),
        None => format!("the buyers run the {buyers}"),
    });
    Ok(())
}

fn print_routing(routing: &RoutingReport) {
    let mut table = output::table(&["country", "sent to"]);
    for (country, regions) in &routing.countries {
        let regions: Vec<String> =
            regions.iter().map(|(region, buyers)| format!("{region} {buyers}")).collect();
        table.add_row([(*country).to_owned(), regions.join(", ")]);
    }
    output::line(table);
    output::line(format_args!(
        "{} buyers were sent to the nearest region, {} elsewhere with a reason, {} without one; \
         {} changed region",
        routing.nearest, routing.elsewhere, routing.misplaced, routing.wandered
    ));
    if routing.lost_places > 0 {
        output::line(format_args!(
            "{} buyers lost their place with a region and got another one, after {:.1} s at most",
            routing.lost_places,
            routing.lost_places_max_ms as f64 / 1e3
        ));
    }
}

fn print_report(
    report: &CrowdReport,
    join_times: JoinTimes,
    list: Option<ListTally>,
    touts: Option<ToutTally>,
) {
    if let Some(routing) = &report.via_dns {
        print_routing(routing);
    }
    let mut table = output::table(&["buyers", "count"]);
    let rows = [
        ("came", report.users),
        ("accepted (202)", report.accepted),
        ("with tickets", report.sold),
        ("rejected after waiting", report.rejected),
        ("hold expired", report.expired),
        ("cancelled", report.cancelled),
        ("voided for polling too often", report.voided),
        ("refunded", report.refunded),
        ("left the queue for good", report.left),
        ("still waiting", report.waiting),
        ("refused at once", report.refused),
        ("without a valid response", report.errors),
    ];
    for (what, count) in rows {
        table.add_row([what.to_owned(), count.to_string()]);
    }
    output::line(table);
    if let Some(ListTally { entered, confirmed, offered }) = list {
        output::line(format_args!(
            "waiting list: {entered} entered, {confirmed} confirmed, {offered} got an offer"
        ));
    }
    if let Some(ToutTally { touts, fans, share }) = touts {
        output::line(format_args!(
            "touts bought {} tickets and keep {}, which is {:.1} % of all; fans bought {} and \
             keep {}",
            touts.bought,
            touts.kept,
            share * 100.0,
            fans.bought,
            fans.kept
        ));
    }
    let latency = &report.latency_ms;
    output::line(format_args!(
        "joins took {:.1} ms (median), {:.1} ms (p99), {:.1} ms at most; {} polls, {} calls \
         repeated; {:.1} s in all",
        latency.p50,
        latency.p99,
        latency.max,
        report.polls,
        report.repeats,
        report.elapsed_ms as f64 / 1e3
    ));
    for (part, time) in [
        ("waiting for a free connection of this program", join_times.connection_wait_ms),
        ("waiting for the server's answer", join_times.answer_ms),
    ] {
        output::line(format_args!(
            "  {part}: {:.1} ms (median), {:.1} ms (p99), {:.1} ms at most",
            time.p50, time.p99, time.max
        ));
    }
    let payment = &report.join_to_payment_ms;
    if payment.max > 0.0 {
        output::line(format_args!(
            "paid {:.1} s after joining (median), {:.1} s (p99), {:.1} s at most",
            payment.p50 / 1e3,
            payment.p99 / 1e3,
            payment.max / 1e3
        ));
    }
}

fn print_ending(report: &CrowdReport, sell_out: Option<SellOutMinutes>) {
    if report.came_back + report.progress_reads > 0 {
        output::line(format_args!(
            "{} buyers left and came back; {} reads of the progress document",
            report.came_back, report.progress_reads
        ));
    }
    if let Some(SellOutMinutes { percent_99, percent_99_9, all }) = sell_out {
        let [most, nearly_all, all] = [percent_99, percent_99_9, all]
            .map(|minutes| minutes.map_or_else(|| "never".to_owned(), |it| format!("{it:.1}")));
        output::line(format_args!(
            "minutes until sold: {most} (99 %), {nearly_all} (99.9 %), {all} (all tickets)"
        ));
    }
    output::line(format_args!("books: {}", report.books));
}
