//! Finds the cells of a guest list and the meaning of its columns, with or without a heading.

use crate::cells::{CellTable, TableCell, TableRow, parse_count};
use crate::heading::letters;
use crate::limits::{GUEST_COLUMNS_MAX, GUEST_FILE_MAX_BYTES, GUEST_UNPACKED_MAX_BYTES};
use crate::table_kind::TableKind;
use crate::{FileMistake, text, workbook};
use std::collections::BTreeMap;
use std::sync::LazyLock;

pub(super) const NAME: &str = "name";
pub(super) const FIRST_NAME: &str = "first name";
pub(super) const LAST_NAME: &str = "last name";
pub(super) const EMAIL: &str = "e-mail address";
pub(super) const TICKETS: &str = "tickets";
pub(super) const COMPANIONS: &str = "companions";
pub(super) const TIER: &str = "tier";
/// Lists use the word for the name or for a number of people, so the cells decide.
const GUESTS: &str = "guests";

/// The usual headings in the shop's languages, separated by spaces.
const HEADINGS: [(&str, &str); 8] = [
    (
        NAME,
        "name names full-name guest guest-name attendee person Gast Name-des-Gastes nom \
         nom-complet invité nombre-completo invitado nome nome-completo convidado 名前 お名前 \
         氏名 ゲスト 姓名 名字 嘉宾",
    ),
    // "Nombre" is a number in French, which `name_columns` notices.
    (FIRST_NAME, "first-name given-name forename Vorname prénom nombre primeiro-nome 名"),
    (
        LAST_NAME,
        "last-name surname family-name Nachname Familienname nom-de-famille apellido apellidos \
         sobrenome apelido 姓",
    ),
    (
        EMAIL,
        "email mail email-address E-Mail-Adresse Mailadresse courriel adresse-email adresse-mail \
         correo correo-electrónico endereço-de-email メール メールアドレス Eメール 邮箱 电子邮箱 \
         电子邮件",
    ),
    (
        TICKETS,
        "tickets quantity qty count number number-of-tickets no-of-tickets people persons pax \
         Anzahl Karten Anzahl-Karten Anzahl-Tickets Personen Menge billets places quantité \
         nombre-de-billets nombre-de-places entradas boletos cantidad número-de-entradas personas \
         ingressos bilhetes quantidade pessoas 枚数 人数 数量 チケット枚数 票数 张数",
    ),
    (
        COMPANIONS,
        "companions plus plus-one plus-ones Begleitung Begleitpersonen accompagnants acompañantes \
         acompanhantes 同伴者 同伴者数 随行人数",
    ),
    (
        TIER,
        "tier category ticket-type pass trip Kategorie Ticketart Preisstufe catégorie \
         type-de-billet categoría tipo-de-entrada tipo-de-ingresso 券種 席種 票种 票档",
    ),
    (GUESTS, "guests Gäste invités invitados convidados"),
];

static COLUMN_OF: LazyLock<BTreeMap<String, &str>> = LazyLock::new(|| {
    let pairs =
        HEADINGS.iter().flat_map(|(column, all)| all.split(' ').map(|it| (letters(it), *column)));
    pairs.collect()
});

/// A remark in brackets, as in "E-mail (optional)", does not count.
fn column_of(heading: &str) -> Option<&'static str> {
    let words = heading.split(['(', '（']).next().unwrap_or_default();
    COLUMN_OF.get(&letters(words)).copied()
}

fn kind(known_names_min: usize) -> TableKind<'static> {
    TableKind { content: "guests", column_of: &column_of, known_names_min, no_heading: no_guests }
}

pub(super) fn no_guests() -> FileMistake {
    FileMistake::of_file("has no guests")
}

/// Reads a workbook or a text. A file that is too large is refused before it is parsed.
pub(super) fn read_cells(bytes: &[u8]) -> Result<CellTable, FileMistake> {
    let is_workbook = workbook::is_workbook(bytes);
    if bytes.len() > GUEST_FILE_MAX_BYTES
        || is_workbook && workbook::stated_size(bytes)? > GUEST_UNPACKED_MAX_BYTES
    {
        return Err(FileMistake::of_file(format!("is too large: {}", super::rows::limit_text())));
    }
    if is_workbook {
        return match workbook::read(bytes, &kind(1)) {
            Err(mistake) if mistake == no_guests() => workbook::read(bytes, &kind(0)),
            read => read,
        };
    }

    let (text, guessed) = text::decode_any(bytes)?;
    let separator = text::find_separator(&text, &kind(2)).unwrap_or_else(|| guess_separator(&text));
    let mut table = text::read_csv(&text, separator)?;
    table.rows.retain(|row| !row.cells[0].text.starts_with("sep="));
    table.warnings.extend(guessed.map(|encoding| {
        format!("the file is read as {encoding}; if names look wrong, save it as \"CSV UTF-8\"")
    }));
    Ok(table)
}

/// The separator that most lines have. Below a lone heading, a comma belongs to its name.
fn guess_separator(text: &str) -> u8 {
    let is_one_column = text.lines().take(5).any(|line| !line.contains(',') && is_name(line));
    let separators = if is_one_column { &b"|;\t"[..] } else { b"|,;\t" };
    let lines = |it: &u8| text.lines().filter(|line| line.as_bytes().contains(it)).count();
    separators.iter().copied().max_by_key(lines).unwrap_or(b'\t')
}

fn is_name(heading: &str) -> bool {
    column_of(heading) == Some(NAME)
}

fn is_count(cell: &TableCell) -> bool {
    parse_count::<u64>(&cell.text).is_ok()
}

