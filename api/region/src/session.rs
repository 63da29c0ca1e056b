//! Session tokens and the long-lived recovery token of a guest's browser.
//!
//! Stateless: every region can check a token with the key alone, without a database. A token
//! identifies a user and grants no right to tickets. Expiry depends on the caller's clock; the
//! protection of stock does not.
//!
//! A renewed session keeps the time of its sign-in, and so does a guest's recovery token. User and
//! sign-in time together identify all tokens of one sign-in, which a
//! [`Revocation`](crate::Revocation) ends.

use crate::codec::{Reader, U48_MAX, Writer};
use crate::keys::{KeyRing, user_matches_hash};
use crate::limits;
use crate::names::{RegionName, UserHash};
use crate::seal::{self, HEAD_BYTES, SealError, SealKind, TAG_BYTES};
pub use crate::user_id::{Subject, SubjectError, UserId};

/// Contents of a session token.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Session {
    pub user: UserId,
    /// The guests that this browser was before the user signed in, at most
    /// [`limits::FORMER_GUESTS_MAX`]. Their reservations and tickets belong to the user too.
    pub former_guests: Vec<[u8; 16]>,
    /// Has solved a challenge, which counts for an hour from `issued_at_ms`.
    pub challenge_solved: bool,
    /// When this user last passed a check for humans. Renewed sessions keep it.
    pub human_checked_at_ms: Option<u64>,
    /// Home region: it takes the joins of this session.
    pub home: RegionName,
    /// Time of the sign-in, in milliseconds since 1970. Renewed sessions keep it.
    pub signed_in_at_ms: u64,
    /// When this token was made, milliseconds since 1970. While a solved challenge counts, renewed
    /// sessions keep it: a field for the time of the solution would be refused by older nodes.
    pub issued_at_ms: u64,
    /// When it ends, milliseconds since 1970.
    pub expires_at_ms: u64,
}

/// A token whose signature is right.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum VerifiedSession {
    /// Good for everything.
    Fresh(Session),
    /// Over, by at most a day: good for nothing but being renewed.
    Renewable(Session),
}

/// Contents of the recovery token with which a guest gets a new session.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recovery {
    pub guest: [u8; 16],
    /// Home region of the guest's sessions.
    pub home: RegionName,
    /// [`Session::signed_in_at_ms`] of the guest's sessions.
    pub signed_in_at_ms: u64,
    /// When this token was made, milliseconds since 1970.
    pub issued_at_ms: u64,
    /// When it ends, milliseconds since 1970.
    pub expires_at_ms: u64,
}

/// A session with the tokens that its user gets.
pub struct SignedSession {
    /// Contents of `token`.
    pub session: Session,
    pub token: String,
    /// The recovery token, if the user is a guest.
    pub recovery: Option<String>,
}

/// Why a token was not believed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TokenError {
    /// The text or its signature.
    #[error("token: {0}")]
    Seal(#[from] SealError),
    /// Signed by us, yet its contents make no sense: another program has our key.
    #[error("token: signed, but out of bounds")]
    Contents,
    /// Over, and too long ago to be renewed.
    #[error("token: expired")]
    Expired,
}

const GUEST: u8 = 1;
const CHALLENGE_SOLVED: u8 = 1 << 1;
const FORMER_GUEST: u8 = 1 << 2;
/// The time of the check follows the other times. Release 0.1.3 refuses this flag.
const HUMAN_CHECKED: u8 = 1 << 3;
/// Three times of 48 bits: of the sign-in, of this token, of its end.
const TIMES_BYTES: usize = 3 * 6;
/// Head, flags, times, time of the check, home, user, former guests, tag.
const SESSION_MAX_BYTES: usize = HEAD_BYTES
    + 1
    + TIMES_BYTES
    + 6
    + 1
    + RegionName::LEN_MAX
    + 1
    + limits::SUBJECT_MAX_BYTES
    + 16 * limits::FORMER_GUESTS_MAX
    + TAG_BYTES;
/// Head, times, home, guest, tag.
const RECOVERY_MAX_BYTES: usize =
    HEAD_BYTES + TIMES_BYTES + 1 + RegionName::LEN_MAX + 16 + TAG_BYTES;

impl Session {
    /// The session of a user who signs in now; lives half an hour.
    pub fn begin(user: UserId, challenge_solved: bool, home: RegionName, now_ms: u64) -> Session {
        let expires_at_ms = now_ms.saturating_add(limits::SESSION_MS);
        Session {
            user,
            former_guests: Vec::new(),
            challenge_solved,
            human_checked_at_ms: None,
            home,
            signed_in_at_ms: now_ms,
            issued_at_ms: now_ms,
            expires_at_ms,
        }
    }

