### Translated from English by a language model. No native speaker has read these texts.

seat-in-section = Setor { $section }
seat-in-row = Fileira { $row }
seat-names = { $count ->
    [one] Assento { $seats }
   *[other] Assentos { $seats }
 }
seat-place = { $section }, <span class="in-row">{ $seats }</span>
seat-names-gap = {", "}
seat-parts-gap = {", "}
seat-rows-gap = {"; "}
seat-space-alone = { $seat } é um espaço para cadeira de rodas. O ingresso vale para 1 pessoa.
seat-space-with = { $seat } é um espaço para cadeira de rodas. O ingresso vale para <b>{ $people } pessoas</b>. { $people ->
    [2] Acompanhante
   *[other] Acompanhantes
 }: { $seats }

seats-numbered = Assentos numerados
seats-wheelchair = Cada ingresso corresponde a um espaço para cadeira de rodas e aos assentos de acompanhante, se houver. Esses acompanhantes não precisam de ingresso.
seats-promise = Você recebe os melhores assentos disponíveis, lado a lado, e pode vê-los antes de pagar.
seats-waiting = Você aguarda { $quantity } assentos lado a lado. Assentos isolados podem ir para quem está atrás de você.
seats-waiting-any = Seus assentos ficarão lado a lado. Se não houver { $quantity } juntos, você recebe menos.
seats-none-together = Infelizmente, não há mais { $quantity } assentos lado a lado
seats-none-together-why = Os assentos de um pedido ficam sempre juntos. Talvez você ainda consiga menos ingressos na <a href="{ $concert }">página do show</a>.
seats-reach-fewer = Quem chegou depois só passou na frente enquanto você não estava nesta página, se faltavam assentos livres lado a lado ou após o fim da sua espera.
seats-returned = Devolução: { $seats }

seat-map = Onde você vai sentar
seat-map-label = Mapa de assentos. Em destaque: { $seats }
seat-map-stage = Palco

door-section = Setor
door-row = Fileira
door-seat = Assento
door-admits = Espaço para cadeira de rodas.<br> Pessoas que entram:
door-companions = Acompanhantes:

pick-other = Escolher outros assentos
pick-promise = Se não escolher os assentos, você recebe os melhores disponíveis, lado a lado, e pode vê-los antes de pagar.
pick-safe = Eles continuam seus até você receber os novos.
pick-keep = Manter estes assentos
pick-take = Confirmar estes assentos
pick-getting = Estamos reservando os assentos que você escolheu.

pick-hint = Toque nos assentos que deseja, lado a lado.
pick-keys = Assentos. Setas para mover, Espaço para escolher, Esc para ver todo o local.
pick-all = Tudo
pick-zoom-in = Ampliar
pick-zoom-out = Reduzir
pick-count = Assentos livres: { $seats }
pick-key-taken = Indisponível
pick-key-chosen = Sua escolha
pick-key-own = Seus assentos atuais

pick-list = Escolher na lista de fileiras
pick-more-rows = Mais assentos
pick-none = No momento não há outros assentos livres para o seu pedido.

pick-gone = Outra pessoa acabou de pegar um dos assentos escolhidos. Escolha outros.
pick-single = Não deixe um único assento livre ao lado dos seus.
pick-narrow = Ali não há assentos livres suficientes lado a lado.
pick-most = Um pedido não pode ter mais assentos.
pick-closed = Outras pessoas aguardam ingressos, por isso alguns assentos não podem ser escolhidos agora.
pick-unfit = Os assentos escolhidos não correspondem aos seus ingressos. Escolha novamente.
pick-final = Não é possível escolher outros assentos, porque o pagamento já foi iniciado.
pick-too-often = Não é mais possível trocar os assentos deste pedido.
mail-reseated = Seus assentos mudaram
pick-failed = Não conseguimos reservar os assentos escolhidos. Tente de novo ou escolha outros.