fn is_address(cell: &TableCell) -> bool {
    cell.text.contains(['@', '＠'])
}

/// Whether two rows have the same texts, as when a heading is repeated on each page.
pub(super) fn is_same(one: &[TableCell], other: &[TableCell]) -> bool {
    one.iter().map(|it| &it.text).eq(other.iter().map(|it| &it.text))
}

/// Whether a row with a known word names columns. A guest's row may have "Guest" as a tier or note.
fn is_heading(row: &TableRow, rows: &[TableRow], is_tier: impl Fn(&str) -> bool) -> bool {
    let known = Vec::from_iter(row.cells.iter().filter(|it| column_of(&it.text).is_some()));
    let others = || rows.iter().filter(|other| !is_same(&other.cells, &row.cells));
    let is_value = |cell: &&TableCell| {
        row.cells.len() > 1 && (is_tier(&cell.text) || others().any(|it| it.cells.contains(cell)))
    };
    let has_data = row.cells.iter().any(|it| is_address(it) || is_count(it) && it.text != "+1");
    known.iter().filter(|it| !is_value(it)).count() > usize::from(has_data)
}

/// The meaning of each position that has one.
pub(super) type GuestColumns = BTreeMap<&'static str, usize>;

/// Whether most of a column's cells are of a kind.
fn is_mostly(rows: &[TableRow], position: usize, kind: impl Fn(&TableCell) -> bool) -> bool {
    let cells =
        || rows.iter().filter_map(|row| row.cells.iter().find(|it| it.position == position));
    cells().filter(|it| kind(it)).count() * 2 > cells().count()
}

/// Takes the heading out of the table, with all above it, and tells what each column is.
pub(super) fn find_columns(
    table: &mut CellTable,
    is_tier: impl Fn(&str) -> bool,
) -> (GuestColumns, Option<TableRow>) {
    // A row with an address is a guest, so no heading follows it.
    let above = table.rows.iter().take_while(|row| row.cells.len() < 2 || !has_address(row));
    let found = kind(1).find_heading(&table.rows[..above.count()]);
    let found = found.filter(|index| is_heading(&table.rows[*index], &table.rows, &is_tier));
    let Some(mut index) = found else {
        return (guess_columns(table, is_tier), None);
    };

    // A list of one column may have the title "Guests" above "Name".
    let is_lone_name = |row: &TableRow| matches!(&row.cells[..], [only] if is_name(&only.text));
    if table.rows[index].cells.len() == 1 && table.rows.get(index + 1).is_some_and(is_lone_name) {
        index += 1;
    }
    let mut removed = Vec::from_iter(table.rows.drain(..=index));
    let heading = removed.pop();
    for row in removed {
        let (line, text) = (row.line, row.cells[0].quoted());
        table.warnings.push(format!("line {line}, {text}, is above the heading and is left out"));
    }
    let cells = heading.iter().flat_map(|row| &row.cells);
    (name_columns(table, cells.take(GUEST_COLUMNS_MAX)), heading)
}

fn has_address(row: &TableRow) -> bool {
    row.cells.iter().any(|it| is_address(it) && column_of(&it.text).is_none())
}

fn name_columns<'a>(
    table: &mut CellTable,
    heading: impl Iterator<Item = &'a TableCell>,
) -> GuestColumns {
    let mut columns = GuestColumns::new();
    for cell in heading {
        let is_mostly = |kind| is_mostly(&table.rows, cell.position, kind);
        let column = match column_of(&cell.text) {
            Some(GUESTS | FIRST_NAME) if is_mostly(is_count as fn(&TableCell) -> bool) => {
                Some(TICKETS)
            }
            Some(GUESTS) => Some(NAME),
            None if cell.text == "+1" => Some(COMPANIONS),
            None if is_mostly(is_address) => Some(EMAIL),
            known => known,
        };
        match column.filter(|column| !columns.contains_key(column)) {
            Some(column) => drop(columns.insert(column, cell.position)),
            None => table.warnings.push(format!("the column {} is left out", cell.quoted())),
        }
    }
    columns
}

/// Without a heading, the cells tell what a column is.
fn guess_columns(table: &mut CellTable, is_tier: impl Fn(&str) -> bool) -> GuestColumns {
    let (rows, mut columns, mut meanings) = (&table.rows, GuestColumns::new(), Vec::new());
    for position in 0..GUEST_COLUMNS_MAX {
        let cells = rows.iter().flat_map(|row| &row.cells).filter(|it| it.position == position);
        let cells = Vec::from_iter(cells);
        let is_word = |at| is_mostly(rows, at, |it| !it.text.contains(char::is_whitespace));
        let is_numbering = cells.iter().zip(1..).all(|(it, no)| parse_count(&it.text) == Ok(no));
        let column = match columns.get(NAME) {
            _ if cells.is_empty() => continue,
            _ if is_mostly(rows, position, is_address) => Some(EMAIL),
            None if is_numbering && cells.len() > 1 => None,
            Some(_) if is_mostly(rows, position, |it| is_tier(&it.text)) => Some(TIER),
            _ if is_mostly(rows, position, is_count) => Some(TICKETS),
            None => Some(NAME),
            Some(&name) => (name + 1 == position && is_word(name)).then_some(LAST_NAME),
        };
        let column = column.filter(|column| !columns.contains_key(column));
        columns.extend(column.map(|column| (column, position)));
        meanings.push(format!("{} = {}", position + 1, column.unwrap_or("left out")));
    }
    let meanings = meanings.join(", ");
    table.warnings.push(format!("the table has no heading, so its columns are read as {meanings}"));
    columns
}
