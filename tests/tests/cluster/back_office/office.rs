//! The cluster of the back office's scenario, and a client of its console.

use crate::support::{join, run_ops_json, wait_until_stocked};
use harness::local::testing::temporary_folder;
use harness::mail_server::MailServer;
use harness::{TestCluster, TestClusterSpec};
use reqwest::RequestBuilder;
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use tests::buyer::{Buyer, pay};

const SELLER: &str = "[seller]\nname = 'Hall Ltd'\naddress = 'Street 1'\nvat_id = 'XX000000000'\n";

/// Three regions with a seller and a mail server, and one arbiter.
pub(super) struct Office {
    pub(super) cluster: TestCluster,
    pub(super) mail: MailServer,
}

impl Office {
    /// Also adds two people of `finance`: all servers know `ann`, only the arbiter `stranger`.
    pub(super) async fn start() -> Self {
        let spec = TestClusterSpec { arbiters: 1, ..TestClusterSpec::default() };
        let cluster = TestCluster::start_without_nodes(spec, temporary_folder("cluster").unwrap());
        let (cluster, mail) = (cluster.await.unwrap(), MailServer::start().await.unwrap());
        let mut office = Self { cluster, mail };
        office.add_person("stranger").await;
        let ann = office.add_person("ann").await;

        let Self { cluster, mail } = &mut office;
        cluster.arbiters[0].kill();
        cluster.restart_arbiter(1).unwrap();
        cluster.wait_until_arbiters_ready().await.unwrap();
        let mail = format!("[mail]\nsmtp_url = '{}'\nfrom = 'tickets@shop.example'\n", mail.url());
        for region in &cluster.regions {
            let entry = ann["regions"][region.region.as_str()].as_str().unwrap();
            append(region.node.config(), &[entry, mail.as_str(), SELLER].concat());
        }
        (0..cluster.regions.len()).for_each(|at| cluster.restart_node(at).unwrap());
        cluster.wait_until_ready().await.unwrap();
        office
    }

    /// Configures the arbiter, and returns the entries of all servers.
    async fn add_person(&self, name: &str) -> Value {
        let out = self.profile_of(name);
        let line = ["token", "add", name, "--role", "finance", "--out", out.to_str().unwrap()];
        let entries = run_ops_json(&self.cluster, &line).await;
        append(self.cluster.arbiters[0].config(), entries["arbiters"].as_str().unwrap());
        entries
    }

    /// The folder that `token add` wrote.
    pub(super) fn profile_of(&self, name: &str) -> PathBuf {
        self.cluster.write_cluster_file().unwrap().join(name)
    }

    /// Logs a person in, see [`TestCluster::person_token`].
    pub(super) async fn log_in(&self, person: &str) -> ConsoleClient {
        let http = self.cluster.operator_files().anonymous_client().unwrap();
        // The arbiter closes a connection that is idle during other steps.
        let http = http.pool_max_idle_per_host(0).build().unwrap();
        let origin = self.cluster.members().remove(0).operator_url;
        let request = http.post(format!("{origin}/console/login")).header("origin", &origin);
        let token = self.cluster.person_token(person).unwrap();
        let answer = request.form(&[("token", token)]).send().await.unwrap();
        let cookie = answer.headers()["set-cookie"].to_str().unwrap().split(';').next().unwrap();
        ConsoleClient { cookie: cookie.to_owned(), http, origin }
    }

    /// Signs the member `local-admin` in, with the link of a local cluster.
    pub(super) async fn sign_in_member(&self) -> ConsoleClient {
        let arbiters = self.cluster.operator().unwrap();
        let invited: Value = arbiters.post("/v1/local-link", &json!({})).await.unwrap();
        let (page, secret) = invited["link"].as_str().unwrap().split_once('#').unwrap();
        let origin = page.strip_suffix("/console/invitation").unwrap().to_owned();
        let http = self.cluster.operator_files().anonymous_client().unwrap().https_only(false);
        let http = http.pool_max_idle_per_host(0).build().unwrap();
        let request = http.post(page).header("origin", &origin).form(&[("secret", secret)]);
        let answer = request.send().await.unwrap().error_for_status().unwrap();
        let cookie = answer.headers()["set-cookie"].to_str().unwrap().split(';').next().unwrap();
        ConsoleClient { cookie: cookie.to_owned(), http, origin }
    }

