//! The controls of one concert, and the forms that they send. The page orders them by harm.
//!
//! Buttons run the same commands as the API, so the audit records the operator's name.

use std::sync::Arc;

use arbiter_api::ConcertOrder;
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};
use quota_protocol::ConcertId;
use region_api::{Code, Timestamp};

use super::{
    region_page::result_page,
    sessions::{ConsoleForm, ConsoleOperator},
};
use crate::{
    http::{
        ApiContext, Refusal,
        body::PathSegments,
        command_request::{execute, new_id},
    },
    log_entry::OperatorCommand,
};

/// The state of a concert, as far as it decides which controls there are.
pub(super) struct ConcertControls {
    pub(super) concert: ConcertId,
    pub(super) is_paused: bool,
    pub(super) has_ended: bool,
}

impl ConcertControls {
    pub(super) fn new(order: &ConcertOrder, now: Timestamp) -> Self {
        Self { concert: order.concert, is_paused: order.paused, has_ended: order.has_ended(now) }
    }

    /// Changes whenever the page needs other forms.
    pub(super) fn state(&self) -> String {
        format!("{} {} {}", self.concert, self.is_paused, self.has_ended)
    }
}

/// `POST /console/concerts/{concert}/{action}`
pub(super) async fn run_control(
    State(context): State<Arc<ApiContext>>,
    ConsoleOperator(operator): ConsoleOperator,
    path: PathSegments,
    form: ConsoleForm,
) -> Result<Response, Refusal> {
    let concert = path.get(0, "concert")?;
    let result = match command(concert, path.text(1), &form) {
        Ok(command) => execute(&context, operator, new_id(), command).await,
        Err(refusal) => Err(refusal),
    };
    // After the harmless controls, the operator goes on watching the sale.
    if result.is_ok() && form.text("then") == "watch" {
        return Ok(Redirect::to(&format!("/console/concerts/{concert}")).into_response());
    }
    Ok(result_page(result))
}

fn command(
    concert: ConcertId,
    action: &str,
    _form: &ConsoleForm,
) -> Result<OperatorCommand, Refusal> {
    Ok(match action {
        "pause" => OperatorCommand::PauseConcert { concert, paused: true },
        "resume" => OperatorCommand::PauseConcert { concert, paused: false },
        "close" => OperatorCommand::CloseConcert { concert },
        _ => return Err(Refusal::new(Code::NotFound, "no such control")),
    })
}
