//! Passkeys, as [WebAuthn](https://www.w3.org/TR/webauthn-2/) defines them. Nothing here does I/O.

mod challenges;
#[cfg(test)]
mod tests;
mod verification;
mod wrong_tries;

pub(crate) use challenges::PasskeyChallenges;
pub(crate) use verification::{PasskeyAssertion, PasskeyRefused, verify_creation};
pub(crate) use wrong_tries::WrongTries;
