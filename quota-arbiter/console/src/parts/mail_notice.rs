//! The number and the text of the mails that a change would send.

use quota_protocol::ConcertId;
use region_api::wire::messages::{MailPreview, MailPreviewRequest, MailText, MailedChange};

use crate::{
    contents::layout::count_text,
    relay::{RegionAnswers, RegionCall, Relay},
};

/// The part of a page that comes before the button which sends mails.
#[derive(askama::Template)]
#[template(path = "mail_notice.html")]
pub(crate) struct MailNotice {
    /// Such as "This mails 3 buyers".
    pub(crate) heading: String,
    remarks: Vec<String>,
    sample: Option<MailText>,
    /// False only if it is certain that nobody gets a mail.
    pub(crate) may_send: bool,
}

impl MailNotice {
    /// Asks all regions.
    pub(crate) async fn ask(relay: &Relay, concert: ConcertId, change: MailedChange) -> Self {
        let is_by_address = matches!(change, MailedChange::Message(_) | MailedChange::Reminder);
        let path = format!("/v1/concerts/{concert}/mail-preview");
        let call = RegionCall::post(path, &MailPreviewRequest { change });
        let mut notice = Self::new(relay.ask_all(&call).await, is_by_address);
        for region in relay.written_off() {
            notice.remarks.push(format!("{region} is written off: its buyers get no mail."));
        }
        notice
    }

    fn new(previews: RegionAnswers<MailPreview>, is_by_address: bool) -> Self {
        let RegionAnswers { answers, missing } = previews;
        let mails = answers.iter().map(|(_, it)| it.mails).fold(0, u64::saturating_add);
        let heading = match (mails, missing.is_empty()) {
            (0, true) => "Nobody gets a mail".to_owned(),
            (0, false) => "This mails all buyers".to_owned(),
            _ => format!("This mails {}", count_text(mails, "buyer")),
        };

        let mut remarks = Vec::new();
        for region in &missing {
            remarks.push(format!("{region}: its buyers are not counted, but get the mail too."));
        }
        for (region, _) in answers.iter().filter(|(_, it)| !it.sends_mails) {
            remarks.push(format!("{region} has no mail server: its buyers get no mail."));
        }
        if is_by_address && answers.iter().filter(|(_, it)| it.mails > 0).count() > 1 {
            remarks.push("A buyer in two regions is counted twice, but gets one mail.".to_owned());
        }
        let sample = answers.into_iter().find_map(|(_, it)| it.sample);
        Self { heading, remarks, sample, may_send: mails > 0 || !missing.is_empty() }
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
            let east = MailPreview { sends_mails: true, mails, sample: None };
            let refusal = Refusal::new(Code::Unavailable, "west does not answer");
            let west = MissingRegion { region: "west".parse().unwrap(), refusal };
            let answers = vec![("east".parse().unwrap(), east)];
            let missing = Vec::from_iter(is_west_silent.then_some(west));

            let notice = MailNotice::new(RegionAnswers { answers, missing }, true);
            assert_eq!((notice.heading.as_str(), notice.may_send), expected);
            assert_eq!(notice.to_string().contains("west does not answer"), is_west_silent);
        }
    }
}
