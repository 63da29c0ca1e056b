//! Scans the buyers' tickets after a drill. A returned ticket must be void, a scanned one must not
//! admit again, and a kept one must admit. The audit of the books covers the money of the returns.
//!
//! One buyer in seven does each of the three. Tickets from the seconds that a write-off loses are
//! only counted. A ticket whose return is refused after a write-off must still admit. The report
//! names the first 50 wrong tickets, and `report.json` all.

use super::drill_run::{DrillRun, wait_for};
use super::record::DoorResult;
use anyhow::Result;
use futures::StreamExt as _;
use load::buyer_client::{BuyerClient, CallError, RequestPlaces};
use load::ticket_uses::{TicketAction, TicketUse};
use region_api::ReservationId;
use std::time::{Duration, Instant};

/// Most scans are forwarded, and so wait for the links between regions.
const SCANS_AT_ONCE: usize = 64;
/// A buyer who saw a ticket this shortly before a loss may have acted on it after the last copy.
const UNCOPIED_FOR: Duration = Duration::from_secs(8);
/// The same limit for a confirmed action. Buyers act 2 s after they see a ticket, but a busy region
/// may confirm it much later.
const CHANGE_UNCOPIED_FOR: Duration = Duration::from_secs(6);

/// A region whose latest changes are lost by design, because it was written off.
pub(super) struct AcceptedLoss {
    region: String,
    /// Regions that were written off before, whose tickets it had inherited.
    inherited: Vec<String>,
    /// From the loss to the end of the write-off.
    period: std::ops::Range<Instant>,
}

impl AcceptedLoss {
    fn covers(&self, used: &TicketUse, changed_at: Option<Instant>) -> bool {
        // A scan is the only change that buyers can make to an inherited ticket.
        let (seller, was_scanned) = (seller_of(used), used.action == TicketAction::Scan);
        let is_inherited_scan =
            self.inherited.contains(&seller) && was_scanned && used.code.is_ok();
        (seller == self.region || is_inherited_scan) && self.is_uncopied(used.begun_at, changed_at)
    }

    fn is_uncopied(&self, seen_at: Instant, changed_at: Option<Instant>) -> bool {
        let is_within = |at, before| (self.period.start - before..self.period.end).contains(&at);
        is_within(seen_at, UNCOPIED_FOR)
            || changed_at.is_some_and(|at| is_within(at, CHANGE_UNCOPIED_FOR))
    }
}

/// Name of the region that sold a ticket.
fn seller_of(used: &TicketUse) -> String {
    let id = ReservationId::parse_unverified(&used.reservation);
    id.map_or_else(|_| "an unknown region".to_owned(), |id| id.region.to_string())
}

/// Whether a return was refused because this region is written off. The refusal names the region.
fn is_refused_by_write_off(used: &TicketUse, region: &str) -> bool {
    let Err(CallError::Refused { status: 409, detail, .. }) = &used.code else { return false };
    used.action == TicketAction::Return && detail.contains(&format!("region {region} was lost"))
}

