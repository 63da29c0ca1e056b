### Tickets that get their codes only shortly before the concert.

late-codes-when = The QR codes of the tickets come later, on { $time }.
late-codes-own = A ticket gets its QR code only shortly before it becomes valid. Your order names the time.
late-codes-ticket = The code appears here on { $time }
late-codes-missing = This ticket has no code yet
late-codes-address = Please give your e-mail address. The QR codes come later, and we send you the link to them.

## Mails
late-codes-keep = Keep this e-mail: from then on, its link shows your codes.
late-codes-valid = Your tickets stay valid.
late-codes-ready = Your codes are ready
late-codes-ready-how = Open the link, and save or print your tickets before you set off.

## The link of a person who was given a ticket
mail-open-ticket = Open my ticket
mail-ticket-link = This link shows your ticket on any device, so keep it to yourself.
