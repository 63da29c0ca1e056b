//! The replication state of a region's Redis, as nodes and operators' commands read it.

/// Key that counts the promotions in a server's history.
pub const PROMOTIONS_KEY: &str = "bq:promotions";
/// Key that exists while an operator lets the region confirm joins without a replica.
pub const REPLICA_RELEASED_KEY: &str = "bq:replica-released";

/// A replica reports once a second. After this time without a report it counts as missing.
const LAG_MAX_S: u64 = 5;

/// The answer to `INFO replication`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReplicationInfo {
    /// Whether the server accepts writes.
    pub is_primary: bool,
    /// Replicas that have all data and report regularly.
    pub working_replicas: usize,
}

impl ReplicationInfo {
    /// Parses the answer. `None` if it names no role.
    pub fn parse(info: &str) -> Option<Self> {
        let role = info.lines().find_map(|line| line.strip_prefix("role:"))?;
        let lag_s = |line: &str| {
            line.split(',').find_map(|field| field.strip_prefix("lag=")?.parse::<u64>().ok())
        };
        let working = info.lines().filter(|line| {
            line.contains("state=online") && lag_s(line).is_some_and(|lag_s| lag_s <= LAG_MAX_S)
        });
        Some(Self { is_primary: role == "master", working_replicas: working.count() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replicas_that_are_loading_or_silent_do_not_count() {
        let info = "role:master\r\nconnected_slaves:3\r\n\
            slave0:ip=10.0.0.1,port=6379,state=online,offset=9,lag=1\r\n\
            slave1:ip=10.0.0.2,port=6379,state=wait_bgsave,offset=0,lag=0\r\n\
            slave2:ip=10.0.0.3,port=6379,state=online,offset=2,lag=40\r\n";
        let expected = ReplicationInfo { is_primary: true, working_replicas: 1 };
        assert_eq!(ReplicationInfo::parse(info), Some(expected));
        assert!(!ReplicationInfo::parse("role:slave\r\n").unwrap().is_primary);
        assert_eq!(ReplicationInfo::parse(""), None);
    }
}
