//! One-time codes: a code that was mailed to an order's address lets another user act on it.
//!
//! Code, limits and grants are columns of the order's contact. So all nodes share them, and they
//! are deleted with it. A trigger ends them when the address changes.
//!
//! An order has one code at a time, which works in any browser: mail programs close theirs while
//! the buyer reads the next mail, and somebody else's request does not end the buyer's code.

use region_api::{ReservationId, UserHash};
use store::db::statements::statements;
use store::db::{Db, DbError};
use store::notifications::event::NotificationEvent;
use tokio_postgres::types::ToSql;
use uuid::Uuid;

use crate::limits::{
    ACCESS_CODE_DIGITS, ACCESS_CODE_LIFE, ACCESS_CODE_TRIES, ACCESS_GRANT_LIFE,
    ACCESS_MAILS_PER_ORDER,
};

statements! {
    /// A code that still works is sent again, with the tries that it has left. Each mail uses `$7`
    /// seconds, of which `$8` may lie in the future.
    REQUEST_CODE finds [
        "contact_pkey(concert_id, entry, user_hash)", "reservation_pkey(concert_id, entry)",
    ] = "
WITH allowed AS (
    UPDATE contact SET
        access_code = CASE WHEN access_code_until > now() THEN access_code ELSE $4 END,
        access_tries_left = CASE WHEN access_code_until > now() THEN access_tries_left ELSE $5 END,
        access_code_until = now() + make_interval(secs => $6),
        access_mails_until = greatest(access_mails_until, now()) + make_interval(secs => $7)
    WHERE concert_id = $1 AND user_hash = $3 AND entry = coalesce(
        (SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2
    )
        AND email <> '' AND coalesce(access_mails_until <= now() + make_interval(secs => $8), true)
    RETURNING entry
)
INSERT INTO notification (notification_id, channel, event, concert_id, entry)
SELECT $9, 'mail', $10, $1, entry FROM allowed";

    /// Counts and compares in one step, so that tries at the same time get no more than their
    /// number. The right code `$4` grants the user `$5` access for `$6` seconds.
    TRY_CODE finds [
        "contact_pkey(concert_id, entry, user_hash)", "reservation_pkey(concert_id, entry)",
    ] = "
UPDATE contact SET access_tries_left = access_tries_left - 1,
    access_code_until =
        CASE WHEN access_code <> $4 AND access_tries_left > 1 THEN access_code_until END,
    access_grants = CASE WHEN access_code = $4 THEN (
        SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each_text(access_grants)
        WHERE value::timestamptz > now()
    ) || jsonb_build_object($5::uuid, now() + make_interval(secs => $6)) ELSE access_grants END
WHERE concert_id = $1 AND user_hash = $3 AND entry = coalesce(
    (SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2
) AND access_code_until > now()";

    LOAD_ACCESS finds [
        "contact_pkey(concert_id, entry, user_hash)", "reservation_pkey(concert_id, entry)",
    ]
    returns OrderAccessRow { entry: i64, email: String, has_code: bool, users: Vec<Uuid> } = "
SELECT entry, email, coalesce(access_code_until > now(), false) AS has_code, ARRAY(
    SELECT key::uuid FROM jsonb_each_text(access_grants) WHERE value::timestamptz > now()
) AS users FROM contact
WHERE concert_id = $1 AND user_hash = $3 AND entry = coalesce(
    (SELECT alias_of FROM reservation WHERE concert_id = $1 AND entry = $2), $2
)";
}

/// The digits of a code. Has no `Debug`, so that no log can contain them.
pub struct OneTimeCode(String);

impl OneTimeCode {
    fn random() -> Self {
        Self((0..ACCESS_CODE_DIGITS).map(|_| char::from(rand::random_range(b'0'..=b'9'))).collect())
    }

    /// Reads a typed or pasted code, also in the wide digits of Chinese and Japanese keyboards.
    /// Ignores spaces and punctuation. `None` for letters and for another number of digits.
    pub fn read(typed: &str) -> Option<Self> {
        let digit = |letter: char| match letter {
            '0'..='9' => Some(letter),
            '０'..='９' => char::from_digit(u32::from(letter) - u32::from('０'), 10),
            _ => None,
        };
        let digits: Option<String> =
            typed.chars().filter(|letter| letter.is_alphanumeric()).map(digit).collect();
        digits.filter(|digits| digits.len() == ACCESS_CODE_DIGITS).map(Self)
    }
}

/// The state of an order's code and grants.
#[derive(Default)]
pub struct OrderAccess {
    /// The entry of the reservation, also if the key has that of an alias.
    pub entry: i64,
    /// The address to which codes go. Empty if the order has none.
    pub email: String,
    /// Whether a code was sent that still works.
    pub has_code: bool,
    /// The users who may act on the order besides its buyer.
    pub users: Vec<UserHash>,
}

/// Identifies the contact of a reservation, in any state.
#[derive(Clone, Copy)]
pub struct ContactKey {
    /// Concert of the reservation.
    pub concert_id: i32,
    /// Its queue entry, or that of an alias.
    pub entry: i64,
    /// Keyed hash of the buyer.
    pub buyer: Uuid,
}

impl ContactKey {
    /// The contact of a reservation of this region.
    pub fn of(concert_id: i32, id: &ReservationId) -> Self {
        Self { concert_id, entry: id.entry.to_i64(), buyer: id.user.to_uuid() }
    }

    /// Reads code and grants.
    pub async fn load_access(self, db: &Db) -> Result<OrderAccess, DbError> {
        let Self { concert_id, entry, buyer } = self;
        let row = db.query_opt(LOAD_ACCESS.sql, &[&concert_id, &entry, &buyer]).await?;
        let Some(row) = row else { return Ok(OrderAccess::default()) };
        let OrderAccessRow { entry, email, has_code, users } = OrderAccessRow::read(&row);
        let users = users.into_iter().map(UserHash::from_uuid).collect();
        Ok(OrderAccess { entry, email, has_code, users })
    }

    /// Stores a mail with a code. Returns `false` if the order has had too many lately.
    pub async fn request_code(self, db: &Db) -> Result<bool, DbError> {
        let OneTimeCode(code) = OneTimeCode::random();
        let values: [&(dyn ToSql + Sync); 10] = [
            &self.concert_id,
            &self.entry,
            &self.buyer,
            &code,
            &ACCESS_CODE_TRIES,
            &ACCESS_CODE_LIFE.as_secs_f64(),
            &ACCESS_MAILS_PER_ORDER.every.as_secs_f64(),
            &ACCESS_MAILS_PER_ORDER.advance().as_secs_f64(),
            &Uuid::now_v7(),
            &NotificationEvent::AccessCodeRequested.as_str(),
        ];
        Ok(db.execute(REQUEST_CODE.sql, &values).await? > 0)
    }

    /// Uses one try. The right code ends, and adds `user` to [`OrderAccess::users`].
    pub async fn try_code(
        self,
        db: &Db,
        code: &OneTimeCode,
        user: UserHash,
    ) -> Result<(), DbError> {
        let (user, life_s) = (user.to_uuid(), ACCESS_GRANT_LIFE.as_secs_f64());
        let values: [&(dyn ToSql + Sync); 6] =
            [&self.concert_id, &self.entry, &self.buyer, &code.0, &user, &life_s];
        db.execute(TRY_CODE.sql, &values).await.map(drop)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn read(typed: &str) -> Option<String> {
        OneTimeCode::read(typed).map(|code| code.0)
    }

    #[test]
    fn a_code_is_read_as_people_type_and_paste_it() {
        for typed in ["01234567", " 0123 4567\r\n", "0123-4567.", "０１２３４５６７"] {
            assert_eq!(read(typed).as_deref(), Some("01234567"), "{typed}");
        }
        for typed in ["", "1234567", "012345678", "O1234567", "x01234567"] {
            assert_eq!(read(typed), None, "{typed}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn other_text_never_changes_the_digits(code in "[0-9]{8}", other in "\\PC{0,3}") {
            let expected = (!other.contains(char::is_alphanumeric)).then(|| code.clone());
            prop_assert_eq!(read(&[&code[..3], other.as_str(), &code[3..]].concat()), expected);
        }
    }
}
