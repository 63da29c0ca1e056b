//! Release afaddab: the conversion of its log and its answers' fields.

mod answers;
#[cfg(test)]
mod tests;
mod upgrade;

pub(crate) use answers::{log_item, set_earmarks};
pub(crate) use arbiter_state::state::legacy::original_entry;
pub(crate) use upgrade::LogUpgradeArgs;
