//! Answers the regions' heartbeats, at once or as soon as there is something new for them.

use std::time::Instant;

use quota_protocol::{RegionId, wire::SyncResponse};

use super::{
    HeartbeatReply, RegionHeartbeat, event_loop::EventLoop, long_polls::LongPoll,
    request::ReplySender, view,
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
        let (region, concerts_version) = (heartbeat.region, heartbeat.concerts_version);
        self.leader.note_incarnation(region, heartbeat.knows.incarnation);
        self.leader.note_provider_calls(region, heartbeat.provider_calls);
        if let Some(report) = heartbeat.report.take() {
            self.leader.receive_report(view::now_ms(self.started), report);
        }
        if let Some(buyers) = heartbeat.waiting_buyers {
            self.leader.note_waiting_buyers(region, buyers);
        }
        let state = self.driver.machine();
        let answer = self.leader.answer(state.issuer(), &region);
        let has_news = concerts_version != state.concerts_version()
            || self.long_polls.has_news(&region, &heartbeat.knows, &answer);
        match heartbeat.wait_until.filter(|until| !has_news && *until > Instant::now()) {
            None => self.answer_heartbeat(region, answer, concerts_version, reply),
            Some(until) => {
                let poll = LongPoll { knows: heartbeat.knows, concerts_version, until, reply };
                if let Some(oldest) = self.long_polls.add(region, poll) {
                    self.answer_heartbeat(region, answer, oldest.concerts_version, oldest.reply);
                }
            }
        }
    }

    fn answer_heartbeat(
        &mut self,
        region: RegionId,
        answer: SyncResponse,
        concerts_version: u64,
        reply: ReplySender<HeartbeatReply>,
    ) {
        let (view, state) = (self.view(), self.driver.machine());
        let changed = concerts_version != state.concerts_version();
        let provider_calls = self.config.provider_calls_per_s.map(|calls_per_s| {
            self.leader.provider_calls(state.issuer(), &region, calls_per_s, view.now_ms())
        });
        let heartbeat_reply = HeartbeatReply {
            meta: view.meta(),
            answer,
            draining: state.issuer().is_draining(&region),
            stock: self.stock.by_pool(),
            write_offs: state.write_offs(),
            concerts_version: state.concerts_version(),
            concerts: changed.then(|| state.concerts().values().cloned().collect()),
            provider_calls,
        };
        self.long_polls.note_answer(region, &heartbeat_reply.answer);
        drop(reply.send(Ok(heartbeat_reply)));
    }

    pub(super) fn answer_expired_polls(&mut self, now: Instant) {
        for (region, poll) in self.long_polls.take_expired(now) {
            let answer = self.leader.answer(self.driver.machine().issuer(), &region);
            self.answer_heartbeat(region, answer, poll.concerts_version, poll.reply);
        }
    }

    /// Answers those waiting heartbeats of a region for which there is something new.
    pub(super) fn notify_region(&mut self, region: &RegionId) {
        if !self.driver.leads() {
            return;
        }
        let waiting = self.long_polls.take(region);
        if waiting.is_empty() {
            return;
        }
        let state = self.driver.machine();
        let (answer, version) =
            (self.leader.answer(state.issuer(), region), state.concerts_version());
        let (with_news, without): (Vec<_>, Vec<_>) = waiting.into_iter().partition(|poll| {
            poll.concerts_version != version
                || self.long_polls.has_news(region, &poll.knows, &answer)
        });
        for poll in without {
            self.long_polls.add(*region, poll);
        }
        for poll in with_news {
            self.answer_heartbeat(*region, answer.clone(), poll.concerts_version, poll.reply);
        }
    }
}
