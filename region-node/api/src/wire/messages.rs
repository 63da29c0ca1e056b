//! Messages to all buyers of a concert, reminders, and the preview of a change's mails.

use super::{AdmissionWindow, ConcertDefinition, TierDefinition};
use crate::body::{Checked, InvalidField};
use crate::limits::{MESSAGE_MAILS_PER_BATCH, MESSAGE_REPEAT_MS, MESSAGE_TEXT_MAX_BYTES};
use crate::title::{clean_line, clean_paragraphs};
use crate::{ConcertName, TierName, Timestamp, TitleText, VenueZone};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// A mail in plain text. Body of `POST /v1/concerts/{concert}/messages`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MailText {
    /// One line.
    pub subject: String,
    /// Paragraphs.
    pub text: String,
}

impl Checked for MailText {
    fn check(&self) -> Result<(), InvalidField> {
        for (field, text) in [("subject", &self.subject), ("text", &self.text)] {
            if text.trim().is_empty() {
                return Err(InvalidField::new(field, "must not be empty"));
            }
        }
        TitleText::check(&self.subject)
            .map_err(|error| InvalidField::new("subject", error.to_string()))?;
        let size = self.text.len();
        if size > MESSAGE_TEXT_MAX_BYTES {
            let message = format!("has {size} bytes, but at most {MESSAGE_TEXT_MAX_BYTES} fit");
            return Err(InvalidField::new("text", message));
        }
        if self.text.contains(|it: char| it.is_control() && !matches!(it, '\n' | '\t')) {
            return Err(InvalidField::new("text", "must have no control characters"));
        }
        Ok(())
    }

    fn clean_texts(&mut self) {
        self.subject = clean_line(&self.subject);
        self.text = clean_paragraphs(&self.text);
    }
}

/// A message that an operator has written.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BuyerMessage {
    /// When it was accepted. Unique within its concert.
    pub at: Timestamp,
    /// Its content.
    pub mail: MailText,
}

impl BuyerMessage {
    /// The message after these, oldest first. `None` if it repeats one of the last minutes.
    pub fn following(earlier: &[Self], mail: &MailText, now: Timestamp) -> Option<Self> {
        if earlier.iter().any(|it| it.mail == *mail && it.at.plus_ms(MESSAGE_REPEAT_MS) > now) {
            return None;
        }
        let at = earlier.last().map_or(now, |last| last.at.plus_ms(1).max(now));
        Some(Self { at, mail: mail.clone() })
    }

    /// Its size in a snapshot, with room for the time and the names of the fields.
    pub fn size_bytes(&self) -> usize {
        self.mail.subject.len() + self.mail.text.len() + 64
    }
}

/// A message or a reminder, and how far its mails are.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageProgress {
    /// When the message was accepted; for a reminder, the start of the concert.
    pub at: Timestamp,
    /// A reminder has neither subject nor text.
    pub is_reminder: bool,
    /// The subject.
    pub subject: String,
    /// The text.
    pub text: String,
    /// Mails that the mail server has accepted.
    pub sent: u64,
    /// Mails that are still to be sent, as far as their recipients are known.
    pub waiting: u64,
    /// Mails that were given up.
    pub failed: u64,
    /// Whether no further mail follows.
    pub done: bool,
}

/// Answer to a node's `GET /v1/concerts/{concert}/messages`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageList {
    /// The latest first.
    pub messages: Vec<MessageProgress>,
}

impl MessageList {
    /// Adds up the lists of regions. `accepted` are the arbiters' messages, which are not done
    /// until each of these regions has them.
    pub fn sum(accepted: &[BuyerMessage], lists: Vec<Self>) -> Self {
        let has = |list: &Self, at: Timestamp| list.messages.iter().any(|it| it.at == at);
        let unsent = accepted.iter().map(|BuyerMessage { at, mail }| MessageProgress {
            at: *at,
            is_reminder: false,
            subject: mail.subject.clone(),
            text: mail.text.clone(),
            sent: 0,
            waiting: 0,
            failed: 0,
            done: !lists.is_empty() && lists.iter().all(|list| has(list, *at)),
        });
        let mut messages: Vec<MessageProgress> = unsent.collect();

        for part in lists.into_iter().flat_map(|list| list.messages) {
            let key = (part.at, part.is_reminder);
            let Some(sum) = messages.iter_mut().find(|it| (it.at, it.is_reminder) == key) else {
                messages.push(part);
                continue;
            };
            sum.sent = sum.sent.saturating_add(part.sent);
            sum.waiting = sum.waiting.saturating_add(part.waiting);
            sum.failed = sum.failed.saturating_add(part.failed);
            sum.done &= part.done;
        }
        messages.sort_by_key(|it| std::cmp::Reverse(it.at));
        Self { messages }
    }
}

/// Body of `POST /v1/messages/recipients`, with which a region asks which of its mails another one
/// sends. The answer is a list of these ids.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecipientsQuestion {
    /// The concert.
    pub concert: ConcertName,
    /// As in [`MessageProgress`].
    pub at: Timestamp,
    /// Whether it is about a reminder.
    pub is_reminder: bool,
    /// Keyed hashes of the message and an address.
    pub mail_ids: Vec<Uuid>,
}

