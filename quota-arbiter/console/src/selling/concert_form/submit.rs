//! The routes of the form. Saving runs the same commands as the API.
//!
//! Invariant: once a form is read, every failure shows it again with the typed texts.

use std::sync::Arc;

use arbiter_common::{
    body::PathSegments,
    commands::{change_command, new_id},
    seat_reads::list_maps,
    view::ReadConsistency,
};
use arbiter_state::log_entry::OperatorCommand;
use axum::{
    extract::State,
    response::{IntoResponse as _, Redirect, Response},
};
use common::http::Refusal;
use http::{StatusCode, Uri};
use quota_protocol::ConcertId;
use region_api::{Code, Timestamp, wire::ConcertDefinition};

use super::{
    confirmation::{
        SaveQuestion, check_warning, digest_of, invoice_warning, mailed_change, warnings,
    },
    form::{ConcertForm, FormFacts, FormPurpose, with_whole_hall},
    hall::SeatChoice,
    layout::ConcertFormPage,
    merge::merge,
    mistakes::FormMistakes,
    reader::FormReader,
    values::FormValues,
};
use crate::{
    contents::layout::page,
    context::ConsoleContext,
    parts::mail_notice::MailNotice,
    relay::Relay,
    roles::ConsoleRole,
    selling::pictures,
    sessions::{ConsoleForm, ConsoleOperator},
};

const SALE_IS_OVER: &str = "The sale is over. Its times, tickets, codes and limits can change only \
                            after you have reopened it.";
const HAS_CHANNELS: &str = "The numbers of tickets include those that the original has given to \
                            channels. The copy has no channels.";

/// The person who saves a form, and the means to do it.
struct FormSaver<'a> {
    context: &'a ConsoleContext,
    operator: String,
    role: ConsoleRole,
    relay: Relay,
    now: Timestamp,
}

/// Fails at an arbiter that no longer leads. The form must then be shown again.
type LeaderRelay = Result<Relay, Response>;

/// `GET /console/new-concert`, with `?hall=ID` for a concert in that hall. Zone and currency are
/// those of the concert that was changed last. The first concert has the shop's zone.
pub(crate) async fn show_new(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    uri: Uri,
) -> Result<Response, Refusal> {
    let mut form = ConcertForm::create();
    form.values.set_optional("time_zone", context.shop_zone().await.as_ref().map(|it| it.as_str()));
    let read = context.arbiter.read(ReadConsistency::Leader, move |view| {
        let version = view.state().concerts_version().saturating_sub(1);
        if let Some(last) = view.state().concerts_after(version).next() {
            let currency = last.definition.tiers.first().map(|tier| tier.price.currency);
            form.values.set_optional("currency", currency);
            if let Some(zone) = &last.definition.time_zone {
                form.values.set("time_zone", zone.as_str());
            }
        }
        form
    });
    let mut form = read.await?;
    form.values.set_tick("draft", true);
    form.values.set_optional("hall", uri.query().and_then(|query| query.strip_prefix("hall=")));
    read_facts(&context, &mut form).await?;
    form.use_hall();
    Ok(page(StatusCode::OK, &unsent_page(&form)))
}

/// `GET /console/concerts/{concert}/copy`
pub(crate) async fn show_copy(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let concert: ConcertId = path.get(0, "concert")?;
    let read = context.arbiter.read(ReadConsistency::Linearizable, move |view| {
        view.state().concert(&concert).map(|order| {
            let base = with_whole_hall(order.definition.clone(), concert, view.state().channels());
            (base != order.definition, base.without_limit_stock())
        })
    });
    let (has_channels, base) = read.await?.ok_or_else(|| Refusal::not_found("concert"))?;

    let mut form = ConcertForm::copy(base);
    form.values.set_tick("draft", true);
    read_facts(&context, &mut form).await?;
    let mut shown = unsent_page(&form);
    shown.notes.extend(has_channels.then_some(HAS_CHANNELS));
    Ok(page(StatusCode::OK, &shown))
}

