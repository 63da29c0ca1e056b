//! Reads the typed codes of a request, from memory.
//!
//! Invariant: a network that has guessed too often gets the same answer for every shared
//! code. A personal code is too long to be guessed, and is always recognised.

use common::http::Refusal;
use documents::texts::{HtmlText, PageLanguage};
use http::request::Parts;
use inventory::catalog::concert_view::ConcertView;
use inventory::permits::{BuyerCode, BuyerCodes, PermitRefusal};
use queue::AcceptedJoin;
use region_api::{Code, CodeAccess};
use std::time::Instant;

use crate::app::AppState;
use crate::limits::WRONG_CODES_PER_NETWORK;
use crate::requests::code_sender::sender_network;

/// Why a code, or the lack of one, was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum CodeRefusal {
    #[error("is not a code of this concert")]
    Wrong,
    #[error("too many wrong codes came from your network; try again later")]
    TooManyGuesses { has_personal_codes: bool },
    #[error("was revoked by the seller")]
    Revoked,
    #[error(transparent)]
    Permit(#[from] PermitRefusal),
    #[error("has too few tickets left")]
    UsedUp,
    #[error(
        "has a limit, so it must come with a join, as price_code beside any other code; the \
         tickets of a cancelled hold may go to others"
    )]
    OnlyWithJoin,
    #[error("has a limit, so it had to come with the join; a new join would not get these tickets")]
    TooLate,
}

impl CodeRefusal {
    /// The message at the field of a form.
    pub(crate) fn text(&self, language: &PageLanguage) -> HtmlText {
        language.say(match self {
            Self::Wrong => "code-wrong",
            Self::TooManyGuesses { has_personal_codes: false } => "code-too-many",
            Self::TooManyGuesses { has_personal_codes: true } => "code-not-personal",
            Self::Revoked => "code-revoked",
            Self::Permit(PermitRefusal::Draw) => "code-for-draw",
            Self::Permit(PermitRefusal::Presale) => "code-for-presale",
            Self::Permit(PermitRefusal::HiddenTier(_)) => "code-for-tier",
            Self::Permit(PermitRefusal::TwoLimits) => "code-two-limits",
            Self::Permit(PermitRefusal::Over) => "tickets-unavailable",
            Self::UsedUp => "code-used-up",
            Self::OnlyWithJoin => "code-only-with-join",
            Self::TooLate => "code-too-late",
        })
    }

    /// The answer of the API about a code in this field.
    pub(crate) fn in_field(self, field: &str) -> Refusal {
        let detail = format!("{field}: {self}");
        match self {
            Self::Permit(PermitRefusal::Over) => Refusal::new(Code::SaleClosed, self.to_string()),
            Self::UsedUp => Refusal::new(Code::SoldOut, detail),
            Self::TooManyGuesses { .. } => {
                Refusal::new(Code::RateLimited, detail).retry(WRONG_CODES_PER_NETWORK.every)
            }
            _ => Refusal::new(Code::CodeRequired, detail),
        }
    }
}

impl From<CodeRefusal> for Refusal {
    fn from(refusal: CodeRefusal) -> Self {
        refusal.in_field("code")
    }
}

/// The fields `code` and `price_code` of a request.
#[derive(Clone, Default)]
pub(crate) struct TypedCodes<'a> {
    pub(crate) valid: BuyerCodes<'a>,
    /// Why `code` is not among them.
    pub(crate) problem: Option<CodeRefusal>,
    /// Why `price_code` is not.
    pub(crate) price_problem: Option<CodeRefusal>,
}

impl<'a> TypedCodes<'a> {
    /// A wrong code counts against the sender's network.
    pub(crate) fn read(
        app: &AppState,
        parts: &Parts,
        view: &'a ConcertView,
        fields: [Option<&'a str>; 2],
    ) -> Self {
        let read = fields.map(|typed| Some(read_code(app, parts, view, typed?)));
        let valid = BuyerCodes(read.each_ref().map(|code| code.clone()?.ok()));
        let [problem, price_problem] = read.map(|code| code?.err());
        Self { valid, problem, price_problem }
    }
}

/// What a typed code opens in a concert. A wrong one counts against the sender's network, so call
/// this once per request. The code must come from a field whose name contains `code`.
pub(crate) fn check_code<'a>(
    app: &AppState,
    parts: &Parts,
    view: &'a ConcertView,
    typed: &'a str,
) -> Result<&'a CodeAccess, CodeRefusal> {
    read_code(app, parts, view, typed).map(|code| code.access)
}

fn read_code<'a>(
    app: &AppState,
    parts: &Parts,
    view: &'a ConcertView,
    typed: &'a str,
) -> Result<BuyerCode<'a>, CodeRefusal> {
    if let Some(code) = view.codes().find_personal(typed) {
        return BuyerCode::personal(code).ok_or(CodeRefusal::Revoked);
    }

    let found = BuyerCode::shared(view.codes(), typed);
    let (limits, network, now) = (&app.guess_limits, sender_network(parts), Instant::now());
    let is_admitted = match found {
        None if parts.method.is_safe() => {
            limits.admit_wrong_link(network, view.concert_id(), typed, now)
        }
        _ => limits.admit(network, found.is_none(), now),
    };
    if !is_admitted {
        let has_personal_codes = view.parts().concert.definition.code_limit().is_some();
        return Err(CodeRefusal::TooManyGuesses { has_personal_codes });
    }
    found.ok_or(CodeRefusal::Wrong)
}

/// Keeps the shared codes of a join for the revenue, and their categories for the hold.
pub(crate) async fn keep_codes(
    app: &AppState,
    view: &ConcertView,
    joined: &AcceptedJoin,
    codes: BuyerCodes<'_>,
) {
    let (concert_id, user) = (view.concert_id(), joined.item.user);
    for code in codes.0 {
        let Some(BuyerCode { access, text: Some(typed), .. }) = code else { continue };
        app.used_codes.record(concert_id, joined.entry, user, typed);
        if !access.prices.is_empty() {
            Box::pin(app.discounts.keep_of_code(concert_id, user, access)).await;
            app.status_reader.invalidate(concert_id, joined.entry);
        }
    }
}
