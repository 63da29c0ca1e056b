### Texts of the buyers' pages. Texts may contain HTML; values are escaped.
### A further language is a copy of this folder: see docs/operations/languages.md.

language-tag = en
language-name = English

## Numbers, money and time

digit-group = ,
digit-decimal = .
money = { $currency ->
    [EUR] €{ $amount }
    [GBP] £{ $amount }
    [USD] ${ $amount }
   *[other] { $currency } { $amount }
 }
weekday = { $weekday ->
    [1] Monday
    [2] Tuesday
    [3] Wednesday
    [4] Thursday
    [5] Friday
    [6] Saturday
   *[7] Sunday
 }
month = { $month ->
    [1] January
    [2] February
    [3] March
    [4] April
    [5] May
    [6] June
    [7] July
    [8] August
    [9] September
    [10] October
    [11] November
   *[12] December
 }
date = { $day } { month } { $year }
day-and-time = { weekday } { $day } { month } { $year }, { $time }
opening = { weekday } { $day } { month } { $year } at { $time }
short-weekday = { $weekday ->
    [1] Mon
    [2] Tue
    [3] Wed
    [4] Thu
    [5] Fri
    [6] Sat
   *[7] Sun
 }
short-month = { $month ->
    [1] Jan
    [2] Feb
    [3] Mar
    [4] Apr
    [5] May
    [6] Jun
    [7] Jul
    [8] Aug
    [9] Sep
    [10] Oct
    [11] Nov
   *[12] Dec
 }
short-date = { $day } { short-month } { $year }
short-day-and-time = { short-weekday } { short-date }, { $time }
day-of-row = <b>{ $day }</b> { short-month } <br>{ $year }
no-date-of-row = No date
with-doors = { $when } (doors open { $doors })
wait = { $low ->
    [0] less than a minute
   *[other] { $low } to { $high } minutes
 }
wait-hours = { $hours ->
    [one] about an hour
   *[other] about { $hours } hours
 }
left-minutes = { $minutes } min
left-hours = { $hours } h
left-days = { $days } days
tickets = { $quantity ->
    [one] 1 ticket
   *[other] { $quantity } tickets
 }

## Every page

my-tickets = My tickets
updated = Updated at { $time }.
updates-on = This page updates itself.
stop-updating = Stop updating
updates-off = This page no longer updates itself.
update-again = Update it again
offline = No connection. This page keeps trying.
price-promise = The price you see is the price you pay. No fees are added.

## Concerts

concerts = Concerts
search = Search
search-label = Name or place
search-none = No concert has “{ $search }” in its name or place.
more-concerts = More concerts
concerts-none = No concerts are announced at the moment.
row-open = <b>On sale now</b>, { $price }
row-announced = <b>On sale { $opens }</b>, { $price }
row-paused = <b>The sale is paused</b>
row-sold-out = <b>Sold out</b>
row-on-hold = <b>All on hold</b> until about { $time }
row-closed = <b>The sale is over</b>
row-cancelled = <b>Cancelled</b>
free = Free

## A concert

which-tickets = Which tickets would you like?
price-of-one = Prices are for one ticket. No fees are added.
second-choice = If these sell out before your turn
second-none = I do not want other tickets
any-quantity = Fewer tickets are fine too
join = Join the queue
wait-now = The wait is now <b>{ $wait }</b>. Joining is free: you pay when we hold tickets for you.
wait-unknown = Joining is free: you pay when we hold tickets for you.
wait-paused = <b>The sale is paused.</b> You can still join the queue, and you keep your place.
left-plenty = Available
left-few = Few left
left-none-here = All taken at the moment. Some may come back
left-sold-out = Sold out
on-hold = <b>All tickets are sold or on hold.</b>
on-hold-own = The tickets that you asked for are sold or on hold.
on-hold-until = Those that are not paid by about { $time } come back.
concert-opens = Tickets go on sale on { $opens }
concert-opens-today = Tickets go on sale today at { $time }
until-open = until the sale opens
prices = Prices
opens-prepare = Choose your tickets now, and press the button when the sale opens. It opens for everybody at the same moment. You need not reload.
opens-now = The sale is open.
opens-early = The sale was not open yet. Press the button again when it opens
opens-how = How it works
opens-step-1 = Come back to this page when the sale opens. It updates itself.
opens-step-2 = Choose your tickets and join the queue.
opens-limit = { $max ->
    [one] One person can buy 1 ticket.
   *[other] One person can buy { $max } tickets.
 }
