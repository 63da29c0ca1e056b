### Translated from English by a language model. No native speaker has read these texts.

language-tag = es
language-name = Español

## Numbers, money and time

digit-group = .
digit-decimal = ,
money = { $currency ->
    [EUR] { $amount } €
    [GBP] { $amount } £
    [USD] { $amount } US$
   *[other] { $amount } { $currency }
 }
weekday = { $weekday ->
    [1] lunes
    [2] martes
    [3] miércoles
    [4] jueves
    [5] viernes
    [6] sábado
   *[7] domingo
 }
month = { $month ->
    [1] enero
    [2] febrero
    [3] marzo
    [4] abril
    [5] mayo
    [6] junio
    [7] julio
    [8] agosto
    [9] septiembre
    [10] octubre
    [11] noviembre
   *[12] diciembre
 }
date = { $day } de { month } de { $year }
day-and-time = { weekday }, { $day } de { month } de { $year }, { $time }
opening = { weekday } { $day } de { month } de { $year } a las { $time }
short-weekday = { $weekday ->
    [1] lun
    [2] mar
    [3] mié
    [4] jue
    [5] vie
    [6] sáb
   *[7] dom
 }
short-month = { $month ->
    [1] ene
    [2] feb
    [3] mar
    [4] abr
    [5] may
    [6] jun
    [7] jul
    [8] ago
    [9] sept
    [10] oct
    [11] nov
   *[12] dic
 }
short-date = { $day } { short-month } { $year }
short-day-and-time = { short-weekday } { short-date }, { $time }
day-of-row = <b>{ $day }</b> { short-month } <br>{ $year }
no-date-of-row = Sin fecha
with-doors = { $when } (apertura de puertas: { $doors })
wait = { $low ->
    [0] menos de un minuto
   *[other] entre { $low } y { $high } minutos
 }
wait-hours = { $hours ->
    [one] cerca de una hora
   *[other] unas { $hours } horas
 }
left-minutes = { $minutes } min
left-hours = { $hours } h
left-days = { $days } días
tickets = { $quantity ->
    [one] 1 entrada
   *[other] { $quantity } entradas
 }

## Every page

my-tickets = Mis entradas
updated = Actualizado a las { $time }.
updates-on = Esta página se actualiza sola.
stop-updating = Dejar de actualizar
updates-off = Esta página ya no se actualiza sola.
update-again = Volver a actualizar
offline = Sin conexión. Esta página sigue intentándolo.
price-promise = El precio que ve es el que paga. Sin gastos añadidos.

## Concerts

concerts = Conciertos
search = Buscar
search-label = Nombre o lugar
search-none = Ningún concierto tiene «{ $search }» en su nombre o lugar.
more-concerts = Más conciertos
concerts-none = Por ahora no hay conciertos anunciados.
row-open = <b>Ya a la venta</b>, { $price }
row-announced = <b>A la venta el { $opens }</b>, { $price }
row-paused = <b>La venta está en pausa</b>
row-sold-out = <b>Agotado</b>
row-on-hold = <b>Todas reservadas</b>, hasta aprox. { $time }
row-closed = <b>La venta ha terminado</b>
row-cancelled = <b>Cancelado</b>
free = Gratis

## A concert

which-tickets = ¿Qué entradas desea?
price-of-one = Precios por entrada. Sin gastos añadidos.
second-choice = Si se agotan antes de su turno
second-none = No quiero otras entradas
any-quantity = También acepto menos entradas
join = Unirse a la cola
wait-now = Espera actual: <b>{ $wait }</b>. Unirse es gratis: paga cuando le reservemos entradas.
wait-unknown = Unirse es gratis: paga cuando le reservemos entradas.
wait-paused = <b>La venta está en pausa.</b> Puede unirse a la cola y conservará su puesto.
left-plenty = Disponibles
left-few = Quedan pocas
left-none-here = Ahora están todas reservadas. Puede que se liberen algunas
left-sold-out = Agotadas
on-hold = <b>Todas las entradas están vendidas o reservadas.</b>
on-hold-own = Las entradas que pidió están vendidas o reservadas.
on-hold-until = Las que no se paguen a tiempo (límite aproximado: { $time }) volverán a la venta.
concert-opens = Las entradas salen a la venta el { $opens }
concert-opens-today = Las entradas salen a la venta hoy a las { $time }
until-open = para que empiece la venta
prices = Precios
opens-prepare = Elija ya sus entradas y pulse el botón cuando empiece la venta. Empieza para todos a la vez. No hace falta recargar la página.
opens-now = La venta ha empezado.
opens-early = La venta aún no había empezado. Vuelva a pulsar el botón cuando empiece
opens-how = Cómo funciona
opens-step-1 = Vuelva a esta página cuando empiece la venta. Se actualiza sola.
opens-step-2 = Elija sus entradas y únase a la cola.
opens-limit = Cada persona puede comprar { $max ->
    [one] 1 entrada
   *[other] { $max } entradas
 }.
concert-sold-out = Lo sentimos, no quedan entradas
concert-sold-out-why = Todas las entradas están pagadas. Si alguien devuelve una, volverá a ponerse a la venta en esta página.
concert-closed = La venta ha terminado
concert-closed-why = Las entradas vendidas siguen siendo válidas.
concert-cancelled = Este concierto se ha cancelado
concert-cancelled-why = Todas las entradas quedan anuladas. Si compró alguna, le reembolsamos el importe. No tiene que hacer nada.
concert-no-guests = Estas entradas no se venden en esta página
concert-no-guests-why = El organizador solo las vende a quienes inician sesión.

