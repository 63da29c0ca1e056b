//! Sends mails to buyers over SMTP.
//!
//! The texts come from [`super::buyer_mail`]. No name and no answer of a mail server is
//! logged, because both may contain addresses.

use super::NotificationSender;
use super::buyer_mail::{self, BuyerMail};
use super::draw_mail;
use super::invoice_files::{self, PdfAttachment};
use super::lost_order_mail;
use super::mail_config::{MailConfig, mails_per_s};
use super::messages::mail::MessageMail;
use super::smtp_relay::SmtpRelay;
use super::sql::delivery::{ClaimedNotification, DeliveryResult};
use super::sql::draw_entry;
use super::sql::order::{self, ReservedOrder};
use crate::history::order_state;
use crate::invoices::numbering::invoice_seller;
use crate::limits;
use crate::prices::discount::apply_join_discounts;
use crate::provider::stripe::StripeClient;
use crate::tickets::TicketService;
use common::reloaded::Reloaded;
use common::secrets::Secret;
use documents::order_state::OrderState;
use documents::seller::Seller;
use documents::ticket_pdf::TicketPdf;
use futures::future::try_join_all;
use inventory::catalog::ConcertCatalog;
use inventory::catalog::status::{StoredReservation, load_statuses};
use jiff::tz::TimeZone;
use lettre::Address;
use lettre::message::header::{ContentType, HeaderName, HeaderValue};
use lettre::message::{Attachment, Mailbox, Message, MultiPart, SinglePart};
use lettre::transport::smtp::Error as SmtpError;
use region_api::Entry;
use region_api::order_link::OrderKey;
use region_api::wire::Concert;
use std::sync::Arc;
use std::time::Duration;
use store::db::{Db, DbError};
use store::node_keys::NodeKeys;
use store::notifications::event::{NotificationChannel, NotificationEvent};
use url::Url;
use uuid::Uuid;

/// Connection to the mail server. Cheap to clone.
#[derive(Clone)]
pub struct BuyerMailer {
    db: Db,
    tickets: TicketService,
    catalog: Arc<ConcertCatalog>,
    keys: Option<Reloaded<NodeKeys>>,
    provider: Option<Arc<StripeClient>>,
    smtp: SmtpRelay,
    connections: usize,
    from: Mailbox,
    seller: Seller,
    shop_url: String,
    time_zone: TimeZone,
}

impl BuyerMailer {
    /// Connects only when a mail is sent.
    pub fn new(
        config: &MailConfig,
        password: Option<&Secret>,
        base_url: &Url,
        time_zone: TimeZone,
        db: Db,
        tickets: TicketService,
        catalog: Arc<ConcertCatalog>,
    ) -> Result<Self, SmtpError> {
        let shop_url = config.shop_url.as_ref().unwrap_or(base_url);
        let in_progress_max = mails_per_s(&config.smtp_url)
            .map_or(usize::MAX, |rate| (rate * limits::MAILS_IN_PROGRESS_S).ceil() as usize);
        Ok(Self {
            db,
            tickets,
            catalog,
            keys: None,
            provider: None,
            smtp: SmtpRelay::new(&config.smtp_url, password.map(Secret::reveal))?,
            connections: config.connections.min(in_progress_max),
            from: config.from.clone(),
            seller: Seller::default(),
            shop_url: shop_url.as_str().trim_end_matches('/').to_owned(),
            time_zone,
        })
    }

    /// Logs in at the mail server, and sends no mail. `false` if the server then hangs up.
    pub async fn check_login(&self) -> Result<bool, SmtpError> {
        self.smtp.check_login().await
    }

    /// Makes the links in mails open their order on any device.
    #[must_use]
    pub fn with_order_links(self, keys: Reloaded<NodeKeys>) -> Self {
        Self { keys: Some(keys), ..self }
    }

    /// Names this seller below every mail and on the attached tickets.
    #[must_use]
    pub fn with_seller(self, seller: Seller) -> Self {
        Self { seller, ..self }
    }

    /// Asks the payment provider for the addresses of buyers whose orders were lost.
    #[doc(hidden)]
    #[must_use]
    pub fn with_provider(self, provider: Arc<StripeClient>) -> Self {
        Self { provider: Some(provider), ..self }
    }

