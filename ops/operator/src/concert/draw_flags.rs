//! The flags that give a concert a draw, or change it.

use super::value_parsers::{parse_draw_per, parse_duration_ms, parse_time};
use region_api::wire::{DrawDefinition, DrawPer};
use region_api::{ConcertName, InvalidField, Timestamp, TypedTime};

/// The settings of a draw that an operator has typed.
#[derive(Debug, Clone, Default, clap::Args)]
pub(super) struct DrawFlags {
    /// Give the first tickets away by a draw, which buyers can enter from this time: a time as for
    /// --starts, or now
    #[arg(long, value_parser = parse_time)]
    pub(super) entry_opens: Option<TypedTime>,
    /// Close of the entry. Later buyers queue behind the draw [default: 15 s after --opens]
    #[arg(long, value_parser = parse_time)]
    pub(super) entry_closes: Option<TypedTime>,
    /// Name of the draw. Concerts with the same name share one draw [default: the concert's]
    #[arg(long, value_name = "NAME")]
    pub(super) draw: Option<ConcertName>,
    /// Time of the draw [default: 2 minutes after the close of the entry]
    #[arg(long, value_parser = parse_time)]
    pub(super) draw_at: Option<TypedTime>,
    /// Let reserves wait so long for winners who get no tickets although all regions answer
    /// [default: 2m]
    #[arg(long = "draw-wait", value_name = "DURATION", value_parser = parse_duration_ms)]
    pub(super) draw_wait_ms: Option<u64>,
    /// Unit that gets one number in the draw [default: user]
    #[arg(long, value_name = "user|identity|card|code", value_parser = parse_draw_per)]
    pub(super) draw_per: Option<DrawPer>,
    /// Require a saved card for an entry, and charge it if the entry wins
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    pub(super) save_card: Option<bool>,
}

impl DrawFlags {
    /// Whether any of the flags was typed.
    pub(super) fn are_given(&self) -> bool {
        let has_times = self.entry_opens.or(self.entry_closes).or(self.draw_at).is_some();
        let has_rules = self.draw_per.is_some() || self.save_card.is_some();
        has_times || has_rules || self.draw.is_some() || self.draw_wait_ms.is_some()
    }

    /// Sets the typed values and keeps the others. `instant` resolves the time of a flag.
    pub(super) fn apply(
        self,
        before: Option<DrawDefinition>,
        instant: impl Fn(&str, Option<TypedTime>) -> Result<Option<Timestamp>, InvalidField>,
    ) -> Result<Option<DrawDefinition>, InvalidField> {
        if !self.are_given() {
            return Ok(before);
        }
        let opens_at = instant("--entry-opens", self.entry_opens)?;
        let Some(before) = before.or(opens_at.map(DrawDefinition::opening_at)) else {
            return Err(InvalidField::new("--entry-opens", "is needed to give the concert a draw"));
        };
        Ok(Some(DrawDefinition {
            name: self.draw.or(before.name),
            entry_opens_at: opens_at.unwrap_or(before.entry_opens_at),
            entry_closes_at: instant("--entry-closes", self.entry_closes)?
                .or(before.entry_closes_at),
            draw_at: instant("--draw-at", self.draw_at)?.or(before.draw_at),
            wait_ms: self.draw_wait_ms.unwrap_or(before.wait_ms),
            per: self.draw_per.unwrap_or(before.per),
            save_card: self.save_card.unwrap_or(before.save_card),
        }))
    }
}
