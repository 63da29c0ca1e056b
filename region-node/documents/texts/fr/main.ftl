### Translated from English by a language model. No native speaker has read these texts.

language-tag = fr
language-name = Français

## Numbers, money and time

digit-group = { "\u00A0" }
digit-decimal = ,
money = { $currency ->
    [EUR] { $amount } €
    [GBP] { $amount } £
    [USD] { $amount } $US
   *[other] { $amount } { $currency }
 }
weekday = { $weekday ->
    [1] lundi
    [2] mardi
    [3] mercredi
    [4] jeudi
    [5] vendredi
    [6] samedi
   *[7] dimanche
 }
month = { $month ->
    [1] janvier
    [2] février
    [3] mars
    [4] avril
    [5] mai
    [6] juin
    [7] juillet
    [8] août
    [9] septembre
    [10] octobre
    [11] novembre
   *[12] décembre
 }
date = { $day ->
    [1] 1er
   *[other] { $day }
 } { month } { $year }
day-and-time = { weekday } { date }, { $time }
opening = { weekday } { date } à { $time }
short-weekday = { $weekday ->
    [1] lun.
    [2] mar.
    [3] mer.
    [4] jeu.
    [5] ven.
    [6] sam.
   *[7] dim.
 }
short-month = { $month ->
    [1] janv.
    [2] févr.
    [3] mars
    [4] avr.
    [5] mai
    [6] juin
    [7] juil.
    [8] août
    [9] sept.
    [10] oct.
    [11] nov.
   *[12] déc.
 }
short-date = { $day } { short-month } { $year }
short-day-and-time = { short-weekday } { short-date }, { $time }
day-of-row = <b>{ $day }</b> { short-month } <br>{ $year }
no-date-of-row = Sans date
with-doors = { $when } (ouverture des portes : { $doors })
wait = { $low ->
    [0] moins d’une minute
   *[other] { $low } à { $high } minutes
 }
wait-hours = { $hours ->
    [one] environ une heure
   *[other] environ { $hours } heures
 }
left-minutes = { $minutes } min
left-hours = { $hours } h
left-days = { $days } jours
tickets = { $quantity ->
    [one] { $quantity } billet
   *[other] { $quantity } billets
 }

## Every page

my-tickets = Mes billets
updated = Mise à jour à { $time }.
updates-on = Cette page s’actualise automatiquement.
stop-updating = Arrêter l’actualisation
updates-off = Cette page ne s’actualise plus.
update-again = Reprendre l’actualisation
offline = Pas de connexion. Cette page réessaie automatiquement.
price-promise = Le prix affiché est le prix payé. Aucuns frais ne s’y ajoutent.

## Concerts

concerts = Concerts
search = Rechercher
search-label = Nom ou lieu
search-none = Aucun nom ni lieu de concert ne contient « { $search } ».
more-concerts = Plus de concerts
concerts-none = Aucun concert n’est annoncé pour le moment.
row-open = <b>En vente</b>, { $price }
row-announced = <b>En vente le { $opens }</b>, { $price }
row-paused = <b>Vente suspendue</b>
row-sold-out = <b>Complet</b>
row-on-hold = <b>Tout est réservé</b> jusqu’à { $time } environ
row-closed = <b>Vente terminée</b>
row-cancelled = <b>Annulé</b>
free = Gratuit

## A concert

which-tickets = Quels billets souhaitez-vous ?
price-of-one = Prix par billet, sans frais supplémentaires.
second-choice = S’ils sont épuisés avant votre tour
second-none = Je ne veux pas d’autres billets
any-quantity = J’accepte aussi moins de billets
join = Rejoindre la file
wait-now = Attente actuelle : <b>{ $wait }</b>. Rejoindre la file est gratuit : vous payez une fois vos billets réservés.
wait-unknown = Rejoindre la file est gratuit : vous payez une fois vos billets réservés.
wait-paused = <b>La vente est suspendue.</b> Vous pouvez toujours rejoindre la file d’attente, et vous gardez votre position.
left-plenty = Disponible
left-few = Derniers billets
left-none-here = Tout est réservé pour le moment. Des billets peuvent se libérer
left-sold-out = Épuisé
on-hold = <b>Tous les billets sont vendus ou réservés.</b>
on-hold-own = Les billets que vous demandez sont vendus ou réservés.
on-hold-until = Ceux qui ne sont pas payés d’ici { $time } environ sont remis en vente.
concert-opens = La vente ouvre le { $opens }
concert-opens-today = La vente ouvre aujourd’hui à { $time }
until-open = avant l’ouverture de la vente
prices = Tarifs
opens-prepare = Choisissez vos billets dès maintenant et appuyez sur le bouton à l’ouverture. La vente ouvre au même instant pour tout le monde. Inutile de recharger la page.
opens-now = La vente est ouverte.
opens-early = La vente n’était pas encore ouverte. Appuyez de nouveau sur le bouton à l’ouverture
opens-how = Comment ça marche
opens-step-1 = Revenez sur cette page à l’ouverture de la vente. Elle s’actualise automatiquement.
opens-step-2 = Choisissez vos billets et rejoignez la file d’attente.
opens-limit = Chaque personne peut acheter { $max ->
    [one] { $max } billet
   *[other] { $max } billets
 }.
concert-sold-out = Désolé, il ne reste plus de billets
concert-sold-out-why = Tous les billets sont payés. Si un billet est rendu, il est remis en vente sur cette page.
concert-closed = La vente est terminée
concert-closed-why = Les billets vendus restent valables.
concert-cancelled = Ce concert est annulé
concert-cancelled-why = Tous les billets sont annulés. Si vous en avez acheté, nous vous remboursons. Vous n’avez rien à faire.
concert-no-guests = Ces billets ne sont pas vendus sur cette page
concert-no-guests-why = L’organisateur ne les vend qu’aux personnes connectées.

