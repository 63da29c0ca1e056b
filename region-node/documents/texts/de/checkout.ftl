### Translated from English by a language model. No native speaker has read these texts.

other-choice-held = Sie haben schon { tickets } reserviert
other-choice-queued = Sie stehen schon für { tickets } an
other-choice-entered = Sie nehmen schon mit { tickets } an der Verlosung teil
other-choice-keep = Diese Auswahl behalten
other-choice-new = Ihre neue Auswahl
other-choice-take = Neue Auswahl nehmen
other-choice-give-back = Sie geben die reservierten Tickets frei und fragen neu an. Wer schon wartet, kommt zuerst an die Reihe.
other-choice-replace = Die neue Auswahl ersetzt Ihre Teilnahme.
other-choice-paying = Sie können jetzt nicht wechseln, weil Ihre Zahlung bearbeitet wird.
other-choice-unavailable = Diese Tickets sind gerade nicht im Verkauf.
other-choice-wait = Sie haben schon einmal Tickets nicht bezahlt. Wenn Sie auch diese freigeben, können Sie erst nach { $minutes } Minuten neu wählen.

no-withdrawal = Sie haben kein gesetzliches Widerrufsrecht, weil diese Tickets für eine Veranstaltung mit festem Termin gelten.
conditions = Bedingungen: { $conditions }
conditions-changed = Die Bedingungen haben sich geändert. Bitte lesen Sie sie, bevor Sie fortfahren.
