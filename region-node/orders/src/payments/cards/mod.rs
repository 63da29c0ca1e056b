//! Cards that buyers save for a draw, and the charges of its winners.
//!
//! - `saving`: the consent, the provider's page, and the card that was entered there.
//! - `charge`: pays a winner's hold with the card.
//! - `jobs`: claims the charges, the pages to read and the customers to delete.
//!
//! Invariants: a card does not change after the entry has closed. Only a winner is charged, at most
//! once and at most with the amount of the consent. The winner cannot pay until the charge has
//! failed.
//!
//! Calls to the provider: two at the consent (a customer and a checkout session with `mode=setup`),
//! one to read the card, two for a charge (the intent, and its confirmation with `off_session`),
//! one to cancel a refused intent, and one to delete the customer. A buyer who would wait over 4 s
//! for a turn is refused as overloaded. If a charge still waits for its turn when half of the hold
//! has passed, the hold begins again.

mod charge;
pub(super) mod jobs;
mod saving;
pub(crate) mod sql;

pub use saving::{CardError, CardPageRequest};
pub use sql::saved_cards::is_card_rejected;
pub use sql::saved_cards::{CardEntry, CardTerms, load_terms};
