//! Uploaded pictures of concerts. One region converts a picture, and the others copy it when a
//! concert names it. No sale waits for a picture.

mod action;
pub(crate) mod api;
pub(crate) mod copier;
