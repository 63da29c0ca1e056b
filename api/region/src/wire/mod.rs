//! Request and response bodies of the region's public and operators' API.
//!
//! Defines their fields and the bounds of each. Requests with unknown fields are refused.

mod access_code;
pub mod admin;
pub mod admission_days;
pub mod admitted_codes;
mod box_office;
pub mod buyer_tickets;
mod cancelled_days;
mod catalogue;
mod code_limits;
mod code_series;
mod code_series_actions;
mod code_series_checks;
pub mod concert;
mod concert_dates;
pub mod concert_demand;
pub mod contact;
pub mod definition;
mod definition_checks;
pub mod diagnosis;
pub mod door;
pub mod draw;
mod draw_definition;
pub mod e_invoice;
pub(crate) mod exported_state;
mod free_seats;
mod gate;
pub mod guest_list;
mod house_seats;
pub mod invoice;
pub mod invoice_copies;
mod invoice_correction;
pub mod ledger;
pub mod messages;
mod order_details;
pub mod order_history;
mod order_list;
mod other_seats;
mod pass;
mod pass_checks;
pub mod payment;
pub mod people;
pub(crate) mod personal_code;
mod price_category;
mod prices;
mod products;
mod queue_progress;
pub mod refund;
pub mod reservation;
pub mod reversal;
pub mod sale_change;
mod seating;
pub mod session;
pub mod setting;
pub mod settlement;
pub mod ticket;
pub mod ticket_changes;
pub mod ticket_copies;
mod ticket_names;
pub mod ticket_schedule;
pub mod till;
mod timetable;
mod train;
mod train_checks;
pub mod transfer;
mod translations;
pub mod trials;
pub mod undo_check;
mod vat_rate;
pub mod waiting_list;
pub mod warnings;
pub mod webhook_message;

pub use access_code::{AccessCode, CodeAnswer, CodeRequest};
pub use admin::{
    AcceptBooksRequest, ArbiterContactStatus, ConcertStatus, HealthAnswer, IntakeStatus,
    NodeStatus, PoolStatus, QueueDemand, QuotaCounters, ReadinessAnswer, ShardStatus, TicketSums,
    TierDemand,
};
pub use admin::{ServerFinding, ServerFindingKind};
pub use box_office::IssueReceipt;
pub use box_office::{HandRefund, IssueRequest, PaidBy, UnknownPaidBy};
pub use buyer_tickets::{
    BuyerQuestion, BuyerTickets, BuyerTicketsAnswer, BuyerTicketsMessage, BuyerTicketsRequest,
};
pub use cancelled_days::CancelTierRefused;
pub use code_series::{CodeNumbers, CodeNumbersError, CodeSeries};
pub use concert::{
    Concert, ConcertList, ConcertState, ConcertTier, QueueSummary, TierAvailability,
};
pub use contact::Contact;
pub use definition::{ConcertDefinition, TierDefinition};
pub use draw::{
    BeaconRequest, CardAnswer, CardRequest, DrawDemand, DrawReceipt, DrawResult, DrawState,
    DrawStatus, EntryWish, RegionSeal, ReservationWish, SealStatement, WinnersSummary, WishDemand,
    WishesRequest, WonTickets,
};
pub use draw_definition::{DrawDefinition, DrawMember, DrawPer, DrawSettings};
pub use free_seats::{ConcertSeats, SeatsRequest, TierSeats};
pub use gate::GateDefinition;
pub use house_seats::{HouseAction, HouseMove};
pub use invoice::{
    BillingAddress, Invoice, InvoiceConcert, InvoiceKind, InvoiceLine, InvoiceList, InvoiceSeller,
};
pub use invoice_correction::{CorrectedInvoice, InvoiceCorrection};
pub use ledger::{LedgerCursor, LedgerPage, LedgerRows, LedgerState, LedgerTable};
pub use order_details::{
    AddressChange, OrderChanged, OrderDetails, OrderMail, OrderedTicket, RecordedChange,
    RefundPreview, RefundPreviewRequest, ResendRequest, StaffAction, VoidRequest,
};
pub use order_history::{GrantSource, OrderHistory, OrderStep};
pub use order_list::{
    ListedOrder, OrderCursor, OrderCursorError, OrderList, OrderSearch, PaidOrderState,
};
pub use other_seats::{FormerSeat, ReseatAnswer, ReseatRequest};
pub use pass::{AdmissionWindow, PassDefinition};
pub use payment::{PaymentAnswer, PaymentRequest, ProviderName};
pub use price_category::{
    CategoryName, FULL_PRICE, OrderLine, PartRefund, PriceCategory, PricesRequest, price_of_ticket,
};
pub use products::{Product, Products};
pub use queue_progress::{ProgressLink, QueueProgress, TierProgress, UndecidedEntries};
pub use refund::{
    AboveLimit, CancellationAccount, RefundAmountRequest, RefundOrderAnswer, RefundOrderRequest,
    RefundRequest, RefundTotals,
};
pub use reservation::{
    Chance, JoinAnswer, JoinRequest, LastPayment, Reservation, ReservationReason, ReservationStatus,
};
pub use sale_change::{NoticeRequest, ReopenRequest};
pub use seating::{SeatChoice, SeatMove};
pub use session::{
    ChallengeAnswer, ChallengeSolution, RevocationMessage, RevokeSessions, SessionAnswer,
    SessionRequest, SessionsRevoked,
};
pub use ticket::{
    BuyerOverview, DoorTicketList, Ticket, TicketCheckAnswer, TicketCheckRequest, TicketStatus,
};
pub use ticket_changes::{
    CopyPosition, SoldTicket, TicketChangesAnswer, TicketChangesRequest, TicketUse,
};
pub use ticket_names::{NameChange, TicketNames};
pub use train::TrainClass;
pub use train::{Train, Trip};
pub use translations::{Translation, Translations};
pub use vat_rate::{VatRate, VatRateError};
pub use waiting_list::entry::{
    WaitingListEntry, WaitingListReason, WaitingListRequest, WaitingListStatus,
};
pub use webhook_message::{
    WebhookMessage, WebhookMessageList, WebhookMessageState, WebhookReplayAnswer,
    WebhookReplayRequest,
};
