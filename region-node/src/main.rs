//! The `region-node` program. Its code is in the library, because async functions are compiled
//! again in each crate that calls them.

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> anyhow::Result<()> {
    region_node::cli::main()
}
