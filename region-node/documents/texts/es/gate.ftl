### Translated from English by a language model. No native speaker has read these texts.

## Every page

my-tickets = Mis visitas
price-promise = Esta es la sala de espera de la tienda.
to-concerts = Página de inicio
notice = Mensaje de la tienda

## The gate

row-open = <b>Sala de espera</b>, abierta
row-announced = <b>Sala de espera</b>, abre el { $opens }
row-paused = <b>Sala de espera</b>, en pausa
row-sold-out = <b>Sala de espera</b>, cerrada
row-closed = <b>Sala de espera</b>, cerrada
row-cancelled = <b>Sala de espera</b>, cerrada
visit-why = La tienda admite un número limitado de visitantes a la vez. Cuando llegue su turno, le llevaremos allí.
wait-now = Espera actual: <b>{ $wait }</b>. Si ya se había unido, conserva su puesto.
wait-unknown = Si ya se había unido, conserva su puesto.
wait-paused = <b>La cola está en pausa.</b> Puede unirse y conservará su puesto.
concert-opens = La cola se abre el { $opens }
concert-opens-today = La cola se abre hoy a las { $time }
until-open = para que se abra la cola
opens-prepare = Pulse el botón cuando se abra la cola. Se abre para todos a la vez. No hace falta recargar la página.
opens-now = La cola está abierta.
opens-early = La cola aún no estaba abierta. Vuelva a pulsar el botón cuando se abra
opens-step-1 = Vuelva a esta página cuando se abra la cola. Se actualiza sola.
opens-step-2 = Únase a la cola.
opens-limit = Cuando llegue su turno, le llevaremos a la tienda.
concert-sold-out = La sala de espera está cerrada
concert-sold-out-why = Ya no da acceso a la tienda a más visitantes.
concert-closed = La sala de espera está cerrada
concert-closed-why = Ya no da acceso a la tienda a más visitantes.
concert-cancelled = La sala de espera está cerrada
concert-cancelled-why = La tienda ha cancelado esta apertura.
concert-no-guests = No puede unirse en esta página
concert-no-guests-why = La tienda solo admite a quienes inician sesión.
tickets-gone = La cola no admite a nadie por ahora
not-in-queue = Aún no está en la cola.

## Sign-in, challenge and identity document

sign-in-needed = Necesita una cuenta para unirse.
sign-in-first = Inicie sesión para unirse
sign-in-first-why = La tienda solo admite a quienes tienen una cuenta. Aún no está en la cola. Tras iniciar sesión, volverá aquí.
sign-in-declined = El inicio de sesión se ha cancelado o rechazado.
sign-in-unavailable = El servicio de inicio de sesión no funciona ahora. Inténtelo de nuevo en un minuto.
challenge-ahead = Necesita JavaScript: su navegador debe resolver antes un pequeño cálculo. Actívelo para este sitio o use otro navegador.
identity-why = La tienda pide un pasaporte o documento de identidad para que cada persona se una solo una vez. Solo guardamos un código calculado a partir del nombre y el número.

## In the queue

chance-likely = Entonces esta página le llevará a la tienda.
paused = La cola está en pausa. Conserva su puesto
paused-why = Por ahora no accede nadie. Después, la cola sigue en el mismo orden.
asked-for = Ha pedido una visita
keep-open = <b>Mantenga esta página abierta.</b> La tienda deja pasar a quienes están aquí.
next-step-2 = Una visita dura hasta { $minutes } minutos.
next-step-3 = Si necesita más tiempo, después puede volver a la cola.

## A visit

visit-begins = Es su turno
visit-begins-why = Le llevamos a la tienda. Su visita dura como máximo hasta las { $time }.
visit-runs = Su visita dura como máximo hasta las { $time }
visit-runs-why = Hasta entonces puede ir a la tienda sin volver a hacer cola.
visit-refused = La tienda no le ha dado acceso
visit-refused-why = Su visita dura como máximo hasta las { $time }. Permita las cookies de la tienda e inténtelo de nuevo. Si no funciona, avise a la tienda.
visit-unavailable = Ahora no podemos llevarle a la tienda
visit-unavailable-why = Esta página sigue intentándolo. Su visita dura como máximo hasta las { $time }.
visit-ending = Su visita está a punto de terminar
visit-ending-why = Es tarde para volver a la tienda. Si sigue en ella, puede continuar un momento. A partir de las { $time } podrá volver a la cola aquí.
visit-over-why = En un momento podrá volver a la cola aquí.
visit-enter = Ir a la tienda
visit-return = Volver a la tienda

