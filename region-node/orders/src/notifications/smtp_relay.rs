//! Hands mails to the mail server, and decides which of its refusals are final.
//!
//! A connection is kept only after the server has accepted its mail. After a timeout, the late
//! answer to one mail would otherwise be taken for the answer to the next, which could be lost. So
//! each connection has a pool of lettre to itself, which is dropped with it.

use super::mail_config::{mails_per_s, unknown_parameters};
use super::mail_pace::MailPace;
use super::server_health::{MailServerFault, MailServerHealth};
use super::sql::delivery::DeliveryResult;
use crate::limits;
use common::errors::root_cause;
use lettre::transport::smtp::authentication::Credentials;
use lettre::transport::smtp::{AsyncSmtpTransportBuilder, Error as SmtpError, PoolConfig};
use lettre::{AsyncSmtpTransport, AsyncTransport as _, Message, Tokio1Executor};
use parking_lot::Mutex;
use percent_encoding::percent_decode_str;
use std::sync::Arc;
use std::time::{Duration, Instant};
use url::Url;

/// Status codes that blame the recipient (RFC 3463, RFC 7505): no such mailbox or domain, bad
/// syntax, moved, a domain without mail, a disabled mailbox.
const REFUSED_RECIPIENT: [&str; 6] = ["5.1.1", "5.1.2", "5.1.3", "5.1.6", "5.1.10", "5.2.1"];
/// Status codes of a server that accepts no mails or is congested (RFC 3463). Gmail answers
/// `5.4.5` above its daily limit: <https://support.google.com/a/answer/3726730>.
const THROTTLING_STATUSES: [&str; 3] = ["4.3.2", "4.4.5", "5.4.5"];
/// Rate limits have no code of their own. Each phrase has a space, so no address matches it. The
/// first is from <https://docs.aws.amazon.com/ses/latest/dg/manage-sending-quotas-errors.html>.
/// Gmail's answer to many logins is in <https://github.com/gobuffalo/buffalo/issues/1813>.
const THROTTLING_PHRASES: [&str; 5] =
    ["throttling failure", "rate limit", "too many messages", "too much mail", "too many login"];
/// Reply codes that refuse the login, or demand one (RFC 4954).
const LOGIN_CODES: [&str; 6] = ["432", "454", "530", "534", "535", "538"];

/// The mail server. Cheap to clone.
#[derive(Clone)]
pub(super) struct SmtpRelay {
    settings: AsyncSmtpTransportBuilder,
    /// Connections without a mail in progress, the latest last.
    kept: Arc<Mutex<Vec<AsyncSmtpTransport<Tokio1Executor>>>>,
    pace: Arc<Mutex<MailPace>>,
    health: Arc<Mutex<MailServerHealth>>,
}

impl SmtpRelay {
    /// Connects only when a mail is sent.
    pub(super) fn new(url: &Url, password: Option<&str>) -> Result<Self, SmtpError> {
        for parameter in unknown_parameters(url) {
            tracing::warn!(key = "mail.smtp_url", %parameter, "mail.parameter_unknown");
        }

        let server = common::smtp_url::for_lettre(url);
        let mut smtp = AsyncSmtpTransport::<Tokio1Executor>::from_url(server.as_str())?;
        if let Some(password) = password {
            let user = percent_decode_str(url.username()).decode_utf8_lossy();
            smtp = smtp.credentials(Credentials::new(user.into_owned(), password.to_owned()));
        }
        let pace = Arc::new(Mutex::new(MailPace::new(mails_per_s(url), Instant::now())));
        let pool = PoolConfig::new().max_size(1).idle_timeout(limits::MAIL_CONNECTION_IDLE_MAX);
        let settings = smtp.timeout(Some(limits::DELIVERY_TIMEOUT)).pool_config(pool);
        let health = Arc::new(Mutex::new(MailServerHealth::new(Instant::now())));
        Ok(Self { settings, kept: Arc::default(), pace, health })
    }

    /// Connects and logs in, and sends no mail.
    pub(super) async fn check_login(&self) -> Result<bool, SmtpError> {
        self.settings.clone().build::<Tokio1Executor>().test_connection().await
    }

    pub(super) fn fault(&self) -> Option<MailServerFault> {
        self.health.lock().fault(Instant::now())
    }

    /// Logs in whenever the server has been unused for a while. Never ends.
    pub(super) async fn watch(&self, is_sale_near: impl Fn() -> bool) {
        loop {
            tokio::time::sleep(limits::MAIL_PROBE_REPEAT / 2).await;
            let is_due = self.health.lock().needs_probe(is_sale_near(), Instant::now());
            if is_due {
                self.probe().await;
            }
        }
    }