concert-sold-out = Sorry, no tickets are left
concert-sold-out-why = All tickets are paid for. If somebody returns one, it goes on sale again on this page.
concert-closed = The sale is over
concert-closed-why = Tickets that were sold stay valid.
concert-cancelled = This concert is cancelled
concert-cancelled-why = All tickets are void. If you bought some, we send your money back. You need not do anything.
concert-no-guests = These tickets are not sold on this page
concert-no-guests-why = The organiser sells them only to people who sign in.

## Sign-in, challenge and identity document

sign-in = Sign in
sign-in-needed = You need an account for these tickets.
sign-in-mine = Do you have an account?
sign-in-first = Sign in to get these tickets
sign-in-first-why = The organiser sells them only to people with an account. You are not in the queue yet. After signing in, you come back to the tickets that you chose.
signed-in = You are signed in.
not-signed-in = You are not signed in
sign-in-declined = The sign-in was cancelled or refused. Your places and tickets are as they were.
sign-in-expired = This sign-in is too old, was used before, or began in another browser. Please sign in again. Your browser has to accept our cookies.
sign-in-unverified = Your account is not verified yet. Confirm your details, such as your phone number, in the settings of your account. Then sign in again.
sign-in-invalid = We could not confirm the answer of the sign-in service. Please sign in again.
sign-in-unavailable = The sign-in service does not work at the moment. Your places and tickets are safe. Please try again in a minute.
sign-in-busy = Too many people are signing in at once. Please try again in a few seconds.
sign-out = Sign out
signed-out = You are signed out
signed-out-why = Your places and tickets are kept, and you see them when you sign in again. On a shared device, sign out of the sign-in service too.
challenge = A short check before you join
challenge-why = Your browser solves a small calculation, which makes it costly to join thousands of times.
challenge-ahead = These tickets need JavaScript: your browser has to solve a small calculation before you join. Turn it on for this site, or use another browser.
challenge-needs-script = This needs JavaScript, which is not running. Turn it on for this site and reload the page, or use another browser.
challenge-solving = This takes a few seconds. Please keep the page open.
challenge-again = The last check took too long or was not accepted, so your browser does it again.
challenge-continue = Continue
human-check-why = Please show that you are a person. This keeps programs out of the queue.
human-check-first = Please finish this check first. Your request is then sent.
human-check-passed = You have passed the check for bots.
human-check-refused = The check took too long or was not accepted. Please do it again.
human-check-away = The service for this check does not answer at the moment. Please try again in a minute.
human-check-blocked = The check for bots could not run. Allow it in your content blocker, or use another browser or network.
human-check-contact = If it still does not work, please contact us: { $contact }
identity = Identity document
identity-why = These tickets are personal: bring this passport or identity card to the door. We store only a code that is calculated from its name and number.
identity-name = Full name, as on the document
identity-number = Number of the document
ended-limit-identity = { $max ->
    [one] One identity document is good for 1 ticket for this concert.
   *[other] One identity document is good for { $max } tickets for this concert.
 }
enter-identity-name = Enter the name as it is on your document
enter-identity-number = Enter the number of your document

## Errors in the form

problem = There is a problem
error-title = Error: { $title }
choose-tickets = Choose which tickets you would like
choose-quantity = Choose how many tickets you would like
limit-left = { $left ->
    [0] You already have as many tickets as one person can buy
    [one] You can buy 1 more ticket for this concert
   *[other] You can buy { $left } more tickets for this concert
 }
choose-adjacent = { $most ->
    [one] These seats are available only one at a time. Choose 1 ticket, or other tickets
   *[other] At most { $most } of these seats are next to each other. Choose fewer, or other tickets
 }
choose-in-draw = { $most ->
    [0] None of these tickets are in the draw. Choose other tickets
    [one] Only 1 of these tickets is in the draw. Choose 1 ticket, or other tickets
   *[other] Only { $most } of these tickets are in the draw. Choose fewer, or other tickets
 }
tickets-gone = These tickets have just sold out. Choose others
not-in-queue = You are not in the queue yet, and you have not been charged.

