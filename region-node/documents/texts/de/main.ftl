### Translated from English by a language model. No native speaker has read these texts.

language-tag = de
language-name = Deutsch

## Numbers, money and time

digit-group = { "." }
digit-decimal = ,
money = { $currency ->
    [EUR] { $amount } €
    [GBP] { $amount } £
    [USD] { $amount } $
   *[other] { $amount } { $currency }
 }
weekday = { $weekday ->
    [1] Montag
    [2] Dienstag
    [3] Mittwoch
    [4] Donnerstag
    [5] Freitag
    [6] Samstag
   *[7] Sonntag
 }
month = { $month ->
    [1] Januar
    [2] Februar
    [3] März
    [4] April
    [5] Mai
    [6] Juni
    [7] Juli
    [8] August
    [9] September
    [10] Oktober
    [11] November
   *[12] Dezember
 }
date = { $day }. { month } { $year }
day-and-time = { weekday }, { $day }. { month } { $year }, { $time }
opening = { weekday }, { $day }. { month } { $year } um { $time }
short-weekday = { $weekday ->
    [1] Mo.
    [2] Di.
    [3] Mi.
    [4] Do.
    [5] Fr.
    [6] Sa.
   *[7] So.
 }
short-month = { $month ->
    [1] Jan.
    [2] Feb.
    [3] März
    [4] Apr.
    [5] Mai
    [6] Juni
    [7] Juli
    [8] Aug.
    [9] Sept.
    [10] Okt.
    [11] Nov.
   *[12] Dez.
 }
short-date = { $day }. { short-month } { $year }
short-day-and-time = { short-weekday } { short-date }, { $time }
day-of-row = <b>{ $day }.</b> { short-month } <br>{ $year }
no-date-of-row = Ohne Datum
with-doors = { $when } (Einlass { $doors })
wait = { $low ->
    [0] weniger als eine Minute
   *[other] { $low } bis { $high } Minuten
 }
wait-hours = { $hours ->
    [one] etwa eine Stunde
   *[other] etwa { $hours } Stunden
 }
left-minutes = { $minutes } Min.
left-hours = { $hours } Std.
left-days = { $days } Tage
tickets = { $quantity ->
    [one] 1 Ticket
   *[other] { $quantity } Tickets
 }

## Every page

my-tickets = Meine Tickets
updated = Aktualisiert um { $time }.
updates-on = Diese Seite aktualisiert sich von selbst.
stop-updating = Nicht mehr aktualisieren
updates-off = Diese Seite aktualisiert sich nicht mehr.
update-again = Wieder aktualisieren
offline = Keine Verbindung. Die Seite versucht es weiter.
price-promise = Sie zahlen den Preis, den Sie sehen. Es kommen keine Gebühren hinzu.

## Concerts

concerts = Konzerte
search = Suchen
search-label = Name oder Ort
search-none = Kein Konzert hat „{ $search }“ im Namen oder Ort.
more-concerts = Weitere Konzerte
concerts-none = Zurzeit sind keine Konzerte angekündigt.
row-open = <b>Jetzt im Verkauf</b>, { $price }
row-announced = <b>Verkaufsstart am { $opens }</b>, { $price }
row-paused = <b>Der Verkauf pausiert</b>
row-sold-out = <b>Ausverkauft</b>
row-on-hold = <b>Alle reserviert</b> bis etwa { $time }
row-closed = <b>Der Verkauf ist beendet</b>
row-cancelled = <b>Abgesagt</b>
free = Kostenlos

## A concert

which-tickets = Welche Tickets möchten Sie?
price-of-one = Preise pro Ticket. Es kommen keine Gebühren hinzu.
second-choice = Falls diese ausverkauft sind, bevor Sie an der Reihe sind
second-none = Ich möchte keine anderen Tickets
any-quantity = Ich nehme auch weniger Tickets
join = Jetzt anstellen
wait-now = Die Wartezeit beträgt <b>{ $wait }</b>. Das Anstellen ist kostenlos: Sie zahlen erst, wenn wir Tickets für Sie reserviert haben.
wait-unknown = Das Anstellen ist kostenlos: Sie zahlen erst, wenn wir Tickets für Sie reserviert haben.
wait-paused = <b>Der Verkauf pausiert.</b> Sie können sich trotzdem anstellen und behalten Ihren Platz.
left-plenty = Verfügbar
left-few = Nur noch wenige
left-none-here = Zurzeit alle vergeben. Einige können wieder frei werden
left-sold-out = Ausverkauft
on-hold = <b>Alle Tickets sind verkauft oder reserviert.</b>
on-hold-own = Ihre gewünschten Tickets sind verkauft oder reserviert.
on-hold-until = Was bis etwa { $time } nicht bezahlt ist, wird wieder frei.
concert-opens = Der Verkauf beginnt am { $opens }
concert-opens-today = Der Verkauf beginnt heute um { $time }
until-open = bis zum Verkaufsstart
prices = Preise
opens-prepare = Wählen Sie jetzt Ihre Tickets und drücken Sie zum Verkaufsstart den Button. Der Verkauf beginnt für alle gleichzeitig. Sie müssen die Seite nicht neu laden.
opens-now = Der Verkauf hat begonnen.
opens-early = Der Verkauf hatte noch nicht begonnen. Drücken Sie den Button zum Verkaufsstart erneut
opens-how = So geht es
opens-step-1 = Kommen Sie zum Verkaufsstart auf diese Seite zurück. Sie aktualisiert sich von selbst.
opens-step-2 = Wählen Sie Ihre Tickets und stellen Sie sich an.
opens-limit = Eine Person kann { $max ->
    [one] 1 Ticket
   *[other] { $max } Tickets
 } kaufen.
concert-sold-out = Leider gibt es keine Tickets mehr
concert-sold-out-why = Alle Tickets sind bezahlt. Gibt jemand eines zurück, wird es auf dieser Seite wieder angeboten.
concert-closed = Der Verkauf ist beendet
concert-closed-why = Verkaufte Tickets bleiben gültig.
concert-cancelled = Dieses Konzert ist abgesagt
concert-cancelled-why = Alle Tickets sind ungültig. Wenn Sie welche gekauft haben, erstatten wir Ihr Geld. Sie müssen nichts tun.
concert-no-guests = Diese Tickets werden nicht auf dieser Seite verkauft
concert-no-guests-why = Der Veranstalter verkauft sie nur an angemeldete Personen.

## Sign-in, challenge and identity document

