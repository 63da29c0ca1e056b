### Translated from English by a language model. No native speaker has read these texts.

other-choice-held = Você já reservou { tickets }
other-choice-queued = Você já está na fila para { tickets }
other-choice-entered = Você já está no sorteio para { tickets }
other-choice-keep = Manter esta escolha
other-choice-new = Sua nova escolha
other-choice-take = Ficar com a nova escolha
other-choice-give-back = Você libera os ingressos reservados e faz um novo pedido. Quem já está esperando é atendido primeiro.
other-choice-replace = A nova escolha substitui sua inscrição.
other-choice-paying = Você não pode trocar agora, porque seu pagamento está em processamento.
other-choice-unavailable = Estes ingressos não estão à venda agora.
other-choice-wait = Você já deixou ingressos sem pagar. Se liberar também estes, só poderá escolher de novo após { $minutes } minutos.

no-withdrawal = Você não tem direito legal de livre resolução, porque estes ingressos são para um evento com data determinada.
conditions = Condições: { $conditions }
conditions-changed = As condições mudaram. Leia-as antes de continuar.
