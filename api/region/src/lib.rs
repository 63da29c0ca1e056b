//! Wire types of a region's public and operators' API, reservation ids, session tokens and ticket
//! codes.
//!
//! Pure: no I/O, no clock, no randomness; times and random bytes are arguments. Golden tests pin
//! the formats, because ids and tokens are still in use when the program that made them is
//! replaced.

pub mod archive_file;
pub mod challenge;
mod code_table;
mod codec;
pub mod country;
pub mod door_token;
pub mod draw;
mod email_address;
pub mod export;
pub mod gate_pass;
pub mod guest_links;
mod hash_tree;
pub mod hold_key;
pub mod key_pairs;
pub mod keys;
pub mod legacy;
pub mod limits;
mod master_keys;
pub mod names;
pub mod operator_token;
pub mod order_link;
mod order_number;
pub mod payment_provider;
pub mod picture;
pub mod postgres_replication;
pub mod preview;
mod provider_amounts;
pub mod redis_replication;
pub mod reservation_id;
pub mod revenue;
pub mod review;
pub mod revocation;
mod scanned_code;
mod seal;
pub mod seat_map;
pub mod session;
pub mod shop;
pub mod sign_in_attempt;
pub mod signed_json;
pub mod ticket_code;
mod transfer_key;
mod user_id;
pub mod wire;

pub use common_api::product_numbers::{
    FIRST_PASS, FIRST_TRIP, ProductNo, pack_products, unpack_products,
};
pub use common_api::{SearchText, SeatRun, SeatSet, TitleText, TypedTime, VenueZone};
pub use common_api::{search_text, title, typed_time, venue_zone};

// Shared by all interfaces; to be named as `common_api` in new code.
pub use code_table::{CodeAccess, CodeTable, PersonalCode};
pub use common_api::clock_times;
pub use common_api::{
    BodyError, Code, Currency, InvalidField, Money, Problem, SideEffects, Timestamp,
};
pub use common_api::{body, money, problem, units};
pub use email_address::{EmailAddress, EmailAddressError};
pub use key_pairs::{PrivateKey, PublicKey};
pub use keys::{
    ConcertHasher, KeyPurpose, KeyRing, KeyRingError, identity_matches_hash, user_hash,
    user_hashes, user_matches_hash,
};
pub use master_keys::MasterKeys;
pub use names::{
    ConcertName, Entry, IdentityHash, NameError, RegionName, TierName, TierNo, UserHash,
};
pub use order_number::{OrderNumber, OrderNumberError};
pub use picture::{PictureId, PictureSize};
pub use reservation_id::{ReservationId, ReservationIdError, TierPreferences};
pub use revocation::{Revocation, SignIns};
pub use scanned_code::ScannedCode;
pub use seal::SealError;
pub use seat_map::{Seat, SeatMap, SeatMapId, TicketSeat};
pub use session::{Recovery, Session, SignedSession, TokenError, UserId, VerifiedSession};
pub use signed_json::{SignedJsonError, sign_json, verify_json};
pub use ticket_code::{TicketCode, TicketCodeError};
pub use transfer_key::TransferKey;
pub use wire::personal_code::SeriesKey;
