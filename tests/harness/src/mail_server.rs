//! A mail server for tests: accepts every mail over SMTP and keeps it in memory.
//!
//! One task per connection adds to the list of mails, which they share with the test. The mail
//! viewer of a local cluster receives its mails with the same function, `receive_mails`.

use anyhow::{Result, ensure};
use local::StateWait;
use local::servers::own_address;
use parking_lot::Mutex;
use sandbox::mail_viewer::MailMessage;
use sandbox::smtp::receive_mails;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use tokio::net::TcpListener;
use tokio_util::sync::{CancellationToken, DropGuard};

/// A mail that a client has sent completely.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ReceivedMail {
    /// Addresses that it is for.
    pub recipients: Vec<String>,
    /// Headers and body, without the HTML and its pictures. Line breaks are `\n`, and lines that
    /// the encoding had wrapped are whole.
    pub content: String,
    /// The plain text, decoded.
    pub text: String,
    /// The HTML, with its pictures as `data:` addresses.
    pub html: String,
    /// Whether the server accepted it.
    pub is_accepted: bool,
}

impl ReceivedMail {
    /// Value of a header; empty if it is missing.
    pub fn header(&self, name: &str) -> &str {
        let headers = self.content.split("\n\n").next().unwrap_or_default();
        let mut values = headers.lines().filter_map(|line| line.split_once(": "));
        values.find(|(known, _)| *known == name).map_or("", |(_, value)| value)
    }

    /// With the variable `SCREENSHOTS`, saves the HTML in `target/screenshots`.
    pub fn save_for_review(&self, name: &str) -> Result<()> {
        if std::env::var_os("SCREENSHOTS").is_some() {
            let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../target/screenshots");
            std::fs::create_dir_all(&folder)?;
            std::fs::write(folder.join(format!("mail-{name}.html")), &self.html)?;
        }
        Ok(())
    }
}

#[derive(Debug, Default)]
struct MailServerState {
    mails: Mutex<Vec<ReceivedMail>>,
    to_refuse: AtomicU32,
}

/// A running mail server. It ends when it is dropped.
#[derive(Debug)]
pub struct MailServer {
    address: SocketAddr,
    state: Arc<MailServerState>,
    _stop: DropGuard,
}

impl MailServer {
    /// Starts a server on a free port.
    pub async fn start() -> Result<Self> {
        let listener = TcpListener::bind((own_address(), 0)).await?;
        let (address, state) = (listener.local_addr()?, Arc::<MailServerState>::default());
        let (stop, shared) = (CancellationToken::new(), state.clone());
        tokio::spawn(stop.clone().run_until_cancelled_owned(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let state = shared.clone();
                let add = move |recipients, content: String| state.add(recipients, &content);
                tokio::spawn(receive_mails(stream, add));
            }
        }));
        Ok(Self { address, state, _stop: stop.drop_guard() })
    }

    /// Address for the setting `mail.smtp_url` of a region node.
    pub fn url(&self) -> String {
        format!("smtp://{}", self.address)
    }

    /// Refuses the next mails for the moment, after their content has arrived.
    pub fn refuse_next(&self, mails: u32) {
        self.state.to_refuse.store(mails, Ordering::Relaxed);
    }

    /// The mails for one address so far.
    pub fn mails_to(&self, address: &str) -> Vec<ReceivedMail> {
        let mails = self.state.mails.lock();
        mails.iter().filter(|mail| mail.recipients == [address]).cloned().collect()
    }

    /// The one-time codes in the mails for one address so far.
    pub fn one_time_codes(&self, address: &str) -> Vec<String> {
        let is_code = |line: &&str| line.len() == 8 && line.bytes().all(|it| it.is_ascii_digit());
        let mails = self.mails_to(address);
        mails.iter().filter_map(|mail| mail.text.lines().find(is_code)).map(Into::into).collect()
    }

    /// Of each mail for one address so far, path and query of the first link that contains `part`.
    pub fn linked_paths(&self, address: &str, part: &str) -> Vec<String> {
        let path_in = |mail: &ReceivedMail| {
            let link = mail.text.split_whitespace().find(|word| word.contains(part))?;
            Some(format!("/{}", link.splitn(4, '/').nth(3)?))
        };
        self.mails_to(address).iter().filter_map(path_in).collect()
    }

    /// Waits until there are this many mails, and returns all.
    pub async fn wait_for(&self, count: usize) -> Result<Vec<ReceivedMail>> {
        let check = || async {
            let mails = self.state.mails.lock().clone();
            ensure!(mails.len() >= count, "waited for {count} mails: {mails:?}");
            Ok(mails)
        };
        StateWait::seconds(20).every_ms(20).until_ok(check).await
    }
}

impl MailServerState {
    /// Keeps a mail. Returns whether the client may take it for accepted.
    fn add(&self, recipients: Vec<String>, content: &str) -> bool {
        let refused = self
            .to_refuse
            .try_update(Ordering::Relaxed, Ordering::Relaxed, |left| left.checked_sub(1));
        let is_accepted = refused.is_err();
        let MailMessage { text, html, .. } = MailMessage::parse(content);
        // In headers, an encoded word may end a line with `=`, too.
        let (headers, body) = content.split_once("\n\n").unwrap_or((content, ""));
        let body = without_html(body).unwrap_or_else(|| body.to_owned());
        let content = format!("{headers}\n\n{}", body.replace("=\n", ""));
        self.mails.lock().push(ReceivedMail { recipients, content, text, html, is_accepted });
        is_accepted
    }
}

/// Cuts out the part with the HTML and its pictures, which repeats the texts and links.
fn without_html(body: &str) -> Option<String> {
    let (before, rest) = body.split_once("Content-Type: multipart/related")?;
    let boundary = rest.split_once("boundary=\"")?.1.split('"').next()?;
    Some(format!("{before}{}", rest.split_once(&format!("--{boundary}--"))?.1))
}
