//! Joins the pages of all regions into one CSV file. Its columns are an interface: new ones go to
//! the end.

use super::cells::CsvCell::{Amount, Count, Rate, Text, Time};
use super::cells::{CsvCell, CsvDialect};
use super::page::{ExportKind, ExportPage, ExportedInvoice, ExportedListEntry, ExportedTicket};
use crate::wire::InvoiceKind;
use crate::{Money, Timestamp, VenueZone};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// Without it, Excel reads the file in the code page of the machine.
const BYTE_ORDER_MARK: &str = "\u{feff}";

const TICKET_COLUMNS: &str = "order,time,state,tier,seat,category,price,fee,tax,invoice,name,email,\
    entry_time,currency,vat_rate,refunded,tax_refunded,owed,disputed,at_provider,paid_by,payment,\
    ticket,transferred,region,time_zone,code_series,code_number";
const INVOICE_COLUMNS: &str = "number,time,kind,order,corrects,net,tax,total,currency,vat_rate,\
    name,address,vat_id,region,time_zone,concert,paid_by,country,correction,seller_vat_id";
const LIST_COLUMNS: &str =
    "since,state,quantity,any_quantity,tiers,name,email,language,region,time_zone";

/// A region's page may lack inherited tickets, because the region does not know a write-off.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("has not received the write-off of {0}")]
pub struct MissedWriteOff(String);

/// A CSV file in memory. It is complete only after the last page of the last region.
pub struct ExportFile {
    text: String,
    lines: usize,
    dialect: CsvDialect,
    write_offs: BTreeMap<String, Timestamp>,
    /// That of the first page: the shops of two regions may have different zones.
    zone: Option<VenueZone>,
    /// A region that is written off during the export gives its tickets, and so does its heir.
    tickets: BTreeSet<Uuid>,
}

impl ExportFile {
    /// Begins a file with its headings. `write_offs` has the time of each region's latest write-off
    /// according to the arbiters.
    pub fn new(
        kind: ExportKind,
        dialect: CsvDialect,
        write_offs: BTreeMap<String, Timestamp>,
    ) -> Self {
        let columns = match kind {
            ExportKind::Tickets => TICKET_COLUMNS,
            ExportKind::Invoices => INVOICE_COLUMNS,
            ExportKind::WaitingList => LIST_COLUMNS,
        };
        let text =
            format!("{BYTE_ORDER_MARK}{}\r\n", columns.replace(',', dialect.cell_separator()));
        Self { text, lines: 0, dialect, write_offs, zone: None, tickets: BTreeSet::new() }
    }

    /// Appends the lines of a page.
    pub fn add_page(&mut self, page: &ExportPage) -> Result<(), MissedWriteOff> {
        let mut write_offs = self.write_offs.iter();
        if let Some((region, _)) = write_offs.find(|(of, at)| page.write_offs.get(*of) < Some(*at))
        {
            return Err(MissedWriteOff(region.clone()));
        }

        let zone = self.zone.get_or_insert_with(|| page.time_zone.clone()).clone();
        let zone_name = name_zone(&zone);
        for ticket in &page.tickets {
            if ticket.ticket.is_none_or(|id| self.tickets.insert(id)) {
                let id = ticket.ticket.map(|id| id.to_string());
                let code_number = ticket.code_number.map(|number| number.to_string());
                let cells = ticket_cells(ticket, id.as_deref(), code_number.as_deref(), &zone_name);
                self.push_line(&cells, &zone);
            }
        }
        for invoice in &page.invoices {
            let zone = invoice.time_zone.as_ref().unwrap_or(&zone);
            self.push_line(&invoice_cells(invoice, &name_zone(zone)), zone);
        }
        for entry in &page.waiting_list {
            self.push_line(&list_cells(entry, &entry.tiers.join(" "), &zone_name), &zone);
        }
        Ok(())
    }

