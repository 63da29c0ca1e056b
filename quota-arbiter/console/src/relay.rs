//! Calls the operators' API of the regions as the person who is logged in. Each node decides by its
//! own configuration and its own copy of the team what this person may do, and records the name.

use std::{collections::BTreeMap, fmt, sync::Arc, time::Duration};

use arbiter_api::calls::RelayedCall;
use arbiter_common::{
    backend::{CallAnswer, CallFailure},
    body::too_large,
    view::{NodeView, ReadConsistency, living_regions},
};
use axum::{
    extract::FromRequestParts,
    response::{IntoResponse as _, Response},
};
use bytes::Bytes;
use common::http::Refusal;
use futures::future::join_all;
use http::{Method, request::Parts};
use quota_protocol::RegionId;
use region_api::{Code, Problem, RegionName, operator_token::region_token};
use serde::{Serialize, de::DeserializeOwned};

use crate::{
    context::ConsoleContext,
    limits::{CALL_JSON_MAX_BYTES, CALL_TIMEOUT, LIST_CALL_TIMEOUT, SLOW_CALL_TIMEOUT},
    sessions::{ConsoleSession, SessionProof},
};

/// A request to a route of a node. The path includes the query.
#[derive(Clone)]
pub(crate) struct RegionCall {
    method: Method,
    path: String,
    /// `None` for an upload.
    json: Option<String>,
    upload: Bytes,
    patience: Option<Duration>,
}

impl RegionCall {
    fn new(method: Method, path: String, json: Option<String>) -> Self {
        Self { method, path, json, upload: Bytes::new(), patience: None }
    }

    pub(crate) fn get(path: impl Into<String>) -> Self {
        Self::new(Method::GET, path.into(), Some(String::new()))
    }

    pub(crate) fn post(path: impl Into<String>, body: &impl Serialize) -> Self {
        let json = serde_json::to_string(body).expect("the bodies of the API are JSON");
        Self::new(Method::POST, path.into(), Some(json))
    }

    pub(crate) fn put(path: impl Into<String>, body: &impl Serialize) -> Self {
        Self { method: Method::PUT, ..Self::post(path, body) }
    }

    /// A `POST` whose body is a file.
    pub(crate) fn upload(path: impl Into<String>, file: Bytes) -> Self {
        Self { upload: file, ..Self::new(Method::POST, path.into(), None) }.slow()
    }

    /// Gives each of several regions as much time as a command has.
    pub(crate) fn patient(self) -> Self {
        Self { patience: Some(CALL_TIMEOUT), ..self }
    }

    /// Gives the node time to read or make a file.
    pub(crate) fn slow(self) -> Self {
        Self { patience: Some(SLOW_CALL_TIMEOUT), ..self }
    }
}

/// Makes any text one segment of a path, or one value of a query.
pub(crate) fn encode(text: &str) -> String {
    url::form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>().replace('+', "%20")
}

/// The regions, for the person of a session. Others are sent to the login page.
#[derive(Clone)]
pub(crate) struct Relay {
    context: Arc<ConsoleContext>,
    proof: SessionProof,
    known: KnownRegions,
}

#[derive(Clone)]
struct KnownRegions {
    living: Vec<RegionName>,
    written_off: Vec<RegionName>,
    heirs: BTreeMap<RegionName, RegionName>,
}

impl KnownRegions {
    fn of(view: &NodeView<'_>) -> Self {
        let name = |region: &RegionId| RegionName::new(region.as_str()).ok();
        let write_offs = view.state().write_offs();
        let lost = write_offs.iter().filter(|(_, it)| !it.has_restarted);
        let heirs = write_offs.iter();
        Self {
            living: living_regions(view).iter().filter_map(name).collect(),
            written_off: lost.filter_map(|(region, _)| name(region)).collect(),
            heirs: heirs.filter_map(|(region, it)| name(region).zip(name(&it.heir?))).collect(),
        }
    }
}

impl FromRequestParts<Arc<ConsoleContext>> for Relay {
    type Rejection = Response;

    async fn from_request_parts(
        parts: &mut Parts,
        context: &Arc<ConsoleContext>,
    ) -> Result<Self, Response> {
        let session = ConsoleSession::from_request_parts(parts, context).await;
        let proof = session.map_err(|to| to.into_response())?.proof;
        let known = context.arbiter.read(ReadConsistency::Leader, KnownRegions::of).await;
        let known = known.map_err(|error| Refusal::from(error).into_response())?;
        Ok(Self { context: context.clone(), proof, known })
    }
}