## Sign-in, challenge and identity document

sign-in = Iniciar sesión
sign-in-needed = Necesita una cuenta para estas entradas.
sign-in-mine = ¿Tiene una cuenta?
sign-in-first = Inicie sesión para conseguir estas entradas
sign-in-first-why = El organizador solo las vende a quienes tienen una cuenta. Aún no está en la cola. Tras iniciar sesión, volverá a las entradas que ha elegido.
signed-in = Ha iniciado sesión.
not-signed-in = No ha iniciado sesión
sign-in-declined = El inicio de sesión se ha cancelado o rechazado. Sus puestos y entradas siguen igual.
sign-in-expired = Este inicio de sesión ha caducado, ya se ha usado o empezó en otro navegador. Vuelva a iniciar sesión. Su navegador debe aceptar nuestras cookies.
sign-in-unverified = Su cuenta aún no está verificada. Confirme sus datos, como el número de teléfono, en los ajustes de la cuenta. Después, vuelva a iniciar sesión.
sign-in-invalid = No hemos podido confirmar la respuesta del servicio de inicio de sesión. Vuelva a iniciar sesión.
sign-in-unavailable = El servicio de inicio de sesión no funciona ahora. Sus puestos y entradas se conservan. Inténtelo de nuevo en un minuto.
sign-in-busy = Hay demasiadas personas iniciando sesión a la vez. Inténtelo de nuevo en unos segundos.
sign-out = Cerrar sesión
signed-out = Ha cerrado la sesión
signed-out-why = Sus puestos y entradas se conservan y los verá al volver a iniciar sesión. En un dispositivo compartido, salga también del servicio de inicio de sesión.
challenge = Una breve prueba antes de unirse
challenge-why = Su navegador resuelve un pequeño cálculo para que resulte costoso unirse miles de veces.
challenge-ahead = Estas entradas requieren JavaScript: su navegador debe resolver antes un pequeño cálculo. Actívelo para este sitio o use otro navegador.
challenge-needs-script = Este paso requiere JavaScript, que no está activo. Actívelo para este sitio y recargue la página, o use otro navegador.
challenge-solving = Tarda unos segundos. Mantenga la página abierta.
challenge-again = La última prueba tardó demasiado o no se aceptó, así que su navegador la repite.
challenge-continue = Continuar
human-check-why = Demuestre que es una persona. Así los programas no entran en la cola.
human-check-first = Complete primero esta prueba. Después se enviará su solicitud.
human-check-passed = Ha superado la prueba contra bots.
human-check-refused = La prueba tardó demasiado o no fue aceptada. Repítala, por favor.
human-check-away = El servicio de esta prueba no responde ahora. Vuelva a intentarlo en un minuto.
human-check-blocked = No se pudo ejecutar la prueba contra bots. Permítala en su bloqueador de contenido, o use otro navegador u otra red.
human-check-contact = Si sigue sin funcionar, contáctenos: { $contact }
identity = Documento de identidad
identity-why = Estas entradas son nominativas: presente este pasaporte o documento de identidad en la puerta. Solo guardamos un código calculado a partir del nombre y el número.
identity-name = Nombre y apellidos, como en el documento
identity-number = Número del documento
ended-limit-identity = Cada documento de identidad permite comprar { $max ->
    [one] 1 entrada
   *[other] { $max } entradas
 } para este concierto.
enter-identity-name = Escriba el nombre tal como figura en su documento
enter-identity-number = Escriba el número de su documento

## Errors in the form

problem = Hay un problema
error-title = Error: { $title }
choose-tickets = Elija qué entradas desea
choose-quantity = Elija cuántas entradas desea
limit-left = { $left ->
    [0] Ya tiene el máximo de entradas por persona
    [one] Puede comprar 1 entrada más para este concierto
   *[other] Puede comprar { $left } entradas más para este concierto
 }
choose-adjacent = { $most ->
    [one] Solo quedan asientos sueltos. Elija 1 entrada u otras entradas
   *[other] Hay como máximo { $most } asientos juntos. Elija menos u otras entradas
 }
choose-in-draw = { $most ->
    [0] Ninguna de estas entradas se sortea. Elija otras
    [one] Solo se sortea 1 de estas entradas. Elija 1 entrada u otras entradas
   *[other] Solo se sortean { $most } de estas entradas. Elija menos u otras entradas
 }
tickets-gone = Estas entradas acaban de agotarse. Elija otras
not-in-queue = Aún no está en la cola y no se le ha cobrado nada.

## In the queue

ahead = { $ahead ->
    [0] No tiene a nadie delante
    [one] Tiene <b class="big">1</b> persona delante
   *[other] Tiene <b class="big">{ $people }</b> personas delante
 }
