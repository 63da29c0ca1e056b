//! `/console/concerts/{concert}/messages`: writes to all buyers, and shows how far the mails are.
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
    wire::messages::{MailText, MailedChange, MessageList, MessageProgress},
};
use uuid::Uuid;

use crate::{
    contents::layout::{moment_text, page},
    context::ConsoleContext,
    parts::{concert_head::ConcertHead, mail_notice::MailNotice},
    relay::{RegionCall, Relay},
    roles::ConsoleRole,
    sessions::{ConsoleForm, ConsoleOperator},
};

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
    messages: Vec<MessageProgress>,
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
            messages: Vec::new(),
            missing: Vec::new(),
        }
    }

    fn time_of(&self, message: &MessageProgress) -> String {
        let zone = self.head.order.definition.time_zone.as_ref();
        moment_text(zone, message.at)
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
    shown.messages = MessageList::sum(&shown.head.order.messages, lists).messages;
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
    let mut mail = MailText { subject, text };
    mail.clean_texts();
    let mut shown = MessagesPage::new(head, mail.clone());
    if let Err(error) = mail.check() {
        shown.mistake = Some(format!("Nothing was sent. The {}: {}.", error.field, error.message));
        return Ok(page(StatusCode::BAD_REQUEST, &shown));
    }

    if form.text("do") != "send" {
        if form.text("do") != "change" {
            let change = MailedChange::Message(mail);
            shown.notice = Some(MailNotice::ask(&relay, concert, change).await);
        }
        return Ok(page(StatusCode::OK, &shown));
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
    let status = StatusCode::from_u16(refusal.code().status());
    Ok(page(status.unwrap_or(StatusCode::INTERNAL_SERVER_ERROR), &shown))
}
