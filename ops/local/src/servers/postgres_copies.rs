//! PostgreSQL servers for tests whose data folder is a copy, because `initdb` and the migrations
//! take over a second of processor time and a run starts hundreds of servers.
//!
//! All copies have the same system identifier. A test in which a node has to tell two servers apart
//! starts the second one with [`testing::private_postgres`].

use super::postgres::{program, write_private};
use super::testing::ROLE;
use super::user::ServerUser;
use super::{LocalPostgres, LocalServerError, PostgresPurpose, process, testing};
use super::{create_server_folder, remove_server_folder};
use cluster::home::source_root;
use refinery_core::{Runner, load_sql_migrations};
use std::hash::{DefaultHasher, Hasher as _};
use std::path::{Path, PathBuf};

/// Like [`testing::private_postgres_for`], but quicker in a run of the tests. There, the server
/// already has the database of a region, migrated and not yet assigned.
pub(crate) async fn start(purpose: PostgresPurpose) -> Result<LocalPostgres, LocalServerError> {
    // The programs of a release would refuse today's schema.
    if !testing::is_test_run() || std::env::var_os("BOXOFFICE_RELEASE_PROGRAMS").is_some() {
        return testing::private_postgres_for(purpose).await;
    }
    let (folder, user) = (testing::temporary_path("postgres")?, ServerUser::pick());
    let mut spec = testing::private_spec(folder.path(), purpose)?;
    spec.password = ensure_original(&user).await?;

    let original = create_server_folder(&original_folder(), &user)?.join("data");
    let copy = create_server_folder(folder.path(), &user)?;
    process::run(&user, &copy, Path::new("cp"), &["-a", &original.to_string_lossy(), "data"])?;
    LocalPostgres::start_temporary(spec, folder).await
}

impl LocalPostgres {
    /// Starts a standby of this server, with a new replication slot.
    pub async fn start_standby(&self, slot: &str) -> Result<Self, LocalServerError> {
        let (folder, user) = (testing::temporary_path("standby")?, ServerUser::pick());
        let (primary, copy) =
            (self.superuser("postgres"), create_server_folder(folder.path(), &user)?);
        write_private(&copy.join("pgpass"), &format!("*:*:*:*:{}", primary.password), &user)?;
        let source = format!(
            "host={} port={} user=postgres sslmode=disable passfile='{}/pgpass'",
            primary.host,
            primary.port,
            copy.display()
        );
        let mut args = vec!["--dbname", &source, "--pgdata=data", "--create-slot", "--slot", slot];
        args.extend(["--write-recovery-conf", "--checkpoint=fast", "--no-sync"]);
        process::run(&user, &copy, &program("pg_basebackup")?, &args)?;

        let mut spec = testing::private_spec(folder.path(), PostgresPurpose::Tests)?;
        spec.password = primary.password;
        Self::start_temporary(spec, folder).await
    }
}

/// Folder of the data that is copied. No server runs there.
pub(super) fn original_folder() -> PathBuf {
    testing::root_in_memory().join("original")
}

/// Creates the original unless another test has done so. Returns the superuser's password.
async fn ensure_original(user: &ServerUser) -> Result<String, LocalServerError> {
    let _lock = testing::lock_start().await?;
    testing::register_as_user().await?;
    // Written last, so that an interrupted attempt is repeated.
    let state = migrations_state().map_err(LocalServerError::io("reading the migrations"))?;
    let password_file = original_folder().join(format!("password-{state:x}"));
    if let Ok(password) = std::fs::read_to_string(&password_file) {
        return Ok(password);
    }

    remove_server_folder(&original_folder())?;
    let spec = testing::private_spec(&original_folder(), PostgresPurpose::Tests)?;
    let mut server = LocalPostgres::start(spec.clone()).await?;
    migrate(&server).await.map_err(|error| LocalServerError::Template {
        template: ROLE.to_owned(),
        why: format!("{error:#}"),
    })?;
    server.stop();
    write_private(&password_file, &spec.password, user)?;
    Ok(spec.password)
}

/// Changes with any migration, because an interrupted run leaves its original behind.
fn migrations_state() -> std::io::Result<u64> {
    let mut hasher = DefaultHasher::new();
    for file in source_root().join("migrations").read_dir()? {
        hasher.write(&std::fs::read(file?.path())?);
    }
    Ok(hasher.finish())
}

async fn migrate(server: &LocalPostgres) -> anyhow::Result<()> {
    let database = server.ensure_database(ROLE, &cluster::secrets::new_password(), ROLE).await?;
    let migrations = load_sql_migrations(source_root().join("migrations"))?;
    Runner::new(&migrations).run_async(&mut database.connect().await?).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_copy_is_migrated_and_does_not_see_the_changes_of_another() {
        let first = start(PostgresPurpose::Tests).await.unwrap();
        first.ensure_database("seller", "secret", "sale").await.unwrap();
        let second = start(PostgresPurpose::Tests).await.unwrap();

        for (server, databases) in [(first, 1), (second, 0)] {
            let sql = server.superuser(ROLE).connect().await.unwrap();
            assert!(sql.query("SELECT FROM region", &[]).await.unwrap().is_empty());
            let found = sql.query("SELECT FROM pg_database WHERE datname = 'sale'", &[]).await;
            assert_eq!(found.unwrap().len(), databases);
        }
    }
}
