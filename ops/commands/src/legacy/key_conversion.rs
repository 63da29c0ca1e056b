//! Turns the keys of release afaddab into master keys and the lists of tickets and orders.
//!
//! Invariant: master keys that exist are never replaced, and a converted region stays in the lists.

use anyhow::{Context as _, Result, ensure};
use cluster::legacy::LegacyFiles;
use cluster::read_secret;
use cluster::secrets::{read_master_keys, write_if_changed, write_keys};
use common::files::sync_folder_of;
use region_api::legacy::{
    ConvertedConcert, LegacyKeys, LegacyTickets, master_keys, read_ticket_key,
};
use region_api::{
    MasterKeys, PrivateKey, RegionName, TicketCode, UserId, user_hash, user_matches_hash,
};
use serde_json::Value;
use std::path::{Path, PathBuf};

const MASTER_KEYS: &str = "master-keys.json";

/// The keys of one node of release afaddab.
pub(super) struct OldNodeKeys {
    ring_json: String,
    ticket_key: PrivateKey,
}

impl OldNodeKeys {
    /// Reads the files of `[keys]`. As in that release, variables override the configuration, and
    /// relative paths count from the working folder.
    pub(super) fn read(node_config: &Path) -> Result<Self> {
        let config: Value = toml::from_str(&std::fs::read_to_string(node_config)?)?;
        let path = |key: &str| {
            let variable = std::env::var_os(format!("BOXOFFICE_KEYS__{}", key.to_uppercase()));
            let written = config["keys"][key].as_str().map(PathBuf::from);
            variable.map(PathBuf::from).or(written).with_context(|| {
                let file = node_config.display();
                format!("{file} has no `keys.{key}`: name the configuration of release afaddab")
            })
        };
        let (ring_file, ticket_file) = (path("ring_file")?, path("ticket_key_file")?);

        let ring_json = read_secret(&ring_file)?;
        master_keys(ring_json.as_bytes(), &rand::random()).with_context(|| reading(&ring_file))?;
        let ticket_key = read_ticket_key(&read_secret(&ticket_file)?);
        Ok(Self { ring_json, ticket_key: ticket_key.with_context(|| reading(&ticket_file))? })
    }

    pub(super) fn has_same_ring(&self, other: &Self) -> bool {
        let parse = |keys: &Self| serde_json::from_str::<Value>(&keys.ring_json).ok();
        parse(self) == parse(other)
    }
}

/// The new keys and the lists. Changes stay in memory until [`Self::write`].
pub(super) struct ConvertedKeys {
    pub(super) master: MasterKeys,
    tickets: LegacyTickets,
    orders: LegacyKeys,
}

impl ConvertedKeys {
    /// Continues with the files of an earlier run in `folder`, or makes new keys. `unconverted` are
    /// the regions that the caller will add.
    pub(super) fn open(
        folder: &Path,
        old: &OldNodeKeys,
        unconverted: &[&RegionName],
    ) -> Result<Self> {
        let (master_file, ring) = (folder.join(MASTER_KEYS), old.ring_json.as_bytes());
        let mut keys = Self {
            master: master_keys(ring, &rand::random())?,
            tickets: LegacyTickets::default(),
            orders: LegacyKeys::new(ring, cluster::clock::now().ms())?,
        };
        if !master_file.exists() && LegacyFiles::find(folder).is_none() {
            return Ok(keys);
        }

        let anyone = UserId::Guest([0; 16]);
        let old_hash = user_hash(&keys.master.keys, &anyone);
        keys.master = read_master_keys(&master_file)?;
        ensure!(
            user_matches_hash(&keys.master.keys, &anyone, old_hash),
            "{} belongs to another cluster: name a new folder with --home",
            master_file.display()
        );

        // Otherwise the lists begin again, because the old release may have run since.
        if keys.master.rings().keys().any(|region| !unconverted.contains(&region)) {
            let LegacyFiles { tickets_file, keys_file } = LegacyFiles::at(folder);
            keys.tickets = LegacyTickets::from_json(read_secret(&tickets_file)?.as_bytes())
                .with_context(|| reading(&tickets_file))?;
            keys.orders = LegacyKeys::from_json(read_secret(&keys_file)?.as_bytes())
                .with_context(|| reading(&keys_file))?;
            keys.orders.extend_until(cluster::clock::now().ms());
        }
        Ok(keys)
    }

    pub(super) fn add_region(
        &mut self,
        region: &RegionName,
        old: &OldNodeKeys,
        tickets: &[TicketCode],
        concerts: Vec<ConvertedConcert>,
    ) {
        self.master.add_region(region);
        for ticket in tickets {
            self.tickets.add(ticket, &old.ticket_key);
        }
        for concert in concerts {
            self.orders.add_concert(concert);
        }
    }

