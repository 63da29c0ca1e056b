### Numbered seats.

seat-in-section = Section { $section }
seat-in-row = Row { $row }
seat-names = { $count ->
    [one] Seat { $seats }
   *[other] Seats { $seats }
 }
# A page keeps row and seats on one line if they fit.
seat-place = { $section }, <span class="in-row">{ $seats }</span>
# Between the numbers of seats, between row and seats, and between two rows.
seat-names-gap = {", "}
seat-parts-gap = {", "}
seat-rows-gap = {"; "}
seat-space-alone = { $seat } is a wheelchair space. Its ticket admits 1 person.
seat-space-with = { $seat } is a wheelchair space. Its ticket admits <b>{ $people } people</b>. { $people ->
    [2] Companion
   *[other] Companions
 }: { $seats }

seats-numbered = Numbered seats
seats-wheelchair = One ticket is one wheelchair space with its companion seats, if it has any. These companions need no ticket.
seats-promise = You get the best available seats, next to each other. You see them before you pay.
seats-waiting = You are waiting for { $quantity } seats next to each other. Single seats may go to people behind you.
seats-waiting-any = Your seats will be next to each other. If there are not { $quantity } together, you get fewer.
seats-none-together = Sorry, there are no { $quantity } seats left next to each other
seats-none-together-why = The seats of one order are always together. You may still get fewer tickets on <a href="{ $concert }">the concert’s page</a>.
seats-reach-fewer = Later buyers went first only while you were away from this page, if too few free seats were side by side, or after your wait had ended.
seats-returned = Returned: { $seats }

seat-map = Where you sit
seat-map-label = Plan of the hall. Marked: { $seats }
seat-map-stage = Stage

door-section = Section
door-row = Row
door-seat = Seat
door-admits = Wheelchair space.<br> People to admit:
door-companions = Companions:

pick-other = Choose other seats
pick-promise = Unless you choose seats, you get the best available ones, next to each other. You see them before you pay.
pick-safe = You keep them until the new ones are yours.
pick-keep = Keep these seats
pick-take = Take these seats
pick-getting = We are reserving the seats that you chose.

pick-hint = Tap the seats that you want, next to each other.
pick-keys = Seats. Arrow keys move, Space chooses, Escape shows the whole hall.
pick-all = All
pick-zoom-in = Zoom in
pick-zoom-out = Zoom out
pick-count = Free seats: { $seats }
pick-key-taken = Not available
pick-key-chosen = Chosen
pick-key-own = Yours now

pick-list = Choose from a list of rows
pick-more-rows = More seats
pick-none = No other free seats fit your order at the moment.

pick-gone = Somebody else has just taken one of the seats that you chose. Please choose others.
pick-single = Please do not leave a single free seat beside yours.
pick-narrow = Too few free seats are next to each other there.
pick-most = One order cannot have more seats.
pick-closed = Other people are waiting for tickets, so some seats cannot be chosen at the moment.
pick-unfit = The seats that you chose do not match your tickets. Please choose again.
pick-final = You cannot choose other seats, because the payment has begun.
pick-too-often = You cannot change the seats of this order again.
mail-reseated = Your seats have changed
pick-failed = We could not get the seats that you chose. Try again, or choose others.