ahead-about = Tiene unas <b class="big">{ $people }</b> personas delante
turn-in = Espera hasta su turno: <b>{ $wait }</b>.
turn-unknown = Aún no sabemos cuándo llegará su turno.
chance-likely = Es probable que queden entradas en su turno.
chance-unlikely = Es probable que no queden entradas en su turno
chance-unlikely-why = Hay quien no paga: puede seguir esperando.
keep-open = <b>Mantenga esta página abierta.</b> Las entradas son para quienes están aquí.
preview = Esto es una vista previa. Solo la ve quien tiene este enlace y no permite comprar.
notice = Mensaje del organizador
paused = La venta está en pausa. Conserva su puesto
paused-why = Nadie recibe entradas hasta que se reanude la venta. Después, la cola sigue en el mismo orden.
other-tickets = Hay otras entradas
other-tickets-how = Renuncia a este puesto y vuelve al final de la cola.
other-tier = { $quantity } × { $tier }, { $price }
asked-for = Ha pedido { tickets }
or-tier = o { $tier }
price-of-all = { $quantity ->
    [one] Precio de una entrada
   *[other] Precios por las { $quantity } entradas
 }. Sin gastos añadidos.
next-steps = Próximos pasos
next-step-1 = Si se ausenta más de unos minutos, otros pasan antes que usted. Al volver, recupera su puesto.
next-step-2 = Cuando llegue su turno, le reservamos { tickets } durante { $minutes ->
    [one] 1 minuto
   *[other] { $minutes } minutos
 }.
next-step-3 = Usted paga y sus entradas aparecen en esta página.
leave = Salir de la cola
leave-warning = Perderá su puesto y no podrá recuperarlo.
offline-queued = Sin conexión. Conserva su puesto y esta página sigue intentándolo.

## E-mail

contact = { $state ->
    [draw] Reciba su resultado por correo electrónico
    [queued] Reciba un correo cuando le reservemos entradas
   *[other] Reciba sus entradas por correo electrónico
 }
contact-email = Correo electrónico
contact-button = Enviarme un correo
contact-given = { $state ->
    [draw] Le enviaremos un correo con su resultado.
    [queued] Le enviaremos un correo cuando le reservemos entradas.
    [held] Le enviaremos las entradas por correo electrónico cuando haya pagado.
   *[other] Le estamos enviando las entradas por correo electrónico.
 }
contact-limited = Ya hemos enviado muchos correos a esta dirección y no podremos enviar otro hasta dentro de { $minutes } minutos. Mientras tanto, consulte esta página. Las entradas pagadas se envían siempre.
contact-change = Usar otra dirección
contact-no-time = Dar una dirección no sustituye a esta página. Si se ausenta, puede que le escribamos una vez para que vuelva.
contact-wrong = Escriba una dirección de correo como ana@example.org
contact-accents = Escriba una dirección que antes de la @ solo tenga letras de la a a la z, sin tildes ni eñes
contact-name = Nombre (opcional)
contact-name-wrong = Escriba un nombre de 100 caracteres como máximo o déjelo en blanco
contact-reloads = Cada actualización de esta página vacía el formulario.
contact-none = Esta tienda no envía correos. Lo encontrará todo en esta página.
mail-returned = Con este pago no se compró ninguna entrada. Le reembolsamos { $price }
mail-attached = Sus entradas están en el archivo adjunto.
mail-link = Este enlace muestra su pedido en cualquier dispositivo, así que no lo comparta.
link-order = Su pedido
mail-found = Sus entradas
mail-found-why = Alguien ha escrito su dirección en «Recuperar mis entradas». Si no ha sido usted, no tiene que hacer nada.
mail-reminder = Recordatorio
mail-reminder-text = Se acerca su concierto. Tenga las entradas a mano en la puerta.
mail-moved = Cambio de fecha o de recinto
mail-former-date = Fecha anterior: { $date }
mail-former-venue = Recinto anterior: { $venue }
mail-new-times = El horario ha cambiado. Compruebe el inicio, el final y la apertura de puertas.
mail-moved-sold = Sus entradas siguen siendo válidas. Están en el archivo adjunto, con los nuevos datos.
mail-moved-listed = Conserva su lugar en la lista de espera. Si el cambio no le conviene, salga de la lista.
mail-moved-held = Compruebe los nuevos datos antes de pagar.
find = Recuperar mis entradas
find-how = Escriba la dirección de correo que indicó en su pedido. Le enviaremos un enlace a sus entradas.
find-button = Enviarme el enlace
find-sent = Revise su correo
find-sent-why = Si hay entradas para esta dirección, recibirá un correo por cada pedido. Si no llega ninguno, busque este o uno anterior en el correo no deseado, o pruebe con otra dirección.
find-incomplete = Ahora no podemos consultar todos los pedidos. Si el suyo no llega, inténtelo más tarde.
find-too-often = Ha habido demasiadas solicitudes. Inténtelo de nuevo en un minuto
find-no-mail = Esta tienda no envía correos. Sus entradas están en el navegador con el que las compró.

## Tickets are held

held = Le reservamos { $quantity ->
    [one] 1 entrada
   *[other] { $quantity } entradas
 } hasta las { $time }
left-to-pay = para pagar
fees = Gastos de gestión
fees-none = sin gastos
pay = Comprar y pagar { $price }
take-free = { $quantity ->
    [one] Confirmar la entrada
   *[other] Confirmar las entradas
 }
