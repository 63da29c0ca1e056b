//! The times of a crowd for a concert with a draw: its buyers arrive while the entry is open, and
//! come back for the result. Pure.

use anyhow::{Result, bail};
use region_api::Timestamp;
use region_api::wire::DrawSettings;
use std::time::Duration;

/// Share of the entry's remaining time in which buyers arrive. The rest is for slow joins.
const ARRIVAL_SHARE: f64 = 0.8;

/// When the buyers of a draw act.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CrowdDraw {
    /// Time until the entry opens, and the crowd starts.
    pub starts_after: Duration,
    /// Longest time over which the buyers arrive.
    pub over_max: Duration,
    /// Time from the crowd's start to the draw.
    pub drawn_after: Duration,
    /// Whether an entry needs a saved card.
    pub saves_card: bool,
}

impl CrowdDraw {
    /// `None` if the entry has closed, so that buyers queue as in any sale. `now` is the region's
    /// time, and `until` the crowd's time limit.
    pub fn plan(draw: &DrawSettings, now: Timestamp, until: Duration) -> Result<Option<Self>> {
        if now >= draw.entry_closes_at {
            return Ok(None);
        }
        let between = |from: Timestamp, to: Timestamp| {
            Duration::from_millis(to.ms().saturating_sub(from.ms()))
        };
        let start = now.max(draw.entry_opens_at);
        if between(now, start) > until {
            bail!(
                "the entry of the draw {} opens at {}; run the command then, or raise --until",
                draw.name,
                draw.entry_opens_at
            );
        }
        Ok(Some(Self {
            starts_after: between(now, start),
            over_max: between(start, draw.entry_closes_at).mul_f64(ARRIVAL_SHARE),
            drawn_after: between(start, draw.draw_at),
            saves_card: draw.save_card,
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::wire::DrawPer;

    #[test]
    fn buyers_arrive_between_the_opening_and_the_close_of_the_entry() {
        let second = |number: u64| Timestamp::from_ms(number * 1_000);
        let draw = DrawSettings {
            name: "demo".parse().unwrap(),
            entry_opens_at: second(100),
            entry_closes_at: second(200),
            draw_at: second(230),
            wait_ms: 1_000,
            per: DrawPer::User,
            save_card: false,
        };
        let plan = |now| CrowdDraw::plan(&draw, second(now), Duration::from_mins(1));
        let seconds = |now| {
            let times = plan(now).unwrap()?;
            Some([times.starts_after, times.over_max, times.drawn_after].map(|it| it.as_secs()))
        };
        assert_eq!(seconds(70), Some([30, 80, 130]));
        assert_eq!(seconds(150), Some([0, 40, 80]));
        assert_eq!(seconds(200), None);
        assert!(plan(0).unwrap_err().to_string().contains("raise --until"));
    }
}
