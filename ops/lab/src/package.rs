//! `ops package`: builds Debian packages of `boxoffice`, of each server and of `ops`.
//!
//! `dpkg-deb` packs a folder with the program, the files in `packages/` and, for an edge, its
//! country database. The services, accounts and folders have the names of their packages.

use anyhow::{Context as _, Result, bail};
use cluster::home::source_root;
use cluster::output::{self, ProgressStep};
use cluster::{CommandContext, packages};
use starter::up::build;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;
use time::OffsetDateTime;

/// Folder of the operations guide, which every package contains.
const GUIDE: &str = "docs/operations";

/// Folder of the promoters' manual, which the package of the program contains.
const SELLING: &str = "docs/selling";

/// Arguments of `ops package`.
#[derive(Debug, clap::Args)]
pub struct PackageArgs {
    /// Folder for the packages [default: target/debian in the source tree]
    #[arg(long, value_name = "FOLDER")]
    output: Option<PathBuf>,
    /// Pack the programs in this folder instead of building them
    #[arg(long, value_name = "FOLDER")]
    programs: Option<PathBuf>,
}

/// A server that gets a package of its own.
struct ServerPackage {
    program: &'static str,
    summary: &'static str,
    /// Files in the source tree that the server reads, and their licences.
    data: &'static [&'static str],
    /// Folders of the configuration whose files the server reads again while it runs.
    watched_folders: &'static [&'static str],
    /// Packages that apt installs with it.
    recommended: &'static [&'static str],
}

const SERVERS: [ServerPackage; 3] = [
    ServerPackage {
        program: "region-node",
        summary: "sells concert tickets in one region",
        data: &[],
        watched_folders: &["tls", "keys"],
        recommended: &packages::FONT_PACKAGES,
    },
    ServerPackage {
        program: "quota-arbiter",
        summary: "moves unsold concert tickets between regions",
        data: &[],
        watched_folders: &["tls"],
        recommended: &[],
    },
    ServerPackage {
        program: "edge",
        summary: "name server that sends ticket buyers to the nearest region",
        data: &["edge/data/country.mmdb", "edge/data/NRO_LICENSE"],
        watched_folders: &["tls"],
        recommended: &[],
    },
];

/// Name of the package that renews certificates, and of the program `ops` in it.
const OPS_PACKAGE: &str = "boxoffice-ops";
/// Name of the package with the program that contains all others.
const PROGRAM_PACKAGE: &str = "boxoffice";
/// Shells, and the folder and file in which Debian's build of each looks for completions.
const COMPLETIONS: [(&str, &str, &str); 3] = [
    ("bash", "usr/share/bash-completion/completions", "boxoffice"),
    ("fish", "usr/share/fish/vendor_completions.d", "boxoffice.fish"),
    ("zsh", "usr/share/zsh/vendor-completions", "_boxoffice"),
];
/// Files that the guide needs besides the program, in `/usr/share/boxoffice`.
const OPERATORS_FILES: [&str; 7] = [
    "ops/archive-wal.sh",
    "ops/count-sales.sql",
    "ops/export-tickets.sql",
    "monitoring/alarms.yaml",
    "monitoring/dashboards/sale.json",
    "monitoring/dashboards/servers.json",
    "packages/cache/nginx.conf",
];
/// Folder of systemd's units in a package.
const UNITS: &str = "usr/lib/systemd/system";

/// Builds the programs and their packages, and prints the packages' files.
pub fn run(context: &CommandContext, args: PackageArgs) -> Result<()> {
    let names: Vec<&str> =
        SERVERS.iter().map(|server| server.program).chain(["ops", PROGRAM_PACKAGE]).collect();
    let programs: Vec<PathBuf> = match &args.programs {
        Some(folder) => names.iter().map(|name| folder.join(name)).collect(),
        None => packages::ensure(&[packages::PROTOC]).and_then(|()| build(&names))?,
    };
    let folder = args.output.unwrap_or_else(|| source_root().join("target/debian"));
    let target = TargetSystem::like_this_machine()?;
    let mut files = Vec::new();
    for (server, program) in SERVERS.iter().zip(&programs) {
        let step = ProgressStep::begin(format!("package {}", server.name()));
        files.push(server.pack(program, &folder, &target)?);
        step.done("");
    }
    let step = ProgressStep::begin(format!("package {OPS_PACKAGE}"));
    files.push(pack_ops(&programs[SERVERS.len()], &folder, &target)?);
    step.done("");
    let program = &programs[SERVERS.len() + 1];
    if program.exists() {
        let step = ProgressStep::begin(format!("package {PROGRAM_PACKAGE}"));
        files.push(pack_program(program, &folder, &target)?);
        step.done("");
    } else {
        output::note(format_args!("warning: {} is missing and was not packed", program.display()));
    }

    if context.json {
        return output::json(&files);
    }
    for file in &files {
        output::line(file.display());
    }
    Ok(())
}

