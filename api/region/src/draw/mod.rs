//! The public formats and rules of a draw, as `docs/api/draw-file.md` describes them.
//!
//! Other people write verifiers against that page, so a changed byte or rule needs a new version
//! mark. Every region computes the same winners from the same terms, lists and beacon.

mod beacon;
mod file;
mod hashes;
mod lines;
mod list;
pub mod merkle;
mod runs;
mod stock;
mod winners;

pub use beacon::{BeaconError, BeaconKey, BeaconSignature, QUICKNET_URL, round_at, time_of_round};
pub use file::{DrawFile, DrawFileError, VerifiedDraw, verify_file};
pub use hashes::{DrawHash, DrawSeed, PersonId};
pub use lines::{DrawTerms, LineError, ListEntry, RankedTier, TermsPool};
pub use list::{ListError, SealedList};
pub use stock::RunPosition;
pub use winners::{DrawAward, DrawAwards, DrawOrder, DrawOutcome, DrawReserve, DrawWinner};

/// A draw is named like a concert.
pub type DrawName = crate::ConcertName;

/// First word of terms with runs of seats.
const SEATED_VERSION_MARK: &str = "boxoffice-draw-2";
/// First word of all other terms, and of what is hashed for any seed.
const VERSION_MARK: &str = "boxoffice-draw-1";
