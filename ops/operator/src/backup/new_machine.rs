//! `backup install`: puts a lost site on a new machine, and starts its servers.
//!
//! All files are decrypted and checked first. The bundle's `install.sh` then moves them to their
//! places, and refuses if a server has data. A home that exists is not replaced.

use super::continuous::{OpenStore, restore_database};
use super::{ARBITERS_FILE, HOME_FILE, POSTGRES_FILE, PartialFolder, REDIS_FILE};
use super::{rehearsal, restore};
use crate::CommandFailure;
use crate::output::{self, ProgressStep};
use anyhow::{Context as _, Result, bail, ensure};
use cluster::home::ClusterHome;
use cluster::secrets::read_master_keys;
use cluster::{ClusterFile, read_secret};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Above the servers' data folders, so that a move to them copies nothing.
const STAGING_PARENT: &str = "/var/lib";
/// Has the name of the site whose machine has the home. `install.sh` writes it.
pub(super) const HOME_SITE_FILE: &str = "home-site";

/// Arguments of `backup install`.
#[derive(Debug, clap::Args)]
pub(super) struct InstallArgs {
    /// The recovery file of a continuous backup, or the folder of one daily backup
    #[arg(value_name = "FOLDER")]
    source: PathBuf,
    /// For a folder, the private key: a copy of secrets/backup.key or of the recovery file
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// The lost site [default: the one with the home]
    #[arg(long, value_name = "NAME")]
    site: Option<String>,
    /// Restore into a temporary folder, verify the books there, and install nothing. No refund,
    /// mail or upload leaves the machine
    #[arg(long)]
    rehearse: bool,
}

/// The files of a backup, in a folder or from a store.
struct BackupSource {
    folder: PathBuf,
    key: PathBuf,
    /// Has PostgreSQL, and no Redis.
    store: Option<OpenStore>,
}

/// Returns the source.
pub(super) async fn install(home: &ClusterHome, args: InstallArgs) -> Result<PathBuf> {
    require(nix::unistd::geteuid().is_root(), "run this as root")?;
    let staging =
        tempfile::Builder::new().prefix("boxoffice-restore-").tempdir_in(STAGING_PARENT)?;
    let (path, work) = (staging.path(), install_through(staging.path(), home, &args));
    if !args.rehearse {
        return work.await.map(|()| args.source.clone());
    }
    let result = rehearsal::until_interrupted(work).await;
    // The keys go first, because a killed server may still write and so keep its folder.
    for folder in ["home", "home.restored", "store"] {
        let _ = std::fs::remove_dir_all(path.join(folder));
    }
    if let Err(error) = staging.close() {
        output::note(format_args!("! remove the restored data yourself: {error}"));
    }
    result.map(|()| args.source)
}

async fn install_through(staging: &Path, home: &ClusterHome, args: &InstallArgs) -> Result<()> {
    std::fs::set_permissions(staging, std::fs::Permissions::from_mode(0o711))?;
    let source = BackupSource::open(args, staging).await?;

    // A second machine with a home would make backups and renew certificates too.
    let copy = ClusterHome::new(Some(staging.join("home")))?;
    let mut needs_home = args.site.is_none() && !args.rehearse;
    if !needs_home {
        require(source.folder.join(HOME_FILE).exists(), "this backup has no home")?;
        restore_home(&copy, &source.folder, &source.key)?;
        needs_home = !args.rehearse && home_site(&copy) == args.site;
        std::fs::remove_file(copy.path().join("installation.json"))?;
    }
    if needs_home {
        restore_home(home, &source.folder, &source.key)?;
    }
    let home = if needs_home { home } else { &copy };
    let (bundle, cluster) = (find_bundle(home, args.site.clone())?, ClusterFile::read(home)?);

    // Beside other arbiters, a restored one would grant the tickets that they grant too.
    let has_arbiter = bundle.join("arbiter").exists();
    let restores_arbiter = has_arbiter && (cluster.arbiters.len() == 1 || args.rehearse);
    if args.rehearse && bundle.join("postgres").exists() {
        rehearsal::require_space(staging, source.data_bytes(&cluster, staging).await?)?;
    }
    source.restore_servers(&bundle, &cluster, restores_arbiter, staging).await?;
    if args.rehearse {
        return rehearsal::run(home, &bundle, staging).await;
    }

    let mut script = Command::new("sh");
    script.arg(bundle.join("install.sh"));
    if restores_arbiter || bundle.join("postgres").exists() {
        script.arg("--restore").arg(staging);
    }
    if has_arbiter && !restores_arbiter {
        script.args(["postgres", "redis", "node", "proxy", "edge"]);
    }
    let status = script.stdout(std::io::stderr()).status().context("running install.sh")?;
    ensure!(status.success(), "install.sh failed ({status}); see above");
    print_next_steps(&bundle, &cluster, has_arbiter && !restores_arbiter)
}