pay-where = Pagará en la página de nuestro proveedor de pagos y volverá aquí.
changed-mind = ¿Ha cambiado de idea?
unpaid-why = Si no paga antes de las { $time }, las entradas pasan a la siguiente persona y no se le cobra nada.
give-back = Liberar las entradas ahora
give-back-warning = No se puede deshacer.
give-back-button = Liberar { tickets }
offline-held = Sin conexión. Sus entradas siguen reservadas hasta las { $time }.
time-left = Tiene menos de { $minutes ->
    [one] 1 minuto
   *[other] { $minutes } minutos
 } para pagar.
pay-opens-seconds = Sus entradas están reservadas. Podrá pagar en unos { $count } segundos
pay-opens-minutes = Sus entradas están reservadas. Podrá pagar en { $count ->
    [one] cerca de 1 minuto
   *[other] unos { $count } minutos
 }
pay-opens-why = Hay muchas personas pagando ahora. Su plazo de pago aún no ha empezado.
more-time = ¿Necesita más tiempo?
more-time-how = Puede pedir 3 minutos más, una sola vez.
more-time-button = Necesito más tiempo
refused = Hay un problema: su banco ha rechazado el pago
refused-why = No se le ha cobrado nada. Tiene { $minutes ->
    [0] menos de un minuto
    [one] 1 minuto
   *[other] { $minutes } minutos
 }. Inténtelo de nuevo o use otra tarjeta.
bank-slow = Su banco sigue tramitando el pago. Sus entradas están reservadas
bank-slow-why = No tiene que hacer nada. Sus entradas aparecerán aquí cuando el banco lo autorice.
confirming = Estamos verificando su pago. Sus entradas están reservadas
confirming-why = Si ha pagado, sus entradas aparecerán aquí en unos segundos.
confirming-not-paid = ¿Aún no ha pagado?
confirming-back = Continuar con el pago
checking = Su plazo de pago ha terminado. Estamos verificando si ha pagado
checking-why = Si ha pagado a tiempo, sus entradas aparecerán aquí.

## Tickets

sold = Tiene { tickets }
sold-how = { $quantity ->
    [one] Muestre este código en la puerta.
   *[other] Cada persona muestra un código en la puerta.
 }
ticket-of = Entrada { $number } de { $quantity }
ticket-qr = Código QR de la entrada { $number }
ticket-void = Esta entrada ya no es válida
ticket-refunded = Esta entrada se ha devuelto
ticket-used = Esta entrada ya se ha usado en la puerta
keep-copy = Guarde una copia
keep-copy-how = Guarde o imprima esta página por si se queda sin cobertura o sin batería en la puerta. También vale en papel.
calendar = Añadir el concierto al calendario
ticket-file = Guardar como PDF
refund = Devolver entradas
refund-which = ¿Qué entradas quiere devolver?
refund-none = Elija al menos una entrada
refund-price = Le reembolsamos { $price } por cada entrada.
refund-free = Las entradas eran gratuitas, así que no hay nada que reembolsar.
refund-warning = Las entradas devueltas dejan de valer al instante, también las impresas. No se puede deshacer.
refund-confirm = Devolver estas entradas
refund-keep = Conservar todas mis entradas
receipt = Recibo
receipt-paid = Pagado el { $time }
receipt-refunded = Este pedido se anuló el { $time }
receipt-total = Total
receipt-number = Número de pedido
receipt-back = Volver al pedido
receipt-print = Puede imprimir o guardar esta página. No sirve como entrada.
one-ticket = Ver solo esta entrada
all-tickets = Ver todas las entradas del pedido
paid = Pagó { $price } el { $time }.
order-free = Gratis.

## The door staff's page

door = Validar entradas
door-how = Para el personal de puerta. Escanee las entradas con la cámara de este teléfono. Empiece antes de la apertura de puertas: así funciona también sin conexión.
door-scripts = Esta página requiere JavaScript.
door-token = Código de acceso del personal de puerta
door-concert = Evento o tren
door-start = Empezar a escanear
door-wrong-token = Este código de acceso es incorrecto o ha caducado. Consulte a quien gestiona la tienda.
door-no-connection = No hay conexión. Este teléfono la necesita para empezar.
door-no-camera = No se puede usar la cámara. Permítala en los ajustes del navegador.
door-old-browser = Este navegador no puede validar entradas. Abra la página con HTTPS en un navegador actual.
door-scan = Muestre una entrada a la cámara
door-offline = Sin conexión. Aquí no constan las entradas usadas en otras puertas desde las <time></time>.
door-task = Acción al escanear
door-task-admit = Registrar accesos
door-task-exit = Registrar salidas
door-task-mistake = Deshacer un acceso
door-personal = Entrada nominativa. Esta página no ha comprobado quién la presenta.
door-exit = Salida registrada
door-undone = Acceso deshecho
door-admits-again = La entrada se puede volver a usar.
door-unchanged = Sin cambios
door-not-used = Esta entrada no tiene un acceso registrado.
door-undo-offline = Hace falta conexión. Inténtelo de nuevo.
door-count = Dentro: <b></b> de <b></b>
door-incomplete = Un servidor no responde. Aquí faltan algunos asistentes.
door-find = Buscar asistente
door-find-by = Nombre o número de pedido
door-search = Buscar
door-too-short = Escriba al menos tres letras.
door-none-found = No se ha encontrado ninguna entrada. Las entradas van a nombre de quien las compró.
door-more-found = Coinciden más entradas. Escriba más letras del nombre.
door-admit = Dar acceso
door-given-away = Transferida
door-no-answer = No ha habido respuesta. Busque de nuevo para ver si se ha registrado el acceso.
door-back = Volver
door-end = Terminar
door-valid = Válida
door-used = Ya usada
door-used-at = Usada a las <time></time>
door-refused = No válida
door-void = La entrada se ha reembolsado o anulado, o su pago está en disputa.
door-forged = Esta entrada no es nuestra.
door-unknown = Esta entrada nunca se ha vendido.
door-other-concert = Esta entrada es para otro evento u otro tren.
door-other-day = Esta entrada es para otro día u otra hora.