impl Relay {
    /// The [living regions](living_regions), by name.
    pub(crate) fn regions(&self) -> &[RegionName] {
        &self.known.living
    }

    /// The regions that were written off and have not started again.
    pub(crate) fn written_off(&self) -> &[RegionName] {
        &self.known.written_off
    }

    /// The region with the tickets that another one sold before its write-off.
    pub(crate) fn heir_of(&self, region: &RegionName) -> Option<&RegionName> {
        self.known.heirs.get(region)
    }

    /// Asks one region for JSON.
    pub(crate) async fn ask<T: DeserializeOwned>(
        &self,
        region: &RegionName,
        call: &RegionCall,
    ) -> Result<T, Refusal> {
        parse(&self.ask_bytes(region, call).await?)
    }

    /// Asks one region for a file.
    pub(crate) async fn ask_bytes(
        &self,
        region: &RegionName,
        call: &RegionCall,
    ) -> Result<Bytes, Refusal> {
        self.send(region, call, CALL_TIMEOUT).await
    }

    /// Like [`Self::ask_any_bytes`], for JSON.
    pub(crate) async fn ask_any<T: DeserializeOwned>(
        &self,
        call: &RegionCall,
    ) -> Result<T, Refusal> {
        parse(&self.ask_any_bytes(call).await?)
    }

    /// Asks one region after the other, silent ones last. The call must be safe to repeat. The
    /// result is `404` only if all regions say so.
    pub(crate) async fn ask_any_bytes(&self, call: &RegionCall) -> Result<Bytes, Refusal> {
        let reporting: Vec<RegionId> = self.context.arbiter.vitals().into_keys().collect();
        let mut regions = self.regions().to_vec();
        regions.sort_by_key(|region| reporting.iter().all(|it| it.as_str() != region.as_str()));

        let mut failure = None;
        for region in regions {
            match self.ask_bytes(&region, call).await {
                Err(it) if it.code() == Code::NotFound => failure = failure.or(Some(it)),
                // During restarts, only some regions know a new token or route.
                Err(it) if matches!(it.code().status(), 403 | 503) => failure = Some(it),
                answer => return answer,
            }
        }
        Err(failure.unwrap_or_else(|| Refusal::new(Code::Unavailable, "no region has started")))
    }

    /// Asks all regions at once. A region that refuses counts as missing.
    pub(crate) async fn ask_all<T: DeserializeOwned>(&self, call: &RegionCall) -> RegionAnswers<T> {
        let asked =
            join_all(self.regions().iter().map(|it| self.send(it, call, LIST_CALL_TIMEOUT)));
        let bodies = asked.await;
        let (mut answers, mut missing) = (Vec::new(), Vec::new());
        for (region, body) in self.regions().iter().cloned().zip(bodies) {
            match body.and_then(|body| parse(&body)) {
                Ok(answer) => answers.push((region, answer)),
                Err(refusal) => missing.push(MissingRegion { region, refusal }),
            }
        }
        RegionAnswers { answers, missing }
    }

    async fn send(
        &self,
        region: &RegionName,
        call: &RegionCall,
        usual_patience: Duration,
    ) -> Result<Bytes, Refusal> {
        // A node of a region that was written off may still run, but its books do not count.
        if !self.regions().contains(region) {
            return Err(Refusal::not_found("region in service"));
        }
        if call.path.len() + call.json.as_ref().map_or(0, String::len) > CALL_JSON_MAX_BYTES {
            return Err(too_large(CALL_JSON_MAX_BYTES));
        }

        let (token, member) = match &self.proof {
            SessionProof::Token(token) => (region_token(region, token), None),
            SessionProof::Member(member) => (String::new(), Some(member.clone())),
        };
        let relayed = RelayedCall {
            // Random, so that an answer to another leader's call fits none here.
            id: uuid::Uuid::new_v4().as_u64_pair().1,
            method: call.method.to_string(),
            path: call.path.clone(),
            token,
            member,
            json: call.json.clone(),
        };
        let patience = call.patience.unwrap_or(usual_patience);
        let sent = self.context.arbiter.call_region(region, relayed, call.upload.clone(), patience);
        read_outcome(region, sent.await)
    }
}

