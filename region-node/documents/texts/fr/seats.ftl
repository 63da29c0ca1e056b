### Translated from English by a language model. No native speaker has read these texts.

seat-in-section = Zone { $section }
seat-in-row = Rang { $row }
seat-names = { $count ->
    [one] Place { $seats }
   *[other] Places { $seats }
 }
seat-place = { $section }, <span class="in-row">{ $seats }</span>
seat-names-gap = {", "}
seat-parts-gap = {", "}
seat-rows-gap = {"\u00A0; "}
seat-space-alone = { $seat } : emplacement pour fauteuil roulant. Le billet est valable pour 1 personne.
seat-space-with = { $seat } : emplacement pour fauteuil roulant. Le billet est valable pour <b>{ $people } personnes</b>. { $people ->
    [2] Accompagnateur
   *[other] Accompagnateurs
 } : { $seats }

seats-numbered = Places numérotées
seats-wheelchair = Un billet correspond à un emplacement pour fauteuil roulant et à ses éventuelles places d’accompagnateur. Ces accompagnateurs n’ont pas besoin de billet.
seats-promise = Vous obtenez les meilleures places disponibles, côte à côte. Vous les verrez avant de payer.
seats-waiting = Vous attendez { $quantity } places côte à côte. Des places isolées peuvent aller à des personnes derrière vous.
seats-waiting-any = Vos places seront côte à côte. S’il n’y en a pas { $quantity } ensemble, vous en aurez moins.
seats-none-together = Désolé, il ne reste pas { $quantity } places côte à côte
seats-none-together-why = Les places d’une commande sont toujours côte à côte. Vous pouvez essayer avec moins de billets sur <a href="{ $concert }">la page du concert</a>.
seats-reach-fewer = Les personnes arrivées après vous ne sont passées avant que si vous n’étiez pas sur cette page, si trop peu de places libres étaient côte à côte, ou après la fin de votre attente.
seats-returned = Vous avez rendu : { $seats }

seat-map = Votre placement
seat-map-label = Plan de la salle. En évidence : { $seats }
seat-map-stage = Scène

door-section = Zone
door-row = Rang
door-seat = Place
door-admits = Emplacement pour fauteuil roulant.<br> Personnes admises :
door-companions = Accompagnateurs :

pick-other = Choisir d’autres places
pick-promise = Sans choix de votre part, vous obtenez les meilleures places disponibles, côte à côte. Vous les verrez avant de payer.
pick-safe = Vous les gardez jusqu’à l’obtention des nouvelles.
pick-keep = Garder ces places
pick-take = Prendre ces places
pick-getting = Nous réservons les places que vous avez choisies.

pick-hint = Touchez les places souhaitées, côte à côte.
pick-keys = Places. Flèches pour se déplacer, Espace pour choisir, Échap pour voir toute la salle.
pick-all = Tout
pick-zoom-in = Agrandir
pick-zoom-out = Réduire
pick-count = Places libres : { $seats }
pick-key-taken = Indisponible
pick-key-chosen = Votre choix
pick-key-own = Vos places actuelles

pick-list = Choisir dans la liste des rangs
pick-more-rows = Autres places
pick-none = Aucune autre place libre ne convient à votre commande pour le moment.

pick-gone = Quelqu’un vient de prendre l’une des places choisies. Veuillez en choisir d’autres.
pick-single = Merci de ne pas laisser une place isolée à côté des vôtres.
pick-narrow = Il n’y a pas assez de places libres côte à côte à cet endroit.
pick-most = Une commande ne peut pas compter plus de places.
pick-closed = D’autres personnes attendent des billets. Certaines places ne peuvent donc pas être choisies pour le moment.
pick-unfit = Les places choisies ne correspondent pas à vos billets. Veuillez choisir à nouveau.
pick-final = Vous ne pouvez pas choisir d’autres places, car le paiement a commencé.
pick-too-often = Vous ne pouvez plus changer les places de cette commande.
mail-reseated = Vos places ont changé
pick-failed = Nous n’avons pas pu réserver les places choisies. Réessayez ou choisissez-en d’autres.
