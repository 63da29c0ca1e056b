//! `boxoffice serve`: runs a server, which parses its own arguments and prints its own help.

use std::ffi::OsString;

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
