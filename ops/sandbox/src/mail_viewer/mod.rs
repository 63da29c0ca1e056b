//! Mail server of a local cluster: delivers no mail, and shows the newest ones in a browser.

mod mail_message;
mod server;

pub use mail_message::MailMessage;
pub use server::run;