/// `GET /console/concerts/{concert}/edit`
pub(crate) async fn show_edit(
    State(context): State<Arc<ConsoleContext>>,
    _: ConsoleOperator,
    path: PathSegments,
) -> Result<Response, Refusal> {
    let saved = read_existing(&context, path.get(0, "concert")?).await?;
    let mut form = ConcertForm::edit(saved.without_limit_stock());
    read_facts(&context, &mut form).await?;
    let mut shown = unsent_page(&form);
    shown.notes.extend(form.facts.is_sale_over.then_some(SALE_IS_OVER));
    Ok(page(StatusCode::OK, &shown))
}

/// `POST /console/new-concert`
pub(crate) async fn save_new(
    State(context): State<Arc<ConsoleContext>>,
    editor: (ConsoleOperator, ConsoleRole),
    relay: LeaderRelay,
    sent: ConsoleForm,
) -> Result<Response, Refusal> {
    submit(&context, editor, relay.ok(), FormPurpose::Create, None, &sent).await
}

/// `POST /console/concerts/{concert}/copy`
pub(crate) async fn save_copy(
    State(context): State<Arc<ConsoleContext>>,
    editor: (ConsoleOperator, ConsoleRole),
    relay: LeaderRelay,
    sent: ConsoleForm,
) -> Result<Response, Refusal> {
    submit(&context, editor, relay.ok(), FormPurpose::Copy, None, &sent).await
}

/// `POST /console/concerts/{concert}/edit`
pub(crate) async fn save_edit(
    State(context): State<Arc<ConsoleContext>>,
    editor: (ConsoleOperator, ConsoleRole),
    relay: LeaderRelay,
    path: PathSegments,
    sent: ConsoleForm,
) -> Result<Response, Refusal> {
    submit(&context, editor, relay.ok(), FormPurpose::Edit, Some(path.get(0, "concert")?), &sent)
        .await
}

async fn submit(
    context: &ConsoleContext,
    (ConsoleOperator(operator), role): (ConsoleOperator, ConsoleRole),
    relay: Option<Relay>,
    purpose: FormPurpose,
    edited: Option<ConcertId>,
    sent: &ConsoleForm,
) -> Result<Response, Refusal> {
    let base = serde_json::from_str(sent.text("base")).ok();
    let base = base.filter(|base| edited.is_none() || id_of(base) == edited);
    let damaged = || Refusal::new(Code::InvalidRequest, "the form is damaged: open it again");
    let mut values = FormValues::default();
    sent.names().for_each(|name| values.set(name, sent.text(name)));
    let base = base.ok_or_else(damaged)?;
    let mut form = ConcertForm { purpose, base, values, facts: FormFacts::default() };

    let answer = match (read_facts(context, &mut form).await, relay) {
        (Ok(now), Some(relay)) => {
            let saver = FormSaver { context, operator, role, relay, now };
            obey_button(&saver, edited, &mut form, sent).await
        }
        (Ok(_), None) => Err(Refusal::new(Code::Unavailable, "the leader has changed: try again")),
        (Err(refusal), _) => Err(refusal),
    };
    Ok(answer.unwrap_or_else(|refusal| refused_page(&form, &refusal)))
}

async fn obey_button(
    saver: &FormSaver<'_>,
    edited: Option<ConcertId>,
    form: &mut ConcertForm,
    sent: &ConsoleForm,
) -> Result<Response, Refusal> {
    // With every button, because no page can give a chosen file back to the browser.
    if let Some(file) = sent.file("poster") {
        match pictures::upload(&saver.relay, file.bytes.clone()).await {
            Ok(picture) => form.values.set("picture", &picture.to_string()),
            Err(reason) => {
                let mut mistakes = FormMistakes::default();
                mistakes.add("picture", reason.trim_end_matches('.'));
                return Ok(mistakes_page(form, &mistakes));
            }
        }
    }
    if form.is_edit() {
        form.follow_start();
    }
    if !sent.text("press").is_empty() {
        let focus = form.press(sent.text("press"));
        let shown = ConcertFormPage::new(form, &FormMistakes::default(), &focus);
        return Ok(page(StatusCode::OK, &shown));
    }

    if let action @ ("publish" | "draft") = sent.text("do") {
        form.values.set_tick("draft", action == "draft");
    }
    form.remove_blank_rows();
    match edited {
        Some(concert) => change(saver, concert, form).await,
        None => create(saver, form).await,
    }
}

