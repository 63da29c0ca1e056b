//! Messages to the buyers of a concert, reminders, and the preview of a change's mails.

use super::{AdmissionWindow, ConcertDefinition, TierDefinition};
use crate::body::{Checked, InvalidField};
use crate::limits::{MESSAGE_MAILS_PER_BATCH, MESSAGE_REPEAT_MS, MESSAGE_TEXT_MAX_BYTES};
use crate::title::{clean_line, clean_paragraphs};
use crate::{ConcertName, EmailAddress, TierName, Timestamp, TitleText, VenueZone};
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
    /// Who gets it. Since format 13: older servers refuse the field, and so send nothing.
    #[serde(default, skip_serializing_if = "MessageAudience::is_all_buyers")]
    pub to: MessageAudience,
}

/// The recipients of a message.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MessageAudience {
    /// Everybody with a ticket.
    #[default]
    Buyers,
    /// Everybody with this tier, pass or trip, or with a pass or trip that takes this tier.
    Tier(TierName),
    /// The confirmed entries of the waiting list that wait or have an offer.
    WaitingList,
}

impl MessageAudience {
    /// Whether it is not narrowed.
    pub(crate) fn is_all_buyers(&self) -> bool {
        *self == Self::Buyers
    }

    /// Refuses a tier that the concert lacks.
    pub fn check_for(&self, definition: &ConcertDefinition) -> Result<(), InvalidField> {
        let Self::Tier(tier) = self else { return Ok(()) };
        let found = definition.product_named(tier.as_str()).filter(|it| !it.body.is_code_limit());
        let unknown = || InvalidField::new("to", format!("this concert has no tier {tier}"));
        found.map(drop).ok_or_else(unknown)
    }
}

impl MailText {
    /// A mail to all buyers.
    pub fn new(subject: String, text: String) -> Self {
        Self { subject, text, to: MessageAudience::Buyers }
    }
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

/// Body of `POST /v1/concerts/{concert}/test-message`. Not `Debug`: logs must have no address.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TestMessageRequest {
    pub mail: MailText,
    /// The only address that gets it.
    pub email: String,
}

impl TestMessageRequest {
    /// The address as it is sent.
    pub fn address(&self) -> Result<EmailAddress, InvalidField> {
        self.email.parse::<EmailAddress>().map_err(|it| InvalidField::new("email", it.to_string()))
    }
}

impl Checked for TestMessageRequest {
    fn check(&self) -> Result<(), InvalidField> {
        self.mail.check()?;
        self.address().map(drop)
    }

    fn clean_texts(&mut self) {
        self.mail.clean_texts();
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
    pub subject: String,
    pub text: String,
    /// Mails that the mail server has accepted.
    pub sent: u64,
    /// Mails that are still to be sent, as far as their recipients are known.
    pub waiting: u64,
    /// Mails that were given up.
    pub failed: u64,
    /// Whether no further mail follows.
    pub done: bool,
    /// Who gets it.
    #[serde(default)]
    pub to: MessageAudience,
    /// Orders that get no mail, because they have no address.
    #[serde(default)]
    pub without_address: u64,
}

impl MessageProgress {
    /// Adds the numbers of another region.
    fn include(&mut self, part: &Self) {
        self.sent = self.sent.saturating_add(part.sent);
        self.waiting = self.waiting.saturating_add(part.waiting);
        self.failed = self.failed.saturating_add(part.failed);
        self.without_address = self.without_address.saturating_add(part.without_address);
        self.done &= part.done;
    }
}

/// Answer to a node's `GET /v1/concerts/{concert}/messages`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageList {
    /// The latest first.
    pub messages: Vec<MessageProgress>,
    /// The buyers' mails about the latest change of date or place. It has no subject or text.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_move: Option<MessageProgress>,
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
            to: mail.to.clone(),
            without_address: 0,
        });
        let mut messages: Vec<MessageProgress> = unsent.collect();

        let mut moves = lists.iter().filter_map(|list| list.last_move.as_ref());
        let mut last_move = moves.next().cloned();
        if let Some(sum) = &mut last_move {
            moves.for_each(|part| sum.include(part));
        }

        for part in lists.into_iter().flat_map(|list| list.messages) {
            let key = (part.at, part.is_reminder);
            match messages.iter_mut().find(|it| (it.at, it.is_reminder) == key) {
                Some(sum) => sum.include(&part),
                None => messages.push(part),
            }
        }
        messages.sort_by_key(|it| std::cmp::Reverse(it.at));
        Self { messages, last_move }
    }
}

/// Body of `POST /v1/messages/recipients`, with which a region asks which of its mails another one
/// sends. The answer is a list of these ids.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RecipientsQuestion {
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
    Reminder,
    /// New times at the same place.
    NewTime(ConcertDetails),
    /// A new place, perhaps with new times.
    NewPlace(ConcertDetails),
    Cancellation,
    DayCancellation(TierName),
}

/// The facts of a concert that its mails name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ConcertDetails {
    pub title: String,
    pub venue: String,
    /// The venue's address.
    pub address: String,
    pub time_zone: Option<VenueZone>,
    pub starts_at: Option<Timestamp>,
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
    /// Number of mails to buyers in this region, or to the waiting list if only it gets them.
    pub mails: u64,
    /// Who else gets a mail, and who gets none.
    #[serde(default)]
    pub others: OtherRecipients,
    /// One of them in English, without the order's number and link.
    pub sample: Option<MailText>,
}

/// The people whom a change concerns, besides the buyers who get its mail.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OtherRecipients {
    /// Orders that have no address.
    pub without_address: u64,
    /// Tickets that were given to a new owner, who gets a mail.
    pub given_away: u64,
    /// Tickets whose new owner has no address.
    pub given_without_address: u64,
    /// Entries of the waiting list that get a mail.
    pub listed: u64,
}

impl OtherRecipients {
    /// The sums over regions.
    pub fn sum<'a>(previews: impl Iterator<Item = &'a MailPreview> + Clone) -> Self {
        let sum = |of: fn(&Self) -> u64| {
            previews.clone().map(|it| of(&it.others)).fold(0, u64::saturating_add)
        };
        Self {
            without_address: sum(|it| it.without_address),
            given_away: sum(|it| it.given_away),
            given_without_address: sum(|it| it.given_without_address),
            listed: sum(|it| it.listed),
        }
    }

    /// Such as "2 orders have no address". `None` if all have one.
    pub fn orders_text(without_address: u64) -> Option<String> {
        match without_address {
            0 => None,
            1 => Some("1 order has no address".to_owned()),
            orders => Some(format!("{orders} orders have no address")),
        }
    }

    /// A sentence for each of the other groups that is not empty.
    pub fn remarks(&self) -> Vec<String> {
        let groups = [
            ("Tickets that were given away, whose new owners get a mail too", self.given_away),
            ("Tickets whose new owners have no address", self.given_without_address),
            ("People on the waiting list who get a mail too", self.listed),
        ];
        let filled = groups.into_iter().filter(|(_, count)| *count > 0);
        filled.map(|(group, count)| format!("{group}: {count}.")).collect()
    }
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
    fn only_a_narrowed_message_has_a_field_that_older_servers_refuse() {
        let mail = parse("Rain", "Text").unwrap();
        assert_eq!(json!(mail), json!({"subject": "Rain", "text": "Text"}));
        let to = MessageAudience::Tier("A".parse().unwrap());
        assert_eq!(json!(MailText { to, ..mail })["to"], json!({"tier": "A"}));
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
