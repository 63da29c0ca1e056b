//! The command `token`: gives a person a token with a role, for the console and for commands.

use crate::{CommandContext, CommandFailure, output};
use anyhow::{Context as _, Result, ensure};
use arbiter_api::OperatorRole;
use cluster::ClusterFile;
use cluster::home::ClusterHome;
use cluster::persons::{PersonToken, SHARED_CONSOLE_NAME, parse_role};
use cluster::secrets::write_once;
use quota_protocol::RegionId;
use region_api::operator_token::region_token;
use serde_json::json;
use std::collections::BTreeMap;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

/// Arguments of `token`.
#[derive(Debug, clap::Args)]
pub struct TokenArgs {
    #[command(subcommand)]
    command: TokenCommand,
}

#[derive(Debug, clap::Subcommand)]
enum TokenCommand {
    /// Make a person's token and profile, and print the entries for the servers
    Add {
        /// The person's name in the records, such as ann
        #[arg(value_parser = parse_name)]
        name: String,
        /// The person's role: admin, programme, finance or box_office
        #[arg(long, value_parser = parse_role)]
        role: OperatorRole,
        /// New folder for the token and the profile
        #[arg(long, value_name = "FOLDER")]
        out: PathBuf,
    },
    /// List the people whose tokens were made in this home
    List,
    /// Remove a person's token from this home
    Remove {
        /// The person's name
        name: String,
    },
}

/// The servers apply the rule for the names of regions.
fn parse_name(text: &str) -> Result<String> {
    ensure!(text.parse::<RegionId>().is_ok(), "use one short word of A-Z, a-z, 0-9 and - _ .");
    ensure!(!["operator", SHARED_CONSOLE_NAME].contains(&text), "a shared token has this name");
    Ok(text.to_owned())
}

pub fn run(context: &CommandContext, args: TokenArgs) -> Result<()> {
    match args.command {
        TokenCommand::Add { name, role, out } => {
            add(context, &PersonToken::generate(&name, role), &out)
        }
        TokenCommand::List => list(context),
        TokenCommand::Remove { name } => remove(context, &name),
    }
}

fn add(context: &CommandContext, person: &PersonToken, out: &Path) -> Result<()> {
    let (home, name) = (&context.home, &person.name);
    let cluster = ClusterFile::read(home)?;
    let _lock = home.lock()?;
    if PersonToken::find(home, name)?.is_some() {
        let why = format!("{name} has a token; first run `cargo ops token remove {name}`");
        return Err(CommandFailure::Usage(why).into());
    }
    write_folder(out, &profile_files(&cluster, &person.token)?)?;
    person.save(home)?;

    let arbiters = person.arbiter_entry().to_toml("operators.tokens")?;
    let mut regions = BTreeMap::new();
    for region in cluster.regions.iter().map(|access| &access.region) {
        regions.insert(region.as_str(), person.node_entry(region).to_toml("admin.operators")?);
    }
    let token_file = out.join("token");
    if context.json {
        return output::json(&json!({
            "name": name, "role": person.role.to_string(), "token_file": token_file,
            "arbiters": arbiters, "regions": regions,
        }));
    }

    if !cluster.arbiters.is_empty() {
        output::line(format_args!("# every arbiter\n{}\n", arbiters.trim_end()));
    }
    for (region, entry) in regions {
        output::line(format_args!("# every node of {region}\n{}\n", entry.trim_end()));
    }
    output::note(format_args!(
        "Give {name} the folder: {} opens the console, and commands take --home {}.\n\
         The token works once the servers have these entries: {}.",
        token_file.display(),
        out.display(),
        how_to_apply(home)
    ));
    Ok(())
}

fn list(context: &CommandContext) -> Result<()> {
    let (mut table, mut rows) = (output::table(&["name", "role"]), Vec::new());
    for PersonToken { name, role, .. } in PersonToken::read_all(&context.home)? {
        rows.push(json!({ "name": name, "role": role.to_string() }));
        table.add_row([name, role.to_string()]);
    }
    if context.json {
        return output::json(&json!({ "persons": rows }));
    }
    output::line(table);
    Ok(())
}

