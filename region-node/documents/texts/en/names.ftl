## Names on tickets
names = Names on the tickets
names-ahead = Tickets are personal. Before you pay, you name the person who uses each one.
names-why = Each ticket has the name of the person who uses it. Type it as in their identity document, because staff may compare the two. After the purchase, only the seller can correct a name.
names-label = Name on ticket { $number }
names-wrong = Type a name of at most 100 characters.
names-save = Save the names
names-saved = The names are saved. You can change them until you have the tickets.
names-before-card = Save the names first. Then you can enter your card.
accept-name = Your name for the ticket, as in your identity document
mail-names = Names on the tickets: { $names }
mail-names-missing = The names for the tickets are missing. Open your order and type them. Without them, we charge no card.
wallet-name = Name
door-compare-name = Compare the name on the ticket
