//! `ops plan`: computes the servers that an opening needs, from the figures of `bench crowd`.
//!
//! `model` and `front` are pure and have all rules. Only `--concert` needs a cluster.

mod command;
mod figures;
mod front;
mod helm_values;
mod limits;
mod model;
mod shown_key;
mod summary;
#[cfg(test)]
mod tests;

pub use command::{PlanArgs, run};