sign-in = Anmelden
sign-in-needed = Für diese Tickets brauchen Sie ein Konto.
sign-in-mine = Haben Sie ein Konto?
sign-in-first = Melden Sie sich für diese Tickets an
sign-in-first-why = Der Veranstalter verkauft sie nur an Personen mit einem Konto. Sie sind noch nicht in der Warteschlange. Nach der Anmeldung kommen Sie zu Ihrer Auswahl zurück.
signed-in = Sie sind angemeldet.
not-signed-in = Sie sind nicht angemeldet
sign-in-declined = Die Anmeldung wurde abgebrochen oder abgelehnt. Ihre Plätze und Tickets bleiben unverändert.
sign-in-expired = Diese Anmeldung ist abgelaufen, wurde schon verwendet oder in einem anderen Browser begonnen. Bitte melden Sie sich erneut an. Ihr Browser muss unsere Cookies zulassen.
sign-in-unverified = Ihr Konto ist noch nicht bestätigt. Bestätigen Sie Ihre Angaben, etwa die Telefonnummer, in den Einstellungen Ihres Kontos. Melden Sie sich dann erneut an.
sign-in-invalid = Wir konnten die Antwort des Anmeldedienstes nicht bestätigen. Bitte melden Sie sich erneut an.
sign-in-unavailable = Der Anmeldedienst ist zurzeit gestört. Ihre Plätze und Tickets bleiben erhalten. Bitte versuchen Sie es in einer Minute erneut.
sign-in-busy = Zu viele Personen melden sich gleichzeitig an. Bitte versuchen Sie es in einigen Sekunden erneut.
sign-out = Abmelden
signed-out = Sie sind abgemeldet
signed-out-why = Ihre Plätze und Tickets bleiben erhalten. Sie sehen sie nach der nächsten Anmeldung. Melden Sie sich auf einem gemeinsam genutzten Gerät auch beim Anmeldedienst ab.
challenge = Eine kurze Prüfung vorab
challenge-why = Ihr Browser löst eine kleine Rechenaufgabe. So wird es teuer, sich tausendfach anzustellen.
challenge-ahead = Für diese Tickets brauchen Sie JavaScript: Ihr Browser muss vorab eine kleine Rechenaufgabe lösen. Aktivieren Sie es für diese Website oder nutzen Sie einen anderen Browser.
challenge-needs-script = Dafür ist JavaScript nötig, das hier nicht läuft. Aktivieren Sie es für diese Website und laden Sie die Seite neu oder nutzen Sie einen anderen Browser.
challenge-solving = Das dauert einige Sekunden. Bitte lassen Sie die Seite geöffnet.
challenge-again = Die letzte Prüfung dauerte zu lange oder wurde nicht angenommen. Ihr Browser wiederholt sie.
challenge-continue = Weiter
human-check-why = Bitte zeigen Sie, dass Sie ein Mensch sind. So bleiben Programme der Warteschlange fern.
human-check-first = Bitte schließen Sie zuerst diese Prüfung ab. Danach wird Ihre Anfrage gesendet.
human-check-passed = Sie haben die Bot-Prüfung bestanden.
human-check-refused = Die Prüfung hat zu lange gedauert oder wurde nicht angenommen. Bitte wiederholen Sie sie.
human-check-away = Der Dienst für diese Prüfung antwortet gerade nicht. Bitte versuchen Sie es in einer Minute erneut.
human-check-blocked = Die Bot-Prüfung konnte nicht ausgeführt werden. Erlauben Sie sie in Ihrem Inhaltsblocker oder nutzen Sie einen anderen Browser oder ein anderes Netz.
human-check-contact = Wenn es weiterhin nicht klappt, wenden Sie sich bitte an uns: { $contact }
identity = Ausweis
identity-why = Diese Tickets sind personalisiert: Bringen Sie diesen Pass oder Personalausweis zum Einlass mit. Wir speichern nur einen Code, der aus Name und Nummer berechnet wird.
identity-name = Vollständiger Name wie im Ausweis
identity-number = Nummer des Ausweises
ended-limit-identity = Pro Ausweis gibt es für dieses Konzert { $max ->
    [one] 1 Ticket
   *[other] { $max } Tickets
 }.
enter-identity-name = Geben Sie den Namen so ein, wie er in Ihrem Ausweis steht
enter-identity-number = Geben Sie die Nummer Ihres Ausweises ein

## Errors in the form

problem = Es gibt ein Problem
error-title = Fehler: { $title }
choose-tickets = Wählen Sie Ihre Tickets
choose-quantity = Wählen Sie die Anzahl der Tickets
limit-left = { $left ->
    [0] Sie haben schon so viele Tickets, wie eine Person kaufen kann
    [one] Sie können für dieses Konzert noch 1 Ticket kaufen
   *[other] Sie können für dieses Konzert noch { $left } Tickets kaufen
 }
choose-adjacent = { $most ->
    [one] Diese Plätze gibt es nur einzeln. Wählen Sie 1 Ticket oder andere Tickets
   *[other] Höchstens { $most } dieser Plätze liegen nebeneinander. Wählen Sie weniger oder andere Tickets
 }
choose-in-draw = { $most ->
    [0] Keines dieser Tickets ist in der Verlosung. Wählen Sie andere Tickets
    [one] Nur 1 dieser Tickets ist in der Verlosung. Wählen Sie 1 Ticket oder andere Tickets
   *[other] Nur { $most } dieser Tickets sind in der Verlosung. Wählen Sie weniger oder andere Tickets
 }
tickets-gone = Diese Tickets sind inzwischen ausverkauft. Wählen Sie andere
not-in-queue = Sie sind noch nicht in der Warteschlange, und es wurde nichts abgebucht.

## In the queue

ahead = { $ahead ->
    [0] Gleich sind Sie an der Reihe
    [one] <b class="big">1</b> Person ist vor Ihnen
   *[other] <b class="big">{ $people }</b> Personen sind vor Ihnen
 }
