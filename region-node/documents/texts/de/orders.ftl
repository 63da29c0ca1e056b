### Translated from English by a language model. No native speaker has read these texts.

order-number = Bestellnummer: { $number }
order-tickets = { $count ->
    [one] Ticket
   *[other] Tickets
 } { $numbers }
order-kept = Sie haben noch: { order-tickets }
order-given = Weitergegeben: { order-tickets }
order-voided = Nicht mehr gültig: { order-tickets }
order-void = Ihre Tickets sind ungültig
order-void-why = Bitte wenden Sie sich mit Ihrer Bestellnummer an den Veranstalter.
order-credit = Sie haben bereits { $price } ohne Rückgabe eines Tickets zurückerhalten. Der Betrag wird von späteren Erstattungen abgezogen.
ticket-cancelled = Der Veranstalter hat dieses Ticket storniert
receipt-free = Bestellt am { $time }
order-lost = Ihre Bestellung ging verloren
order-lost-why = Es tut uns leid: Eine schwere Störung hat die Daten dieser Bestellung zerstört. Ihre Tickets daraus sind nicht mehr gültig. Wenn es noch Tickets gibt, können Sie erneut bestellen.
order-lost-owed = Sie erhalten den vollen Betrag zurück. Die Erstattung ist noch nicht abgeschlossen. Sie müssen nichts tun.
order-lost-sent = Wir haben den vollen Betrag erstattet.
order-lost-if-paid = Wenn Sie online bezahlt haben, erhalten Sie den vollen Betrag automatisch zurück. Wenn Sie an der Kasse bezahlt haben, fragen Sie bitte dort nach.
order-restoring = Wir können Ihre Bestellung gerade nicht anzeigen
order-restoring-why = Nach einer schweren Störung stellen wir unsere Daten wieder her. Bitte öffnen Sie diesen Link später noch einmal. Dann sehen Sie, ob Ihre Tickets gültig sind.

## Refunds
refund-by-buyer = Sie haben { tickets } zurückgegeben
refund-by-seller = Der Veranstalter hat { tickets } storniert
refund-above-limit = { opens-limit } Zusammen mit anderen Bestellungen lag diese über der Grenze. Falls das ein Irrtum ist, wenden Sie sich bitte mit Ihrer Bestellnummer an uns.
pay-limit = { opens-limit } Bestellungen über dieser Grenze können storniert und erstattet werden.
refund-by-reversal = Ihre Zahlung wurde zurückgebucht
refund-by-unknown = { $quantity ->
    [one] 1 Ticket wurde
   *[other] { $quantity } Tickets wurden
 } zurückgenommen
refund-with-money = { $cause }. Wir erstatten { $price }
refund-of-free = { $count ->
    [one] Dieses Ticket war
   *[other] Diese Tickets waren
 } kostenlos, daher gibt es nichts zu erstatten.
refund-deducted = Der Preis betrug { $price }. Davon haben Sie { $earlier } bereits zurückerhalten.
refund-in-total = { refund-when } Frühere Erstattungen für diese Tickets werden auf den Betrag angerechnet.

## Mails
mail-tell-owners = Bitte informieren Sie die Personen, an die Sie Tickets weitergegeben haben. Wir haben deren Adressen möglicherweise nicht.
mail-order-reissued = Nach einer Störung unserer Systeme haben wir diese Bestellung erneut ausgestellt. Sie zahlen nichts weiter, und diese Tickets ersetzen alle früheren. Falls Sie Tickets weitergegeben oder Namen eingetragen hatten, wiederholen Sie das bitte.
mail-order-lost = Ihre Bestellung ging verloren. Sie erhalten { $price } zurück
mail-order-lost-why = Es tut uns leid: Eine schwere Störung hat die Daten Ihrer Bestellung zerstört. Falls Sie für diese Zahlung Tickets erhalten haben, sind sie nicht mehr gültig. Andere Bestellungen sind von dieser Erstattung nicht betroffen.
mail-order-lost-payment = Zahlung: { $payment }
mail-order-lost-again = Wenn es noch Tickets gibt, können Sie erneut bestellen:

## Parts of a price, and cancelled days
day-cancelled = Abgesagt: { $day }
refund-of-part = Teilerstattung
order-still-valid = Weiterhin gültig: { order-tickets }
order-other-days = Weiterhin gültig für die übrigen Tage: { order-tickets }
refund-part-deducted = Die Erstattung beträgt { $price }. Davon haben Sie { $earlier } bereits zurückerhalten.
mail-other-days = Ihr Ticket bleibt für die übrigen Tage gültig. Eine etwaige Erstattung geht an die Person, die es gekauft hat.
left-cancelled = Abgesagt
