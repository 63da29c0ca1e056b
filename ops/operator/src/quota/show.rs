//! Formats a concert's quota as a table.

use crate::output;
use crate::region::RECOVER;
use crate::seat_maps::short_numbers;
use arbiter_api::channels::kept_by;
use arbiter_api::{QuotaView, RegionQuota, TierQuota};
use comfy_table::{Cell, CellAlignment, Color};
use quota_protocol::Tickets;
use quota_protocol::issuer::RegionState;

/// Column headings.
const HEADINGS: [&str; 10] =
    ["tier", "where", "granted", "returned", "held", "sold", "refunded", "free", "queue", "state"];

/// Prints the quota.
pub fn print(view: &QuotaView) {
    output::line(text(view));
}

/// Returns the table with its remarks.
pub fn text(view: &QuotaView) -> String {
    let mut lines = vec![format!("{}: {}", view.concert, output::reply_source(&view.meta))];
    let mut table = output::table(&HEADINGS);
    for tier in &view.tiers {
        rows(&mut table, tier);
    }
    lines.push(table.to_string());
    for tier in &view.tiers {
        lines.extend(remarks(tier).into_iter().map(common::program_name::in_message));
    }
    lines.join("\n")
}

fn rows(table: &mut output::TextTable, tier: &TierQuota) {
    let state = match (tier.sold_out, tier.frozen || tier.forgotten.is_some()) {
        (true, _) => "sold out",
        (_, true) if tier.forgotten.is_some() => "STATE LOST",
        (_, true) => "FROZEN",
        _ => "",
    };
    let mut first = vec![Cell::new(tier.tier), Cell::new(format!("pool of {}", tier.total))];
    first.extend((0..5).map(|_| Cell::new("")));
    first.extend([number(tier.pool), Cell::new(""), Cell::new(state).fg(Color::Yellow)]);
    table.add_row(first);
    for (region, row) in &tier.regions {
        let counts =
            [row.granted, row.returned, row.held, row.sold, row.refunded, row.available, row.queue];
        let mut cells = vec![Cell::new(""), Cell::new(region)];
        cells.extend(counts.map(number));
        let state = region_state(row);
        cells.push(if state.1 { Cell::new(state.0).fg(Color::Yellow) } else { Cell::new(state.0) });
        table.add_row(cells);
    }
    for (channel, share) in &tier.channels {
        let mut cells = vec![Cell::new(""), Cell::new(format!("channel {channel}"))];
        cells.extend([share.given, share.returned].map(number));
        cells.extend((0..5).map(|_| Cell::new("")));
        cells.push(Cell::new(format!("limit {}", share.limit)));
        table.add_row(cells);
    }
}

fn number(tickets: Tickets) -> Cell {
    Cell::new(tickets).set_alignment(CellAlignment::Right)
}

/// Returns a region's state, and whether an operator should look at it.
pub(crate) fn region_state(row: &RegionQuota) -> (String, bool) {
    let last_report = row
        .last_report
        .map_or("no report yet".to_owned(), |at| format!("reported {} ago", output::age(at)));
    match (row.state, row.silent) {
        (RegionState::WrittenOff, _) => ("written off".to_owned(), true),
        (_, true) => (format!("SILENT, {last_report}"), true),
        (RegionState::Draining, false) => (format!("draining, {last_report}"), true),
        (RegionState::Active, false) => (last_report, false),
    }
}

fn remarks(tier: &TierQuota) -> Vec<String> {
    let mut remarks = Vec::new();
    if let Some(seats) = &tier.seats {
        let slices = seats.slices.iter().map(|(region, seats)| (region.as_str(), seats));
        let places = [("pool", &seats.unallocated)].into_iter().chain(slices);
        for (place, seats) in places.filter(|(_, seats)| !seats.is_empty()) {
            remarks.push(format!("  {}: seats in {place}: {}", tier.tier, short_numbers(seats)));
        }
    }
    if !tier.channels.is_empty() {
        let (total, kept) = (tier.total.get(), kept_by(&tier.channels).get());
        remarks.push(crate::channel::hall_text(&format!("  {}", tier.tier), total + kept, total));
    }
    if let Some(capacity) = tier.gate_capacity.filter(|capacity| *capacity < tier.total.get()) {
        remarks
            .push(format!("  {}: the gate's pool shrinks to {capacity} as visits end", tier.tier));
    }
    if !tier.quarantined.is_zero() {
        remarks.push(format!(
            "  {}: {} tickets are quarantined: a silent region has them and may be selling them. \
             `cargo ops region quarantine` lists them and the possible actions",
            tier.tier, tier.quarantined
        ));
    }
    if let Some(forgotten) = &tier.forgotten {
        remarks.push(format!("  {}: {forgotten}. {RECOVER}", tier.tier));
    }
    if tier.frozen {
        remarks.push(format!(
            "  {}: frozen by an operator; resume grants with `cargo ops quota thaw`",
            tier.tier
        ));
    }
    remarks
}
