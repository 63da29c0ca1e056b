//! Collects the pages of a large registration.
//!
//! Pages change neither counters nor epochs. The rows of all pages are judged together when the
//! last one arrives, so the effect is that of a single message that was delayed until then.

use std::collections::BTreeMap;

use common_api::SeatSet;
use serde::{Deserialize, Serialize};

use super::{
    Issuer,
    apply::CommandResult,
    command::{CommandIgnored, CommandOutcome},
};
use crate::{
    counters::SliceCounters,
    ids::PoolId,
    message::{DatabaseRegistration, PagePosition},
};

/// The first pages of a registration. Has at most one row per pool of the issuer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct StagedRegistration {
    /// The registration without rows.
    header: DatabaseRegistration,
    upload: u64,
    next_page: u32,
    rows: BTreeMap<PoolId, SliceCounters>,
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    owned: BTreeMap<PoolId, SeatSet>,
}

impl Issuer {
    pub(super) fn register_page(
        &mut self,
        page: &DatabaseRegistration,
        PagePosition { upload, number, is_last }: PagePosition,
    ) -> CommandResult {
        if page.incarnation != self.incarnation {
            return Ok(CommandIgnored::OtherIncarnation.into());
        }
        let own = page.database.clone();
        let (mut rows, mut owned) = own.map(|own| (own.rows, own.owned)).unwrap_or_default();
        owned.retain(|pool, _| self.pools.contains_key(pool));
        rows.retain(|pool, _| !self.is_removed(&pool.concert));
        // An unknown pool is refused before any counter is compared, whatever rows would follow.
        let is_decided = is_last || rows.keys().any(|pool| !self.pools.contains_key(pool));
        let header = page.with_rows(BTreeMap::new(), BTreeMap::new());
        let is_same =
            |staged: &StagedRegistration| staged.upload == upload && staged.header == header;
        if number == 0 && !self.staged.get(&page.region).is_some_and(is_same) {
            let (header, rows, owned) = (header.clone(), BTreeMap::new(), BTreeMap::new());
            self.staged.insert(
                page.region,
                StagedRegistration { header, upload, next_page: 0, rows, owned },
            );
        }
        let staged = self.staged.get_mut(&page.region);
        let Some(staged) = staged.filter(|staged| is_same(staged) && number <= staged.next_page)
        else {
            return Ok(CommandIgnored::PageMissing.into());
        };
        staged.next_page = staged.next_page.max(number.saturating_add(1));
        staged.rows.extend(rows);
        staged.owned.extend(owned);
        if !is_decided {
            return Ok(CommandOutcome::Done);
        }
        let whole =
            page.with_rows(std::mem::take(&mut staged.rows), std::mem::take(&mut staged.owned));
        self.staged.remove(&page.region);
        self.register(&whole)
    }
}
