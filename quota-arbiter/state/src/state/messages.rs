//! Messages to the buyers of a concert. They are part of its order, so a region that is away gets
//! them when it returns. The regions send the mails.

use quota_protocol::ConcertId;
use region_api::{
    Timestamp,
    wire::messages::{BuyerMessage, MailText},
};

use super::{
    ChangeSet, CommandEffect, OperatorCommandRefused, ReplicatedState,
    operator_commands::EffectResult,
};
use crate::limits::{MESSAGES_KEPT_MS, MESSAGES_PER_CONCERT_MAX, MESSAGES_SIZE_MAX_BYTES};

impl ReplicatedState {
    pub(super) fn send_message(
        &mut self,
        concert: &ConcertId,
        mail: &MailText,
        now: Timestamp,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let kept_bytes = self.remove_old_messages(now);
        let order = self.concerts.get_mut(concert);
        let order = order.ok_or(OperatorCommandRefused::NoSuchConcert(*concert))?;
        mail.to.check_for(&order.definition)?;
        let Some(message) = BuyerMessage::following(&order.messages, mail, now) else {
            return Ok(CommandEffect::unchanged("this message was sent a moment ago"));
        };

        let reason = if order.archived_at.is_some() {
            format!("{concert} is archived, so the addresses of its buyers are deleted")
        } else if order.messages.len() >= MESSAGES_PER_CONCERT_MAX {
            format!("{concert} has had {MESSAGES_PER_CONCERT_MAX} messages in 30 days: try later")
        } else if kept_bytes + message.size_bytes() > MESSAGES_SIZE_MAX_BYTES {
            "the messages of the last 30 days have 8 MiB in all: try later".to_owned()
        } else {
            order.messages.push(message);
            self.note_concert_change(concert, changes);
            return Ok(CommandEffect::changed("the message is being sent"));
        };
        Err(OperatorCommandRefused::Conflict(reason))
    }

    /// Returns the size of the others. Regions keep their copies, so no version changes.
    fn remove_old_messages(&mut self, now: Timestamp) -> usize {
        let mut kept_bytes = 0;
        for order in self.concerts.values_mut() {
            order.messages.retain(|message| message.at.plus_ms(MESSAGES_KEPT_MS) > now);
            kept_bytes += order.messages_size_bytes();
        }
        kept_bytes
    }
}

#[cfg(test)]
mod tests {
    use arbiter_api::ConcertOrder;
    use region_api::wire::{ConcertDefinition, messages::MessageAudience};

    use super::*;

    fn name(number: usize) -> ConcertId {
        format!("c{number}").parse().unwrap()
    }

    #[test]
    fn messages_are_limited_until_they_expire_and_reach_regions_in_pages() {
        let began = Timestamp::from_ms(1);
        let definition = ConcertDefinition::new("Title".to_owned(), began, Vec::new());
        let orders = (0..50).map(|number| ConcertOrder::new(name(number), definition.clone()));
        let mut state = ReplicatedState::with(Default::default(), orders);
        let send = |state: &mut ReplicatedState, concert: usize, number: usize, now: Timestamp| {
            let mail = MailText::new(format!("{number:032}"), "x".repeat(4_000));
            state.send_message(&name(concert), &mail, now, &mut ChangeSet::default()).is_ok()
        };

        let accepted = (0..3_000).filter(|number| send(&mut state, number / 60, *number, began));
        assert_eq!(accepted.count(), MESSAGES_SIZE_MAX_BYTES / 4_096);
        assert_eq!(state.concert(&name(0)).unwrap().messages.len(), MESSAGES_PER_CONCERT_MAX);
        assert_eq!(state.changes_page(0).concerts.len(), 5);

        assert!(send(&mut state, 0, 0, began.plus_ms(2 * MESSAGES_KEPT_MS)));
        assert_eq!(state.concerts(..).map(|order| order.messages.len()).sum::<usize>(), 1);

        let tier = MessageAudience::Tier("A".parse().unwrap());
        for (to, is_sent) in [(tier, false), (MessageAudience::WaitingList, true)] {
            let mail = MailText { to, ..MailText::default() };
            let sent = state.send_message(&name(1), &mail, began, &mut ChangeSet::default());
            assert_eq!(sent.is_ok(), is_sent);
        }
    }
}