fn print_next_steps(bundle: &Path, cluster: &ClusterFile, lacks_arbiter: bool) -> Result<()> {
    if bundle.join("node").exists() {
        output::note("Next, give the shop its certificate");
    }
    if cluster.console_url.is_some() && bundle.join("arbiter").exists() {
        output::note("The console needs its certificate too. Passkeys stay valid");
    }
    if bundle.join("postgres").exists() {
        let region = &cluster.region(None)?.region;
        output::note(format_args!("Then run `cargo ops region continue {region} --fenced TEXT`"));
    }
    if lacks_arbiter {
        output::note(
            "This site's arbiter is not installed, because the others have its state. To replace \
             it, give the site a new name in the installation's file, and run \
             `cargo ops init FILE`",
        );
    }
    Ok(())
}

impl BackupSource {
    async fn open(args: &InstallArgs, staging: &Path) -> Result<Self> {
        let (source, shown) = (args.source.clone(), args.source.display());
        if source.is_file() {
            require(args.key.is_none(), "a recovery file has its key: leave out --key")?;
            let folder = staging.join("store");
            let store = OpenStore::new(&source, &folder)?;
            store.download(&folder).await?;
            return Ok(Self { folder, key: source, store: Some(store) });
        }
        let problem = format!("{shown} has no {ARBITERS_FILE}: name one backup or a recovery file");
        require(source.join(ARBITERS_FILE).exists(), &problem)?;
        let key = args.key.clone().ok_or(CommandFailure::Usage("a folder needs --key".into()))?;
        Ok(Self { folder: source, key, store: None })
    }

    /// The size of the first region's databases.
    async fn data_bytes(&self, cluster: &ClusterFile, staging: &Path) -> Result<u64> {
        if let Some(store) = &self.store {
            return store.database_bytes(&staging.join("postgres")).await;
        }
        let region = &cluster.region(None)?.region;
        let files = [POSTGRES_FILE, REDIS_FILE].map(|it| self.folder.join(format!("{region}{it}")));
        Ok(files.iter().flat_map(|file| file.metadata()).map(|it| it.len()).sum())
    }

    /// Gives each server of the bundle a folder in `staging`. Only the first region has databases
    /// in a bundle.
    async fn restore_servers(
        &self,
        bundle: &Path,
        cluster: &ClusterFile,
        restores_arbiter: bool,
        staging: &Path,
    ) -> Result<()> {
        if restores_arbiter {
            self.restore_file(ARBITERS_FILE, &staging.join("arbiter"))?;
            let regions = Vec::from_iter(cluster.regions.iter().map(|it| it.region.as_str()));
            std::fs::write(staging.join("arbiter/regions"), regions.join(","))?;
        }
        let region = &cluster.region(None)?.region;
        for (server, ending) in [("redis", REDIS_FILE), ("postgres", POSTGRES_FILE)] {
            let folder = staging.join(server);
            match &self.store {
                _ if !bundle.join(server).exists() => {
                    output::note(format_args!(
                        "  · {server} is not at this site, and stays as it is"
                    ));
                }
                None => self.restore_file(&format!("{region}{ending}"), &folder)?,
                Some(store) if server == "postgres" => restore_database(store, &folder).await?,
                Some(_) => output::note("  · Redis begins empty: polls regain the buyers' places"),
            }
        }
        Ok(())
    }

    fn restore_file(&self, file: &str, folder: &Path) -> Result<()> {
        let step = ProgressStep::begin(format!("checking {file}"));
        let partial = PartialFolder::begin(folder)?;
        restore(&self.folder.join(file), &self.key, &partial.0).context(file.to_owned())?;
        partial.finish(folder)?;
        step.done("");
        Ok(())
    }
}

fn require(holds: bool, problem: &str) -> Result<()> {
    if holds { Ok(()) } else { Err(CommandFailure::Usage(problem.to_owned()).into()) }
}

