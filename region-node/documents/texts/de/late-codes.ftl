### Tickets that get their codes only shortly before the concert.

late-codes-when = Die QR-Codes der Tickets kommen später, am { $time }.
late-codes-own = Ein Ticket erhält seinen QR-Code erst kurz vor Beginn seiner Gültigkeit. Den Zeitpunkt finden Sie in Ihrer Bestellung.
late-codes-ticket = Der Code erscheint hier am { $time }
late-codes-missing = Dieses Ticket hat noch keinen Code
late-codes-address = Bitte geben Sie Ihre E-Mail-Adresse an. Die QR-Codes kommen später, und wir senden Ihnen den Link dazu.

## Mails
late-codes-keep = Bewahren Sie diese E-Mail auf: Ab dann zeigt ihr Link Ihre Codes.
late-codes-valid = Ihre Tickets bleiben gültig.
late-codes-ready = Ihre Codes sind da
late-codes-ready-how = Öffnen Sie den Link und speichern oder drucken Sie Ihre Tickets, bevor Sie sich auf den Weg machen.

## The link of a person who was given a ticket
mail-open-ticket = Mein Ticket öffnen
mail-ticket-link = Dieser Link zeigt Ihr Ticket auf jedem Gerät. Geben Sie ihn daher nicht weiter.