## Other endings

not-charged = No se le ha cobrado nada.
ended-sold-out = Lo sentimos, no quedan entradas
ended-sold-out-why = Todas las entradas están pagadas. Si alguien devuelve una, volverá a ponerse a la venta en <a href="{ $concert }">la página del concierto</a>.
ended-no-tickets = Lo sentimos, no ha conseguido entradas
reach = Hora de llegada a la cola
reach-tier = Último comprador de { $tier }
reach-you = Usted
reach-order = Las entradas fueron para quienes estaban presentes, por orden de llegada.
reach-fewer = Quienes llegaron después solo pasaron antes mientras usted no estaba en esta página, si quedaban menos entradas de las que pidió o cuando su espera ya había terminado.
ended-limit = Supera el máximo por persona
ended-limit-why = Cada persona puede comprar { $max ->
    [one] 1 entrada
   *[other] { $max } entradas
 } para este concierto.
ended-elsewhere = Ha conseguido entradas con su otro puesto en la cola
ended-elsewhere-why = Se había unido dos veces. Las entradas están en la página del otro puesto.
ended-region-lost = Su puesto se ha perdido y no tiene entradas
ended-region-lost-why = Una avería grave ha destruido nuestros datos sobre él. Si pagó, le reembolsamos todo el importe.
ended-closed = La venta terminó antes de su turno
ended-closed-why = Ya nadie más recibe entradas.
ended-expired = Su plazo de pago ha terminado
ended-expired-why = Las entradas han pasado a la siguiente persona.
ended-left = Ha salido de la cola
ended-wait = Ya no está en la cola
ended-wait-why = Si no salió usted, hemos terminado esta espera para ofrecerle entradas de <a href="{ $list }">la lista de espera</a>.
ended-given-back = Ha liberado las entradas
ended-voided = Ya no está en la cola
ended-voided-why = Un programa ha consultado su puesto con demasiada frecuencia.
ended-late = Su pago llegó tarde. Le reembolsamos { $price }
ended-refunded = Sus entradas se han devuelto. Le reembolsamos { $price }
ended-cancelled = Este concierto se ha cancelado. Le reembolsamos { $price }
ended-cancelled-why = Si aún nos llega un pago suyo, se lo reembolsaremos.
refund-when = Los bancos suelen abonar el importe en un plazo de 5 a 10 días. Si no es así, consulte al organizador.
refund-failed = No hemos podido hacer el reembolso
refund-failed-why = El reembolso no ha llegado a su tarjeta o cuenta. Le seguimos debiendo el importe. Contacte con el organizador, que puede repetirlo o pagarle de otra forma.
join-again = Volver a elegir entradas
other-concerts = Otros conciertos

## Everything that a person has

mine-none = No tiene entradas ni está en ninguna cola
mine-why = Esta página muestra lo comprado con este navegador.
mine-queued = <b>En la cola</b> para { tickets }
mine-held = <b>Pague ahora:</b> reserva hasta las { $time }
mine-pay-opens = Sus entradas están reservadas. Pronto podrá pagar
mine-sold = <b>{ tickets }</b>
mine-ended = Sin entradas ni cargos
mine-cancelled = <b>Concierto cancelado</b>, le reembolsamos el importe
mine-refunded = Las entradas ya no son válidas
mine-away = En { $region }, ahora no disponible
mine-away-why = Lo que tiene allí se conserva y volverá a aparecer aquí.
mine-away-since = Sin respuesta desde las { $time }. Lo que tiene allí se conserva y volverá a aparecer aquí.

## Draws: the concert

row-draw-coming = <b>Sorteo: inscripción desde el { $when }</b>, { $price }
row-draw-open = <b>Sorteo: inscripción hasta el { $when }</b>, { $price }
draw-opens = La inscripción en el sorteo se abre el { $opens }
draw-until-open = para que se abra la inscripción
draw-opens-step-1 = Vuelva cuando quiera mientras la inscripción esté abierta. No hay prisa.
draw-opens-step-2 = Elija sus entradas e inscríbase en el sorteo. Después puede cerrar la página.
draw-notice = Estas entradas se asignan por sorteo
draw-any-time = <b>No importa cuándo se inscriba.</b> Todos los inscritos antes del cierre tienen las mismas posibilidades.
draw-needs-card = Su inscripción solo cuenta con una tarjeta guardada. Solo le cobramos si gana.
draw-notice-closed = La inscripción en el sorteo se ha cerrado
draw-notice-done = El sorteo ya se ha celebrado
draw-queue-behind = Si no se inscribió, hará cola detrás de los ganadores y suplentes.
draw-time-opens = Apertura de la inscripción
draw-time-closes = Cierre de la inscripción
draw-time-draw = Sorteo
draw-link = Cómo funciona el sorteo y cómo verificarlo
draw-group = Para un grupo, haga una sola inscripción y no marque esta casilla: así ganará todas las entradas o ninguna.
draw-enter = Inscribirse en el sorteo
draw-enter-free = Inscribirse es gratis: solo paga si gana.

