//! The interface between raft and the replicated state.

/// A replicated state machine.
pub trait StateMachine {
    /// The result of an entry.
    type Applied;
    /// Why an entry cannot be applied. The node stops.
    type Unknown: std::error::Error + Send + Sync + 'static;
    /// Why a snapshot cannot be used. The node stops.
    type BadSnapshot: std::error::Error + Send + Sync + 'static;

    /// Applies a committed entry.
    ///
    /// # Errors
    /// If the entry cannot be read; the state is unchanged then.
    fn apply(&mut self, entry: &[u8]) -> Result<Self::Applied, Self::Unknown>;

    /// Serialises the whole state.
    fn snapshot(&self) -> Vec<u8>;

    /// Replaces the whole state.
    ///
    /// # Errors
    /// If the snapshot cannot be read; the state is unchanged then.
    fn restore(&mut self, snapshot: &[u8]) -> Result<(), Self::BadSnapshot>;
}
