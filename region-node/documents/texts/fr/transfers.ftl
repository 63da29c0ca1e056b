### Translated from English by a language model. No native speaker has read these texts.

## Terms, before and after the purchase
ticket-terms = Retours et transferts
ticket-terms-return = Vous pouvez rendre vos billets contre un remboursement intégral.
ticket-terms-return-until = Vous pouvez rendre vos billets contre un remboursement intégral jusqu’au { $time }.
ticket-terms-return-own = Vous pouvez rendre un billet contre un remboursement intégral jusqu’au début de sa validité.
ticket-terms-return-own-until = Vous pouvez rendre un billet contre un remboursement intégral jusqu’au début de sa validité, et au plus tard le { $time }.
ticket-terms-return-ended = Les billets ne peuvent plus être rendus. Les retours ont pris fin le { $time }.
ticket-terms-return-never = Les billets ne peuvent pas être rendus.
ticket-terms-return-if-listed = Un retour n’est possible que si une personne sur la liste d’attente a besoin de ces billets.
ticket-terms-return-if-wanted = Un retour n’est possible que si quelqu’un attend un billet de la même catégorie, ou si elle est épuisée.
ticket-terms-transfer = Vous pouvez transférer un billet non utilisé au moyen d’un lien.
ticket-terms-transfer-until = Vous pouvez transférer un billet non utilisé au moyen d’un lien jusqu’au { $time }.
refund-unwanted = Personne n’attend ces billets pour le moment
refund-unwanted-why = Vos billets restent valables. Réessayez plus tard.
refund-seats-unwanted = Les autres acheteurs demandent plus de places côte à côte. Choisissez plus de billets ou réessayez plus tard
refund-back = Retour à mes billets

## The owner makes a link
transfer = Transférer ce billet
transfer-how = Créez un lien et envoyez-le au destinataire. La première personne qui l’accepte devient titulaire du billet.
transfer-warning = Une fois le lien accepté, votre code pour ce billet ne fonctionne plus, même sur papier. Seul le nouveau titulaire peut vous redonner le billet.
transfer-money = Le lien n’entraîne aucun paiement. Si le concert est annulé, la personne qui a acheté le billet est remboursée.
transfer-make = Créer un lien
transfer-back = Retour au billet
transfer-open = Envoyez ce lien
transfer-open-how = Quiconque a le lien peut prendre le billet : ne l’envoyez qu’à une personne. Le billet reste à vous jusqu’à son acceptation.
transfer-link = Lien vers le billet
transfer-withdraw = Désactiver le lien
transfer-withdrawn = Le lien ne fonctionne plus. Le billet est toujours à vous.
transfer-impossible = Ce billet ne peut pas être transféré
transfer-not-allowed = L’organisateur ne le permet pas, ou plus.
transfer-too-late = Le délai est écoulé. Le billet reste valable pour la personne qui le détient.
transfer-used = Il a été utilisé à l’entrée.
transfer-void = Il n’est plus valable.
transfer-region-lost = Le billet est valable, mais une panne de notre côté empêche d’en changer le titulaire. Veuillez contacter l’organisateur.
transfer-given = Ce billet a changé de titulaire
transfer-given-why = Le lien a été accepté. Les anciens codes de ce billet ne fonctionnent plus.

## Somebody opens the link
accept = Quelqu’un vous transfère un billet
accept-how = Si vous l’acceptez, le billet reçoit un nouveau code, que personne d’autre ne voit. Vous ne nous payez rien.
accept-where = Acceptez-le sur le téléphone que vous aurez au concert. Vous l’y trouverez dans « Mes billets ».
accept-button = Accepter le billet
accept-ended = Ce lien ne fonctionne pas
accept-ended-why = Il a déjà été accepté, a été désactivé ou est incomplet. Demandez un nouveau lien à l’expéditeur.

## After a transfer
ticket-given = Vous avez transféré ce billet
tickets-given = Vous avez transféré vos billets
tickets-given-why = Leurs titulaires ont de nouveaux codes. Vos anciens codes ne fonctionnent plus.
contact-new-codes = Avec une autre adresse, les billets non utilisés reçoivent de nouveaux codes, et les copies précédentes ne sont plus valables. Dès le début des contrôles, les codes ne changent plus.
ticket-received = Ce billet vous a été transféré. Si le concert est annulé, la personne qui l’a acheté est remboursée. Si vous ne nous avez pas donné d’adresse, consultez cette page pour tout changement de date ou de lieu.
mine-received = <b>1 billet</b>, reçu par transfert
mine-given = { $given ->
    [one] { $given } transféré
   *[other] { $given } transférés
 }
mine-some-given = <b>{ tickets }</b>, { mine-given }
door-transferred = Ce code a été remplacé lors du transfert du billet ou de son envoi à une autre adresse. Demandez le nouveau code.