## Draws: an entry

draw-entered = Ya participa en el sorteo
draw-entered-why = Puede cerrar esta página. Sus posibilidades no cambian.
draw-closed-why = La inscripción se ha cerrado. Puede cerrar esta página: sus posibilidades no cambian.
draw-until = para el sorteo
draw-card = Aún no participa en el sorteo
draw-card-why = Su inscripción solo cuenta si guarda una tarjeta antes del cierre.
draw-drawing = El sorteo está en curso
draw-drawing-why = Su resultado aparecerá aquí cuando los ganadores tengan sus entradas. No tiene que hacer nada.
draw-awaits-region = El sorteo espera a que participen todos nuestros servidores, para que cada inscripción tenga la misma probabilidad. Usted conserva su puesto.
draw-awaits-beacon = El sorteo espera su valor aleatorio público. Usted conserva su puesto.
draw-paused = <b>La venta está en pausa.</b> Nadie recibe entradas hasta que se reanude.
draw-all-or-none = Ganará todas estas entradas o ninguna.
draw-any-quantity = También acepta menos entradas.
draw-step-number = El sorteo ordena a todos al azar.
draw-step-hold = Si gana, le reservamos las entradas durante { $time } y usted paga en esta página.
draw-step-charge = Si gana, hacemos el cargo en su tarjeta. Si falla, tiene { $time } para pagar en esta página.
draw-step-reserves = Las entradas que los ganadores no paguen pasan a los siguientes, en ese orden.
draw-minutes = { $minutes ->
    [one] 1 minuto
   *[other] { $minutes } minutos
 }
draw-hours = { $hours } horas
draw-fair = Puede verificar el sorteo
draw-fair-how = Entre el cierre y el sorteo, esta página guarda los sellos de las listas, si está abierta y puede usar JavaScript. Después demuestran que nadie cambió las listas.
draw-seals-saved = Este navegador guardó sellos antes del sorteo.
draw-seals-download = Descargarlos
draw-withdraw = Retirar mi inscripción
draw-withdraw-warning = No recibirá entradas con esta inscripción. Puede volver a inscribirse hasta el cierre.
draw-withdrawn = Ha retirado su inscripción
draw-too-late = Está en la cola, detrás del sorteo
draw-too-late-why = La inscripción ya estaba cerrada cuando se unió. Su turno llega después de los ganadores y suplentes, si quedan entradas.
draw-no-card = No participa en el sorteo
draw-won = Le han correspondido estas entradas en el sorteo.
draw-reserve = Está en la lista de suplentes
draw-reserve-why = Si los ganadores no pagan, sus entradas pasan por orden a los suplentes. Solo paga si entonces las quiere.
draw-reserve-unlikely = Es probable que no queden entradas en su turno.
draw-reserve-over = Estaba en la lista de suplentes, pero no se liberaron suficientes entradas. No se le ha cobrado nada.
draw-won-unserved = Pero una avería impidió que las recibiera. No se le ha cobrado nada.
draw-lost = Lo sentimos, no ha ganado el sorteo
draw-other-won = Ha ganado con otra inscripción
draw-other-reserve = Es suplente con otra inscripción
draw-other-where = Encontrará esa inscripción en «Mis entradas». Esta ha terminado y no cuesta nada.
draw-check-link = Ver su número y verificar el sorteo
mine-entered = <b>En el sorteo</b> para { tickets }
draw-wishes = Ordene sus opciones
draw-wishes-how = Gana una vez como máximo: la primera opción para la que queden entradas en su turno. El orden no cambia su turno.
draw-wish = Opción
draw-wishes-save = Guardar este orden
draw-wishes-saved = El orden se ha guardado.
draw-wishes-until = Puede cambiar el orden hasta el cierre de la inscripción.

## Draws: the result and its proof

draw-place = Con su número quedó en el puesto { $place } de { $count ->
    [one] 1 persona
   *[other] { $people } personas
 }.
draw-place-about = Con su número quedó hacia el puesto { $place } de { $people } personas.
draw-turn-ran-out = Las entradas se agotaron antes de su turno, tras { $count ->
    [one] 1 ganador
   *[other] { $people } ganadores
 }.
