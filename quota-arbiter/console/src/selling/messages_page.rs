//! `/console/concerts/{concert}/messages`: writes to buyers, and shows how far the mails are.
//!
//! A message is sent only from its preview. One that is refused is shown again as it was typed.

use std::{sync::Arc, time::Duration};

use arbiter_common::{body::PathSegments, commands::parse_id};
use arbiter_state::log_entry::OperatorCommand;
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};
use common::http::Refusal;
use http::{StatusCode, Uri};
use quota_protocol::ConcertId;
use region_api::{
    body::Checked as _,
    wire::messages::{
        MailText, MailedChange, MessageAudience, MessageList, MessageProgress, TestMessageRequest,
    },
};
use serde_json::Value;
use uuid::Uuid;

use crate::{
    contents::layout::{moment_text, page, status_of},
    context::ConsoleContext,
    parts::{
        concert_head::ConcertHead,
        mail_notice::{MailNotice, UnreachedOrders},
    },
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
    sessions::{ConsoleForm, ConsoleOperator},
};

/// The value of the field `to` for the waiting list. No tier can have this name.
const WAITING_LIST: &str = "(list)";

#[derive(askama::Template)]
#[template(path = "messages.html")]
struct MessagesPage {
    head: ConcertHead,
    typed: MailText,
    mistake: Option<String>,
    /// The preview of `typed`, in place of the fields.
    notice: Option<MailNotice>,
    request_id: Uuid,
    is_sent: bool,
    /// The typed address for a test, and whether it has just got one.
    test_to: String,
    is_tested: bool,
    list: MessageList,
    missing: Vec<String>,
}

impl MessagesPage {
    fn new(head: ConcertHead, typed: MailText) -> Self {
        Self {
            head,
            typed,
            mistake: None,
            notice: None,
            request_id: Uuid::new_v4(),
            is_sent: false,
            test_to: String::new(),
            is_tested: false,
            list: MessageList::default(),
            missing: Vec::new(),
        }
    }

    fn time_of(&self, message: &MessageProgress) -> String {
        let zone = self.head.order.definition.time_zone.as_ref();
        moment_text(zone, message.at)
    }

    /// The value and the title of each audience that the form offers.
    fn audiences(&self) -> Vec<(String, String)> {
        let definition = &self.head.order.definition;
        let tiers = definition.listed_products().filter(|it| !it.body.is_code_limit());
        let mut all = Vec::from_iter(tiers.map(|it| MessageAudience::Tier(it.body.tier)));
        if all.len() == 1 {
            all.clear();
        }
        all.insert(0, MessageAudience::Buyers);
        all.extend(definition.waiting_list_hold_ms.map(|_| MessageAudience::WaitingList));
        all.iter().map(|to| (value_of(to).to_owned(), self.title_of(to))).collect()
    }

    fn typed_to(&self) -> &str {
        value_of(&self.typed.to)
    }

    fn title_of(&self, to: &MessageAudience) -> String {
        match to {
            MessageAudience::Buyers => "All buyers".to_owned(),
            MessageAudience::WaitingList => "The waiting list".to_owned(),
            MessageAudience::Tier(tier) => {
                let product = self.head.order.definition.product_named(tier.as_str());
                let title = product.as_ref().map_or(tier.as_str(), |it| it.body.title());
                format!("Buyers of {title}")
            }
        }
    }

    fn unreached(&self, message: &MessageProgress) -> Option<UnreachedOrders> {
        UnreachedOrders::new(message.without_address, self.head.order.concert, Some(self.head.role))
    }

    /// The messages and the latest move, the newest first. The flag marks the move.
    fn rows(&self) -> Vec<(&MessageProgress, bool)> {
        let messages = self.list.messages.iter().map(|it| (it, false));
        let mut rows =
            Vec::from_iter(messages.chain(self.list.last_move.iter().map(|it| (it, true))));
        rows.sort_by_key(|(it, _)| std::cmp::Reverse(it.at));
        rows
    }