## In the queue

ahead = { $ahead ->
    [0] You are next
    [one] <b class="big">1</b> person is ahead of you
   *[other] <b class="big">{ $people }</b> people are ahead of you
 }
ahead-about = About <b class="big">{ $people }</b> people are ahead of you
turn-in = Your turn comes in <b>{ $wait }</b>.
turn-unknown = We do not know yet when your turn comes.
chance-likely = There are probably enough tickets for your place.
chance-unlikely = There are probably not enough tickets for your place
chance-unlikely-why = Some people do not pay: stay if you like.
keep-open = <b>Keep this page open.</b> Tickets go to those who are here.
preview = This is a preview. Only people with this link see it, and it sells nothing.
notice = Message from the organiser
paused = The sale is paused. You keep your place
paused-why = Nobody gets tickets until the sale goes on. Then the queue continues in the same order.
other-tickets = There are other tickets
other-tickets-how = You give up this place and join the queue again, at its end.
other-tier = { $quantity } × { $tier }, { $price }
asked-for = You asked for { tickets }
or-tier = or { $tier }
price-of-all = { $quantity ->
    [one] Price of one ticket. No fees are added.
    [2] Prices are for both tickets. No fees are added.
   *[other] Prices are for all { $quantity } tickets. No fees are added.
 }
next-steps = What happens next
next-step-1 = If you leave for more than a few minutes, others go before you. Come back, and you have your place again.
next-step-2 = When it is your turn, we hold { tickets } for you for { $minutes ->
    [one] 1 minute
   *[other] { $minutes } minutes
 }.
next-step-3 = You pay, and your tickets appear on this page.
leave = Leave the queue
leave-warning = You lose your place and cannot get it back.
offline-queued = No connection. Your place is kept, and this page keeps trying.

## E-mail

contact = { $state ->
    [draw] Get an e-mail with your result
    [queued] Get an e-mail when we hold tickets for you
   *[other] Get your tickets by e-mail
 }
contact-email = E-mail address
contact-button = Send me an e-mail
contact-given = { $state ->
    [draw] We will send you an e-mail with your result.
    [queued] We will send you an e-mail when we hold tickets for you.
    [held] We will send you your tickets by e-mail when you have paid.
   *[other] We are sending you your tickets by e-mail.
 }
contact-limited = We have sent many e-mails to this address, and can send the next one in { $minutes } minutes. Until then, keep an eye on this page. We always send tickets that you have paid for.
contact-change = Use another address
contact-no-time = An address does not replace this page. If you leave, we may write once to ask you back.
contact-wrong = Enter an e-mail address such as ann@example.org
contact-accents = Enter an address that has only the letters a to z, without accents, before the @
contact-name = Name (optional)
contact-name-wrong = Enter a name of at most 100 characters, or none
contact-reloads = Each update of this page empties the form.
contact-none = This shop sends no e-mails. You find everything on this page.
mail-returned = This payment bought no tickets. You get { $price } back
mail-attached = Your tickets are in the attached file.
mail-link = This link shows your order on any device, so keep it to yourself.
link-order = Your order
mail-found = Your tickets
mail-found-why = Your address was entered in “Find my tickets”. If that was not you, you need not do anything.
mail-reminder = Reminder
mail-reminder-text = Your concert is coming up. Please have your tickets ready at the entrance.
mail-moved = New date or venue
mail-former-date = The date was: { $date }
mail-former-venue = The venue was: { $venue }
mail-new-times = The times have changed. Please check the start, the end and when the doors open.
mail-moved-sold = Your tickets stay valid. The attached file has them with the new details.
mail-moved-listed = You keep your place on the waiting list. If the change does not suit you, please leave the list.
mail-moved-held = Please check the new details before you pay.
find = Find my tickets
find-how = Enter the e-mail address that you gave with your order. We send you a link to your tickets.
find-button = Send me the link
find-sent = Check your e-mail
find-sent-why = If there are tickets for this address, you get an e-mail for each order. If none arrives, look in your spam folder for this or an earlier one, or try another address.
find-incomplete = We cannot reach all orders right now. If yours does not arrive, try again later.
find-too-often = There were too many requests. Try again in a minute
find-no-mail = This shop sends no e-mails. Your tickets are in the browser with which you bought them.

