### Invoices and credit notes.

billing = Add an address for your invoice
billing-why = Optional. It cannot be changed after you pay.
billing-name = Name or company
billing-name-wrong = Enter a name or a company on one line, or leave all three fields empty
billing-address = Postal address
billing-address-wrong = Enter an address of at most 6 short lines, or leave all three fields empty
billing-vat-id = VAT number (optional)
billing-vat-id-wrong = Enter a VAT number of at most 40 characters, or none

invoice = Invoice { $number }
credit-note = Credit note { $number }
invoice-seller = Seller
invoice-buyer = Buyer
invoice-vat-id = VAT number { $id }
invoice-date = { $day } { month } { $year }
invoice-issued = Date of issue
invoice-paid = Order paid on
invoice-corrects = Corrects invoice
invoice-admission = Admission to { $concert }
invoice-ticket = 1 × { $tier }
invoice-ticket-of-category = 1 × { $tier }, { $category }
invoice-part-refund = Refund of a part of the price
invoice-credited-before = Credited before
invoice-came-back = Credited money that stayed with the seller
invoice-net = { $net } without VAT
invoice-net-and-fee = { $net } without VAT. The price includes a fee of { $fee }.
invoice-total-net = Total without VAT
invoice-tax = VAT { $rate }%
invoice-total = Total with VAT
credit-note-total = Credited with VAT
invoice-is-paid = This invoice is paid.
credit-note-is-paid = This amount goes back to the buyer.
invoice-pending = We are preparing an invoice or a credit note for this order. Reload this page in a moment.
receipt-and-invoice = Receipt and invoice
mail-invoice = Your invoice:
mail-credit-note = Your credit note:
