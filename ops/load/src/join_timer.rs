//! Separates the time that a join waits inside the generator from the time that the server takes.

use hdrhistogram::Histogram;
use parking_lot::Mutex;
use std::time::Duration;

/// The times of all accepted joins.
pub(crate) struct JoinTimer {
    pub(crate) connection_wait_us: Mutex<Histogram<u64>>,
    pub(crate) answer_us: Mutex<Histogram<u64>>,
}

impl JoinTimer {
    pub(crate) fn record(&self, connection_wait: Duration, answer: Duration) {
        self.connection_wait_us.lock().saturating_record(connection_wait.as_micros() as u64);
        self.answer_us.lock().saturating_record(answer.as_micros() as u64);
    }
}
