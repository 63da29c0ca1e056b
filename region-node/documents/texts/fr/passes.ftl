### Passes, and the choice of a trip.

trip-from = Départ
trip-to = Arrivée
trip-show = Afficher les prix
trip-backwards = Choisissez une arrivée située après votre gare de départ
trip-changed = Vous avez choisi d’autres gares. Vérifiez le prix, puis continuez.
trip-sold-out = Ce trajet est complet. Il reste des billets sur d’autres parties de la ligne.
trip-times = Départ et arrivée : { $when }
pass-includes = Comprend : { $tiers }
pass-valid = Valable : { $when }
left-over = Vente terminée
schedule = { $when }
