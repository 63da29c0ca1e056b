### Texts of a train. They replace those of the same name in the other files.

code-wrong = This code is not valid for this train. Check it and try again
code-only-why = The train company sells them only to people who have a code.
not-online-why = Ask the train company or the box office.
refund-at-box-office = You paid at the box office, so no money comes by itself. Ask the train company for it.
code-revoked = The train company has withdrawn this code
invoice-admission = Travel on { $concert }
mail-open-concert = See the train
mail-voided-why = No money has been refunded. If you have a question, please ask the train company.
accept-email-why = Optional: with your address, we also send you the ticket, and write if the train is moved or cancelled.
with-doors = { $when } (boarding from { $doors })
concerts = Start page
concert-cancelled = This train is cancelled
concert-no-guests-why = The train company sells them only to people who sign in.
sign-in-first-why = The train company sells them only to people with an account. You are not in the queue yet. After signing in, you come back to the tickets that you chose.
identity-why = These tickets are personal: bring this passport or identity card on the trip. We store only a code that is calculated from its name and number.
ended-limit-identity = { $max ->
    [one] One identity document is good for 1 ticket for this train.
   *[other] One identity document is good for { $max } tickets for this train.
 }
limit-left = { $left ->
    [0] You already have as many tickets as one person can buy
    [one] You can buy 1 more ticket for this train
   *[other] You can buy { $left } more tickets for this train
 }
notice = Message from the train company
mail-reminder-text = Your trip is coming up. Please have your tickets ready on the train.
mail-moved = New date or station
mail-former-venue = The station was: { $venue }
mail-new-times = The times have changed. Please check departure and arrival.
sold-how = { $quantity ->
    [one] Show this code on the train.
   *[other] Each person shows one code on the train.
 }
ticket-used = This ticket was checked on the train
keep-copy-how = Save or print this page, in case your phone has no signal or no battery on the train. Paper works too.
calendar = Add the trip to your calendar
receipt-print = You can print or save this page. It is not a ticket.
ended-sold-out-why = All tickets are paid for. If somebody returns one, it goes on sale again on <a href="{ $concert }">the train’s page</a>.
ended-limit-why = { $max ->
    [one] One person can buy 1 ticket for this train.
   *[other] One person can buy { $max } tickets for this train.
 }
ended-cancelled = This train is cancelled. You get { $price } back
refund-when = Banks usually show the money within 5 to 10 days. If yours does not, ask the train company.
refund-failed-why = The refund did not reach your card or account. We still owe you the money. Please contact the train company, who can send it again or pay it in another way.
other-concerts = More offers
mine-cancelled = <b>Train cancelled</b>, you get your money back
not-found-why = Look for the train in the list.
other-site = Please start again on the train’s page
to-concerts = Start page
access-box-office = The box office has issued these tickets. To return them, please contact the train company.
order-void-why = Please ask the train company, and name your order number.
ticket-cancelled = The train company cancelled this ticket
refund-by-seller = The train company cancelled { tickets }
price-proof = Show on the train: { $proof }
about-concert = About this train
box-tier-changed = An order is for one class, so we removed your other tickets.
choose-one-tier = Choose tickets in one class only, and set the others to 0
transfer-money = The link moves no money. If the train is cancelled, the person who bought the ticket gets its price back.
transfer-not-allowed = The train company does not allow it, or not any more.
transfer-used = It was checked on the train.
transfer-region-lost = The ticket is valid, but after a failure on our side it cannot get another owner. Please ask the train company.
accept-where = Accept it on the phone that you take on the train. You find it there under “My tickets”.
ticket-received = This ticket was given to you. If the train is cancelled, the person who bought it gets the money. If you gave us no address, look at this page for changes of date or station.
list-free = It is free. We write only about this train.
wallet-failed-why = Your ticket is still valid. Try again later, or show its page or PDF file on the train.
wallet-start = Departure from the first stop
wallet-venue = Station
wallet-changes-why = This pass does not update itself. If the date or station changes, add the ticket again. After a return or transfer, its code admits nobody.
schedule = From the train’s first stop: { $when }
ticket-terms-return-own = You can return a ticket for its full price until its trip begins.
ticket-terms-return-own-until = You can return a ticket for its full price until its trip begins, but only until { $time }.
