//! The `quota-arbiter` program. Its code is in the library, because async functions are compiled
//! again in each crate that calls them.

fn main() -> anyhow::Result<()> {
    quota_arbiter::cli::main()
}
