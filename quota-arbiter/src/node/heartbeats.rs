//! Answers the regions' heartbeats, at once or as soon as there is something new for them.

use std::time::Instant;

use arbiter_api::{ProviderCalls, SpanOrder};
use arbiter_common::view;
use arbiter_state::state::ConcertChangesPage;
use quota_protocol::RegionId;

use super::{
    HeartbeatReply, RegionHeartbeat, RegionKnowledge, event_loop::EventLoop, long_polls::LongPoll,
    request::ReplySender,
};

impl EventLoop {
    pub(super) fn handle_heartbeat(
        &mut self,
        mut heartbeat: RegionHeartbeat,
        reply: ReplySender<HeartbeatReply>,
    ) {
        // A new leader does not know all grants until it has applied an entry of its own term.
        if !self.serves() || self.driver.applied().term < self.driver.term() {
            drop(reply.send(Err(self.not_leader())));
            return;
        }
        let (region, now_ms) = (heartbeat.region, view::now_ms(self.started));
        self.leader.begin_answers(self.driver.machine(), now_ms);
        self.leader.note_incarnation(region, heartbeat.knows.incarnation);
        self.leader.note_provider_calls(region, heartbeat.provider_calls);
        let (report, span) = (heartbeat.report.take(), heartbeat.report_span);
        let order = report.map(|report| self.leader.receive_changes(now_ms, report, span));
        if let Some(buyers) = heartbeat.waiting_buyers {
            self.leader.note_waiting_buyers(region, buyers);
        }
        // After a gap the region has to learn at once where to continue.
        let has_changes =
            order == Some(SpanOrder::Gap) || self.has_changes(&region, &heartbeat.knows);
        match heartbeat.wait_until.filter(|until| !has_changes && *until > Instant::now()) {
            None => self.answer_heartbeat(region, &heartbeat.knows, reply),
            Some(until) => {
                let poll = LongPoll { knows: heartbeat.knows, until, reply };
                if let Some(oldest) = self.long_polls.add(region, poll) {
                    self.answer_heartbeat(region, &oldest.knows, oldest.reply);
                }
            }
        }
    }

    /// Whether a region has to hear something before its next heartbeat.
    fn has_changes(&self, region: &RegionId, knows: &RegionKnowledge) -> bool {
        let state = self.driver.machine();
        let current = state.issuer().current_registration(region);
        let same_registration = current.incarnation == knows.incarnation
            && Some(current.epoch) == knows.epoch
            && current.identity == Some(knows.identity);
        let version = state.usable_version(knows.concerts_incarnation, knows.concerts_version);
        !same_registration
            || version != state.concerts_version()
            || self.leader.has_changes(region, knows.answer_cursor)
    }

    fn answer_heartbeat(
        &self,
        region: RegionId,
        knows: &RegionKnowledge,
        reply: ReplySender<HeartbeatReply>,
    ) {
        let (view, state) = (self.view(), self.driver.machine());
        let version = state.usable_version(knows.concerts_incarnation, knows.concerts_version);
        let ConcertChangesPage { concerts, operator_actions, reached } =
            state.changes_page(version);
        let provider_calls = self.config.provider_calls_per_s.map(|calls_per_s| ProviderCalls {
            endpoint_permille: self.config.provider_endpoint_permille,
            ..self.leader.provider_calls(state.issuer(), &region, calls_per_s, view.now_ms())
        });
        let heartbeat_reply = HeartbeatReply {
            meta: view.meta(),
            pools: self.leader.changed_pools(state, &region, knows.answer_cursor, &concerts),
            report_cursor: self.leader.report_cursor(state.issuer(), &region),
            draining: state.issuer().is_draining(&region),
            write_offs: state.write_offs(),
            backup_regions: state.backup_plan().backups,
            concerts_version: reached,
            operator_actions,
            concerts: (!concerts.is_empty()).then_some(concerts),
            provider_calls,
        };
        drop(reply.send(Ok(heartbeat_reply)));
    }

    pub(super) fn answer_expired_polls(&mut self, now: Instant) {
        for (region, poll) in self.long_polls.take_expired(now) {
            self.answer_heartbeat(region, &poll.knows, poll.reply);
        }
    }

    /// Answers those waiting heartbeats of a region for which there is something new.
    pub(super) fn notify_region(&mut self, region: &RegionId) {
        if !self.driver.leads() {
            return;
        }
        for poll in self.long_polls.take(region) {
            if self.has_changes(region, &poll.knows) {
                self.answer_heartbeat(*region, &poll.knows, poll.reply);
            } else {
                self.long_polls.add(*region, poll);
            }
        }
    }
}
