//! The `region-node` program. Its code is in the library, because async functions are compiled
//! again in each crate that calls them.

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> anyhow::Result<()> {
    common::program_version::set_commit(common::program_version::source_commit!());
    region_node::cli::main()
}