## Sign-in, challenge and identity document

sign-in = Se connecter
sign-in-needed = Un compte est nécessaire pour ces billets.
sign-in-mine = Vous avez un compte ?
sign-in-first = Connectez-vous pour obtenir ces billets
sign-in-first-why = L’organisateur ne les vend qu’aux titulaires d’un compte. Vous n’êtes pas encore dans la file. Après la connexion, vous retrouverez les billets choisis.
signed-in = Votre session est ouverte.
not-signed-in = La connexion n’a pas abouti
sign-in-declined = La connexion a été annulée ou refusée. Vos positions et vos billets sont inchangés.
sign-in-expired = Cette demande de connexion a expiré, a déjà servi ou vient d’un autre navigateur. Veuillez vous reconnecter. Votre navigateur doit accepter nos cookies.
sign-in-unverified = Votre compte n’est pas encore vérifié. Confirmez vos coordonnées, par exemple votre numéro de téléphone, dans les paramètres du compte, puis reconnectez-vous.
sign-in-invalid = Nous n’avons pas pu vérifier la réponse du service de connexion. Veuillez vous reconnecter.
sign-in-unavailable = Le service de connexion est indisponible. Vos positions et vos billets sont conservés. Veuillez réessayer dans une minute.
sign-in-busy = Trop de personnes se connectent en même temps. Veuillez réessayer dans quelques secondes.
sign-out = Se déconnecter
signed-out = Votre session est fermée
signed-out-why = Vous retrouverez vos positions et vos billets à la prochaine connexion. Sur un appareil partagé, déconnectez-vous aussi du service de connexion.
challenge = Une courte vérification avant de rejoindre la file
challenge-why = Votre navigateur effectue un petit calcul, qui rend coûteuses les demandes en masse.
challenge-ahead = Ces billets nécessitent JavaScript : votre navigateur doit d’abord effectuer un petit calcul. Activez JavaScript pour ce site ou changez de navigateur.
challenge-needs-script = JavaScript est nécessaire, mais n’est pas actif. Activez-le pour ce site et rechargez la page, ou changez de navigateur.
challenge-solving = Cela prend quelques secondes. Veuillez garder la page ouverte.
challenge-again = La dernière vérification a été trop longue ou refusée. Votre navigateur la recommence.
challenge-continue = Continuer
human-check-why = Veuillez montrer que vous êtes une personne. Cela tient les programmes hors de la file.
human-check-first = Terminez d’abord cette vérification. Votre demande sera ensuite envoyée.
human-check-passed = Vous avez passé la vérification anti-robots.
human-check-refused = La vérification a pris trop de temps ou n’a pas été acceptée. Veuillez la refaire.
human-check-away = Le service de vérification ne répond pas pour le moment. Réessayez dans une minute.
human-check-blocked = La vérification anti-robots n’a pas pu s’exécuter. Autorisez-la dans votre bloqueur de contenu, ou changez de navigateur ou de réseau.
human-check-contact = Si cela ne fonctionne toujours pas, contactez-nous : { $contact }
identity = Pièce d’identité
identity-why = Ces billets sont nominatifs : présentez ce passeport ou cette carte d’identité à l’entrée. Nous ne conservons qu’un code calculé à partir du nom et du numéro.
identity-name = Nom complet, comme sur la pièce
identity-number = Numéro de la pièce
ended-limit-identity = Une pièce d’identité donne droit à { $max ->
    [one] { $max } billet
   *[other] { $max } billets
 } pour ce concert.
enter-identity-name = Saisissez le nom tel qu’il figure sur votre pièce d’identité
enter-identity-number = Saisissez le numéro de votre pièce d’identité

## Errors in the form

problem = Il y a un problème
error-title = Erreur : { $title }
choose-tickets = Choisissez vos billets
choose-quantity = Choisissez le nombre de billets
limit-left = { $left ->
    [0] Vous avez déjà le maximum de billets par personne
    [one] Vous pouvez encore acheter { $left } billet pour ce concert
   *[other] Vous pouvez encore acheter { $left } billets pour ce concert
 }
choose-adjacent = { $most ->
    [one] Ces places ne sont disponibles qu’à l’unité. Choisissez un seul billet ou d’autres billets
   *[other] Au plus { $most } de ces places sont côte à côte. Prenez-en moins ou choisissez d’autres billets
 }
choose-in-draw = { $most ->
    [0] Aucun de ces billets n’est tiré au sort. Choisissez d’autres billets
    [one] Un seul de ces billets est tiré au sort. Prenez-en un seul ou choisissez d’autres billets
   *[other] Seuls { $most } de ces billets sont tirés au sort. Prenez-en moins ou choisissez d’autres billets
 }
tickets-gone = Ces billets viennent d’être épuisés. Choisissez-en d’autres
not-in-queue = Vous n’êtes pas encore dans la file, et rien n’a été débité.

## In the queue

ahead = { $ahead ->
    [0] Plus personne devant vous
    [1] <b class="big">1</b> personne devant vous
   *[other] <b class="big">{ $people }</b> personnes devant vous
 }
