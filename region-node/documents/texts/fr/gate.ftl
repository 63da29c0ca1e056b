### Translated from English by a language model. No native speaker has read these texts.

## Every page

my-tickets = Mes visites
price-promise = Vous êtes dans la salle d’attente de la boutique.
to-concerts = Accueil
notice = Message de la boutique

## The gate

row-open = <b>Salle d’attente</b>, ouverte
row-announced = <b>Salle d’attente</b>, ouvre le { $opens }
row-paused = <b>Salle d’attente</b>, en pause
row-sold-out = <b>Salle d’attente</b>, fermée
row-closed = <b>Salle d’attente</b>, fermée
row-cancelled = <b>Salle d’attente</b>, fermée
visit-why = La boutique accueille un nombre limité de visiteurs à la fois. À votre tour, nous vous y redirigeons.
wait-now = Attente actuelle : <b>{ $wait }</b>. Si vous êtes déjà dans la file, vous gardez votre position.
wait-unknown = Si vous êtes déjà dans la file, vous gardez votre position.
wait-paused = <b>La file est en pause.</b> Vous pouvez toujours la rejoindre, et vous gardez votre position.
concert-opens = La file d’attente ouvre le { $opens }
concert-opens-today = La file d’attente ouvre aujourd’hui à { $time }
until-open = avant l’ouverture de la file
opens-prepare = Appuyez sur le bouton à l’ouverture de la file. Elle ouvre au même instant pour tout le monde. Inutile de recharger la page.
opens-now = La file est ouverte.
opens-early = La file n’était pas encore ouverte. Appuyez de nouveau sur le bouton à l’ouverture
opens-step-1 = Revenez sur cette page à l’ouverture de la file. Elle s’actualise automatiquement.
opens-step-2 = Rejoignez la file d’attente.
opens-limit = À votre tour, nous vous redirigeons vers la boutique.
concert-sold-out = La salle d’attente est fermée
concert-sold-out-why = Elle ne donne plus accès à la boutique.
concert-closed = La salle d’attente est fermée
concert-closed-why = Elle ne donne plus accès à la boutique.
concert-cancelled = La salle d’attente est fermée
concert-cancelled-why = La boutique a annulé cette ouverture.
concert-no-guests = Vous ne pouvez pas rejoindre la file sur cette page
concert-no-guests-why = La boutique n’accueille que les personnes connectées.
tickets-gone = La file n’accepte personne pour le moment
not-in-queue = Vous n’êtes pas encore dans la file.

## Sign-in, challenge and identity document

sign-in-needed = Un compte est nécessaire pour rejoindre la file.
sign-in-first = Connectez-vous pour rejoindre la file
sign-in-first-why = La boutique n’accueille que les titulaires d’un compte. Vous n’êtes pas encore dans la file. Après la connexion, vous reviendrez ici.
sign-in-declined = La connexion a été annulée ou refusée.
sign-in-unavailable = Le service de connexion est indisponible. Veuillez réessayer dans une minute.
challenge-ahead = JavaScript est nécessaire : votre navigateur doit d’abord effectuer un petit calcul. Activez JavaScript pour ce site ou changez de navigateur.
identity-why = La boutique demande un passeport ou une carte d’identité pour que chacun ne rejoigne la file qu’une fois. Nous ne conservons qu’un code calculé à partir du nom et du numéro.

## In the queue

chance-likely = Cette page vous redirigera alors vers la boutique.
paused = La file est en pause. Vous gardez votre position
paused-why = Personne n’entre pour le moment. La file avancera ensuite dans le même ordre.
asked-for = Vous avez demandé une visite
keep-open = <b>Gardez cette page ouverte.</b> La boutique fait entrer les personnes présentes.
next-step-2 = Une visite dure jusqu’à { $minutes } minutes.
next-step-3 = S’il vous faut plus de temps, vous pourrez ensuite revenir dans la file.

## A visit

visit-begins = C’est votre tour
visit-begins-why = Nous vous redirigeons vers la boutique. Votre visite se termine d’ici { $time }.
visit-runs = Votre visite se termine d’ici { $time }
visit-runs-why = D’ici là, vous pouvez accéder à la boutique sans repasser par la file.
visit-refused = La boutique vous a refusé l’accès
visit-refused-why = Votre visite se termine d’ici { $time }. Autorisez les cookies pour la boutique et réessayez. Si cela ne suffit pas, veuillez la prévenir.
visit-unavailable = Nous ne pouvons pas vous rediriger vers la boutique pour le moment
visit-unavailable-why = Cette page réessaie automatiquement. Votre visite se termine d’ici { $time }.
visit-ending = Votre visite est presque terminée
visit-ending-why = Il est trop tard pour retourner dans la boutique. Si vous y êtes encore, vous pouvez continuer un instant. Dès { $time }, vous pourrez revenir dans la file ici.
visit-over-why = Dans un instant, vous pourrez revenir dans la file ici.
visit-enter = Accéder à la boutique
visit-return = Retour à la boutique

