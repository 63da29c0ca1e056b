//! Translates the keys and variables of release afaddab while a configuration is read.
//!
//! Of two names for one setting the new one wins. A variable overrides the file under both names.

use std::path::{Path, PathBuf};

use figment::providers::{Env, Serialized};
use figment::util::nest;
use figment::value::{Dict, Map, Value};
use figment::{Figment, Metadata, Profile, Provider};
use tracing_subscriber::EnvFilter;

use super::servers::{ConfigKeyChange, LegacySettings, PEERS_KEY};
use super::warnings::{warn_once, warn_renamed};

/// Stands before the variable's name in the metadata of its value.
const OLD_VARIABLE: &str = "old variable ";

impl LegacySettings {
    /// Merges the file, the old variables and those with `new_prefix`, in this order.
    pub(crate) fn merge(&self, file: &toml::Table, variables: Env, new_prefix: &str) -> Figment {
        let file = self.translate(Serialized::defaults(file));
        let old_variables = self.key_variables(new_prefix).into_iter();
        let old_variables = old_variables.chain(self.log_filter(new_prefix));

        let variables = if self.prefix == new_prefix {
            // Variables such as `BOXOFFICE_ARBITER__URLS` belong to the `[arbiter]` of a node.
            variables.ignore(self.variable_keys).filter(|key| !key.as_str().starts_with('_'))
        } else {
            variables
        };
        old_variables.fold(Figment::from(file), Figment::merge).merge(self.translate(variables))
    }

    /// The variable that names the configuration file.
    pub(crate) fn config_variable(&self, new: String) -> String {
        match self.file_variable {
            Some(old) => choose_variable(old, new),
            None => new,
        }
    }

    /// Joins a path to the folder of `file`. Nodes and arbiters of afaddab used the working
    /// directory instead. A file with their keys keeps a path that exists only there, or an arbiter
    /// would start with an empty log.
    pub(crate) fn resolve(&self, file: &toml::Table, folder: &Path, path: &Path) -> PathBuf {
        let beside_file = folder.join(path);
        let has_key = |key: &str| match key.split_once('.') {
            Some((table, name)) => file.get(table).is_some_and(|table| table.get(name).is_some()),
            None => file.contains_key(key),
        };
        if self.changed_keys.iter().any(|&(old, _)| has_key(old))
            && !beside_file.exists()
            && path.exists()
            && let Ok(absolute) = std::path::absolute(path)
        {
            let advice = format!(
                "is relative to the working directory only while the file has keys of release \
                 afaddab; use `{}`",
                absolute.display()
            );
            warn_once(&path.to_string_lossy(), &advice);
            return absolute;
        }
        beside_file
    }

    fn translate<P: Provider>(&self, source: P) -> TranslatedSource<P> {
        TranslatedSource { source, changed_keys: self.changed_keys }
    }

    fn key_variables(&self, new_prefix: &str) -> Vec<OldVariable> {
        let name_of =
            |prefix: &str, key: &str| format!("{prefix}{}", key.replace('.', "__").to_uppercase());
        let environment = Env::prefixed(self.prefix).split("__");

        let mut variables = Vec::new();
        for (path, text) in environment.iter() {
            let (path, name) = (path.as_str(), name_of(self.prefix, path.as_str()));
            if !self.variable_keys.iter().any(|key| key.starts_with(path) || path.starts_with(*key))
            {
                continue;
            }
            // A variable can hold a whole table, as in `BOXOFFICE_POSTGRES={port=5433}`.
            let Ok(parsed) = text.parse::<Value>();
            let given = nest(path, parsed);

            for &old in self.variable_keys {
                let Some(value) = given.find_ref(old) else { continue };
                if value.as_dict().is_some() && old != PEERS_KEY {
                    continue;
                }
                let change = self.changed_keys.iter().find(|(key, _)| *key == old);
                let key = match change.map(|&(_, change)| change) {
                    None => old,
                    Some(ConfigKeyChange::Renamed(new)) => new,
                    Some(ConfigKeyChange::Removed(reason)) => {
                        warn_removed(if path == old { name.as_str() } else { old }, reason);
                        continue;
                    }
                };
                let new_name = name_of(new_prefix, if path == old { key } else { path });
                if new_name != name {
                    warn_renamed(&name, &new_name);
                    variables.push(OldVariable { name: name.clone(), key, value: value.clone() });
                }
            }
        }
        variables
    }

