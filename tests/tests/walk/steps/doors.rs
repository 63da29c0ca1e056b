//! Steps at the door, and the invariant `owner_admitted`.

use super::days::move_times;
use super::tickets::choose_ticket;
use crate::breach::{Checked, Rule};
use crate::clients::{Caller, region_index};
use crate::days::now;
use crate::model::{DoorRecord, Ticket, TicketState, is_seen};
use crate::walk::Walk;
use rand::RngExt as _;
use rand::seq::IndexedRandom as _;
use serde_json::json;
use uuid::Uuid;

fn selling_region(walk: &Walk, ticket: usize) -> usize {
    walk.orders[walk.tickets[ticket].order].wish.region
}

pub(super) async fn backup_region(walk: &Walk, ticket: usize) -> Checked<usize> {
    let path = format!("/v1/status?concert={}", walk.nights[0].name);
    let status = walk.clients.operator(selling_region(walk, ticket)).get(&path).await?;
    Ok(region_index(&status["backup"]["region"]))
}

fn has_seen_code(ticket: &Ticket) -> bool {
    is_seen(&ticket.record.code)
}

fn open_day(walk: &Walk, ticket: usize) -> Option<usize> {
    let order = &walk.orders[walk.tickets[ticket].order];
    walk.nights[order.wish.night].open_day(order.tier)
}

/// The present code of a ticket, or one that a transfer has replaced.
fn choose_code(walk: &mut Walk, ticket: usize) -> String {
    let former = walk.tickets[ticket].former_codes.choose(&mut walk.dice).cloned();
    let former = former.filter(|code| is_seen(code) && walk.dice.random_bool(0.6));
    let former = former.inspect(|_| walk.note("  with a former code"));
    former.unwrap_or_else(|| walk.tickets[ticket].record.code.clone())
}

/// Scans a code at a door and in the model. Returns whether it admits.
async fn check_code(
    door: &Caller,
    record: &mut DoorRecord,
    code: &str,
    day: Option<usize>,
) -> Checked<bool> {
    let before = format!("used on the days {:?}, on day {day:?}", record.used_days);
    let admits = record.scan(code, day);
    let answer = door.send("POST", "/v1/tickets/check", json!({"code": code})).await?;
    let is_first = answer.body["first_use"] == true || admits && answer.is_repetition;
    Rule::ADMISSION.require(
        answer.status == 200 && admits == (answer.body["valid"] == true && is_first),
        format_args!(
            "{before}, the code must {}: {answer}",
            if admits { "admit" } else { "be refused" }
        ),
    )?;
    Rule::NAME.require(!admits || answer.body["name"] == json!(record.name), &answer)?;
    Ok(admits)
}

pub(super) async fn scan(walk: &mut Walk) -> Checked {
    let Some(at) = choose_ticket(walk, "is scanned", has_seen_code) else { return Ok(()) };
    let code = choose_code(walk, at);
    scan_code(walk, at, &code).await
}

/// Whoever has seen a code that was just replaced comes to the door.
pub(super) async fn scan_former_code(walk: &mut Walk, at: usize, code: Option<String>) -> Checked {
    let Some(code) = code.filter(|code| is_seen(code)) else { return Ok(()) };
    scan_code(walk, at, &code).await
}

async fn scan_code(walk: &mut Walk, at: usize, code: &str) -> Checked {
    let (door, day) = (walk.clients.door(selling_region(walk, at)), open_day(walk, at));
    check_code(&door, &mut walk.tickets[at].record, code, day).await.map(drop)
}

/// The backup region decides by its copy from before the partition, and gets the code of that time.
pub(super) async fn scan_at_backup(walk: &mut Walk) -> Checked {
    let is_copied = |it: &Ticket| it.copy.as_ref().is_some_and(|copy| is_seen(&copy.code));
    let chosen = choose_ticket(walk, "is scanned in the backup region", is_copied);
    let Some(at) = chosen else { return Ok(()) };
    let door = walk.clients.door(backup_region(walk, at).await?);

    let (day, ticket) = (open_day(walk, at), &mut walk.tickets[at]);
    let copy = ticket.copy.as_mut().unwrap();
    let code = copy.code.clone();
    if check_code(&door, copy, &code, day).await? {
        ticket.unreported_days.extend(day);
    }
    Ok(())
}