    fn push_line(&mut self, cells: &[CsvCell<'_>], zone: &VenueZone) {
        for (index, cell) in cells.iter().enumerate() {
            self.text.push_str(if index == 0 { "" } else { self.dialect.cell_separator() });
            self.dialect.push_cell(&mut self.text, cell, zone);
        }
        self.text.push_str("\r\n");
        self.lines += 1;
    }

    /// Number of lines below the headings.
    pub fn lines(&self) -> usize {
        self.lines
    }

    /// The content so far, in UTF-8.
    pub fn as_bytes(&self) -> &[u8] {
        self.text.as_bytes()
    }
}

fn name_zone(zone: &VenueZone) -> String {
    format!("{}{zone}", if zone.is_fixed() { "UTC" } else { "" })
}

fn ticket_cells<'a>(
    line: &'a ExportedTicket,
    id: Option<&'a str>,
    code_number: Option<&'a str>,
    zone: &'a str,
) -> [CsvCell<'a>; 28] {
    let amount = |amount| Amount(Money { amount, currency: line.currency });
    [
        Text(line.order.as_deref()),
        Time(Some(line.time)),
        Text(Some(line.state.as_str())),
        Text(line.tier.as_deref()),
        Text(line.seat.as_deref()),
        Text(line.category.as_deref()),
        amount(line.money.price),
        amount(line.money.fee),
        amount(line.money.tax),
        Text(line.invoice.as_deref()),
        Text(line.name.as_deref()),
        Text(line.email.as_deref()),
        Time(line.entry_time),
        Text(Some(line.currency.as_str())),
        Rate(line.vat_rate),
        amount(line.money.refunded),
        amount(line.money.tax_refunded),
        amount(line.money.owed),
        amount(line.money.disputed),
        amount(line.money.at_provider),
        Text(Some(&line.paid_by)),
        Text(line.payment.as_deref()),
        Text(id),
        Text(line.transferred.then_some("yes")),
        Text(Some(line.region.as_str())),
        Text(Some(zone)),
        Text(line.code_series.as_deref()),
        Text(code_number),
    ]
}

fn invoice_cells<'a>(line: &'a ExportedInvoice, zone: &'a str) -> [CsvCell<'a>; 20] {
    let amount = |amount| Amount(Money { amount, currency: line.currency });
    [
        Text(Some(&line.number)),
        Time(Some(line.time)),
        Text(Some(if line.kind == InvoiceKind::Invoice { "invoice" } else { "credit_note" })),
        Text(Some(&line.order)),
        Text(line.corrects.as_deref()),
        amount(line.total.saturating_sub(line.tax)),
        amount(line.tax),
        amount(line.total),
        Text(Some(line.currency.as_str())),
        Rate(Some(line.vat_rate)),
        Text(line.name.as_deref()),
        Text(line.address.as_deref()),
        Text(line.vat_id.as_deref()),
        Text(Some(line.region.as_str())),
        Text(Some(zone)),
        Text(line.concert.as_ref().map(|name| name.as_str())),
        Text(line.paid_by.as_deref()),
        Text(line.country.as_deref()),
        Text(line.is_correction.then_some("yes")),
        Text(line.seller_vat_id.as_deref()),
    ]
}

