//! The routes of a draw: `GET /v1/draws/{draw}` with `/wishes`, `/demand` and `/beacon`, and
//! `/v1/reservations/{id}/draw` and `/card`. Hashes and signatures are in lower-case hexadecimal.

use super::DrawSettings;
use crate::body::{Checked, InvalidField, objects};
use crate::draw::BeaconSignature;
use crate::{ConcertName, Money, RegionName, TierName, Timestamp, limits};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// The step of a draw in one region. It only advances.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DrawState {
    /// The entry has not opened yet.
    Announced,
    /// Buyers enter, or their last entries are being copied.
    Open,
    /// All entries are in the database.
    Closed,
    /// The list is sealed. The region waits for the other lists and the beacon.
    Sealed,
    /// The winners are known, and get their tickets on hold.
    Drawn,
    /// Reserves and later buyers are served.
    Done,
}

impl DrawState {
    /// All states, in their order.
    pub const ALL: [Self; 6] =
        [Self::Announced, Self::Open, Self::Closed, Self::Sealed, Self::Drawn, Self::Done];

    /// The spelling in JSON and in the database.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Announced => "announced",
            Self::Open => "open",
            Self::Closed => "closed",
            Self::Sealed => "sealed",
            Self::Drawn => "drawn",
            Self::Done => "done",
        }
    }

    /// Reads that spelling.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|state| state.as_str() == text)
    }
}

/// Answer to `GET /v1/draws/{draw}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DrawStatus {
    /// Name of the draw.
    pub draw: ConcertName,
    /// Its step in this region.
    pub state: DrawState,
    /// Its times and rules.
    pub settings: DrawSettings,
    /// Its concerts, by name.
    pub concerts: Vec<ConcertName>,
    /// The line of the terms in the public file.
    pub terms: String,
    /// The round of the beacon that decides.
    pub round: u64,
    /// Whether the sale of one of its concerts is paused.
    pub paused: bool,
    /// Entries that this region has stored, including cancelled ones and those without a card.
    pub entries: u64,
    /// The seals whose lists this region has, by region.
    pub seals: Vec<RegionSeal>,
    /// The regions whose lists were missing when the winners were computed.
    pub missing: Vec<RegionName>,
    /// The regions for which the draw does not wait, each with the time of the operator's decision.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schema(value_type = BTreeMap<String, Timestamp>)]
    pub skipped: BTreeMap<RegionName, Timestamp>,
    /// The signature of the round; null until this region has it.
    pub beacon: Option<String>,
    /// Null until `drawn`.
    pub winners: Option<WinnersSummary>,
    /// This region's winners who wait for their tickets: while `drawn`, and also later if a region
    /// was skipped.
    pub winners_waiting: u64,
    /// Region that answers.
    pub region: RegionName,
    /// Time of this answer.
    pub as_of: Timestamp,
}

/// The document that a region signs with its ticket key when it seals its list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SealStatement {
    /// The terms, which name the draw and its round.
    pub draw_terms: String,
    /// The region that seals.
    pub region: RegionName,
    /// Number of entries.
    pub count: u64,
    /// Root of the terms and the entries.
    pub root: String,
    /// By the clock of that region's database.
    pub sealed_at: Timestamp,
}

/// The seal of one region's list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct RegionSeal {
    /// The region that sealed.
    pub region: RegionName,
    /// Number of entries.
    pub count: u64,
    /// Root of the terms and the entries.
    pub root: String,
    /// By the clock of that region's database.
    pub sealed_at: Timestamp,
    /// Whether the round was already public then.
    pub late: bool,
    /// The terms and these fields as a JSON Web Signature, made with that region's ticket key.
    pub signed: String,
}

/// The result of a draw.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WinnersSummary {
    /// Number of winners in all regions.
    pub count: u64,
    /// Root of the terms and the winners.
    pub root: String,
    /// Number of persons in all lists.
    pub persons: u64,
    /// The highest number that won; null without winners.
    pub last_number: Option<String>,
}

/// Answer to `GET /v1/reservations/{id}/draw`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct DrawReceipt {
    /// Name of the draw.
    pub draw: ConcertName,
    /// Its step in the reservation's region.
    pub state: DrawState,
    /// The fate of this entry.
    pub result: DrawResult,
    /// The tiers of this entry with their ranks, ascending.
    pub wishes: Vec<EntryWish>,
    /// Whether the buyer has saved a card for this draw.
    pub has_card: bool,
    /// The entry's line in its region's list; null unless it is in a sealed list.
    pub line: Option<String>,
    /// Position of that line among the leaves. The terms are leaf 0.
    pub index: Option<u64>,
    /// The siblings from that leaf to the root of the region's seal, the lowest first.
    pub path: Vec<String>,
    /// The person's number; null until `drawn`.
    pub number: Option<String>,
    /// Position of that number among all persons, from 1. Exact up to 1,024 persons, otherwise
    /// within a thousandth of them.
    pub place: Option<u64>,
    /// The tickets that the person has won, with this entry or another one.
    pub won: Option<WonTickets>,
    /// The region whose list has the entry.
    pub region: RegionName,
}