    /// Builds a mail. Its `Message-ID` is the same in every attempt, so that mail servers and
    /// programs recognise a repeated one. The buyer's name is left out: anybody can write anything
    /// there, and send it to a stranger.
    fn message(
        &self,
        id: Uuid,
        to: &str,
        mail: BuyerMail,
        files: Vec<PdfAttachment>,
    ) -> Result<Message, String> {
        let to: Address = to.parse().map_err(|_| "not an address".to_owned())?;
        let automatic = HeaderName::new_from_ascii_str("Auto-Submitted");
        let mut message = Message::builder()
            .from(self.from.clone())
            .to(Mailbox::new(None, to))
            .subject(mail.subject)
            .message_id(Some(format!("<{id}@{}>", self.from.email.domain())))
            .raw_header(HeaderValue::new(automatic, "auto-generated".to_owned()));
        if let Some(address) = self.seller.contact.as_deref().and_then(find_address) {
            message = message.reply_to(Mailbox::new(None, address));
        }
        let text = SinglePart::plain(self.seller.sign(mail.text));
        if files.is_empty() {
            return message.singlepart(text).map_err(|error| error.to_string());
        }

        let kind = ContentType::parse("application/pdf").map_err(|error| error.to_string())?;
        let mut parts = MultiPart::mixed().singlepart(text);
        for PdfAttachment { name, content } in files {
            parts = parts.singlepart(Attachment::new(name).body(content, kind.clone()));
        }
        message.multipart(parts).map_err(|error| error.to_string())
    }

    async fn send(
        &self,
        id: Uuid,
        to: &str,
        mail: BuyerMail,
        files: Vec<PdfAttachment>,
    ) -> DeliveryResult {
        match self.message(id, to, mail, files) {
            Ok(message) => self.smtp.send(message).await,
            Err(problem) => DeliveryResult::Refused(problem),
        }
    }

    /// The link to a reservation's page, or to the one `below` it.
    fn link(&self, signed_id: &str, below: &str, email: &str) -> String {
        let key = self.keys.as_ref().and_then(|keys| OrderKey::new(&keys.load(), signed_id, email));
        let query = key.map(|key| format!("?{}", key.to_parameter())).unwrap_or_default();
        format!("{}/r/{signed_id}{below}{query}", self.shop_url)
    }

    /// Gives a hold the discount of its join, because its buyer may not have looked at it yet.
    async fn apply_discounts(&self, hold: &ClaimedNotification) -> Result<(), DbError> {
        let Some(entry) = Entry::from_i64(hold.entry) else { return Ok(()) };
        let found = load_statuses(&self.db, &[(hold.concert_id, entry)]).await?;
        if !matches!(&found[..], [StoredReservation::Decided(row)] if row.awaits_discount) {
            return Ok(());
        }
        let concert = store::concerts::load_these(&self.db, &[hold.concert_id]).await?.pop();
        let Some(concert) = concert else { return Ok(()) };
        apply_join_discounts(&self.db, hold.concert_id, entry, &concert.definition).await
    }

    /// Sends the mail to a reserve or a loser, who has no order.
    async fn deliver_draw_result(
        &self,
        notification: &ClaimedNotification,
    ) -> Result<DeliveryResult, DbError> {
        let entry = draw_entry::load(&self.db, notification.concert_id, notification.entry).await?;
        let Some(entry) = entry else { return Ok(DeliveryResult::Obsolete) };
        let link = self.link(&entry.signed_id, "/draw", &entry.email);
        let mail = draw_mail::write_mail(notification.event, &entry, &link, &self.time_zone);
        let Some(mail) = mail else { return Ok(DeliveryResult::Obsolete) };
        Ok(self.send(notification.notification_id, &entry.email, mail, Vec::new()).await)
    }

    /// Sends the documents of an order that no mail about a sale or a refund has brought.
    async fn deliver_documents(
        &self,
        notification: &ClaimedNotification,
        order: &ReservedOrder,
    ) -> DeliveryResult {
        let invoices = invoice_files::load(&self.db, notification, order, true).await;
        let Some(invoices) = invoices else { return DeliveryResult::postponed() };
        let Some(newest) = invoices.last() else { return DeliveryResult::Obsolete };
        let link = self.link(&order.signed_id, "/receipt", &order.contact.email);
        let mail = invoice_files::write_mail(newest, &order.language, &link);

        let files = invoice_files::render(invoices, &order.language, &self.time_zone).await;
        self.send(notification.notification_id, &order.contact.email, mail, files).await
    }

    /// Sends the mail about a lost order, if the provider has the payer's address.
    async fn deliver_lost_order(
        &self,
        notification: &ClaimedNotification,
    ) -> Result<DeliveryResult, DbError> {
        let order = lost_order_mail::load(&self.db, notification.refund_id).await?;
        let (Some(order), Some(provider)) = (order, &self.provider) else {
            return Ok(DeliveryResult::Obsolete);
        };
        let payer = match provider.find_payer(&order.intent).await {
            Ok(Some(payer)) => payer,
            Ok(None) => return Ok(DeliveryResult::Obsolete),
            Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
        };

        let mail = lost_order_mail::write_mail(&order, payer.language, &self.shop_url)?;
        Ok(self.send(notification.notification_id, &payer.email, mail, Vec::new()).await)
    }

