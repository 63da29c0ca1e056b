//! `ops ticket check` with a code or the public key of release afaddab.

use crate::{CommandFailure, output};
use cluster::home::ClusterHome;
use cluster::secrets::read_ticket_keys;
use region_api::legacy::{LegacyCode, LegacyTickets};
use region_api::{PublicKey, TicketCode, TicketCodeError};
use std::path::{Path, PathBuf};

const LIST_NEEDED: &str = "codes of release afaddab need the legacy-tickets.json that `upgrade` \
                           writes: put it beside the key file, or name it with --legacy-tickets";

/// The files that decide about an old code.
pub(crate) struct LegacyTicketCheck {
    tickets: LegacyTickets,
    /// `None` if `--key` names the current keys.
    old_keys: Option<Vec<PublicKey>>,
}

impl LegacyTicketCheck {
    /// Reads the files. `None` if the usual check decides, or reports the faulty key file.
    pub(crate) fn open(
        home: &ClusterHome,
        keys_file: &Path,
        list_file: Option<&Path>,
        text: &str,
    ) -> Result<Option<Self>, CommandFailure> {
        let old_keys = match (read_ticket_keys(keys_file), read_old_keys(keys_file)) {
            (Ok(_), _) if LegacyCode::parse(text).is_some() => None,
            (Err(_), Some(keys)) => Some(keys),
            _ => return Ok(None),
        };
        let insufficient = |advice: &str| {
            CommandFailure::Usage(format!(
                "{} has no line `Region: NAME`, like a key of release afaddab; {advice}",
                keys_file.display()
            ))
        };
        // Without keys, exactly the codes in the current format are called forged.
        if TicketCode::verify(text, &[]) == Err(TicketCodeError::Forged) {
            return Err(insufficient("this code is newer and needs ticket-public-keys.pem"));
        }

        match list_file.map(Path::to_path_buf).or_else(|| find_list(home, keys_file)) {
            Some(file) => Ok(Some(Self { tickets: read_list(&file)?, old_keys })),
            None if old_keys.is_some() => Err(insufficient(LIST_NEEDED)),
            None => {
                output::note(LIST_NEEDED);
                Ok(None)
            }
        }
    }

    /// Accepts a listed code. If an old key was named, it must also have signed the code.
    pub(crate) fn verify(&self, text: &str) -> Result<TicketCode, TicketCodeError> {
        let code = LegacyCode::parse(text).ok_or(TicketCodeError::Malformed)?;
        if self.old_keys.as_ref().is_some_and(|keys| !code.is_signed_by(keys)) {
            return Err(TicketCodeError::Forged);
        }
        self.tickets.find(text).ok_or(TicketCodeError::Forged)
    }
}

fn read_old_keys(file: &Path) -> Option<Vec<PublicKey>> {
    PublicKey::all_from_pem(&std::fs::read_to_string(file).ok()?).ok()
}

fn find_list(home: &ClusterHome, keys_file: &Path) -> Option<PathBuf> {
    let name = LegacyTickets::FILE_NAME;
    let places = [keys_file.with_file_name(name), home.secrets().join(name)];
    places.into_iter().find(|file| file.exists())
}

fn read_list(file: &Path) -> Result<LegacyTickets, CommandFailure> {
    let failure = |why: String| CommandFailure::Usage(format!("reading {}: {why}", file.display()));
    let json = std::fs::read(file).map_err(|error| failure(error.to_string()))?;
    LegacyTickets::from_json(&json).map_err(|error| failure(error.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::PrivateKey;

    #[test]
    fn an_old_code_needs_the_list_with_either_key_file() {
        let folder = tempfile::tempdir().unwrap();
        let at = |name: &str| folder.path().join(name);
        let home = ClusterHome::new(Some(at("home"))).unwrap();
        std::fs::create_dir_all(home.secrets()).unwrap();
        let [old_key, new_key] = [5, 6].map(|seed| PrivateKey::from_seed(&[seed; 32]));
        let new_pem = new_key.public_key().to_pem();
        std::fs::write(at("old.pem"), old_key.public_key().to_pem()).unwrap();
        std::fs::write(at("new.pem"), format!("Region: east\n{new_pem}")).unwrap();
        std::fs::write(at("foreign.pem"), new_pem).unwrap();

        let ticket = TicketCode {
            region: "east".parse().unwrap(),
            ticket: uuid::Uuid::from_u128(5),
            concert: "demo".parse().unwrap(),
            tier: "A".parse().unwrap(),
            holder: [1; 16],
        };
        let mut tickets = LegacyTickets::default();
        tickets.add(&ticket, &old_key);
        let (old, new) = (LegacyCode::sign(&ticket, &old_key), ticket.sign(&new_key));
        let forged = LegacyCode::sign(&TicketCode { holder: [2; 16], ..ticket }, &old_key);
        let check = |key: &str, list: Option<&Path>, text: &str, expected: &str| {
            let found = match LegacyTicketCheck::open(&home, &at(key), list, text) {
                Ok(Some(check)) => format!("{:?}", check.verify(text).map(|code| code.region)),
                Ok(None) => "usual check".to_owned(),
                Err(error) => error.to_string(),
            };
            assert!(found.contains(expected), "{key}: {found} instead of {expected}");
        };

        check("old.pem", None, &old, "--legacy-tickets");
        check("new.pem", None, &old, "usual check");
        let (name, named) = (LegacyTickets::FILE_NAME, at("named.json"));
        for file in [at(name), home.secrets().join(name), named.clone()] {
            let flag = (file == named).then_some(named.as_path());
            std::fs::write(&file, tickets.to_json()).unwrap();
            for key in ["old.pem", "new.pem"] {
                check(key, flag, &old, "Ok(east)");
                check(key, flag, &forged, "Forged");
            }
            check("foreign.pem", flag, &old, "Forged");
            check("old.pem", flag, "rubbish", "Malformed");
            check("old.pem", flag, &new, "ticket-public-keys.pem");
            check("new.pem", flag, &new, "usual check");

            std::fs::write(&file, "{").unwrap();
            check("new.pem", flag, &old, "not a complete list");
            std::fs::remove_file(&file).unwrap();
        }
    }
}
