//! Release afaddab: the conversion of its log, and the reader of its entries.

mod answers;
#[cfg(test)]
mod tests;
mod upgrade;

pub(crate) use answers::log_item;
pub(crate) use arbiter_state::state::legacy::original_entry;
pub(crate) use upgrade::LogUpgradeArgs;