ahead-about = Etwa <b class="big">{ $people }</b> Personen sind vor Ihnen
turn-in = Sie warten noch <b>{ $wait }</b>.
turn-unknown = Wir wissen noch nicht, wann Sie an der Reihe sind.
chance-likely = Die Tickets reichen wahrscheinlich auch für Sie.
chance-unlikely = Die Tickets reichen wahrscheinlich nicht für Sie
chance-unlikely-why = Manche zahlen nicht: Bleiben Sie, wenn Sie möchten.
keep-open = <b>Lassen Sie diese Seite geöffnet.</b> Tickets bekommt, wer da ist.
preview = Dies ist eine Vorschau. Sie ist nur mit diesem Link zu sehen, und hier wird nichts verkauft.
notice = Nachricht des Veranstalters
paused = Der Verkauf pausiert. Sie behalten Ihren Platz
paused-why = Bis der Verkauf weitergeht, erhält niemand Tickets. Danach gilt dieselbe Reihenfolge.
other-tickets = Es gibt andere Tickets
other-tickets-how = Sie geben diesen Platz auf und stellen sich wieder hinten an.
other-tier = { $quantity } × { $tier }, { $price }
asked-for = Sie möchten { tickets }
or-tier = oder { $tier }
price-of-all = { $quantity ->
    [one] Preis für ein Ticket
    [2] Preise für beide Tickets
   *[other] Preise für alle { $quantity } Tickets
 }. Es kommen keine Gebühren hinzu.
next-steps = So geht es weiter
next-step-1 = Sind Sie länger als ein paar Minuten weg, kommen andere vor Ihnen an die Reihe. Wenn Sie zurückkommen, haben Sie Ihren Platz wieder.
next-step-2 = Wenn Sie an der Reihe sind, reservieren wir Ihnen { tickets } für { $minutes ->
    [one] 1 Minute
   *[other] { $minutes } Minuten
 }.
next-step-3 = Sie bezahlen, und Ihre Tickets erscheinen auf dieser Seite.
leave = Warteschlange verlassen
leave-warning = Sie verlieren Ihren Platz und bekommen ihn nicht zurück.
offline-queued = Keine Verbindung. Ihr Platz bleibt erhalten, und die Seite versucht es weiter.

## E-mail

contact = { $state ->
    [draw] Ergebnis per E-Mail erhalten
    [queued] E-Mail erhalten, wenn wir Tickets für Sie reservieren
   *[other] Tickets per E-Mail erhalten
 }
contact-email = E-Mail-Adresse
contact-button = E-Mail anfordern
contact-given = { $state ->
    [draw] Wir senden Ihnen Ihr Ergebnis per E-Mail.
    [queued] Wir senden Ihnen eine E-Mail, wenn wir Tickets für Sie reservieren.
    [held] Nach der Zahlung senden wir Ihnen Ihre Tickets per E-Mail.
   *[other] Wir senden Ihnen Ihre Tickets per E-Mail.
 }
contact-limited = Wir haben schon viele E-Mails an diese Adresse gesendet und können die nächste erst in { $minutes } Minuten senden. Behalten Sie bis dahin diese Seite im Blick. Bezahlte Tickets senden wir immer.
contact-change = Andere Adresse verwenden
contact-no-time = Eine Adresse ersetzt diese Seite nicht. Wenn Sie weg sind, bitten wir Sie höchstens einmal per E-Mail zurück.
contact-wrong = Geben Sie eine E-Mail-Adresse wie name@example.org ein
contact-accents = Geben Sie eine Adresse ein, die vor dem @ nur die Buchstaben a bis z hat, ohne Umlaute und Akzente
contact-name = Name (optional)
contact-name-wrong = Geben Sie einen Namen mit höchstens 100 Zeichen ein oder lassen Sie das Feld leer
contact-reloads = Jede Aktualisierung der Seite leert das Formular.
contact-none = Dieser Shop versendet keine E-Mails. Sie finden alles auf dieser Seite.
mail-returned = Für diese Zahlung gab es keine Tickets. Sie erhalten { $price } zurück
mail-attached = Ihre Tickets finden Sie im Anhang.
mail-link = Dieser Link zeigt Ihre Bestellung auf jedem Gerät. Geben Sie ihn daher nicht weiter.
link-order = Ihre Bestellung
mail-found = Ihre Tickets
mail-found-why = Ihre Adresse wurde unter „Meine Tickets finden“ eingegeben. Wenn Sie das nicht waren, müssen Sie nichts tun.
mail-reminder = Erinnerung
mail-reminder-text = Ihr Konzert findet bald statt. Bitte halten Sie Ihre Tickets am Einlass bereit.
mail-moved = Neuer Termin oder Ort
mail-former-date = Bisheriger Termin: { $date }
mail-former-venue = Bisheriger Ort: { $venue }
mail-new-times = Die Zeiten haben sich geändert. Bitte prüfen Sie Beginn, Ende und Einlass.
mail-moved-sold = Ihre Tickets bleiben gültig. Im Anhang finden Sie sie mit den neuen Angaben.
mail-moved-listed = Sie behalten Ihren Platz auf der Warteliste. Wenn Ihnen die Änderung nicht passt, verlassen Sie bitte die Liste.
mail-moved-held = Bitte prüfen Sie die neuen Angaben, bevor Sie bezahlen.
find = Meine Tickets finden
find-how = Geben Sie die E-Mail-Adresse Ihrer Bestellung ein. Wir senden Ihnen einen Link zu Ihren Tickets.
find-button = Link anfordern
find-sent = Sehen Sie in Ihr Postfach
find-sent-why = Wenn es Tickets zu dieser Adresse gibt, erhalten Sie für jede Bestellung eine E-Mail. Kommt keine an, suchen Sie im Spam-Ordner nach dieser oder einer früheren oder versuchen Sie eine andere Adresse.
find-incomplete = Wir erreichen gerade nicht alle Bestellungen. Falls Ihre fehlt, versuchen Sie es später erneut.
find-too-often = Es gab zu viele Anfragen. Versuchen Sie es in einer Minute erneut
find-no-mail = Dieser Shop versendet keine E-Mails. Sie finden Ihre Tickets in dem Browser, mit dem Sie sie gekauft haben.

## Tickets are held

held = { $quantity ->
    [one] 1 Ticket ist
   *[other] { $quantity } Tickets sind
 } bis { $time } für Sie reserviert
left-to-pay = Zeit zum Bezahlen
fees = Gebühren
fees-none = keine
pay = Für { $price } kaufen
take-free = { $quantity ->
    [one] Ticket
   *[other] Tickets
 } kostenlos bestellen
pay-where = Sie zahlen bei unserem Zahlungsanbieter und kommen dann hierher zurück.
changed-mind = Anders überlegt?
unpaid-why = Wenn Sie nicht bis { $time } bezahlen, gehen die Tickets an die nächste Person, und es wird nichts abgebucht.
give-back = Tickets jetzt freigeben
give-back-warning = Das lässt sich nicht rückgängig machen.
give-back-button = { tickets } freigeben
offline-held = Keine Verbindung. Ihre Tickets bleiben bis { $time } reserviert.
time-left = Sie haben weniger als { $minutes ->
    [one] 1 Minute
   *[other] { $minutes } Minuten
 } Zeit zum Bezahlen.
