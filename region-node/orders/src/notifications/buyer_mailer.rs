//! Sends mails to buyers over SMTP.
//!
//! The texts come from [`super::buyer_mail`]. No name and no answer of a mail server is
//! logged, because both may contain addresses.

mod late_codes;
mod mailbox_limit;
mod messages;
mod owners;
mod place_kept;
mod sale_terms;

use super::NotificationSender;
use super::access_mail::MailedCode;
use super::buyer_mail;
use super::draw_mail;
use super::drawing_slots::DrawingSlots;
use super::invoice_files::{self, MailAttachment};
use super::lost_order_mail;
use super::mail_config::{MailConfig, mails_per_s, read_header};
use super::mail_frame::MailFrame;
use super::mail_posters::MailPosters;
use super::messages::mail::MessageMail;
use super::payer_contact;
use super::sender_probe::SenderProbe;
use super::server_health::MailServerFault;
use super::smtp_relay::SmtpRelay;
use super::sql::delivery::{ClaimedNotification, DeliveryResult};
use super::sql::draw_entry;
use super::sql::mail_reads::MailReads;
use super::sql::order::ReservedOrder;
use super::waiting_list_mail::WaitingListMail;
use crate::invoices::numbering::invoice_seller;
use crate::limits::{self, UNCONFIRMED_MAILS_PER_MAILBOX};
use crate::prices::discount::apply_join_discounts;
use crate::provider::stripe::StripeClient;
use crate::tickets::{TicketError, TicketService};
use crate::waiting_list::stored::StoredListEntry;
use common::reloaded::Reloaded;
use common::secrets::Secret;
use documents::mail::{BuyerMail, MailBrand, MailTicket};
use documents::order_state::OrderState;
use documents::seller::Seller;
use documents::texts::PageLanguage;
use documents::ticket_pdf::TicketPdf;
use futures::future::try_join_all;
use inventory::catalog::ConcertCatalog;
use inventory::catalog::status::{StoredReservation, load_statuses};
use inventory::holds::mailed_holds;
use jiff::tz::TimeZone;
use lettre::message::header::HeaderValue;
use lettre::transport::smtp::Error as SmtpError;
use region_api::hold_key::HoldKey;
use region_api::order_link::OrderKey;
use region_api::wire::Concert;
use region_api::wire::diagnosis::SmtpRefusal;
use region_api::{Entry, ReservationId, Timestamp};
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
    reads: Arc<MailReads>,
    tickets: TicketService,
    catalog: Arc<ConcertCatalog>,
    keys: Option<Reloaded<NodeKeys>>,
    provider: Option<Arc<StripeClient>>,
    smtp: SmtpRelay,
    sender_probe: Arc<SenderProbe>,
    connections: usize,
    frame: Reloaded<MailFrame>,
    broadcast_header: Option<HeaderValue>,
    posters: Arc<MailPosters>,
    drawing: Arc<DrawingSlots>,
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
            reads: Arc::new(MailReads::start(&db)),
            db,
            tickets,
            catalog,
            keys: None,
            provider: None,
            smtp: SmtpRelay::new(&config.smtp_url, password.map(Secret::reveal))?,
            sender_probe: Arc::new(SenderProbe::new(config, password)),
            connections: config.connections.min(in_progress_max),
            frame: Reloaded::fixed(MailFrame {
                from: config.from.clone(),
                brand: MailBrand::default(),
            }),
            broadcast_header: config.broadcast_header.as_deref().and_then(read_header),
            posters: Arc::default(),
            drawing: Arc::new(DrawingSlots::for_this_machine()),
            shop_url: shop_url.as_str().trim_end_matches('/').to_owned(),
            time_zone,
        })
    }

    /// Logs in at the mail server, and sends no mail. `false` if the server then hangs up.
    pub async fn check_login(&self) -> Result<bool, SmtpError> {
        self.smtp.check_login().await
    }

    /// Set while the mail server accepts no mails from this node.
    pub fn server_fault(&self) -> Option<MailServerFault> {
        self.smtp.fault()
    }

    /// Asks the mail server whether it takes mails of the sender, and sends none.
    pub async fn check_sender(&self) -> Result<Option<SmtpRefusal>, SmtpError> {
        self.sender_probe.run().await
    }

    /// Makes the links in mails open their order on any device.
    #[must_use]
    pub fn with_order_links(self, keys: Reloaded<NodeKeys>) -> Self {
        Self { keys: Some(keys), ..self }
    }

    /// Names this seller, with logo and colour, in all mails and tickets, also those of clones.
    pub fn change_brand(&self, brand: MailBrand) {
        let from = self.frame.load().from.clone();
        self.frame.replace(MailFrame { from, brand });
    }

    /// Asks the provider for the addresses of buyers who gave none, or whose orders were lost.
    #[must_use]
    pub fn with_provider(self, provider: Arc<StripeClient>) -> Self {
        Self { provider: Some(provider), ..self }
    }

    fn seller(&self) -> Seller {
        let is_test = self.provider.as_ref().is_some_and(|provider| provider.has_test_key());
        Seller { is_test, ..self.frame.load().brand.seller.clone() }
    }

    /// Draws and encodes the mail on a thread that may block, so that no buyer waits for it.
    pub(super) async fn send(
        &self,
        notification: &ClaimedNotification,
        to: &str,
        mail: BuyerMail,
        files: Vec<MailAttachment>,
    ) -> DeliveryResult {
        use NotificationEvent::{ConcertMessage, ListMessage, OwnerMessage};
        let ClaimedNotification { notification_id: id, event, .. } = *notification;
        let is_broadcast = matches!(event, ConcertMessage | ListMessage | OwnerMessage);
        let poster = self.posters.of(&self.db, &self.catalog, &mail.concert.name).await;
        let (frame, to) = (self.frame.load_full(), to.to_owned());
        let mail = mail.marking_test(&self.seller());
        let build = move || frame.build(id, &to, &mail, &poster, files);
        match self.drawing.run(async { tokio::task::spawn_blocking(build).await }).await {
            Ok(Ok(mut message)) => {
                if is_broadcast && let Some(header) = &self.broadcast_header {
                    message.headers_mut().insert_raw(header.clone());
                }
                self.smtp.send(message).await
            }
            Ok(Err(problem)) => DeliveryResult::Refused(problem),
            Err(_) => DeliveryResult::Failed("the mail could not be built".to_owned()),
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

    /// Sends the one-time code of a reservation in any state.
    async fn deliver_code(
        &self,
        notification: &ClaimedNotification,
    ) -> Result<DeliveryResult, DbError> {
        let code = MailedCode::load(&self.db, notification).await?;
        let Some(code) = code else { return Ok(DeliveryResult::Obsolete) };
        let concert = match self.reads.load_concert(&self.catalog, &code.concert).await {
            Ok(concert) => concert.translated(&code.language),
            Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
        };

        let link = self.link(&code.signed_id, "/access", &code.email);
        let mail = code.write_mail(&concert.title, &link);
        let limit = match self.reads.load_order(notification).await? {
            Some(order) => self.find_limit(notification.concert_id, &order).await?,
            None => Some(UNCONFIRMED_MAILS_PER_MAILBOX),
        };
        match limit {
            Some(limit) => self.send_within(limit, notification, &code.email, mail).await,
            None => Ok(self.send(notification, &code.email, mail, Vec::new()).await),
        }
    }

    fn list_mail<'a>(&'a self, entry: &'a StoredListEntry) -> WaitingListMail<'a> {
        WaitingListMail { entry, shop_url: &self.shop_url, shop_zone: &self.time_zone }
    }

    /// Sends a mail about an entry in a waiting list.
    async fn deliver_list_entry(
        &self,
        notification: &ClaimedNotification,
    ) -> Result<DeliveryResult, DbError> {
        let ClaimedNotification { notification_id: id, event, .. } = *notification;
        let entry = self.reads.load_list_entry(id).await?;
        let Some(entry) = entry else { return Ok(DeliveryResult::Obsolete) };
        let concert = match self.reads.load_concert(&self.catalog, &entry.concert).await {
            Ok(concert) => concert.translated(&entry.language),
            Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
        };

        let mail = match event {
            NotificationEvent::ListCancelled => Some(self.list_mail(&entry).about_end(&concert)),
            _ => {
                let Ok(Some(view)) = self.catalog.find(&entry.concert).await else {
                    return Ok(DeliveryResult::postponed());
                };
                let (mail, wished) = (self.list_mail(&entry), view.product_names(&entry.tiers));
                match event {
                    NotificationEvent::ListPassed => mail.about_passing(&concert, &wished),
                    _ => mail.about_entry(event, &concert, &wished),
                }
            }
        };
        let Some(mail) = mail else { return Ok(DeliveryResult::Obsolete) };
        Ok(self.send(notification, &entry.email, mail, Vec::new()).await)
    }

    /// The entry for which the waiting list has made this hold.
    async fn find_offered_entry(
        &self,
        concert_id: i32,
        order: &ReservedOrder,
    ) -> Result<Option<StoredListEntry>, DbError> {
        let (view, signed_id) = (self.catalog.view(&order.concert), &order.signed_id);
        if view.is_some_and(|it| it.parts().concert.definition.waiting_list_hold_ms.is_none()) {
            return Ok(None);
        }
        let Ok(id) = ReservationId::parse_unverified(signed_id) else { return Ok(None) };
        let entry = StoredListEntry::of_user(&self.db, concert_id, id.user).await?;
        Ok(entry.filter(|entry| entry.signed_id.as_ref() == Some(signed_id)))
    }

    /// Rewrites the mail about a hold if the waiting list has made that hold.
    async fn adapt_to_offer(
        &self,
        mail: BuyerMail,
        concert_id: i32,
        order: &ReservedOrder,
    ) -> Result<BuyerMail, DbError> {
        let entry = self.find_offered_entry(concert_id, order).await?;
        let (signed_id, email) = (&order.signed_id, &order.contact.email);
        let key = self.keys.as_ref().and_then(|keys| HoldKey::new(&keys.load(), signed_id, email));
        let (Some(entry), Some(key)) = (entry, key) else { return Ok(mail) };

        let link = format!("{}/r/{signed_id}?key={}", self.shop_url, key.to_text());
        Ok(self.list_mail(&entry).about_offer(mail, order, &link))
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
        let Some(mut mail) = mail else { return Ok(DeliveryResult::Obsolete) };
        if entry.has_list {
            let link = self.link(&entry.signed_id, "/waiting-list", &entry.email);
            draw_mail::invite_to_list(&mut mail, &link);
        }
        self.send_within(UNCONFIRMED_MAILS_PER_MAILBOX, notification, &entry.email, mail).await
    }

    /// Sends the documents of an order that no mail about a sale or a refund has brought.
    async fn deliver_documents(
        &self,
        notification: &ClaimedNotification,
        order: &ReservedOrder,
    ) -> DeliveryResult {
        let invoices = invoice_files::load(&self.db, &self.reads, notification, order, true).await;
        let Some(invoices) = invoices else { return DeliveryResult::postponed() };
        let Some(newest) = invoices.last() else { return DeliveryResult::Obsolete };
        let link = self.link(&order.signed_id, "/receipt", &order.contact.email);
        let mail = invoice_files::write_mail(newest, order, &link);

        let drawing = invoice_files::render(invoices, &order.language, &self.time_zone);
        let files = self.drawing.run(drawing).await;
        self.send(notification, &order.contact.email, mail, files).await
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
        Ok(self.send(notification, &payer.email, mail, Vec::new()).await)
    }

    /// Adds the tickets and invoices that a mail about an order has, and sends it.
    async fn deliver_with_files(
        &self,
        notification: &ClaimedNotification,
        order: &ReservedOrder,
        state: OrderState,
        mut mail: BuyerMail,
    ) -> Result<DeliveryResult, DbError> {
        let event = notification.event;
        let mut concert = None;
        if mail.has_tickets || event == NotificationEvent::CodesReady {
            let loaded = match self.reads.load_concert(&self.catalog, &order.concert).await {
                Ok(loaded) => loaded,
                Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
            };
            if !self.withhold_codes_of_order(&mut mail, &loaded, order).await? {
                return Ok(DeliveryResult::Obsolete);
            }
            concert = Some(loaded);
        }

        // The files' data is read before any drawing, which takes the mails of a batch apart.
        let (mut files, mut invoices) = (Vec::new(), Vec::new());
        let receipt = || self.link(&order.signed_id, "/receipt", &order.contact.email);
        mail.invoice = buyer_mail::write_invoice_link(event, order, receipt);
        if mail.invoice.is_some() {
            let may_wait = invoice_seller(&self.frame.load().brand.seller).is_some();
            let loaded =
                invoice_files::load(&self.db, &self.reads, notification, order, may_wait).await;
            let Some(loaded) = loaded else { return Ok(DeliveryResult::postponed()) };
            invoices = loaded;
        }
        if let Some(concert) = concert.filter(|_| mail.has_tickets) {
            self.advise_new_pass(event, &mut mail);
            match self.add_order_tickets(&mut mail, concert, order, state).await {
                Ok(file) => files.push(file),
                Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
            }
        }
        if !invoices.is_empty() {
            let drawing = invoice_files::render(invoices, &order.language, &self.time_zone);
            files.extend(self.drawing.run(drawing).await);
        }
        if mail.has_tickets {
            // Staff may have changed the address meanwhile. The former one must get no new code.
            let latest = self.reads.load_address(notification).await?;
            if latest.as_ref() != Some(&order.contact.email) {
                return Ok(DeliveryResult::postponed());
            }
        }

        Ok(self.send(notification, &order.contact.email, mail, files).await)
    }

    /// A pass in a wallet keeps the former date, venue and seat until it is added again.
    fn advise_new_pass(&self, event: NotificationEvent, mail: &mut BuyerMail) {
        use NotificationEvent::{AmountRefunded, ConcertMoved, OwnerDayCancelled, OwnerMoved};
        use NotificationEvent::{OwnerReseated, TicketsReseated};
        let is_outdated = matches!(event, ConcertMoved | OwnerMoved | AmountRefunded)
            || matches!(event, OwnerDayCancelled | TicketsReseated | OwnerReseated);
        if self.frame.load().brand.has_wallets && is_outdated {
            let advice = PageLanguage::or_default(&mail.language).say("wallet-moved");
            mail.explanation = format!("{}\n\n{}", mail.explanation, advice.to_plain_text());
        }
    }

    /// Numbers of the tickets that staff voided at this time, unless they were refunded since.
    async fn list_voided(
        &self,
        order: &ReservedOrder,
        at: Timestamp,
    ) -> Result<Vec<i16>, TicketError> {
        let tickets = order.tickets.iter().map(|ticket| self.tickets.find(*ticket, |_| true));
        let tickets = try_join_all(tickets).await?;
        let voided = tickets.iter().filter(|it| it.voided_at == Some(at) && !it.refunded);
        Ok(voided.map(|ticket| ticket.number as i16).collect())
    }

    async fn add_order_tickets(
        &self,
        mail: &mut BuyerMail,
        concert: Concert,
        order: &ReservedOrder,
        state: OrderState,
    ) -> anyhow::Result<MailAttachment> {
        let sold = order.tickets.iter().map(|ticket| self.tickets.find(*ticket, |_| true));
        let sold = try_join_all(sold).await?;
        let tickets = try_join_all(sold.iter().map(|it| self.tickets.show_with_code(it))).await?;
        let pdf = TicketPdf {
            language: order.language.clone(),
            time_zone: self.time_zone.clone(),
            concert,
            seller: self.seller(),
            buyer: order.is_of_box_office.then(|| order.contact.name.clone()),
            tickets,
            amount: order.amount,
            first_number: 1,
            quantity: order.quantity,
        };
        self.drawing.run(add_tickets(mail, pdf, state)).await
    }
}

/// Shows the tickets in the mail, and returns them as a PDF file, which works on every device.
async fn add_tickets(
    mail: &mut BuyerMail,
    pdf: TicketPdf,
    state: OrderState,
) -> anyhow::Result<MailAttachment> {
    let pdf = pdf.translated();
    mail.tickets = MailTicket::list(&pdf);
    Ok(MailAttachment { name: "tickets.pdf".into(), content: pdf.render_with(state).await? })
}

impl NotificationSender for BuyerMailer {
    const CHANNEL: NotificationChannel = NotificationChannel::Mail;

    async fn deliver(&self, notification: &ClaimedNotification) -> Result<DeliveryResult, DbError> {
        use NotificationEvent::{AccessCodeRequested, CardRefused, ConcertMoved, TicketsHeld};
        let ClaimedNotification { notification_id, event, concert_id, .. } = notification;
        if matches!(event, TicketsHeld | CardRefused | AccessCodeRequested) {
            mailed_holds::restart(&self.db, *concert_id, notification.entry).await?;
        }
        match event {
            NotificationEvent::DrawLost | NotificationEvent::DrawReserve => {
                return self.deliver_draw_result(notification).await;
            }
            AccessCodeRequested => return self.deliver_code(notification).await,
            NotificationEvent::OrderLost => return self.deliver_lost_order(notification).await,
            NotificationEvent::PlaceKept => return self.deliver_place_kept(notification).await,
            NotificationEvent::PayerAsked => {
                let (provider, keys) = (self.provider.as_deref(), self.keys.as_ref());
                return payer_contact::adopt(&self.db, provider, keys, notification).await;
            }
            NotificationEvent::ListMessage => return self.deliver_list_message(notification).await,
            NotificationEvent::ListEntered
            | NotificationEvent::ListCancelled
            | NotificationEvent::ListPassed
            | NotificationEvent::ListMoved => {
                return self.deliver_list_entry(notification).await;
            }
            TicketsHeld => self.apply_discounts(notification).await?,
            _ => {}
        }
        if event.is_for_new_owner() {
            let result = self.deliver_to_owner(notification).await;
            return Ok(result.unwrap_or_else(|error| DeliveryResult::Failed(error.to_string())));
        }
        let order = self.reads.load_order(notification).await?;
        let Some(mut order) = order else { return Ok(DeliveryResult::Obsolete) };
        if *event == NotificationEvent::TicketsVoided {
            order.refunded_numbers = match self.list_voided(&order, notification.created_at).await {
                Ok(numbers) => numbers,
                Err(error) => return Ok(DeliveryResult::Failed(error.to_string())),
            };
        }
        if *event == NotificationEvent::InvoiceIssued {
            return Ok(self.deliver_documents(notification, &order).await);
        }
        let link = self.link(&order.signed_id, "", &order.contact.email);
        let mut state = self.reads.load_state(&order.tickets).await?;
        state.parts.retain(|part| notification.refund_id == Some(Uuid::from_u128(part.id)));
        let shop_zone = &self.time_zone;
        let mail = if *event == NotificationEvent::ConcertMessage {
            let message = MessageMail { order: &order, state: &state, link: &link, shop_zone };
            message.load(&self.db, *notification_id).await?
        } else {
            buyer_mail::write_mail(*event, &order, &state, &link, shop_zone)
        };
        let Some(mut mail) = mail else { return Ok(DeliveryResult::Obsolete) };
        if *event == NotificationEvent::OrderPaid
            && let Err(error) = self.add_terms(&mut mail, &order).await
        {
            return Ok(DeliveryResult::Failed(error.to_string()));
        }
        if *event == TicketsHeld {
            mail = self.adapt_to_offer(mail, *concert_id, &order).await?;
        }
        if matches!(event, TicketsHeld | CardRefused | ConcertMoved)
            && let Some(limit) = self.find_limit(*concert_id, &order).await?
        {
            return self.send_within(limit, notification, &order.contact.email, mail).await;
        }
        let result = self.deliver_with_files(notification, &order, state, mail).await?;
        if *event == NotificationEvent::OrderPaid && result == DeliveryResult::Delivered {
            self.uncount_hold_mail(&order).await;
        }
        Ok(result)
    }

    fn at_once(&self) -> usize {
        self.connections
    }

    fn remaining_pause(&self) -> Duration {
        self.smtp.remaining_pause()
    }

    fn drawing_time(&self) -> Duration {
        self.drawing.time_used()
    }

    async fn watch_receiver(&self) {
        self.smtp.watch(|| self.catalog.is_sale_near(limits::SALE_NEAR_WITHIN)).await;
    }
}