## Tickets are held

held = { $quantity ->
    [one] 1 ticket is yours until { $time }
   *[other] { $quantity } tickets are yours until { $time }
 }
left-to-pay = left to pay
fees = Fees
fees-none = none
pay = Pay { $price }
take-free = { $quantity ->
    [one] Take the ticket
   *[other] Take the tickets
 }
pay-where = You pay on the page of our payment provider, and come back here.
changed-mind = Changed your mind?
unpaid-why = If you do not pay by { $time }, the next person gets the tickets and you are not charged.
give-back = Give the tickets back now
give-back-warning = You cannot undo this.
give-back-button = Give back { tickets }
offline-held = No connection. Your tickets are still held until { $time }.
time-left = Less than { $minutes ->
    [one] 1 minute
   *[other] { $minutes } minutes
 } left to pay.
pay-opens-seconds = Your tickets are safe. Payment opens in about { $count } seconds
pay-opens-minutes = Your tickets are safe. Payment opens in about { $count ->
    [one] 1 minute
   *[other] { $count } minutes
 }
pay-opens-why = Many people are paying at this moment. Your time to pay has not begun yet.
more-time = Do you need more time?
more-time-how = You can get 3 more minutes, once.
more-time-button = I need more time
refused = There is a problem: your bank refused the payment
refused-why = You have not been charged. You have { $minutes ->
    [0] less than a minute
    [one] 1 minute
   *[other] { $minutes } minutes
 }. Try again or use another card.
bank-slow = Your bank is still working on it. Your tickets are safe
bank-slow-why = You do not have to do anything. Your tickets appear here when the bank has agreed.
confirming = We are checking your payment. Your tickets are safe
confirming-why = If you have paid, your tickets appear here within a few seconds.
confirming-not-paid = Have you not paid yet?
confirming-back = Continue to the payment
checking = Your time to pay is over. We are checking whether you have paid
checking-why = If you have paid in time, your tickets appear here.

## Tickets

sold = You have { tickets }
sold-how = { $quantity ->
    [one] Show this code at the door.
   *[other] Each person shows one code at the door.
 }
ticket-of = Ticket { $number } of { $quantity }
ticket-qr = QR code of ticket { $number }
ticket-void = This ticket is no longer valid
ticket-refunded = This ticket was returned
ticket-used = This ticket was used at the door
keep-copy = Keep a copy
keep-copy-how = Save or print this page, in case your phone has no signal or no battery at the door. Paper works too.
calendar = Add the concert to your calendar
ticket-file = Save as PDF
refund = Return tickets
refund-which = Which tickets do you want to return?
refund-none = Choose at least one ticket
refund-price = You get { $price } back for each ticket.
refund-free = The tickets were free, so there is no money to send back.
refund-warning = Returned tickets stop working at once, also printed ones. You cannot undo this.
refund-confirm = Return these tickets
refund-keep = Keep all my tickets
receipt = Receipt
receipt-paid = Paid on { $time }
receipt-refunded = This order ended on { $time }
receipt-total = Total
receipt-number = Order number
receipt-back = Back to your order
receipt-print = You can print or save this page. It does not admit anybody.
one-ticket = Show only this ticket
all-tickets = Show all tickets of this order
paid = Paid { $price } on { $time }.
order-free = Free.

## The door staff's page

