//! The time for which the limit of a mailbox lets no mail leave, as a page shows it.
//!
//! Pages of the queue make no query, so the answer to their form puts it into their address.

use crate::app::AppState;
use common::http::Refusal;
use orders::order_access::ContactKey;
use std::time::Duration;

#[derive(Debug, Clone, Copy)]
pub(crate) struct MailboxWait(pub(crate) Duration);

impl MailboxWait {
    /// Its value is the end of the wait, in milliseconds since 1970.
    pub(crate) const PARAMETER: &str = "mail_at";

    /// For the stored address of a reservation. `None` if a mail can leave now.
    pub(crate) async fn find(app: &AppState, key: ContactKey) -> Result<Option<Self>, Refusal> {
        let Some(mailer) = &app.mailer else { return Ok(None) };
        let contact = key.load_access(&app.db).await?;
        let wait = mailer.find_mailbox_wait(key.concert_id, contact.entry, &contact.email);
        Ok(Box::pin(wait).await?.map(Self))
    }

    /// `None` after the end.
    pub(crate) fn read(value: &str, now_ms: u64) -> Option<Self> {
        let left_ms = value.parse::<u64>().ok()?.checked_sub(now_ms)?;
        Some(Self(Duration::from_millis(left_ms)))
    }

    pub(crate) fn to_parameter(self, now_ms: u64) -> String {
        format!("{}={}", Self::PARAMETER, u128::from(now_ms) + self.0.as_millis())
    }

    /// At least two, so that the texts need no singular.
    pub(crate) fn minutes(self) -> u64 {
        self.0.as_secs().div_ceil(60).max(2)
    }
}
