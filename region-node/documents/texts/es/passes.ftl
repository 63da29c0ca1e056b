### Passes, and the choice of a trip.

trip-from = Origen
trip-to = Destino
trip-show = Ver precios
trip-backwards = Elija un destino posterior a su estación de origen
trip-changed = Ha elegido otras estaciones. Revise el precio y continúe.
trip-sold-out = Este trayecto está agotado. Quedan plazas en otros tramos.
trip-times = Salida y llegada: { $when }
pass-includes = Incluye: { $tiers }
pass-valid = Validez: { $when }
left-over = Ya no está a la venta
schedule = { $when }
