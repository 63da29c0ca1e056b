//! Texts in all languages, tickets and invoices as PDF, pictures. Its only I/O is reading fonts.

pub mod concert_times;
#[doc(hidden)]
pub mod invoice_pdf;
#[doc(hidden)]
pub mod invoice_view;
#[doc(hidden)]
pub mod invoice_xml;
#[doc(hidden)]
pub mod mail;
#[doc(hidden)]
pub mod order_state;
pub mod pdf_fonts;
#[cfg(test)]
mod pdf_reader;
mod pdf_text;
#[doc(hidden)]
pub mod picture;
pub mod price_texts;
#[doc(hidden)]
pub mod qr_symbol;
#[doc(hidden)]
pub mod sale_terms;
#[cfg(test)]
mod sample;
pub mod seat_texts;
pub mod seller;
#[doc(hidden)]
pub mod sparse_json;
pub mod texts;
pub mod ticket_pdf;
mod ticket_sheet;
#[doc(hidden)]
pub mod wallet;
