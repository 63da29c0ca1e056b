### Invoices and credit notes.
