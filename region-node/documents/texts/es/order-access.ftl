### Translated from English by a language model. No native speaker has read these texts.

access = Confirme que este pedido es suyo
access-how = Enviaremos un código a <b>{ $address }</b>, la dirección de este pedido.
access-effect = Con el código podrá gestionar este pedido en este navegador durante { $hours } horas. Después, vuelva a abrirlo con el enlace de su correo.
access-send = Enviarme un código
access-enter = Escriba el código del correo
access-sent = Un código de { $digits } cifras va de camino a <b>{ $address }</b>.
access-code = Código
access-button = Continuar
access-no-mail = ¿No llega? Mire también en el correo no deseado.
access-send-again = Reenviar el código
access-sent-again = Estamos reenviando el correo.
access-wrong = Este código no es correcto. Escriba las { $digits } cifras de nuestro último correo.
access-ended = El código ha caducado, ya se ha usado o se ha escrito mal demasiadas veces. Pida otro.
access-too-often = Ya hemos enviado varios códigos para este pedido. Podrá pedir otro en { $minutes } minutos como máximo.
access-mailbox-full = Ya hemos enviado muchos correos a esta dirección. Podrá pedir un código en { $minutes } minutos.
access-back = Volver al pedido
access-to-pay = Continuar con el pago
access-to-confirm = Continuar con la confirmación
access-box-office = Estas entradas se emitieron en taquilla. Para devolverlas, contacte con el organizador.

## The mail
access-mail = Su código para este pedido
access-mail-how = Tiene { $minutes ->
    [one] { $minutes } minuto
   *[other] { $minutes } minutos
 } para escribir este código. Solo vale una vez.
access-mail-button = Escribir el código
access-mail-warning = No dé este código a nadie: con él se pueden devolver o transferir sus entradas. Si no lo ha pedido usted, otra persona tiene el enlace a su pedido.
