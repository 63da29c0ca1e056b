//! Runs the programs `docker` and Docker Compose. Queries and removals have time limits, because
//! Docker's service can hang.

use crate::full_cluster::configuration;
use anyhow::{Context as _, Result, bail};
use cluster::CommandFailure;
use cluster::home::{ClusterHome, source_root};
use cluster::output::{self, ProgressStep};
use std::ffi::OsStr;
use std::io::Read;
use std::process::{Command, Stdio};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// Time limit for a simple question to Docker's service.
pub(crate) const ANSWER_WITHIN: Duration = Duration::from_secs(30);
/// Time limit for one step of a removal. Longer than every `stop_grace_period` in the Compose file.
const REMOVE_WITHIN: Duration = Duration::from_mins(2);

/// Fails if Docker is missing or hangs. A hanging service may still answer `docker version`.
pub fn check_service() -> Result<()> {
    run_within(&mut docker(["info"]), ANSWER_WITHIN).map(drop).map_err(|error| {
        let why = format!(
            "Docker does not answer: install it (Debian packages docker.io and docker-compose), \
             start or restart its service, and check with `docker info` that you may use it\n\
             {error:#}"
        );
        CommandFailure::Unreachable(why).into()
    })
}

/// Removes the containers and networks of a Compose project, and its volumes unless `keep_data`.
///
/// Compose would end the containers in parallel. Docker 20.10, which Debian 12 has, can deadlock
/// when two containers leave a network at the same time (github.com/moby/moby/issues/46661), and
/// then answers nothing until it is restarted. So they end one after the other, the newest first:
/// Compose creates a container after those that it depends on.
pub(crate) fn remove_cluster(home: &ClusterHome, project: &str, keep_data: bool) -> Result<()> {
    let containers = run_within(&mut list_containers(project, "{{.Names}}"), ANSWER_WITHIN)?;
    for container in containers.lines() {
        let run = |arguments: &[&str]| {
            run_within(docker(arguments).arg(container), REMOVE_WITHIN)
                .with_context(|| format!("removing {container}"))
        };
        if keep_data {
            run(&["stop"])?;
        }
        run(&["rm", "--force", "--volumes"])?;
    }
    let mut down = compose(home, project);
    down.arg("down").args((!keep_data).then_some("--volumes"));
    run_within(&mut down, REMOVE_WITHIN).map(drop)
}

/// Returns a command that lists all containers of a Compose project, also those that do not run.
/// `format` is a template of Docker.
pub(crate) fn list_containers(project: &str, format: &str) -> Command {
    let filter = format!("label=com.docker.compose.project={project}");
    docker(["ps", "--all", "--filter", &filter, "--format", format])
}

/// Returns a command of Docker Compose, which is a plugin of Docker or the older program
/// `docker-compose`.
pub(crate) fn compose(home: &ClusterHome, project: &str) -> Command {
    let plugin = docker(["compose", "version"]).output();
    let mut command = match plugin.is_ok_and(|plugin| plugin.status.success()) {
        true => docker(["compose"]),
        false => Command::new("docker-compose"),
    };
    command
        .args(["--project-name", project, "--file"])
        .arg(source_root().join("docker/compose.yaml"))
        .env("BOXOFFICE_CONTAINERS", configuration::server_folders(home))
        .env("BOXOFFICE_GID", configuration::group().to_string());
    command
}

pub(crate) fn docker(arguments: impl IntoIterator<Item = impl AsRef<OsStr>>) -> Command {
    let mut command = Command::new("docker");
    command.args(arguments);
    command
}

/// Runs a command and returns its output, or kills it after `limit`. Docker's own commands wait for
/// ever when its service hangs.
pub(crate) fn run_within(command: &mut Command, limit: Duration) -> Result<String> {
    let name = command.get_program().to_string_lossy().into_owned();
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().with_context(|| format!("running {name}"))?;
    let text = read_in_background(child.stdout.take());
    let errors = read_in_background(child.stderr.take());
    let begun = Instant::now();
    while begun.elapsed() < limit {
        match child.try_wait()? {
            Some(status) if status.success() => return Ok(text.join().unwrap_or_default()),
            Some(_) => bail!("{name} failed: {}", errors.join().unwrap_or_default().trim()),
            None => std::thread::sleep(Duration::from_millis(50)),
        }
    }
    child.kill()?;
    child.wait()?;
    bail!("{name} did not end within {} s", limit.as_secs())
}

/// Reads a pipe while its command runs, because a full pipe would stop the command.
fn read_in_background(pipe: Option<impl Read + Send + 'static>) -> JoinHandle<String> {
    std::thread::spawn(|| {
        pipe.and_then(|pipe| std::io::read_to_string(pipe).ok()).unwrap_or_default()
    })
}

/// Runs a command whose output the user sees.
pub(crate) fn run_visibly(command: &mut Command) -> Result<()> {
    let name = command.get_program().to_string_lossy().into_owned();
    let status = command.status().with_context(|| format!("running {name}"))?;
    if !status.success() {
        bail!("{name} failed ({status}); see above");
    }
    Ok(())
}

/// Runs a command whose output the user sees only if it fails.
pub(crate) fn run_step(what: &str, command: &mut Command) -> Result<()> {
    let step = ProgressStep::begin(what);
    let finished = command.output().with_context(|| format!("building the {what}"))?;
    if finished.status.success() {
        step.done("");
        return Ok(());
    }
    step.failed();
    output::note(String::from_utf8_lossy(&[finished.stdout, finished.stderr].concat()).trim_end());
    bail!("building the {what} failed ({}); see above", finished.status)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_that_fails_or_hangs_is_reported() {
        let run = |script: &str, limit_s| {
            let limit = Duration::from_secs(limit_s);
            run_within(Command::new("sh").args(["-c", script]), limit).map_err(|it| it.to_string())
        };
        assert_eq!(run("head -c 200000 /dev/zero >&2; echo done", 60), Ok("done\n".to_owned()));
        assert_eq!(run("echo refused >&2; exit 1", 60), Err("sh failed: refused".to_owned()));
        assert_eq!(run("exec sleep 600", 1), Err("sh did not end within 1 s".to_owned()));
    }
}
