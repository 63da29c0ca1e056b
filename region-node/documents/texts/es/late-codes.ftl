### Tickets that get their codes only shortly before the concert.

late-codes-when = Los códigos QR de las entradas llegarán más tarde, el { $time }.
late-codes-own = Cada entrada recibe su código QR poco antes de que empiece su validez. Su pedido indica la fecha.
late-codes-ticket = El código aparecerá aquí el { $time }
late-codes-missing = Esta entrada aún no tiene código
late-codes-address = Indique su dirección de correo. Los códigos QR llegarán más tarde y le enviaremos el enlace para verlos.

## Mails
late-codes-keep = Guarde este correo: a partir de entonces, su enlace mostrará sus códigos.
late-codes-valid = Sus entradas siguen siendo válidas.
late-codes-ready = Sus códigos están listos
late-codes-ready-how = Abra el enlace y guarde o imprima sus entradas antes de salir.

## The link of a person who was given a ticket
mail-open-ticket = Ver mi entrada
mail-ticket-link = Este enlace muestra su entrada en cualquier dispositivo, así que no lo comparta.
