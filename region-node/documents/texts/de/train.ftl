### Texts of a train. They replace those of the same name in the other files.

code-wrong = Dieser Code gilt nicht für diese Fahrt. Prüfen Sie ihn und versuchen Sie es erneut
code-only-why = Der Betreiber bietet sie nur Personen mit einem Code an.
not-online-why = Fragen Sie beim Betreiber oder an der Kasse.
refund-at-box-office = Sie haben an der Kasse bezahlt, daher wird nicht automatisch erstattet. Wenden Sie sich dafür an den Betreiber.
code-revoked = Der Betreiber hat diesen Code gesperrt
invoice-admission = Fahrt mit { $concert }
mail-open-concert = Zur Fahrt
mail-voided-why = Es wurde nichts erstattet. Bei Fragen wenden Sie sich bitte an den Betreiber.
accept-email-why = Optional: Mit Ihrer Adresse senden wir Ihnen das Ticket auch zu und informieren Sie, falls die Fahrt verlegt oder abgesagt wird.
with-doors = { $when } (Einstieg ab { $doors })
concerts = Startseite
concert-cancelled = Diese Fahrt ist abgesagt
concert-no-guests-why = Der Betreiber verkauft sie nur an angemeldete Personen.
sign-in-first-why = Der Betreiber verkauft sie nur an Personen mit einem Konto. Sie sind noch nicht in der Warteschlange. Nach der Anmeldung kommen Sie zu Ihrer Auswahl zurück.
identity-why = Diese Tickets sind personalisiert: Bringen Sie diesen Pass oder Personalausweis zur Fahrt mit. Wir speichern nur einen Code, der aus Name und Nummer berechnet wird.
ended-limit-identity = Pro Ausweis gibt es für diese Fahrt { $max ->
    [one] 1 Ticket
   *[other] { $max } Tickets
 }.
limit-left = { $left ->
    [0] Sie haben schon so viele Tickets, wie eine Person kaufen kann
    [one] Sie können für diese Fahrt noch 1 Ticket kaufen
   *[other] Sie können für diese Fahrt noch { $left } Tickets kaufen
 }
notice = Nachricht des Betreibers
mail-reminder-text = Ihre Fahrt findet bald statt. Bitte halten Sie Ihre Tickets im Zug bereit.
mail-new-times = Die Zeiten haben sich geändert. Bitte prüfen Sie Abfahrt und Ankunft.
sold-how = { $quantity ->
    [one] Zeigen Sie diesen Code im Zug.
   *[other] Jede Person zeigt im Zug einen Code.
 }
ticket-used = Dieses Ticket wurde im Zug eingelöst
keep-copy-how = Speichern oder drucken Sie diese Seite, falls Ihr Handy im Zug keinen Empfang hat oder der Akku leer ist. Ein Ausdruck gilt auch.
ended-sold-out-why = Alle Tickets sind bezahlt. Gibt jemand eines zurück, wird es auf der <a href="{ $concert }">Seite der Fahrt</a> wieder angeboten.
ended-limit-why = Eine Person kann für diese Fahrt { $max ->
    [one] 1 Ticket
   *[other] { $max } Tickets
 } kaufen.
ended-cancelled = Diese Fahrt ist abgesagt. Sie erhalten { $price } zurück
refund-when = Meist ist das Geld in 5 bis 10 Tagen auf Ihrem Konto. Falls nicht, wenden Sie sich an den Betreiber.
refund-failed-why = Die Erstattung hat Ihre Karte oder Ihr Konto nicht erreicht. Das Geld steht Ihnen weiterhin zu. Bitte wenden Sie sich an den Betreiber. Er kann es erneut senden oder anders auszahlen.
other-concerts = Weitere Angebote
mine-cancelled = <b>Fahrt abgesagt</b>, Sie erhalten Ihr Geld zurück
not-found-why = Suchen Sie die Fahrt in der Liste.
other-site = Bitte beginnen Sie auf der Seite der Fahrt neu
to-concerts = Startseite
access-box-office = Diese Tickets wurden an der Kasse ausgestellt. Für eine Rückgabe wenden Sie sich bitte an den Betreiber.
order-void-why = Bitte wenden Sie sich mit Ihrer Bestellnummer an den Betreiber.
ticket-cancelled = Der Betreiber hat dieses Ticket storniert
refund-by-seller = Der Betreiber hat { tickets } storniert
price-proof = Im Zug vorzeigen: { $proof }
about-concert = Über diese Fahrt
box-tier-changed = Eine Bestellung gilt für eine Klasse. Wir haben Ihre anderen Tickets entfernt.
choose-one-tier = Wählen Sie Tickets in nur einer Klasse und setzen Sie die anderen auf 0
transfer-money = Über den Link fließt kein Geld. Wird die Fahrt abgesagt, geht die Erstattung an die Person, die das Ticket gekauft hat.
transfer-not-allowed = Der Betreiber erlaubt das nicht oder nicht mehr.
transfer-used = Es wurde im Zug eingelöst.
transfer-region-lost = Das Ticket ist gültig, lässt sich nach einer Störung bei uns aber nicht weitergeben. Bitte wenden Sie sich an den Betreiber.
accept-where = Nehmen Sie es auf dem Handy an, das Sie zur Fahrt mitbringen. Dort finden Sie es unter „Meine Tickets“.
ticket-received = Dieses Ticket wurde an Sie weitergegeben. Wird die Fahrt abgesagt, geht die Erstattung an die Person, die es gekauft hat. Wenn Sie keine Adresse angegeben haben, prüfen Sie auf dieser Seite, ob sich Termin oder Ort ändern.
list-free = Das ist kostenlos. Wir schreiben Ihnen nur zu dieser Fahrt.
wallet-failed-why = Ihr Ticket bleibt gültig. Versuchen Sie es später erneut oder zeigen Sie im Zug seine Seite oder die PDF-Datei.
wallet-start = Abfahrt am ersten Halt
schedule = Ab dem Startbahnhof des Zuges: { $when }
ticket-terms-return-own = Sie können ein Ticket bis zur Abfahrt zum vollen Preis zurückgeben.
ticket-terms-return-own-until = Sie können ein Ticket bis zur Abfahrt zum vollen Preis zurückgeben, längstens bis { $time }.
