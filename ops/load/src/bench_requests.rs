//! Joins and polls for the load generator, by buyers whose sessions the bench signs itself.
//!
//! Each request is derived from its number, so a million buyers need no memory. The baseline
//! receives the same requests, including session tokens.

use crate::generator::RequestSource;
use anyhow::{Result, bail};
use bytes::Bytes;
use http::{Request, StatusCode};
use http_body_util::Full;
use parking_lot::Mutex;
use region_api::session::Subject;
use region_api::{KeyRing, RegionName, SeriesKey, Session, UserId};
use serde::Deserialize;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// Signs sessions of numbered buyers.
#[derive(Clone)]
pub struct BenchUsers {
    ring: KeyRing,
    region: RegionName,
    now_ms: u64,
    /// Number of the first buyer; differs between rounds, so that buyers do too.
    first: u64,
    have_accounts: bool,
    human_checked_at_ms: Option<u64>,
}

impl BenchUsers {
    /// Buyers from number `first`, with sessions that begin now.
    pub fn new(ring: KeyRing, region: RegionName, first: u64) -> Self {
        let since =
            std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
        Self {
            ring,
            region,
            now_ms: since.as_millis() as u64,
            first,
            have_accounts: false,
            human_checked_at_ms: None,
        }
    }

    /// The same number of buyers, signed in instead of guests.
    pub fn with_accounts(self) -> Self {
        Self { have_accounts: true, ..self }
    }

    /// The same buyers, who have passed a check for humans.
    pub fn with_human_check(self) -> Self {
        Self { human_checked_at_ms: Some(self.now_ms), ..self }
    }

    /// Signed session of a buyer.
    pub fn session(&self, number: u64) -> String {
        let mut guest = [0; 16];
        guest[..8].copy_from_slice(&(self.first + number).to_be_bytes());
        // The number alone identifies the buyer; queue shards are chosen by hash.
        let account = self.have_accounts.then(|| (self.first + number).to_string());
        let account = account.and_then(|name| Subject::new(&name).ok());
        let user = account.map_or(UserId::Guest(guest), UserId::Subject);
        let session = Session::begin(user, false, self.region.clone(), self.now_ms);
        Session { human_checked_at_ms: self.human_checked_at_ms, ..session }.sign(&self.ring)
    }
}

#[derive(Deserialize)]
struct AcceptedReservation {
    reservation: String,
}

/// Joins of one concert, each by another buyer.
pub struct JoinRequests {
    users: BenchUsers,
    uri: String,
    host: String,
    /// Keeps the reservation id of one answer in this many; `None` keeps none.
    keep_every: Option<u64>,
    ids: Mutex<Vec<(u64, String)>>,
    accepted: AtomicU64,
    expected: StatusCode,
    in_parties: bool,
    /// Lists of quoted names, for which buyers ask in turn.
    preferences: Vec<String>,
    codes: Option<SeriesKey>,
}

