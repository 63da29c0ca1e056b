//! The two files of the conversion, attached to a key ring.

use super::{LegacyKeys, LegacyTickets};
use crate::keys::{EarlierRelease, KeyRing};
use crate::reservation_id::ReservationId;
use crate::seal::SealKind;
use std::any::Any;
use std::sync::Arc;

/// Contents of the files that `ops upgrade` has written.
#[derive(Default)]
pub struct ConvertedData {
    /// The issued ticket codes.
    pub tickets: Option<LegacyTickets>,
    /// The old keys, and the reservations for which they count.
    pub keys: Option<LegacyKeys>,
}

impl EarlierRelease for ConvertedData {
    fn has_issued_id(&self, text: &str, ring: &KeyRing) -> bool {
        let Some(keys) = &self.keys else { return false };
        let Ok(id) = ReservationId::parse_unverified(text) else { return false };
        let mut buffer = [0; ReservationId::TEXT_MAX];
        // All regions shared the old key, but callers take a verified id for one of their region.
        ring.region() == Some(&id.region)
            && keys.open(SealKind::Reservation, text, ring, &mut buffer).is_some()
            && keys.find_entry(&id).is_some()
    }
}

impl KeyRing {
    /// Attaches the converted data. Copies and derived rings share it; the ring's file omits it.
    pub fn set_converted_data(&mut self, data: Arc<ConvertedData>) {
        self.earlier_release = Some(data);
    }

    /// The ticket codes of release afaddab, if they are attached.
    pub fn legacy_tickets(&self) -> Option<&LegacyTickets> {
        self.converted_data()?.tickets.as_ref()
    }

    /// The keys of release afaddab, if they are attached.
    pub fn legacy_keys(&self) -> Option<&LegacyKeys> {
        self.converted_data()?.keys.as_ref()
    }

    fn converted_data(&self) -> Option<&ConvertedData> {
        let release: &(dyn EarlierRelease + 'static) = self.earlier_release.as_deref()?;
        let release: &dyn Any = release;
        release.downcast_ref()
    }
}