pay-opens-seconds = Ihre Tickets sind reserviert. In etwa { $count } Sekunden können Sie bezahlen
pay-opens-minutes = Ihre Tickets sind reserviert. In etwa { $count ->
    [one] 1 Minute
   *[other] { $count } Minuten
 } können Sie bezahlen
pay-opens-why = Gerade bezahlen sehr viele Personen. Ihre Frist hat noch nicht begonnen.
more-time = Brauchen Sie mehr Zeit?
more-time-how = Sie können einmal um 3 Minuten verlängern.
more-time-button = Ich brauche mehr Zeit
refused = Es gibt ein Problem: Ihre Bank hat die Zahlung abgelehnt
refused-why = Es wurde nichts abgebucht. Sie haben { $minutes ->
    [0] weniger als eine Minute
    [one] noch 1 Minute
   *[other] noch { $minutes } Minuten
 } Zeit. Versuchen Sie es erneut oder mit einer anderen Karte.
bank-slow = Ihre Bank prüft noch. Ihre Tickets bleiben reserviert
bank-slow-why = Sie müssen nichts tun. Ihre Tickets erscheinen hier, sobald die Bank zugestimmt hat.
confirming = Wir prüfen Ihre Zahlung. Ihre Tickets bleiben reserviert
confirming-why = Wenn Sie bezahlt haben, erscheinen Ihre Tickets hier in wenigen Sekunden.
confirming-not-paid = Sie haben noch nicht bezahlt?
confirming-back = Weiter zur Zahlung
checking = Ihre Frist ist abgelaufen. Wir prüfen, ob Sie bezahlt haben
checking-why = Wenn Sie rechtzeitig bezahlt haben, erscheinen Ihre Tickets hier.

## Tickets

sold = Sie haben { tickets }
sold-how = { $quantity ->
    [one] Zeigen Sie diesen Code am Einlass.
   *[other] Jede Person zeigt am Einlass einen Code.
 }
ticket-of = Ticket { $number } von { $quantity }
ticket-qr = QR-Code von Ticket { $number }
ticket-void = Dieses Ticket ist nicht mehr gültig
ticket-refunded = Dieses Ticket wurde zurückgegeben
ticket-used = Dieses Ticket wurde am Einlass eingelöst
keep-copy = Kopie aufbewahren
keep-copy-how = Speichern oder drucken Sie diese Seite, falls Ihr Handy am Einlass keinen Empfang hat oder der Akku leer ist. Ein Ausdruck gilt auch.
calendar = In den Kalender eintragen
ticket-file = Als PDF speichern
refund = Tickets zurückgeben
refund-which = Welche Tickets möchten Sie zurückgeben?
refund-none = Wählen Sie mindestens ein Ticket
refund-price = Sie erhalten pro Ticket { $price } zurück.
refund-free = Die Tickets waren kostenlos, daher gibt es nichts zu erstatten.
refund-warning = Zurückgegebene Tickets werden sofort ungültig, auch ausgedruckte. Das lässt sich nicht rückgängig machen.
refund-confirm = Diese Tickets zurückgeben
refund-keep = Alle Tickets behalten
receipt = Beleg
receipt-paid = Bezahlt am { $time }
receipt-refunded = Diese Bestellung endete am { $time }
receipt-total = Gesamt
receipt-number = Bestellnummer
receipt-back = Zurück zur Bestellung
receipt-print = Sie können diese Seite drucken oder speichern. Sie gilt nicht als Ticket.
one-ticket = Nur dieses Ticket anzeigen
all-tickets = Alle Tickets der Bestellung anzeigen
paid = { $price } bezahlt am { $time }.
order-free = Kostenlos.

## The door staff's page

door = Tickets prüfen
door-how = Für das Personal am Einlass. Scannen Sie Tickets mit der Kamera dieses Handys. Starten Sie vor dem Einlass: Dann geht es auch ohne Verbindung.
door-scripts = Diese Seite braucht JavaScript.
door-token = Zugangscode für den Einlass
door-concert = Veranstaltung oder Zug
door-start = Scannen starten
door-wrong-token = Dieser Zugangscode ist falsch oder abgelaufen. Fragen Sie den Betreiber des Ticketshops.
door-no-connection = Keine Verbindung. Zum Start braucht dieses Handy eine.
door-no-camera = Die Kamera ist nicht verfügbar. Erlauben Sie den Zugriff in den Einstellungen des Browsers.
door-old-browser = Dieser Browser kann keine Tickets prüfen. Öffnen Sie die Seite mit HTTPS in einem aktuellen Browser.
door-scan = Ticket vor die Kamera halten
door-offline = Keine Verbindung. Tickets, die seit <time></time> an anderen Eingängen eingelöst wurden, sind hier nicht bekannt.
door-task = Wirkung eines Scans
door-task-admit = Gäste einlassen
door-task-exit = Gäste auschecken
door-task-mistake = Einen Check-in aufheben
door-personal = Personalisiertes Ticket. Diese Seite hat nicht geprüft, wer es vorzeigt.
door-exit = Ausgecheckt
door-undone = Check-in aufgehoben
door-admits-again = Das Ticket kann erneut eingelöst werden.
door-unchanged = Keine Änderung
door-not-used = Dieses Ticket ist nicht eingecheckt.
door-undo-offline = Dafür ist eine Verbindung nötig. Versuchen Sie es erneut.
door-count = Anwesend: <b></b> von <b></b>
door-incomplete = Ein Server antwortet nicht. Hier fehlen einige Gäste.
door-find = Gast suchen
door-find-by = Name oder Bestellnummer
door-search = Suchen
door-too-short = Geben Sie mindestens drei Buchstaben ein.
door-none-found = Kein Ticket gefunden. Tickets tragen den Namen der Person, die sie gekauft hat.
door-more-found = Es gibt weitere Treffer. Geben Sie mehr vom Namen ein.
door-admit = Einlassen
door-given-away = Weitergegeben
door-no-answer = Keine Antwort. Suchen Sie erneut, um zu sehen, ob das Ticket eingecheckt ist.
door-back = Zurück
door-end = Beenden
door-valid = Gültig
door-used = Schon eingelöst
door-used-at = Eingelöst um <time></time>
door-refused = Ungültig
door-void = Das Ticket wurde erstattet oder storniert, oder die Zahlung ist angefochten.
door-forged = Dieses Ticket ist nicht von uns.
door-unknown = Dieses Ticket wurde nie verkauft.
door-other-concert = Dieses Ticket gilt für eine andere Veranstaltung oder Fahrt.
door-other-day = Dieses Ticket gilt an einem anderen Tag oder zu einer anderen Zeit.