fn list_cells<'a>(line: &'a ExportedListEntry, tiers: &'a str, zone: &'a str) -> [CsvCell<'a>; 10] {
    [
        Time(Some(line.since)),
        Text(Some(&line.state)),
        Count(line.quantity),
        Text(line.any_quantity.then_some("yes")),
        Text(Some(tiers)),
        Text(Some(&line.name)),
        Text(Some(&line.email)),
        Text(Some(&line.language)),
        Text(Some(line.region.as_str())),
        Text(Some(zone)),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn page(zone: &str, tickets: &[Value], invoices: &[Value]) -> ExportPage {
        let page = json!({
            "time_zone": zone, "write_offs": {"west": "2031-01-01T00:00:00Z"},
            "tickets": tickets, "invoices": invoices,
        });
        serde_json::from_value(page).unwrap()
    }

    fn cells(file: &ExportFile, separator: char) -> Vec<String> {
        let lines: Vec<&str> = file.text.lines().collect();
        let [names, values] = [0, 1].map(|at| lines[at].split(separator).collect::<Vec<_>>());
        assert_eq!((lines.len(), names.len()), (2, values.len()));
        names.iter().zip(values).map(|(name, value)| format!("{name}={value}")).collect()
    }

    #[test]
    fn a_ticket_is_listed_once_with_each_value_below_its_heading() {
        let ticket = json!({
            "order": "WEST-0-1-1-KQXM", "time": "2031-06-01T10:00:00Z", "state": "used",
            "tier": "A", "category": "child", "price": 100, "fee": 2, "tax": 3, "refunded": 4,
            "tax_refunded": 5, "owed": 6, "disputed": 7, "at_provider": -8, "currency": "EUR",
            "vat_rate": 8.1, "invoice": "west-1", "name": "Zoë", "email": "z@example.org",
            "entry_time": "2031-12-01T19:00:59.900Z", "ticket": Uuid::nil(), "transferred": true,
            "region": "west", "paid_by": "provider", "payment": "pi_1",
            "code_series": "fans", "code_number": 17,
        });
        let mut file = ExportFile::new(ExportKind::Tickets, CsvDialect::Comma, BTreeMap::new());
        file.add_page(&page("Europe/Berlin", &[], &[])).unwrap();
        file.add_page(&page("UTC", &[ticket.clone(), ticket], &[])).unwrap();

        let expected = "\u{feff}order=\"WEST-0-1-1-KQXM\" time=2031-06-01 12:00:00 state=\"used\" \
            tier=\"A\" seat= category=\"child\" price=1.00 fee=0.02 tax=0.03 invoice=\"west-1\" \
            name=\"Zoë\" email=\"z@example.org\" entry_time=2031-12-01 20:00:59 currency=\"EUR\" \
            vat_rate=8.1 refunded=0.04 tax_refunded=0.05 owed=0.06 disputed=0.07 at_provider=-0.08 \
            paid_by=\"provider\" payment=\"pi_1\" ticket=\"00000000-0000-0000-0000-000000000000\" \
            transferred=\"yes\" region=\"west\" time_zone=\"Europe/Berlin\" \
            code_series=\"fans\" code_number=\"17\"";
        assert_eq!(cells(&file, ',').join(" "), expected);
    }

    #[test]
    fn a_credit_note_has_negative_numbers_also_with_semicolons() {
        let note = json!({
            "number": "east-2", "kind": "credit_note", "time": "2031-06-01T10:00:00Z",
            "order": "EAST-1", "corrects": "east-1", "total": -1081, "tax": -81, "vat_rate": 8.1,
            "currency": "CHF", "name": "=A1", "address": "Weg 1\nBern", "vat_id": "CHE-1",
            "region": "east", "time_zone": "-07:00", "concert": "demo", "paid_by": "cash",
            "country": "CH", "is_correction": true, "seller_vat_id": "AT2",
        });
        let mut file =
            ExportFile::new(ExportKind::Invoices, CsvDialect::Semicolon, BTreeMap::new());
        file.add_page(&page("Asia/Tokyo", &[], &[note])).unwrap();

        let expected = "\u{feff}number=\"east-2\" time=2031-06-01 03:00:00 kind=\"credit_note\" \
            order=\"EAST-1\" corrects=\"east-1\" net=-10,00 tax=-0,81 total=-10,81 \
            currency=\"CHF\" vat_rate=8,1 name=\"'=A1\" address=\"Weg 1 Bern\" vat_id=\"CHE-1\" \
            region=\"east\" time_zone=\"UTC-07:00\" concert=\"demo\" paid_by=\"cash\" \
            country=\"CH\" correction=\"yes\" seller_vat_id=\"AT2\"";
        assert_eq!(cells(&file, ';').join(" "), expected);
    }

    #[test]
    fn a_page_from_before_a_write_off_is_refused() {
        for (region, at, is_accepted) in [
            ("west", "2031-01-01T00:00:00Z", true),
            ("west", "2031-02-01T00:00:00Z", false),
            ("south", "2031-01-01T00:00:00Z", false),
        ] {
            let write_offs = BTreeMap::from([(region.to_owned(), at.parse().unwrap())]);
            let mut file = ExportFile::new(ExportKind::Tickets, CsvDialect::Comma, write_offs);
            assert_eq!(file.add_page(&page("UTC", &[], &[])).is_ok(), is_accepted, "{region} {at}");
        }
    }
}
