//! Tests of the ledger pages: following `next` reads every row of every table once.

use region_api::wire::ledger::*;

/// The page at `cursor` of a database whose only rows are `sales`.
fn page(cursor: &LedgerCursor, sales: &[SalesRollupRow], rows_max: usize) -> LedgerRows {
    match cursor.table {
        LedgerTable::SalesRollup => {
            let [after] = cursor.numbers().unwrap().unwrap_or([i64::MIN]);
            let rows = sales.iter().filter(|row| row.ledger_id > after);
            LedgerRows::SalesRollup(rows.take(rows_max).cloned().collect())
        }
        LedgerTable::Ledger => LedgerRows::Ledger(vec![]),
        LedgerTable::SaleToRollUp => LedgerRows::SaleToRollUp(vec![]),
        LedgerTable::Reservation => LedgerRows::Reservation(vec![]),
        LedgerTable::Waitlist => LedgerRows::Waitlist(vec![]),
        LedgerTable::RejectedRange => LedgerRows::RejectedRange(vec![]),
        LedgerTable::Payment => LedgerRows::Payment(vec![]),
        LedgerTable::Refund => LedgerRows::Refund(vec![]),
        LedgerTable::Ticket => LedgerRows::Ticket(vec![]),
        LedgerTable::WrittenOffTicket => LedgerRows::WrittenOffTicket(vec![]),
        LedgerTable::DrawEntry => LedgerRows::DrawEntry(vec![]),
        LedgerTable::DrawPlace => LedgerRows::DrawPlace(vec![]),
        LedgerTable::Invoice => LedgerRows::Invoice(vec![]),
        LedgerTable::InvoiceDue => LedgerRows::InvoiceDue(vec![]),
        LedgerTable::ListEntry => LedgerRows::ListEntry(vec![]),
    }
}

#[test]
fn the_pages_contain_every_table_and_every_row() {
    let all: Vec<SalesRollupRow> = (1..=7)
        .map(|number| SalesRollupRow { ledger_id: number * 10, commit_seq: number })
        .collect();
    let mut next = Some(LedgerCursor::start());
    let (mut tables, mut read) = (Vec::new(), Vec::new());
    while let Some(cursor) = next {
        // Clients send the cursor back as text.
        let cursor: LedgerCursor = cursor.to_string().parse().unwrap();
        let rows = page(&cursor, &all, 3);
        tables.push(rows.table());
        next = rows.next(3);
        if let LedgerRows::SalesRollup(rows) = rows {
            read.extend(rows);
        }
    }
    assert_eq!(read, all);
    tables.dedup();
    assert_eq!(tables, LedgerTable::ALL);
}

#[test]
fn a_malformed_cursor_is_refused() {
    let cursor: LedgerCursor = "rejected_range:3.1.77.12".parse().unwrap();
    assert_eq!(cursor.numbers(), Ok(Some([3, 1, 77, 12])));
    assert!(cursor.numbers::<3>().is_err() && cursor.numbers::<1>().is_err());
    assert_eq!("waitlist:".parse::<LedgerCursor>().unwrap().numbers::<2>(), Ok(None));
    let too_long = format!("payment:{}", "x".repeat(129));
    for wrong in ["", "reservation", "nothing:1", "ledger:\n", "payment:é", &too_long] {
        assert!(wrong.parse::<LedgerCursor>().is_err(), "{wrong}");
    }
}

#[test]
fn tables_are_spelled_alike_in_cursors_and_json() {
    for table in LedgerTable::ALL
        .into_iter()
        .chain(LedgerTable::OF_DRAW)
        .chain(LedgerTable::OF_INVOICES)
        .chain([LedgerTable::ListEntry])
    {
        let json = serde_json::to_string(&table).unwrap();
        assert_eq!(json, format!("\"{}\"", table.as_str()));
    }
}
