//! The cells of an `.xlsx` workbook.

use crate::cells::CellTable;
use crate::mistake::{FileMistake, check_size};
use crate::table_kind::TableKind;
use calamine::{Data, Reader as _, SheetType, SheetVisible, Xlsx};
use std::fmt::Display;
use std::io::{Cursor, Read as _};

/// Whether the file is a ZIP archive, or a compound file such as `.xls` or an encrypted workbook.
pub fn is_workbook(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"\xd0\xcf\x11\xe0")
}

fn unreadable(error: impl Display) -> FileMistake {
    FileMistake::of_file(format!("cannot be read ({error}); save it as .xlsx without a password"))
}

/// Reads the one visible sheet that names the columns.
pub fn read(bytes: &[u8], kind: &TableKind<'_>) -> Result<CellTable, FileMistake> {
    check_unpacked_size(bytes)?;
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(unreadable)?;
    let mut sheets = workbook.sheets_metadata().to_vec();
    sheets.retain(|sheet| {
        sheet.typ == SheetType::WorkSheet && sheet.visible == SheetVisible::Visible
    });

    let (mut found, mut warnings) = (None, Vec::new());
    for name in sheets.iter().map(|sheet| &sheet.name) {
        let table = read_sheet(&mut workbook, name)?;
        if kind.find_heading(&table.rows).is_some() {
            if let Some((first, _)) = found.replace((name, table)) {
                let content = kind.content;
                let why = format!("has {content} on the sheets {first:?} and {name:?}; hide one");
                return Err(FileMistake::of_file(why));
            }
        } else if !table.rows.is_empty() {
            warnings.push(format!("the sheet {name:?} does not name the columns and is left out"));
        }
    }
    let (_, mut table) = found.ok_or_else(kind.no_heading)?;
    table.warnings = warnings;
    Ok(table)
}

/// The size of the unpacked content, as the workbook states it. Fails if that is too large.
pub(crate) fn stated_size(bytes: &[u8]) -> Result<u64, FileMistake> {
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).map_err(unreadable)?;
    let mut total_bytes = 0_u64;
    for index in 0..archive.len() {
        let part = archive.by_index_raw(index).map_err(unreadable)?;
        total_bytes = total_bytes.saturating_add(part.size());
        check_size(total_bytes)?;
    }
    Ok(total_bytes)
}

/// Checks the stated sizes, and then that no part unpacks to more than it states.
fn check_unpacked_size(bytes: &[u8]) -> Result<(), FileMistake> {
    stated_size(bytes)?;
    let mut archive = zip::ZipArchive::new(Cursor::new(bytes)).map_err(unreadable)?;
    for index in 0..archive.len() {
        let part = archive.by_index(index).map_err(unreadable)?;
        let stated_bytes = part.size();
        let unpacked = std::io::copy(&mut part.take(stated_bytes + 1), &mut std::io::sink());
        if unpacked.map_err(unreadable)? > stated_bytes {
            return Err(unreadable("it unpacks to more than it states"));
        }
    }
    Ok(())
}

/// Reads cell by cell: a whole range would take memory for all empty cells before a distant one.
fn read_sheet(workbook: &mut Xlsx<Cursor<&[u8]>>, name: &str) -> Result<CellTable, FileMistake> {
    let mut cells = workbook.worksheet_cells_reader(name).map_err(unreadable)?;
    let mut table = CellTable::default();
    while let Some((cell, style)) = cells.next_cell_with_style_id().map_err(unreadable)? {
        let format = cells.styles().get(style).and_then(|style| style.number_format.as_ref());
        let value = Data::from(cell.get_value().clone());
        let text = cell_text(&value, format.map_or("", |format| &format.format_code));
        let ((row, position), is_number) = (cell.get_position(), matches!(value, Data::Float(_)));
        table.push(row as usize + 1, position as usize, &text, is_number)?;
    }
    Ok(table)
}

/// A value as text. Its format tells `59.00` from `59`, and a mere date from midnight.
fn cell_text(value: &Data, format: &str) -> String {
    match value {
        Data::Float(number) if number.fract() == 0.0 && format.contains(".0") => {
            format!("{number:.2}")
        }
        // Spreadsheets show 15 digits, which hides the rounding errors of their formulas.
        Data::Float(number) => format!("{number:.14e}").parse().unwrap_or(*number).to_string(),
        // The days up to the year 9999.
        Data::DateTime(time) if (1.0..2_958_466.0).contains(&time.as_f64()) => {
            let (year, month, day, hour, minute, second, _) = time.to_ymd_hms_milli();
            let date = format!("{year}-{month:02}-{day:02}");
            match time.as_f64().fract() == 0.0 && !format.contains(['h', 'H']) {
                true => date,
                false => format!("{date} {hour:02}:{minute:02}:{second:02}"),
            }
        }
        other => other.to_string(),
    }
}