/// The page that asks before `typed` is saved, unless there is nothing to ask or it is confirmed.
async fn ask_first(
    saver: &FormSaver<'_>,
    form: &ConcertForm,
    typed: &ConcertDefinition,
) -> Option<Response> {
    let digest = digest_of(typed);
    if form.values.text("confirmed") == digest {
        return None;
    }
    let change = mailed_change(&form.base, typed, saver.now).filter(|_| form.facts.has_pools);
    let mut mails = None;
    if let Some((concert, change)) = id_of(typed).zip(change) {
        let notice = MailNotice::ask(&saver.relay, concert, change).await.linked_for(saver.role);
        mails = Some(notice).filter(MailNotice::concerns_anybody);
    }
    let mut warnings = warnings(form, typed, saver.now);
    warnings.extend(invoice_warning(saver.context, form, typed));
    warnings.extend(check_warning(saver.context, form, typed));
    if mails.is_none() && warnings.is_empty() {
        return None;
    }

    let mut shown = unsent_page(form);
    shown.question = Some(SaveQuestion { digest, warnings, mails });
    Some(page(StatusCode::OK, &shown))
}

/// An import that replaces no definition: unlike `PUT`, it leaves an existing concert alone.
async fn create(saver: &FormSaver<'_>, form: &ConcertForm) -> Result<Response, Refusal> {
    let context = saver.context;
    let mut reader = FormReader::new(form);
    let definition = reader.read(false);
    let mut mistakes = reader.mistakes;
    let Some(concert) = id_of(&definition) else { return Ok(mistakes_page(form, &mistakes)) };

    match read_saved(context, concert).await?.map(ConcertDefinition::without_limit_stock) {
        // The second press of a double click.
        Some(saved) if mistakes.is_empty() && saved == definition => {
            return Ok(to_overview(concert, form));
        }
        Some(_) => mistakes.add("concert", &format!("there is a concert {concert} already")),
        None => {}
    }
    if !mistakes.is_empty() {
        return Ok(mistakes_page(form, &mistakes));
    }
    if let Some(question) = ask_first(saver, form, &definition).await {
        return Ok(question);
    }

    let (definitions, replaces) = (vec![definition.with_limit_stock(None)], Vec::new());
    let command = OperatorCommand::ImportConcerts { definitions, replaces };
    context.execute(saver.operator.clone(), new_id(), command).await?;
    Ok(to_overview(concert, form))
}

async fn change(
    saver: &FormSaver<'_>,
    concert: ConcertId,
    form: &mut ConcertForm,
) -> Result<Response, Refusal> {
    let context = saver.context;
    let stored = read_existing(context, concert).await?;
    let mut saved = stored.clone().without_limit_stock();
    // Its last digit may have changed on the way through JSON.
    form.base.waitlist_factor = saved.waitlist_factor;
    let mut reader = FormReader::new(form);
    let typed = reader.read(form.facts.is_sale_over).with_cancellations_of(Some(&form.base));
    if !reader.mistakes.is_empty() {
        return Ok(mistakes_page(form, &reader.mistakes));
    }
    if typed == form.base {
        return Ok(to_overview(concert, form));
    }

    if saved == form.base {
        if let Some(question) = ask_first(saver, form, &typed).await {
            return Ok(question);
        }
        let command = change_command(concert, stored.clone(), typed.clone())?;
        let Err(refusal) = context.execute(saver.operator.clone(), new_id(), command).await else {
            return Ok(to_overview(concert, form));
        };
        match read_saved(context, concert).await {
            Ok(Some(now)) if now != stored => saved = now.without_limit_stock(),
            _ => return Err(refusal),
        }
    }

    let mut merged = merge(&form.base, &typed, &saved).map_err(Refusal::internal)?;
    // The second press of a double click.
    if merged.definition == saved {
        return Ok(to_overview(concert, form));
    }
    let message = "somebody else has changed this concert meanwhile. The form now has their \
                   changes and yours. Check it, and save again";
    merged.clashes.add("", message);
    // A definition does not tell by which choices it got its seats.
    for field in form.values.fields().filter(|it| *it == "hall" || it.ends_with("-seats")) {
        merged.form.values.set(field, form.values.text(field));
    }
    merged.form.facts = form.facts.clone();
    merged.form.note_shown_dates();
    Ok(page(StatusCode::CONFLICT, &ConcertFormPage::new(&merged.form, &merged.clashes, "")))
}

