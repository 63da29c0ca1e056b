//! An OpenID Connect provider of other authors, and shops that sign their buyers in with it.

use harness::local::own_address;
use harness::local::python_program::PYTHON_WITH_OIDC_PROVIDER;
use harness::{TestRegion, TestRegionSpec};
use serde_json::{Value, json};
use std::io::{BufRead as _, BufReader};
use std::net::SocketAddr;
use std::process::{Child, Command, Stdio};
use tempfile::NamedTempFile;
use tests::proxy::free_address;

/// The provider's process. Ann and Ben have verified their phones, and Eve has not.
pub(crate) struct OidcProvider {
    process: Child,
    pub(crate) url: String,
    /// The only address of a shop that the provider knows.
    pub(crate) shop: SocketAddr,
    pub(crate) client_id: String,
    pub(crate) client_secret: String,
    secret_file: NamedTempFile,
}

impl OidcProvider {
    pub(crate) async fn start() -> Self {
        Self::start_with("client_secret_basic").await
    }

    /// A provider that takes the client's secret only by this method.
    pub(crate) async fn start_with(method: &str) -> Self {
        let mut python = Command::new(PYTHON_WITH_OIDC_PROVIDER.path().unwrap());
        python.args(["-c", include_str!("identity_provider.py"), &own_address().to_string()]);
        // Authlib otherwise refuses plain HTTP.
        python.env("AUTHLIB_INSECURE_TRANSPORT", "1").stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut process = python.spawn().unwrap();
        let port = BufReader::new(process.stdout.take().unwrap()).lines().next();
        let url = format!("http://{}:{}", own_address(), port.expect("no provider").unwrap());

        let (http, shop) = (harness::cluster::client::http().unwrap(), free_address());
        for (user, is_verified) in [("ann", true), ("ben", true), ("eve", false)] {
            let claims = json!({ "phone_number_verified": is_verified });
            let stored = http.put(format!("{url}/users/{user}")).json(&claims).send().await;
            stored.unwrap().error_for_status().unwrap();
        }
        let registration = json!({ "redirect_uris": [format!("http://{shop}/sign-in/done")],
            "token_endpoint_auth_method": method });
        let client = http.post(format!("{url}/oauth2/clients")).json(&registration).send().await;
        let client: Value = client.unwrap().json().await.unwrap();
        let [client_id, client_secret] =
            ["client_id", "client_secret"].map(|key| client[key].as_str().unwrap().to_owned());
        let secret_file = NamedTempFile::new().unwrap();
        std::fs::write(&secret_file, &client_secret).unwrap();
        Self { process, url, shop, client_id, client_secret, secret_file }
    }

    /// A region at the known address that demands verified phones.
    pub(crate) fn region_spec(&self) -> TestRegionSpec {
        let (Self { url, client_id, .. }, secret_file) = (self, self.secret_file.path().display());
        let extra_config = format!(
            "\n[jwt]\njwks_url = '{url}/jwks'\nissuer = '{url}'\naudience = '{client_id}'\n\
             authorize_url = '{url}/oauth2/authorize'\ntoken_url = '{url}/oauth2/token'\n\
             client_secret_file = '{secret_file}'\nrequired_claim = 'phone_number_verified'\n"
        );
        TestRegionSpec { public: Some(self.shop), extra_config, ..TestRegionSpec::default() }
    }

    pub(crate) async fn start_region(&self) -> TestRegion {
        TestRegion::start(self.region_spec()).await.unwrap()
    }

    pub(crate) fn stop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Drop for OidcProvider {
    fn drop(&mut self) {
        self.stop();
    }
}
