//! `ops quota watch`: shows a concert's tickets, refreshed in place, and moves between regions.

use super::command::fetch_quota;
use super::flow::{TicketFlow, flows_between};
use super::show::region_state;
use crate::{CommandContext, output};
use anyhow::Result;
use arbiter_api::{QuotaView, TierQuota};
use cluster::arbiter_client::ArbiterClient;
use quota_protocol::Tickets;
use region_api::{ConcertName, Timestamp};
use serde_json::json;
use std::collections::VecDeque;
use std::io::{IsTerminal as _, Write as _};
use std::time::{Duration, Instant};

/// Number of moves on the screen.
const FLOWS_SHOWN: usize = 12;
/// Width of a bar, in characters.
const BAR_WIDTH: u64 = 40;
/// Time limit for one refresh. Without a leader the screen shows the error and continues.
const PATIENCE: Duration = Duration::from_secs(1);

struct WatchScreen {
    in_place: bool,
    flows: VecDeque<(Timestamp, TicketFlow)>,
    moved: u64,
}

/// Refreshes until Ctrl-C or the end of `time`. Errors are printed and do not end the command.
pub(super) async fn run(
    context: &CommandContext,
    arbiters: &ArbiterClient,
    concert: &ConcertName,
    every: Duration,
    time: Option<Duration>,
) -> Result<()> {
    let mut screen =
        WatchScreen { in_place: std::io::stdout().is_terminal(), flows: VecDeque::new(), moved: 0 };
    // The first request uses the normal time limit, and its error ends the command.
    let mut before = fetch_quota(arbiters, concert, false).await?;
    let impatient = arbiters.clone().with_patience(PATIENCE);
    let ends = time.map(|time| Instant::now() + time);
    show(context, &mut screen, &before, Vec::new())?;
    loop {
        let wait =
            ends.map_or(every, |ends| every.min(ends.saturating_duration_since(Instant::now())));
        tokio::select! {
            () = tokio::time::sleep(wait) => {}
            _ = tokio::signal::ctrl_c() => return Ok(()),
        }
        if ends.is_some_and(|ends| Instant::now() >= ends) {
            return Ok(());
        }
        match fetch_quota(&impatient, concert, false).await {
            Ok(after) => {
                show(context, &mut screen, &after, flows_between(&before, &after))?;
                before = after;
            }
            Err(error) => output::note(format_args!("{error:#}")),
        }
    }
}

fn show(
    context: &CommandContext,
    screen: &mut WatchScreen,
    view: &QuotaView,
    flows: Vec<TicketFlow>,
) -> Result<()> {
    if context.json {
        let mut snapshot = serde_json::to_value(view)?;
        snapshot["flows"] = json!(flows);
        return output::json(&snapshot);
    }
    for flow in flows {
        screen.moved += flow.tickets.get();
        screen.flows.push_front((view.meta.as_of, flow));
    }
    screen.flows.truncate(FLOWS_SHOWN);
    let text = screen.text(view);
    if screen.in_place {
        // Moves the cursor to the top, then erases the rest of each line and of the screen.
        // Clearing the whole screen first would flicker.
        let text = text.replace('\n', "\x1b[K\n");
        let _ = write!(std::io::stdout(), "\x1b[H{text}\x1b[K\n\x1b[J");
        let _ = std::io::stdout().flush();
    } else {
        output::line(text);
    }
    Ok(())
}

impl WatchScreen {
    fn text(&self, view: &QuotaView) -> String {
        let mut lines =
            vec![format!("{}: {}", view.concert, output::reply_source(&view.meta)), String::new()];
        for tier in &view.tiers {
            tier_lines(tier, &mut lines);
        }
        lines.push("█ sold  ▓ held  ░ free".to_owned());
        lines.push(String::new());
        lines.push(format!("{} tickets moved since this watch began", self.moved));
        for (at, flow) in &self.flows {
            let (from, to) = (flow.from.to_string(), flow.to.to_string());
            let ago = output::age(*at);
            lines.push(format!(
                "  {}  {from:>8} ──{:─^7}──▶ {to:<8} {ago} ago",
                flow.tier,
                flow.tickets.to_string()
            ));
        }
        lines.join("\n")
    }
}

fn tier_lines(tier: &TierQuota, lines: &mut Vec<String>) {
    let state = if tier.sold_out {
        "  sold out"
    } else if tier.frozen {
        "  FROZEN"
    } else {
        ""
    };
    let pool = bar(&[("░", tier.pool)], tier.total);
    lines.push(format!(
        "{:<4} {:<8} {pool} {} of {} in the pool{state}",
        tier.tier.as_str(),
        "pool",
        tier.pool,
        tier.total
    ));
    for (region, row) in &tier.regions {
        let sold = row.sold.saturating_sub(row.refunded);
        let bar = bar(&[("█", sold), ("▓", row.held), ("░", row.available)], tier.total);
        let (state, look) = region_state(row);
        let state = if look { format!("  {state}") } else { String::new() };
        lines.push(format!(
            "     {:<8} {bar} sold {sold}, held {}, free {}, queue {}{state}",
            region.as_str(),
            row.held,
            row.available,
            row.queue
        ));
    }
    lines.push(String::new());
}

/// Draws the parts of a whole as a bar. Every part that is not zero has at least one character.
fn bar(parts: &[(&str, Tickets)], whole: Tickets) -> String {
    let mut text = String::new();
    let mut left = BAR_WIDTH;
    for (mark, tickets) in parts {
        let share = (tickets.get() * BAR_WIDTH).div_ceil(whole.get().max(1)).min(left);
        text += &mark.repeat(share as usize);
        left -= share;
    }
    text + &" ".repeat(left as usize)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bar_shows_every_part_and_never_exceeds_its_width() {
        let tickets = Tickets::from_u32;
        assert_eq!(
            bar(&[("█", tickets(50)), ("░", tickets(50))], tickets(100)),
            "█".repeat(20) + &"░".repeat(20)
        );
        assert_eq!(bar(&[("█", tickets(1))], tickets(100_000)), "█".to_owned() + &" ".repeat(39));
        assert_eq!(
            bar(&[("█", tickets(300)), ("░", tickets(1))], tickets(100)).chars().count(),
            40
        );
        assert_eq!(bar(&[("█", tickets(0))], tickets(0)), " ".repeat(40));
    }
}
