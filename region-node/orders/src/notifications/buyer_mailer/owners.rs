//! Sends the mails to people who have accepted a ticket.

use super::{BuyerMailer, add_tickets};
use crate::notifications::owner_mail;
use crate::notifications::sql::codes_mails::CodesRecipient;
use crate::notifications::sql::delivery::{ClaimedNotification, DeliveryResult};
use crate::tickets::sql::owner_contacts;
use documents::order_state::OrderState;
use documents::ticket_pdf::TicketPdf;
use region_api::Money;
use region_api::keys::ConcertHasher;
use region_api::order_link::OrderKey;
use region_api::wire::SoldTicket;
use store::notifications::event::NotificationEvent;

impl BuyerMailer {
    pub(super) async fn deliver_to_owner(
        &self,
        notification: &ClaimedNotification,
    ) -> anyhow::Result<DeliveryResult> {
        let ClaimedNotification { notification_id: id, event, .. } = *notification;
        let owner = owner_contacts::load(&self.db, id).await?;
        let Some(owner) = owner else { return Ok(DeliveryResult::Obsolete) };
        let sold = self.tickets.find(owner.ticket_id, |_| true).await?.without_order();
        let concert = self.reads.load_concert(&self.catalog, sold.concert.as_str()).await?;
        let shown = concert.clone().translated(&owner.language);
        let (key, shop_url, zone) = (self.owner_key(&sold).await?, &self.shop_url, &self.time_zone);
        let mail = owner_mail::write_mail(event, &owner, &sold, &shown, key, shop_url, zone);
        let Some(mut mail) = mail else { return Ok(DeliveryResult::Obsolete) };

        let is_about_code = mail.has_tickets || event == NotificationEvent::OwnerCodesReady;
        if is_about_code && let Some(at) = concert.code_from(&sold, self.catalog.now_ms()) {
            let to = CodesRecipient::Owner { ticket: owner.ticket_id, transfers: owner.transfers };
            if !self.withhold_codes(&mut mail, &concert, owner.concert_version, to, at).await? {
                return Ok(DeliveryResult::Obsolete);
            }
        }

        let mut files = Vec::new();
        if mail.has_tickets {
            let pdf = TicketPdf {
                language: owner.language.clone(),
                time_zone: self.time_zone.clone(),
                concert,
                seller: self.seller(),
                buyer: None,
                tickets: vec![self.tickets.show_with_code(&sold).await?],
                amount: Money { amount: sold.amount, currency: sold.currency },
                first_number: 1,
                quantity: 1,
            };
            self.advise_new_pass(event, &mut mail);
            files.push(self.drawing.run(add_tickets(&mut mail, pdf, OrderState::default())).await?);
        }
        Ok(self.send(notification, &owner.email, mail, files).await)
    }

    async fn owner_key(&self, sold: &SoldTicket) -> anyhow::Result<Option<OrderKey>> {
        let view = self.catalog.find(sold.concert.as_str()).await?;
        let (Some(view), Some(keys)) = (view, &self.keys) else { return Ok(None) };
        let ring = keys.load();
        Ok(sold.owner_key(&ConcertHasher::new(&ring, view.parts().concert.hash_key)?))
    }
}
