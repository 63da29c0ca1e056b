### Translated from English by a language model. No native speaker has read these texts.

## Names on tickets
names = Namen auf den Tickets
names-ahead = Die Tickets sind personalisiert. Vor dem Bezahlen geben Sie für jedes an, wer es nutzt.
names-why = Jedes Ticket trägt den Namen der Person, die es nutzt. Geben Sie ihn wie im Ausweis an, denn das Personal kann beides vergleichen. Nach dem Kauf kann nur der Verkäufer einen Namen berichtigen.
names-label = Name auf Ticket { $number }
names-wrong = Geben Sie einen Namen mit höchstens 100 Zeichen ein.
names-save = Namen speichern
names-saved = Die Namen sind gespeichert. Sie können sie ändern, bis Sie die Tickets haben.
names-before-card = Speichern Sie zuerst die Namen. Danach können Sie Ihre Karte angeben.
accept-name = Ihr Name für das Ticket, wie im Ausweis
mail-names = Namen auf den Tickets: { $names }
mail-names-missing = Die Namen für die Tickets fehlen. Öffnen Sie Ihre Bestellung und geben Sie sie ein. Ohne die Namen belasten wir keine Karte.
wallet-name = Name
door-compare-name = Vergleichen Sie den Namen auf dem Ticket
