//! Content of `/draws/{draw}`, and of `/r/{reservation}/draw`, which adds one entry.
//!
//! Pure. The server explains the result; `draw.js` checks the values that it rests on.

use askama::Template;
use common::http::Refusal;
use documents::texts::HtmlText;
use region_api::draw::{BeaconKey, QUICKNET_URL};
use region_api::wire::{Concert, DrawPer, DrawReceipt, DrawResult, DrawState, DrawStatus};
use region_api::{RegionName, ReservationId, Timestamp};

use crate::concerts::draw_notice::{DrawTime, draw_times};
use crate::limits;
use crate::pages::frame::{PageFrame, PageRequest, render};
use crate::reservation::draw_result::{DrawValues, explain_result};

/// Shortest refresh interval: several times between the seals and the draw.
const POLL_MIN_MS: u64 = 10_000;

/// A draw with its concerts.
pub(crate) struct ProofFacts<'a> {
    pub(crate) status: &'a DrawStatus,
    pub(crate) concerts: &'a [Concert],
    /// The configured key of the beacon, in hexadecimal.
    pub(crate) beacon_key: Option<&'a str>,
    /// The visitor's entry.
    pub(crate) entry: Option<(&'a ReservationId, &'a DrawReceipt)>,
    pub(crate) now: Timestamp,
}

struct ConcertLink {
    title: String,
    link: String,
}

struct SealRow {
    region: String,
    /// The number of entries, or that the list is missing.
    summary: HtmlText,
    root: Option<String>,
    warning: Option<HtmlText>,
}

struct EntryProof {
    explanation: Vec<HtmlText>,
    /// Whether a sealed list must have the entry.
    is_listed: bool,
    line: String,
    index: u64,
    path: String,
    number: String,
    /// `RANK:TIER,…`
    wishes: String,
    /// The same in words.
    asked_for: HtmlText,
    wish_titles: Vec<HtmlText>,
    /// The reservation's page.
    back: String,
}

#[derive(Template)]
#[template(path = "draw.html")]
struct DrawPage<'a> {
    page: PageFrame<'a>,
    status: &'a DrawStatus,
    concerts: Vec<ConcertLink>,
    progress: HtmlText,
    times: Vec<DrawTime>,
    per: HtmlText,
    seals: Vec<SealRow>,
    round: HtmlText,
    /// `None` for any other beacon than drand's.
    round_link: Option<String>,
    winners: Option<HtmlText>,
    command: String,
    entry: Option<EntryProof>,
    values: Option<DrawValues>,
}

pub(crate) fn render_proof(
    request: &PageRequest<'_>,
    facts: &ProofFacts<'_>,
) -> Result<String, Refusal> {
    let (status, now) = (facts.status, facts.now);
    let own = |id: &ReservationId| facts.concerts.iter().find(|it| it.concert == id.concert);
    let concert = facts.entry.and_then(|(id, _)| own(id)).or(facts.concerts.first());
    let concert = concert.ok_or_else(|| Refusal::not_found("draw"))?;
    let request = &request.about(concert);
    let language = request.language();
    let heading = language.say(if facts.entry.is_some() { "proof-entry" } else { "proof" });
    let mut page = PageFrame::new(request, heading, &concert.title, status.state.as_str(), now);
    if status.state < DrawState::Drawn {
        let left_ms = status.settings.draw_at.ms().saturating_sub(now.ms());
        page = page.refreshing((left_ms / 3).clamp(POLL_MIN_MS, limits::DRAW_POLL_MAX_MS), false);
    }

    let link = |concert: &Concert| ConcertLink {
        title: concert.title.clone(),
        link: request.link(&format!("/concerts/{}", concert.concert)),
    };
    let is_other = |key: &&str| !key.eq_ignore_ascii_case(&BeaconKey::default().to_string());
    let other_key = facts.beacon_key.map(str::trim).filter(is_other);
    let key = other_key.map(|key| format!(" --beacon-key {key}")).unwrap_or_default();
    let values = DrawValues::new(status);
    render(&DrawPage {
        page,
        status,
        concerts: facts.concerts.iter().map(link).collect(),
        progress: language.say(&format!("proof-{}", status.state.as_str())),
        times: draw_times(request, concert, &status.settings, now),
        per: language.say(match status.settings.per {
            DrawPer::User => "proof-per-user",
            DrawPer::Identity => "proof-per-identity",
            DrawPer::Code => "proof-per-code",
            DrawPer::Card => "proof-per-card",
        }),
        seals: seal_rows(request, concert, status),
        round: language.fill("proof-round", [("round", (&status.round.to_string()).into())]),
        round_link: other_key.is_none().then(|| format!("{QUICKNET_URL}/public/{}", status.round)),
        winners: status.winners.as_ref().map(|winners| {
            let [won, people] = [winners.count, winners.persons].map(|it| language.number(it));
            language.fill("proof-winners", [("won", (&won).into()), ("people", (&people).into())])
        }),
        command: format!("boxoffice draw verify {}.txt --seals seals.txt{key}", status.draw),
        entry: facts.entry.map(|entry| entry_proof(request, status, concert, entry)),
        values: Some(match facts.entry {
            Some((id, _)) => values.with_request(id, concert),
            None => values,
        }),
    })
}

