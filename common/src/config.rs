//! Configuration of a server: a TOML file, overridden by environment variables.
//!
//! `BOXOFFICE_NODE_PUBLIC__LISTEN` overrides the key `listen` of `[public]` for the region node.
//! Each program has a prefix of its own, so that programs can share an environment. Relative paths
//! are relative to the file. The file holds no secrets, only the paths of files that do (see
//! [`crate::secrets`]).

use std::path::{Path, PathBuf};

use common_api::{Checked, InvalidField};
use figment::error::Kind;
use figment::providers::{Env, Serialized};
use figment::{Figment, Metadata};
use serde::de::DeserializeOwned;

use crate::logging::LogConfig;

/// Variables with a program's prefix that are not configuration keys: the file itself, and the fail
/// point of a test.
const OTHER_VARIABLES: [&str; 3] = ["config", "crash_at", "switch_off"];

/// Why a configuration was refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("configuration key `{key}` ({origin}): {problem}")]
pub struct ConfigError {
    /// Dotted path of the key.
    pub key: String,
    /// Where the value comes from: a file or an environment variable.
    pub origin: String,
    /// The rule that the value breaks.
    pub problem: String,
}

impl ConfigError {
    /// An error about the file that a key names.
    pub fn in_file(key: &str, file: &Path, problem: impl std::fmt::Display) -> Self {
        Self {
            key: key.to_owned(),
            origin: file.display().to_string(),
            problem: problem.to_string(),
        }
    }
}

/// The configuration of one program. [`Checked`] refuses what its types alone let pass.
pub trait ServerConfig: DeserializeOwned + Checked {
    /// First part of the program's environment variables; never the first part of another program's
    /// prefix.
    const ENV_PREFIX: &'static str;

    /// A shorter prefix, which looks right but is not read. A variable that has it before one of
    /// the program's keys is refused, or its setting would be lost silently.
    const REFUSED_PREFIX: Option<&'static str> = None;

    /// All paths in it.
    fn paths(&mut self) -> Vec<&mut PathBuf>;

    /// How the program logs.
    fn log(&self) -> &LogConfig;

    /// Files with certificates that will have to be renewed.
    fn certificate_files(&self) -> Vec<PathBuf>;
}

/// Reads and checks a file and the environment variables that override it.
pub fn load<C: ServerConfig>(file: &Path) -> Result<C, ConfigError> {
    refuse_short_variables::<C>()?;
    let text = std::fs::read_to_string(file)
        .map_err(|error| ConfigError::in_file("--config", file, error))?;
    parse(&text, file)
}

/// Like [`load`], for the text of a file that need not exist.
pub fn parse<C: ServerConfig>(text: &str, file: &Path) -> Result<C, ConfigError> {
    let prefix = C::ENV_PREFIX;
    let environment = Env::prefixed(prefix)
        .filter(move |key| !is_service_variable(&format!("{prefix}{}", key.as_str())))
        .ignore(&OTHER_VARIABLES)
        .split("__");
    let table: toml::Table =
        text.parse().map_err(|error| ConfigError::in_file("(top level)", file, error))?;
    let figment = Figment::from(Serialized::defaults(&table)).merge(environment);
    let refuse = |key: String, metadata: Option<&Metadata>, problem: String| {
        let variable = metadata.is_some_and(|metadata| metadata.name.contains("environment"));
        let origin = match variable {
            true => format!("{}{}", C::ENV_PREFIX, key.replace('.', "__").to_uppercase()),
            false => file.display().to_string(),
        };
        ConfigError {
            key: if key.is_empty() { "(top level)".to_owned() } else { key },
            origin,
            problem,
        }
    };
    // Not `extract`, which compiles the reader of each table five times for figment's own types.
    let read = figment.find_value("").and_then(|all| all.deserialize());
    let mut config: C = read.map_err(|error| {
        let (mut path, problem) = (error.path.clone(), error.kind.to_string());
        let problem = match &error.kind {
            Kind::MissingField(name) => {
                path.push(name.to_string());
                "is missing".to_owned()
            }
            Kind::UnknownField(_, known) => {
                format!("is unknown; expected one of {}", known.join(", "))
            }
            _ => problem,
        };
        // A missing key and an item of a list have the origin of the value around them.
        let mut keys = (1..=error.path.len()).rev().map(|depth| error.path[..depth].join("."));
        refuse(path.join("."), keys.find_map(|key| figment.find_metadata(&key)), problem)
    })?;
    config.check().map_err(|InvalidField { field, message }| {
        let metadata = figment.find_metadata(&field);
        refuse(field, metadata, message)
    })?;
    let folder = file.parent().unwrap_or(Path::new(""));
    for path in config.paths() {
        *path = folder.join(&*path);
    }
    Ok(config)
}

