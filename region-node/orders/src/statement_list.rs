//! The list of this crate's declared statements, for the test of their plans.

use store::db::statements::SaleStatement;

/// The statements of each module.
pub const BY_MODULE: &[(&str, &[SaleStatement])] = &[
    ("archive", crate::settlement::archive::STATEMENTS),
    ("archived_draws", crate::settlement::archived_draws::STATEMENTS),
    ("buyer_overview", crate::history::buyer_overview::STATEMENTS),
    ("console", crate::history::console::STATEMENTS),
    ("admitted_codes", crate::tickets::sql::admitted_codes::STATEMENTS),
    ("continuation::copied_invoices", crate::continuation::copied_invoices::STATEMENTS),
    ("continuation::copied_orders", crate::continuation::copied_orders::STATEMENTS),
    ("continuation::holds", crate::continuation::holds::STATEMENTS),
    ("continuation::rooms", crate::continuation::rooms::STATEMENTS),
    ("door_events", crate::tickets::sql::door_events::STATEMENTS),
    ("export", crate::export::sql::STATEMENTS),
    ("inherited_tickets", crate::tickets::sql::inherited_tickets::STATEMENTS),
    ("invoice_copies", crate::tickets::sql::invoice_copies::STATEMENTS),
    ("invoice_recipients", crate::settlement::invoice_recipients::STATEMENTS),
    ("invoices::billing_address", crate::invoices::billing_address::STATEMENTS),
    ("invoices::correction", crate::invoices::correction::STATEMENTS),
    ("invoices::due_order", crate::invoices::due_order::STATEMENTS),
    ("invoices::issued", crate::invoices::issued::STATEMENTS),
    ("invoices::numbered_order", crate::invoices::numbered_order::STATEMENTS),
    ("invoices::numbering", crate::invoices::numbering::STATEMENTS),
    ("notifications::contact", crate::notifications::sql::contact::STATEMENTS),
    ("notifications::delivery", crate::notifications::sql::delivery::STATEMENTS),
    ("notifications::draw_entry", crate::notifications::sql::draw_entry::STATEMENTS),
    ("notifications::lost_order", crate::notifications::lost_order_mail::STATEMENTS),
    ("notifications::messages", crate::notifications::messages::sql::STATEMENTS),
    ("notifications::order", crate::notifications::sql::order::STATEMENTS),
    ("notifications::moved_concerts", crate::notifications::sql::moved_concerts::STATEMENTS),
    ("notifications::order_links", crate::notifications::sql::order_links::STATEMENTS),
    ("notifications::webhook_messages", crate::notifications::sql::webhook_messages::STATEMENTS),
    ("order_history", crate::history::order_history::STATEMENTS),
    ("order_state", crate::history::order_state::STATEMENTS),
    ("payments::box_office", crate::payments::sql::box_office::STATEMENTS),
    ("payments::cancellation", crate::payments::refunds::sql::cancellation::STATEMENTS),
    ("payments::card_turns", crate::payments::cards::turns::STATEMENTS),
    ("payments::charges", crate::payments::cards::sql::charges::STATEMENTS),
    ("payments::checkout", crate::payments::sql::checkout::STATEMENTS),
    ("payments::copy_refund", crate::payments::refunds::sql::copy_refund::STATEMENTS),
    ("payments::disputes", crate::payments::refunds::sql::disputes::STATEMENTS),
    ("payments::due", crate::payments::sql::due::STATEMENTS),
    ("payments::expire", crate::payments::sql::expire::STATEMENTS),
    ("payments::failed_openings", crate::payments::sql::failed_openings::STATEMENTS),
    ("payments::last_payment", crate::payments::sql::last_payment::STATEMENTS),
    ("payments::open", crate::payments::sql::open::STATEMENTS),
    ("payments::open_refunds", crate::payments::refunds::sql::open_refunds::STATEMENTS),
    ("payments::reconcile", crate::payments::refunds::sql::reconcile::STATEMENTS),
    ("payments::refundable_order", crate::payments::refunds::sql::refundable_order::STATEMENTS),
    ("payments::refunds", crate::payments::refunds::sql::refunds::STATEMENTS),
    ("payments::restore_search", crate::payments::sql::restore_search::STATEMENTS),
    ("payments::return_batch", crate::payments::refunds::sql::return_batch::STATEMENTS),
    ("payments::reversed_order", crate::payments::refunds::sql::reversed_order::STATEMENTS),
    ("payments::saved_cards", crate::payments::cards::sql::saved_cards::STATEMENTS),
    ("payments::sell", crate::payments::sql::sell::STATEMENTS),
    ("payments::settle", crate::payments::sql::settle::STATEMENTS),
    ("payments::ticket_refunds", crate::payments::refunds::sql::ticket_refunds::STATEMENTS),
    ("payments::unsold", crate::payments::sql::unsold::STATEMENTS),
    ("payments::waiting_buyers", crate::payments::refunds::sql::waiting_buyers::STATEMENTS),
    ("payments::webhooks", crate::payments::sql::webhooks::STATEMENTS),
    ("payments::written_off", crate::payments::refunds::sql::written_off::STATEMENTS),
    ("people", crate::settlement::people::STATEMENTS),
    ("prices", crate::prices::choice::STATEMENTS),
    ("prices::discount", crate::prices::discount::STATEMENTS),
    ("revenue::codes", crate::revenue::codes::STATEMENTS),
    ("revenue::report", crate::revenue::report::STATEMENTS),
    ("revenue::summaries", crate::revenue::summaries::STATEMENTS),
    ("revenue::task", crate::revenue::task::STATEMENTS),
    ("ticket_copies", crate::tickets::sql::ticket_copies::STATEMENTS),
    ("ticket_transfers", crate::tickets::sql::transfers::STATEMENTS),
    ("tickets", crate::tickets::sql::tickets::STATEMENTS),
];

/// Returns all statements of a node with the names of their modules.
pub fn all() -> Vec<(&'static str, SaleStatement)> {
    [store::statement_list::BY_MODULE, inventory::statement_list::BY_MODULE, BY_MODULE]
        .concat()
        .iter()
        .flat_map(|(module, statements)| statements.iter().map(|statement| (*module, *statement)))
        .collect()
}
