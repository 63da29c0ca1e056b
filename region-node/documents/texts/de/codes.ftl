### Translated from English by a language model. No native speaker has read these texts.

code-label = Code
code-have = Ich habe einen Code
code-use = Code einlösen
code-accepted = Ihr Code ist gültig.
code-enter = Geben Sie Ihren Code ein
code-wrong = Dieser Code gilt nicht für dieses Konzert. Prüfen Sie ihn und versuchen Sie es erneut
code-too-many = Aus Ihrem Netzwerk kamen zu viele falsche Codes. Versuchen Sie es in einer Minute erneut
code-for-presale = Geben Sie einen Code für den Presale ein
code-for-tier = Geben Sie den Code für diese Tickets ein
code-no-tickets = Dieser Code gilt für einen Rabatt und schaltet keine weiteren Tickets frei
code-presale = Presale: Sie brauchen einen Code
code-public-opens = Der Verkauf für alle beginnt am { $opens }.
code-until-public = bis kein Code mehr nötig ist
code-public-now = Sie können sich jetzt ohne Code anstellen.
code-only = Für diese Tickets brauchen Sie einen Code
code-only-why = Der Veranstalter bietet sie nur Personen mit einem Code an.
row-presale = <b>Presale mit Code</b>, für alle am { $opens }, { $price }
row-presale-announced = <b>Presale mit Code am { $opens }</b>, { $price }
not-online = Diese Tickets gibt es nicht online
not-online-why = Fragen Sie beim Veranstalter oder an der Kasse.
row-not-online = Nicht online erhältlich
row-code-only = <b>Nur mit Code</b>
refund-at-box-office = Sie haben an der Kasse bezahlt, daher wird nicht automatisch erstattet. Wenden Sie sich dafür an den Veranstalter.
code-not-personal = Das ist keiner der persönlichen Codes. Prüfen Sie ihn auf Tippfehler. Wenn Sie eine andere Art von Code haben, versuchen Sie es in einer Minute erneut
code-revoked = Der Veranstalter hat diesen Code gesperrt
code-for-draw = Geben Sie Ihren persönlichen Code ein, um an der Verlosung teilzunehmen
code-only-with-join = Dieser Code gilt für eine begrenzte Zahl von Tickets und muss deshalb bei ihrer Wahl eingegeben werden. Sie können diese Reservierung aufgeben und neu wählen, aber andere können diese Tickets vor Ihnen bekommen
code-too-late = Dieser Code gilt für eine begrenzte Zahl von Tickets und lässt sich deshalb nicht zu einer Reservierung hinzufügen. Wenn Sie diese aufgeben, verlieren Sie die Tickets wahrscheinlich
code-two-limits = Ihre beiden Codes gelten für eine begrenzte Zahl von Tickets. Sie können nur einen davon nutzen
code-price-label = Rabattcode (optional)
code-used-up = Für diesen Code sind zu wenige Tickets übrig
code-used-up-why = Andere haben ihn vor Ihnen eingelöst. <a href="{ $concert }">Sehen Sie, welche Tickets es ohne ihn gibt</a>.
code-limit = Pro persönlichem Code gibt es { $max ->
    [one] 1 Ticket
   *[other] { $max } Tickets
 }. Alle Tickets zählen, die jemand damit gekauft oder reserviert hat.
proof-per-code = Jeder persönliche Code hat eine Losnummer.
