//! The people with a token of their own. The home has a file `secrets/persons/NAME.ROLE` with each
//! token, from which `init` and `up` write the servers' entries, also for regions that come later.

use crate::home::ClusterHome;
use crate::secrets::{new_password, read_secret, write_once};
use anyhow::{Context as _, Result, anyhow};
use arbiter_api::OperatorRole;
use region_api::RegionName;
use region_api::operator_token::{region_token, token_sha256};
use serde::Serialize;
use std::path::PathBuf;

/// Under this name, the nodes of a local cluster know the arbiters' shared token.
pub const SHARED_CONSOLE_NAME: &str = "console";

/// One person. Without `Debug`, because of the token.
pub struct PersonToken {
    /// The name in the servers' records.
    pub name: String,
    /// The role at all servers.
    pub role: OperatorRole,
    /// The token for the console and the arbiters.
    pub token: String,
}

/// A person in a server's configuration.
#[derive(Debug, Serialize)]
pub struct TokenEntry {
    name: String,
    token_sha256: String,
    role: String,
}

impl TokenEntry {
    /// The entry as an element of this array of tables.
    pub fn to_toml(&self, table: &str) -> Result<String> {
        Ok(format!("[[{table}]]\n{}\n", toml::to_string(self)?))
    }
}

/// Reads the name of a role.
pub fn parse_role(text: &str) -> Result<OperatorRole> {
    serde_json::from_value(text.into())
        .map_err(|_| anyhow!("a role is admin, programme, finance or box_office"))
}

fn folder(home: &ClusterHome) -> PathBuf {
    home.secrets().join("persons")
}

impl PersonToken {
    /// A person with a new token, who is not saved yet.
    pub fn generate(name: &str, role: OperatorRole) -> Self {
        Self { name: name.to_owned(), role, token: new_password() }
    }

    /// All people of a home, by name.
    pub fn read_all(home: &ClusterHome) -> Result<Vec<Self>> {
        let (folder, mut persons) = (folder(home), Vec::new());
        if !folder.exists() {
            return Ok(persons);
        }
        for file in folder.read_dir().with_context(|| format!("reading {}", folder.display()))? {
            let file = file?;
            let file_name = file.file_name().to_string_lossy().into_owned();
            // Skips the files of editors and of an interrupted write.
            let Some((name, role)) = file_name.rsplit_once('.') else { continue };
            let Ok(role) = parse_role(role) else { continue };
            persons.push(Self { name: name.to_owned(), role, token: read_secret(&file.path())? });
        }
        persons.sort_by(|a, b| a.name.cmp(&b.name));
        Ok(persons)
    }

    /// The person of this name.
    pub fn find(home: &ClusterHome, name: &str) -> Result<Option<Self>> {
        Ok(Self::read_all(home)?.into_iter().find(|person| person.name == name))
    }

    /// The person of this name. A missing one is added with `role`.
    pub fn ensure(home: &ClusterHome, name: &str, role: OperatorRole) -> Result<Self> {
        if let Some(known) = Self::find(home, name)? {
            return Ok(known);
        }
        let person = Self::generate(name, role);
        person.save(home)?;
        Ok(person)
    }

    /// Writes [`Self::file`].
    pub fn save(&self, home: &ClusterHome) -> Result<()> {
        home.create()?;
        std::fs::create_dir_all(folder(home)).context("creating secrets/persons")?;
        write_once(&self.file(home), &format!("{}\n", self.token))
    }

    /// Path of the file with the token.
    pub fn file(&self, home: &ClusterHome) -> PathBuf {
        folder(home).join(format!("{}.{}", self.name, self.role))
    }

    /// The entry in `operators.tokens` of the arbiters.
    pub fn arbiter_entry(&self) -> TokenEntry {
        self.entry(&self.token)
    }

    /// The entry in `admin.operators` of a region's nodes.
    pub fn node_entry(&self, region: &RegionName) -> TokenEntry {
        self.entry(&region_token(region, &self.token))
    }

    fn entry(&self, token: &str) -> TokenEntry {
        let (name, role) = (self.name.clone(), self.role.to_string());
        TokenEntry { name, token_sha256: token_sha256(token), role }
    }
}
