### Texts of the buyers' pages. Texts may contain HTML; values are escaped.
### A further language is a copy of this file, listed in `src/texts.rs`.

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
day-of-row = <b>{ $day }</b> { $month ->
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
 } <br>{ $year }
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
row-open = <b>On sale now</b>, from { $price }
row-announced = <b>On sale { $opens }</b>, from { $price }
row-paused = <b>The sale is paused</b>
row-sold-out = <b>Sold out</b>
row-closed = <b>The sale is over</b>
row-cancelled = <b>Cancelled</b>
row-free = <b>On sale now</b>, free
free = Free

## A concert

which-tickets = Which tickets would you like?
how-many = How many?
price-of-one = Prices are for one ticket. No fees are added.
total = { $quantity } × { $tier }: <b>{ $price }</b> in total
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
concert-opens = Tickets go on sale on { $opens }
concert-opens-today = Tickets go on sale today at { $time }
until-open = until the sale opens
prices = Prices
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
next-step-1 = You can close this page. Your place is kept.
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
    [queued] Get an e-mail when it is your turn
   *[other] Get your tickets by e-mail
 }
contact-email = E-mail address
contact-button = Send me an e-mail
contact-given = { $state ->
    [queued] We will send you an e-mail when it is your turn.
    [held] We will send you your tickets by e-mail when you have paid.
   *[other] We are sending you your tickets by e-mail.
 }
contact-change = Use another address
contact-wrong = Enter an e-mail address such as ann@example.org
contact-accents = Enter an address that has only the letters a to z, without accents, before the @
contact-name = Name (optional)
contact-name-wrong = Enter a name of at most 100 characters, or none
contact-optional = Without an address, your tickets are only in this browser.
contact-reloads = Each update of this page empties the form.
contact-none = This shop sends no e-mails. You find everything on this page.
mail-returned = This payment bought no tickets. You get { $price } back
mail-attached = Your tickets are in the attached file.
mail-link = This link shows your order on any device, so keep it to yourself.
link-cannot-pay = To pay, use the browser with which you joined the queue.
link-cannot-return = To return tickets, use the browser with which you bought them.
link-order = Your order
mail-found = Your tickets
mail-found-why = Your address was entered in “Find my tickets”. If that was not you, you need not do anything.
mail-moved = New date or venue
mail-former-date = The date was: { $date }
mail-former-venue = The venue was: { $venue }
mail-moved-sold = Your tickets stay valid. The attached file has them with the new details.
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
refunded-some = You returned { tickets }. You get { $price } back
receipt = Receipt
receipt-paid = Paid on { $time }
receipt-refunded = Returned on { $time }. You get the money back.
receipt-total = Total
receipt-number = Order number
receipt-back = Back to your order
receipt-print = You can print or save this page. It does not admit anybody.
one-ticket = Show only this ticket
all-tickets = Show all tickets of this order
paid = Paid { $price } on { $time }. This page stays at this address.
order-free = Free. This page stays at this address.

## The door staff's page

door = Check tickets
door-how = For staff at the entrance. Scan tickets with the camera of this phone. Start before the doors open: then it also works without a connection.
door-scripts = This page needs scripts.
door-token = Access code of the door staff
door-concert = Concert
door-start = Start scanning
door-wrong-token = This access code is wrong. Ask whoever runs the ticket shop.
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
door-end = End
door-valid = Valid
door-used = Already used
door-used-at = Used at <time></time>
door-refused = Not valid
door-void = The ticket was refunded, or its payment is disputed.
door-forged = This is not one of our tickets.
door-unknown = This ticket was never sold.
door-other-concert = This ticket is for another concert.

## Other endings

not-charged = You have not been charged.
ended-sold-out = Sorry, no tickets are left
ended-sold-out-why = All tickets are paid for. If somebody returns one, it goes on sale again on <a href="{ $concert }">the concert’s page</a>.
reach = When people joined the queue
reach-tier = Last buyer of { $tier }
reach-you = You
reach-order = Everybody had their turn in the order in which they joined.
reach-fewer = At your turn, fewer tickets were left than you asked for.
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
ended-given-back = You gave the tickets back
ended-voided = You are no longer in the queue
ended-voided-why = A program asked for your place far too often.
ended-late = Your payment came too late. You get { $price } back
ended-refunded = Your tickets were returned. You get { $price } back
ended-cancelled = This concert is cancelled. You get { $price } back
ended-cancelled-why = If a payment of yours still arrives, we send it back.
refund-when = Banks usually show the money within 5 to 10 days. If yours does not, ask the organiser. Money that you already got back for these tickets counts towards the amount.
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
mine-refunded = Tickets returned
mine-away = In { $region }, not reachable now
mine-away-why = What you have there is kept, and appears here again.
mine-away-since = No answer since { $time }. What you have there is kept, and appears here again.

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
resending = This page tries again by itself.
to-concerts = All concerts
