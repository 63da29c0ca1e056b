//! What electronic invoices need of the shop's other settings.

use super::{NodeShop, ShopChange, ShopKey};
use crate::body::InvalidField;
use crate::country::{NEEDS_PREFIX, prefixed_vat_id};

/// Checks the values of a seller who has turned e-invoices on. An error has the name of the key.
pub fn check_e_invoices(country: &str, vat_id: &str) -> Result<(), InvalidField> {
    const NEEDED: &str = "is needed for electronic invoices";
    if country.is_empty() {
        Err(InvalidField::new(ShopKey::COUNTRY.name, NEEDED))
    } else if prefixed_vat_id(vat_id).is_none() {
        let problem = if vat_id.is_empty() { NEEDED } else { NEEDS_PREFIX };
        Err(InvalidField::new(ShopKey::VAT_ID.name, problem))
    } else {
        Ok(())
    }
}

impl NodeShop {
    /// Checks the keys that depend on each other, if the change names one of them.
    pub fn check_change(&self, change: &ShopChange) -> Result<(), InvalidField> {
        let keys = [ShopKey::E_INVOICES, ShopKey::COUNTRY, ShopKey::VAT_ID];
        let [e_invoices, country, vat_id] = keys.map(|key| match change.settings.get(key.name) {
            Some(new) => new.as_deref().or(self.file.get(key)).unwrap_or_default(),
            None => self.value(key),
        });
        let is_named = keys.iter().any(|key| change.settings.contains_key(key.name));
        if is_named && !e_invoices.is_empty() { check_e_invoices(country, vat_id) } else { Ok(()) }
    }
}
