//! An arbiter's state outside the node's thread.

use std::{collections::BTreeMap, sync::Arc};

use arbiter_api::deletion::ConcertUsage;
use arbiter_common::{node_reports, region_questions::RegionQuestions};
use arbiter_console::ConsoleMemory;
use quota_protocol::ConcertId;
use region_api::{RegionName, wire::ticket_copies::CopiedSales};
use tokio::sync::MutexGuard;

use super::open_calls;

/// Everything that reaches an arbiter beside the log and the heartbeats. Only in memory.
#[derive(Default)]
pub struct ConsoleInbox {
    pub(crate) memory: Arc<ConsoleMemory>,
    pub(crate) nodes: node_reports::NodeReports,
    pub(crate) deletions: RegionQuestions<ConcertId, ConcertUsage>,
    pub(crate) copies: RegionQuestions<RegionName, CopiedSales>,
    pub(crate) calls: open_calls::OpenCalls,
    /// Wakes the nodes that wait for a change of the team or the shop.
    pub(crate) office_changed: tokio::sync::Notify,
    /// A revision of the shop's settings with its digest, which takes a millisecond with logos.
    pub(crate) shop_digest: parking_lot::Mutex<Option<(u64, String)>>,
    /// The latest version of log entries that each other arbiter reads.
    pub(crate) log_versions: parking_lot::Mutex<BTreeMap<u64, u32>>,
    /// The latest format of definitions that all servers have shown this leader.
    pub(crate) shown_format: std::sync::atomic::AtomicU32,
    /// Held from the check of a command about a draw, a gate or a channel until its commit.
    pub(crate) draw_commands: tokio::sync::Mutex<()>,
    /// Held by the one call of a channel that holds or waits for `draw_commands`.
    channel_calls: tokio::sync::Mutex<()>,
}

impl ConsoleInbox {
    /// Locks `draw_commands`. Channels wait in a queue of their own, so that an operator waits for
    /// at most one of their calls.
    pub(crate) async fn lock_for_channel_call(
        &self,
        is_operator: bool,
    ) -> (MutexGuard<'_, ()>, Option<MutexGuard<'_, ()>>) {
        let turn = if is_operator { None } else { Some(self.channel_calls.lock().await) };
        (self.draw_commands.lock().await, turn)
    }
}

#[cfg(test)]
mod tests {
    use std::{
        pin::pin,
        task::{Context, Waker},
    };

    use super::*;

    #[tokio::test]
    async fn an_operator_goes_before_the_waiting_calls_of_channels() {
        let (inbox, context) = (ConsoleInbox::default(), &mut Context::from_waker(Waker::noop()));
        let running = inbox.lock_for_channel_call(false).await;
        let mut channel = pin!(inbox.lock_for_channel_call(false));
        let mut operator = pin!(inbox.draw_commands.lock());
        assert!(channel.as_mut().poll(context).is_pending());
        assert!(operator.as_mut().poll(context).is_pending());

        drop(running);
        assert!(channel.as_mut().poll(context).is_pending());
        assert!(operator.poll(context).is_ready());
        assert!(channel.poll(context).is_ready());
    }
}