/// Refuses the variables that [`ServerConfig::REFUSED_PREFIX`] describes.
fn refuse_short_variables<C: ServerConfig>() -> Result<(), ConfigError> {
    // Serde lists the top-level keys when it refuses an unknown one.
    let refusal = figment::util::nest("unknown", true.into()).deserialize::<C>().err();
    let (Some(prefix), Some(Kind::UnknownField(_, keys))) =
        (C::REFUSED_PREFIX, refusal.map(|error| error.kind.clone()))
    else {
        return Ok(());
    };
    for name in std::env::vars_os().filter_map(|(name, _)| name.into_string().ok()) {
        let Some(rest) = name.strip_prefix(prefix) else { continue };
        let key = rest.to_lowercase().replace("__", ".");
        let is_key = keys.iter().any(|&known| key.split('.').next() == Some(known));
        if is_key && !is_service_variable(&name) {
            let problem = format!("begin the variable with {}, or unset it", C::ENV_PREFIX);
            return Err(ConfigError { key, origin: name, problem });
        }
    }
    Ok(())
}

/// Whether Kubernetes made this variable for a Service with a name such as `boxoffice-node`. It
/// always sets `…_SERVICE_HOST` too, which tells `…_PORT` from a key like `peer_port`.
fn is_service_variable(name: &str) -> bool {
    let mut ends = name.match_indices("_SERVICE_").chain(name.match_indices("_PORT"));
    ends.any(|(at, _)| {
        let (service, rest) = name.split_at(at);
        !rest.contains("__") && std::env::var_os(format!("{service}_SERVICE_HOST")).is_some()
    })
}

