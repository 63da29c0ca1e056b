//! Finds the tokens of release afaddab in a request, and limits the use of old tokens and ids.
//!
//! That release set its cookies without the prefix `__Host-`, also over HTTPS. There, these names
//! count only with an old token, and only until the browser has the new cookies.

use common::http::Refusal;
use region_api::legacy::{ConvertedEntry, LegacyKeys};
use region_api::{Code, ConcertName, KeyRing, Recovery, ReservationId, Session, VerifiedSession};

const OLD_SESSION_COOKIE: &str = "boxoffice_session";
const OLD_RECOVERY_COOKIE: &str = "boxoffice_guest";
const NEW_SESSION_COOKIE: &str = "__Host-boxoffice_session";
const NEW_RECOVERY_COOKIE: &str = "__Host-boxoffice_guest";

/// A guest's old session that can still be renewed.
pub(crate) struct OldSession<'a> {
    pub(crate) session: Session,
    pub(crate) token: &'a str,
    pub(crate) by_cookie: bool,
    pub(crate) is_expired: bool,
}

/// The old session of a request. `cookie` finds a cookie by its name.
pub(crate) fn find_session<'a>(
    ring: &KeyRing,
    bearer: Option<&'a str>,
    cookie: impl Fn(&str) -> Option<&'a str>,
    now_ms: u64,
) -> Option<OldSession<'a>> {
    let keys = ring.legacy_keys()?;
    let token = bearer.or_else(|| cookie(OLD_SESSION_COOKIE))?;
    let by_cookie = bearer.is_none();
    if by_cookie && (cookie(NEW_SESSION_COOKIE).is_some() || cookie(NEW_RECOVERY_COOKIE).is_some())
    {
        return None;
    }
    let (VerifiedSession::Fresh(session) | VerifiedSession::Renewable(session)) =
        keys.verify_session(token, ring, now_ms)?;
    Some(OldSession { is_expired: session.expires_at_ms <= now_ms, session, token, by_cookie })
}

/// The old recovery token of a request. A new session cookie does not hide it: the sign-out of an
/// account also ends the browser's guest.
pub(crate) fn find_recovery<'a>(
    ring: &KeyRing,
    cookie: impl Fn(&str) -> Option<&'a str>,
    now_ms: u64,
) -> Option<Recovery> {
    let keys = ring.legacy_keys()?;
    let token = cookie(OLD_RECOVERY_COOKIE).filter(|_| cookie(NEW_RECOVERY_COOKIE).is_none())?;
    keys.verify_recovery(token, ring, now_ms)
}

/// Advice for the sender of an old session that was refused. `None` for other tokens.
pub(crate) fn advice(ring: &KeyRing, token: &str, now_ms: u64) -> Option<&'static str> {
    Some(match signer_of(ring, token)?.verify_session(token, ring, now_ms) {
        Some(_) => "the session is of an earlier release: POST /v1/session renews it",
        None => "the session ended with an upgrade: POST /v1/session without it begins another",
    })
}

/// Refuses an old session for a concert that was not converted.
pub(crate) fn check_concert(
    ring: &KeyRing,
    token: &str,
    concert: &ConcertName,
) -> Result<(), Refusal> {
    if signer_of(ring, token).is_some_and(|keys| !keys.has_concert(concert)) {
        let detail = "the session is older than this concert: POST /v1/session renews it";
        return Err(Refusal::new(Code::Forbidden, detail));
    }
    Ok(())
}

/// Like [`check_concert`], for the concert of a reservation id.
pub(crate) fn check_reservation(ring: &KeyRing, token: &str, id: &str) -> Result<(), Refusal> {
    // Polls with a current session do not parse their id twice.
    if signer_of(ring, token).is_none() {
        return Ok(());
    }
    check_concert(ring, token, &ReservationId::parse_unverified(id)?.concert)
}

/// The old keys, if they have signed this session.
fn signer_of<'a>(ring: &'a KeyRing, token: &str) -> Option<&'a LegacyKeys> {
    ring.legacy_keys().filter(|keys| keys.has_signed_session(token, ring))
}

/// Refuses an id from an old rejected range if the range does not reject its quantity and tiers.
/// Such an id is forged. As a queued reservation, it would get a row when it is cancelled.
pub(crate) fn check_rejection(
    ring: &KeyRing,
    id: &ReservationId,
    is_rejected: impl FnOnce() -> bool,
) -> Result<(), Refusal> {
    if find_entry(ring, id) == Some(ConvertedEntry::Rejected) && !is_rejected() {
        return Err(Refusal::not_found("reservation"));
    }
    Ok(())
}

/// Whether a lost entry may be restored from its id. The old key could have set any quantity, tiers
/// and arrival.
pub(crate) fn may_reclaim(ring: &KeyRing, id: &ReservationId) -> bool {
    find_entry(ring, id).is_none()
}

fn find_entry(ring: &KeyRing, id: &ReservationId) -> Option<ConvertedEntry> {
    ring.legacy_keys()?.find_entry(id)
}

#[cfg(test)]
mod tests {
    use super::*;
    use region_api::legacy::{ConvertedConcert, ConvertedData, master_keys};
    use region_api::{Entry, RegionName, SignedSession, UserId, user_hash};
    use std::sync::Arc;

    // From the golden tests of release afaddab.
    const NOW_MS: u64 = 1_700_000_000_123;
    const SESSION: &str = "EgEDAYvP5Wh7AYvQAN-7BHdlc3QHBwcHBwcHBwcHBwcHBwcHkpuhSViiDZpiKQ9pLQ04IA";
    const RECOVERY: &str = "EwEBi8_laHsBk9vVKHsEd2VzdAcHBwcHBwcHBwcHBwcHBweeaqvyw1Hy-cGYGUj5n3D8";
    const GUEST: UserId = UserId::Guest([7; 16]);

