### Translated from English by a language model. No native speaker has read these texts.

## Every page

my-tickets = Meine Besuche
price-promise = Dies ist der Warteraum des Shops.
to-concerts = Startseite
notice = Nachricht des Shops

## The gate

row-open = <b>Warteraum</b>, jetzt geöffnet
row-announced = <b>Warteraum</b>, öffnet am { $opens }
row-paused = <b>Warteraum</b>, pausiert
row-sold-out = <b>Warteraum</b>, geschlossen
row-closed = <b>Warteraum</b>, geschlossen
row-cancelled = <b>Warteraum</b>, geschlossen
visit-why = Der Shop lässt nur eine begrenzte Zahl von Personen gleichzeitig ein. Wenn Sie an der Reihe sind, leiten wir Sie weiter.
wait-now = Die Wartezeit beträgt <b>{ $wait }</b>. Wenn Sie schon anstehen, behalten Sie Ihren Platz.
wait-unknown = Wenn Sie schon anstehen, behalten Sie Ihren Platz.
wait-paused = <b>Der Einlass pausiert.</b> Sie können sich trotzdem anstellen und behalten Ihren Platz.
concert-opens = Der Warteraum öffnet am { $opens }
concert-opens-today = Der Warteraum öffnet heute um { $time }
until-open = bis der Warteraum öffnet
opens-prepare = Drücken Sie den Button, wenn der Warteraum öffnet. Er öffnet für alle gleichzeitig. Sie müssen die Seite nicht neu laden.
opens-now = Der Warteraum ist geöffnet.
opens-early = Der Warteraum war noch geschlossen. Drücken Sie den Button erneut, wenn er öffnet
opens-step-1 = Kommen Sie auf diese Seite zurück, wenn der Warteraum öffnet. Sie aktualisiert sich von selbst.
opens-step-2 = Stellen Sie sich an.
opens-limit = Wenn Sie an der Reihe sind, leiten wir Sie zum Shop weiter.
concert-sold-out = Der Warteraum ist geschlossen
concert-sold-out-why = Er lässt niemanden mehr in den Shop.
concert-closed = Der Warteraum ist geschlossen
concert-closed-why = Er lässt niemanden mehr in den Shop.
concert-cancelled = Der Warteraum ist geschlossen
concert-cancelled-why = Der Shop hat diesen Termin abgesagt.
concert-no-guests = Hier können Sie sich nicht anstellen
concert-no-guests-why = Der Shop lässt nur angemeldete Personen ein.
tickets-gone = Zurzeit kann sich niemand anstellen
not-in-queue = Sie sind noch nicht in der Warteschlange.

## Sign-in, challenge and identity document

sign-in-needed = Zum Anstellen brauchen Sie ein Konto.
sign-in-first = Melden Sie sich zuerst an
sign-in-first-why = Der Shop lässt nur Personen mit einem Konto ein. Sie sind noch nicht in der Warteschlange. Nach der Anmeldung kommen Sie hierher zurück.
sign-in-declined = Die Anmeldung wurde abgebrochen oder abgelehnt.
sign-in-unavailable = Der Anmeldedienst ist zurzeit gestört. Bitte versuchen Sie es in einer Minute erneut.
challenge-ahead = Sie brauchen JavaScript: Ihr Browser muss vorab eine kleine Rechenaufgabe lösen. Aktivieren Sie es für diese Website oder nutzen Sie einen anderen Browser.
identity-why = Der Shop fragt nach Pass oder Personalausweis, damit sich jede Person nur einmal anstellt. Wir speichern nur einen Code, der aus Name und Nummer berechnet wird.

## In the queue

chance-likely = Diese Seite leitet Sie dann zum Shop weiter.
paused = Der Einlass pausiert. Sie behalten Ihren Platz
paused-why = Zurzeit wird niemand eingelassen. Danach gilt dieselbe Reihenfolge.
asked-for = Sie möchten den Shop besuchen
keep-open = <b>Lassen Sie diese Seite geöffnet.</b> Der Shop lässt ein, wer da ist.
next-step-2 = Ein Besuch dauert bis zu { $minutes } Minuten.
next-step-3 = Wenn Sie mehr Zeit brauchen, können Sie sich danach erneut anstellen.

## A visit

visit-begins = Sie sind an der Reihe
visit-begins-why = Wir leiten Sie zum Shop weiter. Ihr Besuch dauert längstens bis { $time }.
visit-runs = Ihr Besuch dauert längstens bis { $time }
visit-runs-why = Bis dahin kommen Sie ohne erneutes Anstellen in den Shop.
visit-refused = Der Shop hat Sie nicht eingelassen
visit-refused-why = Ihr Besuch dauert längstens bis { $time }. Erlauben Sie Cookies für den Shop und versuchen Sie es erneut. Hilft das nicht, informieren Sie bitte den Shop.
visit-unavailable = Wir können Sie gerade nicht zum Shop weiterleiten
visit-unavailable-why = Die Seite versucht es weiter. Ihr Besuch dauert längstens bis { $time }.
visit-ending = Ihr Besuch ist fast vorbei
visit-ending-why = Es ist zu spät, den Shop erneut zu betreten. Wenn Sie noch dort sind, können Sie kurz weitermachen. Ab { $time } können Sie sich hier wieder anstellen.
visit-over-why = Gleich können Sie sich hier wieder anstellen.
visit-enter = Zum Shop
visit-return = Zurück zum Shop

## Endings

