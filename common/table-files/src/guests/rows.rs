//! Turns the rows of a guest list into guests, and names each row that is none.

use super::columns::{
    self, COMPANIONS, EMAIL, FIRST_NAME, GuestColumns, LAST_NAME, NAME, TICKETS, TIER,
};
use super::import::{GuestImport, ImportState, ListedGuest};
use crate::FileMistake;
use crate::cells::{TableCell, TableRow, parse_count, parse_yes_or_no};
use crate::heading::{TableHeading, letters};
use crate::limits::{GUEST_FILE_MAX_BYTES, GUESTS_MAX};
use region_api::limits::QUANTITY_MAX;
use region_api::search_text::fold;
use region_api::title::clean_line;
use region_api::wire::guest_list::GuestTickets;
use region_api::wire::{ConcertDefinition, Contact, Product, Products};
use region_api::{ConcertName, EmailAddress};
use sha2::{Digest as _, Sha256};
use std::collections::BTreeMap;
use uuid::Uuid;

/// The first word of a row that adds up the others.
const SUM_WORDS: [&str; 9] =
    ["total", "sum", "summe", "gesamt", "somme", "suma", "合計", "合计", "总计"];

pub(super) fn limit_text() -> String {
    let mib = GUEST_FILE_MAX_BYTES >> 20;
    format!("a guest list has at most {GUESTS_MAX} rows and {mib} MiB; split it")
}

/// The products that staff can issue, by the letters of their names and titles.
struct TierNames<'a>(Vec<(&'a Product, [String; 2])>);

impl<'a> TierNames<'a> {
    fn new(products: &'a Products) -> Self {
        let offered = products.iter().filter(|it| !it.body.is_code_limit());
        let named = offered.map(|it| (it, [it.body.tier.as_str(), it.body.title()].map(letters)));
        Self(named.collect())
    }

    /// An empty text means the only tier.
    fn find(&self, text: &str) -> Result<&'a Product, String> {
        if let Some((exact, _)) = self.0.iter().find(|(it, _)| it.body.tier.as_str() == text) {
            return Ok(exact);
        }
        let wanted = letters(text);
        let mut found = self.0.iter().filter(|(_, it)| text.is_empty() || it.contains(&wanted));
        if let (Some((only, _)), None) = (found.next(), found.next()) {
            return Ok(only);
        }
        let some = Vec::from_iter(self.0.iter().take(8).map(|(it, _)| it.body.tier.as_str()));
        Err(format!("must name one tier of the concert, such as {}", some.join(", ")))
    }
}

struct RowReader<'a> {
    concert: &'a ConcertName,
    definition: &'a ConcertDefinition,
    tiers: TierNames<'a>,
    usual_tier: &'a str,
    columns: GuestColumns,
}

impl GuestImport {
    /// Reads a table. `usual_tier` is for rows without one, and may be empty.
    pub fn read(
        bytes: &[u8],
        concert: &ConcertName,
        definition: &ConcertDefinition,
        usual_tier: &str,
    ) -> Result<Self, FileMistake> {
        let (mut table, products) = (columns::read_cells(bytes)?, Products::new(definition));
        let too_long = || FileMistake::of_file(format!("is too long: {}", limit_text()));
        if table.rows.len() > 2 * GUESTS_MAX {
            return Err(too_long());
        }
        let tiers = TierNames::new(&products);
        let (columns, heading) = columns::find_columns(&mut table, |it| tiers.find(it).is_ok());
        match table.rows.len() {
            0 => return Err(columns::no_guests()),
            1..=GUESTS_MAX => {}
            _ => return Err(too_long()),
        }

        let heading = TableHeading::new(heading.map_or(Vec::new(), |row| row.cells), Vec::new());
        let reader = RowReader { concert, definition, tiers, usual_tier, columns };
        let (mut import, mut lines) = (Self::new(table.warnings, definition), BTreeMap::new());
        for row in &table.rows {
            let (line, first) = (row.line, &row.cells[0]);
            let is_sum = SUM_WORDS.contains(&letters(&first.text).as_str());
            if is_sum || columns::is_same(&row.cells, &heading.cells) {
                let text = first.quoted();
                import.warnings.push(format!("line {line}, {text}, is no guest and is left out"));
                continue;
            }
            let guest = heading.check_cells(row).and_then(|()| {
                let guest = reader.read(row).map_err(|why| FileMistake::in_line(line, why))?;
                let earlier = *lines.entry(guest.tickets.id).or_insert(line);
                let why = format!("repeats line {earlier}; put all tickets of a guest in one row");
                if earlier == line { Ok(guest) } else { Err(FileMistake::in_line(line, why)) }
            });
            match guest {
                Ok(guest) => import.guests.push(guest),
                Err(mistake) => import.bad_rows.push(mistake),
            }
        }

        // Of two namesakes, only one can be the guest of an earlier list.
        for guest in &mut import.guests {
            guest.former_id.take_if(|id| *lines.entry(*id).or_insert(guest.line) != guest.line);
        }
        Ok(import)
    }
}

