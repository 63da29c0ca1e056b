//! Deliberate defects for tests. Each [`Mutant`] disables one rule in the code that enforces it,
//! and `model::tests` shows that the exhaustive model then finds a violation. In product builds
//! `mutated!` is the constant `false`.

/// Whether the given defect is enabled in this thread.
macro_rules! mutated {
    ($mutant:ident) => {{
        #[cfg(test)]
        {
            $crate::mutant::is_enabled($crate::mutant::Mutant::$mutant)
        }
        #[cfg(not(test))]
        {
            false
        }
    }};
}

#[cfg(test)]
pub(crate) use switch::{Mutant, is_enabled, with_mutant};

#[cfg(test)]
mod switch {
    use std::cell::Cell;

    /// A defect, named after what the protocol then does wrong.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub(crate) enum Mutant {
        AddsGrantInsteadOfRaising,
        AddsReturnInsteadOfRaising,
        ReturnsHeldTickets,
        ReportsReturnBeforeDebit,
        SeizesSliceOfSilentRegion,
        GrantsToWrittenOffRegion,
        AcceptsReturnOfOtherEpoch,
        SpendsBeforeRegistration,
        RegistersEmptyDatabaseAfterGrant,
        RegistersDatabaseThatForgotReturn,
        RegistersWithOutdatedEpoch,
        LowersFloor,
        IgnoresRefundsInWriteOff,
        RefundsOrderTwice,
        AdoptsSeedOfOtherDatabase,
        WritesOffWithoutFencing,
        RepeatsIncarnation,
        FollowsOutdatedArbiters,
        TakesSeatsFromBeforeReturn,
        BeginsSecondReturn,
        RecoversUndeliveredGrant,
        WritesOffSoldSeat,
        ContinuesWithReturnedTickets,
        ContinuesWithLowerGrant,
    }

    thread_local! {
        static ENABLED: Cell<Option<Mutant>> = const { Cell::new(None) };
    }

    pub(crate) fn is_enabled(mutant: Mutant) -> bool {
        ENABLED.get() == Some(mutant)
    }

    /// Runs `body` with the defect enabled. Disables it afterwards, even if `body` panics.
    pub(crate) fn with_mutant<T>(mutant: Mutant, body: impl FnOnce() -> T) -> T {
        struct DisableOnDrop;
        impl Drop for DisableOnDrop {
            fn drop(&mut self) {
                ENABLED.set(None);
            }
        }
        ENABLED.set(Some(mutant));
        let _guard = DisableOnDrop;
        body()
    }
}
