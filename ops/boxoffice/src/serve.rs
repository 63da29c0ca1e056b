//! `boxoffice serve`: runs a server, which parses its own arguments and prints its own help.

use common::config::{ConfigError, parse};
use std::ffi::OsString;
use std::path::Path;

#[derive(Debug, clap::Subcommand)]
pub(crate) enum ServerCommand {
    /// Run a node, which sells the tickets of a region
    Node(ServerArguments),
    /// Run an arbiter, which moves tickets between regions and serves the console
    Arbiter(ServerArguments),
    /// Run an edge, which sends buyers to a region, or the proxy of a region
    Edge(ServerArguments),
}

#[derive(Debug, clap::Args)]
#[command(disable_help_flag = true)]
pub(crate) struct ServerArguments {
    /// Arguments of the server, such as --config FILE; --help lists them
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    arguments: Vec<OsString>,
}

impl ServerCommand {
    pub(crate) fn run(self) -> anyhow::Result<()> {
        match self {
            Self::Node(args) => region_node::cli::main_from(args.after_name("node")),
            Self::Arbiter(args) => quota_arbiter::cli::main_from(args.after_name("arbiter")),
            Self::Edge(args) => edge::cli::main_from(args.after_name("edge")),
        }
    }
}

impl ServerArguments {
    fn after_name(mut self, server: &str) -> Vec<OsString> {
        self.arguments.insert(0, format!("boxoffice serve {server}").into());
        self.arguments
    }
}

/// The [`install::ConfigChecker`] of the servers in this program.
pub(crate) fn check_config(server: &str, text: &str) -> Result<(), ConfigError> {
    let file = Path::new("config.toml");
    match server {
        "node" => parse::<region_node::config::Config>(text, file).map(drop),
        "arbiter" => parse::<quota_arbiter::config::Config>(text, file).map(drop),
        "proxy" => edge::cli::check_proxy_config(text, file),
        _ => parse::<edge::config::EdgeSettings>(text, file).map(drop),
    }
}