## Endings

not-charged = Este puesto en la cola ya no está activo.
ended-expired = Su visita ha terminado
ended-expired-why = Para volver a la tienda, únase de nuevo a la cola.
ended-given-back = Su visita ha terminado
ended-sold-out = Lo sentimos, no ha llegado su turno
ended-sold-out-why = <a href="{ $concert }">La página de la sala de espera</a> indica si puede volver a unirse.
ended-limit = Ya tiene una visita
ended-limit-why = Podrá volver a unirse cuando termine.
ended-limit-identity = Este documento de identidad se está usando para otra visita.
ended-elsewhere = Su turno ha llegado en su otro puesto de la cola
ended-elsewhere-why = Se había unido dos veces. Encontrará ese puesto en «Mis visitas».
ended-region-lost = Su puesto se ha perdido
ended-region-lost-why = Una avería grave ha destruido nuestros datos sobre él.
ended-closed = La sala de espera cerró antes de su turno
ended-closed-why = Ya no da acceso a la tienda a más visitantes.
ended-cancelled-why = La tienda ha cancelado esta apertura.
join-again = Volver a la cola
mine-why = Esta página muestra los puestos y las visitas de este navegador.
mine-queued = <b>En la cola</b> para una visita
mine-entered = <b>En el sorteo</b> de una visita
mine-held = <b>Es su turno:</b> la visita dura como máximo hasta las { $time }
mine-ended = Terminada

## Draws

row-draw-coming = <b>Sala de espera con sorteo</b>: inscripción desde el { $when }
row-draw-open = <b>Sala de espera con sorteo</b>: inscripción hasta el { $when }
draw-opens-step-2 = Inscríbase en el sorteo y tenga la página abierta cuando se celebre.
draw-notice = Un sorteo decide quién visita antes la tienda
draw-enter-free = Si ya se había inscrito, conserva su inscripción.
draw-entered-why = Tenga esta página abierta a la hora del sorteo. Su visita empieza en su turno, aunque usted no esté.
draw-closed-why = La inscripción se ha cerrado. Mantenga esta página abierta: su visita empieza en su turno, aunque usted no esté.
draw-drawing-why = Mantenga esta página abierta. Le llevará a la tienda o mostrará su resultado.
draw-paused = <b>La cola está en pausa.</b> Nadie accede hasta que se reanude.
draw-step-hold = Si gana, esta página le llevará a la tienda. Una visita dura hasta { $time }.
draw-step-reserves = A medida que terminan las visitas, acceden los siguientes, en ese orden.
draw-withdraw-warning = No tendrá ninguna visita con esta inscripción. Puede volver a inscribirse hasta el cierre.
draw-too-late-why = La inscripción ya estaba cerrada cuando se unió. Su turno llega después de los ganadores y suplentes.
draw-reserve-why = A medida que terminan las visitas, los suplentes acceden por orden. Mantenga esta página abierta: le llevará a la tienda.
draw-reserve-over = Estaba en la lista de suplentes, pero no se liberaron suficientes plazas.
draw-won-unserved = Pero una avería le impidió acceder.
draw-other-where = Encontrará esa inscripción en «Mis visitas». Esta ha terminado.
draw-wishes-how = Gana una vez como máximo: la primera opción para la que quede plaza en su turno. El orden no cambia su turno.
draw-turn-ran-out = Las primeras plazas se ocuparon antes de su turno, con { $count ->
    [one] 1 ganador
   *[other] { $people } ganadores
 }.
draw-turn-too-few = En su turno no quedaba ninguna plaza.
draw-turn-won = En su turno quedaba una plaza.
draw-turn-other = En su turno ganó otra de sus opciones, y cada persona gana una sola vez.
proof-drawn = Ya hay ganadores y están accediendo.
proof-how-order = El número más bajo va primero. Se gana mientras queden plazas.
proof-limit-tickets = Que los ganadores accedieran, ni que se sortearan todas las plazas.
proof-terms = Bases: la ronda y las plazas

## Error pages

not-found-why = Vuelva a empezar en la tienda.
not-owner-why = Ábrala donde se unió a la cola. Su puesto se conserva.
join-here-why = También puede unirse a la cola aquí. Conserva ambos puestos hasta que llegue su turno en uno.
unavailable-why = Inténtelo de nuevo en un minuto.
too-soon-why = Ha enviado demasiadas solicitudes.
other-site = Vuelva a empezar en la tienda
failed-why = Inténtelo de nuevo.
