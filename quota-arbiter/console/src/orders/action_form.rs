//! The actions on an order, and the page that says what one will do and asks for its details.

use std::str::FromStr;

use common::http::Refusal;
use region_api::{
    Money,
    export::ExportedState,
    wire::{Invoice, OrderDetails, OrderedTicket, RefundPreview},
};
use uuid::Uuid;

use super::words::{ticket_facts, ticket_title};
use crate::sessions::ConsoleForm;

/// The last segment of a form's address.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OrderAction {
    Resend,
    ChangeAddress,
    Rename,
    Refund,
    RefundAmount,
    /// The box office takes its own last sale back.
    Undo,
    /// Staff hand over money that the box office owes.
    PayBack,
    Void,
    CorrectInvoice,
}

impl FromStr for OrderAction {
    type Err = ();

    fn from_str(name: &str) -> Result<Self, ()> {
        match name {
            "resend" => Ok(Self::Resend),
            "contact" => Ok(Self::ChangeAddress),
            "rename" => Ok(Self::Rename),
            "refund" => Ok(Self::Refund),
            "refund-amount" => Ok(Self::RefundAmount),
            "undo" => Ok(Self::Undo),
            "pay-back" => Ok(Self::PayBack),
            "void" => Ok(Self::Void),
            "correct-invoice" => Ok(Self::CorrectInvoice),
            _ => Err(()),
        }
    }
}

impl OrderAction {
    /// Whether the action would send or change this ticket.
    pub(super) fn applies_to(self, ticket: &OrderedTicket) -> bool {
        use ExportedState::{Refunded, Used, Valid, Void};
        match self {
            Self::Resend => !ticket.transferred && matches!(ticket.state, Valid | Used),
            Self::Refund | Self::RefundAmount | Self::Undo => ticket.state != Refunded,
            Self::Void | Self::Rename => !matches!(ticket.state, Refunded | Void),
            Self::ChangeAddress | Self::PayBack | Self::CorrectInvoice => false,
        }
    }

    /// Whether the order's page offers it. The region decides.
    pub(super) fn fits(self, order: &OrderDetails) -> bool {
        let has_tickets = order.tickets.iter().any(|ticket| self.applies_to(ticket));
        match self {
            Self::Resend => has_tickets && order.can_mail && order.email.is_some(),
            Self::ChangeAddress => !order.inherited,
            Self::Rename => has_tickets && order.named && !order.inherited,
            Self::Refund => has_tickets,
            Self::RefundAmount => has_tickets && !order.inherited && order.total.amount > 0,
            Self::Undo => has_tickets && order.may_undo,
            Self::PayBack => is_paid_by_hand(order) && order.owed.amount > 0,
            Self::Void => has_tickets && !order.inherited,
            Self::CorrectInvoice => !order.invoices.is_empty(),
        }
    }

    /// Whether its form names a sum that follows from the chosen tickets.
    pub(super) fn has_sum(self) -> bool {
        matches!(self, Self::Refund | Self::RefundAmount | Self::Undo | Self::Void)
    }