    fn west() -> RegionName {
        RegionName::new("west").unwrap()
    }

    fn demo() -> ConcertName {
        ConcertName::new("demo").unwrap()
    }

    fn ring() -> KeyRing {
        ring_with_owner(&GUEST)
    }

    /// The user owns entry 1 of `demo`, and the entries up to 9 are in a rejected range.
    fn ring_with_owner(user: &UserId) -> KeyRing {
        let old = KeyRing::new(&[[1; 32], [2; 32], [3; 32], [4; 32], [5; 32]]).unwrap();
        let mut old: serde_json::Value = serde_json::from_str(&old.to_json()).unwrap();
        old.as_object_mut().unwrap().remove("ticket");
        let old = old.to_string().into_bytes();

        let mut master = master_keys(&old, &rand::random()).unwrap();
        master.add_region(&west());
        let mut keys = LegacyKeys::new(&old, NOW_MS).unwrap();
        let (owners, rejected) = (vec![(1, user_hash(&master.keys, user))], vec![1..=4, 5..=9]);
        keys.add_concert(ConvertedConcert { region: west(), concert: demo(), owners, rejected });
        master.keys.set_converted_data(Arc::new(ConvertedData { tickets: None, keys: Some(keys) }));
        master.rings().remove(&west()).unwrap()
    }

    fn id(ring: &KeyRing, entry: i64) -> ReservationId {
        ReservationId {
            region: west(),
            concert: demo(),
            entry: Entry::from_i64(entry).unwrap(),
            arrival_ms: NOW_MS,
            user: user_hash(ring, &GUEST),
            quantity: 100,
            tiers: [0].into_iter().collect(),
            any_quantity: false,
            identity: None,
        }
    }

    /// Whether an old session and an old recovery token are found.
    fn found<'a>(ring: &KeyRing, bearer: Option<&'a str>, sent: &[(&str, &'a str)]) -> [bool; 2] {
        let cookie = |name: &str| sent.iter().find(|pair| pair.0 == name).map(|pair| pair.1);
        let session = find_session(ring, bearer, cookie, NOW_MS);
        [session.is_some(), find_recovery(ring, cookie, NOW_MS).is_some()]
    }

    #[test]
    fn a_bearer_token_and_new_cookies_go_before_old_cookies() {
        let (ring, new) = (ring(), crate::sessions::authentication::Cookies::of(true));
        for (bearer, other_cookie, expected) in [
            (None, "theme", [true, true]),
            (None, new.session, [false, true]),
            (None, new.recovery, [false, false]),
            (Some("other"), "theme", [false, true]),
            (Some(SESSION), new.recovery, [true, false]),
        ] {
            let sent = [
                ("boxoffice_session", SESSION),
                ("boxoffice_guest", RECOVERY),
                (other_cookie, "x"),
            ];
            assert_eq!(found(&ring, bearer, &sent), expected, "{bearer:?} {other_cookie}");
        }
    }

    #[test]
    fn new_tokens_do_not_count_under_the_old_names() {
        let ring = ring();
        let new = SignedSession::new(Session::begin(GUEST, false, west(), NOW_MS), &ring);
        let recovery = new.recovery.as_deref().unwrap();
        let sent = [(OLD_SESSION_COOKIE, new.token.as_str()), (OLD_RECOVERY_COOKIE, recovery)];
        assert_eq!(found(&ring, None, &sent), [false, false]);
    }

    #[test]
    fn a_guest_who_was_only_rejected_is_advised_to_begin_another_session() {
        let rejected = ring_with_owner(&UserId::Guest([8; 16]));
        assert_eq!(found(&rejected, Some(SESSION), &[(OLD_RECOVERY_COOKIE, RECOVERY)]), [false; 2]);
        assert!(advice(&rejected, SESSION, NOW_MS).unwrap().ends_with("begins another"));
        assert!(advice(&ring(), SESSION, NOW_MS).unwrap().ends_with("renews it"));
        assert_eq!(advice(&ring(), "other", NOW_MS), None);
    }

    #[test]
    fn an_old_session_must_be_renewed_for_a_new_concert() {
        let ring = ring();
        let renewed = Session::begin(GUEST, false, west(), NOW_MS).sign(&ring);
        let check = |token: &str, concert: &str| {
            let id = ReservationId { concert: ConcertName::new(concert).unwrap(), ..id(&ring, 1) };
            check_reservation(&ring, token, &id.sign(&ring)).map_err(|refusal| refusal.code())
        };
        assert_eq!(check(SESSION, "demo"), Ok(()));
        assert_eq!(check(SESSION, "new"), Err(Code::Forbidden));
        assert_eq!(check(&renewed, "new"), Ok(()));
    }

    #[test]
    fn an_old_id_without_an_owner_is_rejected_or_unknown() {
        let ring = ring();
        let passes = |entry, is_rejected: bool| {
            check_rejection(&ring, &id(&ring, entry), || is_rejected).is_ok()
        };
        assert!(passes(2, true) && !passes(2, false));
        assert!(passes(1, false) && passes(10, false), "an owned entry, and a new one");
    }

    #[test]
    fn only_entries_from_after_the_conversion_are_reclaimed() {
        let ring = ring();
        let reclaimed = [1, 2, 10].map(|entry| may_reclaim(&ring, &id(&ring, entry)));
        assert_eq!(reclaimed, [false, false, true]);
    }
}
