//! `ops plan`: computes the servers that an opening needs, from the figures of `bench crowd`.
//!
//! `model` is pure and has all rules. Only `--concert` needs a cluster.

mod command;
mod figures;
mod helm_values;
mod limits;
mod model;
mod summary;
#[cfg(test)]
mod tests;

pub use command::{PlanArgs, run};
