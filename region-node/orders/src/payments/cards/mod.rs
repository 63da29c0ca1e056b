//! Cards that buyers save for a draw, and the charges of its winners.
//!
//! - `saving`: the consent, the provider's page, and the card that was entered there.
//! - `charge`: pays a winner's hold with the card.
//! - `jobs`: claims the charges, the pages to read and the customers to delete.
//!
//! Invariants: a card does not change after the entry has closed. Only a winner is charged, at most
//! once and at most with the amount of the consent. The winner cannot pay until the charge has
//! failed.

mod charge;
pub(super) mod jobs;
mod saving;
pub(crate) mod sql;

pub use saving::{CardError, CardPageRequest};
#[doc(hidden)]
pub use sql::saved_cards::is_card_rejected;
pub use sql::saved_cards::{CardEntry, CardTerms, load_terms};