ahead-about = Environ <b class="big">{ $people }</b> personnes devant vous
turn-in = Ce sera votre tour dans <b>{ $wait }</b>.
turn-unknown = Nous ne savons pas encore quand ce sera votre tour.
chance-likely = Il restera probablement assez de billets à votre tour.
chance-unlikely = Il ne restera probablement pas assez de billets à votre tour
chance-unlikely-why = Certaines personnes ne paient pas : vous pouvez rester si vous le souhaitez.
keep-open = <b>Gardez cette page ouverte.</b> Les billets vont aux personnes présentes.
preview = Ceci est un aperçu. Il n’est visible qu’avec ce lien et ne permet aucun achat.
notice = Message de l’organisateur
paused = La vente est suspendue. Vous gardez votre position
paused-why = Personne n’obtient de billets avant la reprise. La file avancera ensuite dans le même ordre.
other-tickets = D’autres billets sont disponibles
other-tickets-how = Vous abandonnez cette position et repartez en fin de file.
other-tier = { $quantity } × { $tier }, { $price }
asked-for = Vous avez demandé { tickets }
or-tier = ou { $tier }
price-of-all = { $quantity ->
    [one] Prix d’un billet
    [2] Prix pour les deux billets
   *[other] Prix pour les { $quantity } billets
 }, sans frais supplémentaires.
next-steps = Prochaines étapes
next-step-1 = Si vous partez plus de quelques minutes, d’autres passent avant vous. À votre retour, vous retrouvez votre position.
next-step-2 = À votre tour, nous vous réservons { tickets } pendant { $minutes ->
    [one] { $minutes } minute
   *[other] { $minutes } minutes
 }.
next-step-3 = Vous payez, et vos billets s’affichent sur cette page.
leave = Quitter la file
leave-warning = Vous perdrez définitivement votre position.
offline-queued = Pas de connexion. Vous gardez votre position, et cette page réessaie automatiquement.

## E-mail

contact = { $state ->
    [draw] Recevoir votre résultat par e-mail
    [queued] Recevoir un e-mail quand des billets vous sont réservés
   *[other] Recevoir vos billets par e-mail
 }
contact-email = Adresse e-mail
contact-button = M’envoyer un e-mail
contact-given = { $state ->
    [draw] Nous vous enverrons votre résultat par e-mail.
    [queued] Nous vous enverrons un e-mail quand des billets vous seront réservés.
    [held] Nous vous enverrons vos billets par e-mail après le paiement.
   *[other] Nous vous envoyons vos billets par e-mail.
 }
contact-limited = Nous avons déjà envoyé beaucoup d’e-mails à cette adresse, et ne pourrons envoyer le prochain que dans { $minutes } minutes. D’ici là, surveillez cette page. Les billets payés sont toujours envoyés.
contact-change = Utiliser une autre adresse
contact-no-time = Une adresse ne remplace pas cette page. Si vous partez, nous pouvons vous écrire une fois pour vous inviter à revenir.
contact-wrong = Saisissez une adresse e-mail, par exemple nom@example.org
contact-accents = Saisissez une adresse dont les lettres avant le @ vont de a à z, sans accents
contact-name = Nom (facultatif)
contact-name-wrong = Saisissez un nom de 100 caractères au plus, ou laissez le champ vide
contact-reloads = Chaque actualisation de cette page vide le formulaire.
contact-none = Cette billetterie n’envoie pas d’e-mails. Tout se trouve sur cette page.
mail-returned = Ce paiement n’a donné lieu à aucun billet. Nous vous remboursons { $price }
mail-attached = Vos billets sont en pièce jointe.
mail-link = Ce lien affiche votre commande sur tout appareil : gardez-le pour vous.
link-order = Votre commande
mail-found = Vos billets
mail-found-why = Votre adresse a été saisie dans « Retrouver mes billets ». Si ce n’était pas vous, vous n’avez rien à faire.
mail-reminder = Rappel
mail-reminder-text = Votre concert approche. Pensez à préparer vos billets pour l’entrée.
mail-moved = Changement de date ou de lieu
mail-former-date = Ancienne date : { $date }
mail-former-venue = Ancien lieu : { $venue }
mail-new-times = Les horaires ont changé. Veuillez vérifier le début, la fin et l’ouverture des portes.
mail-moved-sold = Vos billets restent valables. Vous les trouverez mis à jour en pièce jointe.
mail-moved-listed = Vous gardez votre rang sur la liste d’attente. Si ce changement ne vous convient pas, quittez la liste.
mail-moved-held = Veuillez vérifier les nouvelles informations avant de payer.
find = Retrouver mes billets
find-how = Saisissez l’adresse e-mail de votre commande. Nous vous enverrons un lien vers vos billets.
find-button = M’envoyer le lien
find-sent = Consultez vos e-mails
find-sent-why = Si des billets sont liés à cette adresse, vous recevrez un e-mail par commande. Si rien n’arrive, cherchez ce message ou un précédent dans vos courriers indésirables, ou essayez une autre adresse.
find-incomplete = Certaines commandes sont inaccessibles pour le moment. Si la vôtre n’arrive pas, réessayez plus tard.
find-too-often = Il y a eu trop de demandes. Réessayez dans une minute
find-no-mail = Cette billetterie n’envoie pas d’e-mails. Vos billets sont dans le navigateur utilisé pour l’achat.

## Tickets are held

held = { $quantity ->
    [one] { $quantity } billet vous est réservé
   *[other] { $quantity } billets vous sont réservés
 } jusqu’à { $time }
left-to-pay = pour payer
fees = Frais
fees-none = sans frais
pay = Commander et payer { $price }
take-free = { $quantity ->
    [one] Obtenir le billet
   *[other] Obtenir les billets
 }