/// Builds the program `boxoffice`, and returns the file of its package.
pub(crate) fn build_program_package(folder: &Path) -> Result<PathBuf> {
    pack_program(&build(&[PROGRAM_PACKAGE])?[0], folder, &TargetSystem::like_this_machine()?)
}

/// Builds the package `boxoffice`, and returns its file. It has no units, because `init` writes
/// them.
fn pack_program(program: &Path, folder: &Path, target: &TargetSystem) -> Result<PathBuf> {
    let tree = PackageTree::begin(folder, PROGRAM_PACKAGE, program)?;
    let summary = "sells concert tickets: all servers, and the commands for operators";
    let recommended: Vec<&str> =
        ["haproxy"].into_iter().chain(packages::FONT_PACKAGES).chain(["age"]).collect();
    tree.write("DEBIAN", "control", target.control(PROGRAM_PACKAGE, summary, &recommended))?;
    // The program contains the country database.
    tree.copy("edge/data/NRO_LICENSE", "usr/share/doc/boxoffice", "NRO_LICENSE")?;
    tree.copy_folder(SELLING, "usr/share/doc/boxoffice/selling")?;
    tree.copy_all(&["docs/console.png"], "usr/share/doc/boxoffice")?;
    tree.copy_all(&OPERATORS_FILES, "usr/share/boxoffice")?;
    for (shell, folder, file) in COMPLETIONS {
        tree.write(folder, file, output_of(Command::new(program).args(["completions", shell]))?)?;
    }
    tree.pack()
}

/// Builds the package for the machine of the certificate authority, and returns its file.
fn pack_ops(program: &Path, folder: &Path, target: &TargetSystem) -> Result<PathBuf> {
    let tree = PackageTree::begin(folder, OPS_PACKAGE, program)?;
    let summary = "commands for operators, and the daily renewal of certificates";
    tree.write("DEBIAN", "control", target.control(OPS_PACKAGE, summary, &["openssh-client"]))?;
    set_mode(&tree.copy("packages/ops.prerm", "DEBIAN", "prerm")?, 0o755)?;
    let script = "boxoffice-copy-certificates";
    set_mode(&tree.copy(&format!("packages/{script}"), "usr/bin", script)?, 0o755)?;
    for unit in ["boxoffice-certificates.service", "boxoffice-certificates.timer"] {
        tree.copy(&format!("packages/{unit}"), UNITS, unit)?;
    }
    set_mode(&tree.folder("var/lib/boxoffice-authority")?, 0o700)?;
    tree.pack()
}

/// Copies a program without its debugging information.
pub(crate) fn copy_stripped(program: &Path, copy: &Path) -> Result<()> {
    let mut strip = Command::new("strip");
    strip.arg("--strip-debug").arg("-o").arg(copy).arg(program);
    output_of(&mut strip).context("removing debugging information (Debian package binutils)")?;
    set_mode(copy, 0o755)
}

/// Systems on which the programs run.
struct TargetSystem {
    /// Version of the packages. Contains the time, so that apt installs each build as an upgrade.
    version: String,
    architecture: String,
    /// Oldest version of the C library.
    c_library: String,
}

impl TargetSystem {
    /// The programs need the C library that they were linked with, or a newer one.
    fn like_this_machine() -> Result<Self> {
        let now = OffsetDateTime::now_utc();
        let (year, month, day) = (now.year(), u8::from(now.month()), now.day());
        let built_at = format!("{year}{month:02}{day:02}.{:02}{:02}", now.hour(), now.minute());
        let architecture = output_of(Command::new("dpkg").arg("--print-architecture"))?;
        let mut query = Command::new("dpkg-query");
        let c_library = output_of(query.args(["--show", "--showformat=${Version}", "libc6"]))?;
        Ok(Self {
            version: format!("{}+{built_at}", env!("CARGO_PKG_VERSION")),
            architecture: architecture.trim().to_owned(),
            c_library: c_library.split('-').next().unwrap_or_default().to_owned(),
        })
    }

