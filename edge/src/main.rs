//! The `edge` program. Its code is in the library, because async functions are compiled
//! again in each crate that calls them.

fn main() -> anyhow::Result<()> {
    edge::cli::main()
}