pay-where = Vous payez sur la page de notre prestataire de paiement, puis vous revenez ici.
changed-mind = Vous avez changé d’avis ?
unpaid-why = Sans paiement d’ici { $time }, les billets passent à la personne suivante et rien n’est débité.
give-back = Libérer les billets maintenant
give-back-warning = Cette action est définitive.
give-back-button = Libérer { tickets }
offline-held = Pas de connexion. Vos billets restent réservés jusqu’à { $time }.
time-left = Il reste moins de { $minutes ->
    [one] { $minutes } minute
   *[other] { $minutes } minutes
 } pour payer.
pay-opens-seconds = Vos billets sont réservés. Le paiement ouvre dans environ { $count } secondes
pay-opens-minutes = Vos billets sont réservés. Le paiement ouvre dans environ { $count ->
    [one] { $count } minute
   *[other] { $count } minutes
 }
pay-opens-why = Beaucoup de personnes paient en ce moment. Votre délai de paiement n’a pas encore commencé.
more-time = Besoin de plus de temps ?
more-time-how = Vous pouvez obtenir 3 minutes de plus, une seule fois.
more-time-button = Prolonger le délai
refused = Il y a un problème : votre banque a refusé le paiement
refused-why = Rien n’a été débité. Il vous reste { $minutes ->
    [0] moins d’une minute
    [one] { $minutes } minute
   *[other] { $minutes } minutes
 }. Réessayez ou utilisez une autre carte.
bank-slow = Votre banque traite encore le paiement. Vos billets restent réservés
bank-slow-why = Vous n’avez rien à faire. Vos billets s’afficheront ici dès l’accord de la banque.
confirming = Nous vérifions votre paiement. Vos billets restent réservés
confirming-why = Si vous avez payé, vos billets s’afficheront ici dans quelques secondes.
confirming-not-paid = Vous n’avez pas encore payé ?
confirming-back = Passer au paiement
checking = Votre délai de paiement est écoulé. Nous vérifions si vous avez payé
checking-why = Si vous avez payé à temps, vos billets s’afficheront ici.

## Tickets

sold = Vous avez { tickets }
sold-how = { $quantity ->
    [one] Présentez ce code à l’entrée.
   *[other] Chaque personne présente un code à l’entrée.
 }
ticket-of = Billet { $number } sur { $quantity }
ticket-qr = Code QR du billet { $number }
ticket-void = Ce billet n’est plus valable
ticket-refunded = Ce billet a été rendu
ticket-used = Ce billet a été utilisé à l’entrée
keep-copy = Gardez une copie
keep-copy-how = Enregistrez ou imprimez cette page, au cas où votre téléphone n’aurait plus de réseau ou de batterie à l’entrée. Le papier est aussi accepté.
calendar = Ajouter à votre agenda
ticket-file = Enregistrer en PDF
refund = Rendre des billets
refund-which = Quels billets souhaitez-vous rendre ?
refund-none = Choisissez au moins un billet
refund-price = Nous vous remboursons { $price } par billet.
refund-free = Les billets étaient gratuits : il n’y a rien à rembourser.
refund-warning = Les billets rendus cessent aussitôt d’être valables, même imprimés. Cette action est définitive.
refund-confirm = Rendre ces billets
refund-keep = Garder tous mes billets
receipt = Reçu
receipt-paid = Payé le { $time }
receipt-refunded = Cette commande a pris fin le { $time }
receipt-total = Total
receipt-number = Numéro de commande
receipt-back = Retour à votre commande
receipt-print = Vous pouvez imprimer ou enregistrer cette page. Elle ne donne pas accès au concert.
one-ticket = Afficher ce billet seul
all-tickets = Afficher tous les billets de la commande
paid = Paiement de { $price } le { $time }.
order-free = Gratuit.

## The door staff's page

door = Contrôle des billets
door-how = Pour le personnel à l’entrée. Scannez les billets avec la caméra de ce téléphone. Démarrez avant l’ouverture des portes : le contrôle fonctionnera alors aussi hors connexion.
door-scripts = Cette page nécessite JavaScript.
door-token = Code d’accès du personnel
door-concert = Événement ou train
door-start = Commencer à scanner
door-wrong-token = Ce code d’accès est incorrect ou a expiré. Contactez le responsable de la billetterie.
door-no-connection = Pas de connexion. Ce téléphone en a besoin pour démarrer.
door-no-camera = La caméra est inaccessible. Autorisez-la dans les paramètres du navigateur.
door-old-browser = Ce navigateur ne peut pas contrôler les billets. Ouvrez la page en HTTPS dans un navigateur récent.
door-scan = Présentez un billet à la caméra
door-offline = Pas de connexion. Les billets utilisés aux autres entrées depuis <time></time> sont inconnus ici.
door-task = Effet d’un scan
door-task-admit = Faire entrer
door-task-exit = Faire sortir
door-task-mistake = Annuler une entrée
door-personal = Billet nominatif. Cette page n’a pas vérifié qui le présente.
door-exit = Sortie enregistrée
door-undone = Entrée annulée
door-admits-again = Le billet est de nouveau utilisable.
door-unchanged = Aucun changement
door-not-used = Aucune entrée n’est enregistrée pour ce billet.
door-undo-offline = Une connexion est nécessaire. Réessayez.
door-count = Dans la salle : <b></b> sur <b></b>
door-incomplete = Un serveur ne répond pas. Certains spectateurs manquent ici.
door-find = Trouver un spectateur
door-find-by = Nom ou numéro de commande
door-search = Rechercher
door-too-short = Saisissez au moins trois lettres.
door-none-found = Aucun billet trouvé. Les billets portent le nom de l’acheteur.
door-more-found = D’autres billets correspondent. Complétez le nom.
door-admit = Faire entrer
door-given-away = Transféré
door-no-answer = Pas de réponse. Relancez la recherche pour voir si l’entrée est enregistrée.
door-back = Retour
door-end = Terminer
door-valid = Valable
door-used = Déjà utilisé
door-used-at = Utilisé à <time></time>
door-refused = Non valable
door-void = Le billet a été remboursé ou annulé, ou son paiement est contesté.
door-forged = Ce billet ne vient pas de notre billetterie.
door-unknown = Ce billet n’a jamais été vendu.
door-other-concert = Ce billet est pour un autre événement ou un autre train.
door-other-day = Ce billet est pour un autre jour ou un autre horaire.

