### Translated from English by a language model. No native speaker has read these texts.

seat-in-section = Sector { $section }
seat-in-row = Fila { $row }
seat-names = { $count ->
    [one] Asiento { $seats }
   *[other] Asientos { $seats }
 }
seat-place = { $section }, <span class="in-row">{ $seats }</span>
seat-names-gap = {", "}
seat-parts-gap = {", "}
seat-rows-gap = {"; "}
seat-space-alone = { $seat }: plaza para silla de ruedas. Su entrada da acceso a 1 persona.
seat-space-with = { $seat }: plaza para silla de ruedas. Su entrada da acceso a <b>{ $people } personas</b>. { $people ->
    [2] Acompañante
   *[other] Acompañantes
 }: { $seats }

seats-numbered = Asientos numerados
seats-wheelchair = Cada entrada es una plaza para silla de ruedas con sus asientos de acompañante, si los tiene. Estos acompañantes no necesitan entrada.
seats-promise = Recibirá los mejores asientos disponibles, juntos. Los verá antes de pagar.
seats-waiting = Está esperando { $quantity } asientos juntos. Los asientos sueltos pueden ir a quienes están detrás de usted.
seats-waiting-any = Sus asientos estarán juntos. Si no hay { $quantity } juntos, recibirá menos.
seats-none-together = Lo sentimos, no quedan { $quantity } asientos juntos
seats-none-together-why = Los asientos de un pedido siempre están juntos. Quizá aún consiga menos entradas en <a href="{ $concert }">la página del concierto</a>.
seats-reach-fewer = Quienes llegaron después solo pasaron antes mientras usted no estaba en esta página, si no había suficientes asientos libres juntos o cuando su espera ya había terminado.
seats-returned = Devolución: { $seats }

seat-map = Su ubicación
seat-map-label = Plano del recinto. Se señala: { $seats }
seat-map-stage = Escenario

door-section = Sector
door-row = Fila
door-seat = Asiento
door-admits = Plaza para silla de ruedas.<br> Personas que acceden:
door-companions = Acompañantes:

pick-other = Elegir otros asientos
pick-promise = Si no elige asientos, recibirá los mejores disponibles, juntos. Los verá antes de pagar.
pick-safe = Los conserva hasta que los nuevos sean suyos.
pick-keep = Conservar estos asientos
pick-take = Confirmar estos asientos
pick-getting = Estamos reservando los asientos que ha elegido.

pick-hint = Toque los asientos contiguos que desee.
pick-keys = Asientos. Flechas para moverse, Espacio para elegir, Escape para ver todo el recinto.
pick-all = Todo
pick-zoom-in = Acercar
pick-zoom-out = Alejar
pick-count = Asientos libres: { $seats }
pick-key-taken = No disponible
pick-key-chosen = Su elección
pick-key-own = Sus asientos actuales

pick-list = Elegir en la lista de filas
pick-more-rows = Más asientos
pick-none = Ahora no hay otros asientos libres para su pedido.

pick-gone = Otra persona acaba de ocupar uno de los asientos elegidos. Elija otros.
pick-single = No deje un único asiento libre junto a los suyos.
pick-narrow = Ahí no hay suficientes asientos libres juntos.
pick-most = Un pedido no puede tener más asientos.
pick-closed = Hay otras personas esperando entradas, por lo que ahora no se pueden elegir algunos asientos.
pick-unfit = Los asientos elegidos no corresponden a sus entradas. Elija de nuevo.
pick-final = No puede elegir otros asientos porque el pago ya se ha iniciado.
pick-too-often = Ya no puede volver a cambiar los asientos de este pedido.
mail-reseated = Sus asientos han cambiado
pick-failed = No hemos podido reservar los asientos elegidos. Inténtelo de nuevo o elija otros.