door = Check tickets
door-how = For staff at the entrance. Scan tickets with the camera of this phone. Start before the doors open: then it also works without a connection.
door-scripts = This page needs scripts.
door-token = Access code of the door staff
door-concert = Event or train
door-start = Start scanning
door-wrong-token = This access code is wrong, or has ended. Ask whoever runs the ticket shop.
door-no-connection = There is no connection. This phone needs one to begin.
door-no-camera = The camera cannot be used. Allow it in the settings of the browser.
door-old-browser = This browser cannot check tickets. Open the page with HTTPS in a current browser.
door-scan = Show a ticket to the camera
door-offline = No connection. Tickets used at other doors since <time></time> are not known here.
door-task = What a scan does
door-task-admit = Let guests in
door-task-exit = Let guests out
door-task-mistake = Undo one check-in
door-personal = Personal ticket. This page has not checked who shows it.
door-exit = Checked out
door-undone = Check-in undone
door-admits-again = The ticket can be used again.
door-unchanged = No change
door-not-used = This ticket is not checked in.
door-undo-offline = This needs a connection. Try again.
door-count = Inside: <b></b> of <b></b>
door-incomplete = A server does not answer. Some guests are missing here.
door-find = Find a guest
door-find-by = Name or order number
door-search = Search
door-too-short = Type at least three letters.
door-none-found = No ticket was found. Tickets have the name of their buyer.
door-more-found = Further tickets match. Type more of the name.
door-admit = Admit
door-given-away = Given away
door-no-answer = There was no answer. Search again to see whether the ticket is checked in.
door-back = Back
door-end = End
door-valid = Valid
door-used = Already used
door-used-at = Used at <time></time>
door-refused = Not valid
door-void = The ticket was refunded or cancelled, or its payment is disputed.
door-forged = This is not one of our tickets.
door-unknown = This ticket was never sold.
door-other-concert = This ticket is for another event or train.
door-other-day = This ticket is for another day or time.

## Other endings

not-charged = You have not been charged.
ended-sold-out = Sorry, no tickets are left
ended-sold-out-why = All tickets are paid for. If somebody returns one, it goes on sale again on <a href="{ $concert }">the concert’s page</a>.
ended-no-tickets = Sorry, you did not get tickets
reach = When people joined the queue
reach-tier = Last buyer of { $tier }
reach-you = You
reach-order = Tickets went to those who were there, in the order in which they joined.
reach-fewer = Later buyers went first only while you were away from this page, if fewer tickets were left than you asked for, or after your wait had ended.
ended-limit = This is more than one person can buy
ended-limit-why = { $max ->
    [one] One person can buy 1 ticket for this concert.
   *[other] One person can buy { $max } tickets for this concert.
 }
ended-elsewhere = You got tickets at your other place in the queue
ended-elsewhere-why = You had joined twice. The tickets are on the page of the other place.
ended-region-lost = Your place was lost, and there are no tickets for it
ended-region-lost-why = A serious fault destroyed our records of it. If you paid, we send all of your money back.
ended-closed = The sale ended before your turn
ended-closed-why = Nobody else gets tickets either.
ended-expired = Your time to pay is over
ended-expired-why = The tickets went to the next person.
ended-left = You left the queue
ended-wait = You are no longer in the queue
ended-wait-why = If you did not leave it yourself, we ended this wait to offer you tickets from <a href="{ $list }">the waiting list</a>.
ended-given-back = You gave the tickets back
ended-voided = You are no longer in the queue
ended-voided-why = A program asked for your place far too often.
ended-late = Your payment came too late. You get { $price } back
ended-refunded = Your tickets were returned. You get { $price } back
ended-cancelled = This concert is cancelled. You get { $price } back
ended-cancelled-why = If a payment of yours still arrives, we send it back.
refund-when = Banks usually show the money within 5 to 10 days. If yours does not, ask the organiser.
refund-failed = We could not send your money back
refund-failed-why = The refund did not reach your card or account. We still owe you the money. Please contact the organiser, who can send it again or pay it in another way.
join-again = Choose tickets again
other-concerts = Other concerts

## Everything that a person has

mine-none = You have no tickets and are in no queue
mine-why = This page shows what was bought with this browser.
mine-queued = <b>In the queue</b> for { tickets }
mine-held = <b>Pay now:</b> held until { $time }
mine-pay-opens = Your tickets are safe. Payment opens soon
mine-sold = <b>{ tickets }</b>
mine-ended = No tickets, not charged
mine-cancelled = <b>Concert cancelled</b>, you get your money back
mine-refunded = Tickets no longer valid
mine-away = In { $region }, not reachable now
mine-away-why = What you have there is kept, and appears here again.
mine-away-since = No answer since { $time }. What you have there is kept, and appears here again.

## Draws: the concert

