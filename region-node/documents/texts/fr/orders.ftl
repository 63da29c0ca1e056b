### Translated from English by a language model. No native speaker has read these texts.

order-number = Numéro de commande : { $number }
order-tickets = { $count ->
    [one] billet { $numbers }
   *[other] billets { $numbers }
 }
order-kept = Toujours à vous : { order-tickets }
order-given = { $count ->
    [one] Transféré
   *[other] Transférés
 } : { order-tickets }
order-voided = { $count ->
    [one] N’est plus valable
   *[other] Ne sont plus valables
 } : { order-tickets }
order-void = Vos billets ne sont pas valables
order-void-why = Veuillez contacter l’organisateur en indiquant votre numéro de commande.
order-credit = Nous vous avons déjà remboursé { $price } sans retour de billet. Ce montant sera déduit des prochains remboursements.
ticket-cancelled = L’organisateur a annulé ce billet
receipt-free = Commandé le { $time }
order-lost = Votre commande a été perdue
order-lost-why = Nous sommes désolés : une panne grave a détruit les données de cette commande. Ses billets ne sont plus valables. S’il reste des billets, vous pouvez commander à nouveau.
order-lost-owed = Nous vous remboursons la totalité. Le remboursement n’est pas encore terminé, et vous n’avez rien à faire.
order-lost-sent = Nous vous avons remboursé la totalité.
order-lost-if-paid = Si vous avez payé en ligne, nous vous remboursons automatiquement la totalité. Si vous avez payé au guichet, demandez-y votre remboursement.
order-restoring = Nous ne pouvons pas afficher votre commande pour le moment
order-restoring-why = Nous restaurons nos données après une panne grave. Veuillez rouvrir ce lien plus tard pour savoir si vos billets sont valables.

## Refunds
refund-by-buyer = Vous avez rendu { tickets }
refund-by-seller = L’organisateur a annulé { tickets }
refund-above-limit = { opens-limit } Avec d’autres commandes, celle-ci dépassait cette limite. S’il s’agit d’une erreur, contactez-nous en indiquant votre numéro de commande.
pay-limit = { opens-limit } Les commandes qui dépassent cette limite peuvent être annulées et remboursées.
refund-by-reversal = Votre paiement a été annulé
refund-by-unknown = { $quantity ->
    [one] { $quantity } billet a été repris
   *[other] { $quantity } billets ont été repris
 }
refund-with-money = { $cause }. Nous vous remboursons { $price }
refund-of-free = { $count ->
    [one] Ce billet était gratuit
   *[other] Ces billets étaient gratuits
 } : il n’y a rien à rembourser.
refund-deducted = Le prix était de { $price }, et nous vous avons déjà remboursé { $earlier }.
refund-in-total = { refund-when } Les sommes déjà remboursées pour ces billets sont comprises dans ce montant.

## Mails
mail-tell-owners = Veuillez prévenir les personnes à qui vous avez transféré des billets. Nous n’avons peut-être pas leur adresse.
mail-order-reissued = Après une panne de nos systèmes, nous avons réémis cette commande. Vous n’avez rien de plus à payer, et ces billets remplacent les précédents. Si vous aviez cédé des billets ou saisi des noms, veuillez le refaire.
mail-order-lost = Votre commande a été perdue. Nous vous remboursons { $price }
mail-order-lost-why = Nous sommes désolés : une panne grave a détruit les données de votre commande. Si vous avez reçu des billets pour ce paiement, ils ne sont plus valables. Ce remboursement ne concerne pas vos autres commandes.
mail-order-lost-payment = Paiement : { $payment }
mail-order-lost-again = S’il reste des billets, vous pouvez commander à nouveau :

## Parts of a price, and cancelled days
day-cancelled = Annulation : { $day }
refund-of-part = Remboursement partiel
order-still-valid = Toujours en cours de validité : { order-tickets }
order-other-days = Toujours en cours de validité pour les autres jours : { order-tickets }
refund-part-deducted = Le remboursement est de { $price }, et nous vous avons déjà versé { $earlier }.
mail-other-days = Votre billet reste valable pour les autres jours. Tout remboursement revient à la personne qui l’a acheté.
left-cancelled = Annulé