fn remove(context: &CommandContext, name: &str) -> Result<()> {
    let home = &context.home;
    let unknown = || CommandFailure::Usage(format!("{name:?} is not in `cargo ops token list`"));
    let file = PersonToken::find(home, name)?.ok_or_else(unknown)?.file(home);
    std::fs::remove_file(&file).with_context(|| format!("removing {}", file.display()))?;
    let advice = how_to_apply(home);
    output::note(format_args!("The token works until the servers lose its entries: {advice}."));
    if context.json { output::json(&json!({ "removed": name })) } else { Ok(()) }
}

fn how_to_apply(home: &ClusterHome) -> &'static str {
    if home.subfolder("sites").exists() {
        "run `cargo ops init FILE` again and follow its steps"
    } else if home.subfolder("sandbox").exists() {
        "run `cargo ops down`, then `cargo ops up`"
    } else {
        "edit their configurations, and restart one after the other"
    }
}

/// Texts by file name. The profile is built key by key, so that it gets no shared credential.
fn profile_files(cluster: &ClusterFile, token: &str) -> Result<BTreeMap<String, String>> {
    let mut files = BTreeMap::new();
    let mut add = |name: String, text: String| {
        files.insert(name.clone(), text + "\n");
        name
    };
    let read = |file: Option<&PathBuf>| file.map(|file| cluster::read_secret(file)).transpose();

    let mut regions = Vec::new();
    for access in &cluster.regions {
        let name = &access.region;
        let authority = read(access.admin_ca_file.as_ref())?;
        let ca_file = authority.map(|text| add(format!("{name}-ca.pem"), text));
        let token_file = add(format!("{name}-token"), region_token(name, token));
        regions.push(json!({
            "region": name, "public": access.public, "admin": access.admin, "admins": access.admins,
            "admin_ca_file": ca_file, "operator_token_file": token_file,
        }));
    }

    let mut arbiters = Vec::new();
    for it in &cluster.arbiters {
        arbiters.push(json!({ "id": it.id, "address": it.peer_url, "people": it.operator_url }));
    }
    let of_certificate = cluster.operator_certificate.as_ref().map(|it| &it.ca_file);
    let authority = read(of_certificate.or(cluster.arbiter_ca_file.as_ref()))?;
    let ca_file = authority.map(|text| add("ca.pem".to_owned(), text));
    let token_file = add("token".to_owned(), token.to_owned());
    let profile = json!({
        "regions": regions, "arbiters": arbiters,
        "people_token_file": token_file, "arbiter_ca_file": ca_file,
    });
    add("cluster.json".to_owned(), format!("{profile:#}"));
    Ok(files)
}

/// Never writes beside other files, which may be another profile.
fn write_folder(folder: &Path, files: &BTreeMap<String, String>) -> Result<()> {
    let refusal = |why: String| CommandFailure::Usage(format!("--out {}: {why}", folder.display()));
    let created = std::fs::DirBuilder::new().recursive(true).mode(0o700).create(folder);
    let present = created.and_then(|()| folder.read_dir());
    if present.map_err(|error| refusal(error.to_string()))?.next().is_some() {
        return Err(refusal("the folder is not empty".to_owned()).into());
    }
    files.iter().try_for_each(|(name, text)| write_once(&folder.join(name), text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_fits_the_servers_and_a_file() {
        assert!(parse_name("ann.lee").is_ok());
        for name in ["", "../a", "a b", "a\"", "operator", "console"] {
            assert!(parse_name(name).is_err(), "{name}");
        }
    }

    #[test]
    fn a_token_replaces_neither_another_token_nor_another_profile() {
        let folder = tempfile::tempdir().unwrap();
        let home = ClusterHome::new(Some(folder.path().to_owned())).unwrap();
        std::fs::write(home.cluster_file(), r#"{"regions": []}"#).unwrap();
        let context = CommandContext { json: true, home };
        let code = |name: &str, out: &str| {
            let person = PersonToken::generate(name, OperatorRole::Finance);
            let added = add(&context, &person, &folder.path().join(out));
            added.map_or_else(|error| CommandFailure::exit_code(&error), |()| 0)
        };
        assert_eq!([code("ann", "a"), code("ann", "b"), code("bea", "a")], [0, 2, 2]);
        assert!(remove(&context, "bea").is_err());

        remove(&context, "ann").unwrap();
        assert_eq!(code("ann", "b"), 0);
    }
}
