### Wallet passes, and the snippet for the seller's site.

wallet-apple = Add to Apple Wallet
wallet-google = Add to Google Wallet
wallet-failed = We cannot add this ticket to your wallet
wallet-failed-why = Your ticket is still valid. Try again later, or show its page or PDF file at the door.
wallet-busy = Your pass needs a moment
wallet-busy-why = Many tickets are being added right now. This page tries again by itself. Your ticket is also valid without the pass.
wallet-back = Back to the ticket
wallet-start = Start
wallet-departure = Departure
wallet-end = End
wallet-venue = Venue
wallet-tier = Ticket
wallet-section = Section
wallet-row = Row
wallet-seat = Seat
wallet-details = Details
wallet-changes = Changes
wallet-changes-why = This pass does not update itself. If the date or venue changes, add the ticket again. After a return or transfer, its code admits nobody.
wallet-moved = If you have a ticket in your phone’s wallet, add it again to see the new details there.
embed-buy = Get tickets
embed-details = See details