    async fn probe(&self) {
        let answer = tokio::time::timeout(limits::MAIL_PROBE_TIMEOUT, self.check_login()).await;
        let login = match answer {
            Ok(Ok(true)) => Ok(()),
            Ok(Ok(false)) => Err("the mail server closed the connection".to_owned()),
            Ok(Err(error)) => Err(explain_failure(&error).text().unwrap_or_default().to_owned()),
            Err(_) => Err("no answer in time".to_owned()),
        };
        self.health.lock().note_probe(login, Instant::now());
    }

    /// The rest of the pause after a throttling answer, or while the server is unavailable.
    pub(super) fn remaining_pause(&self) -> Duration {
        self.pace.lock().remaining_pause(Instant::now())
    }

    /// Waits for the mail's turn, and makes one attempt.
    pub(super) async fn send(&self, message: Message) -> DeliveryResult {
        let wait = self.pace.lock().take_turn(Instant::now());
        tokio::time::sleep(wait).await;

        let id = message.headers().get_raw("Message-ID").unwrap_or_default().to_owned();
        let kept = self.kept.lock().pop();
        let transport = kept.unwrap_or_else(|| self.settings.clone().build());
        let sent = tokio::time::timeout(limits::DELIVERY_TIMEOUT, transport.send(message)).await;
        let result = match sent {
            Ok(Ok(_)) => {
                // Another task returns the connection to its pool.
                tokio::task::yield_now().await;
                self.kept.lock().push(transport);
                DeliveryResult::Delivered
            }
            Ok(Err(error)) => explain_failure(&error),
            Err(_) => DeliveryResult::unavailable("no answer in time"),
        };

        let result = self.health.lock().note_mail(&id, result, Instant::now());
        if result.is_throttled() {
            self.pace.lock().pause(Instant::now(), limits::MAIL_THROTTLE_PAUSE);
        } else if result.is_unavailable() {
            let lasted = self.fault().map_or(Duration::ZERO, |fault| fault.lasted);
            let pause = (lasted / 10).clamp(limits::MAIL_THROTTLE_PAUSE, limits::MAIL_OUTAGE_PAUSE);
            self.pace.lock().pause(Instant::now(), pause);
        }
        result
    }
}

/// Whether an answer asks for fewer mails. `421` closes the service (RFC 5321). The statuses
/// `x.1.x` and `x.2.x` are about one address or mailbox (RFC 3463), whatever their text says.
fn is_throttling(code: &str, status: &str, answer: &str) -> bool {
    if matches!(status.split('.').nth(1), Some("1" | "2")) {
        return false;
    }
    let answer = answer.to_lowercase();
    code == "421"
        || THROTTLING_STATUSES.contains(&status)
        || THROTTLING_PHRASES.into_iter().any(|phrase| answer.contains(phrase))
}

