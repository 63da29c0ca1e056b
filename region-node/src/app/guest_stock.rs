//! Signed sessions for the next new guests.
//!
//! A new guest's tokens depend on nothing in the request. During a crowd they are therefore made
//! ahead, in batches that share one signature, and no request waits for a batch to fill.
//!
//! Invariants: each session is given out once, within [`limits::GUEST_STOCK_LIFE_MS`], and only
//! while the keys that signed it are in use. Nothing is signed while the stock is locked.

use parking_lot::Mutex;
use region_api::limits::SESSIONS_PER_SIGNATURE_MAX;
use region_api::{KeyRing, Session, SignedSession};
use std::ops::Deref;
use std::sync::Arc;

use crate::limits;

/// Signed sessions for the next new guests. `K` holds the keys.
pub(crate) struct GuestStock<K>(Mutex<Option<StockPeriod<K>>>);

struct StockPeriod<K> {
    keys: Arc<K>,
    began_at_ms: u64,
    /// Guests that have arrived in this period.
    arrivals: usize,
    sessions: Vec<SignedSession>,
}

impl<K> Default for GuestStock<K> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Deref<Target = KeyRing>> GuestStock<K> {
    /// The session of one new guest.
    pub(crate) fn take(
        &self,
        keys: &Arc<K>,
        now_ms: u64,
        begin: impl Fn() -> Session,
    ) -> SignedSession {
        let (stocked, arrivals) = self.with_period(keys, now_ms, |period| {
            period.arrivals += 1;
            (period.sessions.pop(), period.arrivals)
        });
        if let Some(session) = stocked {
            return session;
        }
        if arrivals <= limits::GUESTS_BEFORE_STOCK {
            return SignedSession::new(begin(), keys);
        }

        let sessions: [_; SESSIONS_PER_SIGNATURE_MAX] = std::array::from_fn(|_| begin());
        let [own, others @ ..] = SignedSession::batch(sessions, keys);
        self.with_period(keys, now_ms, |period| period.sessions.extend(others));
        own
    }

    /// Locks the present period. Begins a new one after a change of the keys, or when it is over.
    fn with_period<T>(
        &self,
        keys: &Arc<K>,
        now_ms: u64,
        change: impl FnOnce(&mut StockPeriod<K>) -> T,
    ) -> T {
        let mut period = self.0.lock();
        period.take_if(|period| {
            !Arc::ptr_eq(&period.keys, keys)
                || now_ms.abs_diff(period.began_at_ms) >= limits::GUEST_STOCK_LIFE_MS
        });
        change(period.get_or_insert_with(|| StockPeriod {
            keys: keys.clone(),
            began_at_ms: now_ms,
            arrivals: 0,
            sessions: Vec::new(),
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::{MasterKeys, UserId};
    use std::borrow::Cow;
    use std::collections::HashSet;

    type Stock = GuestStock<Cow<'static, KeyRing>>;

    fn keys(first_byte: u8) -> Arc<Cow<'static, KeyRing>> {
        let mut master = MasterKeys::new(&[0, 1, 2, 3, 4].map(|n| [first_byte + n; 32])).unwrap();
        ["east", "west"].iter().for_each(|region| master.add_region(&region.parse().unwrap()));
        Arc::new(Cow::Owned(master.rings().into_values().next().unwrap()))
    }

    fn take(stock: &Stock, keys: &Arc<Cow<'static, KeyRing>>, at_ms: u64) -> SignedSession {
        let home = || "east".parse().unwrap();
        let begin = || Session::begin(UserId::Guest(rand::random()), false, home(), at_ms);
        stock.take(keys, at_ms, begin)
    }

    #[test]
    fn guests_of_a_crowd_differ_and_share_signatures() {
        let guests = limits::GUESTS_BEFORE_STOCK + 3 * SESSIONS_PER_SIGNATURE_MAX;
        let (stock, keys) = (Stock::default(), keys(1));
        let taken: Vec<_> = (0..guests).map(|_| take(&stock, &keys, 0)).collect();

        let users: HashSet<_> = taken.iter().map(|it| &it.session.user).collect();
        let signatures: HashSet<_> =
            taken.iter().map(|it| &it.token.rsplit_once('.').unwrap().1[..80]).collect();
        assert_eq!((users.len(), signatures.len()), (guests, limits::GUESTS_BEFORE_STOCK + 3));
    }

    #[test]
    fn the_stock_is_dropped_when_it_is_old_or_the_keys_change() {
        let (first, life_ms) = (keys(1), limits::GUEST_STOCK_LIFE_MS);
        for (keys, at_ms, issued_at_ms) in [
            (&first, 2 * life_ms - 1, life_ms),
            (&first, 2 * life_ms, 2 * life_ms),
            (&first, 0, 0),
            (&keys(11), life_ms + 1, life_ms + 1),
        ] {
            let stock = Stock::default();
            for _ in 0..=limits::GUESTS_BEFORE_STOCK {
                take(&stock, &first, life_ms);
            }

            let taken = take(&stock, keys, at_ms);
            assert_eq!(taken.session.issued_at_ms, issued_at_ms);
            assert!(Session::verify(&taken.token, keys, at_ms).is_ok());
        }
    }
}
