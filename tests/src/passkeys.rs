//! A browser at the console's own address, with a passkey in software. It does what `session.js`
//! and an authenticator do.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use rcgen::{KeyPair, SigningKey as _};
use reqwest::Response;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

pub type FormFields = Vec<(&'static str, String)>;

/// Its counter stays 0, like that of a passkey that several devices share.
pub struct SoftwarePasskey {
    key: KeyPair,
    /// The site for which it answers.
    pub origin: String,
    /// Whether it asks for a fingerprint or a PIN.
    pub verifies_user: bool,
}

impl SoftwarePasskey {
    /// A new passkey with ES256.
    pub fn new(origin: &str) -> Self {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
        Self::from_pem(origin, &key.serialize_pem())
    }

    /// The passkey that [`Self::to_pem`] has saved.
    pub fn from_pem(origin: &str, pem: &str) -> Self {
        Self {
            key: KeyPair::from_pem(pem).unwrap(),
            origin: origin.to_owned(),
            verifies_user: true,
        }
    }

    /// Its private key.
    pub fn to_pem(&self) -> String {
        self.key.serialize_pem()
    }

    fn id_bytes(&self) -> &[u8] {
        &self.key.public_key_raw()[1..17]
    }

    /// The id of the credential.
    pub fn id(&self) -> String {
        URL_SAFE_NO_PAD.encode(self.id_bytes())
    }

    /// The client's data and the start of the authenticator's.
    fn context(&self, ceremony: &str, challenge: &str, flags: u8) -> (String, Vec<u8>) {
        let client = json!({"type": ceremony, "challenge": challenge, "origin": self.origin});
        let site = Sha256::digest(url::Url::parse(&self.origin).unwrap().host_str().unwrap());
        let flags = flags | if self.verifies_user { 5 } else { 1 };
        (client.to_string(), [&site[..], &[flags, 0, 0, 0, 0]].concat())
    }

    /// The form that registers it.
    pub fn create(&self, challenge: &str) -> FormFields {
        let (client, start) = self.context("webauthn.create", challenge, 0x40);
        let (x, y) = self.key.public_key_raw()[1..].split_at(32);
        let key = [b"\xa5\x01\x02\x03\x26\x20\x01\x21\x58\x20", x, b"\x22\x58\x20", y].concat();
        let data = [&start[..], &[0; 16], &[0, 16], self.id_bytes(), &key].concat();
        let attestation = [&b"\xa1\x68authData\x58"[..], &[data.len() as u8], &data].concat();
        vec![
            ("label", "Phone".to_owned()),
            ("clientDataJSON", URL_SAFE_NO_PAD.encode(client)),
            ("attestationObject", URL_SAFE_NO_PAD.encode(attestation)),
        ]
    }

    /// The form that signs in with it.
    pub fn sign(&self, challenge: &str) -> FormFields {
        let (client, data) = self.context("webauthn.get", challenge, 0);
        let signed = [&data[..], &Sha256::digest(&client)[..]].concat();
        let signature = self.key.sign(&signed).unwrap();
        vec![
            ("id", self.id()),
            ("clientDataJSON", URL_SAFE_NO_PAD.encode(client)),
            ("authenticatorData", URL_SAFE_NO_PAD.encode(data)),
            ("signature", URL_SAFE_NO_PAD.encode(signature)),
        ]
    }
}

pub struct MemberBrowser {
    pub http: reqwest::Client,
    /// The console's address.
    pub origin: String,
    /// `NAME=VALUE` of its session.
    pub cookie: String,
    /// The passkey of its device.
    pub passkey: SoftwarePasskey,
}

impl MemberBrowser {
    /// Has a new passkey and no session.
    pub fn at(http: reqwest::Client, origin: &str) -> Self {
        let passkey = SoftwarePasskey::new(origin);
        Self { http, origin: origin.to_owned(), cookie: String::new(), passkey }
    }

    /// Requests a page.
    pub async fn open(&self, path: &str) -> Response {
        let request = self.http.get(format!("{}{path}", self.origin));
        request.header("cookie", &self.cookie).send().await.unwrap()
    }

    /// Returns the status and the text, and keeps a cookie.
    pub async fn send(&mut self, path: &str, fields: &impl serde::Serialize) -> (u16, String) {
        let request = self.http.post(format!("{}{path}", self.origin)).form(fields);
        let request = request.header("origin", &self.origin).header("cookie", &self.cookie);
        let answer = request.send().await.unwrap();
        if let Some(cookie) = answer.headers().get("set-cookie") {
            self.cookie = cookie.to_str().unwrap().split(';').next().unwrap().to_owned();
        }
        (answer.status().as_u16(), answer.text().await.unwrap())
    }

    /// Fetches a challenge for the passkey.
    pub async fn challenge(&mut self) -> String {
        let (_, options) = self.send("/console/passkey-options", &FormFields::new()).await;
        let options: Value = serde_json::from_str(&options).unwrap();
        options["challenge"].as_str().unwrap().to_owned()
    }

    /// Follows an invitation, and registers the passkey.
    pub async fn accept(&mut self, link: &str) -> (u16, String) {
        let challenge = self.challenge().await;
        let mut fields = self.passkey.create(&challenge);
        fields.push(("secret", link.split_once('#').unwrap().1.to_owned()));
        self.send("/console/invitation", &fields).await
    }

    /// Signs in with the passkey.
    pub async fn log_in(&mut self) -> (u16, String) {
        let challenge = self.challenge().await;
        let fields = self.passkey.sign(&challenge);
        self.send("/console/login", &fields).await
    }
}
