### Parts of the mails.

mail-open-tickets = Open my tickets
mail-open-order = Open my order
mail-open-entry = Open my entry
mail-open-concert = See the concert
mail-open-document = Open in the shop
mail-code-picture = Code for the door. It is also in the attached PDF file.
mail-other-browser = If you continue in another browser, we first send you a code.

## Voided tickets
mail-voided-why = No money has been refunded. If you have a question, please ask the organiser.

## Transfers
accept-email-why = Optional: with your address, we also send you the ticket, and write if the concert is moved or cancelled.
mail-given = Your ticket has a new owner
mail-received = You were given a ticket
mail-received-more = To give this ticket to somebody else, open “My tickets” in the browser in which you accepted it.
mail-received-void = The ticket that you were given is no longer valid. Any refund goes to the person who bought it.
mail-received-ended = Your ticket is no longer valid

## A waiting buyer is away
mail-place-kept = Come back, your place is kept
mail-place-kept-why = Tickets go to people who are there, and your page of the queue is no longer open. Your place is kept. You still have a chance, but we cannot promise you tickets. Go back to the queue, and keep the page open.
back-to-queue = Back to the queue
