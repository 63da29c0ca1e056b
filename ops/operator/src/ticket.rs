//! `ops ticket check`: verifies a ticket's signature offline, with the public keys of its region.
//!
//! Only the ticket's region knows whether the ticket is void or was already used.
//! [`ticket_refund`] has `ops ticket refund`.

use crate::legacy::ticket_check::LegacyTicketCheck;
use crate::order::{VoidTicketArgs, void_tickets};
use crate::ticket_copies::{self, RefundCopyArgs};
use crate::ticket_import::{self, GuestListArgs};
use crate::ticket_issue::{self, IssueArgs};
use crate::ticket_refund::{self, RefundArgs};
use crate::{CommandContext, CommandFailure, output};
use anyhow::Result;
use cluster::secrets::read_ticket_keys;
use region_api::{ScannedCode, TicketCode};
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
    /// Issue tickets for a guest or at the box office, as a PDF file
    Issue(Box<IssueArgs>),
    /// Issue free tickets for the guests in a CSV or .xlsx file, after a preview
    Import(GuestListArgs),
    /// Refund an order, some of its tickets, or an amount
    Refund(RefundArgs),
    /// Void and refund one ticket of a region that was written off
    RefundCopy(RefundCopyArgs),
    /// Make tickets invalid for good, without a refund
    Void(VoidTicketArgs),
}

#[derive(Debug, clap::Args)]
struct CheckArgs {
    /// Text of the QR code, or a file that contains it
    #[arg(value_name = "CODE|FILE")]
    code: String,
    /// File with the public keys of all regions: `ticket-public-keys.pem` beside the master keys
    #[arg(long = "key", value_name = "PEM")]
    keys_file: PathBuf,
    /// List of the codes of release 0.1.0 [default: `legacy-tickets.json` beside the keys, or in
    /// the home's `secrets`]
    #[arg(long, value_name = "FILE")]
    legacy_tickets: Option<PathBuf>,
}

/// Runs the subcommand.
pub async fn run(context: &CommandContext, args: TicketArgs) -> Result<()> {
    match args.command {
        TicketSubcommand::Check(args) => check_code(context, &args),
        TicketSubcommand::Issue(args) => ticket_issue::run(context, *args).await,
        TicketSubcommand::Import(args) => ticket_import::run(context, args).await,
        TicketSubcommand::Refund(args) => ticket_refund::run(context, args).await,
        TicketSubcommand::RefundCopy(args) => ticket_copies::refund(context, args).await,
        TicketSubcommand::Void(args) => void_tickets(context, args).await,
    }
}

/// Prints the result. A ticket that is not genuine is a failed check.
fn check_code(context: &CommandContext, args: &CheckArgs) -> Result<()> {
    let scanned = ScannedCode::new(&read(&args.code)?);
    let (text, list_file) = (scanned.as_str(), args.legacy_tickets.as_deref());
    let checked = match LegacyTicketCheck::open(&context.home, &args.keys_file, list_file, text)? {
        Some(legacy) => legacy.verify(text),
        None => {
            let keys = read_ticket_keys(&args.keys_file)
                .map_err(|error| CommandFailure::Usage(format!("{error:#}")))?;
            TicketCode::verify_issuer(text, &keys)
        }
    };

    if context.json {
        output::json(&match &checked {
            Ok(code) => {
                json!({"valid": true, "ticket": code.ticket, "concert": code.concert,
                    "tier": code.tier, "region": code.region})
            }
            Err(error) => json!({"valid": false, "reason": error.to_string()}),
        })?;
    }
    let code = checked.map_err(|error| CommandFailure::Check(format!("not genuine: {error}")))?;
    if !context.json {
        output::line(format_args!(
            "genuine: ticket {}, concert {}, tier {}, sold by {}",
            code.ticket, code.concert, code.tier, code.region
        ));
    }
    Ok(())
}

/// Reads the code from a file if one has this name. A code never matches the path of a file.
fn read(code: &str) -> Result<String> {
    if Path::new(code).is_file() {
        // A code is ASCII, so `ScannedCode` also drops the other bytes of a file in UTF-16.
        return std::fs::read(code)
            .map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
            .map_err(|error| CommandFailure::Usage(format!("{code}: {error}")).into());
    }
    Ok(code.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster::home::ClusterHome;
    use cluster::secrets::SecretFiles;
    use region_api::{ConcertName, KeyPurpose, KeyRing, PrivateKey, RegionName, TierName};

    #[test]
    fn a_genuine_ticket_is_distinguished_from_a_forged_one() {
        let folder = tempfile::tempdir().unwrap();
        let home = ClusterHome::new(Some(folder.path().join("home"))).unwrap();
        home.create().unwrap();
        let regions = ["east", "west"].map(|name| RegionName::new(name).unwrap());
        let secrets = SecretFiles::ensure(&home, &regions).unwrap();
        let [east, west] = regions.map(|region| {
            KeyRing::from_json(&std::fs::read(secrets.of(&region).ring).unwrap()).unwrap()
        });
        let pem = secrets.ticket_public_keys;
        let ticket = TicketCode {
            region: "east".parse().unwrap(),
            ticket: uuid::Uuid::from_u128(5),
            concert: ConcertName::new("demo").unwrap(),
            tier: TierName::new("A").unwrap(),
            holder: [1; 16],
        };
        let check = |code: &str, key: &Path| {
            let args = CheckArgs {
                code: code.to_owned(),
                keys_file: key.to_owned(),
                legacy_tickets: None,
            };
            let ended = check_code(&CommandContext { json: false, home: home.clone() }, &args);
            ended.map_err(|error| (CommandFailure::exit_code(&error), error.to_string()))
        };
        let good = ticket.sign(east.private_key(KeyPurpose::Ticket));
        let file = folder.path().join("code");
        std::fs::write(&file, format!("{good}\n")).unwrap();
        assert_eq!(check(&good, &pem), Ok(()));
        assert_eq!(check(file.to_str().unwrap(), &pem), Ok(()));
        let saved = format!("\u{feff}{good}\r\n");
        let utf_16: Vec<u8> = saved.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [saved.as_bytes(), &utf_16] {
            std::fs::write(&file, bytes).unwrap();
            assert_eq!(check(file.to_str().unwrap(), &pem), Ok(()));
        }
        for forger in [&PrivateKey::from_seed(&[8; 32]), west.private_key(KeyPurpose::Ticket)] {
            let forged = check(&ticket.sign(forger), &pem);
            assert_eq!(forged, Err((1, "not genuine: ticket code: forged".to_owned())));
        }
        assert_eq!(check("rubbish", &pem).unwrap_err().0, 1);
        assert_eq!(check(&good, &folder.path().join("none")).unwrap_err().0, 2);
        let unlabelled = east.private_key(KeyPurpose::Ticket).public_key().to_pem();
        std::fs::write(&file, unlabelled).unwrap();
        assert!(check(&good, &file).unwrap_err().1.contains("`Region: NAME`"));
    }
}
