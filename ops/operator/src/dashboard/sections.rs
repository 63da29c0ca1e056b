//! The sections of the screen that show figures. Pure.

use super::screen::fit;
use super::text_line::TextTone::{Faint, Good, Plain, Strong, Urgent, Warning};
use super::text_line::{TextLine, count_text, duration_text, rate_text, to_width, wrap};
use arbiter_api::SalesOverview;
use arbiter_api::overview::{CountBounds, RegionCondition, RegionFigures, SalesCurve};
use region_api::wire::DrawState;

/// A cell of the curve, filled to none to eight eighths.
const EIGHTHS: [char; 9] = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];
/// Longer names of regions are cut.
const REGION_NAME_COLUMNS_MAX: usize = 16;

/// The rest of the headline.
pub(super) fn sales_text(overview: &SalesOverview) -> String {
    let rate = rate_text(overview.sold_per_s);
    match (overview.last_sale_age_ms, &overview.next_opening) {
        (_, Some(next)) if overview.concert_count == 0 => {
            format!("   next: {} at {}", next.concert, next.at)
        }
        _ if overview.only_gates => String::new(),
        (Some(ms), _) => format!("   {rate} a second, last ticket {} ago", duration_text(ms)),
        (None, _) => String::new(),
    }
}

/// Sales over time, with a caption. Needs three rows.
pub(super) fn curve(curve: &SalesCurve, columns: usize, rows: usize) -> Vec<TextLine> {
    if curve.sold.is_empty() || rows < 3 || columns == 0 {
        return Vec::new();
    }
    let (height, steps_per_cell) = (rows - 1, curve.sold.len().div_ceil(columns));
    let per_s = |steps: &[u64]| {
        steps.iter().sum::<u64>() as f64 * 1e3 / (steps.len() as u64 * curve.step_ms.max(1)) as f64
    };
    let rates: Vec<f64> = curve.sold.rchunks(steps_per_cell).rev().map(per_s).collect();
    let peak = rates.iter().copied().fold(f64::MIN_POSITIVE, f64::max);
    let row = |below: usize| {
        let cell = |rate: &f64| {
            let eighths = (rate / peak * (height * 8) as f64).ceil() as usize;
            EIGHTHS[eighths.saturating_sub(below * 8).min(8)]
        };
        TextLine::new(Good, rates.iter().map(cell).collect::<String>())
    };
    let time = duration_text(curve.sold.len() as u64 * curve.step_ms);
    let highest = rate_text(curve.most_in_10_s as f64 / 10.0);
    let caption = format!("tickets a second in the last {time}; highest {highest}");
    (0..height).rev().map(row).chain([TextLine::new(Faint, caption)]).collect()
}

/// Stock, buyers and the payment provider.
pub(super) fn figures(overview: &SalesOverview, columns: usize) -> Vec<TextLine> {
    let SalesOverview { stock, buyers, provider, .. } = overview;
    let mut parts = vec![
        (Good, "█", stock.sold, "sold"),
        (Warning, "▓", stock.held, "on hold"),
        (Plain, "░", stock.free, "free"),
    ];
    if overview.only_gates {
        parts = vec![(Warning, "▓", stock.held, "visitors"), (Plain, "░", stock.free, "free")];
    }
    parts.extend((stock.not_known > 0).then_some((Urgent, "?", stock.not_known, "not known")));
    let all = parts.iter().map(|part| part.2).sum::<u64>().max(1);
    let cells = |tickets: u64| ((tickets * columns as u64 + all / 2) / all) as usize;
    let (mut bar, mut legend, mut before) = (TextLine::default(), TextLine::default(), 0);
    for (tone, symbol, tickets, name) in parts {
        bar = bar.and(tone, symbol.repeat(cells(before + tickets) - cells(before)));
        legend = legend.and(tone, format!("{symbol} {}", count_text(tickets)));
        legend = legend.and(Plain, format!(" {name}  "));
        before += tickets;
    }
    let in_channels = overview.in_channels.map(|it| format!(", {} in channels", count_text(it)));
    let total = format!("of {}{}", count_text(stock.total), in_channels.unwrap_or_default());
    let legend = legend.and(Faint, total);
    let figure = |line: TextLine, value: Option<String>, name: &str| match value {
        Some(value) => line.and(Strong, value).and(Plain, format!(" {name}   ")),
        None => line,
    };
    let mut people = figure(TextLine::default(), Some(count_text(buyers.waiting)), "wait");
    people = figure(people, buyers.paying.map(bounds_text), "pay");
    people = figure(people, buyers.typical_wait_ms.map(duration_text), "expected wait");
    people = figure(people, Some(duration_text(buyers.longest_wait_ms)), "longest so far");
    let limit = provider.limit_per_s.map(|limit| format!("of {limit} ")).unwrap_or_default();
    let name = format!("{limit}provider calls a second");
    let mut calls = figure(TextLine::default(), Some(rate_text(provider.calls_per_s)), &name);
    calls = figure(calls, Some(rate_text(provider.failed_per_s)), "fail");
    calls = figure(calls, Some(count_text(provider.waiting_calls)), "wait for the limit");
    [bar, legend, people].into_iter().chain((!overview.only_gates).then_some(calls)).collect()
}

