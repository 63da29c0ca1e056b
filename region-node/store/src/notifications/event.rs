//! Events that are reported, and the channels that report them.

use crate::db::EnabledChannels;

/// Ways in which notifications are delivered.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NotificationChannel {
    /// Mails to buyers who gave an address.
    Mail,
    /// Messages to the seller's own system.
    Webhook,
}

impl NotificationChannel {
    /// Name in the database, in logs and in metrics.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Mail => "mail",
            Self::Webhook => "webhook",
        }
    }
}

/// An event that is reported.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NotificationEvent {
    /// Tickets are on hold and have to be paid.
    TicketsHeld,
    /// A reservation was sold.
    OrderPaid,
    /// The concert has another date or venue.
    ConcertMoved,
    /// The buyer's address was entered in "Find my tickets".
    LinkRequested,
    /// The last tickets of an order were refunded.
    OrderRefunded,
    /// Some tickets of an order were refunded, and others are left.
    TicketsRefunded,
    /// Money that bought nothing goes back, for instance because it came too late.
    PaymentReturned,
    /// A refund did not reach the buyer, and waits for an operator.
    RefundFailed,
    /// A ticket was used at the entrance.
    TicketCheckedIn,
    /// An entry of a draw has not won. The entry has no reservation.
    DrawLost,
    /// An entry of a draw is a reserve, and waits for tickets that come back.
    DrawReserve,
    /// The saved card of a winner was refused, so the buyer has to pay.
    CardRefused,
    /// An order has an invoice or a credit note that no other mail brings.
    InvoiceIssued,
    /// Money goes back because its order was lost, in a restore or with a region.
    OrderLost,
    /// A message to all buyers, or a reminder.
    ConcertMessage,
    /// A one-time code for the order was requested.
    AccessCodeRequested,
    /// Staff gave tickets of the order other seats.
    TicketsReseated,
    /// The same for a new owner's ticket.
    OwnerReseated,
    /// Staff voided tickets without a refund.
    TicketsVoided,
    /// A ticket went from its buyer to another person.
    TicketGiven,
    /// A new owner has accepted a ticket.
    OwnerReceived,
    /// A ticket went from a new owner to the next one.
    OwnerGave,
    /// The concert of a new owner's ticket has another date or venue.
    OwnerMoved,
    /// A new owner's ticket was refunded or voided.
    OwnerVoided,
    /// The late codes of an order can be shown now.
    CodesReady,
    /// The same for a new owner's ticket.
    OwnerCodesReady,
    /// A message or a reminder for a new owner.
    OwnerMessage,
    /// An address was entered in a waiting list. The entry has no reservation.
    ListEntered,
    /// The concert of an entry in a waiting list was cancelled.
    ListCancelled,
    /// A part of the price of some tickets goes back, and they stay valid.
    AmountRefunded,
    /// A day of a new owner's pass was cancelled.
    OwnerDayCancelled,
    /// An entry in a waiting list was passed, because its buyer may not have the tickets.
    ListPassed,
    /// The tickets for which an entry waits have another date or venue.
    ListMoved,
    /// A message to the waiting list.
    ListMessage,
    /// An order was paid without an address, and the provider may have one. It is no mail itself.
    PayerAsked,
    /// A waiting buyer is away, and still has a fair chance. The entry has no reservation.
    PlaceKept,
}

impl NotificationEvent {
    const ALL: [Self; 36] = [
        Self::TicketsHeld,
        Self::OrderPaid,
        Self::PayerAsked,
        Self::ConcertMoved,
        Self::ConcertMessage,
        Self::LinkRequested,
        Self::AccessCodeRequested,
        Self::OrderRefunded,
        Self::TicketsRefunded,
        Self::PaymentReturned,
        Self::OrderLost,
        Self::RefundFailed,
        Self::TicketCheckedIn,
        Self::TicketsVoided,
        Self::TicketsReseated,
        Self::OwnerReseated,
        Self::TicketGiven,
        Self::OwnerReceived,
        Self::OwnerGave,
        Self::OwnerMoved,
        Self::OwnerVoided,
        Self::CodesReady,
        Self::OwnerCodesReady,
        Self::OwnerMessage,
        Self::DrawLost,
        Self::DrawReserve,
        Self::CardRefused,
        Self::InvoiceIssued,
        Self::ListEntered,
        Self::ListCancelled,
        Self::AmountRefunded,
        Self::OwnerDayCancelled,
        Self::ListPassed,
        Self::ListMoved,
        Self::ListMessage,
        Self::PlaceKept,
    ];