impl JoinRequests {
    /// Joins for a concert; only the status of answers is checked.
    pub fn new(users: BenchUsers, concert: &str, host: String) -> Self {
        let uri = format!("/v1/concerts/{concert}/reservations");
        Self {
            users,
            uri,
            host,
            keep_every: None,
            ids: Mutex::default(),
            accepted: AtomicU64::new(0),
            expected: StatusCode::ACCEPTED,
            in_parties: false,
            preferences: vec![r#""A","B""#.to_owned()],
            codes: None,
        }
    }
    /// Expects that every join is refused with `403`.
    pub fn forbidden(self) -> Self {
        Self { expected: StatusCode::FORBIDDEN, ..self }
    }
    /// Asks only for tier A, and for 1 to 6 tickets: 2.6 on average, half of the time 2.
    pub fn in_parties(self) -> Self {
        Self { in_parties: true, ..self.for_tiers(&["A".to_owned()]) }
    }
    /// Lets each buyer ask for the next of these tiers or trips, of which there is at least one.
    pub fn for_tiers(self, names: &[String]) -> Self {
        Self { preferences: names.iter().map(|name| format!("\"{name}\"")).collect(), ..self }
    }
    /// Gives each buyer another code of a series.
    pub fn with_codes(self, series: SeriesKey) -> Self {
        Self { codes: Some(series), ..self }
    }
    /// Keeps one reservation id in `every`, for polls.
    pub fn keep_ids(self, every: u64) -> Self {
        Self { keep_every: Some(every), ..self }
    }
    /// Number of `202` answers.
    pub fn accepted(&self) -> u64 {
        self.accepted.load(Relaxed)
    }
    /// Takes the kept reservation ids, each with the number of its request.
    pub fn take_ids(&self) -> Vec<(u64, String)> {
        std::mem::take(&mut *self.ids.lock())
    }
}

impl RequestSource for JoinRequests {
    fn create_request(&self, number: u64) -> Request<Full<Bytes>> {
        let request_id = uuid::Uuid::from_u128(u128::from(self.users.first + number));
        let quantity = if self.in_parties { party_size(number) } else { 1 };
        let tiers = &self.preferences[number as usize % self.preferences.len()];
        let code = self.codes.as_ref().map(|series| series.code(number as u32 + 1));
        let code = code.map(|code| format!(r#","code":"{code}""#)).unwrap_or_default();
        let body = format!(
            concat!(
                r#"{{"request_id":"{}","quantity":{},"#,
                r#""tiers":[{}],"any_quantity":false{}}}"#
            ),
            request_id, quantity, tiers, code
        );
        let request = Request::post(&self.uri)
            .header(http::header::HOST, &self.host)
            .header(http::header::AUTHORIZATION, format!("Bearer {}", self.users.session(number)))
            .header(http::header::CONTENT_TYPE, "application/json")
            .body(Full::new(Bytes::from(body)));
        request.unwrap_or_else(|error| unreachable!("a request of visible characters: {error}"))
    }

    fn check_answer(&self, number: u64, status: StatusCode, body: &Bytes) -> Result<()> {
        if status != self.expected {
            bail!("a join was answered {status}: {}", String::from_utf8_lossy(body));
        }
        self.accepted.fetch_add((status == StatusCode::ACCEPTED).into(), Relaxed);
        if self.keep_every.is_some_and(|every| number.is_multiple_of(every)) {
            let joined: AcceptedReservation = serde_json::from_slice(body)?;
            self.ids.lock().push((number, joined.reservation));
        }
        Ok(())
    }
}

/// Any hundred consecutive numbers have the same mix.
fn party_size(number: u64) -> u8 {
    match number * 37 % 100 {
        0..12 => 1,
        12..62 => 2,
        62..74 => 3,
        74..95 => 4,
        95..98 => 5,
        _ => 6,
    }
}

/// Polls of reservations, in turn.
pub struct PollRequests {
    users: BenchUsers,
    host: String,
    ids: Vec<(u64, String)>,
}

impl PollRequests {
    /// Polls `ids` as the buyers who own them.
    pub fn new(users: BenchUsers, host: String, ids: Vec<(u64, String)>) -> Self {
        Self { users, host, ids }
    }
}

impl RequestSource for PollRequests {
    fn create_request(&self, number: u64) -> Request<Full<Bytes>> {
        let (user, id) = &self.ids[number as usize % self.ids.len()];
        let request = Request::get(format!("/v1/reservations/{id}"))
            .header(http::header::HOST, &self.host)
            .header(http::header::AUTHORIZATION, format!("Bearer {}", self.users.session(*user)))
            .body(Full::default());
        request.unwrap_or_else(|error| unreachable!("a request of visible characters: {error}"))
    }

    fn check_answer(&self, _number: u64, status: StatusCode, body: &Bytes) -> Result<()> {
        if status != StatusCode::OK {
            bail!("a poll was answered {status}: {}", String::from_utf8_lossy(body));
        }
        Ok(())
    }
}
