//! Who gets the mails that a change would send, who gets none, and their text.

use quota_protocol::ConcertId;
use region_api::wire::messages::{
    MailPreview, MailPreviewRequest, MailText, MailedChange, MessageAudience, OtherRecipients,
};

use crate::{
    contents::layout::count_text,
    relay::{RegionAnswers, RegionCall, Relay},
    roles::ConsoleRole,
};

/// The part of a page that comes before the button which sends mails.
#[derive(askama::Template)]
#[template(path = "mail_notice.html")]
pub(crate) struct MailNotice {
    /// Such as "This mails 3 buyers".
    pub(crate) heading: String,
    concert: ConcertId,
    without_address: u64,
    role: Option<ConsoleRole>,
    remarks: Vec<String>,
    sample: Option<MailText>,
    /// False only if it is certain that nobody gets a mail.
    pub(crate) may_send: bool,
}

/// Such as "2 orders have no address", with a link for those who may see orders.
#[derive(askama::Template)]
#[template(
    ext = "html",
    source = r#"{% if is_linked %}<a href="/console/concerts/{{ concert }}/orders?only=no-address">
        {{- text }}</a>{% else %}{{ text }}{% endif %}"#
)]
pub(crate) struct UnreachedOrders {
    text: String,
    concert: ConcertId,
    is_linked: bool,
}

impl UnreachedOrders {
    /// `None` for no orders.
    pub(crate) fn new(orders: u64, concert: ConcertId, role: Option<ConsoleRole>) -> Option<Self> {
        let is_linked = role.is_some_and(|it| it.may("GET /console/concerts/{concert}/orders"));
        Some(Self { text: OtherRecipients::orders_text(orders)?, concert, is_linked })
    }
}

impl MailNotice {
    /// Asks all regions.
    pub(crate) async fn ask(relay: &Relay, concert: ConcertId, change: MailedChange) -> Self {
        let path = format!("/v1/concerts/{concert}/mail-preview");
        let call = RegionCall::post(path, &MailPreviewRequest { change: change.clone() });
        let mut notice = Self::new(relay.ask_all(&call).await, concert, &change);
        for region in relay.written_off() {
            notice.remarks.push(format!("{region} is written off: its buyers get no mail."));
        }
        notice
    }

    /// Links the orders without an address, if the role may see them.
    pub(crate) fn linked_for(self, role: ConsoleRole) -> Self {
        Self { role: Some(role), ..self }
    }

    pub(crate) fn unreached(&self) -> Option<UnreachedOrders> {
        UnreachedOrders::new(self.without_address, self.concert, self.role)
    }

    /// Whether anybody gets a mail, or should get one and cannot.
    pub(crate) fn concerns_anybody(&self) -> bool {
        self.may_send || self.without_address > 0
    }

    fn new(asked: RegionAnswers<MailPreview>, concert: ConcertId, change: &MailedChange) -> Self {
        let RegionAnswers { answers, missing } = asked;
        let mails = answers.iter().map(|(_, it)| it.mails).fold(0, u64::saturating_add);
        let others = OtherRecipients::sum(answers.iter().map(|(_, it)| it));
        let may_send = mails > 0 || others.given_away > 0 || others.listed > 0;
        let place = match change {
            MailedChange::Message(MailText { to: MessageAudience::WaitingList, .. }) => {
                " on the waiting list"
            }
            MailedChange::Message(MailText { to: MessageAudience::Tier(_), .. })
            | MailedChange::DayCancellation(_) => " of these tickets",
            _ => "",
        };
        let heading = match (may_send, missing.is_empty()) {
            (false, true) => "Nobody gets a mail".to_owned(),
            (false, false) => format!("This mails all buyers{place}"),
            (true, _) if mails == 0 => "No buyer gets a mail, but others do".to_owned(),
            (true, _) => format!("This mails {}{place}", count_text(mails, "buyer")),
        };

        let mut remarks = others.remarks();
        for region in &missing {
            remarks.push(format!("{region}: its buyers are not counted, but get the mail too."));
        }
        for (region, _) in answers.iter().filter(|(_, it)| !it.sends_mails) {
            remarks.push(format!("{region} has no mail server: its buyers get no mail."));
        }
        let is_by_address = matches!(change, MailedChange::Message(_) | MailedChange::Reminder);
        if is_by_address && answers.iter().filter(|(_, it)| it.mails > 0).count() > 1 {
            remarks.push("A buyer in two regions is counted twice, but gets one mail.".to_owned());
        }
        // A region without recipients has only an example.
        let samples = answers.into_iter().filter(|(_, it)| it.sample.is_some());
        let sample = samples.min_by_key(|(_, it)| it.mails == 0).and_then(|(_, it)| it.sample);
        let may_send = may_send || !missing.is_empty();
        let without_address = others.without_address;
        Self { heading, concert, without_address, role: None, remarks, sample, may_send }
    }
}

#[cfg(test)]
mod tests {
    use common::http::Refusal;
    use region_api::Code;

    use super::*;
    use crate::relay::MissingRegion;

    #[test]
    fn a_silent_region_may_have_buyers() {
        for (mails, is_west_silent, expected) in [
            (0, false, ("Nobody gets a mail", false)),
            (0, true, ("This mails all buyers", true)),
            (1, true, ("This mails 1 buyer", true)),
        ] {
            let east = MailPreview { sends_mails: true, mails, ..MailPreview::default() };
            let refusal = Refusal::new(Code::Unavailable, "west does not answer");
            let west = MissingRegion { region: "west".parse().unwrap(), refusal };
            let answers = vec![("east".parse().unwrap(), east)];
            let missing = Vec::from_iter(is_west_silent.then_some(west));

            let (asked, concert) = (RegionAnswers { answers, missing }, "a".parse().unwrap());
            let notice = MailNotice::new(asked, concert, &MailedChange::Reminder);
            assert_eq!((notice.heading.as_str(), notice.may_send), expected);
            assert_eq!(notice.to_string().contains("west does not answer"), is_west_silent);
        }
    }

    #[test]
    fn orders_without_an_address_are_named_and_linked_only_for_those_who_may_see_them() {
        use arbiter_api::OperatorRole::{Admin, Programme};
        for (role, is_linked) in [(Admin, true), (Programme, false)] {
            let others = OtherRecipients { without_address: 1, ..OtherRecipients::default() };
            let part = MailPreview { sends_mails: true, others, ..MailPreview::default() };
            let answers = ["east", "west"].map(|it| (it.parse().unwrap(), part.clone())).into();
            let asked = RegionAnswers { answers, missing: Vec::new() };
            let notice = MailNotice::new(asked, "a".parse().unwrap(), &MailedChange::Cancellation);
            assert!(!notice.may_send && notice.concerns_anybody());

            let html = notice.linked_for(ConsoleRole::of(role)).to_string();
            assert!(html.contains("2 orders have no address"), "{html}");
            assert_eq!(html.contains("/a/orders?only=no-address"), is_linked);
        }
    }
}