fn seal_rows(request: &PageRequest<'_>, concert: &Concert, status: &DrawStatus) -> Vec<SealRow> {
    let language = request.language();
    let skip_notice = |region: &RegionName| {
        let at = *status.skipped.get(region)?;
        let time = request.venue_clock(concert).sale_moment("day-and-time", at);
        Some(language.fill("proof-seal-skipped", [("time", time.into())]))
    };
    let sealed = status.seals.iter().map(|seal| {
        let entries = language.number(seal.count);
        let values = [("count", seal.count.into()), ("entries", (&entries).into())];
        SealRow {
            region: seal.region.to_string(),
            summary: language.fill("proof-seal-entries", values),
            root: Some(seal.root.clone()),
            warning: (seal.late.then(|| language.say("proof-seal-late")))
                .or_else(|| skip_notice(&seal.region)),
        }
    });
    let missing = status.missing.iter().map(|region| SealRow {
        region: region.to_string(),
        summary: language.say("proof-seal-missing"),
        root: None,
        warning: skip_notice(region).or_else(|| Some(language.say("proof-seal-missing-why"))),
    });
    sealed.chain(missing).collect()
}

fn entry_proof(
    request: &PageRequest<'_>,
    status: &DrawStatus,
    concert: &Concert,
    (id, receipt): (&ReservationId, &DrawReceipt),
) -> EntryProof {
    use DrawResult::{NoCard, TooLate, Withdrawn};
    let language = request.language();
    let is_punctual = id.arrival_ms < status.settings.entry_closes_at.ms();
    let wishes = receipt.wishes.iter().map(|wish| format!("{}:{}", wish.rank, wish.tier));
    let titles = receipt.wishes.iter().map(|wish| {
        let tier = concert.tiers.iter().find(|tier| tier.tier == wish.tier);
        let title = tier.map_or(wish.tier.as_str(), |tier| &tier.title);
        language.fill("proof-wish", [("rank", u64::from(wish.rank).into()), ("tier", title.into())])
    });
    let path = request.own_link();
    EntryProof {
        explanation: explain_result(language, receipt, Some(status), is_punctual),
        is_listed: receipt.state >= DrawState::Sealed
            && !status.missing.contains(&receipt.region)
            && !matches!(receipt.result, TooLate | Withdrawn | NoCard),
        line: receipt.line.clone().unwrap_or_default(),
        index: receipt.index.unwrap_or_default(),
        path: receipt.path.join(" "),
        number: receipt.number.clone().unwrap_or_default(),
        wishes: wishes.collect::<Vec<_>>().join(","),
        asked_for: language.fill("asked-for", [("quantity", u64::from(id.quantity).into())]),
        wish_titles: titles.collect(),
        back: request.order_link().unwrap_or(path).replacen("/draw", "", 1),
    }
}