/// Only a refused recipient is final. A reply code alone does not show that: servers also answer
/// `550` and `554` to an unverified sender, or above a daily limit.
///
/// Keeps only the codes of an answer, because its text may contain the buyer's address.
fn explain_failure(error: &SmtpError) -> DeliveryResult {
    let cause = root_cause(error);
    let code = match error.status() {
        Some(code) => code,
        None if error.is_response() => return DeliveryResult::unavailable("a malformed answer"),
        // For instance, the server cannot take an address with letters beyond ASCII.
        None if error.is_client() => return DeliveryResult::Failed(cause),
        None => return DeliveryResult::unavailable(&cause),
    };
    let is_status = |word: &&str| word.split('.').all(|part| part.parse::<u16>().is_ok());
    let status = cause.split_whitespace().next().filter(is_status).unwrap_or_default();
    let text = format!("the mail server answered {code} {status}").trim_end().to_owned();
    if is_throttling(&code.to_string(), status, &cause) {
        return DeliveryResult::throttled(&text);
    }
    if LOGIN_CODES.contains(&code.to_string().as_str()) {
        return DeliveryResult::unavailable(&text);
    }
    match error.is_permanent() && REFUSED_RECIPIENT.contains(&status) {
        true => DeliveryResult::Refused(text),
        false => DeliveryResult::Failed(text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::Engine as _;
    use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
    use tokio::net::TcpListener;

    fn mail(text: &str) -> Message {
        let ann = || "ann@example.org".parse().unwrap();
        Message::builder().from(ann()).to(ann()).body(text.to_owned()).unwrap()
    }

    #[tokio::test]
    async fn a_connection_is_kept_until_a_mail_fails_or_the_server_closes_it() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("smtp://{}", listener.local_addr().unwrap());
        let (accepted, mut connections) = tokio::sync::mpsc::unbounded_channel();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let accept = |_, content: String| !content.contains("refuse");
                let server = tokio::spawn(sandbox::smtp::receive_mails(stream, accept));
                accepted.send(server).unwrap();
            }
        });

        let relay = SmtpRelay::new(&url.parse().unwrap(), None).unwrap();
        for (text, opened) in [("a", 1), ("b", 1), ("refuse", 1), ("c", 2), ("d", 2)] {
            let is_delivered = relay.send(mail(text)).await == DeliveryResult::Delivered;
            assert_eq!((is_delivered, connections.len()), (text != "refuse", opened), "{text}");
        }
        while let Ok(server) = connections.try_recv() {
            server.abort();
        }
        assert_eq!(relay.send(mail("e")).await, DeliveryResult::Delivered);
        assert_eq!(connections.len(), 1);
    }

    /// Sends a mail to a server that refuses one command. Also returns the line that it refused.
    async fn send(refused: &str, refusal: &str) -> (DeliveryResult, String) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let url = format!("smtp://shop%40example.org@{address}?mails_per_s=14&unknown=1");
        let server = async {
            let mut client = BufReader::new(listener.accept().await.unwrap().0);
            let (mut answer, mut line) = ("220 ready", String::new());
            while !line.starts_with(refused) {
                client.write_all(format!("{answer}\r\n").as_bytes()).await.unwrap();
                line.clear();
                client.read_line(&mut line).await.unwrap();
                answer =
                    if &line[..4] == "EHLO" { "250-hello\r\n250 AUTH PLAIN" } else { "250 ok" };
            }
            client.write_all(format!("{refusal}\r\n").as_bytes()).await.unwrap();
            line
        };
        let relay = SmtpRelay::new(&url.parse().unwrap(), Some("k9%41x")).unwrap();
        let before = Instant::now();
        let (result, line) = tokio::join!(relay.send(mail("")), server);
        let is_paused = !relay.pace.lock().remaining_pause(before).is_zero();
        assert_eq!(is_paused, result.is_throttled() || result.is_unavailable(), "{refusal}");
        (result, line)
    }

    #[tokio::test]
    async fn the_password_is_sent_as_it_is_written() {
        let login = base64::prelude::BASE64_STANDARD.encode("\0shop@example.org\0k9%41x");
        assert_eq!(send("AUTH", "535 no").await.1, format!("AUTH PLAIN {login}\r\n"));
    }

    #[tokio::test]
    async fn a_wrong_password_and_a_stopped_server_are_faults_that_a_probe_finds() {
        assert!(send("AUTH", "535 5.7.8 no").await.0.is_unavailable());

        // The socket keeps its port, and refuses connections until it listens.
        let socket = tokio::net::TcpSocket::new_v4().unwrap();
        socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
        let url = format!("smtp://{}", socket.local_addr().unwrap());
        let relay = SmtpRelay::new(&url.parse().unwrap(), None).unwrap();
        relay.probe().await;
        assert!(relay.fault().unwrap().answer.contains("refused"));
        assert!(relay.send(mail("")).await.is_unavailable());

        let listener = socket.listen(1).unwrap();
        tokio::spawn(async move {
            sandbox::smtp::receive_mails(listener.accept().await.unwrap().0, |_, _| true).await
        });
        relay.probe().await;
        assert_eq!(relay.fault(), None);
    }

    #[tokio::test]
    async fn only_a_refused_recipient_is_final() {
        use DeliveryResult::{Failed, Refused};
        for (command, codes, is_final) in [
            ("RCPT", "550 5.1.1", true),
            ("RCPT", "556 5.1.10", true),
            ("RCPT", "450 4.1.1", false),
            ("RCPT", "554 5.7.1", false),
            ("MAIL", "553 5.1.8", false),
            ("DATA", "554 5.2.0", false),
            ("DATA", "554", false),
        ] {
            let (result, _) = send(command, &format!("{codes} ann@example.org: refused")).await;
            let text = format!("the mail server answered {codes}");
            assert_eq!(result, if is_final { Refused(text) } else { Failed(text) });
        }
    }

    #[tokio::test]
    async fn a_limit_of_the_server_pauses_all_mails_and_that_of_a_recipient_does_not() {
        for (command, answer, is_throttled) in [
            ("DATA", "454 Throttling failure: Maximum sending rate exceeded", true),
            ("MAIL", "421 4.7.0 Try again later", true),
            ("AUTH", "454 4.7.0 Too many login attempts, please try again later", true),
            ("DATA", "550 5.4.5 Daily quota exceeded", true),
            ("RCPT", "450 4.2.1 Rate limit of this mailbox", false),
            ("RCPT", "454 4.7.1 <throttling@example.org>: Relay access denied", false),
            ("DATA", "451 try again later", false),
        ] {
            assert_eq!(send(command, answer).await.0.is_throttled(), is_throttled, "{answer}");
        }
    }
}
