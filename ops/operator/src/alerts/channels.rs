//! An alert in words, and its delivery by webhook or mail.

use super::limits::{DELIVERY_TIMEOUT, REFUSALS_BEFORE_SUBJECT, SHORT_SUBJECT_MAX_BYTES};
use super::settings::{AlertMailSettings, AlertSettings, mailbox};
use super::tracker::AlertEvent;
use super::webhook_format::{WebhookFormat, shorten};
use crate::{alarms, output};
use anyhow::{Context as _, Result, anyhow};
use arbiter_api::overview::ConsoleAlarm;
use lettre::message::header::ContentType;
use lettre::{AsyncTransport as _, Message};
use region_api::Timestamp;
use reqwest::header::CONTENT_TYPE;
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use url::Url;
use uuid::Uuid;

/// One message. Its JSON is the body of the webhook in the format `full`.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct AlertMessage {
    /// The same in each attempt.
    id: Uuid,
    event: AlertEvent,
    at: Timestamp,
    /// The shop's address, for receivers with several installations.
    installation: String,
    pub(super) subject: String,
    /// The whole message in words. Slack and Mattermost show this field.
    text: String,
    findings: Vec<ConsoleAlarm>,
    /// How often its channel has refused the content.
    #[serde(skip)]
    refusals: u32,
}

impl AlertMessage {
    pub(super) fn new(event: AlertEvent, findings: Vec<ConsoleAlarm>, installation: &str) -> Self {
        let mark = match event {
            AlertEvent::Began => "ALARM",
            AlertEvent::Changed => "STILL",
            AlertEvent::Ended => "ENDED",
            AlertEvent::Test => "TEST",
        };
        let headings = Vec::from_iter(findings.iter().map(|it| it.heading.as_str())).join("; ");
        let paragraph = |finding: &ConsoleAlarm| match (event, alarms::texts(finding)) {
            (AlertEvent::Ended, _) => format!("{mark}: {}.\n\n", finding.heading),
            (_, (text, next_step)) => format!("{mark}: {text}.\nNext step: {next_step}\n\n"),
        };
        let (at, paragraphs) =
            (crate::clock::now(), String::from_iter(findings.iter().map(paragraph)));
        Self {
            id: Uuid::new_v4(),
            event,
            at,
            installation: installation.to_owned(),
            subject: format!("{mark}: {headings}"),
            text: format!("{paragraphs}Boxoffice at {installation}, {at}"),
            findings,
            refusals: 0,
        }
    }

    fn with_subject_only(&self) -> Self {
        let subject = shorten(&self.subject, SHORT_SUBJECT_MAX_BYTES);
        Self { text: subject.clone(), subject, findings: Vec::new(), ..self.clone() }
    }
}

/// Marks an error that is about the content, such as its length, and not about the channel.
#[derive(Debug)]
struct RefusedContent;

impl std::fmt::Display for RefusedContent {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("the message is refused")
    }
}

/// A way to a person.
#[derive(Clone, Copy)]
pub(super) enum AlertChannel<'a> {
    Webhook(&'a Url, WebhookFormat),
    Mail(&'a AlertMailSettings, &'a str),
}

impl<'a> AlertChannel<'a> {
    /// Each recipient is a channel, so that one refused address stops no mail to the others.
    pub(super) fn all_in(settings: &'a AlertSettings) -> Vec<Self> {
        let mails = settings.mail.iter().flat_map(|it| it.to.iter().map(|to| Self::Mail(it, to)));
        let format = |url| settings.webhook_format.unwrap_or_else(|| WebhookFormat::of(url));
        settings
            .webhook_url
            .iter()
            .map(|url| Self::Webhook(url, format(url)))
            .chain(mails)
            .collect()
    }

    pub(super) fn name(self) -> String {
        match self {
            Self::Webhook(..) => "webhook".to_owned(),
            Self::Mail(_, to) => format!("mail to {to}"),
        }
    }

    /// Sends the waiting alerts in their order, until one has to wait for the next round.
    ///
    /// An alert whose very subject is refused gives way to the next one. The last one stays, so
    /// that a channel which refuses everything stops the heartbeat.
    pub(super) async fn send_waiting(self, queue: &mut VecDeque<AlertMessage>) {
        while let Some(alert) = queue.front_mut() {
            let is_short = alert.refusals >= REFUSALS_BEFORE_SUBJECT;
            let short = is_short.then(|| alert.with_subject_only());
            if let Err(error) = self.send(short.as_ref().unwrap_or(alert)).await {
                let is_refused = error.is::<RefusedContent>();
                alert.refusals += u32::from(is_refused && !is_short);
                let (name, waiting) = (self.name(), queue.len());
                if !(is_refused && is_short && waiting > 1) {
                    return output::note(format_args!("{name}: {waiting} alerts wait: {error:#}"));
                }
                output::note(format_args!("{name}: an alert is given up: {error:#}"));
            }
            queue.pop_front();
        }
    }

