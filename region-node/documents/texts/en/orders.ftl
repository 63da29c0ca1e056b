### The state of a sold order.

order-number = Order number: { $number }
order-tickets = { $count ->
    [one] ticket { $numbers }
   *[other] tickets { $numbers }
 }
order-kept = Still yours: { order-tickets }
order-given = Given away: { order-tickets }
order-voided = No longer valid: { order-tickets }
order-void = Your tickets are not valid
order-void-why = Please ask the organiser, and name your order number.
order-credit = You already got { $price } back without returning a ticket. It is deducted from later refunds.
ticket-cancelled = The organiser cancelled this ticket
receipt-free = Ordered on { $time }
order-lost = Your order was lost
order-lost-why = We are sorry: a serious fault destroyed our records of this order. Its tickets are no longer valid. If tickets are left, you can order again.
order-lost-owed = You get all of your money back. The refund is not complete yet, and you need not do anything.
order-lost-sent = We have sent all of your money back.
order-lost-if-paid = If you paid online, you get all of your money back without asking. If you paid at the box office, please ask for it there.
order-restoring = We cannot show your order right now
order-restoring-why = We are restoring our records after a serious fault. Please open this link again later to see whether your tickets are valid.

## Refunds
refund-by-buyer = You returned { tickets }
refund-by-seller = The organiser cancelled { tickets }
refund-above-limit = { opens-limit } Together with other orders, this one was above that limit. If this is a mistake, please contact us with your order number.
pay-limit = { opens-limit } Orders above this limit may be cancelled and refunded.
refund-by-reversal = Your payment was reversed
refund-by-unknown = { $quantity ->
    [one] 1 ticket was taken back
   *[other] { $quantity } tickets were taken back
 }
refund-with-money = { $cause }. You get { $price } back
refund-of-free = { $count ->
    [one] This ticket was free
   *[other] These tickets were free
 }, so there is no money to send back.
refund-deducted = The price was { $price }, and you already got { $earlier } of it back.
refund-in-total = { refund-when } Money that you already got back for these tickets counts towards the amount.

## Mails
mail-tell-owners = Please tell the people to whom you gave tickets. We may have no address of theirs.
mail-order-reissued = After a fault in our systems, we have issued this order again. You pay nothing more, and these tickets replace any earlier ones. If you had given tickets away or entered names, please do that again.
mail-order-lost = Your order was lost. You get { $price } back
mail-order-lost-why = We are sorry: a serious fault destroyed our records of your order. If you got tickets for this payment, they are no longer valid. Other orders of yours are not affected by this refund.
mail-order-lost-payment = Payment: { $payment }
mail-order-lost-again = If tickets are left, you can order again:

## Parts of a price, and cancelled days
day-cancelled = Cancelled: { $day }
refund-of-part = Partial refund
order-still-valid = Still valid: { order-tickets }
order-other-days = Still valid for the other days: { order-tickets }
refund-part-deducted = The refund is { $price }, and you already got { $earlier } of it back.
mail-other-days = Your ticket stays valid for the other days. Any refund goes to the person who bought it.
left-cancelled = Cancelled
