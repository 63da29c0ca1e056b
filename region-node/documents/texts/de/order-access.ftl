### Translated from English by a language model. No native speaker has read these texts.

access = Bestätigen Sie, dass dies Ihre Bestellung ist
access-how = Wir senden einen Code an <b>{ $address }</b>, die Adresse dieser Bestellung.
access-effect = Mit dem Code können Sie die Bestellung { $hours } Stunden lang in diesem Browser verwalten. Danach öffnen Sie sie wieder über den Link in Ihrer E-Mail.
access-send = Code anfordern
access-enter = Geben Sie den Code aus der E-Mail ein
access-sent = Ein Code mit { $digits } Ziffern ist unterwegs an <b>{ $address }</b>.
access-code = Code
access-button = Weiter
access-no-mail = Keine E-Mail? Sehen Sie auch im Spam-Ordner nach.
access-send-again = Code erneut senden
access-sent-again = Wir senden die E-Mail erneut.
access-wrong = Dieser Code stimmt nicht. Geben Sie die { $digits } Ziffern aus unserer letzten E-Mail ein.
access-ended = Der Code ist abgelaufen, wurde schon verwendet oder zu oft falsch eingegeben. Fordern Sie einen neuen an.
access-too-often = Wir haben für diese Bestellung schon mehrere Codes gesendet. Spätestens in { $minutes } Minuten können Sie einen neuen anfordern.
access-mailbox-full = Wir haben schon viele E-Mails an diese Adresse gesendet. In { $minutes } Minuten können Sie einen Code anfordern.
access-back = Zurück zur Bestellung
access-to-pay = Weiter zur Zahlung
access-to-confirm = Weiter zur Bestätigung
access-box-office = Diese Tickets wurden an der Kasse ausgestellt. Für eine Rückgabe wenden Sie sich bitte an den Veranstalter.

## The mail
access-mail = Ihr Code für diese Bestellung
access-mail-how = Geben Sie diesen Code innerhalb von { $minutes ->
    [one] 1 Minute
   *[other] { $minutes } Minuten
 } ein. Er gilt nur einmal.
access-mail-button = Code eingeben
access-mail-warning = Geben Sie diesen Code niemandem: Damit lassen sich Ihre Tickets zurückgeben oder weitergeben. Wenn Sie ihn nicht angefordert haben, hat jemand anderes den Link zu Ihrer Bestellung.