fn id_of(definition: &ConcertDefinition) -> Option<ConcertId> {
    definition.concert.as_ref()?.as_str().parse().ok()
}

/// Gives a form its facts and its seed. Returns the time on the leader's clock.
async fn read_facts(
    context: &ConsoleContext,
    form: &mut ConcertForm,
) -> Result<Timestamp, Refusal> {
    form.ensure_secret_seed();
    let (hall, edited) = (form.hall(), id_of(&form.base).filter(|_| form.is_edit()));
    let read = context.arbiter.read(ReadConsistency::Leader, move |view| {
        let (state, now) = (view.state(), view.meta().as_of);
        let order = edited.and_then(|concert| state.concert(&concert));
        let facts = FormFacts {
            has_pools: edited.is_some_and(|concert| state.has_pools(&concert)),
            is_sale_over: order.is_some_and(|order| order.has_ended(now)),
            now_ms: now.ms(),
            ..FormFacts::default()
        };
        (facts, hall.and_then(|id| state.seat_maps().get(&id).cloned()), now)
    });
    let (mut facts, map, now) = read.await?;

    facts.seat_choices = map.as_ref().map(SeatChoice::all_in).unwrap_or_default();
    if !facts.has_pools {
        facts.halls = list_maps(&*context.arbiter).await?.seat_maps;
    }
    form.facts = facts;
    Ok(now)
}

async fn read_saved(
    context: &ConsoleContext,
    concert: ConcertId,
) -> Result<Option<ConcertDefinition>, Refusal> {
    let read = context.arbiter.read(ReadConsistency::Linearizable, move |view| {
        view.state().concert(&concert).map(|order| order.definition.clone())
    });
    Ok(read.await?)
}

async fn read_existing(
    context: &ConsoleContext,
    concert: ConcertId,
) -> Result<ConcertDefinition, Refusal> {
    read_saved(context, concert).await?.ok_or_else(|| Refusal::not_found("concert"))
}

fn to_overview(concert: ConcertId, form: &ConcertForm) -> Response {
    let done = if form.is_publishing() { "published" } else { "saved" };
    Redirect::to(&format!("/console/concerts/{concert}/overview?{done}")).into_response()
}

fn unsent_page(form: &ConcertForm) -> ConcertFormPage {
    ConcertFormPage::new(form, &FormMistakes::default(), "")
}

fn mistakes_page(form: &ConcertForm, mistakes: &FormMistakes) -> Response {
    page(StatusCode::BAD_REQUEST, &ConcertFormPage::new(form, mistakes, ""))
}

fn refused_page(form: &ConcertForm, refusal: &Refusal) -> Response {
    let mut shown =
        ConcertFormPage::new(form, &FormMistakes::of_refusal(refusal, &form.values), "");
    if refusal.has_unknown_side_effects() {
        shown.outcome = "It is not known whether this was saved. Saving again does no harm";
    }
    let status = StatusCode::from_u16(refusal.code().status());
    page(status.unwrap_or(StatusCode::INTERNAL_SERVER_ERROR), &shown)
}
