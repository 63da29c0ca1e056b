//! The `edge` program. Its code is in the library, because async functions are compiled
//! again in each crate that calls them.

fn main() -> anyhow::Result<()> {
    common::program_version::set_commit(common::program_version::source_commit!());
    edge::cli::main()
}
