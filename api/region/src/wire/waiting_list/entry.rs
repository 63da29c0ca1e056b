//! A buyer's entry in a waiting list: `PUT|GET|DELETE /v1/concerts/{concert}/waiting-list`.

use common_api::title::clean_line;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;
use utoipa::ToSchema;
use uuid::Uuid;

use crate::body::{Checked, InvalidField};
use crate::names::TierName;
use crate::units::Timestamp;
use crate::wire::{Contact, JoinRequest};

/// Body of the `PUT`: a join without its request id, and a contact.
// Not `Debug`: logs must contain neither contact, identity nor code.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WaitingListRequest {
    /// Number of tickets.
    #[schema(minimum = 1, maximum = 100)]
    pub quantity: u16,
    /// 1 to 8 different tiers in order of preference.
    #[schema(value_type = Vec<TierName>, min_items = 1, max_items = 8)]
    pub tiers: SmallVec<TierName, 4>,
    /// Whether the buyer also accepts tiers and passes that go on sale later, at any price. They
    /// are appended to the entry's `tiers`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub later_tiers: bool,
    /// Whether the buyer also accepts fewer tickets, down to one.
    #[serde(default)]
    pub any_quantity: bool,
    /// The client's hash of an identity document, as in a join.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(min_length = 1, max_length = 128, pattern = "^[!-~]+$")]
    pub identity: Option<String>,
    /// The code for a presale, a hidden tier or a discount.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 64)]
    pub code: Option<String>,
    /// A second code, for a discount, if `code` is needed for the tickets themselves.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schema(max_length = 64)]
    pub price_code: Option<String>,
    /// The buyer's name. May be empty.
    #[serde(default)]
    pub name: String,
    /// The address for the offer.
    pub email: String,
    /// The buyer's reservation that was rejected as sold out. The entry gets its place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reservation: Option<String>,
}

impl WaitingListRequest {
    /// The join for the same tickets.
    pub fn to_join(&self, request_id: Uuid) -> JoinRequest {
        let Self { quantity, tiers, any_quantity, identity, code, price_code, .. } = self.clone();
        JoinRequest { request_id, quantity, tiers, any_quantity, identity, code, price_code }
    }

    /// Name and address.
    pub fn contact(&self) -> Contact {
        Contact { name: self.name.clone(), email: self.email.clone() }
    }
}

impl Checked for WaitingListRequest {
    fn check(&self) -> Result<(), InvalidField> {
        self.to_join(Uuid::nil()).check()?;
        Contact::check_name(&self.name)?;
        self.contact().address().map(drop)
    }

    fn clean_texts(&mut self) {
        self.name = clean_line(&self.name);
    }
}

/// An entry as its buyer sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct WaitingListEntry {
    /// Current state.
    pub status: WaitingListStatus,
    /// The place: entries with an earlier time are served first.
    pub since: Timestamp,
    /// Number of tickets.
    pub quantity: u16,
    /// Tiers in order of preference.
    pub tiers: Vec<TierName>,
    /// Whether tiers that go on sale later are appended to `tiers`. Absent if not.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub later_tiers: bool,
    /// Signed id of the hold; null unless `offered`.
    pub reservation: Option<String>,
    /// Why the entry does not get all that it asks for. Absent if it does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<WaitingListReason>,
}

/// Why an entry gets no offer, or one without its discount.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum WaitingListReason {
    /// The day of its tickets is over or cancelled, or their train has left.
    SaleClosed,
    /// The seller has hidden its tickets, or removed or revoked the code that they need.
    Withdrawn,
    /// The code that its tickets need has too few left. The entry goes on waiting.
    CodeUsedUp,
    /// Its tickets would exceed a ticket limit.
    Limit,
    /// Its discount code is used up or removed, so the offer has the price without it.
    DiscountGone,
}

impl WaitingListReason {
    /// Its name in JSON and in the database.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::SaleClosed => "sale_closed",
            Self::Withdrawn => "withdrawn",
            Self::CodeUsedUp => "code_used_up",
            Self::Limit => "limit",
            Self::DiscountGone => "discount_gone",
        }
    }

    /// The reason with this name.
    pub fn parse(name: &str) -> Option<Self> {
        [Self::SaleClosed, Self::Withdrawn, Self::CodeUsedUp, Self::Limit, Self::DiscountGone]
            .into_iter()
            .find(|reason| reason.as_str() == name)
    }

    /// Id of the text that explains it to buyers.
    pub fn text_id(self) -> String {
        format!("list-reason-{}", self.as_str().replace('_', "-"))
    }
}

/// State of an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum WaitingListStatus {
    /// The entry counts once the link in its first mail is used.
    Unconfirmed,
    /// The entry waits for tickets.
    Waiting,
    /// Tickets are on hold for the buyer.
    Offered,
    /// The offer or the sale is over, or the entry cannot be served; see its `reason`.
    Ended,
}
