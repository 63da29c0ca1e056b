//! The program behind `cargo ops`.

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    common::program_version::set_commit(common::program_version::source_commit!());
    starter::cli::main()
}
