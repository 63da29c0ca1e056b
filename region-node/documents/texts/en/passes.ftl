### Passes, and the choice of a trip.

trip-from = From
trip-to = To
trip-show = Show prices
trip-backwards = Choose a destination that comes after your first stop
trip-changed = You chose other stops. Check the price, then continue.
trip-sold-out = This trip is sold out. Other parts of the route still have tickets.
trip-times = Departure and arrival: { $when }
pass-includes = Includes: { $tiers }
pass-valid = Valid: { $when }
left-over = No longer on sale
schedule = { $when }