## Other endings

not-charged = Es wurde nichts abgebucht.
ended-sold-out = Leider gibt es keine Tickets mehr
ended-sold-out-why = Alle Tickets sind bezahlt. Gibt jemand eines zurück, wird es auf der <a href="{ $concert }">Seite des Konzerts</a> wieder angeboten.
ended-no-tickets = Leider haben Sie keine Tickets bekommen
reach = Wer sich wann angestellt hat
reach-tier = Letzter Kauf für { $tier }
reach-you = Sie
reach-order = Die Tickets gingen an die Anwesenden, in der Reihenfolge, in der sie sich angestellt haben.
reach-fewer = Spätere Käufer kamen nur vor Ihnen dran, solange Sie nicht auf dieser Seite waren, wenn es weniger Tickets gab, als Sie wollten, oder nachdem Ihr Warten beendet war.
ended-limit = Das ist mehr, als eine Person kaufen kann
ended-limit-why = Eine Person kann für dieses Konzert { $max ->
    [one] 1 Ticket
   *[other] { $max } Tickets
 } kaufen.
ended-elsewhere = Sie haben über Ihren anderen Platz Tickets erhalten
ended-elsewhere-why = Sie hatten sich zweimal angestellt. Die Tickets sind auf der Seite des anderen Platzes.
ended-region-lost = Ihr Platz ging verloren, und es gibt dafür keine Tickets
ended-region-lost-why = Eine schwere Störung hat unsere Daten dazu zerstört. Wenn Sie bezahlt haben, erstatten wir den vollen Betrag.
ended-closed = Der Verkauf endete, bevor Sie an der Reihe waren
ended-closed-why = Auch sonst erhält niemand mehr Tickets.
ended-expired = Ihre Frist zum Bezahlen ist abgelaufen
ended-expired-why = Die Tickets gingen an die nächste Person.
ended-left = Sie stehen nicht mehr an
ended-wait = Sie stehen nicht mehr an
ended-wait-why = Falls Sie nicht selbst gegangen sind, haben wir Ihr Warten beendet, um Ihnen Tickets über <a href="{ $list }">die Warteliste</a> anzubieten.
ended-given-back = Sie haben die Tickets freigegeben
ended-voided = Sie haben Ihren Platz verloren
ended-voided-why = Ein Programm hat Ihren Platz viel zu oft abgefragt.
ended-late = Ihre Zahlung kam zu spät. Sie erhalten { $price } zurück
ended-refunded = Ihre Tickets wurden zurückgegeben. Wir erstatten { $price }
ended-cancelled = Dieses Konzert ist abgesagt. Sie erhalten { $price } zurück
ended-cancelled-why = Falls noch eine Zahlung von Ihnen eingeht, erstatten wir sie.
refund-when = Meist ist das Geld in 5 bis 10 Tagen auf Ihrem Konto. Falls nicht, wenden Sie sich an den Veranstalter.
refund-failed = Wir konnten Ihr Geld nicht erstatten
refund-failed-why = Die Erstattung hat Ihre Karte oder Ihr Konto nicht erreicht. Das Geld steht Ihnen weiterhin zu. Bitte wenden Sie sich an den Veranstalter. Er kann es erneut senden oder anders auszahlen.
join-again = Erneut Tickets wählen
other-concerts = Andere Konzerte

## Everything that a person has

mine-none = Sie haben keine Tickets und stehen nirgends an
mine-why = Diese Seite zeigt, was mit diesem Browser gekauft wurde.
mine-queued = <b>In der Warteschlange</b> für { tickets }
mine-held = <b>Jetzt bezahlen:</b> reserviert bis { $time }
mine-pay-opens = Ihre Tickets sind reserviert. Sie können bald bezahlen
mine-sold = <b>{ tickets }</b>
mine-ended = Keine Tickets, nichts abgebucht
mine-cancelled = <b>Konzert abgesagt</b>, Sie erhalten Ihr Geld zurück
mine-refunded = Tickets nicht mehr gültig
mine-away = In { $region }, zurzeit nicht erreichbar
mine-away-why = Was Sie dort haben, bleibt erhalten und erscheint hier wieder.
mine-away-since = Keine Antwort seit { $time }. Was Sie dort haben, bleibt erhalten und erscheint hier wieder.

## Draws: the concert

row-draw-coming = <b>Verlosung: Teilnahme ab { $when }</b>, { $price }
row-draw-open = <b>Verlosung: Teilnahme bis { $when }</b>, { $price }
draw-opens = Die Teilnahme an der Verlosung beginnt am { $opens }
draw-until-open = bis zum Beginn der Teilnahme
draw-opens-step-1 = Kommen Sie irgendwann während der Teilnahmefrist wieder. Es eilt nicht.
draw-opens-step-2 = Wählen Sie Ihre Tickets und nehmen Sie teil. Danach können Sie die Seite schließen.
draw-notice = Das Los entscheidet, wer diese Tickets kaufen kann
draw-any-time = <b>Es ist egal, wann Sie teilnehmen.</b> Bis zum Ende der Frist haben alle die gleiche Chance.
draw-needs-card = Ihre Teilnahme zählt nur mit einer hinterlegten Karte. Wir belasten sie nur, wenn Sie gezogen werden.
draw-notice-closed = Die Frist für die Verlosung ist abgelaufen
draw-notice-done = Die Ziehung ist erfolgt
draw-queue-behind = Wenn Sie nicht teilgenommen haben, stehen Sie hinter den Gezogenen und den Nachrückern an.
draw-time-opens = Teilnahme ab
draw-time-closes = Teilnahme bis
draw-time-draw = Ziehung
draw-link = So funktioniert die Verlosung, und so prüfen Sie sie
draw-group = Nehmen Sie als Gruppe nur einmal teil und lassen Sie dieses Kästchen leer: Sie erhalten dann alle Tickets oder keines.
draw-enter = An der Verlosung teilnehmen
draw-enter-free = Die Teilnahme ist kostenlos: Sie zahlen nur, wenn Sie gezogen werden.

## Draws: an entry

