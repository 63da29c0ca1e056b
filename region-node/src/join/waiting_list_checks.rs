//! The checks of a join for an entry in a waiting list: all but those of the stock. The list
//! repeats those of codes and products at the entry's turn.

use common::http::Refusal;
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use inventory::permits::KeptCodes;
use orders::waiting_list::stored::count_sold;
use queue::QueueItem;
use region_api::wire::{ConcertState, JoinRequest};
use region_api::{Code, Session, UserHash};

use super::action::{check_limit_per_person, check_session, queue_item};
use super::adjacent_seats::check_adjacent_seats;
use super::proofs::check_proofs;
use super::sale_window::check_sale_open;
use crate::app::AppState;
use crate::codes::action::TypedCodes;
use crate::codes::join_terms::{JoinTerms, read_codes};

/// The buyer of an entry.
pub(crate) struct ListBuyer<'a> {
    pub(crate) user: UserHash,
    /// `None` for the link in the mail of a draw, whose entry had the session that it needed.
    pub(crate) session: Option<&'a Session>,
    /// Those of the buyer's entry and rejected join. They stand in for codes and identity.
    pub(crate) former: Vec<KeptCodes>,
}

/// An entry that has passed the checks.
pub(crate) struct CheckedListEntry {
    pub(crate) join: QueueItem,
    /// Its folded shared codes.
    pub(crate) codes: Vec<String>,
    /// False in a presale that its codes do not open.
    pub(crate) may_have_public_tiers: bool,
}

/// Checks an entry, and keeps its discounts for the hold.
pub(crate) async fn check_list_entry(
    app: &AppState,
    parts: &Parts,
    view: &ConcertView,
    ListBuyer { user, session, former }: ListBuyer<'_>,
    mut request: JoinRequest,
) -> Result<CheckedListEntry, Refusal> {
    let concert = &view.parts().concert;
    check_sale_open(app, view)?;
    if concert.awaits_draw() || view.state(app.catalog.now_ms()) != ConcertState::Open {
        return Err(Refusal::new(Code::SaleNotOpen, "the waiting list opens after the draw"));
    }
    session.map(|session| check_session(view, session)).transpose()?;
    let newcomer = session.filter(|_| former.is_empty());
    newcomer.map(|session| check_proofs(app, &concert.definition, session)).transpose()?;

    let lacks_document =
        concert.definition.max_per_identity.is_some() && request.identity.is_none();
    let document = former.iter().find_map(|it| it.identity).filter(|_| lacks_document);
    if document.is_some() {
        // Only for the check of the limit: its hash is replaced.
        request.identity = Some(String::new());
    }
    let typed = read_codes(app, parts, view, &request)?;
    let codes = add_former_codes(app, view, typed, &former, &request);
    let terms = JoinTerms::check(app, view, &codes, &request.tiers)?;
    let join = terms.apply(view, queue_item(app, view, user, &request)?)?;
    let join = QueueItem { identity: document.or(join.identity), ..join };

    check_limit_per_identity(app, view, &join).await?;
    let former_guests = session.map_or(&[][..], |session| &session.former_guests[..]);
    check_limit_per_person(app, view, user, former_guests, &request).await?;
    match check_adjacent_seats(view, &join) {
        Err(refusal) if refusal.code() != Code::SoldOut => return Err(refusal),
        _ => {}
    }

    for code in codes.valid.0 {
        if let Some(code) = code.filter(|code| !code.access.prices.is_empty()) {
            app.discounts.keep_of_code(view.concert_id(), user, code.access).await;
        }
    }
    let now_ms = app.catalog.now_ms();
    let may_have_public_tiers = codes.valid.iter().any(|code| code.access.presale)
        || concert.definition.public_opens_at.is_none_or(|at| at.ms() <= now_ms);
    Ok(CheckedListEntry { join, codes: codes.valid.texts(), may_have_public_tiers })
}

/// Adds the former codes that are still valid. An unknown one counts only for its own tiers, and
/// only if they need it.
fn add_former_codes<'a>(
    app: &AppState,
    view: &'a ConcertView,
    mut typed: TypedCodes<'a>,
    former: &'a [KeptCodes],
    request: &JoinRequest,
) -> TypedCodes<'a> {
    if typed.problem.is_some() {
        return typed;
    }
    for kept in former {
        let valid = kept.valid(&view.parts().concert.definition, view.codes());
        let wished = view.product_names(&kept.tiers);
        typed.valid = typed.valid.or(valid.without_unknown().iter());
        if request.tiers.iter().all(|tier| wished.contains(tier))
            && JoinTerms::check(app, view, &typed, &request.tiers).is_err()
        {
            typed.valid = typed.valid.or(valid.iter());
        }
    }
    typed
}

/// Refuses an entry that would end at its turn. Tickets in other regions count only then.
async fn check_limit_per_identity(
    app: &AppState,
    view: &ConcertView,
    item: &QueueItem,
) -> Result<(), Refusal> {
    let definition = &view.parts().concert.definition;
    let most = definition.identity_limit();
    let (Some(identity), Some(most)) = (item.identity, most) else { return Ok(()) };
    let sold = count_sold(&app.db, view.concert_id(), identity).await?;
    let left = u64::from(most).saturating_sub(sold);
    let need = if item.any_quantity { 1 } else { u64::from(item.quantity) };
    if need <= left {
        return Ok(());
    }
    let detail = format!("quantity: {left} tickets are left to this code or identity document");
    Err(Refusal::new(Code::LimitExceeded, detail))
}
