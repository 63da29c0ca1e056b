//! The living allocators, and the buyers for whom each is about to hold tickets.

pub mod allocator_lease;
pub mod buyer_limits;
