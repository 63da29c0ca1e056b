### Translated from English by a language model. No native speaker has read these texts.

## Names on tickets
names = Noms sur les billets
names-ahead = Les billets sont nominatifs. Avant de payer, vous indiquez qui utilisera chacun d’eux.
names-why = Chaque billet porte le nom de la personne qui l’utilise. Saisissez-le comme sur sa pièce d’identité, car le personnel peut comparer les deux. Après l’achat, seul le vendeur peut corriger un nom.
names-label = Nom sur le billet { $number }
names-wrong = Saisissez un nom de 100 caractères au plus.
names-save = Enregistrer les noms
names-saved = Les noms sont enregistrés. Vous pouvez les modifier jusqu’à l’obtention des billets.
names-before-card = Enregistrez d’abord les noms. Vous pourrez ensuite saisir votre carte.
accept-name = Votre nom pour le billet, comme sur votre pièce d’identité
mail-names = Noms sur les billets : { $names }
mail-names-missing = Il manque les noms pour les billets. Ouvrez votre commande et saisissez-les. Sans eux, nous ne débitons aucune carte.
wallet-name = Nom
door-compare-name = Vérifiez le nom sur le billet
