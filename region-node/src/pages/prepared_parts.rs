//! Cache for parts of pages that many buyers share, and that are expensive to format.
//!
//! Each thread has its own caches, so a page takes no lock. A part may depend only on its key and
//! on what `is_current` compares, and never contains anything that identifies a buyer.

use foldhash::HashMap;
use std::cell::RefCell;
use std::hash::Hash;
use std::rc::Rc;

use crate::limits;

/// Parts of one kind, for use in `thread_local!`.
pub(crate) struct PreparedParts<K, V>(RefCell<HashMap<K, Rc<V>>>);

impl<K: Hash + Eq, V> PreparedParts<K, V> {
    pub(crate) fn new() -> Self {
        Self(RefCell::default())
    }

    /// The stored part, or a new one.
    pub(crate) fn get(&self, key: K, prepare: impl FnOnce() -> V) -> Rc<V> {
        self.get_current(key, |_| true, prepare)
    }

    /// Like [`Self::get`], but replaces an outdated part.
    pub(crate) fn get_current(
        &self,
        key: K,
        is_current: impl FnOnce(&V) -> bool,
        prepare: impl FnOnce() -> V,
    ) -> Rc<V> {
        let stored = self.0.borrow().get(&key).cloned();
        if let Some(part) = stored
            && is_current(&part)
        {
            return part;
        }

        let part = Rc::new(prepare());
        let mut parts = self.0.borrow_mut();
        if parts.len() >= limits::PREPARED_PARTS_MAX {
            parts.clear();
        }
        parts.insert(key, Rc::clone(&part));
        part
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_is_kept_until_it_is_outdated() {
        let parts = PreparedParts::<u8, u8>::new();
        assert_eq!(*parts.get(0, || 1), 1);
        assert_eq!(*parts.get(0, || 2), 1);
        assert_eq!(*parts.get_current(0, |part| *part == 3, || 3), 3);
        assert_eq!(*parts.get(0, || 4), 3);
    }

    #[test]
    fn the_number_of_parts_is_limited() {
        let parts = PreparedParts::<usize, usize>::new();
        for key in 0..=limits::PREPARED_PARTS_MAX {
            assert_eq!(*parts.get(key, || key), key);
        }
        assert!(parts.0.borrow().len() <= limits::PREPARED_PARTS_MAX);
    }
}
