//! The rows of a draw's table on the console's main screen.

use arbiter_api::draws::{DrawFigures, DrawVitals, RegionDrawFigures};
use quota_protocol::RegionId;
use region_api::wire::DrawState;

use crate::contents::layout::{clock_text, grouped, list_text};

/// Digits of the winners' root that tell different results apart.
const ROOT_DIGITS: usize = 8;

/// One region in words.
pub(crate) struct DrawRow {
    pub(crate) region: RegionId,
    /// Step, entries, seal, lists, beacon, winners and waiting winners. Empty without a report.
    pub(crate) cells: Vec<DrawCell>,
}

pub(crate) struct DrawCell {
    pub(crate) text: String,
    pub(crate) is_wrong: bool,
}

/// No rows until the entry has opened.
pub(crate) fn draw_rows(draw: &DrawFigures) -> Vec<DrawRow> {
    let row = |RegionDrawFigures { region, reported }: &RegionDrawFigures| DrawRow {
        region: *region,
        cells: reported.iter().flat_map(|report| cells(report, draw.regions.len())).collect(),
    };
    draw.regions.iter().filter(|_| draw.state > DrawState::Announced).map(row).collect()
}

fn cells(report: &DrawVitals, regions: usize) -> [DrawCell; 7] {
    let plain = |text: String| DrawCell { text, is_wrong: false };
    let wrong = |text: String| DrawCell { text, is_wrong: true };
    let none = || plain("–".to_owned());
    [
        plain(report.state.as_str().to_owned()),
        plain(grouped(report.entries)),
        match report.seal {
            Some(seal) if seal.late => wrong(format!("{}, late", grouped(seal.count))),
            Some(seal) => {
                plain(format!("{} at {}", grouped(seal.count), clock_text(seal.sealed_at)))
            }
            None => none(),
        },
        match report.lists {
            _ if !report.missing.is_empty() => {
                wrong(format!("{} missing", list_text(&report.missing)))
            }
            0 => none(),
            lists => plain(format!("{lists} of {}", regions.max(lists as usize))),
        },
        if report.has_beacon { plain("received".to_owned()) } else { none() },
        report.winners.as_ref().map_or_else(none, |winners| {
            let root: String = winners.root.chars().take(ROOT_DIGITS).collect();
            plain(format!("{} ({root})", grouped(winners.count)))
        }),
        match report.state {
            DrawState::Drawn => plain(grouped(report.winners_waiting)),
            _ => none(),
        },
    ]
}