impl Checked for RecipientsQuestion {
    fn check(&self) -> Result<(), InvalidField> {
        if self.mail_ids.len() > MESSAGE_MAILS_PER_BATCH {
            let message = format!("at most {MESSAGE_MAILS_PER_BATCH}");
            return Err(InvalidField::new("mail_ids", message));
        }
        Ok(())
    }
}

/// Body of `POST /v1/concerts/{concert}/mail-preview`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct MailPreviewRequest {
    /// The change, which is not made.
    pub change: MailedChange,
}

impl Checked for MailPreviewRequest {
    fn check(&self) -> Result<(), InvalidField> {
        match &self.change {
            MailedChange::Message(mail) => mail.check(),
            _ => Ok(()),
        }
    }
}

/// Something about which the buyers of a concert get a mail.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MailedChange {
    /// An operator's message.
    Message(MailText),
    /// A reminder.
    Reminder,
    /// New times at the same place.
    NewTime(ConcertDetails),
    /// A new place, perhaps with new times.
    NewPlace(ConcertDetails),
    /// The cancellation.
    Cancellation,
}

/// The facts of a concert that its mails name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConcertDetails {
    /// The title.
    pub title: String,
    /// The venue.
    pub venue: String,
    /// The venue's address.
    pub address: String,
    /// The venue's zone.
    pub time_zone: Option<VenueZone>,
    /// The start.
    pub starts_at: Option<Timestamp>,
    /// The end.
    pub ends_at: Option<Timestamp>,
    /// The opening of the doors.
    pub doors_open_at: Option<Timestamp>,
    /// The window of each tier that has one.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub windows: BTreeMap<TierName, AdmissionWindow>,
    /// The timetable of a train.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stop_times: Vec<Timestamp>,
}

impl ConcertDetails {
    /// The same definition with these times.
    pub fn move_times(&self, definition: &ConcertDefinition) -> ConcertDefinition {
        let Self { starts_at, ends_at, doors_open_at, .. } = *self;
        let mut moved =
            ConcertDefinition { starts_at, ends_at, doors_open_at, ..definition.clone() };
        if self.stop_times.is_empty() || self.stop_times.len() == moved.stops.len() {
            moved.stop_times.clone_from(&self.stop_times);
        }
        for tier in &mut moved.tiers {
            let window = self.windows.get(&tier.tier).map(|it| (it.from, it.until));
            (tier.admits_from, tier.admits_until) = window.unzip();
        }
        moved
    }
}

impl From<&ConcertDefinition> for ConcertDetails {
    fn from(definition: &ConcertDefinition) -> Self {
        let window = |tier: &TierDefinition| Some((tier.tier.clone(), tier.window()?));
        Self {
            title: definition.title.clone(),
            venue: definition.venue.clone(),
            address: definition.address.clone(),
            time_zone: definition.time_zone.clone(),
            starts_at: definition.starts_at,
            ends_at: definition.ends_at,
            doors_open_at: definition.doors_open_at,
            windows: definition.tiers.iter().filter_map(window).collect(),
            stop_times: definition.stop_times.clone(),
        }
    }
}

/// Answer to `POST /v1/concerts/{concert}/mail-preview`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MailPreview {
    /// False if the region has no mail server.
    pub sends_mails: bool,
    /// Number of mails in this region.
    pub mails: u64,
    /// One of them in English, without the order's number and link.
    pub sample: Option<MailText>,
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn parse(subject: &str, text: &str) -> Result<MailText, String> {
        let body = json!({"subject": subject, "text": text}).to_string();
        crate::body::parse(body.as_bytes()).map_err(|error| error.to_string())
    }

    #[test]
    fn a_message_is_cleaned_and_refused_if_it_is_empty_or_too_long() {
        let mail = parse("Rain\r\nBcc: eve@example.org", " One\r\n\r\nTwo\0").unwrap();
        assert!(!mail.subject.contains(['\r', '\n']) && mail.text == "One\n\nTwo", "{mail:?}");
        assert!(parse("Rain", &"é".repeat(2_000)).is_ok());
        assert!(parse("Rain", &"é".repeat(2_001)).unwrap_err().contains("has 4002 bytes"));
        assert!(parse(" ", "Text").unwrap_err().contains("subject"));
    }

    #[test]
    fn a_message_gets_its_own_time_unless_it_repeats_a_recent_one() {
        let (rain, now) = (parse("Rain", "Text").unwrap(), Timestamp::from_ms(5));
        let earlier = [BuyerMessage::following(&[], &rain, now).unwrap()];
        assert_eq!(BuyerMessage::following(&earlier, &rain, now), None);
        assert!(BuyerMessage::following(&earlier, &rain, now.plus_ms(MESSAGE_REPEAT_MS)).is_some());
        let sun = BuyerMessage::following(&earlier, &parse("Sun", "Text").unwrap(), now);
        assert_eq!(sun.unwrap().at.ms(), 6);
    }

    #[test]
    fn a_message_is_done_when_all_regions_have_sent_it() {
        let accepted = [BuyerMessage { at: Timestamp::from_ms(5), mail: MailText::default() }];
        let mut finished = MessageList::sum(&accepted, Vec::new());
        (finished.messages[0].sent, finished.messages[0].done) = (3, true);
        for (other, expected) in [(finished.clone(), (6, true)), (Default::default(), (3, false))] {
            let sum = MessageList::sum(&accepted, vec![finished.clone(), other]).messages;
            assert_eq!((sum.len(), (sum[0].sent, sum[0].done)), (1, expected));
        }
    }
}
