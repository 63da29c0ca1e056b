//! A region's part of the review of orders: its orders with their payers and mailboxes.
//!
//! A sale stores no payer. [`payers`] keeps those that a search at the provider finds later.
//!
//! Invariant: both are hashes under the concert's own key, which is the same in all regions and
//! stays when the key `person` is rotated.

pub(crate) mod pages;
pub(crate) mod payers;

pub use pages::load_page;
pub use payers::begin_search;

use crate::waiting_list::mail_limit::mailbox;
use region_api::{ConcertHasher, ConcertName};
use uuid::Uuid;

/// `None` for an empty address.
fn hash_mailbox(hasher: &ConcertHasher<'_>, concert: &ConcertName, email: &str) -> Option<Uuid> {
    let folded = email.contains('@').then(|| mailbox(email))?;
    Some(hasher.identity(concert, &format!("mailbox {folded}")).to_uuid())
}
