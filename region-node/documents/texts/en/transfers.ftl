### Transfers and the terms of returns.

## Terms, before and after the purchase
ticket-terms = Returns and transfers
ticket-terms-return = You can return tickets for their full price.
ticket-terms-return-until = You can return tickets for their full price until { $time }.
ticket-terms-return-own = You can return a ticket for its full price until it becomes valid.
ticket-terms-return-own-until = You can return a ticket for its full price until it becomes valid, but only until { $time }.
ticket-terms-return-ended = Tickets cannot be returned any more. Returns ended on { $time }.
ticket-terms-return-never = Tickets cannot be returned.
ticket-terms-return-if-listed = A return is possible only while somebody on the waiting list needs these tickets.
ticket-terms-return-if-wanted = A return is possible only while somebody else is waiting for the same kind of ticket, or that kind is sold out.
ticket-terms-transfer = You can give an unused ticket to somebody else with a link.
ticket-terms-transfer-until = You can give an unused ticket to somebody else with a link until { $time }.
refund-unwanted = Nobody is waiting for these tickets now
refund-unwanted-why = Your tickets stay valid. Try again later.
refund-seats-unwanted = Other buyers need more seats next to each other. Choose more tickets, or try again later
refund-back = Back to my tickets

## The owner makes a link
transfer = Give this ticket away
transfer-how = Make a link and send it to the person who is to get the ticket. The first person who accepts the link owns the ticket.
transfer-warning = Once the link is accepted, your code for this ticket stops working, also on paper. Only the new owner can give the ticket back.
transfer-money = The link moves no money. If the concert is cancelled, the person who bought the ticket gets its price back.
transfer-make = Make a link
transfer-back = Back to the ticket
transfer-open = Send this link
transfer-open-how = Anybody who has the link can take the ticket, so send it to one person only. The ticket is yours until it is accepted.
transfer-link = Link to the ticket
transfer-withdraw = Withdraw the link
transfer-withdrawn = The link no longer works. The ticket is still yours.
transfer-impossible = This ticket cannot be given away
transfer-not-allowed = The organiser does not allow it, or not any more.
transfer-too-late = The time for that has ended. The ticket stays valid for the person who has it.
transfer-used = It was used at the door.
transfer-void = It is no longer valid.
transfer-region-lost = The ticket is valid, but after a failure on our side it cannot get another owner. Please ask the organiser.
transfer-given = This ticket has a new owner
transfer-given-why = The link was accepted. Earlier codes of this ticket no longer work.

## Somebody opens the link
accept = Somebody gives you a ticket
accept-how = When you accept it, the ticket gets a new code that only you see. You pay us nothing.
accept-where = Accept it on the phone that you take to the concert. You find it there under “My tickets”.
accept-button = Accept the ticket
accept-ended = This link does not work
accept-ended-why = Somebody has accepted it, it was withdrawn, or a part of it is missing. Ask the person who sent it for a new link.

## After a transfer
ticket-given = You gave this ticket away
tickets-given = You gave your tickets away
tickets-given-why = Their new owners have new codes. Your earlier codes no longer work.
contact-new-codes = With another address, unused tickets get new codes, and earlier copies stop working. Once admission begins, the codes stay.
ticket-received = This ticket was given to you. If the concert is cancelled, the person who bought it gets the money. If you gave us no address, look at this page for changes of date or venue.
mine-received = <b>1 ticket</b>, given to you
mine-given = { $given } given away
mine-some-given = <b>{ tickets }</b>, { $given } given away
door-transferred = This code was replaced when the ticket was given to somebody else or sent to another address. Ask for the new code.