## Other endings

not-charged = Rien n’a été débité.
ended-sold-out = Désolé, il ne reste plus de billets
ended-sold-out-why = Tous les billets sont payés. Si un billet est rendu, il est remis en vente sur <a href="{ $concert }">la page du concert</a>.
ended-no-tickets = Désolé, vous n’avez pas obtenu de billets
reach = Heure d’arrivée dans la file
reach-tier = Dernier acheteur pour { $tier }
reach-you = Vous
reach-order = Les billets sont allés aux personnes présentes, dans l’ordre d’arrivée.
reach-fewer = Les personnes arrivées après vous ne sont passées avant que si vous n’étiez pas sur cette page, s’il restait moins de billets que vous n’en demandiez, ou après la fin de votre attente.
ended-limit = Cela dépasse le maximum par personne
ended-limit-why = Chaque personne peut acheter { $max ->
    [one] { $max } billet
   *[other] { $max } billets
 } pour ce concert.
ended-elsewhere = Vous avez obtenu des billets avec votre autre position dans la file
ended-elsewhere-why = Vous aviez rejoint la file deux fois. Les billets sont sur la page de l’autre position.
ended-region-lost = Votre position a été perdue et ne donne droit à aucun billet
ended-region-lost-why = Une panne grave a détruit nos données à son sujet. Si vous avez payé, nous vous remboursons intégralement.
ended-closed = La vente s’est terminée avant votre tour
ended-closed-why = Plus personne n’obtient de billets.
ended-expired = Votre délai de paiement est écoulé
ended-expired-why = Les billets sont passés à la personne suivante.
ended-left = Vous avez quitté la file
ended-wait = Vous n’êtes plus dans la file
ended-wait-why = Si vous ne l’avez pas quittée vous-même, nous avons mis fin à cette attente pour vous proposer des billets de <a href="{ $list }">la liste d’attente</a>.
ended-given-back = Vous avez libéré les billets
ended-voided = Vous n’êtes plus dans la file
ended-voided-why = Un programme a consulté votre position beaucoup trop souvent.
ended-late = Votre paiement est arrivé trop tard. Nous vous remboursons { $price }
ended-refunded = Vos billets ont été rendus. Nous vous remboursons { $price }
ended-cancelled = Ce concert est annulé. Nous vous remboursons { $price }
ended-cancelled-why = Si un paiement de votre part nous parvient encore, nous le rembourserons.
refund-when = Le montant apparaît en général sur votre compte sous 5 à 10 jours. Sinon, contactez l’organisateur.
refund-failed = Nous n’avons pas pu vous rembourser
refund-failed-why = Le remboursement n’est pas arrivé sur votre carte ou votre compte. Cette somme vous reste due. Veuillez contacter l’organisateur, qui peut la renvoyer ou la verser autrement.
join-again = Choisir à nouveau des billets
other-concerts = Autres concerts

## Everything that a person has

mine-none = Vous n’avez aucun billet et n’êtes dans aucune file
mine-why = Cette page affiche les achats faits avec ce navigateur.
mine-queued = <b>Dans la file</b> pour { tickets }
mine-held = <b>À payer :</b> réservé jusqu’à { $time }
mine-pay-opens = Vos billets sont réservés. Le paiement ouvre bientôt
mine-sold = <b>{ tickets }</b>
mine-ended = Aucun billet, aucun débit
mine-cancelled = <b>Concert annulé</b>, nous vous remboursons
mine-refunded = Les billets ne sont plus valables
mine-away = Région { $region }, injoignable pour le moment
mine-away-why = Ce que vous y avez est conservé et réapparaîtra ici.
mine-away-since = Pas de réponse depuis { $time }. Ce que vous y avez est conservé et réapparaîtra ici.

## Draws: the concert

row-draw-coming = <b>Tirage au sort : inscriptions dès le { $when }</b>, { $price }
row-draw-open = <b>Tirage au sort : inscriptions jusqu’au { $when }</b>, { $price }
draw-opens = Les inscriptions au tirage ouvrent le { $opens }
draw-until-open = avant l’ouverture des inscriptions
draw-opens-step-1 = Revenez quand vous voulez pendant les inscriptions. Inutile de vous presser.
draw-opens-step-2 = Choisissez vos billets et inscrivez-vous au tirage. Vous pouvez ensuite fermer la page.
draw-notice = Ces billets sont attribués par tirage au sort
draw-any-time = <b>Peu importe quand vous vous inscrivez.</b> Toutes les personnes inscrites avant la clôture ont les mêmes chances.
draw-needs-card = Votre inscription ne compte qu’avec une carte enregistrée. Nous ne la débitons que si vous gagnez.
draw-notice-closed = Les inscriptions au tirage sont closes
draw-notice-done = Le tirage a eu lieu
draw-queue-behind = Sans inscription, vous passez après les gagnants et les suppléants.
draw-time-opens = Ouverture des inscriptions
draw-time-closes = Clôture des inscriptions
draw-time-draw = Tirage
draw-link = Comprendre et vérifier le tirage
draw-group = Pour un groupe, faites une seule inscription sans cocher cette case : vous obtiendrez tous les billets ou aucun.
draw-enter = S’inscrire au tirage
draw-enter-free = L’inscription est gratuite : vous ne payez que si vous gagnez.