draw-turn-too-few = En su turno no quedaban suficientes entradas de las que pidió.
draw-turn-won = En su turno quedaban entradas de las que pidió.
draw-turn-other = En su turno ganó otra de sus opciones, y cada persona gana una sola vez.
draw-why-entered = Recibirá su número en el sorteo. Solo depende de usted y de un valor aleatorio público, no de cuándo ni dónde se inscribió.
draw-why-too-late = Se unió tras el cierre de la inscripción, así que no tiene número.
draw-why-fault = Una avería dejó su inscripción fuera de la lista sellada, así que no tiene número.
draw-why-skipped = Una avería aisló el servidor que tiene su inscripción. El sorteo siguió sin él, así que su inscripción no pudo ganar.
draw-why-withdrawn = Su inscripción terminó antes del cierre, así que no tiene número.
draw-why-no-card = No se guardó ninguna tarjeta antes del cierre, así que su inscripción no cuenta.
proof = Verificar el sorteo
proof-entry = Su inscripción en el sorteo
proof-back = Volver a su inscripción
proof-own = Si se inscribió, su número está en la página de su inscripción:
proof-announced = La inscripción aún no se ha abierto.
proof-open = La inscripción está abierta.
proof-closed = La inscripción se ha cerrado y se están sellando las listas.
proof-sealed = La lista está sellada. Faltan el valor aleatorio y las listas de todas las regiones.
proof-drawn = Ya hay ganadores y están recibiendo sus entradas.
proof-done = El sorteo ya se ha celebrado.
proof-how = Cómo funciona el sorteo
proof-how-seal = Tras el cierre, cada región publica un sello de su lista de inscripciones. Cualquier cambio en la lista cambiaría el sello.
proof-how-number = Después se publica un valor aleatorio, del que resulta el número de cada persona.
proof-per-user = Cada cuenta o invitado tiene un número.
proof-per-identity = Cada documento de identidad tiene un número.
proof-per-card = Cada tarjeta tiene un número.
proof-how-order = El número más bajo va primero. Cada persona recibe su primera opción para la que queden suficientes entradas.
proof-winners = Ganadores: { $won } de { $people }.
proof-seals = Sellos
proof-seals-none = Aparecerán aquí tras el cierre de la inscripción.
proof-seals-now = Descargar los sellos ahora, antes del sorteo
proof-seal-entries = { $count ->
    [one] 1 inscripción
   *[other] { $entries } inscripciones
 }
proof-seal-late = Sellada tarde: el valor aleatorio ya era público, así que esta lista no demuestra nada.
proof-seal-missing = Falta
proof-seal-missing-why = Esta lista no llegó a tiempo. Sus inscripciones no cuentan en este resultado.
proof-seal-skipped = El vendedor decidió no esperar más a esta región: { $time }. Puede que el valor aleatorio ya fuera público.
proof-beacon = Valor aleatorio
proof-drand = Procede de drand, un servicio público que esta tienda no controla. Compárelo con la firma publicada allí:
proof-own-beacon = <b>Esta tienda no usa el servicio público drand.</b> Quien gestiona su fuente puede conocer el valor de antemano.
proof-round = Ronda { $round }
proof-unchecked = Lo que esta página no verifica
proof-unchecked-why = No verifica la firma del valor aleatorio, las demás inscripciones, su puesto ni los ganadores. Además, procede de la tienda. Este comando verifica todo el sorteo en su propio equipo:
proof-file = Descargar el archivo público del sorteo
proof-file-later = El archivo público que necesita aparecerá aquí tras el sorteo.
proof-without-seals = Si no guardó sellos antes del sorteo, omita <code>--seals seals.txt</code>.
proof-limits = Lo que un sorteo no puede demostrar
proof-limit-people = Que cada inscripción sea de una persona real y distinta. Las inventadas no se distinguen de las demás.
proof-limit-entries = Que no se omitiera ninguna inscripción antes del sello. Usted vería que falta la suya, pero no podría demostrarlo.
proof-limit-tickets = Que los ganadores recibieran sus entradas, ni que se sortearan todas.
proof-values = Todos los valores
proof-terms = Bases: la ronda y las entradas
proof-winners-root = Hash de los ganadores
proof-wish = Opción { $rank }: { $tier }
proof-line = Su línea en la lista
proof-path = Ruta de su línea al sello
proof-number = Su número
checks = Verificado por su navegador
checks-no-script = Nada: hace falta JavaScript. Puede verificar el sorteo con el comando de abajo.
check-failed = Una verificación ha fallado: no confíe en este sorteo
check-failed-why = Los valores de esta página se contradicen entre sí o con lo que guardó este navegador. Conserve esta página y los sellos guardados, y avise al organizador.
check-entry-passed = Su inscripción coincide con lo que pidió.
check-entry-failed = Su inscripción falta o no coincide con lo que pidió.
check-path-passed = Está en la lista sellada.
check-path-failed = No está en la lista sellada.
check-number-passed = Su número resulta del valor aleatorio.
check-number-failed = Su número no resulta del valor aleatorio.
check-seals-passed = Los sellos son los que este navegador guardó antes del sorteo.
check-seals-failed = Los sellos o las bases no son los que este navegador guardó antes del sorteo.
check-seals-partly = Este navegador solo guardó algunos sellos antes del sorteo. Esos no han cambiado.
check-seals-unsaved = Sin verificar: si las listas se sellaron antes del sorteo. Este navegador no guardó sellos entonces.
check-seals-early = Aún no hay nada sellado. Tenga esta página abierta entre el cierre y el sorteo para que guarde los sellos.

## Error pages

