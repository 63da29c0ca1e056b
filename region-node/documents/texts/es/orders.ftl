### Translated from English by a language model. No native speaker has read these texts.

order-number = Número de pedido: { $number }
order-tickets = { $count ->
    [one] entrada { $numbers }
   *[other] entradas { $numbers }
 }
order-kept = Conserva: { order-tickets }
order-given = Ha transferido: { order-tickets }
order-voided = Ya sin validez: { order-tickets }
order-void = Sus entradas no son válidas
order-void-why = Consulte al organizador e indique su número de pedido.
order-credit = Ya le reembolsamos { $price } sin que devolviera ninguna entrada. Se descuenta de los reembolsos posteriores.
ticket-cancelled = El organizador ha anulado esta entrada
receipt-free = Pedido realizado el { $time }
order-lost = Su pedido se ha perdido
order-lost-why = Lo sentimos: una avería grave ha destruido los datos de este pedido. Sus entradas ya no son válidas. Si quedan entradas, puede hacer otro pedido.
order-lost-owed = Le reembolsamos todo el importe. El reembolso aún no se ha completado, y no tiene que hacer nada.
order-lost-sent = Le hemos reembolsado todo el importe.
order-lost-if-paid = Si pagó en línea, le reembolsamos todo el importe automáticamente. Si pagó en taquilla, pídalo allí.
order-restoring = Ahora no podemos mostrar su pedido
order-restoring-why = Estamos restaurando nuestros datos tras una avería grave. Vuelva a abrir este enlace más tarde para ver si sus entradas son válidas.

## Refunds
refund-by-buyer = Ha devuelto { tickets }
refund-by-seller = El organizador ha anulado { tickets }
refund-above-limit = { opens-limit } Junto con otros pedidos, este superaba ese límite. Si se trata de un error, póngase en contacto con nosotros e indique su número de pedido.
pay-limit = { opens-limit } Los pedidos que superen este límite pueden anularse y reembolsarse.
refund-by-reversal = Su pago se ha revertido
refund-by-unknown = { $quantity ->
    [one] Se ha anulado 1 entrada
   *[other] Se han anulado { $quantity } entradas
 }
refund-with-money = { $cause }. Le reembolsamos { $price }
refund-of-free = { $count ->
    [one] Esta entrada era gratuita
   *[other] Estas entradas eran gratuitas
 }, así que no hay nada que reembolsar.
refund-deducted = El precio era de { $price } y ya le habíamos reembolsado { $earlier }.
refund-in-total = { refund-when } El importe incluye lo que ya le hayamos reembolsado por estas entradas.

## Mails
mail-tell-owners = Avise a las personas a las que transfirió entradas. Puede que no tengamos su dirección.
mail-order-reissued = Tras una avería en nuestros sistemas, hemos vuelto a emitir este pedido. No tiene que pagar nada más, y estas entradas sustituyen a las anteriores. Si había cedido entradas o indicado nombres, vuelva a hacerlo.
mail-order-lost = Su pedido se ha perdido. Le reembolsamos { $price }
mail-order-lost-why = Lo sentimos: una avería grave ha destruido los datos de su pedido. Si recibió entradas por este pago, ya no son válidas. Este reembolso no afecta a sus otros pedidos.
mail-order-lost-payment = Pago: { $payment }
mail-order-lost-again = Si quedan entradas, puede hacer otro pedido:

## Parts of a price, and cancelled days
day-cancelled = Se ha cancelado: { $day }
refund-of-part = Reembolso parcial
order-still-valid = Sin cambios en su validez: { order-tickets }
order-other-days = Con validez para los demás días: { order-tickets }
refund-part-deducted = El reembolso es de { $price } y ya le habíamos devuelto { $earlier }.
mail-other-days = Su entrada sigue siendo válida para los demás días. Si hay reembolso, lo recibe quien la compró.
left-cancelled = Cancelado