## Draws: an entry

draw-entered = Vous participez au tirage
draw-entered-why = Vous pouvez fermer cette page. Vos chances restent les mêmes.
draw-closed-why = Les inscriptions sont closes. Vous pouvez fermer cette page : vos chances restent les mêmes.
draw-until = avant le tirage
draw-card = Vous ne participez pas encore au tirage
draw-card-why = Votre inscription ne compte que si vous enregistrez une carte avant la clôture.
draw-drawing = Le tirage est en cours
draw-drawing-why = Votre résultat s’affichera ici quand les gagnants auront leurs billets. Vous n’avez rien à faire.
draw-awaits-region = Le tirage attend que tous nos serveurs y participent, pour que chaque inscription ait les mêmes chances. Vous gardez votre place.
draw-awaits-beacon = Le tirage attend sa valeur aléatoire publique. Vous gardez votre place.
draw-paused = <b>La vente est suspendue.</b> Personne n’obtient de billets avant la reprise.
draw-all-or-none = Vous obtenez tous ces billets ou aucun.
draw-any-quantity = Vous acceptez aussi moins de billets.
draw-step-number = Le tirage classe tout le monde dans un ordre aléatoire.
draw-step-hold = Si vous gagnez, nous réservons vos billets pendant { $time }, et vous payez sur cette page.
draw-step-charge = Si vous gagnez, nous débitons votre carte. En cas d’échec, vous avez { $time } pour payer sur cette page.
draw-step-reserves = Les billets non payés par les gagnants passent aux personnes suivantes, dans cet ordre.
draw-minutes = { $minutes ->
    [one] { $minutes } minute
   *[other] { $minutes } minutes
 }
draw-hours = { $hours } heures
draw-fair = Vous pouvez vérifier le tirage
draw-fair-how = Entre la clôture et le tirage, cette page enregistre les sceaux des listes, si elle est ouverte et que JavaScript est actif. Ils prouveront que personne n’a modifié les listes.
draw-seals-saved = Ce navigateur a enregistré des sceaux avant le tirage.
draw-seals-download = Les télécharger
draw-withdraw = Retirer mon inscription
draw-withdraw-warning = Cette inscription ne vous donnera aucun billet. Vous pouvez vous réinscrire jusqu’à la clôture.
draw-withdrawn = Vous avez retiré votre inscription
draw-too-late = Vous êtes dans la file, après les participants au tirage
draw-too-late-why = Les inscriptions étaient closes à votre arrivée. Votre tour viendra après les gagnants et les suppléants, s’il reste des billets.
draw-no-card = Vous ne participez pas au tirage
draw-won = Le tirage vous a attribué ces billets.
draw-reserve = Vous êtes sur la liste des suppléants
draw-reserve-why = Si des gagnants ne paient pas, leurs billets passent aux suppléants, dans l’ordre. Vous ne payez que si vous les voulez encore.
draw-reserve-unlikely = Il ne restera probablement pas assez de billets à votre tour.
draw-reserve-over = Vous étiez sur la liste des suppléants, mais trop peu de billets se sont libérés. Rien n’a été débité.
draw-won-unserved = Mais une panne nous a empêchés de vous remettre ces billets. Rien n’a été débité.
draw-lost = Désolé, vous n’avez pas gagné au tirage
draw-other-won = Une autre de vos inscriptions a gagné
draw-other-reserve = Une autre de vos inscriptions est sur la liste des suppléants
draw-other-where = Vous la trouverez dans « Mes billets ». Celle-ci a pris fin et ne coûte rien.
draw-check-link = Voir votre numéro et vérifier le tirage
mine-entered = <b>Inscription au tirage</b> pour { tickets }
draw-wishes = Classez vos vœux
draw-wishes-how = Vous gagnez une fois au plus : le premier vœu pour lequel il reste des billets à votre tour. Ce classement ne change pas votre rang.
draw-wish = Vœu
draw-wishes-save = Enregistrer ce classement
draw-wishes-saved = Votre classement est enregistré.
draw-wishes-until = Vous pouvez modifier le classement jusqu’à la clôture des inscriptions.

## Draws: the result and its proof

draw-place = Votre numéro vous classe au rang { $place } sur { $count ->
    [one] { $people } personne
   *[other] { $people } personnes
 }.
draw-place-about = Votre numéro vous classe vers le rang { $place } sur { $people } personnes.
draw-turn-ran-out = Les billets ont été épuisés avant votre tour, après { $count ->
    [one] { $people } gagnant
   *[other] { $people } gagnants
 }.