/// A door without a connection has admitted a code, and reports that, perhaps after the days moved.
pub(super) async fn admit_offline(walk: &mut Walk) -> Checked {
    let Some(at) = choose_ticket(walk, "was admitted offline", has_seen_code) else {
        return Ok(());
    };
    let Some(day) = open_day(walk, at) else {
        walk.note("  no, its doors are closed");
        return Ok(());
    };
    let (code, door) = (choose_code(walk, at), walk.clients.door(selling_region(walk, at)));
    let mut path = format!("/v1/tickets/check?scan={}&admitted=true", Uuid::new_v4());
    if walk.setup.is_festival() {
        path += &format!("&at={}", now());
        if walk.dice.random_bool(0.5) {
            move_times(walk).await?;
        }
    }
    door.ask("POST", &path, json!({"code": code})).await?;
    enter_report(&mut walk.tickets[at], &code, day);
    Ok(())
}

fn enter_report(ticket: &mut Ticket, admitted_code: &str, day: usize) {
    ticket.wrong_admissions += usize::from(!ticket.record.scan(admitted_code, Some(day)));
}

pub(super) async fn undo_scan(walk: &mut Walk) -> Checked {
    let is_of_today = |at: &usize| {
        walk.tickets[*at].record.used_days.last().is_some_and(|it| Some(*it) == open_day(walk, *at))
    };
    let of_today = (0..walk.tickets.len()).filter(is_of_today);
    let of_today = Vec::from_iter(of_today.map(|at| walk.tickets[at].id.clone()));
    let is_used = |it: &Ticket| {
        it.record.state == TicketState::Used
            && it.wrong_admissions == 0
            && of_today.contains(&it.id)
    };
    let Some(at) = choose_ticket(walk, "was scanned by mistake", is_used) else { return Ok(()) };
    let door = walk.clients.door(selling_region(walk, at));
    let record = &mut walk.tickets[at].record;
    let body = json!({"code": record.code, "cause": "mistake"});
    door.ask("POST", "/v1/tickets/undo-check", body).await?;
    record.used_days.pop();
    if record.used_days.is_empty() {
        record.state = TicketState::Unused;
    }
    Ok(())
}

/// The backup regions have copied all tickets, and a partition begins.
pub(crate) fn freeze_copies(walk: &mut Walk) {
    for at in 0..walk.tickets.len() {
        let has_link = walk.owner_address(&walk.tickets[at]).is_some();
        let ticket = &mut walk.tickets[at];
        (ticket.copy, ticket.has_copied_link) = (Some(ticket.record.copied()), has_link);
    }
}

/// The partition has ended, and the backup regions have reported their admissions.
pub(crate) fn merge_copies(walk: &mut Walk) {
    for ticket in &mut walk.tickets {
        let Some(copy) = ticket.copy.take() else { continue };
        for day in std::mem::take(&mut ticket.unreported_days) {
            enter_report(ticket, &copy.code, day);
        }
    }
}

/// Every owner comes to the door until the code is refused.
pub(super) async fn scan_all(walk: &mut Walk) -> Checked {
    for at in 0..walk.tickets.len() {
        let (door, day) = (walk.clients.door(selling_region(walk, at)), open_day(walk, at));
        let record = &mut walk.tickets[at].record;
        let code = record.code.clone();
        while is_seen(&code) && check_code(&door, record, &code, day).await? {}
    }
    Ok(())
}

/// Every owner comes to the door. The history of each order has its wrong admissions, which raise
/// the alarm.
pub(crate) async fn check_owners(walk: &mut Walk) -> Checked {
    scan_all(walk).await?;

    for tickets in walk.tickets_by_order() {
        let order = &walk.orders[tickets[0].order];
        let wrong: usize = tickets.iter().map(|ticket| ticket.wrong_admissions).sum();
        let operator = walk.clients.operator(order.wish.region);
        let history = operator.get(&order.path("/history")).await?.to_string();
        Rule::ALARM.require(
            history.matches("ticket.admitted_").count() == wrong,
            format_args!("p{} has {wrong} wrong admissions: {history}", order.person),
        )?;
    }
    Ok(())
}
