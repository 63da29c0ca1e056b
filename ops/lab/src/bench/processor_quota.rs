//! Limits a process to a part of one processor, so that one machine can stand in for several.
//!
//! Each quota is a new cgroup of Linux, version 1 or 2. The settings of existing cgroups are never
//! changed, and their limits on processor time and memory keep applying.

use anyhow::{Context as _, Result, ensure};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};

/// Usual mount point of cgroups.
const MOUNT: &str = "/sys/fs/cgroup";
/// Start of the names of our cgroups. The id of the creating process and a number follow.
const NAME_PREFIX: &str = "boxoffice-bench-";
/// A quota is renewed at this interval, as it is by default in Docker and Kubernetes.
const PERIOD_US: u32 = 100_000;
/// Error text where no quota can be created.
const NOT_ALLOWED: &str = "cannot create a cgroup with a processor quota: run as root where \
    /sys/fs/cgroup is writable, with systemd under `systemd-run --scope -p CPUWeight=100`";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CgroupVersion {
    V1,
    V2,
}

/// The place of this process in the hierarchy that controls processor time.
#[derive(Debug, PartialEq, Eq)]
struct CgroupPlace {
    version: CgroupVersion,
    /// The cgroup of this process.
    own: PathBuf,
    /// The cgroup below which new ones are created.
    parent: PathBuf,
}

impl CgroupPlace {
    /// `memberships` is the text of `/proc/self/cgroup`; see cgroups(7).
    fn find(mount: &Path, memberships: &str) -> Result<Self> {
        let path_of = |controller: &str| {
            memberships.lines().find_map(|line| {
                let (controllers, path) = line.split_once(':')?.1.split_once(":/")?;
                controllers.split(',').any(|name| name == controller).then_some(path)
            })
        };
        if let Some(path) = path_of("cpu") {
            let own = mount.join("cpu").join(path);
            return Ok(Self { version: CgroupVersion::V1, parent: own.clone(), own });
        }

        // In version 2, a cgroup with processes normally has no controllers for its children,
        // unless it is the root. New cgroups are then its siblings.
        let own = mount.join(path_of("").context("this process is in no cgroup")?);
        let parent = own.ancestors().take(2).find(|cgroup| {
            read(cgroup, "cgroup.subtree_control").split_whitespace().any(|name| name == "cpu")
        });
        let parent = parent.context("the controller `cpu` is not enabled")?.to_owned();
        for limit in ["cpu.max", "memory.max", "memory.high"] {
            let is_set = read(&own, limit).starts_with(|first: char| first.is_ascii_digit());
            ensure!(parent == own || !is_set, "{limit} of {} would not apply", own.display());
        }
        Ok(Self { version: CgroupVersion::V2, own, parent })
    }

    /// Removes the cgroups of interrupted benches. Linux refuses this for one with processes.
    fn remove_abandoned(&self) {
        let Ok(entries) = std::fs::read_dir(&self.parent) else { return };
        for entry in entries.flatten() {
            if let Some(name) = entry.file_name().to_str()
                && let Some(rest) = name.strip_prefix(NAME_PREFIX)
                && let Some((creator, _)) = rest.split_once('-')
                && !Path::new("/proc").join(creator).exists()
            {
                let _ = std::fs::remove_dir(entry.path());
            }
        }
    }
}

/// A limit on processor time. Dropping it releases its processes and removes its cgroup.
#[derive(Debug)]
pub struct ProcessorQuota {
    cgroup: PathBuf,
    /// The cgroup to which the processes return.
    origin: PathBuf,
}

impl ProcessorQuota {
    /// Creates a quota of `percent` of one processor.
    pub fn create(percent: u32) -> Result<Self> {
        let memberships = std::fs::read_to_string("/proc/self/cgroup").context(NOT_ALLOWED)?;
        let place = CgroupPlace::find(Path::new(MOUNT), &memberships);
        place.and_then(|place| Self::create_at(place, percent)).context(NOT_ALLOWED)
    }