draw-entered = Sie nehmen an der Verlosung teil
draw-entered-why = Sie können diese Seite schließen. Ihre Chance bleibt gleich.
draw-closed-why = Die Teilnahmefrist ist abgelaufen. Sie können diese Seite schließen: Ihre Chance bleibt gleich.
draw-until = bis zur Ziehung
draw-card = Sie nehmen noch nicht teil
draw-card-why = Ihre Teilnahme zählt nur, wenn Sie vor Ende der Frist eine Karte hinterlegen.
draw-drawing = Die Ziehung läuft
draw-drawing-why = Ihr Ergebnis erscheint hier, sobald die Gezogenen ihre Tickets haben. Sie müssen nichts tun.
draw-awaits-region = Die Ziehung wartet, bis alle unsere Server teilnehmen, damit alle die gleiche Chance haben. Sie behalten Ihren Platz.
draw-awaits-beacon = Die Ziehung wartet auf ihren öffentlichen Zufallswert. Sie behalten Ihren Platz.
draw-paused = <b>Der Verkauf pausiert.</b> Bis er weitergeht, erhält niemand Tickets.
draw-all-or-none = Sie erhalten alle diese Tickets oder keines.
draw-any-quantity = Sie nehmen auch weniger Tickets.
draw-step-number = Die Ziehung bringt alle in eine zufällige Reihenfolge.
draw-step-hold = Wenn Sie gezogen werden, reservieren wir Ihre Tickets für { $time }, und Sie bezahlen auf dieser Seite.
draw-step-charge = Wenn Sie gezogen werden, belasten wir Ihre Karte. Schlägt das fehl, haben Sie { $time } Zeit, auf dieser Seite zu bezahlen.
draw-step-reserves = Tickets, die nicht bezahlt werden, gehen an die Nächsten in dieser Reihenfolge.
draw-minutes = { $minutes ->
    [one] 1 Minute
   *[other] { $minutes } Minuten
 }
draw-hours = { $hours } Stunden
draw-fair = Sie können die Verlosung prüfen
draw-fair-how = Zwischen Fristende und Ziehung speichert diese Seite die Siegel der Listen, wenn sie geöffnet ist und JavaScript ausführen darf. Die Siegel zeigen später, dass niemand die Listen geändert hat.
draw-seals-saved = Dieser Browser hat vor der Ziehung Siegel gespeichert.
draw-seals-download = Siegel herunterladen
draw-withdraw = Teilnahme zurückziehen
draw-withdraw-warning = Mit dieser Teilnahme erhalten Sie dann keine Tickets. Bis zum Ende der Frist können Sie erneut teilnehmen.
draw-withdrawn = Sie nehmen nicht mehr teil
draw-too-late = Sie stehen hinter der Verlosung an
draw-too-late-why = Die Teilnahmefrist war schon abgelaufen. Sie sind nach den Gezogenen und den Nachrückern an der Reihe, falls Tickets übrig sind.
draw-no-card = Sie nehmen nicht an der Verlosung teil
draw-won = Diese Tickets wurden Ihnen zugelost.
draw-reserve = Sie können nachrücken
draw-reserve-why = Tickets, die nicht bezahlt werden, gehen der Reihe nach an die Nachrücker. Sie zahlen nur, wenn Sie sie dann möchten.
draw-reserve-unlikely = Die Tickets reichen wahrscheinlich nicht für Sie.
draw-reserve-over = Sie standen auf der Nachrückliste, aber es wurden zu wenige Tickets frei. Es wurde nichts abgebucht.
draw-won-unserved = Wegen einer Störung haben Sie diese Tickets jedoch nicht erhalten. Es wurde nichts abgebucht.
draw-lost = Sie wurden leider nicht gezogen
draw-other-won = Eine andere Ihrer Teilnahmen wurde gezogen
draw-other-reserve = Mit einer anderen Teilnahme können Sie nachrücken
draw-other-where = Sie finden sie unter „Meine Tickets“. Diese Teilnahme ist beendet und kostet nichts.
draw-check-link = Losnummer ansehen und Verlosung prüfen
mine-entered = <b>In der Verlosung</b> für { tickets }
draw-wishes = Wünsche ordnen
draw-wishes-how = Höchstens ein Wunsch wird erfüllt: der erste, für den es noch Tickets gibt, wenn Sie an der Reihe sind. Die Rangfolge ändert nicht, wann das ist.
draw-wish = Wunsch
draw-wishes-save = Rangfolge speichern
draw-wishes-saved = Ihre Rangfolge ist gespeichert.
draw-wishes-until = Sie können die Rangfolge bis zum Ende der Frist ändern.

## Draws: the result and its proof

draw-place = Mit Ihrer Losnummer kamen Sie auf Rang { $place } von { $count ->
    [one] 1 Person
   *[other] { $people } Personen
 }.
draw-place-about = Mit Ihrer Losnummer kamen Sie etwa auf Rang { $place } von { $people } Personen.
draw-turn-ran-out = Die Tickets waren nach { $count ->
    [one] 1 Person
   *[other] { $people } Personen
 } vergeben, bevor Sie an der Reihe waren.
draw-turn-too-few = Als Sie an der Reihe waren, gab es zu wenige der gewünschten Tickets.
draw-turn-won = Als Sie an der Reihe waren, gab es noch gewünschte Tickets.
draw-turn-other = Als Sie an der Reihe waren, wurde ein anderer Ihrer Wünsche erfüllt. Jede Person kommt nur einmal zum Zug.
draw-why-entered = Ihre Losnummer erhalten Sie bei der Ziehung. Sie hängt nur von Ihnen und einem öffentlichen Zufallswert ab, nicht von Zeit oder Ort Ihrer Teilnahme.
draw-why-too-late = Sie kamen nach Ende der Frist und haben daher keine Losnummer.
draw-why-fault = Wegen einer Störung fehlt Ihre Teilnahme in der versiegelten Liste. Sie haben daher keine Losnummer.
draw-why-skipped = Der Server mit Ihrer Teilnahme war wegen einer Störung nicht erreichbar. Die Ziehung ging ohne ihn weiter, daher konnten Sie nicht gewinnen.
draw-why-withdrawn = Ihre Teilnahme endete vor Ablauf der Frist. Sie haben daher keine Losnummer.
draw-why-no-card = Bis zum Ende der Frist war keine Karte hinterlegt. Ihre Teilnahme zählt daher nicht.
proof = Verlosung prüfen
proof-entry = Ihre Teilnahme an der Verlosung
proof-back = Zurück zu Ihrer Teilnahme
proof-own = Wenn Sie teilgenommen haben, steht Ihre Losnummer auf der Seite Ihrer Teilnahme:
proof-announced = Die Teilnahmefrist hat noch nicht begonnen.
proof-open = Die Teilnahmefrist läuft.
proof-closed = Die Frist ist abgelaufen, und die Listen werden versiegelt.
proof-sealed = Die Liste ist versiegelt. Die Ziehung wartet auf den Zufallswert und die Listen aller Regionen.
proof-drawn = Die Gezogenen stehen fest und erhalten ihre Tickets.
proof-done = Die Ziehung ist erfolgt.
proof-how = So funktioniert die Verlosung
proof-how-seal = Nach Ende der Frist veröffentlicht jede Region ein Siegel ihrer Teilnahmeliste. Jede Änderung der Liste würde das Siegel ändern.
proof-how-number = Dann wird ein Zufallswert veröffentlicht, aus dem sich alle Losnummern ergeben.
proof-per-user = Jedes Konto und jeder Gast hat eine Losnummer.
proof-per-identity = Jeder Ausweis hat eine Losnummer.
proof-per-card = Jede Karte hat eine Losnummer.
proof-how-order = Die niedrigste Losnummer kommt zuerst. Jede Person erhält ihren ersten Wunsch, für den es noch genug Tickets gibt.
proof-winners = Gezogen: { $won } von { $people }.
proof-seals = Siegel
proof-seals-none = Sie erscheinen hier nach Ende der Frist.
proof-seals-now = Siegel jetzt herunterladen, vor der Ziehung
proof-seal-entries = { $count ->
    [one] 1 Teilnahme
   *[other] { $entries } Teilnahmen
 }