row-draw-coming = <b>Draw: entry opens { $when }</b>, { $price }
row-draw-open = <b>Draw: enter until { $when }</b>, { $price }
draw-opens = Entry to the draw opens on { $opens }
draw-until-open = until the entry opens
draw-opens-step-1 = Come back at any time while the entry is open. There is no need to hurry.
draw-opens-step-2 = Choose your tickets and enter the draw. Then you can close the page.
draw-notice = These tickets are given out by a draw
draw-any-time = <b>It does not matter when you enter.</b> Everybody who enters before the close has the same chance.
draw-needs-card = Your entry counts only with a saved card. We charge it only if you win.
draw-notice-closed = The entry to the draw has closed
draw-notice-done = The draw has taken place
draw-queue-behind = If you did not enter, you queue behind its winners and reserves.
draw-time-opens = Entry opens
draw-time-closes = Entry closes
draw-time-draw = Draw
draw-link = How the draw works, and how to check it
draw-group = For a group, make one entry and leave this box empty: you then win all the tickets or none.
draw-enter = Enter the draw
draw-enter-free = Entering is free: you pay only if you win.

## Draws: an entry

draw-entered = You are in the draw
draw-entered-why = You can close this page. Your chance stays the same.
draw-closed-why = The entry has closed. You can close this page: your chance stays the same.
draw-until = until the draw
draw-card = You are not in the draw yet
draw-card-why = Your entry counts only if you save a card before the entry closes.
draw-drawing = The draw is taking place
draw-drawing-why = Your result appears here when the winners have their tickets. You do not have to do anything.
draw-awaits-region = The draw waits until all of our servers take part, so that every entry has the same chance. You keep your place.
draw-awaits-beacon = The draw waits for its public random value. You keep your place.
draw-paused = <b>The sale is paused.</b> Nobody gets tickets until it goes on.
draw-all-or-none = You win all these tickets or none.
draw-any-quantity = You also take fewer tickets.
draw-step-number = The draw puts everybody in a random order.
draw-step-hold = If you win, we hold your tickets for { $time }, and you pay on this page.
draw-step-charge = If you win, we charge your card. If that fails, you have { $time } to pay on this page.
draw-step-reserves = Tickets that winners do not pay for go to the next people in that order.
draw-minutes = { $minutes ->
    [one] 1 minute
   *[other] { $minutes } minutes
 }
draw-hours = { $hours } hours
draw-fair = You can check the draw
draw-fair-how = Between the close and the draw, this page saves the seals of the lists, if it is open and may run scripts. They show later that nobody changed the lists.
draw-seals-saved = This browser saved seals before the draw.
draw-seals-download = Download them
draw-withdraw = Withdraw my entry
draw-withdraw-warning = You then get no tickets with this entry. You can enter again until the entry closes.
draw-withdrawn = You withdrew your entry
draw-too-late = You are in the queue behind the draw
draw-too-late-why = The entry had closed when you joined. Your turn comes after the winners and reserves, if tickets are left.
draw-no-card = You are not in the draw
draw-won = You have won these tickets in the draw.
draw-reserve = You are on the reserve list
draw-reserve-why = If winners do not pay, their tickets go to the reserves in order. You pay only if you then want them.
draw-reserve-unlikely = There are probably not enough tickets for your place.
draw-reserve-over = You were on the reserve list, but too few tickets came back. You have not been charged.
draw-won-unserved = But a fault kept these tickets from reaching you. You have not been charged.
draw-lost = Sorry, you did not win the draw
draw-other-won = Another of your entries has won
draw-other-reserve = You are a reserve with another entry
draw-other-where = You find that entry under “My tickets”. This one has ended, and costs nothing.
draw-check-link = See your number and check the draw
mine-entered = <b>In the draw</b> for { tickets }
draw-wishes = Rank your wishes
draw-wishes-how = You win at most once: the first wish for which tickets are left at your turn. The ranking does not change your turn.
draw-wish = Wish
draw-wishes-save = Save this ranking
draw-wishes-saved = Your ranking is saved.
draw-wishes-until = You can change the ranking until the entry closes.

## Draws: the result and its proof

draw-place = Your number put you in place { $place } of { $count ->
    [one] 1 person
   *[other] { $people } people
 }.
draw-place-about = Your number put you at about place { $place } of { $people } people.
draw-turn-ran-out = The tickets ran out before your turn, after { $count ->
    [one] 1 winner
   *[other] { $people } winners
 }.