    /// The heading of the form, and its button unless that names a sum.
    fn title(self) -> &'static str {
        match self {
            Self::Resend => "Resend tickets",
            Self::ChangeAddress => "Change address",
            Self::Rename => "Rename ticket",
            Self::Refund => "Refund tickets",
            Self::RefundAmount => "Refund an amount",
            Self::Undo => "Undo the sale",
            Self::PayBack => "Pay back",
            Self::Void => "Void tickets",
            Self::CorrectInvoice => "Correct invoice",
        }
    }

    /// Name and label of each field.
    fn fields(self) -> &'static [(&'static str, &'static str)] {
        match self {
            Self::Resend | Self::Undo | Self::PayBack => &[],
            Self::RefundAmount => &[("amount", "Amount"), ("reason", "Reason")],
            Self::ChangeAddress => &[("email", "E-mail address"), ("name", "Name")],
            Self::Rename => &[("name", "New name")],
            Self::Refund | Self::Void => &[("reason", "Reason")],
            Self::CorrectInvoice => &[
                ("name", "Name or business"),
                ("address", "Postal address"),
                ("country", "Country code"),
                ("vat_id", "VAT number"),
                ("vat_rate", "VAT rate in percent"),
                ("reason", "Reason"),
            ],
        }
    }

    /// The consequences, with the mail that the buyer gets.
    fn explain(self, order: &OrderDetails) -> Vec<String> {
        let effect = match self {
            Self::Resend => "The codes of the tickets stay the same.",
            Self::ChangeAddress if !order.can_mail => {
                "This shop sends no mails, so only the name can change."
            }
            Self::ChangeAddress if order.email.is_none() => {
                "If you add an address, it gets the tickets by mail."
            }
            Self::ChangeAddress => {
                "A new address gets the tickets by mail. The links in earlier mails stop working, \
                 and so do the former codes of unused tickets, unless they need an identity \
                 document or the doors are open. Make sure that you are talking to the buyer."
            }
            Self::Rename => {
                "The ticket gets a new code, unless it is used or needs an identity document, or \
                 the doors are open. The former code then stops working. The owner gets the ticket \
                 by mail, if the shop has their address. Make sure that you are talking to the \
                 owner."
            }
            Self::Undo if is_paid_by_hand(order) => {
                "The tickets stop working at once. Pay the money back now: it counts in your till. \
                 This cannot be undone."
            }
            Self::PayBack => {
                "Pay the money back the way it was paid. It counts in your till. This cannot be \
                 undone."
            }
            Self::Refund if is_paid_by_hand(order) => {
                "The tickets stop working at once. The box office sold them, so their money is \
                 owed until somebody pays it back by hand. This cannot be undone."
            }
            Self::Refund | Self::Undo => {
                "The tickets stop working at once, and are for sale again. This cannot be undone."
            }
            Self::RefundAmount if is_paid_by_hand(order) => {
                "The tickets stay valid, and share the amount. The box office sold them, so it is \
                 owed until somebody pays it back by hand."
            }
            Self::RefundAmount => {
                "The amount goes back to the buyer. The tickets stay valid and share it, so a \
                 later refund gives only the rest of their price. This cannot be undone."
            }
            Self::Void => {
                "The tickets stop working for good. No money goes back, and they are not sold \
                 again. You can still refund them later."
            }
            Self::CorrectInvoice => {
                "A credit note cancels the invoice, and a new invoice replaces it. No money moves."
            }
        };
        let content = match self {
            Self::Resend => Some("the tickets"),
            Self::Refund | Self::RefundAmount | Self::Undo => {
                Some("the numbers of these tickets, and the amount that goes back")
            }
            Self::CorrectInvoice => Some("both documents"),
            Self::Void => Some("the numbers of these tickets, but not the reason"),
            Self::ChangeAddress | Self::Rename | Self::PayBack => None,
        };
        let mail = order.email.as_ref().filter(|_| order.can_mail).zip(content);
        let mail = mail.map(|(to, content)| format!("This sends 1 mail to {to}, with {content}."));
        let unreached = (content.is_some() && mail.is_none())
            .then(|| "The buyer gets no mail about this, so tell them yourself.".to_owned());
        [effect.to_owned()].into_iter().chain(mail).chain(unreached).collect()
    }
}

/// Whether staff have to pay refunds back, because the box office took the money.
pub(super) fn is_paid_by_hand(order: &OrderDetails) -> bool {
    order.paid_by.is_some() && order.total.amount > 0
}

/// The form of one action.
#[derive(askama::Template)]
#[template(path = "order_action.html")]
pub(super) struct OrderActionForm {
    title: &'static str,
    /// The address of the order's page.
    back: String,
    lines: Vec<String>,
    tickets: Vec<TicketCheckbox>,
    fields: Vec<OrderFormField>,
    failure: Option<String>,
    request_id: String,
    button: String,
    /// The sum on the button in minor units, and the sentences that explain it.
    sum: Option<(i64, String)>,
    /// The money that a form for paying back names, in minor units.
    owed: Option<i64>,
}

struct TicketCheckbox {
    number: u16,
    label: String,
    is_checked: bool,
}

struct OrderFormField {
    name: &'static str,
    label: &'static str,
    value: String,
    is_required: bool,
    has_lines: bool,
    is_wrong: bool,
}

/// The numbers of the tickets that are checked in a form.
pub(super) fn checked_tickets(form: &ConsoleForm) -> Vec<u16> {
    form.names().filter_map(|name| name.strip_prefix("ticket-")?.parse().ok()).collect()
}

/// The text with which a field begins.
pub(super) fn present_value(action: OrderAction, order: &OrderDetails, field: &str) -> String {
    let invoice = Invoice::valid_among(&order.invoices);
    let billed = invoice.and_then(|invoice| invoice.buyer.clone()).unwrap_or_default();
    match field {
        "email" => order.email.clone().unwrap_or_default(),
        "name" if action == OrderAction::ChangeAddress => order.name.clone().unwrap_or_default(),
        "name" if action == OrderAction::Rename => String::new(),
        "name" => billed.name,
        "address" => billed.address,
        "country" => billed.country,
        "vat_id" => billed.vat_id,
        "vat_rate" => invoice.map(|invoice| invoice.vat_rate.to_string()).unwrap_or_default(),
        _ => String::new(),
    }
}

