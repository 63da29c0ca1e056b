//! Finds the programs of PostgreSQL and Redis.

use super::MachineError;
use std::path::PathBuf;

/// Oldest supported version.
const VERSION_MIN: u32 = 15;
/// Programs that can hold the queue, the preferred one first. Their packages have the same names.
const REDIS_PROGRAMS: [&str; 2] = ["redis-server", "valkey-server"];

/// Finds the newest supported PostgreSQL: first in Debian's folders, then in `PATH`.
pub fn postgres_program(name: &str) -> Result<PathBuf, MachineError> {
    let missing = MachineError::Missing {
        program: "PostgreSQL 15 or later",
        install: "apt-get install postgresql",
    };
    let debian = std::fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
    let newest = debian
        .filter_map(|entry| {
            Some((
                entry.file_name().to_str()?.parse::<u32>().ok()?,
                entry.path().join("bin").join(name),
            ))
        })
        .filter(|(version, path)| *version >= VERSION_MIN && path.exists())
        .max();
    if let Some((_, path)) = newest {
        return Ok(path);
    }
    common::programs::find_program(name, &[]).ok_or(missing)
}

/// Finds `redis-server`, or else `valkey-server`.
pub fn redis_program() -> Result<PathBuf, MachineError> {
    let found =
        REDIS_PROGRAMS.into_iter().find_map(|name| common::programs::find_program(name, &[]));
    found.ok_or(MachineError::Missing {
        program: "Redis 7 or later",
        install: "apt-get install redis-server",
    })
}
