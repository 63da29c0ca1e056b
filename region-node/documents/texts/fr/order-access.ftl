### Translated from English by a language model. No native speaker has read these texts.

access = Confirmez que cette commande est la vôtre
access-how = Nous envoyons un code à <b>{ $address }</b>, l’adresse de cette commande.
access-effect = Ce code vous permet de gérer la commande dans ce navigateur pendant { $hours } heures. Ensuite, rouvrez-la avec le lien de votre e-mail.
access-send = M’envoyer un code
access-enter = Saisissez le code reçu par e-mail
access-sent = Un code à { $digits } chiffres est en cours d’envoi à <b>{ $address }</b>.
access-code = Code
access-button = Continuer
access-no-mail = Pas d’e-mail ? Vérifiez aussi vos courriers indésirables.
access-send-again = Renvoyer le code
access-sent-again = Nous renvoyons l’e-mail.
access-wrong = Ce code est incorrect. Saisissez les { $digits } chiffres de notre dernier e-mail.
access-ended = Le code a expiré, a déjà servi ou a été mal saisi trop souvent. Demandez-en un nouveau.
access-too-often = Nous avons envoyé plusieurs codes pour cette commande. Vous pourrez en demander un autre dans { $minutes } minutes au plus tard.
access-mailbox-full = Nous avons déjà envoyé beaucoup d’e-mails à cette adresse. Vous pourrez demander un code dans { $minutes } minutes.
access-back = Retour à la commande
access-to-pay = Passer au paiement
access-to-confirm = Passer à la confirmation
access-box-office = Ces billets ont été émis au guichet. Pour les rendre, veuillez contacter l’organisateur.

## The mail
access-mail = Votre code pour cette commande
access-mail-how = Saisissez ce code d’ici { $minutes ->
    [one] { $minutes } minute
   *[other] { $minutes } minutes
 }. Il est à usage unique.
access-mail-button = Saisir le code
access-mail-warning = Ne communiquez ce code à personne : il permet de rendre ou de transférer vos billets. Si vous ne l’avez pas demandé, quelqu’un d’autre a le lien de votre commande.