    /// Returns a package's description for dpkg and apt. `recommended` are packages that apt
    /// installs with it.
    fn control(&self, name: &str, summary: &str, recommended: &[&str]) -> String {
        let Self { version, architecture, c_library } = self;
        let recommends = match recommended {
            [] => String::new(),
            _ => format!("Recommends: {}\n", recommended.join(", ")),
        };
        // systemd 252 is the first that gives the secrets to `ExecStartPre`.
        let systemd = if name == PROGRAM_PACKAGE { "" } else { "systemd (>= 252), " };
        format!(
            "Package: {name}\nVersion: {version}\nArchitecture: {architecture}\n\
             Maintainer: Boxoffice\nSection: net\nPriority: optional\n\
             Depends: ca-certificates, libc6 (>= {c_library}), libgcc-s1, {systemd}tzdata\n\
             {recommends}Description: {summary}\n"
        )
    }
}

impl ServerPackage {
    /// Name of the package, and of its service, account and folders.
    fn name(&self) -> String {
        format!("boxoffice-{}", self.program)
    }

    /// Builds the package in a folder and returns its file.
    fn pack(&self, program: &Path, folder: &Path, target: &TargetSystem) -> Result<PathBuf> {
        let name = self.name();
        let tree = PackageTree::begin(folder, &name, program)?;
        tree.write("DEBIAN", "control", target.control(&name, self.summary, self.recommended))?;
        for script in ["postinst", "prerm"] {
            set_mode(&tree.copy(&format!("packages/{script}"), "DEBIAN", script)?, 0o755)?;
        }

        let (unit, settings) = (format!("{name}.service"), "10-service.conf");
        tree.copy(&format!("packages/{unit}"), UNITS, &unit)?;
        tree.copy(&format!("packages/{settings}"), &format!("{UNITS}/{unit}.d"), settings)?;
        let account = format!("u {name} - \"Boxoffice {}\"\n", self.program);
        tree.write("usr/lib/sysusers.d", &format!("{name}.conf"), account)?;

        let shared = format!("usr/share/{name}");
        let example = format!("packages/{}.example.toml", self.program);
        tree.copy(&example, &shared, "config.example.toml")?;
        tree.copy_all(self.data, &shared)?;

        set_mode(&tree.folder(&format!("etc/{name}/secrets"))?, 0o700)?;
        // The account does not exist yet: `postinst` lets it read the files.
        for folder in self.watched_folders {
            set_mode(&tree.folder(&format!("etc/{name}/{folder}"))?, 0o750)?;
        }
        tree.pack()
    }
}

/// The folder that `dpkg-deb` packs. The modes in it do not depend on this machine's umask.
struct PackageTree {
    root: PathBuf,
}

impl PackageTree {
    /// Creates the tree of the package `name` in a folder, with its program and its documents.
    fn begin(folder: &Path, name: &str, program: &Path) -> Result<Self> {
        let tree = Self { root: folder.join(name) };
        tree.remove()?;
        std::fs::create_dir_all(&tree.root)
            .with_context(|| format!("creating {}", tree.root.display()))?;
        set_mode(&tree.root, 0o755)?;
        copy_stripped(program, &tree.folder("usr/bin")?.join(name))?;
        let documents = format!("usr/share/doc/{name}");
        tree.copy_folder(GUIDE, &documents)?;
        tree.copy("LICENSE", &documents, "copyright")?;
        Ok(tree)
    }

    /// Replaces the tree by its package, and returns that file.
    fn pack(self) -> Result<PathBuf> {
        let file = self.root.with_extension("deb");
        let mut pack = Command::new("dpkg-deb");
        output_of(pack.args(["--root-owner-group", "--build"]).arg(&self.root).arg(&file))?;
        self.remove()?;
        Ok(file)
    }

    /// Creates a folder, and those above it.
    fn folder(&self, path: &str) -> Result<PathBuf> {
        let mut folder = self.root.clone();
        for part in path.split('/') {
            folder.push(part);
            if !folder.is_dir() {
                std::fs::create_dir(&folder)
                    .with_context(|| format!("creating {}", folder.display()))?;
                set_mode(&folder, 0o755)?;
            }
        }
        Ok(folder)
    }

    /// Writes a file that every user can read.
    fn write(&self, folder: &str, name: &str, content: impl AsRef<[u8]>) -> Result<PathBuf> {
        let file = self.folder(folder)?.join(name);
        std::fs::write(&file, content).with_context(|| format!("writing {}", file.display()))?;
        set_mode(&file, 0o644)?;
        Ok(file)
    }

    /// Like [`PackageTree::write`], with the content of a file in the source tree.
    fn copy(&self, source: &str, folder: &str, name: &str) -> Result<PathBuf> {
        let source = source_root().join(source);
        let content =
            std::fs::read(&source).with_context(|| format!("reading {}", source.display()))?;
        self.write(folder, name, content)
    }

