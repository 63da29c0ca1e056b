### A second choice of tickets, and the terms at the button that orders.

other-choice-held = You already hold { tickets }
other-choice-queued = You are already in the queue for { tickets }
other-choice-entered = You are already in the draw for { tickets }
other-choice-keep = Keep this choice
other-choice-new = Your new choice
other-choice-take = Take the new choice
other-choice-give-back = You give back the tickets that you hold, and ask anew. People who are waiting are served first.
other-choice-replace = The new choice replaces your entry.
other-choice-paying = You cannot change now, because your payment is being processed.
other-choice-unavailable = These tickets are not on sale now.
other-choice-wait = You have left tickets unpaid before. If you give these back too, you can choose again only after { $minutes } minutes.

no-withdrawal = You have no statutory right of withdrawal, because these tickets are for an event on a fixed date.
conditions = Conditions: { $conditions }
conditions-changed = The conditions have changed. Please read them before you continue.
