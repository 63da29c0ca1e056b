### Translated from English by a language model. No native speaker has read these texts.

seat-in-section = Block { $section }
seat-in-row = Reihe { $row }
seat-names = { $count ->
    [one] Platz
   *[other] Plätze
 } { $seats }
seat-place = { $section }, <span class="in-row">{ $seats }</span>
seat-names-gap = {", "}
seat-parts-gap = {", "}
seat-rows-gap = {"; "}
seat-space-alone = { $seat } ist ein Rollstuhlplatz. Das Ticket gilt für 1 Person.
seat-space-with = { $seat } ist ein Rollstuhlplatz. Das Ticket gilt für <b>{ $people } Personen</b>. Begleitung: { $seats }

seats-numbered = Nummerierte Plätze
seats-wheelchair = Ein Ticket gilt für einen Rollstuhlplatz und seine Begleitplätze, falls vorhanden. Diese Begleitpersonen brauchen kein Ticket.
seats-promise = Sie erhalten die besten freien Plätze nebeneinander und sehen sie vor der Zahlung.
seats-waiting = Sie warten auf { $quantity } Plätze nebeneinander. Einzelplätze können an Personen hinter Ihnen gehen.
seats-waiting-any = Ihre Plätze liegen nebeneinander. Gibt es keine { $quantity } zusammen, erhalten Sie weniger.
seats-none-together = Leider sind keine { $quantity } Plätze nebeneinander mehr frei
seats-none-together-why = Die Plätze einer Bestellung liegen immer zusammen. Auf der <a href="{ $concert }">Seite des Konzerts</a> können Sie es mit weniger Tickets versuchen.
seats-reach-fewer = Spätere Käufer kamen nur vor Ihnen dran, solange Sie nicht auf dieser Seite waren, wenn zu wenige freie Plätze nebeneinander lagen, oder nachdem Ihr Warten beendet war.
seats-returned = Zurückgegeben: { $seats }

seat-map = Hier sitzen Sie
seat-map-label = Saalplan. Markiert: { $seats }
seat-map-stage = Bühne

door-section = Block
door-row = Reihe
door-seat = Platz
door-admits = Rollstuhlplatz.<br> Personen:
door-companions = Begleitung:

pick-other = Andere Plätze wählen
pick-promise = Wenn Sie keine Plätze wählen, erhalten Sie die besten freien nebeneinander. Sie sehen sie vor der Zahlung.
pick-safe = Sie behalten sie, bis die neuen Ihnen gehören.
pick-keep = Diese Plätze behalten
pick-take = Diese Plätze nehmen
pick-getting = Wir reservieren die gewählten Plätze.

pick-hint = Tippen Sie auf die gewünschten Plätze nebeneinander.
pick-keys = Plätze. Pfeiltasten bewegen, die Leertaste wählt, Escape zeigt den ganzen Saal.
pick-all = Alle
pick-zoom-in = Vergrößern
pick-zoom-out = Verkleinern
pick-count = Freie Plätze: { $seats }
pick-key-taken = Nicht verfügbar
pick-key-chosen = Gewählt
pick-key-own = Bisher Ihre

pick-list = Aus einer Liste der Reihen wählen
pick-more-rows = Weitere Plätze
pick-none = Zurzeit passen keine anderen freien Plätze zu Ihrer Bestellung.

pick-gone = Jemand anderes hat gerade einen der gewählten Plätze genommen. Bitte wählen Sie andere.
pick-single = Bitte lassen Sie neben Ihren Plätzen keinen einzelnen frei.
pick-narrow = Dort sind zu wenige Plätze nebeneinander frei.
pick-most = Mehr Plätze sind in einer Bestellung nicht möglich.
pick-closed = Andere warten auf Tickets. Deshalb lassen sich manche Plätze gerade nicht wählen.
pick-unfit = Die gewählten Plätze passen nicht zu Ihren Tickets. Bitte wählen Sie noch einmal.
pick-final = Sie können keine anderen Plätze wählen, weil die Zahlung schon begonnen hat.
pick-too-often = Sie können die Plätze dieser Bestellung nicht noch einmal ändern.
mail-reseated = Ihre Plätze haben sich geändert
pick-failed = Wir konnten die gewählten Plätze nicht reservieren. Versuchen Sie es erneut oder wählen Sie andere.
