### Texts of a train. They replace those of the same name in the other files.

code-wrong = Ce code n’est pas valable pour ce train. Vérifiez-le et réessayez
code-only-why = L’exploitant ne les vend qu’aux personnes qui ont un code.
not-online-why = Adressez-vous à l’exploitant ou au guichet.
refund-at-box-office = Vous avez payé au guichet : le remboursement n’est pas automatique. Demandez-le à l’exploitant.
code-revoked = L’exploitant a annulé ce code
invoice-admission = Voyage à bord de { $concert }
mail-open-concert = Voir le train
mail-voided-why = Aucun remboursement n’a été effectué. Pour toute question, contactez l’exploitant.
accept-email-why = Facultatif : avec votre adresse, nous vous envoyons aussi le billet et vous prévenons si le train est déplacé ou annulé.
with-doors = { $when } (embarquement : { $doors })
concerts = Accueil
concert-cancelled = Ce train est annulé
concert-no-guests-why = L’exploitant ne les vend qu’aux personnes connectées.
sign-in-first-why = L’exploitant ne les vend qu’aux titulaires d’un compte. Vous n’êtes pas encore dans la file. Après la connexion, vous retrouverez les billets choisis.
identity-why = Ces billets sont nominatifs : présentez ce passeport ou cette carte d’identité à bord. Nous ne conservons qu’un code calculé à partir du nom et du numéro.
ended-limit-identity = Une pièce d’identité donne droit à { $max ->
    [one] { $max } billet
   *[other] { $max } billets
 } pour ce train.
limit-left = { $left ->
    [0] Vous avez déjà le maximum de billets par personne
    [one] Vous pouvez encore acheter { $left } billet pour ce train
   *[other] Vous pouvez encore acheter { $left } billets pour ce train
 }
notice = Message de l’exploitant
mail-reminder-text = Votre voyage approche. Pensez à préparer vos billets pour le contrôle.
mail-new-times = Les horaires ont changé. Veuillez vérifier le départ et l’arrivée.
sold-how = { $quantity ->
    [one] Présentez ce code à bord.
   *[other] Chaque personne présente un code à bord.
 }
ticket-used = Ce billet a été utilisé à bord
keep-copy-how = Enregistrez ou imprimez cette page, au cas où votre téléphone n’aurait plus de réseau ou de batterie à bord. Le papier est aussi accepté.
receipt-print = Vous pouvez imprimer ou enregistrer cette page. Elle ne donne pas accès au train.
ended-sold-out-why = Tous les billets sont payés. Si un billet est rendu, il est remis en vente sur <a href="{ $concert }">la page du train</a>.
ended-limit-why = Chaque personne peut acheter { $max ->
    [one] { $max } billet
   *[other] { $max } billets
 } pour ce train.
ended-cancelled = Ce train est annulé. Nous vous remboursons { $price }
refund-when = Le montant apparaît en général sur votre compte sous 5 à 10 jours. Sinon, contactez l’exploitant.
refund-failed-why = Le remboursement n’est pas arrivé sur votre carte ou votre compte. Cette somme vous reste due. Veuillez contacter l’exploitant, qui peut la renvoyer ou la verser autrement.
other-concerts = Autres offres
not-found-why = Cherchez le train dans la liste.
other-site = Veuillez recommencer sur la page du train
to-concerts = Accueil
access-box-office = Ces billets ont été émis au guichet. Pour les rendre, veuillez contacter l’exploitant.
order-void-why = Veuillez contacter l’exploitant en indiquant votre numéro de commande.
ticket-cancelled = L’exploitant a annulé ce billet
refund-by-seller = L’exploitant a annulé { tickets }
price-proof = À présenter à bord : { $proof }
about-concert = À propos de ce train
box-tier-changed = Une commande porte sur une seule classe. Nous avons retiré vos autres billets.
choose-one-tier = Choisissez une seule classe et mettez les autres à 0
transfer-money = Le lien n’entraîne aucun paiement. Si le train est annulé, la personne qui a acheté le billet est remboursée.
transfer-not-allowed = L’exploitant ne le permet pas, ou plus.
transfer-used = Il a été utilisé à bord.
transfer-region-lost = Le billet est valable, mais une panne de notre côté empêche d’en changer le titulaire. Veuillez contacter l’exploitant.
accept-where = Acceptez-le sur le téléphone que vous aurez à bord. Vous l’y trouverez dans « Mes billets ».
ticket-received = Ce billet vous a été transféré. Si le train est annulé, la personne qui l’a acheté est remboursée. Si vous ne nous avez pas donné d’adresse, consultez cette page pour tout changement de date ou de lieu.
list-free = C’est gratuit. Nous ne vous écrivons qu’au sujet de ce train.
wallet-failed-why = Votre billet reste valable. Réessayez plus tard, ou présentez sa page ou son PDF à bord.
wallet-start = Départ de la première gare
schedule = Au départ de la gare d’origine du train : { $when }
mine-cancelled = <b>Train annulé</b>, nous vous remboursons
ticket-terms-return-own = Vous pouvez rendre un billet contre un remboursement intégral jusqu’à votre départ.
ticket-terms-return-own-until = Vous pouvez rendre un billet contre un remboursement intégral jusqu’à votre départ, et au plus tard le { $time }.
