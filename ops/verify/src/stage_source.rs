//! Asks the arbiters or a region for the stages of concerts in their settlement.

use anyhow::Result;
use cluster::arbiter_client::ArbiterClient;
use cluster::client::AdminAccess;
use region_api::ConcertName;
use region_api::limits::SETTLEMENT_CONCERTS_MAX;
use region_api::wire::settlement::{SettlementAnswer, SettlementQuestion, SettlementStatus};
use serde::Serialize;

/// A server that knows the stages of concerts.
#[derive(Clone, Copy)]
pub enum StageSource<'a> {
    Arbiters(&'a ArbiterClient),
    Region(&'a reqwest::Client, &'a AdminAccess),
}

impl StageSource<'_> {
    /// Sends a request about settlements.
    pub async fn post(self, path: &str, body: &impl Serialize) -> Result<SettlementAnswer> {
        match self {
            Self::Arbiters(arbiters) => arbiters.post(path, body).await,
            Self::Region(http, access) => {
                let request = http.post(format!("{}{path}", access.url)).bearer_auth(&access.token);
                access.fetch_json(request.json(body)).await
            }
        }
    }

    /// The status of those concerts that the server knows.
    pub async fn status(self, names: &[ConcertName]) -> Result<Vec<SettlementStatus>> {
        Ok(self.ask(names).await?.concerts)
    }

    /// Like [`Self::status`], with the write-offs that the server knew before it.
    pub async fn ask(self, names: &[ConcertName]) -> Result<SettlementAnswer> {
        let (mut concerts, mut write_offs) = (Vec::new(), None);
        for names in names.chunks(SETTLEMENT_CONCERTS_MAX) {
            let question = SettlementQuestion { concerts: names.to_vec() };
            let answer = self.post("/v1/settlement/status", &question).await?;
            concerts.extend(answer.concerts);
            write_offs.get_or_insert(answer.write_offs);
        }
        Ok(SettlementAnswer { concerts, write_offs: write_offs.unwrap_or_default() })
    }

    /// The server's name in messages.
    pub fn name(self) -> String {
        match self {
            Self::Arbiters(_) => "the arbiters".to_owned(),
            Self::Region(_, access) => access.region.to_string(),
        }
    }
}
