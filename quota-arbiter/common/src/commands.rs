//! Builds operators' commands and their ids.

use arbiter_state::{
    log_entry::{OperatorCommand, OperatorRequestId},
    team::SecretDigest,
};
use common::http::Refusal;
use quota_protocol::ConcertId;
use region_api::wire::ConcertDefinition;
use uuid::Uuid;

pub fn new_id() -> OperatorRequestId {
    OperatorRequestId(Uuid::new_v4().as_u128())
}

/// The secret of an invitation or a session, with 244 random bits, and its digest for the log.
pub fn new_secret() -> (String, SecretDigest) {
    let secret = format!("{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple());
    let digest = SecretDigest::of(&secret);
    (secret, digest)
}

/// Browsers do not send a fragment, so the secret is in no log.
pub fn invitation_link(console_origin: &str, secret: &str) -> String {
    format!("{console_origin}/console/invitation#{secret}")
}

pub fn parse_id(field: &str, text: &str) -> Result<OperatorRequestId, Refusal> {
    let id = Uuid::try_parse(text).map_err(|_| Refusal::invalid(field, "must be a UUID"))?;
    Ok(OperatorRequestId(id.as_u128()))
}

/// The command that replaces the definition `from`, if the concert still has it.
pub fn change_command(
    concert: ConcertId,
    from: ConcertDefinition,
    to: ConcertDefinition,
) -> Result<OperatorCommand, Refusal> {
    let to = to.with_limit_stock(Some(&from)).with_cancellations_of(Some(&from));
    let (replaces, definition) = (Box::new(from), Box::new(to));
    definition.check_prices(Some(&replaces))?;
    Ok(match replaces.with_corrected_currencies(&definition) {
        Some(_) => OperatorCommand::CorrectCurrencies { concert, replaces, definition },
        None => OperatorCommand::ChangeConcert { concert, replaces, definition },
    })
}