not-charged = Dieser Platz in der Warteschlange gilt nicht mehr.
ended-expired = Ihr Besuch ist beendet
ended-expired-why = Stellen Sie sich erneut an, um zum Shop zurückzukehren.
ended-given-back = Ihr Besuch ist beendet
ended-sold-out = Sie kamen leider nicht an die Reihe
ended-sold-out-why = Die <a href="{ $concert }">Seite des Warteraums</a> zeigt, ob Sie sich erneut anstellen können.
ended-limit = Ihr Besuch läuft bereits
ended-limit-why = Nach seinem Ende können Sie sich erneut anstellen.
ended-limit-identity = Dieser Ausweis wird für einen anderen Besuch verwendet.
ended-elsewhere = Sie kamen mit Ihrem anderen Platz an die Reihe
ended-elsewhere-why = Sie hatten sich zweimal angestellt. Den anderen Platz finden Sie unter „Meine Besuche“.
ended-region-lost = Ihr Platz ging verloren
ended-region-lost-why = Eine schwere Störung hat unsere Daten dazu zerstört.
ended-closed = Der Warteraum schloss, bevor Sie an der Reihe waren
ended-closed-why = Er lässt niemanden mehr in den Shop.
ended-cancelled-why = Der Shop hat diesen Termin abgesagt.
join-again = Erneut anstellen
mine-why = Diese Seite zeigt die Plätze und Besuche dieses Browsers.
mine-queued = <b>In der Warteschlange</b> für einen Besuch
mine-entered = <b>In der Verlosung</b> für einen Besuch
mine-held = <b>Sie sind an der Reihe:</b> Besuch bis { $time }
mine-ended = Beendet

## Draws

row-draw-coming = <b>Warteraum mit Verlosung</b>: Teilnahme ab { $when }
row-draw-open = <b>Warteraum mit Verlosung</b>: Teilnahme bis { $when }
draw-opens-step-2 = Nehmen Sie teil und halten Sie die Seite während der Ziehung geöffnet.
draw-notice = Das Los entscheidet, wer den Shop zuerst besucht
draw-enter-free = Wenn Sie schon teilnehmen, bleibt Ihre Teilnahme bestehen.
draw-entered-why = Halten Sie diese Seite während der Ziehung geöffnet. Ihr Besuch beginnt, sobald Sie an der Reihe sind, auch in Ihrer Abwesenheit.
draw-closed-why = Die Teilnahmefrist ist abgelaufen. Lassen Sie diese Seite geöffnet: Ihr Besuch beginnt, sobald Sie an der Reihe sind, auch in Ihrer Abwesenheit.
draw-drawing-why = Lassen Sie diese Seite geöffnet. Sie leitet Sie zum Shop weiter oder zeigt Ihr Ergebnis.
draw-paused = <b>Der Einlass pausiert.</b> Bis er weitergeht, kommt niemand in den Shop.
draw-step-hold = Wenn Sie gezogen werden, leitet diese Seite Sie zum Shop weiter. Ein Besuch dauert bis zu { $time }.
draw-step-reserves = Wenn Besuche enden, werden die Nächsten in dieser Reihenfolge eingelassen.
draw-withdraw-warning = Diese Teilnahme führt dann zu keinem Besuch. Bis zum Ende der Frist können Sie erneut teilnehmen.
draw-too-late-why = Die Teilnahmefrist war schon abgelaufen. Sie sind nach den Gezogenen und den Nachrückern an der Reihe.
draw-reserve-why = Wenn Besuche enden, werden die Nachrücker der Reihe nach eingelassen. Lassen Sie diese Seite geöffnet: Sie leitet Sie zum Shop weiter.
draw-reserve-over = Sie standen auf der Nachrückliste, aber es wurden zu wenige Plätze frei.
draw-won-unserved = Wegen einer Störung wurden Sie jedoch nicht eingelassen.
draw-other-where = Sie finden sie unter „Meine Besuche“. Diese Teilnahme ist beendet.
draw-wishes-how = Höchstens ein Wunsch wird erfüllt: der erste, für den noch ein Platz frei ist, wenn Sie an der Reihe sind. Die Rangfolge ändert nicht, wann das ist.
draw-turn-ran-out = Die ersten Plätze gingen an { $count ->
    [one] 1 Person
   *[other] { $people } Personen
 } vor Ihnen.
draw-turn-too-few = Als Sie an der Reihe waren, war kein Platz mehr frei.
draw-turn-won = Als Sie an der Reihe waren, war noch ein Platz frei.
draw-turn-other = Als Sie an der Reihe waren, wurde ein anderer Ihrer Wünsche erfüllt. Jede Person kommt nur einmal zum Zug.
proof-drawn = Die Gezogenen stehen fest und werden eingelassen.
proof-how-order = Die niedrigste Losnummer kommt zuerst. Gezogen wird, solange Plätze frei sind.
proof-limit-tickets = Dass die Gezogenen eingelassen wurden oder dass alle Plätze in der Verlosung waren.
proof-terms = Bedingungen: Runde und Plätze

## Error pages

not-found-why = Bitte beginnen Sie im Shop neu.
not-owner-why = Öffnen Sie sie dort, wo Sie sich angestellt haben. Ihr Platz bleibt erhalten.
join-here-why = Sie können sich auch hier anstellen. Sie behalten beide Plätze, bis Sie mit einem davon an der Reihe sind.
unavailable-why = Bitte versuchen Sie es in einer Minute erneut.
too-soon-why = Von Ihnen kamen zu viele Anfragen.
other-site = Bitte beginnen Sie im Shop neu
failed-why = Bitte versuchen Sie es erneut.