    /// Renders the tickets as a PDF file, which works on every device and without a connection.
    async fn render_tickets(
        &self,
        order: &ReservedOrder,
        state: OrderState,
    ) -> Result<Vec<u8>, String> {
        let view = self.catalog.find(&order.concert).await.map_err(|error| error.to_string())?;
        let view = view.ok_or("the concert no longer exists")?;
        // The catalog may not have the change yet that the mail is about.
        let concert = Concert {
            venue: order.venue.clone(),
            address: order.address.clone(),
            starts_at: order.starts_at,
            ends_at: order.ends_at,
            doors_open_at: order.doors_open_at,
            time_zone: order.time_zone.clone(),
            ..view.whole_concert(self.catalog.now_ms())
        };
        let tickets = order.tickets.iter().map(|ticket| self.tickets.get(*ticket, |_| true));
        let tickets = try_join_all(tickets).await.map_err(|error| error.to_string())?;
        let pdf = TicketPdf {
            language: order.language.clone(),
            time_zone: self.time_zone.clone(),
            concert,
            seller: self.seller.clone(),
            buyer: Some(order.contact.name.clone()).filter(|_| order.is_of_box_office),
            tickets,
            amount: order.amount,
            first_number: 1,
            quantity: order.quantity,
        };
        pdf.render_with(state).await.map_err(|error| error.to_string())
    }
}

/// The first e-mail address in a line such as `Call 555 0100, or write to <help@shop.example>.`
fn find_address(line: &str) -> Option<Address> {
    let words = line.split(|it: char| !it.is_alphanumeric() && !"@.+-_'&".contains(it));
    // Other scripts have no spaces that would show where an address begins.
    let mut words = words.filter(|word| word.is_ascii());
    words.find_map(|word| word.trim_matches(['.', '\'']).parse().ok())
}

impl NotificationSender for BuyerMailer {
    const CHANNEL: NotificationChannel = NotificationChannel::Mail;

    async fn deliver(&self, notification: &ClaimedNotification) -> Result<DeliveryResult, DbError> {
        let ClaimedNotification { notification_id, event, concert_id, entry, refund_id, .. } =
            notification;
        if matches!(event, NotificationEvent::DrawLost | NotificationEvent::DrawReserve) {
            return self.deliver_draw_result(notification).await;
        }
        if matches!(event, NotificationEvent::TicketsHeld) {
            self.apply_discounts(notification).await?;
        }
        if *event == NotificationEvent::OrderLost {
            return self.deliver_lost_order(notification).await;
        }
        let order = order::load(&self.db, *concert_id, *entry, *refund_id).await?;
        let Some(order) = order else { return Ok(DeliveryResult::Obsolete) };
        if *event == NotificationEvent::InvoiceIssued {
            return Ok(self.deliver_documents(notification, &order).await);
        }
        let link = self.link(&order.signed_id, "", &order.contact.email);
        let state = order_state::load(&self.db, &order.tickets).await?;
        let shop_zone = &self.time_zone;
        let mail = if *event == NotificationEvent::ConcertMessage {
            let message = MessageMail { order: &order, state: &state, link: &link, shop_zone };
            message.load(&self.db, *notification_id).await?
        } else {
            buyer_mail::write_mail(*event, &order, &state, &link, shop_zone)
        };
        let Some(mut mail) = mail else {
            return Ok(DeliveryResult::Obsolete);
        };

        let mut files = Vec::new();
        let receipt = || self.link(&order.signed_id, "/receipt", &order.contact.email);
        if let Some(paragraph) = buyer_mail::write_invoice_link(*event, &order, receipt) {
            mail.text.push_str(&paragraph);
            let may_wait = invoice_seller(&self.seller).is_some();
            let invoices = invoice_files::load(&self.db, notification, &order, may_wait).await;
            let Some(invoices) = invoices else { return Ok(DeliveryResult::postponed()) };
            files.extend(invoice_files::render(invoices, &order.language, &self.time_zone).await);
        }
        if mail.has_tickets {
            match self.render_tickets(&order, state).await {
                Ok(content) => {
                    files.insert(0, PdfAttachment { name: "tickets.pdf".into(), content });
                }
                Err(problem) => return Ok(DeliveryResult::Failed(problem)),
            }
            // Staff may have changed the address meanwhile. The former one must get no new code.
            let latest = order::load(&self.db, *concert_id, *entry, *refund_id).await?;
            if latest.is_none_or(|latest| latest.contact.email != order.contact.email) {
                return Ok(DeliveryResult::postponed());
            }
        }

        Ok(self.send(*notification_id, &order.contact.email, mail, files).await)
    }

    fn at_once(&self) -> usize {
        self.connections
    }

    fn remaining_pause(&self) -> Duration {
        self.smtp.remaining_pause()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replies_go_to_the_first_address_in_the_seller_s_contact() {
        for (contact, expected) in [
            ("help@shop.example", Some("help@shop.example")),
            ("555 0100, or <a+b@shop.example>, c@shop.example", Some("a+b@shop.example")),
            ("@tide or mailto:help@shop.example.", Some("help@shop.example")),
            ("邮箱：help@shop.example。", Some("help@shop.example")),
            ("请联系help@shop.example", None),
            ("https://social.example/@tide", None),
            ("+31 20 555 0100", None),
        ] {
            assert_eq!(find_address(contact).map(|it| it.to_string()).as_deref(), expected);
        }
    }
}
