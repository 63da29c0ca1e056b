### Translated from English by a language model. No native speaker has read these texts.

code-label = Code
code-have = J’ai un code
code-use = Appliquer le code
code-accepted = Votre code est valable.
code-enter = Saisissez votre code
code-wrong = Ce code n’est pas valable pour ce concert. Vérifiez-le et réessayez
code-too-many = Trop de codes incorrects proviennent de votre réseau. Réessayez dans une minute
code-for-presale = Saisissez un code de prévente
code-for-tier = Saisissez le code de ces billets
code-no-tickets = Ce code donne une réduction, mais pas accès à d’autres billets
code-presale = Prévente : un code est nécessaire
code-public-opens = La vente générale ouvre le { $opens }.
code-until-public = avant l’accès sans code
code-public-now = Vous pouvez maintenant continuer sans code.
code-only = Ces billets nécessitent un code
code-only-why = L’organisateur ne les vend qu’aux personnes qui ont un code.
row-presale = <b>Prévente avec code</b>, pour tous le { $opens }, { $price }
row-presale-announced = <b>Prévente avec code le { $opens }</b>, { $price }
not-online = Ces billets ne sont pas vendus en ligne
not-online-why = Adressez-vous à l’organisateur ou au guichet.
row-not-online = Pas de vente en ligne
row-code-only = <b>Uniquement avec un code</b>
refund-at-box-office = Vous avez payé au guichet : le remboursement n’est pas automatique. Demandez-le à l’organisateur.
code-not-personal = Ce code ne fait pas partie des codes personnels. Vérifiez votre saisie. Si vous avez un autre type de code, réessayez dans une minute
code-revoked = L’organisateur a annulé ce code
code-for-draw = Saisissez votre code personnel pour participer au tirage au sort
code-only-with-join = Ce code vaut pour un nombre limité de billets. Il faut donc le saisir en les choisissant. Vous pouvez annuler cette réservation et choisir à nouveau, mais d’autres risquent d’obtenir ces billets avant vous
code-too-late = Ce code vaut pour un nombre limité de billets et ne peut donc pas être ajouté à une réservation. Si vous annulez celle-ci, vous perdrez probablement les billets
code-two-limits = Vos deux codes valent pour un nombre limité de billets. Vous ne pouvez en utiliser qu’un
code-price-label = Code de réduction (facultatif)
code-used-up = Il ne reste pas assez de billets pour ce code
code-used-up-why = D’autres personnes l’ont utilisé avant vous. <a href="{ $concert }">Voir les billets en vente sans ce code</a>.
code-limit = Un code personnel donne droit à { $max ->
    [one] { $max } billet
   *[other] { $max } billets
 }. Tous les billets achetés ou réservés avec ce code comptent.
proof-per-code = Chaque code personnel a un numéro.