draw-turn-too-few = At your turn, too few of the tickets that you asked for were left.
draw-turn-won = At your turn, tickets that you asked for were left.
draw-turn-other = At your turn, another of your wishes got tickets, and a person wins only once.
draw-why-entered = You get your number in the draw. It depends only on you and on a public random value, not on when or where you entered.
draw-why-too-late = You joined after the entry had closed, so you have no number.
draw-why-fault = A fault kept your entry out of the sealed list, so you have no number.
draw-why-skipped = A fault cut off the server that has your entry. The draw went on without it, so your entry could not win.
draw-why-withdrawn = Your entry had ended before the close, so you have no number.
draw-why-no-card = No card was saved before the entry closed, so your entry does not count.
proof = Check the draw
proof-entry = Your entry in the draw
proof-back = Back to your entry
proof-own = If you entered, your own number is on the page of your entry:
proof-announced = The entry has not opened yet.
proof-open = Entries are being collected.
proof-closed = The entry has closed, and the lists are being sealed.
proof-sealed = The list is sealed. The draw waits for its random value and for the lists of all regions.
proof-drawn = The winners are drawn, and are getting their tickets.
proof-done = The draw has taken place.
proof-how = How the draw works
proof-how-seal = After the close, each region publishes a seal of its list of entries. Any change to the list would change the seal.
proof-how-number = Then a random value is published, from which everybody’s number follows.
proof-per-user = Each account or guest has one number.
proof-per-identity = Each identity document has one number.
proof-per-card = Each card has one number.
proof-how-order = The lowest number comes first. Each person gets their first wish for which enough tickets are left.
proof-winners = Winners: { $won } of { $people }.
proof-seals = Seals
proof-seals-none = They appear here after the entry closes.
proof-seals-now = Download the seals now, before the draw
proof-seal-entries = { $count ->
    [one] 1 entry
   *[other] { $entries } entries
 }
proof-seal-late = Sealed late: the random value was already public, so this list proves nothing.
proof-seal-missing = Missing
proof-seal-missing-why = This list did not arrive in time. Its entries did not take part in this result.
proof-seal-skipped = On { $time }, the seller decided to go on without waiting for this region. The random value may have been public by then.
proof-beacon = Random value
proof-drand = It comes from drand, a public service that this shop does not control. Compare it with the signature there:
proof-own-beacon = <b>This shop does not use the public service drand.</b> Whoever runs its source can know the value in advance.
proof-round = Round { $round }
proof-unchecked = What this page does not check
proof-unchecked-why = It does not check the signature of the random value, the other entries, your place or the winners. And it comes from the shop. This command checks the whole draw on your own computer:
proof-file = Download the public file of the draw
proof-file-later = The public file that it needs appears here after the draw.
proof-without-seals = If you saved no seals before the draw, leave out <code>--seals seals.txt</code>.
proof-limits = What a draw cannot prove
proof-limit-people = That each entry belongs to a different, real person. Invented entries look like all others.
proof-limit-entries = That no entry was left out before the seal. You would see that yours is missing, but could not prove it.
proof-limit-tickets = That the winners got their tickets, or that all tickets were in the draw.
proof-values = All values
proof-terms = Terms: the round and the tickets
proof-winners-root = Hash of the winners
proof-wish = Wish { $rank }: { $tier }
proof-line = Your line in the list
proof-path = Path from your line to the seal
proof-number = Your number
checks = Checked by your browser
checks-no-script = Nothing: that needs scripts. You can check the draw with the command below.
check-failed = A check has failed: do not trust this draw
check-failed-why = The values on this page contradict each other, or what this browser saved earlier. Keep this page and the saved seals, and tell the organiser.
check-entry-passed = Your entry is what you asked for.
check-entry-failed = Your entry is missing, or is not what you asked for.
check-path-passed = It is in the sealed list.
check-path-failed = It is not in the sealed list.
check-number-passed = Your number follows from the random value.
check-number-failed = Your number does not follow from the random value.
check-seals-passed = The seals are those that this browser saved before the draw.
check-seals-failed = The seals or terms are not those that this browser saved before the draw.
check-seals-partly = This browser saved only some seals before the draw. Those are unchanged.
check-seals-unsaved = Not checked: whether the lists were sealed before the draw. This browser saved no seals then.
check-seals-early = Nothing is sealed yet. Have this page open between the close and the draw, and it saves the seals.

## Error pages

