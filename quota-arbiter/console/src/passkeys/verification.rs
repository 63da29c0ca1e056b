//! The checks of a new passkey and of a sign-in (WebAuthn, sections 7.1 and 7.2). Attestations are
//! not checked: a member may use any authenticator that verifies its user.

use coset::cbor::{self, Value};
use coset::{CborSerializable as _, CoseKey, KeyType, Label, iana};
use ring::signature::{
    ECDSA_P256_SHA256_ASN1, RSA_PKCS1_2048_8192_SHA256, RsaPublicKeyComponents, UnparsedPublicKey,
};
use serde::Deserialize;
use sha2::{Digest as _, Sha256};
use thiserror::Error;
use url::Url;

use crate::limits::CBOR_DEPTH_MAX;

const USER_PRESENT_AND_VERIFIED: u8 = 0b101;
const HAS_CREDENTIAL: u8 = 0b100_0000;

/// Why a passkey's answer is not accepted.
#[derive(Clone, Copy, Debug, Error, PartialEq, Eq)]
pub(crate) enum PasskeyRefused {
    #[error("The passkey's answer cannot be read. Try again, or use another browser.")]
    Unreadable,
    #[error("This answer was made for another site.")]
    OtherSite,
    #[error("The passkey did not ask for your fingerprint, face or PIN. Set one up on the device.")]
    UserNotVerified,
    #[error("This kind of passkey is not supported. Use one with ES256 or RS256.")]
    Algorithm,
    #[error("This took too long, or was sent twice. Try again.")]
    Challenge,
    #[error("This passkey is not known here. Choose another, or ask an admin for an invitation.")]
    Unknown,
    #[error("This passkey may have been copied. Ask an admin for a new invitation.")]
    Counter,
}

use PasskeyRefused::{Algorithm, Counter, OtherSite, Unknown, Unreadable, UserNotVerified};

/// What every accepted answer has. The caller must still redeem the challenge.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct VerifiedAnswer {
    pub(crate) challenge: String,
    pub(crate) counter: u32,
}

/// A passkey that a browser has just made.
#[derive(Debug)]
pub(crate) struct CreatedPasskey {
    pub(crate) id: Vec<u8>,
    /// In the format COSE.
    pub(crate) public_key: Vec<u8>,
    pub(crate) answer: VerifiedAnswer,
}

/// Checks the result of `navigator.credentials.create` at a page of `origin`.
pub(crate) fn verify_creation(
    origin: &str,
    client_data: &[u8],
    mut attestation: &[u8],
) -> Result<CreatedPasskey, PasskeyRefused> {
    let fields = read_cbor(&mut attestation).and_then(|it| it.into_map().ok()).ok_or(Unreadable)?;
    let data = fields.iter().find(|(name, _)| name.as_text() == Some("authData"));
    let data = data.and_then(|(_, data)| data.as_bytes()).ok_or(Unreadable)?;
    let answer = verify_context(origin, "webauthn.create", client_data, data)?;

    let (id, public_key) = read_credential(data).ok_or(Unreadable)?;
    PasskeyKey::read(public_key).ok_or(Algorithm)?;
    Ok(CreatedPasskey { id: id.to_vec(), public_key: public_key.to_vec(), answer })
}

/// Takes one item from the start of `input`.
pub(super) fn read_cbor(input: &mut &[u8]) -> Option<Value> {
    cbor::de::from_reader_with_recursion_limit(input, CBOR_DEPTH_MAX).ok()
}

/// The id and the key. They follow 37 bytes that all answers have, and 16 that name the model.
fn read_credential(data: &[u8]) -> Option<(&[u8], &[u8])> {
    let (id_length, rest) = data.get(53..)?.split_first_chunk()?;
    let (id, key) = rest.split_at_checked(u16::from_be_bytes(*id_length).into())?;
    let mut extensions = key;
    read_cbor(&mut extensions)?;
    let is_present = data[32] & HAS_CREDENTIAL != 0 && !id.is_empty();
    is_present.then_some((id, &key[..key.len() - extensions.len()]))
}

/// The result of `navigator.credentials.get`.
pub(crate) struct PasskeyAssertion {
    pub(crate) client_data: Vec<u8>,
    pub(crate) authenticator_data: Vec<u8>,
    pub(crate) signature: Vec<u8>,
}