/// Refuses with the first rule that does not hold. A rule consists of whether it holds, its key,
/// and its words.
pub fn check_rules<'a>(
    rules: impl IntoIterator<Item = (bool, &'a str, &'a str)>,
) -> Result<(), InvalidField> {
    match rules.into_iter().find(|(holds, ..)| !holds) {
        Some((_, key, rule)) => Err(InvalidField::new(key, rule)),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use expect_test::expect;
    use figment::Jail;
    use serde::Deserialize;

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct TestConfig {
        threads: u32,
        state_dir: PathBuf,
        tls: TestTls,
        #[serde(default)]
        log: LogConfig,
    }

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct TestTls {
        key_file: PathBuf,
    }

    impl Checked for TestConfig {
        fn check(&self) -> Result<(), InvalidField> {
            check_rules([(self.threads > 0, "threads", "must be at least 1")])
        }
    }

    impl ServerConfig for TestConfig {
        const ENV_PREFIX: &'static str = "BOXOFFICE_TEST_";

        fn paths(&mut self) -> Vec<&mut PathBuf> {
            vec![&mut self.state_dir, &mut self.tls.key_file]
        }

        fn certificate_files(&self) -> Vec<PathBuf> {
            Vec::new()
        }

        fn log(&self) -> &LogConfig {
            &self.log
        }
    }

    const GOOD: &str = "threads = 2\nstate_dir = 'state'\n[tls]\nkey_file = '/keys/key.pem'";

    /// Parses a file after one replacement and with some environment variables.
    fn parse_with(
        change: (&str, &str),
        variables: &[(&str, &str)],
    ) -> Result<TestConfig, ConfigError> {
        let mut result = None;
        Jail::expect_with(|jail| {
            variables.iter().for_each(|(name, value)| jail.set_env(name, value));
            result = Some(parse(&GOOD.replace(change.0, change.1), Path::new("/etc/test.toml")));
            Ok(())
        });
        result.unwrap()
    }

    #[test]
    fn variables_override_the_file_and_those_of_other_programs_are_ignored() {
        let variables = [
            ("BOXOFFICE_TEST_THREADS", "5"),
            ("BOXOFFICE_TEST_TLS__KEY_FILE", "other.pem"),
            ("BOXOFFICE_TEST_CONFIG", "test.toml"),
            ("BOXOFFICE_TEST_CRASH_AT", "somewhere"),
            ("BOXOFFICE_HOME", "/tmp"),
            ("BOXOFFICE_OTHER_THREADS", "many"),
        ];
        let config = parse_with(("", ""), &variables).unwrap();
        assert_eq!(config.threads, 5);
        assert_eq!(config.tls.key_file, Path::new("/etc/other.pem"));
    }

    #[test]
    fn relative_paths_are_relative_to_the_file() {
        let config = parse_with(("", ""), &[]).unwrap();
        assert_eq!(config.state_dir, Path::new("/etc/state"));
        assert_eq!(config.tls.key_file, Path::new("/keys/key.pem"));
    }

    #[test]
    fn an_error_names_the_key_and_the_source_of_its_value() {
        let in_file = [
            ("threads = 2", ""),
            ("threads = 2", "threads = 0"),
            ("threads = 2", "threads = 'two'"),
            ("key_file", "key_files"),
            ("threads = 2", "threads ="),
        ];
        let in_variables = [
            ("BOXOFFICE_TEST_THREADS", "0"),
            ("BOXOFFICE_TEST_THREAD", "2"),
            ("BOXOFFICE_TEST_TLS__KEY_FILE", "7"),
        ];
        let errors = in_file.map(|change| parse_with(change, &[]).unwrap_err().to_string());
        let more =
            in_variables.map(|variable| parse_with(("", ""), &[variable]).unwrap_err().to_string());
        let expected = expect![[r#"
            configuration key `threads` (/etc/test.toml):
              is missing
            configuration key `threads` (/etc/test.toml):
              must be at least 1
            configuration key `threads` (/etc/test.toml):
              invalid type: found string "two", expected u32
            configuration key `tls.key_files` (/etc/test.toml):
              is unknown; expected one of key_file
            configuration key `(top level)` (/etc/test.toml):
              TOML parse error at line 1, column 10
              |
            1 | threads =
              |          ^
            string values must be quoted, expected literal string

            configuration key `threads` (BOXOFFICE_TEST_THREADS):
              must be at least 1
            configuration key `thread` (BOXOFFICE_TEST_THREAD):
              is unknown; expected one of threads, state_dir, tls, log
            configuration key `tls.key_file` (BOXOFFICE_TEST_TLS__KEY_FILE):
              invalid type: found unsigned int `7`, expected path string"#]];
        // Each error in two lines, to keep them short.
        let errors = [errors.join("\n"), more.join("\n")].join("\n");
        expected.assert_eq(&errors.replace("): ", "):\n  "));
    }

    #[test]
    fn variables_of_kubernetes_services_are_ignored() {
        let variables = [
            ("BOXOFFICE_TEST_SERVICE_HOST", "10.0.0.1"),
            ("BOXOFFICE_TEST_SERVICE_PORT", "8080"),
            ("BOXOFFICE_TEST_SERVICE_PORT_PUBLIC", "8080"),
            ("BOXOFFICE_TEST_PORT", "tcp://10.0.0.1:8080"),
            ("BOXOFFICE_TEST_PORT_8080_TCP_PROTO", "tcp"),
            ("BOXOFFICE_TEST_PEER_SERVICE_HOST", "10.0.0.2"),
            ("BOXOFFICE_TEST_PEER_PORT", "tcp://10.0.0.2:7400"),
            ("BOXOFFICE_TEST_THREADS", "5"),
        ];
        assert_eq!(parse_with(("", ""), &variables).unwrap().threads, 5);

        for (name, key) in [
            ("BOXOFFICE_TEST_PEER_PORT__LISTEN", "peer_port"),
            ("BOXOFFICE_TEST_ADMIN_PORT", "admin_port"),
        ] {
            let mut with_key = variables.to_vec();
            with_key.push((name, "1"));
            assert_eq!(parse_with(("", ""), &with_key).unwrap_err().key, key);
        }
    }
}
