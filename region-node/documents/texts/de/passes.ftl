### Passes, and the choice of a trip.

trip-from = Von
trip-to = Nach
trip-show = Preise anzeigen
trip-backwards = Wählen Sie ein Ziel, das nach Ihrem Einstieg liegt
trip-changed = Sie haben andere Halte gewählt. Prüfen Sie den Preis und fahren Sie dann fort.
trip-sold-out = Diese Strecke ist ausverkauft. Für andere Abschnitte gibt es noch Tickets.
trip-times = Abfahrt und Ankunft: { $when }
pass-includes = Enthält: { $tiers }
pass-valid = Gültig: { $when }
left-over = Nicht mehr im Verkauf
schedule = { $when }
