//! The pass of a gate, in the format of Queue-it's connectors
//! (<https://github.com/queueit/KnownUser.V3.Python>):
//!
//! `e_CONCERT~q_UUID~ts_TIME~ce_false~cv_MINUTES~rt_queue~h_MAC`
//!
//! A connector takes a pass until TIME, and then admits its visitor for MINUTES.
//!
//! Invariant: TIME + MINUTES is never after the end of the visit.

use crate::limits::PASS_ENTRY_S;
use crate::{ConcertName, Entry, RegionName, Timestamp, UserHash};
use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;
use uuid::Uuid;

/// The parameter of an address that carries a pass.
pub(crate) const PASS_PARAMETER: &str = "queueittoken";

/// The secret that gates share with the shop.
#[derive(Clone)]
pub struct GateKey(Hmac<Sha256>);

/// A visit for which passes are signed.
#[derive(Debug, Clone, Copy)]
pub struct Visit<'a> {
    /// The gate.
    pub concert: &'a ConcertName,
    /// The region that admitted the visitor.
    pub region: &'a RegionName,
    /// The visitor's place in its queue.
    pub entry: Entry,
    /// The visitor.
    pub user: UserHash,
    /// The end of the hold.
    pub ends_at: Timestamp,
}

impl GateKey {
    /// Takes the secret as the connectors do: the bytes of its text are the key.
    pub fn new(secret: &str) -> Self {
        Self(Hmac::new_from_slice(secret.as_bytes()).expect("HMAC takes keys of any length"))
    }

    /// A pass for the rest of a visit. `None` if that is too short for one.
    pub fn sign(&self, visit: &Visit<'_>, now: Timestamp) -> Option<String> {
        let time_s = now.ms() / 1_000 + PASS_ENTRY_S;
        let minutes = (visit.ends_at.ms() / 1_000).saturating_sub(time_s) / 60;
        if minutes == 0 {
            return None;
        }

        let (concert, id) = (visit.concert, self.id_of(visit));
        let signed = format!("e_{concert}~q_{id}~ts_{time_s}~ce_false~cv_{minutes}~rt_queue");
        let mac = self.0.clone().chain_update(&signed).finalize().into_bytes();
        Some(format!("{signed}~h_{}", hex::encode(mac)))
    }

    /// When a pass of this gate ends. `None` if it is forged, of another gate, or over.
    pub fn verify(&self, pass: &str, concert: &str, now: Timestamp) -> Option<Timestamp> {
        let (signed, mac_text) = pass.rsplit_once("~h_")?;
        let mut fields = signed.split('~');
        let mut field = |name: &str| fields.next()?.strip_prefix(name);
        let (gate, _id, time_s) = (field("e_")?, field("q_")?, field("ts_")?);
        let (_extends, minutes) = (field("ce_")?, field("cv_")?);
        let (time_s, minutes): (u32, u16) = (time_s.parse().ok()?, minutes.parse().ok()?);
        let ends_at = Timestamp::from_ms((u64::from(time_s) + 60 * u64::from(minutes)) * 1_000);
        if gate != concert || ends_at <= now {
            return None;
        }

        let mut mac = [0; 32];
        hex::decode_to_slice(mac_text, &mut mac).ok()?;
        self.0.clone().chain_update(signed).verify_slice(&mac).ok()?;
        Some(ends_at)
    }

    /// Like [`Self::verify`], for a pass in an address. Visitors share addresses, so it counts only
    /// until its TIME.
    pub fn verify_new(&self, pass: &str, concert: &str, now: Timestamp) -> Option<Timestamp> {
        let time_s: u64 = pass.split('~').nth(2)?.strip_prefix("ts_")?.parse().ok()?;
        self.verify(pass, concert, now).filter(|_| now.ms() / 1_000 <= time_s)
    }

    /// The same for all passes of a visit. It reveals nothing about the visitor.
    fn id_of(&self, Visit { concert, region, entry, user, .. }: &Visit<'_>) -> Uuid {
        let named = format!("boxoffice-visit-1 {concert} {region} {} ", entry.to_i64());
        let hash = self.0.clone().chain_update(named).chain_update(user.0).finalize().into_bytes();
        uuid::Builder::from_custom_bytes(std::array::from_fn(|at| hash[at])).into_uuid()
    }
}

/// The pass in one `name=value` of a query, as it is written there.
pub fn pass_in(pair: &str) -> Option<&str> {
    pair.strip_prefix(PASS_PARAMETER)?.strip_prefix('=')
}

/// A query without its passes. `None` if nothing else is in it.
pub fn query_without_pass(query: &str) -> Option<String> {
    let others: Vec<_> = query.split('&').filter(|pair| pass_in(pair).is_none()).collect();
    Some(others.join("&")).filter(|query| !query.is_empty())
}
