//! Mails to buyers as plain text and as HTML, both from the same content. Pure.
//!
//! Pictures are parts of the mail, so that a mail program loads nothing and works offline.

mod content;
mod html;
mod limits;
mod pictures;
#[cfg(test)]
mod tests;

pub use content::{BuyerMail, MailInvitation, MailLink, MailTicket, MailedConcert};
pub use html::{ButtonColours, HtmlMail, MailBrand, MailPoster};
pub use pictures::{MailPicture, MailRenderError};