impl PasskeyAssertion {
    /// Checks a sign-in at a page of `origin` against the stored key and counter.
    pub(crate) fn verify(
        &self,
        origin: &str,
        public_key: &[u8],
        last_counter: u32,
    ) -> Result<VerifiedAnswer, PasskeyRefused> {
        let Self { client_data, authenticator_data, signature } = self;
        let answer = verify_context(origin, "webauthn.get", client_data, authenticator_data)?;

        let signed = [&authenticator_data[..], &Sha256::digest(client_data)[..]].concat();
        if !PasskeyKey::read(public_key).is_some_and(|key| key.has_signed(&signed, signature)) {
            return Err(Unknown);
        }
        // Passkeys that are synchronised between devices always say 0.
        if answer.counter <= last_counter && last_counter > 0 {
            return Err(Counter);
        }
        Ok(answer)
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct ClientData {
    r#type: String,
    challenge: String,
    origin: String,
    #[serde(default)]
    cross_origin: bool,
}

/// Checks what the browser and the authenticator say about the site and the user.
fn verify_context(
    origin: &str,
    ceremony: &str,
    client_data: &[u8],
    authenticator_data: &[u8],
) -> Result<VerifiedAnswer, PasskeyRefused> {
    let client: ClientData = serde_json::from_slice(client_data).map_err(|_| Unreadable)?;
    let (site, rest) = authenticator_data.split_first_chunk::<32>().ok_or(Unreadable)?;
    let [flags, counter @ ..] = *rest.first_chunk::<5>().ok_or(Unreadable)?;
    if client.r#type != ceremony {
        return Err(Unreadable);
    }

    let url = Url::parse(origin).map_err(|_| OtherSite)?;
    let is_own_host = url.host_str().is_some_and(|host| Sha256::digest(host)[..] == site[..]);
    if client.origin != origin || client.cross_origin || !is_own_host {
        return Err(OtherSite);
    }
    if flags & USER_PRESENT_AND_VERIFIED != USER_PRESENT_AND_VERIFIED {
        return Err(UserNotVerified);
    }
    Ok(VerifiedAnswer { challenge: client.challenge, counter: u32::from_be_bytes(counter) })
}

enum PasskeyKey {
    /// An uncompressed point of P-256.
    Es256(Vec<u8>),
    Rs256(RsaPublicKeyComponents<Vec<u8>>),
}

impl PasskeyKey {
    fn read(cose: &[u8]) -> Option<Self> {
        let key = CoseKey::from_slice(cose).ok()?;
        let (KeyType::Assigned(kind), Some(coset::Algorithm::Assigned(algorithm))) =
            (&key.kty, &key.alg)
        else {
            return None;
        };
        let get = |label: i64| {
            key.params.iter().find(|(known, _)| *known == Label::Int(label)).map(|(_, it)| it)
        };

        match (kind, algorithm) {
            (iana::KeyType::EC2, iana::Algorithm::ES256) => {
                let curve = get(iana::Ec2KeyParameter::Crv as i64)?;
                let is_p256 = *curve == Value::from(iana::EllipticCurve::P_256 as i64);
                let point = key.to_sec1_octet_string().ok()?;
                (is_p256 && point.len() == 65 && point[0] == 4).then_some(Self::Es256(point))
            }
            (iana::KeyType::RSA, iana::Algorithm::RS256) => {
                let number = |label: iana::RsaKeyParameter| {
                    let bytes = get(label as i64)?.as_bytes()?.as_slice();
                    // Some authenticators write a sign byte, which ring refuses.
                    Some(bytes.strip_prefix(&[0]).unwrap_or(bytes).to_vec())
                };
                let (n, e) = (number(iana::RsaKeyParameter::N)?, number(iana::RsaKeyParameter::E)?);
                let is_usual = (256..=1024).contains(&n.len());
                is_usual.then_some(Self::Rs256(RsaPublicKeyComponents { n, e }))
            }
            _ => None,
        }
    }

    fn has_signed(&self, message: &[u8], signature: &[u8]) -> bool {
        match self {
            Self::Es256(point) => {
                UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, point).verify(message, signature)
            }
            Self::Rs256(key) => key.verify(&RSA_PKCS1_2048_8192_SHA256, message, signature),
        }
        .is_ok()
    }
}