    /// The servers of afaddab started in spite of an invalid filter.
    fn log_filter(&self, new_prefix: &str) -> Option<OldVariable> {
        let name = self.log_variable?;
        let filter = std::env::var(name).ok()?;
        let new_name = format!("{new_prefix}LOG__FILTER");
        if let Err(error) = EnvFilter::try_new(&filter) {
            warn_once(name, &format!("is ignored: {error}; use `{new_name}`"));
            return None;
        }

        warn_renamed(name, &new_name);
        Some(OldVariable { name: name.to_owned(), key: "log.filter", value: Value::from(filter) })
    }
}

/// The variable that names a fail point.
pub(crate) fn crash_variable(new: String) -> String {
    choose_variable("BOXOFFICE_CRASH_AT", new)
}

/// The name of the old variable from which a value comes.
pub(crate) fn old_variable_of(metadata: &Metadata) -> Option<String> {
    metadata.name.strip_prefix(OLD_VARIABLE).map(str::to_owned)
}

fn choose_variable(old: &str, new: String) -> String {
    if std::env::var_os(old).is_none() {
        return new;
    }
    warn_renamed(old, &new);
    if std::env::var_os(&new).is_some() { new } else { old.to_owned() }
}

fn warn_removed(old: &str, reason: &str) {
    warn_once(old, &format!("of release afaddab is ignored, because {reason}; remove it"));
}

/// The value of an old variable under its new key.
struct OldVariable {
    name: String,
    key: &'static str,
    value: Value,
}

impl Provider for OldVariable {
    fn metadata(&self) -> Metadata {
        Metadata::named(format!("{OLD_VARIABLE}{}", self.name))
    }

    fn data(&self) -> Result<Map<Profile, Dict>, figment::Error> {
        let table = nest(self.key, self.value.clone()).into_dict().unwrap_or_default();
        Ok(Profile::Default.collect(table))
    }
}

/// A file or an environment with its old keys renamed or removed.
struct TranslatedSource<P> {
    source: P,
    changed_keys: &'static [(&'static str, ConfigKeyChange)],
}

impl<P: Provider> Provider for TranslatedSource<P> {
    fn metadata(&self) -> Metadata {
        self.source.metadata()
    }

    fn data(&self) -> Result<Map<Profile, Dict>, figment::Error> {
        let mut profiles = self.source.data()?;
        for table in profiles.values_mut() {
            for &(old, change) in self.changed_keys {
                change_key(table, old, old, change);
            }
        }
        Ok(profiles)
    }
}

/// Changes the key `old`, of which `rest` is the part below `table`. Descends into lists of tables.
fn change_key(table: &mut Dict, rest: &str, old: &str, change: ConfigKeyChange) {
    if let Some((first, rest)) = rest.split_once('.') {
        let values = match table.get_mut(first) {
            Some(Value::Array(_, values)) => values.as_mut_slice(),
            Some(value) => std::slice::from_mut(value),
            None => return,
        };
        for value in values {
            if let Value::Dict(_, inner) = value {
                change_key(inner, rest, old, change);
            }
        }
        return;
    }

    let Some(value) = table.remove(rest) else { return };
    match change {
        ConfigKeyChange::Renamed(new) => {
            warn_renamed(old, new);
            let name = new.rsplit_once('.').map_or(new, |(_, name)| name);
            table.entry(name.to_owned()).or_insert(value);
        }
        ConfigKeyChange::Removed(reason) => warn_removed(old, reason),
    }
}