/// Unpacks the backup's home, unless there is one. That must have all keys of the backup.
fn restore_home(home: &ClusterHome, backup: &Path, key: &Path) -> Result<()> {
    let (file, path) = (backup.join(HOME_FILE), home.path());
    if !file.exists() {
        let problem = format!("this backup has no home: put your copy at {}", path.display());
        return require(home.cluster_file().exists(), &problem);
    }
    std::fs::create_dir_all(path.parent().unwrap_or(path))?;
    let saved = PartialFolder::begin(&path.with_added_extension("restored"))?;
    restore(&file, key, &saved.0).context(HOME_FILE)?;
    if !path.exists() || std::fs::read_dir(path)?.next().is_none() {
        return saved.finish(path);
    }

    let authority = |home: &Path| read_secret(&home.join("secrets/tls/ca-key.pem")).ok();
    let keys = |home: &Path| read_master_keys(&home.join("secrets/master-keys.json"));
    let is_usable = home.cluster_file().exists()
        && authority(path) == authority(&saved.0)
        && keys(path)?.version >= keys(&saved.0)?.version;
    let problem = "is incomplete, or has other or older keys than the backup: move it away";
    require(is_usable, &format!("{} {problem}", path.display()))
}

/// A home of release 0.1.3 does not record its site, which is then known only if it is alone.
fn home_site(home: &ClusterHome) -> Option<String> {
    let only = || <[String; 1]>::try_from(site_names(home)).ok().map(|[name]| name);
    read_secret(&home.path().join(HOME_SITE_FILE)).ok().or_else(only)
}

fn site_names(home: &ClusterHome) -> Vec<String> {
    let sites = std::fs::read_dir(home.subfolder("sites")).into_iter().flatten().flatten();
    sites.map(|site| site.file_name().to_string_lossy().into_owned()).collect()
}

fn find_bundle(home: &ClusterHome, site: Option<String>) -> Result<PathBuf> {
    let names = site_names(home);
    let Some(site) = site.or_else(|| home_site(home)).filter(|site| names.contains(site)) else {
        bail!(CommandFailure::Usage(format!(
            "name the lost site with --site: {}",
            names.join(", ")
        )));
    };
    let bundle = home.subfolder("sites").join(site);
    let has_systemd = bundle.join("install.sh").exists() && !bundle.join("compose.yaml").exists();
    let problem = "this command installs servers only with systemd: restore each lost one with \
                   `cargo ops backup restore`";
    require(has_systemd, problem).map(|()| bundle)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::backup::key;
    use crate::backup::writer::BackupWriter;
    use cluster::secrets::{SecretFiles, write_keys};

    #[tokio::test]
    async fn a_missing_home_is_restored_a_newer_one_is_kept_and_an_older_one_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let [lost, new] =
            ["lost", "a/new"].map(|name| ClusterHome::new(Some(folder.path().join(name))).unwrap());
        lost.create().unwrap();
        let mut master =
            read_master_keys(&SecretFiles::ensure(&lost, []).unwrap().master_keys).unwrap();
        let mut set_version = |home: &ClusterHome, version: u32| {
            master.version = version;
            write_keys(&home.secrets().join("master-keys.json"), &master).unwrap();
        };
        set_version(&lost, 2);
        key::ensure(&lost).unwrap();
        std::fs::write(lost.cluster_file(), r#"{"regions": []}"#).unwrap();
        let (backup, cluster) = (folder.path().join("backup"), ClusterFile::read(&lost).unwrap());
        BackupWriter::OfHome(&lost).write(&backup, &cluster, &[]).await.unwrap();

        assert!(restore_home(&new, &backup, &lost.cluster_file()).is_err() && !new.path().exists());
        let restore = || {
            let is_ok = restore_home(&new, &backup, &key::file(&lost)).is_ok();
            (is_ok, read_master_keys(&new.secrets().join("master-keys.json")).unwrap().version)
        };
        assert_eq!(restore(), (true, 2));
        set_version(&new, 3);
        assert_eq!(restore(), (true, 3));
        set_version(&new, 1);
        assert_eq!(restore(), (false, 1));

        for (site, is_known) in [("sites/east-1", true), ("sites/west-1", false)] {
            std::fs::create_dir_all(new.subfolder(site)).unwrap();
            std::fs::write(new.subfolder(site).join("install.sh"), "").unwrap();
            assert_eq!(find_bundle(&new, None).is_ok(), is_known);
        }
        std::fs::write(new.path().join(HOME_SITE_FILE), "west-1\n").unwrap();
        assert!(find_bundle(&new, None).unwrap().ends_with("west-1"));
        assert!(find_bundle(&new, Some("east-1".into())).unwrap().ends_with("east-1"));
        assert!(find_bundle(&new, Some("../secrets".into())).is_err());
    }
}