draw-turn-too-few = À votre tour, il restait trop peu des billets demandés.
draw-turn-won = À votre tour, les billets demandés étaient disponibles.
draw-turn-other = À votre tour, un autre de vos vœux a obtenu des billets, et chacun ne gagne qu’une fois.
draw-why-entered = Vous recevrez votre numéro lors du tirage. Il ne dépend que de vous et d’une valeur aléatoire publique, pas du moment ni du lieu de l’inscription.
draw-why-too-late = Votre demande est arrivée après la clôture : vous n’avez donc pas de numéro.
draw-why-fault = Une panne a exclu votre inscription de la liste scellée : vous n’avez donc pas de numéro.
draw-why-skipped = Une panne a isolé le serveur qui détient votre inscription. Le tirage a continué sans lui, et votre inscription n’a donc pas pu gagner.
draw-why-withdrawn = Votre inscription a pris fin avant la clôture : vous n’avez donc pas de numéro.
draw-why-no-card = Aucune carte n’a été enregistrée avant la clôture : votre inscription ne compte donc pas.
proof = Vérifier le tirage
proof-entry = Votre inscription au tirage
proof-back = Retour à votre inscription
proof-own = Si vous participez, votre numéro figure sur la page de votre inscription :
proof-announced = Les inscriptions ne sont pas encore ouvertes.
proof-open = Les inscriptions sont en cours.
proof-closed = Les inscriptions sont closes, et les listes sont en train d’être scellées.
proof-sealed = La liste est scellée. Le tirage attend sa valeur aléatoire et les listes de toutes les régions.
proof-drawn = Les gagnants sont tirés au sort et reçoivent leurs billets.
proof-done = Le tirage a eu lieu.
proof-how = Déroulement du tirage
proof-how-seal = Après la clôture, chaque région publie un sceau de sa liste d’inscriptions. Toute modification de la liste changerait le sceau.
proof-how-number = Une valeur aléatoire est ensuite publiée. Le numéro de chacun en découle.
proof-per-user = Chaque compte ou invité a un numéro.
proof-per-identity = Chaque pièce d’identité a un numéro.
proof-per-card = Chaque carte a un numéro.
proof-how-order = Le plus petit numéro passe en premier. Chacun obtient le premier de ses vœux pour lequel il reste assez de billets.
proof-winners = Gagnants : { $won } sur { $people }.
proof-seals = Sceaux
proof-seals-none = Ils s’afficheront ici après la clôture des inscriptions.
proof-seals-now = Télécharger les sceaux maintenant, avant le tirage
proof-seal-entries = { $count ->
    [one] { $entries } inscription
   *[other] { $entries } inscriptions
 }
proof-seal-late = Scellée en retard : la valeur aléatoire était déjà publique, cette liste ne prouve donc rien.
proof-seal-missing = Manquante
proof-seal-missing-why = Cette liste n’est pas arrivée à temps. Ses inscriptions n’ont pas compté dans ce résultat.
proof-seal-skipped = Le vendeur a décidé de ne plus attendre cette région ({ $time }). La valeur aléatoire était peut-être déjà publique.
proof-beacon = Valeur aléatoire
proof-drand = Elle provient de drand, un service ouvert à tous que ce site ne contrôle pas. Comparez-la à la signature qui y figure :
proof-own-beacon = <b>Ce site n’utilise pas le service ouvert drand.</b> L’exploitant de sa source peut connaître la valeur à l’avance.
proof-round = Cycle { $round }
proof-unchecked = Ce que cette page ne vérifie pas
proof-unchecked-why = Elle ne vérifie ni la signature de la valeur aléatoire, ni les autres inscriptions, ni votre rang, ni les gagnants. De plus, elle provient du vendeur. Cette commande vérifie tout le tirage sur votre ordinateur :
proof-file = Télécharger le fichier public du tirage
proof-file-later = Le fichier public nécessaire sera disponible ici après le tirage.
proof-without-seals = Si vous n’avez pas enregistré de sceaux avant le tirage, omettez <code>--seals seals.txt</code>.
proof-limits = Ce qu’un tirage ne peut pas prouver
proof-limit-people = Que chaque inscription correspond à une personne réelle et distincte. Les inscriptions fictives ressemblent aux autres.
proof-limit-entries = Qu’aucune inscription n’a été écartée avant le sceau. Vous verriez que la vôtre manque, sans pouvoir le prouver.
proof-limit-tickets = Que les gagnants ont reçu leurs billets, ou que tous les billets ont été tirés au sort.
proof-values = Toutes les valeurs
proof-terms = Conditions : le cycle et les billets
proof-winners-root = Empreinte des gagnants
proof-wish = Vœu { $rank } : { $tier }
proof-line = Votre ligne dans la liste
proof-path = Chemin de votre ligne au sceau
proof-number = Votre numéro
checks = Vérifié par votre navigateur
checks-no-script = Rien, car JavaScript est nécessaire. Vous pouvez vérifier le tirage avec la commande ci-dessous.
check-failed = Une vérification a échoué : ne vous fiez pas à ce tirage
check-failed-why = Les valeurs de cette page se contredisent, ou contredisent celles que ce navigateur a enregistrées. Conservez cette page et les sceaux, et prévenez l’organisateur.
check-entry-passed = Votre inscription correspond à votre demande.
check-entry-failed = Votre inscription manque ou ne correspond pas à votre demande.
check-path-passed = Elle figure dans la liste scellée.
check-path-failed = Elle ne figure pas dans la liste scellée.
check-number-passed = Votre numéro découle de la valeur aléatoire.
check-number-failed = Votre numéro ne découle pas de la valeur aléatoire.
check-seals-passed = Les sceaux sont ceux que ce navigateur a enregistrés avant le tirage.
check-seals-failed = Les sceaux ou les conditions diffèrent de ce que ce navigateur a enregistré avant le tirage.
check-seals-partly = Ce navigateur n’a enregistré que certains sceaux avant le tirage. Ils sont inchangés.
check-seals-unsaved = Non vérifié : si les listes étaient scellées avant le tirage. Ce navigateur n’avait enregistré aucun sceau.
check-seals-early = Rien n’est encore scellé. Ouvrez cette page entre la clôture et le tirage : elle enregistrera les sceaux.

## Error pages

