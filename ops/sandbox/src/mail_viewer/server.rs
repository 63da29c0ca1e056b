//! Accepts mails over SMTP, keeps the newest ones, and serves the pages that show them.
//!
//! One task per SMTP connection adds mails to the list, and the pages read it. Mails are in memory
//! only. Their content comes from buyers, so text is escaped, and pages load and run nothing.

use super::mail_message::MailMessage;
use crate::payment_provider::page::{Escaped, page_html};
use crate::smtp::receive_mails;
use axum::Router;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::http::header::{
    CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_SECURITY_POLICY, CONTENT_TYPE, REFERRER_POLICY,
    X_CONTENT_TYPE_OPTIONS,
};
use axum::response::{IntoResponse, Response};
use common::http::NO_STORE;
use common::routing::get;
use parking_lot::Mutex;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

/// Kept mails. With tickets, each has about 100 kB.
const MAILS_MAX: usize = 300;
/// Pause before the list is loaded again.
const REFRESH_S: u32 = 5;
/// Pause after a connection could not be accepted, for instance for lack of file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// A mail in the list.
#[derive(Debug)]
struct ListedMail {
    /// Part of the address of its page. Counts all mails since the start.
    number: u64,
    recipients: String,
    message: MailMessage,
}

/// The newest mails, in the order of their arrival.
#[derive(Debug, Default)]
struct MailList(Mutex<VecDeque<Arc<ListedMail>>>);

impl MailList {
    fn add(&self, recipients: &[String], content: &str) {
        let (recipients, message) = (recipients.join(", "), MailMessage::parse(content));
        let mut mails = self.0.lock();
        let number = mails.back().map_or(1, |newest| newest.number + 1);
        mails.push_back(Arc::new(ListedMail { number, recipients, message }));
        if mails.len() > MAILS_MAX {
            mails.pop_front();
        }
    }

    fn newest_first(&self) -> Vec<Arc<ListedMail>> {
        self.0.lock().iter().rev().cloned().collect()
    }

    fn find(&self, number: u64) -> Option<Arc<ListedMail>> {
        self.0.lock().iter().find(|mail| mail.number == number).cloned()
    }
}

/// Serves until `shutdown`: mails arrive at `smtp`, and `http` shows them.
pub async fn run(
    smtp: TcpListener,
    http: TcpListener,
    shutdown: CancellationToken,
) -> anyhow::Result<()> {
    let mails = Arc::<MailList>::default();
    tokio::spawn(shutdown.clone().run_until_cancelled_owned(accept_mails(smtp, mails.clone())));
    let app = Router::new()
        .route("/", get(show_list))
        .route("/mails/{number}", get(show_mail))
        .route("/mails/{number}/html", get(show_html))
        .route("/mails/{number}/files/{file}", get(send_file))
        .route("/to/{address}", get(send_texts))
        .route("/healthz", get(async || "ok\n"))
        .with_state(mails);
    axum::serve(http, app).with_graceful_shutdown(shutdown.cancelled_owned()).await?;
    Ok(())
}

async fn accept_mails(listener: TcpListener, mails: Arc<MailList>) {
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            tokio::time::sleep(ACCEPT_PAUSE).await;
            continue;
        };
        let mails = mails.clone();
        let add = move |recipients: Vec<String>, content: String| {
            mails.add(&recipients, &content);
            true
        };
        tokio::spawn(receive_mails(stream, add));
    }
}

async fn show_list(State(mails): State<Arc<MailList>>) -> Response {
    let row = |mail: Arc<ListedMail>| {
        let MailMessage { subject, date, .. } = &mail.message;
        let subject = if subject.is_empty() { "(no subject)" } else { subject.as_str() };
        format!(
            "<li><a href=\"/mails/{}\">{}</a><br><span class=quiet>{}, {}</span></li>",
            mail.number,
            Escaped(subject),
            Escaped(&mail.recipients),
            Escaped(date)
        )
    };
    let rows: String = mails.newest_first().into_iter().map(row).collect();
    let content = if rows.is_empty() {
        "<p>There is none yet. Buy a ticket, and give an address on the way.</p>".to_owned()
    } else {
        format!("<ul>{rows}</ul>")
    };
    render(StatusCode::OK, "Mails to buyers", &content, Some(REFRESH_S))
}

