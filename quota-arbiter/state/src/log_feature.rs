//! What each version of the log has added, and how a refusal names it.

use std::sync::LazyLock;

use region_api::wire::setting::ConcertSetting;

static NEWER_SETTINGS: LazyLock<String> = LazyLock::new(|| {
    let names = ConcertSetting::newer().map(|it| format!("{} (format {})", it.name, it.format));
    let others = [
        "the team and the shop's settings (format 13)",
        "a cancelled tier (format 12)",
        "stop_times, a corrected or repeated stop, and more than 20 stops (format 12)",
        "passes, stops, classes, admits_from and the limit of a code (format 11)",
        "personal_codes (format 10)",
        "seat maps with from_middle (format 10)",
        "codes with marks or typographic dashes (format 7)",
    ];
    let names = names.chain(others.map(str::to_owned));
    format!(". Newer settings are {}", Vec::from_iter(names).join(", "))
});

/// Something that older servers cannot read. The leader refuses it until all show their support.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogFeature {
    /// A definition with a draw.
    Draw,
    /// A definition with a gate.
    Gate,
    /// A command about a channel.
    Channel,
    /// A definition with a description, price categories, codes or another field of format 5.
    Catalogue,
    /// A definition with a seat map, or a move of seats.
    Seats,
    /// A seat map, or a quota command with seats. No node has to read these.
    SeatMap,
    /// A continuation or an accepted loss. No node has to read these.
    Continuation,
    /// A message to the buyers of a concert.
    Message,
    /// A message to one tier or to the waiting list.
    NarrowMessage,
    /// A draw that goes on without a region.
    SkippedRegion,
    /// The name of a seat map. No node has to read it.
    HallName,
    /// The record of a released standby. No node has to read it.
    StandbyRelease,
    /// An invitation to the team, or a change of the shop's settings.
    Office,
    /// Any other change of the team. An older node must not prevent a sign-in or a removal.
    TeamAccess,
    /// A definition with a setting of this format, which is later than all others here.
    NewerSetting(u32),
}

impl LogFeature {
    /// The feature that a format of definitions has added.
    pub fn of_format(format: u32) -> Option<Self> {
        if format > Self::Seats.version() {
            return Some(Self::NewerSetting(format));
        }
        [Self::Seats, Self::Catalogue, Self::Gate, Self::Draw]
            .into_iter()
            .find(|feature| format >= feature.version())
    }

    /// The first version of entries and snapshots, and the first format of definitions, with it.
    pub fn version(self) -> u32 {
        match self {
            Self::Draw => 3,
            Self::Gate | Self::Channel => 4,
            Self::Catalogue => 5,
            Self::Seats | Self::SeatMap => 6,
            Self::Continuation => 7,
            Self::Message => 8,
            Self::NarrowMessage => 13,
            Self::SkippedRegion => 15,
            Self::HallName => 13,
            Self::StandbyRelease => 15,
            Self::Office | Self::TeamAccess => 13,
            Self::NewerSetting(format) => format,
        }
    }

    /// Whether the regions' nodes must know it too. Of a channel they see only another total.
    pub fn reaches_nodes(self) -> bool {
        !matches!(self, Self::Channel | Self::SeatMap | Self::HallName | Self::Continuation)
            && !matches!(self, Self::TeamAccess | Self::StandbyRelease)
    }

    /// Its name in messages.
    pub fn name(self) -> &'static str {
        match self {
            Self::Draw => "draw",
            Self::Gate => "gate",
            Self::Channel => "channel",
            Self::Catalogue => "catalogue field",
            Self::Seats => "numbered seat",
            Self::SeatMap => "seat map",
            Self::Continuation => "recovery command",
            Self::Message => "message",
            Self::NarrowMessage => "narrowed message",
            Self::SkippedRegion => "skipped region",
            Self::HallName => "hall name",
            Self::StandbyRelease => "standby record",
            Self::Office => "team or shop setting",
            Self::TeamAccess => "team",
            Self::NewerSetting(_) => "newer setting",
        }
    }

    /// The end of a refusal, for a feature whose name does not tell what to leave out.
    pub fn explanation(self) -> &'static str {
        match self {
            Self::Draw | Self::Gate | Self::Channel | Self::Seats | Self::SeatMap => "",
            Self::Continuation => ". These are `region continue` and `region accept-loss`",
            Self::Message => ". These are mails to all buyers of a concert",
            Self::NarrowMessage => ". These are mails to one tier or to the waiting list",
            Self::SkippedRegion => ". These are draws that go on without a region",
            Self::HallName => ". A hall can also be used without a name",
            Self::Office | Self::TeamAccess | Self::StandbyRelease => "",
            Self::NewerSetting(_) => NEWER_SETTINGS.as_str(),
            Self::Catalogue => {
                ". Catalogue fields are description, address, picture_url, public_opens_at, codes, \
                 vat_rate, transferable, refundable_until, refundable_if_wanted, and fee, prices \
                 and hidden of a tier"
            }
        }
    }
}
