//! Release afaddab: the conversion of its log, the rules for its entries, and its answers' fields.

mod answers;
mod replay;
#[cfg(test)]
mod tests;
mod upgrade;

pub(crate) use answers::{log_item, set_earmarks};
pub(super) use replay::apply_entry;
pub(crate) use replay::original_entry;
pub(crate) use upgrade::LogUpgradeArgs;
