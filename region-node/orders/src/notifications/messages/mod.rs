//! Messages to the buyers of a concert, of one tier or on the waiting list, and reminders.
//!
//! A region first lists its recipients, then turns them into notifications, a batch at a time. Each
//! batch commits with its position, so any node continues after a crash. An address that has
//! tickets in several regions gets the mail from the one whose name comes first.
//!
//! Regions find their common buyers by keyed hashes, so no address leaves its region. One that has
//! waited in vain for another sends the mail itself; both mails have the same `Message-ID`.

pub(super) mod mail;
mod preview;
mod sender;
pub(crate) mod sql;

pub use mail::write_example;
pub use preview::preview_mails;
pub use sender::MessageSender;
pub use sql::{find_recipients, load_progress};
