### Translated from English by a language model. No native speaker has read these texts.

code-label = Código
code-have = Tengo un código
code-use = Aplicar el código
code-accepted = Su código es válido.
code-enter = Escriba su código
code-wrong = Este código no es válido para este concierto. Revíselo e inténtelo de nuevo
code-too-many = Han llegado demasiados códigos incorrectos desde su red. Inténtelo de nuevo en un minuto
code-for-presale = Escriba un código de preventa
code-for-tier = Escriba el código de estas entradas
code-no-tickets = Este código es de descuento y no da acceso a más entradas
code-presale = Preventa: necesita un código
code-public-opens = La venta general empieza el { $opens }.
code-until-public = para poder unirse sin código
code-public-now = Ya puede unirse sin código.
code-only = Estas entradas requieren un código
code-only-why = El organizador solo las vende a quienes tienen un código.
row-presale = <b>Preventa con código</b>, venta general el { $opens }, { $price }
row-presale-announced = <b>Preventa con código el { $opens }</b>, { $price }
not-online = Estas entradas no se venden por internet
not-online-why = Pregunte al organizador o en taquilla.
row-not-online = Sin venta por internet
row-code-only = <b>Solo con código</b>
refund-at-box-office = Pagó en taquilla, así que el reembolso no es automático. Pídaselo al organizador.
code-not-personal = Este no es uno de los códigos personales. Compruebe que está bien escrito. Si tiene otro tipo de código, inténtelo de nuevo en un minuto
code-revoked = El organizador ha anulado este código
code-for-draw = Introduzca su código personal para participar en el sorteo
code-only-with-join = Este código vale para un número limitado de entradas, así que debe escribirlo al elegirlas. Puede cancelar esta reserva y elegir de nuevo, pero otras personas podrían conseguir antes estas entradas
code-too-late = Este código vale para un número limitado de entradas, así que no se puede añadir a una reserva. Si cancela esta, probablemente perderá las entradas
code-two-limits = Sus dos códigos valen para un número limitado de entradas. Solo puede usar uno
code-price-label = Código de descuento (opcional)
code-used-up = A este código no le quedan suficientes entradas
code-used-up-why = Otras personas lo usaron antes. <a href="{ $concert }">Vea qué entradas se venden sin él</a>.
code-limit = Cada código personal permite comprar { $max ->
    [one] 1 entrada
   *[other] { $max } entradas
 }. Cuentan todas las que alguien haya comprado o tenga reservadas con él.
proof-per-code = Cada código personal tiene un número.
