### Codes and the box office.

code-label = Code
code-have = I have a code
code-use = Use the code
code-accepted = Your code is valid.
code-enter = Enter your code
code-wrong = This code is not valid for this concert. Check it and try again
code-too-many = Too many wrong codes came from your network. Try again in a minute
code-for-presale = Enter a code for the presale
code-for-tier = Enter the code for these tickets
code-no-tickets = This code is for a discount, and opens no further tickets
code-presale = Presale: you need a code
code-public-opens = The sale for everybody opens on { $opens }.
code-until-public = until you can join without a code
code-public-now = You can now join without a code.
code-only = These tickets need a code
code-only-why = The organiser sells them only to people who have a code.
row-presale = <b>Presale with a code</b>, for everybody { $opens }, { $price }
row-presale-announced = <b>Presale with a code { $opens }</b>, { $price }
not-online = These tickets are not sold online
not-online-why = Ask the organiser or the box office.
row-not-online = Not sold online
row-code-only = <b>Only with a code</b>
refund-at-box-office = You paid at the box office, so no money comes by itself. Ask the organiser for it.
code-not-personal = This is not one of the personal codes. Check it for typing errors. If you have another kind of code, try again in a minute
code-revoked = The organiser has withdrawn this code
code-for-draw = Enter your personal code to take part in the draw
code-only-with-join = This code is for a limited number of tickets, so you have to enter it when you choose them. You can cancel this reservation and choose again, but others may get these tickets first
code-too-late = This code is for a limited number of tickets, so it cannot be added to a reservation. If you cancel this one, you will probably lose the tickets
code-two-limits = Both of your codes are for a limited number of tickets. You can use only one of them
code-price-label = Discount code (optional)
code-used-up = This code has too few tickets left
code-used-up-why = Other buyers have used it first. <a href="{ $concert }">See which tickets are on sale without it</a>.
code-limit = A personal code is good for { $max ->
    [one] 1 ticket
   *[other] { $max } tickets
 }. All tickets that anybody has bought or is holding with it count.
proof-per-code = Each personal code has one number.
