//! Reservation ids: a signed text that contains the request and its place in the queue.
//!
//! With an id every node of its region can answer for a reservation, even if the queue that held
//! it was lost. The user is contained only as a keyed hash. Every join and every poll handles an
//! id, so signing allocates only the text, and parsing allocates nothing.

use crate::codec::Reader;
use crate::keys::KeyRing;
use crate::limits;
use crate::names::{ConcertName, Entry, IdentityHash, RegionName, TierNo, UserHash};
use crate::seal::{self, HEAD_BYTES, SealError, SealKind, TAG_BYTES};
use common_api::product_numbers::{ProductNo, is_packed, unpack_products};
use common_api::{Code, Problem};
use smallvec::SmallVec;

/// What a buyer accepts, in order of preference, as [`crate::pack_products`] writes it.
pub type TierPreferences = SmallVec<TierNo, 8>;

/// Contents of a reservation id.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReservationId {
    /// Home region: its queue and database have the reservation.
    pub region: RegionName,
    pub concert: ConcertName,
    /// Place in the home region's queue for the concert.
    pub entry: Entry,
    /// Time of the join by the queue's clock, milliseconds since 1970, at most 48 bits.
    pub arrival_ms: u64,
    /// Keyed hash of the buyer's user id.
    pub user: UserHash,
    /// Tickets asked for, 1..=100.
    pub quantity: u8,
    /// 1 to 8 different numbers of tiers, passes or trips.
    pub tiers: TierPreferences,
    /// The buyer also accepts fewer tickets, down to one.
    pub any_quantity: bool,
    /// Keyed hash of the identity document, where the concert asks for one.
    pub identity: Option<IdentityHash>,
}

/// Why a reservation id was refused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ReservationIdError {
    /// The text is malformed or its signature is wrong.
    #[error("reservation id: {0}")]
    Seal(#[from] SealError),
    /// The signature is right, but a field is out of bounds: another program uses our key.
    #[error("reservation id: correctly signed, but out of bounds")]
    Contents,
}

/// An id without a valid signature names no reservation.
impl From<ReservationIdError> for Problem {
    fn from(_: ReservationIdError) -> Self {
        Self::new(Code::NotFound, "no such reservation")
    }
}

const FLAG_ANY_QUANTITY: u8 = 1;
const FLAG_IDENTITY: u8 = 1 << 1;
/// The upper six bits of the flags are the length of the tiers in bytes.
const TIER_COUNT_SHIFT: u8 = 2;

/// Length of the longest id before encoding: head, flags, quantity, region, concert, entry,
/// arrival, user, tiers, identity, tag.
const MAX_BYTES: usize = HEAD_BYTES
    + 2
    + 1
    + RegionName::LEN_MAX
    + 1
    + ConcertName::LEN_MAX
    + 8
    + 6
    + 16
    + 2 * limits::TIERS_PER_REQUEST_MAX
    + 16
    + TAG_BYTES;

impl ReservationId {
    /// Length of the longest id in characters. Longer texts are refused before they are decoded.
    pub const TEXT_MAX: usize = MAX_BYTES.div_ceil(3) * 4;
    /// Latest possible arrival: 48 bits, the year 10889.
    pub const ARRIVAL_MS_MAX: u64 = (1 << 48) - 1;

    /// Signs with the ring's current key.
    ///
    /// # Panics
    /// If a field is out of its documented bounds: the id could not be parsed again, so its request
    /// must not have been accepted.
    pub fn sign(&self, ring: &KeyRing) -> String {
        assert!(self.is_in_bounds(), "a reservation id is out of bounds: {self:?}");
        let mut writer = seal::begin::<MAX_BYTES>(SealKind::Reservation, ring);
        let any_quantity = if self.any_quantity { FLAG_ANY_QUANTITY } else { 0 };
        let identity = if self.identity.is_some() { FLAG_IDENTITY } else { 0 };
        let tier_count = (self.tiers.len() as u8) << TIER_COUNT_SHIFT;
        writer
            .u8(any_quantity | identity | tier_count)
            .u8(self.quantity)
            .short(self.region.as_str())
            .short(self.concert.as_str())
            .put(&self.entry.to_i64().to_be_bytes())
            .u48(self.arrival_ms)
            .put(&self.user.0)
            .put(&self.tiers);
        if let Some(identity) = self.identity {
            writer.put(&identity.0);
        }
        seal::finish(SealKind::Reservation, ring, writer)
    }

    /// Checks the signature with any key of the ring, then reads the fields. Also accepts the old
    /// ids of a ring with [converted data](crate::legacy).
    pub fn parse(text: &str, ring: &KeyRing) -> Result<ReservationId, ReservationIdError> {
        let mut buffer = [0; MAX_BYTES];
        let is_old =
            || ring.earlier_release.as_ref().is_some_and(|it| it.has_issued_id(text, ring));
        let body = match seal::open(SealKind::Reservation, text, ring, &mut buffer) {
            Err(_) if is_old() => return Self::parse_unverified(text),
            opened => opened?,
        };
        let id = Self::read(body).ok_or(ReservationIdError::Contents)?;
        if id.is_in_bounds() { Ok(id) } else { Err(ReservationIdError::Contents) }
    }

    /// Reads the fields without checking the signature. Anybody can make up such an id.
    pub fn parse_unverified(text: &str) -> Result<ReservationId, ReservationIdError> {
        let mut buffer = [0; MAX_BYTES];
        let body = seal::decode(SealKind::Reservation, text, &mut buffer)?.body;
        Self::read(body).filter(Self::is_in_bounds).ok_or(SealError::Malformed.into())
    }

    /// Like [`Self::parse`], but also reads ids of the other regions. Only those regions can check
    /// them: nothing may be stored or changed here because of such an id.
    pub fn parse_for_routing(text: &str, ring: &KeyRing) -> Result<Self, ReservationIdError> {
        Self::parse(text, ring).or_else(|error| {
            let id = Self::parse_unverified(text).ok();
            id.filter(|id| ring.has_other_region(&id.region)).ok_or(error)
        })
    }

    fn read(body: &[u8]) -> Option<ReservationId> {
        let mut reader = Reader::new(body);
        let flags = reader.u8()?;
        let quantity = reader.u8()?;
        let region = RegionName::new(reader.short()?).ok()?;
        let concert = ConcertName::new(reader.short()?).ok()?;
        let entry = Entry::from_i64(i64::from_be_bytes(reader.array()?))?;
        let arrival_ms = reader.u48()?;
        let user = UserHash(reader.array()?);
        let tiers = TierPreferences::from(reader.take(usize::from(flags >> TIER_COUNT_SHIFT))?);
        let identity = match flags & FLAG_IDENTITY {
            0 => None,
            _ => Some(IdentityHash(reader.array()?)),
        };
        reader.end()?;
        let any_quantity = flags & FLAG_ANY_QUANTITY != 0;
        Some(ReservationId {
            region,
            concert,
            entry,
            arrival_ms,
            user,
            quantity,
            tiers,
            any_quantity,
            identity,
        })
    }

    /// Whether the id can be signed.
    pub fn is_in_bounds(&self) -> bool {
        let wanted = unpack_products(&self.tiers);
        let is_first =
            |(index, number): (usize, ProductNo)| wanted.clone().take(index).all(|it| it != number);
        (1..=limits::QUANTITY_MAX).contains(&u16::from(self.quantity))
            && self.arrival_ms <= Self::ARRIVAL_MS_MAX
            && (1..=limits::TIERS_PER_REQUEST_MAX).contains(&wanted.clone().count())
            && is_packed(&self.tiers)
            && wanted.clone().enumerate().all(is_first)
    }
}