    /// Copies files of the source tree under their own names.
    fn copy_all(&self, sources: &[&str], folder: &str) -> Result<()> {
        for source in sources {
            self.copy(source, folder, source.rsplit('/').next().unwrap_or(source))?;
        }
        Ok(())
    }

    /// Copies the files of a folder in the source tree, without its subfolders.
    fn copy_folder(&self, source: &str, folder: &str) -> Result<()> {
        let files = std::fs::read_dir(source_root().join(source));
        for file in files.with_context(|| format!("listing {source}"))? {
            let file = file?;
            if file.file_type()?.is_file() {
                let name = file.file_name().to_string_lossy().into_owned();
                self.copy(&format!("{source}/{name}"), folder, &name)?;
            }
        }
        Ok(())
    }

    fn remove(&self) -> Result<()> {
        if !self.root.exists() {
            return Ok(());
        }
        std::fs::remove_dir_all(&self.root)
            .with_context(|| format!("removing {}", self.root.display()))
    }
}

fn set_mode(path: &Path, mode: u32) -> Result<()> {
    std::fs::set_permissions(path, Permissions::from_mode(mode))
        .with_context(|| format!("setting the mode of {}", path.display()))
}

/// Runs a command and returns its standard output.
fn output_of(command: &mut Command) -> Result<String> {
    let name = command.get_program().to_string_lossy().into_owned();
    let finished = command.output().with_context(|| format!("running {name}"))?;
    if !finished.status.success() {
        bail!("{name}: {}", String::from_utf8_lossy(&finished.stderr).trim_end());
    }
    Ok(String::from_utf8(finished.stdout)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use expect_test::expect;

    /// Returns mode and path of every file in a package, sorted by path. Root owns all of them.
    /// A README stands for all pages in its folder.
    fn contents(package: &Path) -> String {
        let listed = output_of(Command::new("dpkg-deb").arg("--contents").arg(package)).unwrap();
        let mut files: Vec<(&str, &str)> = listed
            .lines()
            .map(|line| match line.split_whitespace().collect::<Vec<_>>()[..] {
                [mode, "root/root", _size, _date, _time, path] => (path, mode),
                _ => panic!("unexpected line {line:?}"),
            })
            .collect();
        files.retain(|(path, _)| !path.ends_with(".md") || path.ends_with("/README.md"));
        files.sort_unstable();
        files.iter().map(|(path, mode)| format!("{mode} {path}\n")).collect()
    }

    /// Runs `systemd-analyze verify`, which fails on a warning about this unit.
    fn verify(unit: &Path) -> Result<String> {
        let mut verify = Command::new("systemd-analyze");
        output_of(verify.args(["verify", "--man=no", "--recursive-errors=no"]).arg(unit))
    }

    /// Some containers have no systemd, or not what its tools need.
    fn can_verify_in(folder: &Path) -> bool {
        let minimal_unit = folder.join("minimal.service");
        std::fs::write(&minimal_unit, "[Service]\nExecStart=/bin/true\n").unwrap();
        verify(&minimal_unit).is_ok()
    }

    #[test]
    fn the_renewal_of_certificates_has_valid_units_and_the_sandbox_of_the_servers() {
        let service = include_str!("../../../packages/boxoffice-certificates.service");
        let timer = include_str!("../../../packages/boxoffice-certificates.timer");
        let shared = include_str!("../../../packages/10-service.conf");
        let sandbox = shared[shared.find("LimitCORE=0").unwrap()..].lines();
        let settings = sandbox.filter(|line| line.contains('='));
        let missing: Vec<&str> =
            settings.filter(|setting| !service.lines().any(|line| line == *setting)).collect();
        // ssh needs root's home folder, and systemd never removes root's IPC objects.
        assert_eq!(missing, ["ProtectHome=yes", "RemoveIPC=yes"]);

        let folder = tempfile::tempdir().unwrap();
        if can_verify_in(folder.path()) {
            // The programs are not installed here.
            let service = service.replace("=/usr/bin/", "=/bin/true ");
            for (kind, text) in [("service", service.as_str()), ("timer", timer)] {
                let unit = folder.path().join(format!("boxoffice-certificates.{kind}"));
                std::fs::write(&unit, text).unwrap();
                verify(&unit).unwrap();
            }
        }
    }

    #[test]
    fn packages_contain_a_valid_service_and_private_folders() {
        let folder = tempfile::tempdir().unwrap();
        let target = TargetSystem::like_this_machine().unwrap();
        let can_verify = can_verify_in(folder.path());
        for server in &SERVERS {
            let package = server.pack(Path::new("/bin/true"), folder.path(), &target).unwrap();
            let extracted = folder.path().join(server.program);
            output_of(Command::new("dpkg-deb").arg("--extract").arg(&package).arg(&extracted))
                .unwrap();
            let name = server.name();
            let unit = extracted.join(format!("usr/lib/systemd/system/{name}.service"));
            let text = std::fs::read_to_string(&unit).unwrap();
            let program = extracted.join("usr/bin").join(&name);
            let own_program = text.replace(&format!("/usr/bin/{name}"), program.to_str().unwrap());
            assert_ne!(own_program, text, "{name} does not start its program");
            std::fs::write(&unit, own_program).unwrap();
            if can_verify {
                verify(&unit).unwrap();
            }
        }
        expect![[r#"
            drwxr-xr-x ./
            drwxr-xr-x ./etc/
            drwxr-xr-x ./etc/boxoffice-quota-arbiter/
            drwx------ ./etc/boxoffice-quota-arbiter/secrets/
            drwxr-x--- ./etc/boxoffice-quota-arbiter/tls/
            drwxr-xr-x ./usr/
            drwxr-xr-x ./usr/bin/
            -rwxr-xr-x ./usr/bin/boxoffice-quota-arbiter
            drwxr-xr-x ./usr/lib/
            drwxr-xr-x ./usr/lib/systemd/
            drwxr-xr-x ./usr/lib/systemd/system/
            -rw-r--r-- ./usr/lib/systemd/system/boxoffice-quota-arbiter.service
            drwxr-xr-x ./usr/lib/systemd/system/boxoffice-quota-arbiter.service.d/
            -rw-r--r-- ./usr/lib/systemd/system/boxoffice-quota-arbiter.service.d/10-service.conf
            drwxr-xr-x ./usr/lib/sysusers.d/
            -rw-r--r-- ./usr/lib/sysusers.d/boxoffice-quota-arbiter.conf
            drwxr-xr-x ./usr/share/
            drwxr-xr-x ./usr/share/boxoffice-quota-arbiter/
            -rw-r--r-- ./usr/share/boxoffice-quota-arbiter/config.example.toml
            drwxr-xr-x ./usr/share/doc/
            drwxr-xr-x ./usr/share/doc/boxoffice-quota-arbiter/
            -rw-r--r-- ./usr/share/doc/boxoffice-quota-arbiter/README.md
            -rw-r--r-- ./usr/share/doc/boxoffice-quota-arbiter/copyright
        "#]]
        .assert_eq(&contents(&folder.path().join("boxoffice-quota-arbiter.deb")));
    }

    #[test]
    fn the_package_of_the_program_has_completions_and_needs_no_systemd() {
        let folder = tempfile::tempdir().unwrap();
        let target = TargetSystem::like_this_machine().unwrap();
        let package = pack_program(Path::new("/bin/echo"), folder.path(), &target).unwrap();
        let files = contents(&package);
        assert!(files.contains("-rwxr-xr-x ./usr/bin/boxoffice\n"), "{files}");
        assert!(files.contains("./usr/share/bash-completion/completions/boxoffice\n"), "{files}");
        assert!(files.contains("./usr/share/doc/boxoffice/selling/README.md\n"), "{files}");
        for file in ["archive-wal.sh", "count-sales.sql", "export-tickets.sql", "alarms.yaml"] {
            assert!(files.contains(&format!("./usr/share/boxoffice/{file}\n")), "{files}");
        }
        let fields = output_of(Command::new("dpkg-deb").arg("--field").arg(&package)).unwrap();
        assert!(fields.contains("Recommends: haproxy, fonts-noto-core"), "{fields}");
        assert!(!fields.contains("systemd"), "{fields}");
    }

    #[test]
    fn example_configurations_name_only_folders_of_their_own_package() {
        for server in &SERVERS {
            let example = format!("packages/{}.example.toml", server.program);
            let text = std::fs::read_to_string(source_root().join(example)).unwrap();
            for above in ["/run/credentials/", "/var/lib/", "/usr/share/", "/etc/"] {
                for (at, _) in text.match_indices(above) {
                    let path = &text[at..];
                    assert!(path.starts_with(&format!("{above}{}", server.name())), "{path}");
                }
            }
            assert!(text.contains(&format!("/run/credentials/{}.service/secret_", server.name())));
        }
    }
}
