### Translated from English by a language model. No native speaker has read these texts.

mail-open-tickets = Voir mes billets
mail-open-order = Voir ma commande
mail-open-entry = Voir mon inscription
mail-open-concert = Voir le concert
mail-open-document = Ouvrir dans la billetterie
mail-code-picture = Code à présenter à l’entrée. Il figure aussi dans le PDF joint.
mail-other-browser = Si vous continuez dans un autre navigateur, nous vous enverrons d’abord un code.

## Voided tickets
mail-voided-why = Aucun remboursement n’a été effectué. Pour toute question, contactez l’organisateur.

## Transfers
accept-email-why = Facultatif : avec votre adresse, nous vous envoyons aussi le billet et vous prévenons si le concert est déplacé ou annulé.
mail-given = Votre billet a changé de titulaire
mail-received = Vous avez reçu un billet
mail-received-more = Pour transférer ce billet, ouvrez « Mes billets » dans le navigateur où vous l’avez accepté.
mail-received-void = Le billet que vous avez reçu n’est plus valable. Tout remboursement revient à la personne qui l’a acheté.
mail-received-ended = Votre billet n’est plus valable

## A waiting buyer is away
mail-place-kept = Revenez, votre position est conservée
mail-place-kept-why = Les billets vont aux personnes présentes, et votre page de la file n’est plus ouverte. Votre position est conservée. Il vous reste une chance, mais nous ne pouvons pas vous promettre de billets. Revenez dans la file et gardez la page ouverte.
back-to-queue = Revenir dans la file