impl OrderActionForm {
    /// A form with these tickets checked, or all. `order` is `None` if its region does not answer.
    pub(super) fn new(
        action: OrderAction,
        back: String,
        order: Option<&OrderDetails>,
        chosen: Option<&[u16]>,
    ) -> Self {
        let fields = action.fields().iter().map(|&(name, label)| OrderFormField {
            name,
            label,
            value: order.map(|order| present_value(action, order, name)).unwrap_or_default(),
            is_required: matches!(name, "reason" | "amount") || action == OrderAction::Rename,
            has_lines: name == "address",
            is_wrong: false,
        });
        let mut form = Self {
            title: action.title(),
            back,
            lines: Vec::new(),
            tickets: Vec::new(),
            fields: fields.collect(),
            failure: None,
            request_id: Uuid::new_v4().to_string(),
            button: action.title().to_owned(),
            sum: None,
            owed: None,
        };
        let Some(order) = order else { return form };

        let buyer = order.name.as_ref().map(|name| format!(" · {name}")).unwrap_or_default();
        form.lines.push(format!("Order {} · {}{buyer}", order.order, order.concert_title));
        form.lines.extend(action.explain(order));
        let has_choice = !matches!(action, OrderAction::Resend | OrderAction::Undo);
        for ticket in order.tickets.iter().filter(|it| has_choice && action.applies_to(it)) {
            form.tickets.push(TicketCheckbox {
                number: ticket.number,
                label: format!(
                    ": {} · {}",
                    ticket_title(order, ticket),
                    ticket_facts(order, ticket)
                ),
                is_checked: chosen.is_none_or(|all| all.contains(&ticket.number)),
            });
        }
        if action == OrderAction::PayBack {
            form.button = format!("Record {} as paid back", order.owed);
            form.owed = Some(order.owed.amount);
        }
        form
    }

    /// Names the money of the chosen tickets, if there is a preview.
    pub(super) fn with_sum(mut self, action: OrderAction, preview: Option<RefundPreview>) -> Self {
        let Some(preview) = preview else { return self };
        let amount = preview.amount;
        if action == OrderAction::RefundAmount {
            let most =
                Money { amount: preview.price.amount - preview.refunded_parts.amount, ..amount };
            let note = format!("The amount is in {}, and at most {most}.", most.currency);
            return Self { sum: Some((most.amount, note)), ..self };
        }
        self.button = match action {
            _ if preview.price.amount == 0 => self.button,
            OrderAction::Undo => format!("Undo the sale and pay back {amount}"),
            OrderAction::Void => format!("Void tickets and keep {amount}"),
            _ => format!("Refund {amount}"),
        };
        Self { sum: Some((amount.amount, preview.explain().join(" "))), ..self }
    }

    /// Names a typed amount on the button.
    pub(super) fn with_amount(self, typed: Option<Money>) -> Self {
        Self { button: typed.map_or(self.button, |amount| format!("Refund {amount}")), ..self }
    }

    /// The form as it was sent, with the reason why it failed.
    pub(super) fn refused(mut self, sent: &ConsoleForm, refusal: &Refusal) -> Self {
        let (wrong, problem) = refusal.detail().split_once(": ").unwrap_or_default();
        let mut cause = refusal.detail().to_owned();
        for field in &mut self.fields {
            field.value = sent.text(field.name).to_owned();
            field.is_wrong = field.name == wrong;
            if field.is_wrong {
                cause = format!("{}: {problem}", field.label);
            }
        }
        self.failure = Some(match refusal.has_unknown_side_effects() {
            true => {
                format!("The result is not known. It is safe to send the form again ({cause}).")
            }
            false => format!("Nothing was done – {cause}."),
        });

        let checked = checked_tickets(sent);
        if self.tickets.is_empty() {
            let unnamed =
                |number| TicketCheckbox { number, label: String::new(), is_checked: true };
            self.tickets.extend(checked.iter().copied().map(unnamed));
        }
        for ticket in &mut self.tickets {
            ticket.is_checked = checked.contains(&ticket.number);
        }
        // The form was sent again with another amount, after the browser's "Back".
        if wrong == "request_id" {
            let earlier = problem.split(';').next().unwrap_or_default();
            let text =
                format!("Nothing was done: this form {earlier}. Send it again to refund more.");
            return Self { failure: Some(text), ..self };
        }
        Self { request_id: sent.text("request_id").to_owned(), ..self }
    }
}
