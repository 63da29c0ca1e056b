### Translated from English by a language model. No native speaker has read these texts.

wallet-apple = Zu Apple Wallet hinzufügen
wallet-google = Zu Google Wallet hinzufügen
wallet-failed = Wir können dieses Ticket nicht zu Ihrer Wallet hinzufügen
wallet-failed-why = Ihr Ticket bleibt gültig. Versuchen Sie es später erneut oder zeigen Sie am Einlass seine Seite oder die PDF-Datei.
wallet-busy = Das Hinzufügen dauert einen Moment
wallet-busy-why = Gerade werden viele Tickets hinzugefügt. Diese Seite versucht es von selbst erneut. Ihr Ticket gilt auch ohne Wallet.
wallet-back = Zurück zum Ticket
wallet-start = Beginn
wallet-departure = Abfahrt
wallet-end = Ende
wallet-venue = Ort
wallet-tier = Ticket
wallet-section = Block
wallet-row = Reihe
wallet-seat = Platz
wallet-details = Details
wallet-changes = Änderungen
wallet-changes-why = Dieses Ticket aktualisiert sich nicht von selbst. Ändert sich Termin oder Ort, fügen Sie es erneut hinzu. Nach einer Rückgabe oder Weitergabe ist der Code ungültig.
wallet-moved = Wenn Sie ein Ticket in der Wallet Ihres Handys haben, fügen Sie es erneut hinzu, um dort die neuen Angaben zu sehen.
embed-buy = Zu den Tickets
embed-details = Details ansehen
