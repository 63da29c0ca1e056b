//! Texts in all languages, tickets and invoices as PDF, pictures. Its only I/O is reading fonts.

pub mod concert_times;
pub mod invoice_pdf;
pub mod invoice_view;
pub mod invoice_xml;
pub mod mail;
pub mod order_state;
pub mod pdf_fonts;
#[cfg(test)]
mod pdf_reader;
mod pdf_text;
pub mod picture;
pub mod price_texts;
pub mod qr_symbol;
pub mod sale_terms;
#[cfg(test)]
mod sample;
pub mod seat_texts;
pub mod seller;
pub mod sparse_json;
pub mod texts;
pub mod ticket_pdf;
mod ticket_sheet;
pub mod wallet;
