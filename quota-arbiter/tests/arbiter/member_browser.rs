//! A browser at the console's own address, with a passkey in software. It does what `session.js`
//! and an authenticator do.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use reqwest::{Method, Response};
use ring::{
    rand::SystemRandom,
    signature::{ECDSA_P256_SHA256_ASN1_SIGNING as ES256, EcdsaKeyPair, KeyPair as _},
};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use super::arbiter_cluster::ArbiterCluster;

pub(super) type FormFields = Vec<(&'static str, String)>;

/// Its counter stays 0, like that of a passkey that several devices share.
pub(super) struct SoftwarePasskey {
    key: EcdsaKeyPair,
    /// The site for which it answers.
    pub(super) origin: String,
    pub(super) verifies_user: bool,
}

impl SoftwarePasskey {
    pub(super) fn new(origin: &str) -> Self {
        let random = SystemRandom::new();
        let secret = EcdsaKeyPair::generate_pkcs8(&ES256, &random).unwrap();
        let key = EcdsaKeyPair::from_pkcs8(&ES256, secret.as_ref(), &random).unwrap();
        Self { key, origin: origin.to_owned(), verifies_user: true }
    }

    fn id_bytes(&self) -> &[u8] {
        &self.key.public_key().as_ref()[1..17]
    }

    pub(super) fn id(&self) -> String {
        URL_SAFE_NO_PAD.encode(self.id_bytes())
    }

    /// The client's data and the start of the authenticator's.
    fn context(&self, ceremony: &str, challenge: &str, flags: u8) -> (String, Vec<u8>) {
        let client = json!({"type": ceremony, "challenge": challenge, "origin": self.origin});
        let site = Sha256::digest(url::Url::parse(&self.origin).unwrap().host_str().unwrap());
        let flags = flags | if self.verifies_user { 5 } else { 1 };
        (client.to_string(), [&site[..], &[flags, 0, 0, 0, 0]].concat())
    }

    pub(super) fn create(&self, challenge: &str) -> FormFields {
        let (client, start) = self.context("webauthn.create", challenge, 0x40);
        let (x, y) = self.key.public_key().as_ref()[1..].split_at(32);
        let key = [b"\xa5\x01\x02\x03\x26\x20\x01\x21\x58\x20", x, b"\x22\x58\x20", y].concat();
        let data = [&start[..], &[0; 16], &[0, 16], self.id_bytes(), &key].concat();
        let attestation = [&b"\xa1\x68authData\x58"[..], &[data.len() as u8], &data].concat();
        vec![
            ("label", "Phone".to_owned()),
            ("clientDataJSON", URL_SAFE_NO_PAD.encode(client)),
            ("attestationObject", URL_SAFE_NO_PAD.encode(attestation)),
        ]
    }

    pub(super) fn sign(&self, challenge: &str) -> FormFields {
        let (client, data) = self.context("webauthn.get", challenge, 0);
        let signed = [&data[..], &Sha256::digest(&client)[..]].concat();
        let signature = self.key.sign(&SystemRandom::new(), &signed).unwrap();
        vec![
            ("id", self.id()),
            ("clientDataJSON", URL_SAFE_NO_PAD.encode(client)),
            ("authenticatorData", URL_SAFE_NO_PAD.encode(data)),
            ("signature", URL_SAFE_NO_PAD.encode(signature)),
        ]
    }
}

pub(super) struct MemberBrowser {
    pub(super) http: reqwest::Client,
    pub(super) origin: String,
    pub(super) cookie: String,
    pub(super) passkey: SoftwarePasskey,
}

/// Invites a member as the command does. Returns the link.
pub(super) async fn invite(cluster: &ArbiterCluster, name: &str, roles: &[&str]) -> String {
    let (path, body) = (format!("/v1/team/{name}/invitation"), json!({"roles": roles}));
    let mut reply = Value::Null;
    tests::wait_until("the leader makes a link", async || {
        reply = cluster.send_to_leader(Method::POST, &path, Some(&body)).await.1;
        reply["link"].is_string()
    })
    .await;
    reply["link"].as_str().unwrap().to_owned()
}

impl MemberBrowser {
    /// At the first arbiter, without a session.
    pub(super) fn new(cluster: &ArbiterCluster) -> Self {
        let (http, origin) = (cluster.authority.client(None), cluster.console_url(1));
        Self { http, passkey: SoftwarePasskey::new(&origin), origin, cookie: String::new() }
    }

    pub(super) async fn join(cluster: &ArbiterCluster, name: &str, roles: &[&str]) -> Self {
        let mut browser = Self::new(cluster);
        assert_eq!(browser.accept(&invite(cluster, name, roles).await).await.0, 204);
        browser
    }

    pub(super) async fn open(&self, path: &str) -> Response {
        let request = self.http.get(format!("{}{path}", self.origin));
        request.header("cookie", &self.cookie).send().await.unwrap()
    }

    /// Returns the status and the text, and keeps a cookie.
    pub(super) async fn send(
        &mut self,
        path: &str,
        fields: &impl serde::Serialize,
    ) -> (u16, String) {
        let request = self.http.post(format!("{}{path}", self.origin)).form(fields);
        let request = request.header("origin", &self.origin).header("cookie", &self.cookie);
        let answer = request.send().await.unwrap();
        if let Some(cookie) = answer.headers().get("set-cookie") {
            self.cookie = cookie.to_str().unwrap().split(';').next().unwrap().to_owned();
        }
        (answer.status().as_u16(), answer.text().await.unwrap())
    }

    pub(super) async fn challenge(&mut self) -> String {
        let (_, options) = self.send("/console/passkey-options", &FormFields::new()).await;
        let options: Value = serde_json::from_str(&options).unwrap();
        options["challenge"].as_str().unwrap().to_owned()
    }

    pub(super) async fn accept(&mut self, link: &str) -> (u16, String) {
        let challenge = self.challenge().await;
        let mut fields = self.passkey.create(&challenge);
        fields.push(("secret", link.split_once('#').unwrap().1.to_owned()));
        self.send("/console/invitation", &fields).await
    }

    pub(super) async fn log_in(&mut self) -> (u16, String) {
        let challenge = self.challenge().await;
        let fields = self.passkey.sign(&challenge);
        self.send("/console/login", &fields).await
    }
}