/// A line for each gate.
pub(super) fn gates(overview: &SalesOverview) -> Vec<TextLine> {
    let lines = overview.gates.iter().map(|gate| {
        let [visitors, capacity, rate, waiting] =
            [gate.visitors, gate.capacity, gate.admit_per_min.into(), gate.waiting].map(count_text);
        let pace = if gate.paused { "paused".to_owned() } else { format!("{rate} a minute") };
        let text = format!("  {visitors} of {capacity} visitors, {pace}, {waiting} wait");
        TextLine::new(Strong, format!("Gate {}", gate.concert)).and(Plain, text)
    });
    lines.collect()
}

fn bounds_text(CountBounds { at_least, at_most }: CountBounds) -> String {
    match at_least == at_most {
        true => count_text(at_least),
        false => format!("{}–{}", count_text(at_least), count_text(at_most)),
    }
}

/// Aligns numbers to the right under their headings. Returns the headings first.
fn number_columns<const N: usize>(headings: [&str; N], rows: Vec<[String; N]>) -> Vec<String> {
    let rows: Vec<_> = [headings.map(str::to_owned)].into_iter().chain(rows).collect();
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max();
    let widths: [usize; N] = std::array::from_fn(|column| width(column).unwrap_or(0));
    let align = |(cell, width): (&String, usize)| format!("  {cell:>width$}");
    rows.iter().map(|row| row.iter().zip(widths).map(align).collect()).collect()
}

/// A row for each region. If not all fit, those with a problem come first, then the longest queues.
pub(super) fn regions(overview: &SalesOverview, columns: usize, rows: usize) -> Vec<TextLine> {
    let mut regions: Vec<&RegionFigures> = overview.regions.iter().collect();
    if regions.len() >= rows {
        let is_healthy = |region: &RegionFigures| region.health == RegionCondition::Healthy;
        regions.sort_by_key(|region| (is_healthy(region), std::cmp::Reverse(region.waiting)));
    }
    let cells = |region: &&RegionFigures| {
        // A queue that was reported long ago is not the present one.
        let waiting = region.waiting.filter(|_| region.health != RegionCondition::Silent);
        [
            bounds_text(region.free),
            bounds_text(region.held),
            bounds_text(region.sold),
            waiting.map_or("?".to_owned(), count_text),
            region.sold_per_s.map_or("?".to_owned(), rate_text),
        ]
    };
    let headings = ["FREE", "ON HOLD", "SOLD", "WAIT", "SOLD/S"];
    let numbers = number_columns(headings, regions.iter().map(cells).collect());
    let names = regions.iter().map(|region| region.region.to_string().len());
    let name_width = names.fold("REGION".len(), usize::max).min(REGION_NAME_COLUMNS_MAX);
    let texts = regions.iter().map(|region| region.health_text.chars().count());
    // Health matters more than the last numbers, so it keeps a third of the row.
    let room = columns.saturating_sub(name_width + 2 + numbers[0].len()).max(columns / 3);
    let health_width = texts.fold("HEALTH".len(), usize::max).min(room);
    let heading = format!("{:name_width$}  {:health_width$}{}", "REGION", "HEALTH", numbers[0]);
    let row = |(region, numbers): (&&RegionFigures, &String)| {
        let tone = match region.health {
            RegionCondition::Healthy => Good,
            RegionCondition::Impaired | RegionCondition::Silent => Urgent,
            RegionCondition::Draining | RegionCondition::NotStarted => Warning,
            RegionCondition::WrittenOff => Faint,
        };
        TextLine::new(Strong, to_width(&region.region.to_string(), name_width) + "  ")
            .and(tone, to_width(&region.health_text, health_width))
            .and(Plain, numbers)
    };
    let lines = regions.iter().zip(&numbers[1..]).map(row);
    fit([TextLine::new(Faint, heading)].into_iter().chain(lines).collect(), rows, "regions")
}