    /// Writes all files. They are on disk when this returns.
    pub(super) fn write(&self, folder: &Path) -> Result<()> {
        let files = LegacyFiles::at(folder);
        write_keys(&folder.join(MASTER_KEYS), &self.master)?;
        write_if_changed(&files.tickets_file, &self.tickets.to_json())?;
        write_if_changed(&files.keys_file, &self.orders.to_json())?;
        sync_folder_of(&files.keys_file).with_context(|| format!("syncing {}", folder.display()))
    }
}

/// Fails unless `folder` has the files that were written when this region was converted.
pub(super) fn require_converted_keys(folder: &Path, region: &RegionName) -> Result<()> {
    let LegacyFiles { tickets_file, keys_file } = LegacyFiles::at(folder);
    let master_file = folder.join(MASTER_KEYS);
    let all_exist = [&master_file, &tickets_file, &keys_file].iter().all(|file| file.exists());
    ensure!(
        all_exist && read_master_keys(&master_file)?.rings().contains_key(region),
        "region {region} is converted, but {} lacks its keys or lists: name the home of that \
         conversion with --home, or restore its files",
        folder.display()
    );
    Ok(())
}

fn reading(file: &Path) -> String {
    format!("reading {}", file.display())
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::legacy::LegacyCode;
    use serde_json::json;

    fn old_keys(letter: &str) -> OldNodeKeys {
        let keys = |end: &str| json!({"current": 1, "keys": {"1": letter.repeat(43) + end}});
        let ring = json!({
            "reservation": keys("1"), "session": keys("2"), "user": keys("3"), "identity": keys("4")
        });
        OldNodeKeys { ring_json: ring.to_string(), ticket_key: PrivateKey::from_seed(&[5; 32]) }
    }

    /// Converts the keys of a region with one ticket, and returns the ticket's old code.
    fn convert(folder: &Path, old: &OldNodeKeys, region: &str, ticket: u128) -> Result<String> {
        let ticket = TicketCode {
            region: region.parse().unwrap(),
            ticket: uuid::Uuid::from_u128(ticket),
            concert: "demo".parse().unwrap(),
            tier: "A".parse().unwrap(),
            holder: [1; 16],
        };
        let mut keys = ConvertedKeys::open(folder, old, &[&ticket.region])?;
        keys.add_region(&ticket.region, old, std::slice::from_ref(&ticket), Vec::new());
        keys.write(folder)?;
        Ok(LegacyCode::sign(&ticket, &old.ticket_key))
    }

    #[test]
    fn a_repeated_run_keeps_the_keys_and_the_tickets_of_other_regions() {
        let (temporary, old) = (tempfile::tempdir().unwrap(), old_keys("a"));
        let folder = temporary.path();
        let read = |name: &str| std::fs::read(folder.join(name)).unwrap();
        let outdated = convert(folder, &old, "east", 1).unwrap();
        let master = read(MASTER_KEYS);

        // As after a kill before the last file.
        std::fs::remove_file(folder.join(LegacyKeys::FILE_NAME)).unwrap();
        let east = convert(folder, &old, "east", 2).unwrap();
        assert_eq!(read(MASTER_KEYS), master);
        assert!(require_converted_keys(folder, &"east".parse().unwrap()).is_ok());
        assert!(require_converted_keys(folder, &"west".parse().unwrap()).is_err());

        let west = convert(folder, &old, "west", 3).unwrap();
        let list = LegacyTickets::from_json(&read(LegacyTickets::FILE_NAME)).unwrap();
        assert_eq!([outdated, east, west].map(|it| list.find(&it).is_some()), [false, true, true]);
    }

    #[test]
    fn a_later_region_moves_the_time_of_the_conversion() {
        let (temporary, old) = (tempfile::tempdir().unwrap(), old_keys("a"));
        let file = LegacyFiles::at(temporary.path()).keys_file;
        convert(temporary.path(), &old, "east", 1).unwrap();
        let early = LegacyKeys::new(old.ring_json.as_bytes(), 1).unwrap();
        write_if_changed(&file, &early.to_json()).unwrap();

        convert(temporary.path(), &old, "west", 2).unwrap();
        let written: Value = serde_json::from_str(&read_secret(&file).unwrap()).unwrap();
        assert!(written["converted_at_ms"].as_u64().unwrap() > 1);
    }

    #[test]
    fn foreign_or_lost_master_keys_are_not_replaced() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path();
        convert(folder, &old_keys("a"), "east", 1).unwrap();
        let error = convert(folder, &old_keys("b"), "east", 1).unwrap_err();
        assert!(error.to_string().contains("another cluster"), "{error}");

        std::fs::remove_file(folder.join(MASTER_KEYS)).unwrap();
        let error = convert(folder, &old_keys("a"), "west", 1).unwrap_err();
        assert!(error.to_string().contains(MASTER_KEYS), "{error}");
    }
}
