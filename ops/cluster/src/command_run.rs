//! The runtime of a command, and its exit code.

use crate::{CommandFailure, output};
use common::server::install_crypto_provider;
use std::process::ExitCode;

/// Runs a command to its end.
pub fn block_on(command: impl Future<Output = anyhow::Result<()>>) -> anyhow::Result<()> {
    install_crypto_provider();
    tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(command)
}

/// Prints the error of a command, if any, and returns the exit code.
pub fn finish(result: anyhow::Result<()>) -> ExitCode {
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            output::note(format_args!("error: {error:#}"));
            ExitCode::from(CommandFailure::exit_code(&error))
        }
    }
}
