//! Starts the tasks that keep holds while nobody can pay, and places while nobody can poll: see
//! [`store::hold_clock`] and [`poll_clock`].

use crate::app::AppState;
use crate::config::NodeRole;
use crate::limits::HOLD_CLOCK_START_WAIT;
use inventory::presence::poll_clock;
use std::sync::Arc;
use store::hold_clock;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

/// Waits for the clock's first round, so that no buyer reads that a hold has ended while the region
/// was away.
pub(super) async fn start(tasks: &mut JoinSet<()>, app: &Arc<AppState>) {
    let stop = || app.shutdown.clone();
    tasks.spawn(app.payments.clone().keep_holds_in_outages(stop()));

    // Balancers send buyers to no other node.
    let (has_intake, services) = (app.config.has_role(NodeRole::Intake), app.services.clone());
    if has_intake {
        let node = app.clone();
        let has_missed_polls = move || node.admission.take_missed_polls();
        tasks.spawn(poll_clock::run(app.db.clone(), has_missed_polls, stop()));
    }
    let takes_payments = move || {
        has_intake && services.arbiter_lease.is_registered() && !services.has_unsafe_setting()
    };
    let first_round = CancellationToken::new();
    let guard = first_round.clone().drop_guard();
    tasks.spawn(hold_clock::run(app.db.clone(), takes_payments, guard, stop()));
    let _ = timeout(HOLD_CLOCK_START_WAIT, first_round.cancelled()).await;
}
