### Translated from English by a language model. No native speaker has read these texts.

## Terms, before and after the purchase
ticket-terms = Rückgabe und Weitergabe
ticket-terms-return = Sie können Tickets zum vollen Preis zurückgeben.
ticket-terms-return-until = Sie können Tickets bis { $time } zum vollen Preis zurückgeben.
ticket-terms-return-own = Sie können ein Ticket zum vollen Preis zurückgeben, bis seine Gültigkeit beginnt.
ticket-terms-return-own-until = Sie können ein Ticket zum vollen Preis zurückgeben, bis seine Gültigkeit beginnt, längstens bis { $time }.
ticket-terms-return-ended = Eine Rückgabe ist nicht mehr möglich. Die Frist endete am { $time }.
ticket-terms-return-never = Eine Rückgabe der Tickets ist nicht möglich.
ticket-terms-return-if-listed = Eine Rückgabe ist nur möglich, solange jemand auf der Warteliste diese Tickets braucht.
ticket-terms-return-if-wanted = Eine Rückgabe ist nur möglich, solange jemand auf ein Ticket im selben Bereich wartet oder dieser ausverkauft ist.
ticket-terms-transfer = Ein nicht eingelöstes Ticket können Sie per Link weitergeben.
ticket-terms-transfer-until = Ein nicht eingelöstes Ticket können Sie bis { $time } per Link weitergeben.
refund-unwanted = Zurzeit wartet niemand auf diese Tickets
refund-unwanted-why = Ihre Tickets bleiben gültig. Versuchen Sie es später erneut.
refund-seats-unwanted = Andere brauchen mehr Plätze nebeneinander. Wählen Sie mehr Tickets oder versuchen Sie es später erneut
refund-back = Zurück zu meinen Tickets

## The owner makes a link
transfer = Dieses Ticket weitergeben
transfer-how = Erstellen Sie einen Link und senden Sie ihn an die Person, die das Ticket erhalten soll. Wer es zuerst annimmt, dem gehört es.
transfer-warning = Sobald das Ticket angenommen ist, wird Ihr Code dafür ungültig, auch auf Papier. Nur die andere Person kann es Ihnen dann wieder übertragen.
transfer-money = Über den Link fließt kein Geld. Wird das Konzert abgesagt, geht die Erstattung an die Person, die das Ticket gekauft hat.
transfer-make = Link erstellen
transfer-back = Zurück zum Ticket
transfer-open = Senden Sie diesen Link
transfer-open-how = Wer den Link hat, kann das Ticket annehmen. Senden Sie ihn daher nur an eine Person. Bis zur Annahme gehört das Ticket Ihnen.
transfer-link = Link zum Ticket
transfer-withdraw = Link zurückziehen
transfer-withdrawn = Der Link gilt nicht mehr. Das Ticket gehört weiterhin Ihnen.
transfer-impossible = Dieses Ticket lässt sich nicht weitergeben
transfer-not-allowed = Der Veranstalter erlaubt das nicht oder nicht mehr.
transfer-too-late = Die Frist dafür ist abgelaufen. Das Ticket bleibt für die Person gültig, die es hat.
transfer-used = Es wurde am Einlass eingelöst.
transfer-void = Es ist nicht mehr gültig.
transfer-region-lost = Das Ticket ist gültig, lässt sich nach einer Störung bei uns aber nicht weitergeben. Bitte wenden Sie sich an den Veranstalter.
transfer-given = Dieses Ticket gehört jetzt einer anderen Person
transfer-given-why = Das Ticket wurde angenommen. Seine früheren Codes gelten nicht mehr.

## Somebody opens the link
accept = Jemand gibt Ihnen ein Ticket
accept-how = Wenn Sie es annehmen, erhält das Ticket einen neuen Code, den nur Sie sehen. An uns zahlen Sie nichts.
accept-where = Nehmen Sie es auf dem Handy an, das Sie zum Konzert mitbringen. Dort finden Sie es unter „Meine Tickets“.
accept-button = Ticket annehmen
accept-ended = Dieser Link gilt nicht
accept-ended-why = Er wurde schon verwendet oder zurückgezogen, oder ein Teil fehlt. Bitten Sie die Person, die ihn gesendet hat, um einen neuen.

## After a transfer
ticket-given = Sie haben dieses Ticket weitergegeben
tickets-given = Sie haben Ihre Tickets weitergegeben
tickets-given-why = Die Tickets haben neue Codes. Ihre früheren Codes gelten nicht mehr.
contact-new-codes = Mit einer anderen Adresse erhalten nicht eingelöste Tickets neue Codes, und frühere Kopien gelten nicht mehr. Ab Beginn der Ticketkontrolle bleiben die Codes gleich.
ticket-received = Dieses Ticket wurde an Sie weitergegeben. Wird das Konzert abgesagt, geht die Erstattung an die Person, die es gekauft hat. Wenn Sie keine Adresse angegeben haben, prüfen Sie auf dieser Seite, ob sich Termin oder Ort ändern.
mine-received = <b>1 Ticket</b>, an Sie weitergegeben
mine-given = { $given } weitergegeben
mine-some-given = <b>{ tickets }</b>, { $given } weitergegeben
door-transferred = Dieser Code wurde ersetzt, als das Ticket weitergegeben oder an eine andere Adresse gesendet wurde. Fragen Sie nach dem neuen Code.