proof-seal-late = Zu spät versiegelt: Der Zufallswert war schon öffentlich, daher beweist diese Liste nichts.
proof-seal-missing = Fehlt
proof-seal-missing-why = Diese Liste kam nicht rechtzeitig an. Ihre Einträge sind in diesem Ergebnis nicht berücksichtigt.
proof-seal-skipped = Der Veranstalter hat entschieden, nicht länger auf diese Region zu warten: { $time }. Der Zufallswert war da womöglich schon öffentlich.
proof-beacon = Zufallswert
proof-drand = Er stammt von drand, einem öffentlichen Dienst, auf den dieser Shop keinen Einfluss hat. Vergleichen Sie ihn mit der Signatur dort:
proof-own-beacon = <b>Dieser Shop nutzt nicht den öffentlichen Dienst drand.</b> Wer seine Quelle betreibt, kann den Wert vorab kennen.
proof-round = Runde { $round }
proof-unchecked = Was diese Seite nicht prüft
proof-unchecked-why = Sie prüft weder die Signatur des Zufallswerts noch die anderen Teilnahmen, Ihren Rang oder die Gezogenen. Außerdem stammt sie vom Shop. Dieser Befehl prüft die ganze Verlosung auf Ihrem eigenen Computer:
proof-file = Öffentliche Datei der Verlosung herunterladen
proof-file-later = Die dafür nötige öffentliche Datei erscheint hier nach der Ziehung.
proof-without-seals = Wenn Sie vor der Ziehung keine Siegel gespeichert haben, lassen Sie <code>--seals seals.txt</code> weg.
proof-limits = Was eine Verlosung nicht beweisen kann
proof-limit-people = Dass hinter jeder Teilnahme eine andere, echte Person steht. Erfundene Teilnahmen sehen aus wie alle anderen.
proof-limit-entries = Dass vor dem Versiegeln keine Teilnahme weggelassen wurde. Sie würden sehen, dass Ihre fehlt, könnten es aber nicht beweisen.
proof-limit-tickets = Dass die Gezogenen ihre Tickets erhalten haben oder dass alle Tickets in der Verlosung waren.
proof-values = Alle Werte
proof-terms = Bedingungen: Runde und Tickets
proof-winners-root = Hash der Gezogenen
proof-wish = Wunsch { $rank }: { $tier }
proof-line = Ihre Zeile in der Liste
proof-path = Pfad von Ihrer Zeile zum Siegel
proof-number = Ihre Losnummer
checks = Von Ihrem Browser geprüft
checks-no-script = Nichts: Dafür ist JavaScript nötig. Sie können die Verlosung mit dem Befehl unten prüfen.
check-failed = Eine Prüfung schlug fehl: Vertrauen Sie dieser Verlosung nicht
check-failed-why = Die Werte auf dieser Seite widersprechen einander oder dem, was dieser Browser gespeichert hat. Bewahren Sie diese Seite und die Siegel auf und informieren Sie den Veranstalter.
check-entry-passed = Ihre Teilnahme entspricht Ihrer Auswahl.
check-entry-failed = Ihre Teilnahme fehlt oder entspricht nicht Ihrer Auswahl.
check-path-passed = Sie steht in der versiegelten Liste.
check-path-failed = Sie steht nicht in der versiegelten Liste.
check-number-passed = Ihre Losnummer ergibt sich aus dem Zufallswert.
check-number-failed = Ihre Losnummer ergibt sich nicht aus dem Zufallswert.
check-seals-passed = Die Siegel sind dieselben, die dieser Browser vor der Ziehung gespeichert hat.
check-seals-failed = Die Siegel oder Bedingungen sind nicht dieselben, die dieser Browser vor der Ziehung gespeichert hat.
check-seals-partly = Dieser Browser hat vor der Ziehung nur einige Siegel gespeichert. Diese sind unverändert.
check-seals-unsaved = Nicht geprüft: ob die Listen vor der Ziehung versiegelt wurden. Dieser Browser hat damals keine Siegel gespeichert.
check-seals-early = Noch ist nichts versiegelt. Öffnen Sie diese Seite zwischen Fristende und Ziehung, dann speichert sie die Siegel.

## Error pages

not-found = Diese Seite gibt es nicht
not-found-why = Suchen Sie das Konzert in der Liste.
not-owner = Diese Seite gehört zu einem anderen Handy oder Browser
not-owner-why = Öffnen Sie sie dort, wo Sie sich angestellt haben, oder mit dem vollständigen Link aus Ihrer letzten E-Mail. Ihr Platz und Ihre Tickets bleiben erhalten.
overloaded = Der Andrang ist zu groß
overloaded-why = Bitte versuchen Sie es in einigen Sekunden erneut.
overloaded-join = Der Andrang ist zu groß. Sie stehen noch nicht an
overloaded-place = Der Andrang ist zu groß. Ihr Platz bleibt erhalten
away = Wir können Ihren Platz gerade nicht abrufen. Er bleibt erhalten
away-why = Die Seite versucht es weiter.
away-since = Seit { $time } ist er nicht abrufbar. Die Seite versucht es weiter.
join-here = Stattdessen hier anstellen
join-here-why = Wenn Sie noch keine Tickets haben, können Sie sich auch hier anstellen. Sie behalten beide Plätze, bis Sie über einen davon Tickets erhalten.
unavailable = Diese Seite ist gerade nicht verfügbar
unavailable-why = Bitte versuchen Sie es in einer Minute erneut. Es wurde nichts abgebucht.
too-soon = In { $minutes ->
    [one] 1 Minute
   *[other] { $minutes } Minuten
 } können Sie sich wieder anstellen