    /// Name in the database and in logs.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::TicketsHeld => "tickets.held",
            Self::OrderPaid => "order.paid",
            Self::PayerAsked => "payer.asked",
            Self::ConcertMoved => "concert.moved",
            Self::ConcertMessage => "concert.message",
            Self::LinkRequested => "link.requested",
            Self::AccessCodeRequested => "access.requested",
            Self::OrderRefunded => "order.refunded",
            Self::TicketsRefunded => "tickets.refunded",
            Self::PaymentReturned => "payment.returned",
            Self::OrderLost => "order.lost",
            Self::RefundFailed => "refund.failed",
            Self::TicketCheckedIn => "ticket.checked_in",
            Self::TicketsVoided => "tickets.voided",
            Self::TicketsReseated => "tickets.reseated",
            Self::OwnerReseated => "owner.reseated",
            Self::TicketGiven => "ticket.given",
            Self::OwnerReceived => "owner.received",
            Self::OwnerGave => "owner.gave",
            Self::OwnerMoved => "owner.moved",
            Self::OwnerVoided => "owner.voided",
            Self::CodesReady => "codes.ready",
            Self::OwnerCodesReady => "owner.codes_ready",
            Self::OwnerMessage => "owner.message",
            Self::DrawLost => "draw.lost",
            Self::DrawReserve => "draw.reserve",
            Self::CardRefused => "card.refused",
            Self::InvoiceIssued => "invoice.issued",
            Self::ListEntered => "list.entered",
            Self::ListCancelled => "list.cancelled",
            Self::AmountRefunded => "amount.refunded",
            Self::OwnerDayCancelled => "owner.day_cancelled",
            Self::ListPassed => "list.passed",
            Self::ListMoved => "list.moved",
            Self::ListMessage => "list.message",
            Self::PlaceKept => "place.kept",
        }
    }

    /// Reads the name that the database has.
    pub fn parse(text: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|event| event.as_str() == text)
    }

    /// Whether the mail goes to a person who has accepted a ticket, instead of its buyer.
    pub const fn is_for_new_owner(self) -> bool {
        matches!(
            self,
            Self::OwnerReceived
                | Self::OwnerGave
                | Self::OwnerMoved
                | Self::OwnerReseated
                | Self::OwnerVoided
                | Self::OwnerCodesReady
                | Self::OwnerMessage
                | Self::OwnerDayCancelled
        )
    }

    /// Enabled channels that report this event.
    pub(super) fn channels(
        self,
        enabled: EnabledChannels,
    ) -> impl Iterator<Item = NotificationChannel> {
        let (by_mail, by_webhook) = match self {
            Self::ConcertMoved | Self::LinkRequested | Self::InvoiceIssued => (true, false),
            Self::AccessCodeRequested | Self::ListEntered | Self::ListCancelled => (true, false),
            Self::TicketsHeld | Self::PaymentReturned | Self::RefundFailed => (true, false),
            Self::DrawLost | Self::DrawReserve | Self::CardRefused => (true, false),
            Self::OrderPaid | Self::OrderRefunded | Self::TicketsRefunded => (true, true),
            Self::OrderLost | Self::ConcertMessage | Self::PayerAsked => (true, false),
            Self::ListPassed | Self::ListMoved | Self::ListMessage => (true, false),
            Self::TicketsVoided | Self::TicketGiven | Self::OwnerReceived => (true, false),
            Self::OwnerGave | Self::OwnerMoved | Self::OwnerVoided | Self::OwnerMessage => {
                (true, false)
            }
            Self::CodesReady | Self::OwnerCodesReady | Self::PlaceKept => (true, false),
            Self::AmountRefunded | Self::TicketsReseated => (true, true),
            Self::OwnerDayCancelled | Self::OwnerReseated => (true, false),
            Self::TicketCheckedIn => (false, true),
        };
        let mail = (enabled.mail && by_mail).then_some(NotificationChannel::Mail);
        let webhook = (enabled.webhook && by_webhook).then_some(NotificationChannel::Webhook);
        mail.into_iter().chain(webhook)
    }
}