## Endings

not-charged = Cette position dans la file n’est plus active.
ended-expired = Votre visite est terminée
ended-expired-why = Pour retourner dans la boutique, rejoignez à nouveau la file.
ended-given-back = Votre visite est terminée
ended-sold-out = Désolé, votre tour n’est pas venu
ended-sold-out-why = <a href="{ $concert }">La page de la salle d’attente</a> indique si vous pouvez revenir dans la file.
ended-limit = Vous avez déjà une visite en cours
ended-limit-why = Vous pourrez revenir dans la file quand elle sera terminée.
ended-limit-identity = Cette pièce d’identité sert déjà pour une autre visite.
ended-elsewhere = Votre tour est venu avec votre autre position dans la file
ended-elsewhere-why = Vous aviez rejoint la file deux fois. Vous trouverez cette position dans « Mes visites ».
ended-region-lost = Votre position a été perdue
ended-region-lost-why = Une panne grave a détruit nos données à son sujet.
ended-closed = La salle d’attente a fermé avant votre tour
ended-closed-why = Elle ne donne plus accès à la boutique.
ended-cancelled-why = La boutique a annulé cette ouverture.
join-again = Revenir dans la file
mine-why = Cette page affiche les positions et les visites de ce navigateur.
mine-queued = <b>Dans la file</b> pour une visite
mine-entered = <b>Inscription au tirage</b> pour une visite
mine-held = <b>C’est votre tour :</b> la visite se termine d’ici { $time }
mine-ended = Terminée

## Draws

row-draw-coming = <b>Salle d’attente avec tirage</b> : inscriptions dès le { $when }
row-draw-open = <b>Salle d’attente avec tirage</b> : inscriptions jusqu’au { $when }
draw-opens-step-2 = Inscrivez-vous, et gardez la page ouverte au moment du tirage.
draw-notice = Un tirage au sort désigne les premiers visiteurs de la boutique
draw-enter-free = Si vous avez déjà une inscription, vous la gardez.
draw-entered-why = Gardez cette page ouverte au moment du tirage. Votre visite commence à votre tour, même en votre absence.
draw-closed-why = Les inscriptions sont closes. Gardez cette page ouverte : votre visite commence à votre tour, même en votre absence.
draw-drawing-why = Gardez cette page ouverte. Elle vous redirigera vers la boutique ou affichera votre résultat.
draw-paused = <b>La file est en pause.</b> Personne n’entre avant la reprise.
draw-step-hold = Si vous gagnez, cette page vous redirige vers la boutique. Une visite dure jusqu’à { $time }.
draw-step-reserves = À mesure que les visites se terminent, les personnes suivantes entrent dans cet ordre.
draw-withdraw-warning = Cette inscription ne donnera droit à aucune visite. Vous pouvez vous réinscrire jusqu’à la clôture.
draw-too-late-why = Les inscriptions étaient closes à votre arrivée. Votre tour viendra après les gagnants et les suppléants.
draw-reserve-why = À mesure que les visites se terminent, les suppléants entrent dans l’ordre. Gardez cette page ouverte : elle vous redirigera vers la boutique.
draw-reserve-over = Vous étiez sur la liste des suppléants, mais trop peu de places se sont libérées.
draw-won-unserved = Mais une panne a empêché votre accès.
draw-other-where = Vous la trouverez dans « Mes visites ». Celle-ci a pris fin.
draw-wishes-how = Vous gagnez une fois au plus : le premier vœu pour lequel il reste une place à votre tour. Ce classement ne change pas votre rang.
draw-turn-ran-out = Les premières places ont été prises avant votre tour, par { $count ->
    [one] { $people } gagnant
   *[other] { $people } gagnants
 }.
draw-turn-too-few = À votre tour, il ne restait aucune place.
draw-turn-won = À votre tour, il restait une place.
draw-turn-other = À votre tour, un autre de vos vœux a gagné, et chacun ne gagne qu’une fois.
proof-drawn = Les gagnants sont tirés au sort et accèdent à la boutique.
proof-how-order = Le plus petit numéro passe en premier. Il y a des gagnants tant qu’il reste des places.
proof-limit-tickets = Que les gagnants ont pu entrer, ou que toutes les places ont été tirées au sort.
proof-terms = Conditions : le cycle et les places

## Error pages

not-found-why = Veuillez recommencer depuis la boutique.
not-owner-why = Ouvrez-la là où vous avez rejoint la file. Votre position est conservée.
join-here-why = Vous pouvez aussi rejoindre la file ici. Vous gardez les deux positions jusqu’à ce que votre tour vienne pour l’une d’elles.
unavailable-why = Veuillez réessayer dans une minute.
too-soon-why = Vous avez envoyé trop de demandes.
other-site = Veuillez recommencer depuis la boutique
failed-why = Veuillez réessayer.
