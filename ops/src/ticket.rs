//! `ops ticket check`: verifies a ticket's signature offline, with the seller's public key.
//!
//! Only the ticket's region knows whether the ticket is void or was already used.
//! [`ticket_refund`] has `ops ticket refund`.

use crate::cli::{CommandContext, CommandFailure};
use crate::output;
use crate::ticket_refund::{self, RefundArgs};
use anyhow::Result;
use region_api::{PublicKey, TicketCode};
use serde_json::json;
use std::path::{Path, PathBuf};

/// Arguments of `ops ticket`.
#[derive(Debug, clap::Args)]
pub struct TicketArgs {
    #[command(subcommand)]
    command: TicketSubcommand,
}

#[derive(Debug, clap::Subcommand)]
enum TicketSubcommand {
    /// Check offline whether a ticket is genuine
    Check(CheckArgs),
    /// Refund an order, or some of its tickets
    Refund(RefundArgs),
}

#[derive(Debug, clap::Args)]
struct CheckArgs {
    /// Text of the QR code, or a file that contains it
    #[arg(value_name = "CODE|FILE")]
    code: String,
    /// File with the seller's public keys, such as `ticket-public-keys.pem`; may be repeated
    #[arg(long = "key", required = true, value_name = "PEM")]
    keys: Vec<PathBuf>,
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: TicketArgs) -> Result<()> {
    match args.command {
        TicketSubcommand::Check(args) => check_code(context, &args),
        TicketSubcommand::Refund(args) => ticket_refund::run(context, args).await,
    }
}

/// Prints the result. A ticket that is not genuine is a failed check.
fn check_code(context: &CommandContext, args: &CheckArgs) -> Result<()> {
    let keys = args.keys.iter().map(|path| read_keys(path)).collect::<Result<Vec<_>>>()?.concat();
    let checked = TicketCode::verify(read(&args.code)?.trim(), &keys);
    if context.json {
        output::json(&match &checked {
            Ok(code) => {
                json!({"valid": true, "ticket": code.ticket, "concert": code.concert,
                    "tier": code.tier})
            }
            Err(error) => json!({"valid": false, "reason": error.to_string()}),
        })?;
    }
    let code = checked.map_err(|error| CommandFailure::Check(format!("not genuine: {error}")))?;
    if !context.json {
        output::line(format_args!(
            "genuine: ticket {}, concert {}, tier {}",
            code.ticket, code.concert, code.tier
        ));
    }
    Ok(())
}

fn read_keys(path: &Path) -> Result<Vec<PublicKey>> {
    let wrong = |why: String| CommandFailure::Usage(format!("{}: {why}", path.display()));
    let pem = std::fs::read_to_string(path).map_err(|error| wrong(error.to_string()))?;
    Ok(PublicKey::all_from_pem(&pem).map_err(|error| wrong(error.to_string()))?)
}

/// Reads the code from a file if one has this name. A code never matches the path of a file.
fn read(code: &str) -> Result<String> {
    if Path::new(code).is_file() {
        return std::fs::read_to_string(code)
            .map_err(|error| CommandFailure::Usage(format!("{code}: {error}")).into());
    }
    Ok(code.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::{ConcertName, PrivateKey, TierName};

    #[test]
    fn a_genuine_ticket_is_distinguished_from_a_forged_one() {
        let folder = tempfile::tempdir().unwrap();
        let signer = PrivateKey::from_seed(&[7; 32]);
        let pem = folder.path().join("key.pem");
        std::fs::write(&pem, signer.public_key().to_pem()).unwrap();
        let ticket = TicketCode {
            region: "east".parse().unwrap(),
            ticket: uuid::Uuid::from_u128(5),
            concert: ConcertName::new("demo").unwrap(),
            tier: TierName::new("A").unwrap(),
            holder: [1; 16],
        };
        let check = |code: &str, key: &Path| {
            let args = CheckArgs { code: code.to_owned(), keys: vec![key.to_owned()] };
            let home =
                harness::cluster::home::ClusterHome::new(Some(folder.path().to_owned())).unwrap();
            let ended = check_code(&CommandContext { json: false, home }, &args);
            ended.map_err(|error| (CommandFailure::exit_code(&error), error.to_string()))
        };
        let good = ticket.sign(&signer);
        let file = folder.path().join("code");
        std::fs::write(&file, format!("{good}\n")).unwrap();
        assert_eq!(check(&good, &pem), Ok(()));
        assert_eq!(check(file.to_str().unwrap(), &pem), Ok(()));
        let forged = check(&ticket.sign(&PrivateKey::from_seed(&[8; 32])), &pem);
        assert_eq!(forged, Err((1, "not genuine: ticket code: forged".to_owned())));
        assert_eq!(check("rubbish", &pem).unwrap_err().0, 1);
        assert_eq!(check(&good, &folder.path().join("none")).unwrap_err().0, 2);
    }
}