/// A line for each draw, and one for the steps of its regions once the entry has opened.
pub(super) fn draws(overview: &SalesOverview) -> Vec<TextLine> {
    let mut lines = Vec::new();
    for draw in &overview.draws {
        let text = format!("  {}, {} entries", draw.headline, count_text(draw.entries));
        lines.push(TextLine::new(Strong, format!("Draw {}", draw.draw)).and(Plain, text));
        if draw.state == DrawState::Announced {
            continue;
        }
        let steps = draw.regions.iter().map(|it| match &it.reported {
            Some(report) if report.winners_waiting > 0 => {
                format!("{} drawn ({} wait)", it.region, count_text(report.winners_waiting))
            }
            Some(report) => format!("{} {}", it.region, report.state.as_str()),
            None => format!("{} ?", it.region),
        });
        lines.push(TextLine::new(Plain, format!("  {}", steps.collect::<Vec<_>>().join(", "))));
    }
    lines
}

/// Tickets that moved between regions.
pub(super) fn moves(overview: &SalesOverview, columns: usize) -> Vec<TextLine> {
    let flows = overview.moves.iter();
    let flows = flows.map(|flow| format!("{} {}→{}", count_text(flow.tickets), flow.from, flow.to));
    let flows = flows.collect::<Vec<_>>().join(", ");
    if flows.is_empty() {
        return Vec::new();
    }
    let mut lines = wrap(Plain, &format!("Moved in the last minute: {flows}"), columns);
    // Only the following lines are indented.
    if let Some(first) = lines.first_mut() {
        *first = TextLine::new(Plain, first.to_string().trim_start());
    }
    lines
}

/// The busiest concerts, if there are several. Needs three rows.
pub(super) fn concerts(overview: &SalesOverview, columns: usize, rows: usize) -> Vec<TextLine> {
    if overview.concert_count < 2 || overview.only_gates || rows < 3 {
        return Vec::new();
    }
    let concerts = &overview.concerts[..overview.concerts.len().min(rows - 1)];
    let cells = concerts.iter().map(|concert| {
        let [sold, total, waiting] = [concert.sold, concert.total, concert.waiting].map(count_text);
        let rate = if concert.paused { "paused".to_owned() } else { rate_text(concert.sold_per_s) };
        [sold, total, waiting, rate]
    });
    let numbers = number_columns(["SOLD", "OF", "WAIT", "SOLD/S"], cells.collect());
    let width = columns.saturating_sub(numbers[0].len()).min(48);
    let heading =
        format!("CONCERTS ({} OF {})", concerts.len(), count_text(overview.concert_count));
    let titles = concerts.iter().map(|concert| (Plain, &concert.title));
    let names = [(Faint, &heading)].into_iter().chain(titles);
    let row = |((tone, name), numbers): ((_, &String), &String)| {
        TextLine::new(tone, to_width(name, width) + numbers)
    };
    names.zip(&numbers).map(row).collect()
}
