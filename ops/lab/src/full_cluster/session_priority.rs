//! Gives processor time first to the parts of a drill that stand for the outside world: buyers,
//! network, payment provider and load balancers. Other servers get it only while they start.
//!
//! Linux may divide processor time by session (sched(7), autogroup), and each connection to
//! PostgreSQL has its own. The provider of all regions would get no more than one such connection,
//! and the drill would measure the sandbox.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

const SESSION_FILE: &str = "/proc/self/autogroup";
/// The weight of about nine ordinary sessions.
const RAISED_NICE: &str = "-10";

static IS_RAISED: AtomicBool = AtomicBool::new(false);

/// A raised priority of this program's session, until it is dropped.
pub(crate) struct SessionPriority {
    former_nice: String,
}

impl SessionPriority {
    /// `None` without the right to raise priorities, or on a kernel without autogroups.
    pub(crate) fn raise() -> Option<Self> {
        let session = std::fs::read_to_string(SESSION_FILE).ok()?;
        let former_nice = session.split_whitespace().last()?.to_owned();
        std::fs::write(SESSION_FILE, RAISED_NICE).ok()?;
        IS_RAISED.store(true, Relaxed);
        Some(Self { former_nice })
    }
}

impl Drop for SessionPriority {
    fn drop(&mut self) {
        IS_RAISED.store(false, Relaxed);
        let _ = std::fs::write(SESSION_FILE, &self.former_nice);
    }
}

/// The session of a server that is starting. On a machine of its own, it would not share the
/// processors with the sales of other regions. Dropping it ends the raised priority.
pub(super) struct StartingSession {
    file: String,
}

impl StartingSession {
    /// `None` if the server's priority stays as it is.
    pub(super) fn of(server: &str, pid: i32) -> Option<Self> {
        let may_change = IS_RAISED.load(Relaxed) && !is_outside_world(server);
        may_change.then(|| Self { file: format!("/proc/{pid}/autogroup") })
    }

    /// Has no effect until the new process has left this program's session, so repeat it.
    pub(super) fn raise(&self) {
        self.set_nice(RAISED_NICE);
    }

    fn set_nice(&self, nice: &str) {
        if std::fs::read(&self.file).ok() != std::fs::read(SESSION_FILE).ok() {
            let _ = std::fs::write(&self.file, nice);
        }
    }
}

impl Drop for StartingSession {
    fn drop(&mut self) {
        self.set_nice("0");
    }
}

fn is_outside_world(server: &str) -> bool {
    server == "sandbox" || server.contains("haproxy")
}

/// The words before a server's command line. They take it out of a raised session.
pub(super) fn command_prefix(server: &str) -> String {
    if !IS_RAISED.load(Relaxed) {
        String::new()
    } else if is_outside_world(server) {
        format!("setsid sh -c 'echo {RAISED_NICE} >{SESSION_FILE}; exec \"$@\"' raised")
    } else {
        "setsid".to_owned()
    }
}