    /// Creates a concert, and waits until every region has tickets of all its tiers.
    pub(super) async fn open_concert(&self, concert: &str, definition: Value) {
        self.cluster.create_concert(concert, definition).await.unwrap();
        wait_until_stocked(&self.cluster, concert).await;
    }

    /// Buys in one region, under the name before the address's `@`. Returns the sold reservation.
    pub(super) async fn buy(
        &self,
        at: usize,
        concert: &str,
        tier: &str,
        quantity: u32,
        email: &str,
    ) -> (Buyer, Value) {
        let (buyer, id) = join(&self.cluster, at, concert, tier, quantity).await;
        buyer.until(&id, &["held"]).await;
        let contact = json!({ "name": email.split('@').next(), "email": email });
        let given = buyer.call("PUT", &format!("/v1/reservations/{id}/contact"), &contact).await;
        assert!(given.status < 300, "{}", given.text());
        pay(self.cluster.http(), &self.cluster.sandbox_url, &buyer.payment(&id).await).await;
        let sold = buyer.until(&id, &["sold"]).await;
        (buyer, sold)
    }
}

fn append(file: &Path, lines: &str) {
    std::fs::write(file, std::fs::read_to_string(file).unwrap() + "\n" + lines).unwrap();
}

/// A browser with a session, which follows no redirect.
pub(super) struct ConsoleClient {
    http: reqwest::Client,
    origin: String,
    cookie: String,
}

#[derive(Debug)]
pub(super) struct ConsoleAnswer {
    pub(super) status: u16,
    /// Empty unless the answer is a redirect.
    pub(super) location: String,
    pub(super) text: String,
    pub(super) bytes: Vec<u8>,
}

impl ConsoleClient {
    pub(super) async fn get(&self, path: &str) -> ConsoleAnswer {
        self.send(self.http.get(format!("{}{path}", self.origin))).await
    }

    pub(super) async fn post(&self, path: &str, fields: &[(&str, &str)]) -> ConsoleAnswer {
        self.send(self.http.post(format!("{}{path}", self.origin)).form(fields)).await
    }

    /// Posts a form with one file.
    pub(super) async fn upload(
        &self,
        path: &str,
        fields: &[(&str, &str)],
        (field, file_name, file): (&str, &str, &[u8]),
    ) -> ConsoleAnswer {
        let (part, mut head) = ("--next-part\r\nContent-Disposition: form-data", String::new());
        for (name, text) in fields {
            head += &format!("{part}; name=\"{name}\"\r\n\r\n{text}\r\n");
        }
        head += &format!("{part}; name=\"{field}\"; filename=\"{file_name}\"\r\n\r\n");
        let body = [head.as_bytes(), file, b"\r\n--next-part--\r\n".as_slice()].concat();
        let request = self.http.post(format!("{}{path}", self.origin)).body(body);
        self.send(request.header("content-type", "multipart/form-data; boundary=next-part")).await
    }

    async fn send(&self, request: RequestBuilder) -> ConsoleAnswer {
        let request = request.header("origin", &self.origin).header("cookie", &self.cookie);
        let answer = request.header("accept", "text/html").send().await.unwrap();
        let location = answer.headers().get("location").map(|it| it.to_str().unwrap().to_owned());
        let (status, location) = (answer.status().as_u16(), location.unwrap_or_default());
        let bytes = answer.bytes().await.unwrap().to_vec();
        let text = String::from_utf8_lossy(&bytes).into_owned();
        ConsoleAnswer { status, location, text, bytes }
    }
}

impl ConsoleAnswer {
    #[track_caller]
    pub(super) fn assert_shows(&self, expected: u16, words: &str) {
        let Self { status, location, text, .. } = self;
        assert!(*status == expected && text.contains(words), "{words}: {status} {location}{text}");
    }

    /// The value of the first input of this name.
    #[track_caller]
    pub(super) fn field(&self, name: &str) -> String {
        let input = self.text.split('<').find(|tag| tag.contains(&format!(" name=\"{name}\"")));
        let value = input.and_then(|tag| tag.split_once(" value=\"")?.1.split('"').next());
        value.unwrap_or_else(|| panic!("no field {name} in {}", self.text)).to_owned()
    }
}
