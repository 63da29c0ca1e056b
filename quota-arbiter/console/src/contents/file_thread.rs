//! The one thread on which the console reads and builds files, so that they never take more than
//! one processor from raft and the regions' heartbeats.

use std::sync::Arc;

use common::http::Refusal;
use tokio::{sync::Mutex, task::spawn_blocking, time::timeout};

use crate::limits::FILE_THREAD_WAIT;

/// Runs one piece of blocking work at a time.
#[derive(Default)]
pub(crate) struct FileThread(Arc<Mutex<()>>);

impl FileThread {
    /// Waits for earlier work, then runs this.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Refusal> {
        let turn = timeout(FILE_THREAD_WAIT, self.0.clone().lock_owned()).await;
        let turn = turn.map_err(|_| Refusal::overloaded("other files are in work: try again"))?;
        // The work keeps its turn also if the operator disconnects.
        let done = spawn_blocking(move || {
            let _turn = turn;
            work()
        });
        done.await.map_err(Refusal::internal)
    }
}