    /// Shows the preview, after a test if the form asks for one.
    async fn preview(mut self, relay: &Relay, form: &ConsoleForm) -> Response {
        let (concert, mail) = (self.head.order.concert, self.typed.clone());
        let mut status = StatusCode::OK;
        if form.text("do") == "test" {
            let request = TestMessageRequest { mail: mail.clone(), email: self.test_to.clone() };
            let call = RegionCall::post(format!("/v1/concerts/{concert}/test-message"), &request);
            let sent = match request.check() {
                Ok(()) => relay.ask_any::<Value>(&call.slow()).await,
                Err(mistake) => Err(Refusal::invalid("the address", mistake.message)),
            };
            self.is_tested = sent.is_ok();
            if let Err(refusal) = sent {
                self.mistake = Some(format!("The test has failed: {}.", refusal.detail()));
                status = status_of(&refusal);
            }
        }
        let notice = MailNotice::ask(relay, concert, MailedChange::Message(mail)).await;
        self.notice = Some(notice.linked_for(self.head.role));
        page(status, &self)
    }

    fn reminder(&self) -> String {
        let definition = &self.head.order.definition;
        match definition.starts_at.and(definition.remind_before_ms) {
            Some(ms) => {
                let time = humantime::format_duration(Duration::from_millis(ms));
                let time = time.to_string().replace("day", " day");
                format!("Buyers get a reminder {time} before the start.")
            }
            None => "Buyers get no reminder.".to_owned(),
        }
    }
}

fn value_of(to: &MessageAudience) -> &str {
    match to {
        MessageAudience::Buyers => "",
        MessageAudience::Tier(tier) => tier.as_str(),
        MessageAudience::WaitingList => WAITING_LIST,
    }
}

fn read_audience(value: &str) -> Result<MessageAudience, Refusal> {
    Ok(match value {
        "" => MessageAudience::Buyers,
        WAITING_LIST => MessageAudience::WaitingList,
        tier => MessageAudience::Tier(tier.parse().map_err(|it| Refusal::invalid("to", it))?),
    })
}

/// `GET /console/concerts/{concert}/messages`
pub(crate) async fn show_messages(
    State(context): State<Arc<ConsoleContext>>,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    uri: Uri,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "messages").await?;
    let call = RegionCall::get(format!("/v1/concerts/{concert}/messages"));
    let lists = relay.ask_all::<MessageList>(&call).await;

    let mut shown = MessagesPage::new(head, MailText::default());
    shown.is_sent = uri.query() == Some("sent");
    shown.missing = lists.notices("numbers");
    let lists = lists.answers.into_iter().map(|(_, list)| list).collect();
    shown.list = MessageList::sum(&shown.head.order.messages, lists);
    Ok(page(StatusCode::OK, &shown))
}

/// `POST /console/concerts/{concert}/messages`
pub(crate) async fn send_message(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    role: ConsoleRole,
    relay: Relay,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let head = ConcertHead::read(&context, concert, role, "messages").await?;
    let [subject, text] = ["subject", "text"].map(|field| form.text(field).to_owned());
    let mut mail = MailText { subject, text, to: read_audience(form.text("to"))? };
    mail.clean_texts();
    let mut shown = MessagesPage::new(head, mail.clone());
    shown.test_to = form.text("test_to").to_owned();
    if let Err(error) = mail.check() {
        shown.mistake = Some(format!("Nothing was sent. The {}: {}.", error.field, error.message));
        return Ok(page(StatusCode::BAD_REQUEST, &shown));
    }

    match form.text("do") {
        "send" => {}
        "change" => return Ok(page(StatusCode::OK, &shown)),
        _ => return Ok(shown.preview(&relay, &form).await),
    }

    let id = parse_id("request_id", form.text("request_id"))?;
    let command = OperatorCommand::SendMessage { concert, mail };
    let Err(refusal) = context.execute(operator, id, command).await else {
        let list = format!("/console/concerts/{concert}/messages?sent");
        return Ok(Redirect::to(&list).into_response());
    };
    let outcome = match refusal.has_unknown_side_effects() {
        true => "This may not have been sent, and sending it again now does no harm",
        false => "Nothing was sent",
    };
    shown.mistake = Some(format!("{outcome}: {}.", refusal.detail()));
    Ok(page(status_of(&refusal), &shown))
}
