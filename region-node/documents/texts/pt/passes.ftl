### Passes, and the choice of a trip.

trip-from = Origem
trip-to = Destino
trip-show = Ver preços
trip-backwards = Escolha um destino depois da sua estação de origem
trip-changed = Você escolheu outras estações. Confira o preço e continue.
trip-sold-out = Este trajeto está esgotado. Ainda há lugares em outros trechos.
trip-times = Partida e chegada: { $when }
pass-includes = Inclui: { $tiers }
pass-valid = Válido: { $when }
left-over = Venda encerrada
schedule = { $when }
