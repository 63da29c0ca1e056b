//! Repeats the terms of the checkout in the mail with the tickets, which the buyer can keep.

use documents::concert_times::VenueClock;
use documents::mail::BuyerMail;
use documents::sale_terms::{SaleTerms, owes_withdrawal_notice};
use documents::texts::HtmlText;
use region_api::Timestamp;

use super::BuyerMailer;
use crate::notifications::sql::order::ReservedOrder;

impl BuyerMailer {
    /// Only a paid order from the shop is a distance sale, which needs the notice on withdrawal.
    pub(super) async fn add_terms(
        &self,
        mail: &mut BuyerMail,
        order: &ReservedOrder,
    ) -> anyhow::Result<()> {
        let owes_notice = owes_withdrawal_notice(self.frame.load().brand.seller.country.as_deref())
            && order.amount.amount > 0
            && !order.is_of_box_office;
        let view = self.catalog.view(&order.concert);
        if !owes_notice
            && view.is_some_and(|it| it.parts().concert.definition.conditions.is_empty())
        {
            return Ok(());
        }
        let concert = self.reads.load_concert(&self.catalog, &order.concert).await?;

        let (language, zone) = (order.texts(), order.time_zone.as_ref());
        let clock = VenueClock { language, zone, shop_zone: &self.time_zone };
        let (concert, schedule) = (concert.translated(&language.tag), order.schedule());
        let terms = SaleTerms { clock, concert: &concert, ticket: Some(&schedule) };
        let paragraphs = terms.paragraphs(owes_notice, Timestamp::from_ms(self.catalog.now_ms()));
        mail.notes.extend(paragraphs.iter().map(HtmlText::to_plain_text));
        Ok(())
    }
}