not-found = No hay nada en esta dirección
not-found-why = Busque el concierto en la lista.
not-owner = Esta página es de otro teléfono o navegador
not-owner-why = Ábrala donde se unió a la cola o con el enlace completo de su último correo. Su puesto y sus entradas se conservan.
overloaded = Demasiadas personas a la vez
overloaded-why = Inténtelo de nuevo en unos segundos.
overloaded-join = Demasiadas personas a la vez. Aún no está en la cola
overloaded-place = Demasiadas personas a la vez. Conserva su puesto
away = Ahora no podemos consultar su puesto. No lo ha perdido
away-why = Esta página sigue intentándolo.
away-since = No podemos consultarlo desde las { $time }. Esta página sigue intentándolo.
join-here = Unirse a la cola aquí
join-here-why = Si aún no tiene entradas, también puede unirse a la cola aquí. Conserva ambos puestos hasta conseguir entradas con uno.
unavailable = Esta página no está disponible ahora
unavailable-why = Inténtelo de nuevo en un minuto. No se le ha cobrado nada.
too-soon = Podrá volver a unirse en { $minutes ->
    [one] 1 minuto
   *[other] { $minutes } minutos
 }
too-soon-why = Ha tenido entradas reservadas dos veces y no las ha pagado.
other-site = Vuelva a empezar en la página del concierto
other-site-why = Esta solicitud no procede de nuestra página. No se ha cambiado nada.
cookies = Su navegador no acepta nuestra cookie
cookies-why = Sin ella no podemos guardar su puesto en la cola. Permita las cookies para este sitio e inténtelo de nuevo.
failed = Ha habido un error por nuestra parte
failed-why = Inténtelo de nuevo. Si estaba pagando, consulte antes su reserva.
too-late = Ya no es posible
try-again = Reintentar
join-unconfirmed = Su puesto aún no está confirmado.
resending = Esta página lo vuelve a intentar sola.
to-concerts = Todos los conciertos

## Saved cards, and mails about a draw

card = Guarde una tarjeta para participar
card-why = Introducirá la tarjeta en la página de nuestro proveedor de pagos y volverá aquí. Ahora no se cobra nada.
card-needs-number = En este sorteo, cada número de tarjeta cuenta una vez. Escriba el número de una tarjeta: una cuenta bancaria o un método de pago de Link podrían no contar.
card-rejected = Hay un problema: no hemos recibido un número de tarjeta. Guarde otra tarjeta
card-consent = Al continuar, acepta que, si gana, hagamos un único cargo de <b>{ $price }</b> como máximo en esta tarjeta. Si no gana, no paga nada. Eliminamos la tarjeta al terminar la venta.
card-button = Aceptar el pago si gano y guardar una tarjeta
card-saved = Su tarjeta está guardada
card-saved-why = Si gana, haremos un único cargo de <b>{ $price }</b> como máximo. Si no gana, no paga nada.
card-renew = Su tarjeta está guardada, pero ganar puede costar más ahora
card-renew-why = Aceptó { $price } como máximo. Participa en el sorteo de todos modos: si gana y cuesta más, le pediremos que pague dentro del plazo.
card-renew-button = Aceptar { $price }
card-charging = Estamos haciendo el cargo en su tarjeta. Sus entradas están reservadas
card-charging-why = No tiene que hacer nada. Sus entradas aparecerán aquí cuando su banco lo autorice.
card-refused = Hay un problema: su tarjeta guardada ha sido rechazada
card-refused-why = El pago ha fallado o su banco quiere que lo confirme. No se le ha cobrado nada. Para conservar sus entradas, pague con la misma tarjeta o con otra. Fin del plazo: { $time }.
card-above-consent = No hacemos el cargo en su tarjeta guardada porque estas entradas cuestan más de lo que aceptó.
mail-won = { $quantity ->
    [one] Le ha correspondido 1 entrada
   *[other] Le han correspondido { $quantity } entradas
 } en el sorteo
mail-won-pay = Fin del plazo de pago: { $time }.
    Después, las entradas pasan a la siguiente persona y no se le cobra nada.
mail-won-take = Fin del plazo para confirmarlas: { $time }.
    Después, las entradas pasan a la siguiente persona.
mail-won-soon = Las entradas están reservadas para usted. El enlace indica desde cuándo y hasta cuándo puede pagar.
mail-won-card = Estamos haciendo el cargo en su tarjeta guardada y después le enviaremos las entradas. Si su banco lo rechaza, recibirá otro correo y aún podrá pagar.
mail-card-refused = Pague ahora: su tarjeta guardada ha sido rechazada
mail-card-refused-why = Ha ganado en el sorteo, pero el pago ha fallado o necesita su confirmación.
    Puede usar la misma tarjeta u otra.
mail-reserve = Es suplente en el sorteo
mail-reserve-why = Su número no ha ganado, pero aún tiene posibilidades: las entradas que los ganadores no paguen pasan a los suplentes, en el orden del sorteo. Le enviaremos un correo si llega su turno.
mail-reserve-skipped = Una avería aisló el servidor que tiene su inscripción. El sorteo siguió sin él, así que su inscripción no pudo ganar. Aún tiene una oportunidad como suplente. Le enviaremos un correo si llega su turno.
mail-reserve-card = No hacemos ningún cargo en su tarjeta guardada. Si llega su turno, usted decide si paga.
mail-lost = Lo sentimos, no ha ganado el sorteo
mail-lost-why = Cada persona recibió un número al azar y los más bajos eligieron primero.
    No quedaron entradas para su inscripción.
mail-lost-card = No se le ha cobrado nada. Eliminamos su tarjeta guardada al terminar la venta.
mail-no-card = Su inscripción no entró en el sorteo
mail-no-card-why = Hacía falta una tarjeta guardada y no se guardó ninguna antes del cierre.
mail-check-draw = Consulte su inscripción y verifique que el sorteo fue limpio:
