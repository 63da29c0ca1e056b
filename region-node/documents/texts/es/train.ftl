### Texts of a train. They replace those of the same name in the other files.

code-wrong = Este código no es válido para este tren. Revíselo e inténtelo de nuevo
code-only-why = El operador solo las vende a quienes tienen un código.
not-online-why = Pregunte al operador o en taquilla.
refund-at-box-office = Pagó en taquilla, así que el reembolso no es automático. Pídaselo al operador.
code-revoked = El operador ha anulado este código
invoice-admission = Viaje en { $concert }
mail-open-concert = Ver el tren
mail-voided-why = No se ha reembolsado ningún importe. Si tiene dudas, consulte al operador.
accept-email-why = Opcional: si indica su dirección, también le enviamos la entrada y le avisamos si el tren cambia o se cancela.
with-doors = { $when } (embarque: { $doors })
concerts = Inicio
concert-cancelled = Este tren se ha cancelado
concert-no-guests-why = El operador solo las vende a quienes inician sesión.
sign-in-first-why = El operador solo las vende a quienes tienen una cuenta. Aún no está en la cola. Tras iniciar sesión, volverá a las entradas que ha elegido.
identity-why = Estas entradas son nominativas: presente este pasaporte o documento de identidad en el tren. Solo guardamos un código calculado a partir del nombre y el número.
ended-limit-identity = Cada documento de identidad permite comprar { $max ->
    [one] 1 entrada
   *[other] { $max } entradas
 } para este tren.
limit-left = { $left ->
    [0] Ya tiene el máximo de entradas por persona
    [one] Puede comprar 1 entrada más para este tren
   *[other] Puede comprar { $left } entradas más para este tren
 }
notice = Mensaje del operador
mail-reminder-text = Se acerca su viaje. Tenga las entradas a mano en el tren.
mail-moved = Cambio de fecha o de estación
mail-former-venue = Estación anterior: { $venue }
mail-new-times = El horario ha cambiado. Compruebe la salida y la llegada.
sold-how = { $quantity ->
    [one] Muestre este código en el tren.
   *[other] Cada persona muestra un código en el tren.
 }
ticket-used = Esta entrada ya se ha usado en el tren
keep-copy-how = Guarde o imprima esta página por si se queda sin cobertura o sin batería en el tren. También vale en papel.
calendar = Añadir el viaje al calendario
ended-sold-out-why = Todas las entradas están pagadas. Si alguien devuelve una, volverá a ponerse a la venta en <a href="{ $concert }">la página del tren</a>.
ended-limit-why = Cada persona puede comprar { $max ->
    [one] 1 entrada
   *[other] { $max } entradas
 } para este tren.
ended-cancelled = Este tren se ha cancelado. Le reembolsamos { $price }
refund-when = Los bancos suelen abonar el importe en un plazo de 5 a 10 días. Si no es así, consulte al operador.
refund-failed-why = El reembolso no ha llegado a su tarjeta o cuenta. Le seguimos debiendo el importe. Contacte con el operador, que puede repetirlo o pagarle de otra forma.
other-concerts = Más ofertas
not-found-why = Busque el tren en la lista.
other-site = Vuelva a empezar en la página del tren
to-concerts = Inicio
access-box-office = Estas entradas se emitieron en taquilla. Para devolverlas, contacte con el operador.
order-void-why = Consulte al operador e indique su número de pedido.
ticket-cancelled = El operador ha anulado esta entrada
refund-by-seller = El operador ha anulado { tickets }
price-proof = Presente en el tren: { $proof }
about-concert = Sobre este tren
box-tier-changed = Cada pedido es de una sola clase. Hemos quitado su otra selección.
choose-one-tier = Elija una sola clase y ponga las demás a 0
transfer-money = El enlace no implica ningún pago. Si se cancela el tren, el reembolso lo recibe quien compró la entrada.
transfer-not-allowed = El operador no lo permite o ha dejado de permitirlo.
transfer-used = Ya se ha usado en el tren.
transfer-region-lost = La entrada es válida, pero por una avería nuestra no puede cambiar de titular. Consulte al operador.
accept-where = Acéptela en el teléfono que llevará al tren. Allí la encontrará en «Mis entradas».
ticket-received = Le han transferido esta entrada. Si se cancela el tren, el reembolso lo recibe quien la compró. Si no nos dio su dirección, consulte en esta página los cambios de fecha o de estación.
list-free = Es gratis. Solo le escribiremos sobre este tren.
wallet-failed-why = Su entrada sigue siendo válida. Inténtelo más tarde, o muestre su página o el PDF en el tren.
wallet-start = Salida de la primera estación
wallet-venue = Estación
wallet-changes-why = Este pase no se actualiza solo. Si cambia la fecha o la estación, vuelva a añadir la entrada. Tras una devolución o transferencia, su código ya no da acceso.
schedule = Desde la primera estación del tren: { $when }
mine-cancelled = <b>Tren cancelado</b>, le reembolsamos el importe
ticket-terms-return-own = Puede devolver un billete con reembolso íntegro hasta su salida.
ticket-terms-return-own-until = Puede devolver un billete con reembolso íntegro hasta su salida, y como máximo hasta el { $time }.
