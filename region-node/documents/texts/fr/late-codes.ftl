### Tickets that get their codes only shortly before the concert.

late-codes-when = Les codes QR des billets arriveront plus tard, le { $time }.
late-codes-own = Un billet ne reçoit son code QR que peu avant le début de sa validité. Votre commande indique la date.
late-codes-ticket = Le code apparaîtra ici le { $time }
late-codes-missing = Ce billet n’a pas encore de code
late-codes-address = Veuillez indiquer votre adresse e-mail. Les codes QR arriveront plus tard, et nous vous enverrons le lien pour y accéder.

## Mails
late-codes-keep = Conservez cet e-mail : à partir de cette date, son lien affichera vos codes.
late-codes-valid = Vos billets restent valables.
late-codes-ready = Vos codes sont prêts
late-codes-ready-how = Ouvrez le lien, puis enregistrez ou imprimez vos billets avant de partir.

## The link of a person who was given a ticket
mail-open-ticket = Voir mon billet
mail-ticket-link = Ce lien affiche votre billet sur n’importe quel appareil. Gardez-le pour vous.
