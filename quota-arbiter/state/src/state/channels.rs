//! Channels in the replicated state.
//!
//! The leader proposes only calls that the state of the sale allows (see `http/channels.rs`). The
//! rules here keep the hall, and `ops verify` replays only these.

use arbiter_api::channels::{ChannelBooks, ChannelCall, ChannelChange, ChannelRefused};
use quota_protocol::ChannelId;
use region_api::Timestamp;

use super::{
    ChangeSet, CommandEffect, OperatorCommandRefused, ReplicatedState,
    operator_commands::EffectResult,
};
use crate::log_entry::OperatorCommand;

impl ReplicatedState {
    /// The counters of all channels.
    pub fn channels(&self) -> &ChannelBooks {
        &self.channels
    }

    /// Makes the recovery wait for these channels too. They may be newer than the backup.
    pub fn await_channels(&mut self, channels: impl IntoIterator<Item = ChannelId>) {
        if self.issuer.recovering().is_some() {
            self.channels.awaited.extend(channels);
        }
    }

    /// Makes the recovery wait for every channel that the backup knows.
    pub(super) fn await_known_channels(&mut self) {
        let known = self.channels.tiers.values().flat_map(|shares| shares.keys());
        self.await_channels(known.copied().collect::<Vec<_>>());
    }

    /// The effect that a call would have now.
    pub fn check_channel_call(
        &self,
        call: &ChannelCall,
    ) -> Result<ChannelChange, OperatorCommandRefused> {
        self.check_not_final(&OperatorCommand::SetChannel(*call))?;
        let order = self.concert(&call.pool.concert);
        let order = order.ok_or(OperatorCommandRefused::NoSuchConcert(call.pool.concert))?;
        Ok(self.channels.check(&self.issuer, &order.definition, call)?)
    }

    /// A channel's own call. During a recovery the whole total counts as free, so only operators
    /// may enter counters.
    pub(super) fn apply_channel_call(
        &mut self,
        now: Timestamp,
        call: &ChannelCall,
        changes: &mut ChangeSet,
    ) -> CommandEffect {
        if self.issuer.recovering().is_some() {
            return CommandEffect::Refused(ChannelRefused::NeedsRecovery.into());
        }
        self.execute(now, &OperatorCommand::SetChannel(*call), changes)
    }

    pub(super) fn set_channel(
        &mut self,
        call: &ChannelCall,
        changes: &mut ChangeSet,
    ) -> EffectResult {
        let ChannelCall { pool, channel, .. } = call;
        let before = self.channels.share(pool, channel);
        let order = self.concerts.get_mut(&pool.concert);
        let order = order.ok_or(OperatorCommandRefused::NoSuchConcert(pool.concert))?;
        let share = self.channels.apply(&mut self.issuer, &mut order.definition, call)?;

        if share.kept() != before.unwrap_or_default().kept() {
            self.note_concert_change(&pool.concert, changes);
        }
        let message = format!(
            "{channel} in {pool}: given {}, returned {}, limit {}",
            share.given, share.returned, share.limit
        );
        Ok(match before == Some(share) {
            true => CommandEffect::Unchanged(message),
            false => CommandEffect::Changed(message),
        })
    }

    pub(super) fn confirm_channel(&mut self, channel: &ChannelId) -> CommandEffect {
        if !self.channels.awaited.remove(channel) {
            return CommandEffect::Unchanged(format!("the arbiters do not wait for {channel}"));
        }
        CommandEffect::Changed(format!("the counters of {channel} are confirmed"))
    }
}
