### The one-time code that opens an order in another browser.

access = Confirm that this order is yours
access-how = We send a code to <b>{ $address }</b>, the address of this order.
access-effect = With the code, you can manage this order in this browser for { $hours } hours. Afterwards, open it with the link in your e-mail again.
access-send = Send me a code
access-enter = Enter the code from the e-mail
access-sent = A code of { $digits } digits is on its way to <b>{ $address }</b>.
access-code = Code
access-button = Continue
access-no-mail = No e-mail? Look in your spam folder too.
access-send-again = Send the code again
access-sent-again = We are sending the e-mail again.
access-wrong = This code is not right. Enter the { $digits } digits from our latest e-mail.
access-ended = The code has expired, was used, or was entered wrongly too often. Ask for a new one.
access-too-often = We have sent several codes for this order. You can ask for another in { $minutes } minutes at the latest.
access-mailbox-full = We have sent many e-mails to this address. You can ask for a code in { $minutes } minutes.
access-back = Back to the order
access-to-pay = Continue to the payment
access-to-confirm = Continue to the confirmation
access-box-office = The box office has issued these tickets. To return them, please contact the organiser.

## The mail
access-mail = Your code for this order
access-mail-how = { $minutes ->
    [one] Enter this code within { $minutes } minute. It works once.
   *[other] Enter this code within { $minutes } minutes. It works once.
}
access-mail-button = Enter the code
access-mail-warning = Give this code to nobody: with it, a person can return your tickets or give them away. If you did not ask for it, somebody else has the link to your order.