not-found = Il n’y a rien à cette adresse
not-found-why = Cherchez le concert dans la liste.
not-owner = Cette page est liée à un autre téléphone ou navigateur
not-owner-why = Ouvrez-la là où vous avez rejoint la file, ou avec le lien complet de votre dernier e-mail. Votre position et vos billets sont conservés.
overloaded = Trop de monde en même temps
overloaded-why = Veuillez réessayer dans quelques secondes.
overloaded-join = Trop de monde en même temps. Vous n’êtes pas encore dans la file
overloaded-place = Trop de monde en même temps. Vous gardez votre position
away = Votre position est inaccessible pour le moment. Elle est conservée
away-why = Cette page réessaie automatiquement.
away-since = Elle est inaccessible depuis { $time }. Cette page réessaie automatiquement.
join-here = Rejoindre plutôt la file ici
join-here-why = Si vous n’avez pas encore de billets, vous pouvez aussi rejoindre la file ici. Vous gardez les deux positions jusqu’à ce que l’une obtienne des billets.
unavailable = Cette page est indisponible pour le moment
unavailable-why = Veuillez réessayer dans une minute. Rien n’a été débité.
too-soon = Vous pourrez rejoindre la file dans { $minutes ->
    [one] { $minutes } minute
   *[other] { $minutes } minutes
 }
too-soon-why = Vous avez réservé des billets deux fois sans les payer.
other-site = Veuillez recommencer sur la page du concert
other-site-why = Cette demande ne provient pas de notre page. Rien n’a été modifié.
cookies = Votre navigateur refuse notre cookie
cookies-why = Sans lui, nous ne pouvons pas garder votre position dans la file. Autorisez les cookies pour ce site, puis réessayez.
failed = Une erreur s’est produite de notre côté
failed-why = Réessayez. Si vous étiez en train de payer, consultez d’abord votre réservation.
too-late = Ce n’est plus possible
try-again = Réessayer
join-unconfirmed = Votre position n’est pas encore confirmée.
resending = Cette page réessaie automatiquement.
to-concerts = Tous les concerts

## Saved cards, and mails about a draw

card = Enregistrez une carte pour participer
card-why = Vous saisissez la carte sur la page de notre prestataire de paiement, puis vous revenez ici. Rien n’est débité maintenant.
card-needs-number = Dans ce tirage, chaque numéro de carte compte une fois. Saisissez un numéro de carte : un compte bancaire ou un moyen de paiement Link risque de ne pas compter.
card-rejected = Il y a un problème : nous n’avons reçu aucun numéro de carte. Enregistrez une autre carte
card-consent = En continuant, vous nous autorisez à débiter cette carte une seule fois, de <b>{ $price }</b> au plus, si vous gagnez. Sinon, vous ne payez rien. Nous supprimons la carte à la fin de la vente.
card-button = Accepter de payer si je gagne
card-saved = Votre carte est enregistrée
card-saved-why = Si vous gagnez, nous la débitons une seule fois, de <b>{ $price }</b> au plus. Sinon, vous ne payez rien.
card-renew = Votre carte est enregistrée, mais les billets peuvent désormais coûter plus cher
card-renew-why = Vous avez accepté { $price } au plus. Vous participez dans tous les cas : si le prix est supérieur, nous vous demanderons de payer vous-même dans le délai.
card-renew-button = Accepter { $price }
card-charging = Nous débitons votre carte enregistrée. Vos billets restent réservés
card-charging-why = Vous n’avez rien à faire. Vos billets s’afficheront ici dès l’accord de votre banque.
card-refused = Il y a un problème : votre carte enregistrée a été refusée
card-refused-why = Le paiement a échoué, ou votre banque demande une confirmation. Rien n’a été débité. Pour garder vos billets, payez d’ici { $time }, avec la même carte ou une autre.
card-above-consent = Nous ne débitons pas votre carte enregistrée, car ces billets dépassent le montant accepté.
mail-won = Le tirage vous a attribué { $quantity ->
    [one] { $quantity } billet
   *[other] { $quantity } billets
 }
mail-won-pay = Payez d’ici { $time }. Ensuite, les billets passent à la personne suivante et rien n’est débité.
mail-won-take = Confirmez d’ici { $time }. Ensuite, les billets passent à la personne suivante.
mail-won-soon = Les billets vous sont réservés. Le lien indique quand vous pourrez payer, et dans quel délai.
mail-won-card = Nous débitons votre carte enregistrée, puis nous vous envoyons les billets. Si votre banque refuse, vous recevrez un autre e-mail et pourrez encore payer.
mail-card-refused = Payez maintenant : votre carte enregistrée a été refusée
mail-card-refused-why = Vous avez gagné au tirage, mais le paiement a échoué ou doit être confirmé. Vous pouvez utiliser la même carte ou une autre.
mail-reserve = Vous êtes sur la liste des suppléants du tirage
mail-reserve-why = Votre numéro n’a pas gagné, mais il vous reste une chance : les billets non payés passent aux suppléants, dans l’ordre du tirage. Nous vous enverrons un e-mail si votre tour vient.
mail-reserve-skipped = Une panne a isolé le serveur qui détient votre inscription. Le tirage a continué sans lui, et votre inscription n’a donc pas pu gagner. Il vous reste une chance sur la liste des suppléants. Nous vous enverrons un e-mail si votre tour arrive.
mail-reserve-card = Nous ne débitons pas votre carte enregistrée. Si votre tour vient, vous déciderez de payer ou non.
mail-lost = Désolé, vous n’avez pas gagné au tirage
mail-lost-why = Chacun a reçu un numéro aléatoire, et les plus petits numéros ont été servis en premier. Il ne restait plus de billets pour votre inscription.
mail-lost-card = Rien n’a été débité. Nous supprimons votre carte enregistrée à la fin de la vente.
mail-no-card = Votre inscription n’a pas compté dans le tirage
mail-no-card-why = Il fallait une carte, et aucune n’a été enregistrée avant la clôture.
mail-check-draw = Consultez votre inscription et vérifiez l’équité du tirage :
