//! All commands of `cargo ops`. The program `starter` builds and runs this one when it is needed.

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    common::program_version::set_commit(common::program_version::source_commit!());
    ops::cli::main()
}