impl DrillRun<'_> {
    /// Excuses the tickets that a region changed from shortly before `since_ms` until now.
    pub(super) fn accept_loss(&mut self, region: &str, since_ms: i64) {
        let ago = Duration::from_millis(self.timeline.now_ms().abs_diff(since_ms));
        let period = Instant::now() - ago..Instant::now();
        let inherited = self.accepted_losses.iter().map(|loss| loss.region.clone()).collect();
        self.accepted_losses.push(AcceptedLoss { region: region.to_owned(), inherited, period });
    }

    /// A buyer's client for the region with this index.
    pub(super) fn buyer_client(&self, region: usize) -> BuyerClient {
        let (cluster, places) = (&self.cluster.description, RequestPlaces::new(2));
        let sandbox = cluster.sandbox.as_ref().map(|sandbox| sandbox.url.clone());
        BuyerClient::new(self.http.clone(), places, cluster.regions[region].public.clone(), sandbox)
    }

    /// Scans each recorded ticket, taking turns among the doors of all running regions.
    pub(super) async fn check_tickets(&mut self) -> Result<DoorResult> {
        let mut doors = Vec::new();
        for (region, nodes) in self.nodes.iter().enumerate() {
            doors.extend(self.cluster.is_running(&nodes[0].name).await?.then_some(region));
        }

        let (run, mut uses, mut result) = (&*self, self.ticket_uses.take(), DoorResult::default());
        uses.iter_mut().for_each(|used| run.keep_if_inherited(used));
        let scans = futures::stream::iter(uses.iter().zip(doors.into_iter().cycle()));
        let scans = scans.map(|(used, door)| async move { (used, run.scan(used, door).await) });
        let mut scans = scans.buffer_unordered(SCANS_AT_ONCE);
        while let Some((used, fault)) = scans.next().await {
            let changed_at = run.ticket_uses.changed_at(&used.ticket);
            let may_be_lost = run.accepted_losses.iter().any(|loss| loss.covers(used, changed_at));
            match (fault?, used.action) {
                (None, TicketAction::Return) => result.returned += 1,
                (None, TicketAction::Scan) => result.scanned += 1,
                (None, TicketAction::Keep) => result.kept += 1,
                _ if may_be_lost => result.lost += 1,
                (Some(fault), _) => result.problems.push(run.describe_fault(used, &fault)),
            }
        }
        Ok(result)
    }

    /// Buyers cannot return inherited tickets. After that refusal, the ticket must still admit.
    fn keep_if_inherited(&self, used: &mut TicketUse) {
        let seller = seller_of(used);
        if self.accepted_losses.iter().any(|loss| loss.region == seller)
            && is_refused_by_write_off(used, &seller)
            && let Some(code) = self.ticket_uses.code_of(&used.ticket)
        {
            (used.action, used.code) = (TicketAction::Keep, Ok(code));
        }
    }

    fn describe_fault(&self, used: &TicketUse, fault: &str) -> String {
        let second = |at: Instant| self.timeline.now_ms() as f64 / 1e3 - at.elapsed().as_secs_f64();
        let seen_s = second(used.begun_at);
        let (TicketUse { ticket, action, .. }, seller) = (used, seller_of(used));
        let action = match self.ticket_uses.changed_at(ticket) {
            Some(at) => format!("{action:?} confirmed at {:.1} s", second(at)),
            None => format!("{action:?}"),
        };
        format!("ticket {ticket} of {seller}, first seen at {seen_s:.1} s, {action}: {fault}")
    }

    /// Returns the fault of a ticket, if it has one.
    async fn scan(&self, used: &TicketUse, region: usize) -> Result<Option<String>> {
        let code = match &used.code {
            Ok(code) => code,
            Err(error) if self.ticket_uses.code_of(&used.ticket).is_none() => {
                return Ok(Some(format!("the buyer could not read its code: {error}")));
            }
            Err(error) => return Ok(Some(format!("the action failed: {error}"))),
        };
        let (client, token) = (self.buyer_client(region), self.ticket_uses.door_token(region));
        let mut attempts = 0;
        let door = wait_for("the door answers", async || {
            attempts += 1;
            Ok(Some(client.scan(token, code).await?))
        })
        .await?;

        // An attempt whose answer was lost may have used the ticket.
        let is_own_use = attempts > 1 && used.action == TicketAction::Keep && door.valid;
        let is_right = used.action.leads_to(&door) || is_own_use;
        let region = &self.cluster.description.regions[region].region;
        let fault = || format!("the last scan, in {region}, got {door:?} at attempt {attempts}");
        Ok((!is_right).then(fault))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delayed_action_may_be_lost_only_if_it_was_confirmed_in_the_last_seconds() {
        let start = Instant::now();
        let at = |second| start + Duration::from_secs(second);
        let loss =
            AcceptedLoss { region: String::new(), inherited: Vec::new(), period: at(50)..at(80) };
        for (seen, changed, may_be_lost) in [
            (42, Some(44), true),
            (41, Some(43), false),
            (30, Some(44), true),
            (30, Some(43), false),
            (30, Some(80), false),
            (30, None, false),
        ] {
            let is_uncopied = loss.is_uncopied(at(seen), changed.map(at));
            assert_eq!(is_uncopied, may_be_lost, "{seen} {changed:?}");
        }
    }

    #[test]
    fn a_write_off_explains_only_a_return_that_is_refused_in_its_name() {
        let lost = "the region east was lost for good";
        for (action, status, detail, is_explained) in [
            (TicketAction::Return, 409, lost, true),
            (TicketAction::Return, 503, lost, false),
            (TicketAction::Return, 409, "at least one ticket was used", false),
            (TicketAction::Scan, 409, lost, false),
        ] {
            let (code, detail) = (String::new(), detail.to_owned());
            let used = TicketUse {
                reservation: String::new(),
                ticket: String::new(),
                action,
                begun_at: Instant::now(),
                code: Err(CallError::Refused {
                    status,
                    code,
                    detail,
                    unknown: false,
                    retry_after: None,
                }),
            };
            assert_eq!(is_refused_by_write_off(&used, "east"), is_explained, "{used:?}");
        }
    }
}