    /// The next session of the same sign-in.
    pub fn renewed(&self, now_ms: u64) -> Session {
        let challenge_solved = self.has_solved_challenge(now_ms);
        Session {
            challenge_solved,
            issued_at_ms: if challenge_solved { self.issued_at_ms } else { now_ms },
            expires_at_ms: now_ms.saturating_add(limits::SESSION_MS),
            ..self.clone()
        }
    }

    /// Whether a solved challenge still counts.
    pub fn has_solved_challenge(&self, now_ms: u64) -> bool {
        self.challenge_solved && now_ms.saturating_sub(self.issued_at_ms) < limits::CHECK_VALID_MS
    }

    /// Whether a passed check for humans still counts.
    pub fn has_human_check(&self, now_ms: u64) -> bool {
        let is_recent = |at_ms| now_ms.saturating_sub(at_ms) < limits::CHECK_VALID_MS;
        self.human_checked_at_ms.is_some_and(is_recent)
    }

    /// The session of a user who signs in now, at `region`, in a browser with the session
    /// `earlier`. A guest's reservations and tickets stay with the browser, and so does their home.
    /// Their challenge and check do not pass on: one would serve any number of accounts.
    pub fn sign_in(
        user: UserId,
        earlier: Option<&Session>,
        region: RegionName,
        now_ms: u64,
    ) -> Session {
        match earlier {
            Some(Session { user: UserId::Guest(guest), home, .. }) => Session {
                former_guests: vec![*guest],
                ..Session::begin(user, false, home.clone(), now_ms)
            },
            _ => Session::begin(user, false, region, now_ms),
        }
    }

    /// The users whose reservations and tickets belong to this session.
    pub fn users(&self) -> impl Iterator<Item = UserId> {
        let guests = self.former_guests.iter().copied().map(UserId::Guest);
        std::iter::once(self.user.clone()).chain(guests)
    }

    /// Whether a reservation or ticket with this user hash belongs to the session.
    pub fn owns(&self, ring: &KeyRing, hash: UserHash) -> bool {
        let is_owner = |guest: &[u8; 16]| user_matches_hash(ring, &UserId::Guest(*guest), hash);
        user_matches_hash(ring, &self.user, hash) || self.former_guests.iter().any(is_owner)
    }

    /// Signs with the ring's current key. Times past 48 bits are cut to it.
    pub fn sign(&self, ring: &KeyRing) -> String {
        seal::finish(SealKind::Session, ring, self.write(ring))
    }

    fn write(&self, ring: &KeyRing) -> Writer<SESSION_MAX_BYTES> {
        let mut writer = seal::begin(SealKind::Session, ring);
        let guest = if self.user.is_guest() { GUEST } else { 0 };
        let challenge_solved = if self.challenge_solved { CHALLENGE_SOLVED } else { 0 };
        let former_guest = if self.former_guests.is_empty() { 0 } else { FORMER_GUEST };
        let human_checked = if self.human_checked_at_ms.is_some() { HUMAN_CHECKED } else { 0 };
        writer.u8(guest | challenge_solved | former_guest | human_checked);
        put_times(&mut writer, [self.signed_in_at_ms, self.issued_at_ms, self.expires_at_ms]);
        if let Some(at_ms) = self.human_checked_at_ms {
            writer.u48(at_ms.min(U48_MAX));
        }
        writer.short(self.home.as_str());
        match &self.user {
            UserId::Guest(id) => writer.put(id),
            UserId::Subject(subject) => writer.short(&subject.0),
        };
        for guest in self.former_guests.iter().take(limits::FORMER_GUESTS_MAX) {
            writer.put(guest);
        }
        writer
    }

    /// Checks the signature, in constant time, then reads, then compares with the time.
    pub fn verify(text: &str, ring: &KeyRing, now_ms: u64) -> Result<VerifiedSession, TokenError> {
        let mut buffer = [0; SESSION_MAX_BYTES];
        let body = seal::open(SealKind::Session, text, ring, &mut buffer)?;
        let session = Self::read(body).ok_or(TokenError::Contents)?;
        if now_ms < session.expires_at_ms {
            return Ok(VerifiedSession::Fresh(session));
        }
        if now_ms - session.expires_at_ms <= limits::SESSION_RENEW_MS {
            return Ok(VerifiedSession::Renewable(session));
        }
        Err(TokenError::Expired)
    }