impl RowReader<'_> {
    fn cell<'a>(&self, row: &'a TableRow, column: &str) -> Option<&'a TableCell> {
        let position = *self.columns.get(column)?;
        row.cells.iter().find(|cell| cell.position == position)
    }

    /// Reads a cell that is not empty. A mistake quotes it.
    fn parse<T, E: ToString>(
        &self,
        row: &TableRow,
        column: &str,
        parse: impl Fn(&str) -> Result<T, E>,
    ) -> Result<Option<T>, String> {
        let Some(cell) = self.cell(row, column) else { return Ok(None) };
        let parsed = match cell.is_formula_error() {
            true => Err("is the error of a formula".to_owned()),
            false => parse(&cell.text).map_err(|why| why.to_string()),
        };
        parsed.map(Some).map_err(|why| format!("{column} {}: {why}", cell.quoted()))
    }

    fn read(&self, row: &TableRow) -> Result<ListedGuest, String> {
        let (name, in_name) = self.read_name(row)?;
        let email = self.parse(row, EMAIL, str::parse::<EmailAddress>)?;
        let email = email.map(|it| it.as_str().to_owned());
        if name.is_empty() && email.is_none() {
            return Err("has neither a name nor an e-mail address".to_owned());
        }
        if name.is_empty() && self.definition.named {
            return Err("needs a name, because the tickets have names".to_owned());
        }

        let companions = self.parse(row, COMPANIONS, parse_companions)?.or(in_name);
        let quantity = match (self.parse(row, TICKETS, parse_tickets)?, companions) {
            (Some(tickets), Some(more)) if more > 0 && tickets != more + 1 => {
                return Err(format!("{tickets} tickets do not fit a guest plus {more}"));
            }
            (tickets, more) => tickets.unwrap_or(more.unwrap_or(0) + 1),
        };
        let quantity = u16::try_from(quantity).ok().filter(|it| (1..=QUANTITY_MAX).contains(it));
        let quantity = quantity.ok_or(format!("a guest gets 1 to {QUANTITY_MAX} tickets"))?;
        let product = match self.parse(row, TIER, |text| self.tiers.find(text))? {
            Some(product) => product,
            None => self.tiers.find(self.usual_tier).map_err(|why| format!("{TIER}: {why}"))?,
        };

        // Without the number, so that a changed list does not issue a guest's tickets again.
        let tier = product.body.tier.clone();
        let id_with = |address: &str| {
            let guest = format!("{}\n{tier}\n{}\n{}", self.concert, fold(&name), fold(address));
            let hash: [u8; 32] = Sha256::digest(guest).into();
            Uuid::from_bytes(std::array::from_fn(|index| hash[index]))
        };
        let id = id_with(email.as_deref().unwrap_or_default());
        let former_id = email.is_some().then(|| id_with(""));
        let pools = product.pools.iter().map(|no| &self.definition.tiers[usize::from(*no)]);
        Ok(ListedGuest {
            line: row.line,
            name,
            email,
            tier_title: product.body.title().to_owned(),
            tickets: GuestTickets { id, tier, quantity },
            state: ImportState::Unchecked,
            former_id,
            pools: pools.map(|it| it.tier.clone()).collect(),
        })
    }

    /// The name, and the companions of "Ann Lee +1".
    fn read_name(&self, row: &TableRow) -> Result<(String, Option<u64>), String> {
        let mut parts = Vec::new();
        for column in [FIRST_NAME, NAME, LAST_NAME] {
            parts.extend(self.parse(row, column, |text| Ok::<_, String>(clean_line(text)))?);
        }
        // A list may have the whole name beside its parts.
        if parts.len() == 3 {
            parts = vec![parts.swap_remove(1)];
        }
        if self.columns.get(LAST_NAME) < self.columns.get(FIRST_NAME)
            && parts.iter().all(|it| it.chars().all(|letter| letter > '\u{2e7f}'))
        {
            // Chinese and Japanese names begin with the family's.
            parts.reverse();
        }

        let whole = parts.join(" ");
        let split = whole.trim_end_matches(')').rsplit_once('+');
        let split = split.and_then(|(name, more)| Some((name, more.trim().parse::<u8>().ok()?)));
        let name = split.map_or(whole.as_str(), |(name, _)| name.trim_end_matches([' ', '(']));
        Contact::check_name(name).map_err(|error| error.to_string())?;
        Ok((name.to_owned(), split.map(|(_, more)| more.into())))
    }
}

/// "+1" is the guest and one more.
fn parse_tickets(text: &str) -> Result<u64, &'static str> {
    Ok(u64::from(parse_count::<u32>(text)?) + u64::from(text.starts_with(['+', '＋'])))
}

fn parse_companions(text: &str) -> Result<u64, &'static str> {
    let count = parse_count::<u32>(text).map(u64::from);
    count.or_else(|why| parse_yes_or_no(text).map(u64::from).map_err(|_| why))
}
