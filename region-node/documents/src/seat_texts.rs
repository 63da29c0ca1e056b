//! Names of seats, for pages, mails and PDF files.

use region_api::seat_map::SeatNamePart;
use region_api::{Seat, TicketSeat};

use crate::texts::{HtmlText, PageLanguage, isolate};

/// What a page or a mail says about the seats of one ticket or order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SeatTexts {
    /// Such as "Stalls, Row A, Seats 7, 8".
    pub names: HtmlText,
    /// For each wheelchair space: how many people it admits, and where they sit.
    pub spaces: Vec<HtmlText>,
}

impl SeatTexts {
    /// `None` without seats.
    pub fn new<'a>(
        language: &PageLanguage,
        seats: impl IntoIterator<Item = &'a TicketSeat>,
    ) -> Option<Self> {
        let seats = Vec::from_iter(seats);
        Some(Self {
            names: name_seats(language, seats.iter().map(|seat| &seat.place))?,
            spaces: seats.iter().filter_map(|seat| describe_space(language, seat)).collect(),
        })
    }
}

fn describe_space(language: &PageLanguage, seat: &TicketSeat) -> Option<HtmlText> {
    let people = ("people", u64::from(seat.admits?).into());
    let in_row = Seat { section: String::new(), row: String::new(), seat: seat.place.seat.clone() };
    let name = ("seat", name_row(language, &[&in_row])?.into());
    Some(match name_seats(language, &seat.companions) {
        Some(seats) => language.fill("seat-space-with", [name, people, ("seats", seats.into())]),
        None => language.fill("seat-space-alone", [name]),
    })
}

/// Names each section and row once.
fn name_seats<'a>(
    language: &PageLanguage,
    seats: impl IntoIterator<Item = &'a Seat>,
) -> Option<HtmlText> {
    let seats = Vec::from_iter(seats);
    let rows = seats.chunk_by(|a, b| (&a.section, &a.row) == (&b.section, &b.row));
    join(language, "seat-rows-gap", rows.filter_map(|seats| name_row(language, seats)))
}

fn name_row(language: &PageLanguage, seats: &[&Seat]) -> Option<HtmlText> {
    let Seat { section, row, .. } = seats.first()?;
    let [section, row] = name_parts(language, section, row);
    let names = name_numbers(language, seats.iter().map(|it| it.seat.as_str()))?;
    let in_row = join(language, "seat-parts-gap", row.into_iter().chain([names]))?;
    let Some(section) = section else { return Some(in_row) };
    Some(language.fill("seat-place", [("section", section.into()), ("seats", in_row.into())]))
}

/// Such as "Stalls, Row A". Leaves out an empty name.
pub fn name_row_and_section(language: &PageLanguage, section: &str, row: &str) -> HtmlText {
    let parts = name_parts(language, section, row).into_iter().flatten();
    join(language, "seat-parts-gap", parts).unwrap_or_else(|| language.say("hall"))
}

fn name_parts(language: &PageLanguage, section: &str, row: &str) -> [Option<HtmlText>; 2] {
    let section = (!section.is_empty()).then(|| match is_code(section) {
        true => language.fill("seat-in-section", [("section", section.into())]),
        false => as_typed(section),
    });
    let row = (!row.is_empty()).then(|| match SeatNamePart::Row.code(row) {
        Some(code) => language.fill("seat-in-row", [("row", code.into())]),
        None => as_typed(row),
    });
    [section, row]
}

/// Such as "Seats 7, 8". `None` without seats.
pub fn name_numbers<'a>(
    language: &PageLanguage,
    seats: impl Iterator<Item = &'a str>,
) -> Option<HtmlText> {
    let seats = Vec::from_iter(seats);
    let mut names = Vec::from_iter(seats.iter().map(|it| SeatNamePart::Seat.shorten(it)));
    // A block may be sold from its highest number.
    if names.is_sorted_by(|one, next| (one.len(), one) > (next.len(), next)) {
        names.reverse();
    }
    let names = join(language, "seat-names-gap", names.into_iter().map(as_typed))?;
    if seats.iter().all(|it| SeatNamePart::Seat.code(it).is_none()) {
        return Some(names);
    }
    Some(language.fill("seat-names", [("count", seats.len().into()), ("seats", names.into())]))
}

fn as_typed(name: &str) -> HtmlText {
    HtmlText::escape(&isolate(name))
}

/// Whether a section's name, such as `114` or `B2`, needs the word "Section" to be understood.
fn is_code(section: &str) -> bool {
    section.is_ascii() && section.bytes().filter(u8::is_ascii_alphabetic).count() <= 2
}

fn join(
    language: &PageLanguage,
    gap: &str,
    parts: impl Iterator<Item = HtmlText>,
) -> Option<HtmlText> {
    let gap = language.say(gap).to_string();
    parts.reduce(|left, right| HtmlText::joined(&left, &gap, &right))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place(section: &str, row: &str, seat: &str) -> Seat {
        Seat { section: section.into(), row: row.into(), seat: seat.into() }
    }

    fn in_two_languages(seats: &[TicketSeat]) -> Vec<SeatTexts> {
        let texts = |language| SeatTexts::new(language, seats);
        PageLanguage::all()[..2].iter().filter_map(texts).collect()
    }

    #[test]
    fn seats_are_named_with_the_parts_that_their_hall_has() {
        for (section, row, names, expected) in [
            ("Stalls", "A", "7 8", ["Stalls, Row A, Seats 7, 8", "Stalls，A 排，7、8 座"]),
            ("114", "2", "1", ["Section 114, Row 2, Seat 1", "114 区，2 排，1 座"]),
            ("Box", "Row 1", "Seat1 Seat2", ["Box, Row 1, Seats 1, 2", "Box，1 排，1、2 座"]),
            ("", "第3排", "10号 9号", ["Row 3, Seats 9, 10", "3 排，9、10 座"]),
            ("", "Table 4", "1", ["Table 4, Seat 1", "Table 4，1 座"]),
            ("", "", "<i>", ["Seat &lt;i&gt;", "&lt;i&gt; 座"]),
            (
                "<b>Box",
                "&",
                "1",
                ["&lt;b&gt;Box, Row &amp;, Seat 1", "&lt;b&gt;Box，&amp; 排，1 座"],
            ),
        ] {
            let seat = |name| {
                let place = place(section, row, name);
                TicketSeat { place, admits: None, companions: Vec::new() }
            };
            let texts = in_two_languages(&names.split(' ').map(seat).collect::<Vec<_>>());
            let names = texts.iter().map(|it| it.names.without_tags().to_string());
            assert_eq!(Vec::from_iter(names), expected);
            assert!(texts.iter().all(|it| it.spaces.is_empty()));
        }
        assert_eq!(in_two_languages(&[]), []);
    }

    #[test]
    fn a_wheelchair_space_names_its_companions_also_in_other_rows() {
        let companions = vec![place("", "C", "2"), place("", "D", "1")];
        let space = TicketSeat { place: place("", "C", "1"), admits: Some(3), companions };
        let alone = TicketSeat { admits: Some(1), companions: Vec::new(), ..space.clone() };
        let english = in_two_languages(&[space, alone]).remove(0);
        assert_eq!(
            Vec::from_iter(english.spaces.iter().map(HtmlText::to_plain_text)),
            [
                "Seat 1 is a wheelchair space. Its ticket admits 3 people. \
                 Companions: Row C, Seat 2; Row D, Seat 1",
                "Seat 1 is a wheelchair space. Its ticket admits 1 person.",
            ]
        );
    }
}