/// The fate of a join for a concert with a draw.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum DrawResult {
    /// In the draw, which has no winners yet.
    Entered,
    /// Not in the draw: the join came after the close, and queues behind the reserves.
    TooLate,
    /// Not in the draw: cancelled before the close.
    Withdrawn,
    /// Not in the draw: no card was saved before the close.
    NoCard,
    /// This entry has won. Only the hold is certain.
    Won,
    /// The person wins or waits with another entry.
    OtherEntry,
    /// No win, but waits for tickets that winners do not pay for.
    Reserve,
    /// No win.
    Lost,
}

/// A tier of an entry, and its rank among all wishes of the person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct EntryWish {
    /// 1 is tried first.
    pub rank: u8,
    /// Tier.
    pub tier: TierName,
}

/// The win of a person.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WonTickets {
    /// Concert.
    pub concert: ConcertName,
    /// Tier.
    pub tier: TierName,
    /// Number of tickets.
    pub tickets: u16,
}

/// Body of `PUT /v1/draws/{draw}/wishes`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WishesRequest {
    /// 1 to 99 wishes, the best first. It must have every tier of each reservation that it names.
    #[serde(deserialize_with = "objects")]
    #[schema(min_items = 1, max_items = 99)]
    pub wishes: Vec<ReservationWish>,
}

/// A tier of one of the buyer's reservations.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ReservationWish {
    /// Signed reservation id.
    pub reservation: String,
    /// One of the tiers of its join.
    pub tier: TierName,
}

impl Checked for WishesRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let most = limits::WISH_RANK_MAX.into();
        super::definition_checks::check_range("wishes", self.wishes.len() as u64, 1, most)?;
        match (1..self.wishes.len()).find(|&at| self.wishes[..at].contains(&self.wishes[at])) {
            Some(index) => Err(InvalidField::new(format!("wishes[{index}]"), "is named twice")),
            None => Ok(()),
        }
    }
}

/// Answer to the operators' `GET /v1/draws/{draw}/demand`: the entries of one region that take
/// part so far.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DrawDemand {
    /// Name of the draw.
    pub draw: ConcertName,
    /// Region that answers.
    pub region: RegionName,
    /// By concert, tier and rank.
    pub wishes: Vec<WishDemand>,
}

/// The entries that give one tier the same rank.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WishDemand {
    /// Concert.
    pub concert: ConcertName,
    /// Tier.
    pub tier: TierName,
    /// Rank.
    pub rank: u8,
    /// Different persons.
    pub persons: u64,
    /// Tickets that they ask for.
    pub tickets: u64,
}

/// Body of the operators' `PUT /v1/draws/{draw}/beacon`. Other fields are ignored, so that the
/// answer of a beacon can be sent as it is.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BeaconRequest {
    /// The signature of the draw's round.
    pub signature: String,
}

impl BeaconRequest {
    /// The signature as bytes. Nothing has verified it.
    pub fn parse_signature(&self) -> Result<BeaconSignature, InvalidField> {
        let parsed = self.signature.trim().to_ascii_lowercase().parse::<BeaconSignature>();
        parsed.map_err(|error| InvalidField::new("signature", error.to_string()))
    }
}

impl Checked for BeaconRequest {
    fn check(&self) -> Result<(), InvalidField> {
        self.parse_signature().map(drop)
    }
}

/// Body of `POST /v1/reservations/{id}/card`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct CardRequest {
    /// Where the provider's page sends the buyer afterwards. By default the reservation's page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub return_url: Option<String>,
}

impl Checked for CardRequest {
    fn check(&self) -> Result<(), InvalidField> {
        let most = limits::RETURN_URL_MAX_BYTES;
        if self.return_url.as_ref().is_some_and(|url| url.len() > most) {
            return Err(InvalidField::new("return_url", format!("must be at most {most} bytes")));
        }
        Ok(())
    }
}

/// Answer to `POST /v1/reservations/{id}/card`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct CardAnswer {
    /// The provider's page on which the buyer enters the card; null if one is saved already.
    pub checkout_url: Option<String>,
    /// The most that a win can cost. A larger amount is never charged without the buyer.
    pub highest_charge: Money,
}
