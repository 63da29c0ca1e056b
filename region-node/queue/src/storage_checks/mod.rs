//! Findings about unsafe settings, the risks that operators accept, and the rules for Redis.

pub mod accepted_risks;
pub mod finding;
pub mod redis;