too-soon-why = Sie hatten zweimal Tickets reserviert und nicht bezahlt.
other-site = Bitte beginnen Sie auf der Seite des Konzerts neu
other-site-why = Diese Anfrage kam nicht von unserer Seite. Es wurde nichts geändert.
cookies = Ihr Browser lehnt unser Cookie ab
cookies-why = Ohne das Cookie können wir Ihren Platz in der Warteschlange nicht halten. Erlauben Sie Cookies für diese Website und versuchen Sie es erneut.
failed = Bei uns ist ein Fehler aufgetreten
failed-why = Versuchen Sie es erneut. Wenn Sie gerade bezahlt haben, sehen Sie zuerst in Ihrer Reservierung nach.
too-late = Das ist nicht mehr möglich
try-again = Erneut versuchen
join-unconfirmed = Ihr Platz ist noch nicht bestätigt.
resending = Die Seite versucht es von selbst erneut.
to-concerts = Alle Konzerte

## Saved cards, and mails about a draw

card = Karte für die Teilnahme hinterlegen
card-why = Sie geben die Karte bei unserem Zahlungsanbieter ein und kommen dann hierher zurück. Jetzt wird nichts abgebucht.
card-needs-number = In dieser Verlosung zählt jede Kartennummer einmal. Geben Sie die Nummer einer Karte ein: Ein Bankkonto oder eine Zahlungsart von Link zählt möglicherweise nicht.
card-rejected = Es gibt ein Problem: Wir haben keine Kartennummer erhalten. Hinterlegen Sie eine andere Karte
card-consent = Wenn Sie fortfahren, stimmen Sie zu, dass wir diese Karte einmalig mit höchstens <b>{ $price }</b> belasten, falls Sie gezogen werden. Andernfalls zahlen Sie nichts. Nach Ende des Verkaufs löschen wir die Karte.
card-button = Karte hinterlegen und bei Zuteilung kaufen
card-saved = Ihre Karte ist hinterlegt
card-saved-why = Wenn Sie gezogen werden, belasten wir sie einmalig mit höchstens <b>{ $price }</b>. Andernfalls zahlen Sie nichts.
card-renew = Ihre Karte ist hinterlegt, aber die Tickets können jetzt mehr kosten
card-renew-why = Sie haben einem Betrag von höchstens { $price } zugestimmt. Sie nehmen in jedem Fall teil: Kosten die Tickets mehr, bitten wir Sie, rechtzeitig selbst zu bezahlen.
card-renew-button = Bei Zuteilung für bis zu { $price } kaufen
card-charging = Wir belasten Ihre Karte. Ihre Tickets bleiben reserviert
card-charging-why = Sie müssen nichts tun. Ihre Tickets erscheinen hier, sobald Ihre Bank zugestimmt hat.
card-refused = Es gibt ein Problem: Ihre hinterlegte Karte wurde abgelehnt
card-refused-why = Die Zahlung schlug fehl, oder Ihre Bank verlangt eine Bestätigung. Es wurde nichts abgebucht. Bezahlen Sie bis { $time } mit dieser oder einer anderen Karte, um Ihre Tickets zu behalten.
card-above-consent = Wir belasten Ihre hinterlegte Karte nicht, weil diese Tickets mehr kosten als vereinbart.
mail-won = Ihnen { $quantity ->
    [one] wurde 1 Ticket
   *[other] wurden { $quantity } Tickets
 } zugelost
mail-won-pay = Bezahlen Sie bis { $time }.
    Danach gehen die Tickets an die nächste Person, und es wird nichts abgebucht.
mail-won-take = Bestätigen Sie bis { $time }.
    Danach gehen die Tickets an die nächste Person.
mail-won-soon = Die Tickets sind für Sie reserviert. Der Link zeigt, ab wann und wie lange Sie bezahlen können.
mail-won-card = Wir belasten Ihre hinterlegte Karte und senden Ihnen dann die Tickets. Lehnt Ihre Bank ab, erhalten Sie eine weitere E-Mail und können noch bezahlen.
mail-card-refused = Jetzt bezahlen: Ihre hinterlegte Karte wurde abgelehnt
mail-card-refused-why = Sie wurden gezogen, aber die Zahlung schlug fehl oder muss von Ihnen bestätigt werden.
    Sie können dieselbe oder eine andere Karte verwenden.
mail-reserve = Sie stehen auf der Nachrückliste der Verlosung
mail-reserve-why = Sie wurden nicht gezogen, haben aber noch eine Chance: Tickets, die nicht bezahlt werden, gehen in der gelosten Reihenfolge an die Nachrücker. Wir senden Ihnen eine E-Mail, falls Sie an der Reihe sind.
mail-reserve-skipped = Der Server mit Ihrer Teilnahme war wegen einer Störung nicht erreichbar. Die Ziehung ging ohne ihn weiter, daher konnten Sie nicht gewinnen. Als Nachrücker haben Sie noch eine Chance. Wir senden Ihnen eine E-Mail, wenn Sie an der Reihe sind.
mail-reserve-card = Wir belasten Ihre hinterlegte Karte nicht. Falls Sie an der Reihe sind, entscheiden Sie, ob Sie kaufen.
mail-lost = Sie wurden bei der Verlosung leider nicht gezogen
mail-lost-why = Alle erhielten eine zufällige Losnummer, und die niedrigsten kamen zuerst zum Zug.
    Für Sie waren keine Tickets mehr übrig.
mail-lost-card = Es wurde nichts abgebucht. Nach Ende des Verkaufs löschen wir Ihre hinterlegte Karte.
mail-no-card = Ihre Teilnahme an der Verlosung zählte nicht
mail-no-card-why = Dafür war eine hinterlegte Karte nötig. Bis zum Ende der Frist lag keine vor.
mail-check-draw = Sehen Sie Ihre Teilnahme an und prüfen Sie, ob die Verlosung fair war:
