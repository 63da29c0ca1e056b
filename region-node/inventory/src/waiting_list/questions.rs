//! The question for the lists of other regions, `POST /v1/waiting-lists`, and its answer. Neither
//! has a name or an address.

use super::{due_tiers, own_list};
use crate::allocator::sale_products::pass_pools;
use crate::fencing::services::{RegionServices, RegionServicesError};
use crate::limits::LISTS_PER_QUESTION_MAX;
use crate::peers::peer_tls::PeerClient;
use common::http::Refusal;
use futures::future::join_all;
use region_api::wire::Products;
use region_api::{ConcertName, TierNo};
use sale::limits::PEER_ANSWER_TIMEOUT;
use sale::waiting_list::{ListSurvey, RegionList};
use serde::{Deserialize, Serialize};
use store::concerts::{self, ConcertRow};

/// The question about one concert. A message has several.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ListQuestion {
    pub(super) concert: ConcertName,
    /// The tiers that the asking region keeps for the list. A new entry raises no stock, so only
    /// this makes them due in the other regions.
    pub(super) kept_tiers: Vec<TierNo>,
}

/// Returns this region's list for each question. That of an unknown concert is empty.
pub async fn answer(
    services: &RegionServices,
    questions: &[ListQuestion],
) -> Result<Vec<RegionList>, Refusal> {
    if questions.len() > LISTS_PER_QUESTION_MAX {
        let detail = format!("may name at most {LISTS_PER_QUESTION_MAX} concerts");
        return Err(Refusal::invalid("body", detail));
    }
    // The others would keep tickets for entries that this region cannot call.
    if !services.may_allocate() {
        return Err(Refusal::overloaded("this region may not hold tickets at the moment"));
    }

    let mut lists = Vec::with_capacity(questions.len());
    for question in questions {
        let Some(concert) = concerts::load(&services.db, &question.concert).await? else {
            lists.push(RegionList::default());
            continue;
        };
        due_tiers::adopt(&services.db, concert.concert_id, &question.kept_tiers).await?;
        let products = Products::new(&concert.definition);
        lists.push(own_list::load(services, &concert, &products).await?.list);
    }
    Ok(lists)
}

/// Reads the lists of one concert here and in those of `peers` that answer.
pub async fn survey(
    services: &RegionServices,
    peers: &[PeerClient],
    concert: &ConcertRow,
) -> Result<ListSurvey, RegionServicesError> {
    let question = [ListQuestion { concert: concert.concert.clone(), kept_tiers: Vec::new() }];
    let answers = ask_all(peers, &question).await;
    let others: Vec<RegionList> = answers.into_iter().flatten().flatten().collect();
    let products = Products::new(&concert.definition);
    let own = own_list::load(services, concert, &products).await?.list;
    Ok(ListSurvey {
        own,
        lacks_region: others.len() < peers.len(),
        others,
        passes: pass_pools(&products),
    })
}

/// Returns for each region its list for each question, or `None` if it does not answer.
pub(super) async fn ask_all(
    peers: &[PeerClient],
    questions: &[ListQuestion],
) -> Vec<Option<Vec<RegionList>>> {
    let asked: Vec<_> = peers.iter().map(|peer| ask(peer, questions)).collect();
    join_all(asked).await
}

async fn ask(peer: &PeerClient, questions: &[ListQuestion]) -> Option<Vec<RegionList>> {
    let mut url = peer.address.clone();
    url.set_path("/v1/waiting-lists");
    let sent = peer.http().post(url).timeout(PEER_ANSWER_TIMEOUT).json(questions).send();
    let answer = async { sent.await?.error_for_status()?.json::<Vec<RegionList>>().await };
    match answer.await {
        Ok(lists) => (lists.len() == questions.len()).then_some(lists),
        Err(error) => {
            tracing::debug!(region = %peer.region, %error, "waiting_list.question_failed");
            None
        }
    }
}
