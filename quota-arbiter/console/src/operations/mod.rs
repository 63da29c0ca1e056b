//! An operator's pages: the live screen, the readiness list and the regions.

pub(crate) mod checks;
mod draw_table;
#[cfg(test)]
mod draw_tests;
#[cfg(test)]
mod gate_tests;
pub(crate) mod overview;
pub(crate) mod overview_page;
pub(crate) mod plans;
pub(crate) mod readiness_page;
#[cfg(test)]
pub(crate) mod readiness_tests;
pub(crate) mod region_page;
#[cfg(test)]
mod render_tests;
#[cfg(test)]
mod scale_tests;