    fn read(body: &[u8]) -> Option<Session> {
        let mut reader = Reader::new(body);
        let flags = reader.u8()?;
        if flags & !(GUEST | CHALLENGE_SOLVED | FORMER_GUEST | HUMAN_CHECKED) != 0 {
            return None;
        }
        let [signed_in_at_ms, issued_at_ms, expires_at_ms] = times(&mut reader)?;
        let human_checked_at_ms =
            if flags & HUMAN_CHECKED != 0 { Some(reader.u48()?) } else { None };
        let home = RegionName::new(reader.short()?).ok()?;
        let user = if flags & GUEST != 0 {
            UserId::Guest(reader.array()?)
        } else {
            UserId::Subject(Subject::new(reader.short()?).ok()?)
        };
        let former_guests: Vec<[u8; 16]> = std::iter::from_fn(|| reader.array()).collect();
        let has_flag = flags & FORMER_GUEST != 0;
        if has_flag == former_guests.is_empty() || former_guests.len() > limits::FORMER_GUESTS_MAX {
            return None;
        }
        reader.end()?;
        let challenge_solved = flags & CHALLENGE_SOLVED != 0;
        Some(Session {
            user,
            former_guests,
            challenge_solved,
            human_checked_at_ms,
            home,
            signed_in_at_ms,
            issued_at_ms,
            expires_at_ms,
        })
    }
}

impl Recovery {
    /// The recovery token that goes with a guest's session; `None` for other users.
    pub fn of(session: &Session) -> Option<Recovery> {
        let UserId::Guest(guest) = session.user else { return None };
        let Session { home, signed_in_at_ms, issued_at_ms, .. } = session.clone();
        let expires_at_ms = issued_at_ms.saturating_add(limits::RECOVERY_MS);
        Some(Recovery { guest, home, signed_in_at_ms, issued_at_ms, expires_at_ms })
    }

    /// The guest's next session.
    pub fn session(self, now_ms: u64) -> Session {
        let next = Session::begin(UserId::Guest(self.guest), false, self.home, now_ms);
        Session { signed_in_at_ms: self.signed_in_at_ms, ..next }
    }

    /// Signs with the ring's current key. Times past 48 bits are cut to it.
    pub fn sign(&self, ring: &KeyRing) -> String {
        seal::finish(SealKind::Recovery, ring, self.write(ring))
    }

    fn write(&self, ring: &KeyRing) -> Writer<RECOVERY_MAX_BYTES> {
        let mut writer = seal::begin(SealKind::Recovery, ring);
        put_times(&mut writer, [self.signed_in_at_ms, self.issued_at_ms, self.expires_at_ms]);
        writer.short(self.home.as_str()).put(&self.guest);
        writer
    }

    /// Checks the signature, in constant time, then reads, then compares with the time.
    pub fn verify(text: &str, ring: &KeyRing, now_ms: u64) -> Result<Recovery, TokenError> {
        let mut buffer = [0; RECOVERY_MAX_BYTES];
        let body = seal::open(SealKind::Recovery, text, ring, &mut buffer)?;
        let recovery = Self::read(body).ok_or(TokenError::Contents)?;
        if now_ms < recovery.expires_at_ms { Ok(recovery) } else { Err(TokenError::Expired) }
    }

    fn read(body: &[u8]) -> Option<Recovery> {
        let mut reader = Reader::new(body);
        let [signed_in_at_ms, issued_at_ms, expires_at_ms] = times(&mut reader)?;
        let home = RegionName::new(reader.short()?).ok()?;
        let guest = reader.array()?;
        reader.end()?;
        Some(Recovery { guest, home, signed_in_at_ms, issued_at_ms, expires_at_ms })
    }
}

impl SignedSession {
    /// Signs each token alone.
    pub fn new(session: Session, ring: &KeyRing) -> Self {
        let recovery = Recovery::of(&session).map(|recovery| recovery.sign(ring));
        Self { token: session.sign(ring), recovery, session }
    }

    /// Gives all tokens one shared signature for other regions. Their contents must not be a
    /// client's choice.
    pub fn batch<const N: usize>(sessions: [Session; N], ring: &KeyRing) -> [Self; N] {
        const { assert!(N <= limits::SESSIONS_PER_SIGNATURE_MAX) };
        let mut batch = sessions.map(|session| Self {
            token: seal::finish_for_own_region(SealKind::Session, ring, session.write(ring)),
            recovery: Recovery::of(&session)
                .map(|it| seal::finish_for_own_region(SealKind::Recovery, ring, it.write(ring))),
            session,
        });
        let tokens = batch.iter_mut().flat_map(|it| it.recovery.iter_mut().chain([&mut it.token]));
        seal::sign_together(ring, &mut tokens.collect::<Vec<_>>());
        batch
    }
}

fn put_times<const N: usize>(writer: &mut Writer<N>, times_ms: [u64; 3]) {
    for time_ms in times_ms {
        writer.u48(time_ms.min(U48_MAX));
    }
}

fn times(reader: &mut Reader<'_>) -> Option<[u64; 3]> {
    Some([reader.u48()?, reader.u48()?, reader.u48()?])
}
