//! What doors do besides checking: they take check-ins back, and report whom they admitted without
//! a connection.

use super::days::is_in_force;
use super::sql::admitted_codes;
use super::sql::door_events::{self, WrongAdmission};
use super::{TicketService, refusal, replaced_code};
use region_api::wire::admitted_codes::AdmittedCode;
use region_api::wire::ticket::{TicketCheckAnswer, TicketRefusal, TicketStatus};
use region_api::wire::undo_check::{UndoCause, UndoCheckAnswer};
use region_api::{TicketCode, Timestamp};
use store::db::DbError;
use uuid::Uuid;

impl TicketService {
    /// Makes a used ticket of this region, or of a lost one, valid again.
    pub async fn undo_check(
        &self,
        code: TicketCode,
        cause: UndoCause,
    ) -> Result<UndoCheckAnswer, DbError> {
        let sold = self.load(code.ticket).await?.filter(|sold| sold.region == code.region);
        // The former owner must not check the new one out.
        let transferred = sold.as_ref().is_some_and(|sold| sold.has_replaced(code.holder));
        let reason = match sold.as_ref().map(|sold| sold.status) {
            _ if transferred => Some(TicketRefusal::Void),
            None => Some(TicketRefusal::Unknown),
            Some(TicketStatus::Void) => Some(TicketRefusal::Void),
            Some(TicketStatus::Valid | TicketStatus::Used) => None,
        };

        // A mistake today must not erase the visit of an earlier day.
        if reason.is_none() && cause == UndoCause::Mistake {
            let days = self.find_days(&code.concert, &code.tier).await?;
            self.end_earlier_day(&code, sold.as_ref(), &days).await?;
        }
        let undone = match reason {
            Some(_) => false,
            None if self.has_copy(&code).await? => {
                door_events::undo_copy(&self.db, &code, cause).await?
            }
            None => door_events::undo(&self.db, &code, cause).await?,
        };
        if undone {
            let cause = cause.as_str();
            tracing::info!(ticket = %code.ticket, cause, "tickets.check_in_undone");
            metrics::counter!("boxoffice_check_ins_undone_total", "cause" => cause).increment(1);
        }
        Ok(UndoCheckAnswer { undone, reason, transferred, ticket: Some(code.ticket) })
    }

    /// Records that a door has admitted a ticket on its own. Has no effect if the scan is known:
    /// the door may have missed only the answer, and the guest may have left since.
    /// `at` is the door's time, which tells the day of a pass.
    pub async fn record_admission_at(
        &self,
        code: TicketCode,
        scan: Uuid,
        at: Option<Timestamp>,
    ) -> Result<TicketCheckAnswer, DbError> {
        if door_events::is_scan_known(&self.db, code.ticket, scan).await? {
            let sold = self.load(code.ticket).await?;
            return Ok(match sold {
                None => refusal(Some(TicketRefusal::Unknown), Some(code)),
                Some(sold) if sold.has_replaced(code.holder) => replaced_code(code),
                Some(sold) if sold.status == TicketStatus::Void => {
                    refusal(Some(TicketRefusal::Void), Some(code))
                }
                Some(sold) => TicketCheckAnswer {
                    valid: true,
                    first_used_at: sold.used_at,
                    seat: self.seat_for_door(Some(&sold)).await,
                    name: sold.name,
                    ..refusal(None, Some(code))
                },
            });
        }

        let days = self.find_days(&code.concert, &code.tier).await?;
        let now = days.present(self.now());
        let answer = if let Some(at) = at.filter(|at| *at < now && !days.is_same_day(*at, now))
            && let Some(sold) = self.load(code.ticket).await?
            && is_in_force(&sold, &code)
        {
            let first_use = self.record_earlier_day(&code, &sold, &days, scan, at).await?;
            TicketCheckAnswer { valid: true, first_use, ..refusal(None, Some(code.clone())) }
        } else {
            self.check_in(code.clone(), &days, Some(scan)).await?
        };
        let wrong = match answer.reason {
            Some(TicketRefusal::Void) => WrongAdmission::Void,
            None if !answer.first_use => WrongAdmission::Twice,
            _ => return Ok(answer),
        };
        if door_events::record_wrong_admission(&self.db, &code, wrong, scan).await? {
            report_wrong_admission(code.ticket, wrong);
        }
        Ok(answer)
    }

    /// Records the replaced codes among those that the backup region has admitted.
    pub async fn record_admitted_codes(&self, codes: &[AdmittedCode]) -> Result<(), DbError> {
        for ticket in admitted_codes::record_replaced(&self.db, codes).await? {
            report_wrong_admission(ticket, WrongAdmission::Void);
        }
        Ok(())
    }
}

/// Logs and counts it, for the alarm.
pub(super) fn report_wrong_admission(ticket: Uuid, wrong: WrongAdmission) {
    match wrong {
        WrongAdmission::Twice => {
            metrics::counter!("boxoffice_tickets_admitted_twice_total").increment(1);
            tracing::error!(%ticket, "tickets.admitted_twice");
        }
        WrongAdmission::Void => {
            metrics::counter!("boxoffice_tickets_admitted_void_total").increment(1);
            tracing::error!(%ticket, "tickets.admitted_void");
        }
    }
}

/// Prometheus sees no increase in a counter that begins with 1.
pub(super) fn register_counters() {
    metrics::counter!("boxoffice_tickets_admitted_twice_total").increment(0);
    metrics::counter!("boxoffice_tickets_admitted_void_total").increment(0);
}
