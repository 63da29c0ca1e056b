//! Sabotage shows that a drill can fail.
//!
//! Each kind causes the damage that a certain defect would leave after a fault. It changes the
//! servers' data from outside, so that the programs contain no switches that make them unsafe.

use super::books::superuser_of;
use super::drill_run::{SCARCE, STEADY};
use crate::failover::ServerPair;
use crate::failover::redis_server::RedisServer;
use anyhow::{Result, ensure};
use harness::cluster::RegionAccess;

/// Damage to one region.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sabotage {
    /// Redis loses confirmed entries.
    LostQueue,
    /// The cursors pass entries that were not decided.
    SkippedEntries,
    /// The tickets of a confirmed sale disappear.
    LostSale,
    /// The region has more tickets than it was granted.
    DoubleGrant,
}

impl Sabotage {
    /// The damage, and the defect that would cause it.
    pub fn description(self) -> &'static str {
        match self {
            Self::LostQueue => "the queue is erased, as if joins were answered before the write",
            Self::SkippedEntries => {
                "requests are skipped, as if the cursor moved outside the transaction"
            }
            Self::LostSale => "the tickets of a sale are erased, as with synchronous_commit=off",
            Self::DoubleGrant => "a grant counts twice, as if it were applied as a difference",
        }
    }

    /// Causes the damage. Buyers must be waiting for the scarce concert.
    pub(super) async fn apply(self, region: &RegionAccess) -> Result<()> {
        let [scarce, steady] = [SCARCE, STEADY].map(|name| {
            format!("concert_id = (SELECT concert_id FROM concert WHERE concert = '{name}')")
        });
        let statement = match self {
            Self::LostQueue => {
                return ServerPair::<RedisServer>::read(region)
                    .await?
                    .primary()?
                    .call("FLUSHALL")
                    .await;
            }
            // In a concert that sells out, skipped entries would end as rejected, like others.
            Self::SkippedEntries => format!(
                "UPDATE queue_generation SET cursor_seq = cursor_seq + 1, \
                 tail_seq = greatest(tail_seq, cursor_seq + 1) WHERE {steady}"
            ),
            Self::LostSale => "DELETE FROM ticket WHERE (concert_id, entry) = \
                 (SELECT concert_id, entry FROM ticket ORDER BY issued_at LIMIT 1)"
                .to_owned(),
            Self::DoubleGrant => format!("UPDATE quota SET granted = 2 * granted WHERE {scarce}"),
        };
        let changed = superuser_of(region).await?.execute(&statement, &[]).await?;
        ensure!(changed > 0, "the sabotage found nothing to damage");
        Ok(())
    }
}