fn read_outcome(
    region: &RegionName,
    outcome: Result<CallAnswer, CallFailure>,
) -> Result<Bytes, Refusal> {
    let unavailable = |why: &str| Refusal::new(Code::Unavailable, format!("{region} {why}"));
    Err(match outcome {
        Ok(CallAnswer { status: 200..=299, body }) => return Ok(body),
        Ok(CallAnswer { status: 401, .. }) => {
            let detail = format!("{region} does not know your token (ask for a personal one)");
            Refusal::new(Code::Forbidden, detail)
        }
        Ok(CallAnswer { status, body }) => match serde_json::from_slice::<Problem>(&body) {
            // The console calls only routes that the nodes of its own release relay.
            Ok(problem) if problem.detail.contains("no such route for") => older_release(region),
            Ok(problem) => Refusal::from(Problem { status: problem.code.status(), ..problem }),
            Err(_) => unavailable(&format!("answers with status {status}")).unknown(),
        },
        Err(CallFailure::Busy) => Refusal::overloaded("the console is busy: try again"),
        Err(CallFailure::NotTaken) => unavailable("does not answer"),
        Err(CallFailure::Unanswered) => unavailable("does not answer").unknown(),
    })
}

pub(crate) fn older_release(region: &RegionName) -> Refusal {
    Refusal::new(Code::Forbidden, format!("{region} runs an older release: upgrade it first"))
}

/// The parser's message is left out, because it can quote personal data.
fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, Refusal> {
    serde_json::from_slice(if body.is_empty() { b"null" } else { body }).map_err(|_| {
        let detail = "the region's answer cannot be read: do all servers run the same release?";
        Refusal::new(Code::Unavailable, detail).unknown()
    })
}

/// The answers of all living regions.
pub(crate) struct RegionAnswers<T> {
    pub(crate) answers: Vec<(RegionName, T)>,
    pub(crate) missing: Vec<MissingRegion>,
}

impl<T> RegionAnswers<T> {
    /// One sentence for each missing region. `things` is a plural, such as "orders".
    pub(crate) fn notices(&self, things: &str) -> Vec<String> {
        self.missing.iter().map(|region| format!("{region}: its {things} are missing.")).collect()
    }

    /// Refuses unless every region has answered.
    pub(crate) fn complete(self) -> Result<Vec<(RegionName, T)>, Refusal> {
        match self.missing.first() {
            Some(missing) => Err(Refusal::new(missing.refusal.code(), missing.to_string())),
            None => Ok(self.answers),
        }
    }
}

/// A region that is silent or has refused.
#[derive(Clone, Debug)]
pub(crate) struct MissingRegion {
    pub(crate) region: RegionName,
    pub(crate) refusal: Refusal,
}

/// The region and the reason, such as "west does not answer".
impl fmt::Display for MissingRegion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (region, detail) = (self.region.as_str(), self.refusal.detail());
        match self.refusal.code() {
            _ if detail.split(' ').next() == Some(region) => f.write_str(detail),
            Code::Unavailable => write!(f, "{region} does not answer ({detail})"),
            _ => write!(f, "{region} refuses ({detail})"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_region_is_named_with_its_reason() {
        let region: RegionName = "west".parse().unwrap();
        let answer = |status, body: Vec<u8>| CallAnswer { status, body: body.into() };
        let problem = serde_json::to_vec(&Problem::new(Code::Conflict, "halted")).unwrap();
        for (outcome, beginning, may_be_done) in [
            (Err(CallFailure::NotTaken), "west does not answer", false),
            (Err(CallFailure::Unanswered), "west does not answer", true),
            (Ok(answer(401, Vec::new())), "west does not know your token", false),
            (Ok(answer(409, problem)), "west refuses (halted)", false),
            (Ok(answer(413, Vec::new())), "west answers with status 413", true),
        ] {
            let refusal = read_outcome(&region, outcome).unwrap_err();
            assert_eq!(refusal.has_unknown_side_effects(), may_be_done, "{beginning}");
            let said = MissingRegion { region: region.clone(), refusal }.to_string();
            assert!(said.starts_with(beginning), "{said}");
        }
    }

    #[test]
    fn an_encoded_text_stays_one_segment() {
        assert_eq!(encode("a/b?c=d e+ü"), "a%2Fb%3Fc%3Dd%20e%2B%C3%BC");
    }
}
