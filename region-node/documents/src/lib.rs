//! Texts in all languages, and tickets as PDF files. Reads fonts, and does no other I/O.

pub mod concert_times;
pub mod pdf_fonts;
mod pdf_text;
pub mod price_texts;
#[cfg(test)]
mod sample;
pub mod seat_texts;
pub mod seller;
pub mod texts;
pub mod ticket_pdf;
mod ticket_sheet;
