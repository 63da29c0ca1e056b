### Texts of a gate's pages. They replace those of the same name in the other files; the names that
### begin with `visit` are new. None speaks of tickets or money.

## Every page

my-tickets = My visits
price-promise = This is the waiting room of the shop.
to-concerts = Start page
notice = Message from the shop

## The gate

row-open = <b>Waiting room</b>, open now
row-announced = <b>Waiting room</b>, opens { $opens }
row-paused = <b>Waiting room</b>, paused
row-sold-out = <b>Waiting room</b>, closed
row-closed = <b>Waiting room</b>, closed
row-cancelled = <b>Waiting room</b>, closed
visit-why = The shop lets in a limited number of visitors at a time. When it is your turn, we take you there.
wait-now = The wait is now <b>{ $wait }</b>. If you have joined before, you keep your place.
wait-unknown = If you have joined before, you keep your place.
wait-paused = <b>The queue is paused.</b> You can still join it, and you keep your place.
concert-opens = The queue opens on { $opens }
concert-opens-today = The queue opens today at { $time }
until-open = until the queue opens
opens-prepare = Press the button when the queue opens. It opens for everybody at the same moment. You need not reload.
opens-now = The queue is open.
opens-early = The queue was not open yet. Press the button again when it opens
opens-step-1 = Come back to this page when the queue opens. It updates itself.
opens-step-2 = Join the queue.
opens-limit = When it is your turn, we take you to the shop.
concert-sold-out = The waiting room is closed
concert-sold-out-why = It lets no more visitors into the shop.
concert-closed = The waiting room is closed
concert-closed-why = It lets no more visitors into the shop.
concert-cancelled = The waiting room is closed
concert-cancelled-why = The shop has cancelled this opening.
concert-no-guests = You cannot join on this page
concert-no-guests-why = The shop lets in only people who sign in.
tickets-gone = The queue takes nobody at the moment
not-in-queue = You are not in the queue yet.

## Sign-in, challenge and identity document

sign-in-needed = You need an account to join.
sign-in-first = Sign in to join
sign-in-first-why = The shop lets in only people with an account. You are not in the queue yet. After signing in, you come back here.
sign-in-declined = The sign-in was cancelled or refused.
sign-in-unavailable = The sign-in service does not work at the moment. Please try again in a minute.
challenge-ahead = You need JavaScript: your browser has to solve a small calculation before you join. Turn it on for this site, or use another browser.
identity-why = The shop asks for a passport or identity card, so that each person joins only once. We store only a code that is calculated from its name and number.

## In the queue

chance-likely = This page then takes you to the shop.
paused = The queue is paused. You keep your place
paused-why = Nobody is let in at the moment. Afterwards the queue continues in the same order.
asked-for = You asked for a visit
keep-open = <b>Keep this page open.</b> The shop lets in those who are here.
next-step-2 = A visit lasts up to { $minutes } minutes.
next-step-3 = If you need more time, you can join the queue again afterwards.

## A visit

visit-begins = It is your turn
visit-begins-why = We are taking you to the shop. Your visit ends by { $time }.
visit-runs = Your visit ends by { $time }
visit-runs-why = Until then you can go to the shop without queueing again.
visit-refused = The shop did not let you in
visit-refused-why = Your visit ends by { $time }. Allow cookies for the shop, and try again. If that does not help, please tell the shop.
visit-unavailable = We cannot take you to the shop right now
visit-unavailable-why = This page keeps trying. Your visit ends by { $time }.
visit-ending = Your visit is almost over
visit-ending-why = It is too late to enter the shop again. If you are still in it, you can go on for a moment. From { $time } you can join the queue again here.
visit-over-why = In a moment you can join the queue again here.
visit-enter = Go to the shop
visit-return = Back to the shop

## Endings

not-charged = This place in the queue has ended.
ended-expired = Your visit has ended
ended-expired-why = To go back to the shop, join the queue again.
ended-given-back = Your visit has ended
ended-sold-out = Sorry, your turn did not come
ended-sold-out-why = <a href="{ $concert }">The waiting room’s page</a> shows whether you can join again.
ended-limit = You already have a visit
ended-limit-why = You can join again when it has ended.
ended-limit-identity = This identity document is in use for another visit.
ended-elsewhere = Your turn came at your other place in the queue
ended-elsewhere-why = You had joined twice. You find that place under “My visits”.
ended-region-lost = Your place was lost
ended-region-lost-why = A serious fault destroyed our records of it.
ended-closed = The waiting room closed before your turn
ended-closed-why = It lets no more visitors into the shop.
ended-cancelled-why = The shop has cancelled this opening.
join-again = Join the queue again
mine-why = This page shows the places and visits of this browser.
mine-queued = <b>In the queue</b> for a visit
mine-entered = <b>In the draw</b> for a visit
mine-held = <b>Your turn:</b> the visit ends by { $time }
mine-ended = Ended

## Draws

row-draw-coming = <b>Waiting room with a draw</b>: entry opens { $when }
row-draw-open = <b>Waiting room with a draw</b>: enter until { $when }
draw-opens-step-2 = Enter the draw, and have the page open when it takes place.
draw-notice = A draw decides who visits the shop first
draw-enter-free = If you have entered before, you keep your entry.
draw-entered-why = Have this page open at the time of the draw. Your visit begins at your turn, even if you are away.
draw-closed-why = The entry has closed. Keep this page open: your visit begins at your turn, even if you are away.
draw-drawing-why = Keep this page open. It takes you to the shop, or shows your result.
draw-paused = <b>The queue is paused.</b> Nobody is let in until it goes on.
draw-step-hold = If you win, this page takes you to the shop. A visit lasts up to { $time }.
draw-step-reserves = As visits end, the next people in that order are let in.
draw-withdraw-warning = This entry then gets no visit. You can enter again until the entry closes.
draw-too-late-why = The entry had closed when you joined. Your turn comes after the winners and reserves.
draw-reserve-why = As visits end, the reserves are let in, in order. Keep this page open: it takes you to the shop.
draw-reserve-over = You were on the reserve list, but too few places became free.
draw-won-unserved = But a fault kept you from being let in.
draw-other-where = You find that entry under “My visits”. This one has ended.
draw-wishes-how = You win at most once: the first wish for which a place is left at your turn. The ranking does not change your turn.
draw-turn-ran-out = The first places were taken before your turn, by { $count ->
    [one] 1 winner
   *[other] { $people } winners
 }.
draw-turn-too-few = At your turn, no place was left.
draw-turn-won = At your turn, a place was left.
draw-turn-other = At your turn, another of your wishes won, and a person wins only once.
proof-drawn = The winners are drawn, and are being let in.
proof-how-order = The lowest number comes first. People win as long as places are left.
proof-limit-tickets = That the winners were let in, or that all places were in the draw.
proof-terms = Terms: the round and the places

## Error pages

not-found-why = Please start again at the shop.
not-owner-why = Open it where you joined the queue. Your place is safe.
join-here-why = You can also join the queue here. You keep both places until it is your turn at one of them.
unavailable-why = Please try again in a minute.
too-soon-why = There were too many requests from you.
other-site = Please start again at the shop
failed-why = Please try again.