    fn create_at(place: CgroupPlace, percent: u32) -> Result<Self> {
        static NEXT: AtomicU32 = AtomicU32::new(0);
        place.remove_abandoned();
        let number = NEXT.fetch_add(1, Ordering::Relaxed);
        let cgroup = place.parent.join(format!("{NAME_PREFIX}{}-{number}", std::process::id()));
        std::fs::create_dir(&cgroup).with_context(|| format!("creating {}", cgroup.display()))?;
        let quota = Self { cgroup, origin: place.own };

        let quota_us = PERIOD_US / 100 * percent;
        match place.version {
            CgroupVersion::V1 => {
                write(&quota.cgroup, "cpu.cfs_period_us", &PERIOD_US.to_string())?;
                write(&quota.cgroup, "cpu.cfs_quota_us", &quota_us.to_string())?;
            }
            CgroupVersion::V2 => {
                write(&quota.cgroup, "cpu.max", &format!("{quota_us} {PERIOD_US}"))?;
            }
        }
        Ok(quota)
    }

    /// Limits a child of this process, with all its threads and its future children.
    pub fn apply_to(&self, process: u32) -> Result<()> {
        write(&self.cgroup, "cgroup.procs", &process.to_string())
    }
}

impl Drop for ProcessorQuota {
    fn drop(&mut self) {
        for process in read(&self.cgroup, "cgroup.procs").lines() {
            // The process may have ended since the listing.
            let _ = write(&self.origin, "cgroup.procs", process);
        }
        // After a failure, the next bench removes the cgroup.
        let _ = std::fs::remove_dir(&self.cgroup);
    }
}

/// Returns an empty text for a missing file, such as that of a controller that is not enabled.
fn read(cgroup: &Path, file: &str) -> String {
    std::fs::read_to_string(cgroup.join(file)).unwrap_or_default()
}

fn write(cgroup: &Path, file: &str, value: &str) -> Result<()> {
    let file = cgroup.join(file);
    std::fs::write(&file, value).with_context(|| format!("writing {value} to {}", file.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_1_limits_below_the_own_cgroup_and_removes_only_abandoned_ones() {
        let mount = tempfile::tempdir().unwrap();
        let own = mount.path().join("cpu/shell");
        let running = format!("{NAME_PREFIX}{}-999", std::process::id());
        let others = ["boxoffice-bench-0-1", "other-0-1", &running].map(|name| own.join(name));
        for other in &others {
            std::fs::create_dir_all(other).unwrap();
        }

        let place = CgroupPlace::find(mount.path(), "3:cpuset:/\n2:cpu,cpuacct:/shell\n0::/\n");
        let quota = ProcessorQuota::create_at(place.unwrap(), 15).unwrap();
        assert_eq!(quota.cgroup.parent().unwrap(), own);
        assert_eq!(read(&quota.cgroup, "cpu.cfs_quota_us"), "15000");
        assert_eq!(others.map(|other| other.exists()), [false, true, true]);

        quota.apply_to(71).unwrap();
        drop(quota);
        assert_eq!(read(&own, "cgroup.procs"), "71");
    }

    #[test]
    fn version_2_limits_beside_the_own_cgroup_unless_that_has_a_limit() {
        let mount = tempfile::tempdir().unwrap();
        let (slice, own) = (mount.path().join("slice"), mount.path().join("slice/shell"));
        std::fs::create_dir_all(&own).unwrap();
        let find = || CgroupPlace::find(mount.path(), "0::/slice/shell\n");
        write(&slice, "cgroup.subtree_control", "cpuset memory\n").unwrap();
        assert!(find().unwrap_err().to_string().contains("not enabled"));

        write(&slice, "cgroup.subtree_control", "cpu memory\n").unwrap();
        write(&own, "cpu.max", "max 100000\n").unwrap();
        let quota = ProcessorQuota::create_at(find().unwrap(), 15).unwrap();
        assert_eq!(quota.cgroup.parent().unwrap(), slice);
        assert_eq!(read(&quota.cgroup, "cpu.max"), "15000 100000");

        write(&own, "memory.max", "1073741824\n").unwrap();
        assert!(find().unwrap_err().to_string().starts_with("memory.max of"));
    }
}
