//! The controls of one concert, and the forms that they send. The page orders them by harm.
//!
//! Buttons run the same commands as the API, so the audit records the operator's name.

use std::sync::Arc;

use arbiter_api::ConcertOrder;
use arbiter_common::{body::PathSegments, commands::new_id};
use arbiter_state::log_entry::OperatorCommand;
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};
use common::http::Refusal;
use quota_protocol::ConcertId;
use region_api::{Code, Timestamp, TypedTime, VenueZone, title::clean_line};

use crate::{
    contents::layout::result_page,
    context::ConsoleContext,
    sessions::{ConsoleForm, ConsoleOperator},
};

/// The state of a concert, as far as it decides which controls there are.
pub(crate) struct ConcertControls {
    pub(crate) concert: ConcertId,
    pub(crate) is_gate: bool,
    pub(crate) has_waiting_list: bool,
    /// Sold out, and nobody waits. Only "Live" knows that.
    pub(crate) is_queue_over: bool,
    pub(crate) is_paused: bool,
    pub(crate) has_ended: bool,
    pub(crate) is_cancelled: bool,
    /// Whether its books are being closed, so that it cannot be cancelled.
    pub(crate) is_final: bool,
    /// Whether it is settled, so that it cannot be reopened either.
    pub(crate) is_settled: bool,
    /// The message to everybody who waits.
    pub(crate) notice: Option<String>,
    /// Zone of the times in the forms.
    pub(crate) time_zone: String,
}

impl ConcertControls {
    pub(crate) fn new(order: &ConcertOrder, now: Timestamp) -> Self {
        Self {
            concert: order.concert,
            is_gate: order.definition.gate.is_some(),
            has_waiting_list: order.definition.waiting_list_hold_ms.is_some(),
            is_queue_over: false,
            is_paused: order.paused,
            has_ended: order.has_ended(now),
            is_cancelled: order.cancelled_at.is_some(),
            is_final: order.settling_since.is_some(),
            is_settled: order.settled_at.is_some(),
            notice: order.notice.clone(),
            time_zone: order
                .definition
                .time_zone
                .as_ref()
                .map_or("UTC", VenueZone::as_str)
                .to_owned(),
        }
    }

    /// The thing that the controls pause and close.
    pub(crate) fn subject(&self) -> &'static str {
        if self.is_gate { "gate" } else { "sale" }
    }

    /// The control that begins or ends a pause.
    pub(crate) fn pause_action(&self) -> &'static str {
        if self.is_paused { "resume" } else { "pause" }
    }

    /// Changes whenever the page needs other forms.
    pub(crate) fn state(&self) -> String {
        let Self { concert, is_paused, has_ended, is_cancelled, is_final, is_settled, .. } = self;
        format!("{concert} {is_paused} {has_ended} {is_cancelled} {is_final} {is_settled}")
    }
}

/// `POST /console/concerts/{concert}/{action}`
pub(crate) async fn run_control(
    State(context): State<Arc<ConsoleContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let concert = path.get(0, "concert")?;
    let result = match command(concert, path.text(1), &form) {
        Ok(command) => context.execute(operator, new_id(), command).await,
        Err(refusal) => Err(refusal),
    };
    let label_of = |field: &str| match field {
        "notice" => Some("Message to everybody who waits".to_owned()),
        "closes" => Some(format!("New end (time zone {})", form.text("zone"))),
        _ => None,
    };
    let reply = match result {
        Ok(reply) => reply,
        Err(refusal) => return Ok(super::refused_form::show_again(refusal, &form, label_of)),
    };
    // A form may name the page that shows its effect.
    let next = match form.text("then") {
        "watch" => String::new(),
        tab @ ("overview" | "cancellation") => format!("/{tab}"),
        "tier" if path.text(1) == "cancel-tier" => {
            format!("/cancellation?tier={}", form.text("tier"))
        }
        _ => return Ok(result_page(Ok(reply))),
    };
    Ok(Redirect::to(&format!("/console/concerts/{concert}{next}")).into_response())
}

fn command(
    concert: ConcertId,
    action: &str,
    form: &ConsoleForm,
) -> Result<OperatorCommand, Refusal> {
    Ok(match action {
        "pause" => OperatorCommand::PauseConcert { concert, paused: true },
        "resume" => OperatorCommand::PauseConcert { concert, paused: false },
        "close" => OperatorCommand::CloseConcert { concert },
        "notice" => {
            let notice = Some(clean_line(form.text("notice"))).filter(|text| !text.is_empty());
            OperatorCommand::SetNotice { concert, notice }
        }
        "reopen" => OperatorCommand::ReopenConcert { concert, sale_closes_at: closing_time(form)? },
        "cancel" if form.text("concert") == concert.as_str() => {
            OperatorCommand::CancelConcert { concert }
        }
        "cancel-tier" if form.text("concert") == concert.as_str() => {
            let tier =
                form.text("tier").parse().map_err(|error| Refusal::invalid("tier", error))?;
            OperatorCommand::CancelTier { concert, tier }
        }
        "cancel" | "cancel-tier" => {
            let detail = format!("type {concert} to confirm; nothing was done");
            return Err(Refusal::new(Code::InvalidRequest, detail));
        }
        _ => return Err(Refusal::new(Code::NotFound, "no such control")),
    })
}

/// Browsers send the time without seconds and zone. The form names the zone that it asked for.
fn closing_time(form: &ConsoleForm) -> Result<Option<Timestamp>, Refusal> {
    let text = Some(form.text("closes")).filter(|text| !text.is_empty());
    let zone = Some(form.text("zone")).filter(|name| !name.is_empty()).unwrap_or("UTC");
    let zone = VenueZone::from_stored(zone.to_owned());
    let time = text.map(|text| text.parse::<TypedTime>()?.instant(Some(&zone))).transpose();
    time.map_err(|error| Refusal::invalid("closes", error))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forms_become_commands_and_cancelling_needs_the_typed_name() {
        use OperatorCommand::{CancelConcert, ReopenConcert, SetNotice};
        let concert = "demo".parse().unwrap();
        let run =
            |action, field, text| command(concert, action, &ConsoleForm::of(&[(field, text)])).ok();
        assert_eq!(run("cancel-tier", "tier", "sat"), None);
        assert_eq!(run("cancel", "concert", "demo"), Some(CancelConcert { concert }));
        assert_eq!(run("cancel", "concert", "dem"), None);
        assert_eq!(run("notice", "notice", " "), Some(SetNotice { concert, notice: None }));
        let sale_closes_at = "2027-01-15T20:00:00Z".parse().ok();
        let reopened = run("reopen", "closes", "2027-01-15T20:00");
        assert_eq!(reopened, Some(ReopenConcert { concert, sale_closes_at }));
        assert_eq!(run("reopen", "closes", "tonight"), None);
        let in_seoul = ConsoleForm::of(&[("closes", "2027-01-16T05:00"), ("zone", "Asia/Seoul")]);
        assert_eq!(command(concert, "reopen", &in_seoul).ok(), reopened);
    }
}
