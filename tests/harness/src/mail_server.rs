//! A mail server for tests: accepts every mail over SMTP and keeps it in memory.
//!
//! One task per connection adds to the list of mails, which they share with the test. The mail
//! viewer of a local cluster receives its mails with the same function, `receive_mails`.

use crate::local::own_address;
use anyhow::{Result, bail};
use parking_lot::Mutex;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::{CancellationToken, DropGuard};

/// Size of a mail. One with tickets has up to a few hundred kilobytes.
const MAIL_SIZE_MAX_BYTES: u64 = 2 * 1024 * 1024;

/// A mail that a client has sent completely.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ReceivedMail {
    /// Addresses that it is for.
    pub recipients: Vec<String>,
    /// Headers and body. Line breaks are `\n`, and lines that the encoding had wrapped are whole.
    pub content: String,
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

    /// Waits until there are this many mails, and returns all.
    pub async fn wait_for(&self, count: usize) -> Result<Vec<ReceivedMail>> {
        let begun = Instant::now();
        loop {
            let mails = self.state.mails.lock().clone();
            if mails.len() >= count {
                return Ok(mails);
            }
            if begun.elapsed() > Duration::from_secs(20) {
                bail!("waited for {count} mails: {mails:?}");
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
}

impl MailServerState {
    /// Keeps a mail. Returns whether the client may take it for accepted.
    fn add(&self, recipients: Vec<String>, content: &str) -> bool {
        let refused = self
            .to_refuse
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, |left| left.checked_sub(1));
        let is_accepted = refused.is_err();
        // In headers, an encoded word may end a line with `=`, too.
        let (headers, body) = content.split_once("\n\n").unwrap_or((content, ""));
        let content = format!("{headers}\n\n{}", body.replace("=\n", ""));
        self.mails.lock().push(ReceivedMail { recipients, content, is_accepted });
        is_accepted
    }
}

/// Talks to one SMTP client. Passes the recipients and the content of each mail to `accept`, with
/// `\n` as line breaks. If that returns `false`, the client is asked to try again later.
pub(crate) async fn receive_mails(
    stream: TcpStream,
    mut accept: impl FnMut(Vec<String>, String) -> bool,
) -> std::io::Result<()> {
    let mut stream = BufReader::new(stream);
    stream.write_all(b"220 ready\r\n").await?;
    let (mut recipients, mut line) = (Vec::new(), String::new());
    while stream.read_line(&mut line).await? > 0 {
        let command = line.trim_end().to_owned();
        line.clear();
        let answer = match command.split([' ', ':']).next().unwrap_or_default() {
            "EHLO" | "RSET" | "NOOP" => "250 ok",
            "MAIL" => {
                recipients.clear();
                "250 ok"
            }
            "RCPT" => {
                let address = command.split(['<', '>']).nth(1).unwrap_or_default();
                recipients.push(address.to_owned());
                "250 ok"
            }
            "DATA" => {
                stream.write_all(b"354 go on\r\n").await?;
                let content = read_content(&mut stream).await?;
                let is_accepted = accept(std::mem::take(&mut recipients), content);
                if is_accepted { "250 accepted" } else { "451 try again later" }
            }
            "QUIT" => return stream.write_all(b"221 bye\r\n").await,
            _ => "502 unknown command",
        };
        stream.write_all(format!("{answer}\r\n").as_bytes()).await?;
    }
    Ok(())
}

/// Reads up to the line that has only a dot. Fails if the mail is too large or incomplete.
async fn read_content(stream: &mut BufReader<TcpStream>) -> std::io::Result<String> {
    let (mut content, mut line) = (String::new(), String::new());
    let mut stream = stream.take(MAIL_SIZE_MAX_BYTES);
    while stream.read_line(&mut line).await? > 0 {
        if line == ".\r\n" {
            return Ok(content.replace("\r\n", "\n"));
        }
        content.push_str(line.strip_prefix('.').unwrap_or(&line));
        line.clear();
    }
    Err(std::io::ErrorKind::UnexpectedEof.into())
}