async fn show_mail(State(mails): State<Arc<MailList>>, Path(number): Path<u64>) -> Response {
    let Some(mail) = mails.find(number) else { return not_found() };
    let MailMessage { from, date, subject, text, html, files } = &mail.message;
    let html_link = match html.is_empty() {
        true => String::new(),
        false => format!("<p><a href=\"/mails/{number}/html\">Show as in a mail program</a></p>"),
    };
    let file_link = |(index, name): (usize, &str)| {
        let name = Escaped(name);
        format!("<li>Attached: <a href=\"/mails/{number}/files/{index}\">{name}</a></li>")
    };
    let file_links: String =
        files.iter().map(|file| file.name.as_str()).enumerate().map(file_link).collect();
    let content = format!(
        "<p class=quiet>From {}<br>To {}<br>{}</p>{html_link}<pre>{}</pre><ul>{file_links}</ul>\
         <p><a href=\"/\">All mails</a></p>",
        Escaped(from),
        Escaped(&mail.recipients),
        Escaped(date),
        text_html(text)
    );
    render(StatusCode::OK, &Escaped(subject).to_string(), &content, None)
}

async fn show_html(State(mails): State<Arc<MailList>>, Path(number): Path<u64>) -> Response {
    let Some(mail) = mails.find(number) else { return not_found() };
    send_html(StatusCode::OK, mail.message.html.clone())
}

/// The plain texts of the mails to one address, for simulated buyers.
async fn send_texts(State(mails): State<Arc<MailList>>, Path(address): Path<String>) -> Response {
    let own = mails.newest_first().into_iter().filter(|mail| mail.recipients == address);
    let texts = Vec::from_iter(own.map(|mail| mail.message.text.clone())).join("\n");
    ([(X_CONTENT_TYPE_OPTIONS, "nosniff"), (CACHE_CONTROL, NO_STORE)], texts).into_response()
}

/// Browsers show PDF files, and only save others: a page in a mail must not run here.
async fn send_file(
    State(mails): State<Arc<MailList>>,
    Path((number, file)): Path<(u64, usize)>,
) -> Response {
    let mail = mails.find(number);
    let Some(file) = mail.as_ref().and_then(|mail| mail.message.files.get(file)) else {
        return not_found();
    };
    let (media_type, disposition) = match file.media_type.as_str() {
        "application/pdf" => ("application/pdf", "inline"),
        _ => ("application/octet-stream", "attachment"),
    };
    let headers = [
        (CONTENT_TYPE, media_type),
        (CONTENT_DISPOSITION, disposition),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (CACHE_CONTROL, NO_STORE),
    ];
    (headers, file.content.clone()).into_response()
}

fn not_found() -> Response {
    let content = "<p>Only the newest mails are kept. <a href=\"/\">All mails</a></p>";
    render(StatusCode::NOT_FOUND, "There is no such mail", content, None)
}

fn render(status: StatusCode, title: &str, content: &str, refresh_s: Option<u32>) -> Response {
    let html = page_html("Mail sandbox: no mail is delivered", title, content, refresh_s);
    send_html(status, html)
}

fn send_html(status: StatusCode, html: String) -> Response {
    let policy = "default-src 'none'; img-src data:; style-src 'unsafe-inline'; base-uri 'none'; \
                  form-action 'none'; frame-ancestors 'none'";
    let headers = [
        (CONTENT_TYPE, "text/html; charset=utf-8"),
        (CACHE_CONTROL, NO_STORE),
        (REFERRER_POLICY, "no-referrer"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (CONTENT_SECURITY_POLICY, policy),
    ];
    (status, headers, html).into_response()
}

/// Text as HTML. Words that are web addresses become links.
fn text_html(text: &str) -> String {
    let word_html = |word: &str| {
        let (address, space) = word.split_at(word.trim_end().len());
        let address = Escaped(address);
        if word.starts_with("http://") || word.starts_with("https://") {
            format!("<a href=\"{address}\">{address}</a>{space}")
        } else {
            format!("{address}{space}")
        }
    };
    text.split_inclusive(char::is_whitespace).map(word_html).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_web_addresses_become_links() {
        let text = "<b>Hi</b>\nhttps://a.example/r/1?a&\"b\n javascript:alert(1)";
        let address = "https://a.example/r/1?a&#38;&#34;b";
        let expected = format!(
            "&#60;b&#62;Hi&#60;/b&#62;\n<a href=\"{address}\">{address}</a>\n javascript:alert(1)"
        );
        assert_eq!(text_html(text), expected);
    }

    #[test]
    fn the_newest_mails_are_kept() {
        let mails = MailList::default();
        for _ in 0..MAILS_MAX + 2 {
            mails.add(&["ann@example.org".to_owned()], "Subject: Tickets\n\nText");
        }
        let kept = mails.newest_first();
        let (newest, oldest) = (kept.first().unwrap().number, kept.last().unwrap().number);
        assert_eq!((kept.len(), oldest, newest), (MAILS_MAX, 3, MAILS_MAX as u64 + 2));
        assert!(mails.find(2).is_none() && mails.find(3).is_some());
    }
}