not-found = There is nothing at this address
not-found-why = Look for the concert in the list.
not-owner = This page belongs to another phone or browser
not-owner-why = Open it where you joined the queue, or with the whole link in your latest e-mail. Your place and your tickets are safe.
overloaded = Too many people at once
overloaded-why = Please try again in a few seconds.
overloaded-join = Too many people at once. You are not in the queue yet
overloaded-place = Too many people at once. Your place is kept
away = We cannot reach your place right now. It is safe
away-why = This page keeps trying.
away-since = We have not reached it since { $time }. This page keeps trying.
join-here = Join here instead
join-here-why = If you have no tickets yet, you can also join the queue here. You keep both places until one of them gets tickets.
unavailable = This page is not available right now
unavailable-why = Please try again in a minute. You have not been charged.
too-soon = You can join again in { $minutes ->
    [one] 1 minute
   *[other] { $minutes } minutes
 }
too-soon-why = You had tickets on hold twice and did not pay for them.
other-site = Please start again on the concert’s page
other-site-why = This request did not come from our own page. Nothing was changed.
cookies = Your browser does not accept our cookie
cookies-why = Without it we cannot keep your place in the queue. Allow cookies for this site, then try again.
failed = Something went wrong on our side
failed-why = Try again. If you were paying, look at your reservation first.
too-late = This is no longer possible
try-again = Try again
join-unconfirmed = Your place is not confirmed yet.
resending = This page tries again by itself.
to-concerts = All concerts

## Saved cards, and mails about a draw

card = Save a card to enter
card-why = You enter the card on the page of our payment provider, and come back here. Nothing is charged now.
card-needs-number = In this draw, each card number counts once. Type the number of a card:
    a bank account or a payment method from Link may not count.
card-rejected = There is a problem: we got no card number. Save another card
card-consent = By continuing, you agree that we charge this card once, with at most <b>{ $price }</b>, if you win. If you do not win, you pay nothing. We delete the card when the sale ends.
card-button = Agree and save a card
card-saved = Your card is saved
card-saved-why = If you win, we charge it once, with at most <b>{ $price }</b>. If you do not win, you pay nothing.
card-renew = Your card is saved, but a win can now cost more
card-renew-why = You agreed to at most { $price }. You are in the draw either way: if a win costs more, we ask you to pay it yourself in time.
card-renew-button = Agree to { $price }
card-charging = We are charging your saved card. Your tickets are safe
card-charging-why = You do not have to do anything. Your tickets appear here when your bank has agreed.
card-refused = There is a problem: your saved card was refused
card-refused-why = The payment failed, or your bank wants you to confirm it. You have not been charged. Pay by { $time } to keep your tickets, with the same card or another one.
card-above-consent = We do not charge your saved card, because these tickets cost more than you agreed to.
mail-won = { $quantity ->
    [one] You have won 1 ticket in the draw
   *[other] You have won { $quantity } tickets in the draw
 }
mail-won-pay = Pay by { $time }.
    After that, the next person gets the tickets and you are not charged.
mail-won-take = Confirm them by { $time }.
    After that, the next person gets the tickets.
mail-won-soon = The tickets are on hold for you. The link shows when you can pay, and how long.
mail-won-card = We are charging your saved card, and then send you the tickets. If your bank refuses, you get another e-mail and can still pay.
mail-card-refused = Pay now: your saved card was refused
mail-card-refused-why = You have won in the draw, but the payment failed or needs your confirmation.
    You can use the same card or another one.
mail-reserve = You are a reserve in the draw
mail-reserve-why = Your number did not win, but you still have a chance: tickets that winners do not pay for go to the reserves, in the order of the draw. We send you an e-mail if it is your turn.
mail-reserve-skipped = A fault cut off the server that has your entry. The draw went on without it, so your entry could not win. You still have a chance as a reserve. We send you an e-mail if it is your turn.
mail-reserve-card = We do not charge your saved card. If it is your turn, you decide whether to pay.
mail-lost = Sorry, you have not won in the draw
mail-lost-why = Everybody got a random number, and the lowest numbers chose first.
    No tickets were left for your entry.
mail-lost-card = You have not been charged. We delete your saved card when the sale ends.
mail-no-card = Your entry was not in the draw
mail-no-card-why = It needed a saved card, and none was saved before the entry closed.
mail-check-draw = See your entry and check that the draw was fair:
