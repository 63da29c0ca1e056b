//! What the log has beyond [`ConcertDefinition::BASE_FORMAT`], and how a refusal names it.

use std::fmt;

use region_api::wire::{ConcertDefinition, setting::CONCERT_SETTINGS};

/// Something that the previous release cannot read. The leader refuses it while such a server runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogFeature {
    /// A draw that goes on without a region.
    SkippedRegion,
    /// The record of a released standby.
    StandbyRelease,
    /// A definition with a setting of this format.
    NewerSetting(u32),
}

impl LogFeature {
    /// The feature that a format of definitions has added, unless all servers read that format.
    pub(crate) fn of_format(format: u32) -> Option<Self> {
        (format > ConcertDefinition::BASE_FORMAT).then_some(Self::NewerSetting(format))
    }

    /// The first version of entries and snapshots, and the first format of definitions, with it.
    pub fn version(self) -> u32 {
        match self {
            Self::SkippedRegion | Self::StandbyRelease => 15,
            Self::NewerSetting(format) => format,
        }
    }

    /// Whether the regions' nodes must know it too.
    pub fn reaches_nodes(self) -> bool {
        self != Self::StandbyRelease
    }
}

/// Its name in refusals, in the plural.
impl fmt::Display for LogFeature {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::SkippedRegion => f.write_str("draws that go on without a region"),
            Self::StandbyRelease => f.write_str("standby records"),
            Self::NewerSetting(format) => {
                let settings = CONCERT_SETTINGS.iter().filter(|it| it.format == format);
                let names = Vec::from_iter(settings.map(|it| it.name)).join(", ");
                write!(f, "settings of format {format} ({names})")
            }
        }
    }
}
