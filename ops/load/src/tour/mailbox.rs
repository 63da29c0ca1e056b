//! The mail server of a tour. Counts all mails, and keeps only the links of the waiting lists.

use super::people::TourPerson;
use crate::buyer::tour_visit::VisitPurpose;
use crate::limits::RETRY_PAUSE;
use anyhow::{Context as _, Result};
use futures::future::BoxFuture;
use parking_lot::Mutex;
use sandbox::mail_viewer::MailMessage;
use sandbox::smtp::receive_mails;
use std::collections::VecDeque;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use tokio::net::TcpListener;
use tokio::sync::Notify;

/// A handle of the server, which runs as long as the runtime.
#[derive(Debug, Clone, Default)]
pub struct TourMailbox {
    received: Arc<AtomicU64>,
    pub(super) confirmations: Arc<MailedLinks>,
    /// Apart from the confirmations, because an offer expires.
    pub(super) offers: Arc<MailedLinks>,
}

/// Links that wait for their visit, the oldest first. Has one reader.
#[derive(Debug, Default)]
pub(super) struct MailedLinks {
    links: Mutex<VecDeque<(TourPerson, VisitPurpose)>>,
    added: Notify,
}

impl MailedLinks {
    fn add(&self, person: TourPerson, purpose: VisitPurpose) {
        self.links.lock().push_back((person, purpose));
        self.added.notify_one();
    }

    /// Leaves the link in the queue, so that it counts until its visit has begun.
    pub(super) async fn wait_for_first(&self) -> (TourPerson, VisitPurpose) {
        loop {
            let first = self.links.lock().front().cloned();
            match first {
                Some(link) => return link,
                None => self.added.notified().await,
            }
        }
    }

    pub(super) fn remove_first(&self) {
        self.links.lock().pop_front();
    }

    pub(super) fn count(&self) -> u64 {
        self.links.lock().len() as u64
    }
}

impl TourMailbox {
    /// Listens for SMTP.
    pub fn start(address: SocketAddr) -> BoxFuture<'static, Result<Self>> {
        Box::pin(async move {
            let listener = TcpListener::bind(address).await;
            let listener = listener.with_context(|| format!("listening for mails on {address}"))?;
            let mailbox = Self::default();
            tokio::spawn(mailbox.clone().accept_mails(listener));
            Ok(mailbox)
        })
    }

    /// Number of mails so far.
    pub fn received(&self) -> u64 {
        self.received.load(Relaxed)
    }

    async fn accept_mails(self, listener: TcpListener) {
        loop {
            let Ok((stream, _)) = listener.accept().await else {
                tokio::time::sleep(RETRY_PAUSE).await;
                continue;
            };
            let mailbox = self.clone();
            tokio::spawn(receive_mails(stream, move |recipients: Vec<String>, content: String| {
                mailbox.add(&recipients, &content);
                true
            }));
        }
    }

    fn add(&self, recipients: &[String], content: &str) {
        let person = recipients.first().and_then(|email| TourPerson::of_email(email));
        match person.zip(find_link(content)) {
            Some((person, offer @ VisitPurpose::Offer { .. })) => self.offers.add(person, offer),
            Some((person, confirmation)) => self.confirmations.add(person, confirmation),
            None => {}
        }
        self.received.fetch_add(1, Relaxed);
    }
}

/// Decodes only the plain text, which comes before the HTML and the files.
fn find_link(content: &str) -> Option<VisitPurpose> {
    let text = MailMessage::parse(content.split("Content-Type: text/html").next()?).text;
    text.split_ascii_whitespace().filter(|word| word.starts_with("http")).find_map(read_link)
}

fn read_link(link: &str) -> Option<VisitPurpose> {
    if link.contains("/waiting-list/confirm") {
        let path = link.split_once("/concerts/")?.1.to_owned();
        return Some(VisitPurpose::Confirmation { path });
    }
    let (reservation, key) = link.split_once("/r/")?.1.split_once("?key=")?;
    let offer = VisitPurpose::Offer { reservation: reservation.to_owned(), key: key.to_owned() };
    key.starts_with("hold").then_some(offer)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_confirmations_and_offers_cause_a_visit() {
        let path = "a/waiting-list/confirm?entry=east.1".to_owned();
        let offer = VisitPurpose::Offer { reservation: "id".to_owned(), key: "hold1".to_owned() };
        let confirmation = VisitPurpose::Confirmation { path };
        for (link, expected) in [
            ("concerts/a/waiting-list/con=\nfirm?entry=3Deast.1", Some(confirmation)),
            ("concerts/a/waiting-list/leave?entry=3Deast.1", None),
            ("r/id?key=3Dhold1", Some(offer)),
            ("r/id?key=3D1", None),
        ] {
            let mail = format!(
                "Content-Type: multipart/alternative; boundary=a\n\n\
                 --a\nContent-Transfer-Encoding: quoted-printable\n\nOpen: https://shop/{link}\n\
                 --a\nContent-Type: text/html\n\n<p>\n--a--\n"
            );
            assert_eq!(find_link(&mail), expected, "{link}");
        }
    }
}