    /// Makes one attempt.
    pub(super) async fn send(self, alert: &AlertMessage) -> Result<()> {
        match self {
            Self::Webhook(url, format) => {
                let (kind, body) = format.body(serde_json::to_value(alert)?, &alert.text);
                call(client()?.post(url.clone()).header(CONTENT_TYPE, kind).body(body)).await
            }
            Self::Mail(settings, to) => {
                let mail = Message::builder().from(mailbox(&settings.from)?).to(mailbox(to)?);
                let mail = mail.message_id(None).subject(format!("Boxoffice {}", alert.subject));
                let mail = mail.header(ContentType::TEXT_PLAIN).body(alert.text.clone())?;
                let transport = settings.transport()?;
                let sent = tokio::time::timeout(DELIVERY_TIMEOUT, transport.send(mail)).await;
                sent.context("no answer in time")?.map(drop).map_err(|error| {
                    // Too large, and rejected as spam (RFC 5321, 4.2.3).
                    match error.status().map(u16::from) {
                        Some(552 | 554) => anyhow!(error).context(RefusedContent),
                        _ => error.into(),
                    }
                })
            }
        }
    }
}

/// Tells an outside service that this machine and its watcher are alive.
pub(super) async fn send_heartbeat(url: &Url) -> Result<()> {
    call(client()?.get(url.clone())).await
}

fn client() -> Result<reqwest::Client> {
    Ok(common::http_client::builder().timeout(DELIVERY_TIMEOUT).build()?)
}

async fn call(request: reqwest::RequestBuilder) -> Result<()> {
    let status = request.send().await.map_err(reqwest::Error::without_url)?.status();
    let error = anyhow!("the answer is {status}");
    match status.as_u16() {
        200..300 => Ok(()),
        400 | 413 | 422 => Err(error.context(RefusedContent)),
        _ => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::{Arc, Mutex};
    use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader};
    use tokio::net::TcpListener;

    /// Answers with the status for each body, and keeps the accepted ones.
    async fn receive(listener: TcpListener, accepted: Arc<Mutex<Vec<String>>>) {
        while let Ok((stream, _)) = listener.accept().await {
            let (mut stream, mut head) = (BufReader::new(stream), String::new());
            while !head.ends_with("\r\n\r\n") && stream.read_line(&mut head).await.unwrap() > 0 {}
            let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
            let mut body = vec![0; length.unwrap().parse().unwrap()];
            stream.read_exact(&mut body).await.unwrap();

            let body = String::from_utf8(body).unwrap();
            let status = match &body {
                it if it.contains("Down") => 503,
                it if it.contains("Odd") || it.len() > 1_000 => 400,
                _ => 200,
            };
            let first_line = body.lines().next().map(str::to_owned);
            accepted.lock().unwrap().extend(first_line.filter(|_| status == 200));
            let answer = format!("HTTP/1.1 {status} X\r\ncontent-length: 0\r\n\r\n");
            stream.write_all(answer.as_bytes()).await.unwrap();
        }
    }

    fn alert(heading: &str) -> AlertMessage {
        let meaning = if heading == "Long" { "word ".repeat(300) } else { String::new() };
        let finding =
            arbiter_api::findings::urgent(heading.to_owned(), &meaning, "Look.", String::new());
        AlertMessage::new(AlertEvent::Began, vec![finding], "shop")
    }

    #[tokio::test]
    async fn a_refused_alert_stops_no_other_but_a_failing_channel_keeps_all() {
        let (listener, accepted) =
            (TcpListener::bind("127.0.0.1:0").await.unwrap(), Arc::default());
        let url = format!("http://{}", listener.local_addr().unwrap()).parse().unwrap();
        tokio::spawn(receive(listener, Arc::clone(&accepted)));

        for (headings, expected, waiting) in [
            (["Long", "Next"], &["ALARM: Long", "ALARM: Next"][..], 0),
            (["Odd", "Next"], &["ALARM: Next"], 0),
            (["Next", "Odd"], &["ALARM: Next"], 1),
            (["Down", "Next"], &[], 2),
        ] {
            let mut queue = VecDeque::from(headings.map(alert));
            for _ in 0..=REFUSALS_BEFORE_SUBJECT {
                AlertChannel::Webhook(&url, WebhookFormat::Plain).send_waiting(&mut queue).await;
            }
            let found = std::mem::take(&mut *accepted.lock().unwrap());
            let subjects = Vec::from_iter(found.iter().filter_map(|it| it.split('.').next()));
            assert_eq!((subjects.as_slice(), queue.len()), (expected, waiting), "{headings:?}");
        }
    }
}
