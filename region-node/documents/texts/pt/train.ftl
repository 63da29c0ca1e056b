### Texts of a train. They replace those of the same name in the other files.

code-wrong = Este código não vale para este trem. Confira e tente novamente
code-only-why = O operador só os vende a quem tem um código.
not-online-why = Fale com o operador ou com a bilheteria.
refund-at-box-office = Você pagou na bilheteria, por isso o reembolso não é automático. Peça o valor ao operador.
code-revoked = O operador cancelou este código
invoice-admission = Viagem em { $concert }
mail-open-concert = Ver o trem
mail-voided-why = Nenhum valor foi reembolsado. Em caso de dúvida, fale com o operador.
accept-email-why = Opcional: com o seu e-mail, também enviamos o ingresso e avisamos se o trem for alterado ou cancelado.
with-doors = { $when } (embarque: { $doors })
concerts = Início
concert-cancelled = Este trem foi cancelado
concert-no-guests-why = O operador só os vende a quem faz login.
sign-in-first-why = O operador só os vende a quem tem conta. Você ainda não está na fila. Depois do login, você volta aos ingressos que escolheu.
identity-why = Estes ingressos são nominais: apresente este passaporte ou carteira de identidade no trem. Guardamos apenas um código calculado a partir do nome e do número.
ended-limit-identity = Cada documento dá direito a { $max ->
    [one] { $max } ingresso
   *[other] { $max } ingressos
 } para este trem.
limit-left = { $left ->
    [0] Você já atingiu o limite de ingressos por pessoa
    [one] Você pode comprar mais { $left } ingresso para este trem
   *[other] Você pode comprar mais { $left } ingressos para este trem
 }
notice = Mensagem do operador
mail-reminder-text = Sua viagem está chegando. Tenha os ingressos em mãos no trem.
mail-new-times = Os horários mudaram. Confira a partida e a chegada.
sold-how = { $quantity ->
    [one] Mostre este código no trem.
   *[other] Cada pessoa mostra um código no trem.
 }
ticket-used = Este ingresso foi usado no trem
keep-copy-how = Salve ou imprima esta página, caso seu celular fique sem sinal ou sem bateria no trem. Em papel também vale.
calendar = Adicionar a viagem à agenda
ended-sold-out-why = Todos os ingressos foram pagos. Se alguém devolver um, ele volta à venda na <a href="{ $concert }">página do trem</a>.
ended-limit-why = Cada pessoa pode comprar { $max ->
    [one] { $max } ingresso
   *[other] { $max } ingressos
 } para este trem.
ended-cancelled = Este trem foi cancelado. Você recebe { $price } de volta
refund-when = Os bancos costumam creditar o valor em 5 a 10 dias. Se isso não acontecer, fale com o operador.
refund-failed-why = O reembolso não chegou ao seu cartão ou à sua conta. Continuamos devendo esse valor a você. Fale com o operador, que pode reenviá-lo ou pagar de outra forma.
other-concerts = Mais ofertas
mine-cancelled = <b>Trem cancelado</b>, você recebe seu dinheiro de volta
not-found-why = Procure o trem na lista.
other-site = Comece de novo pela página do trem
to-concerts = Início
access-box-office = Estes ingressos foram emitidos na bilheteria. Para devolvê-los, fale com o operador.
order-void-why = Fale com o operador e informe o número do pedido.
ticket-cancelled = O operador cancelou este ingresso
refund-by-seller = O operador cancelou { tickets }
price-proof = Apresente no trem: { $proof }
about-concert = Sobre o trem
box-tier-changed = Cada pedido é de uma só classe. Removemos sua outra seleção.
choose-one-tier = Escolha uma só classe e deixe as outras em 0
transfer-money = O link não movimenta dinheiro. Se o trem for cancelado, o reembolso vai para quem comprou o ingresso.
transfer-not-allowed = O operador não permite, ou deixou de permitir.
transfer-used = Ele foi usado no trem.
transfer-region-lost = O ingresso é válido, mas, devido a uma falha nossa, não pode mudar de titular. Fale com o operador.
accept-where = Aceite no celular que você vai levar na viagem. O ingresso fica em “Meus ingressos”.
ticket-received = Este ingresso foi transferido para você. Se o trem for cancelado, o reembolso vai para quem o comprou. Se você não informou um e-mail, confira nesta página se a data ou o local mudou.
list-free = É grátis. Só escrevemos sobre este trem.
wallet-failed-why = Seu ingresso continua válido. Tente mais tarde, ou mostre a página ou o PDF dele no trem.
wallet-start = Partida da primeira estação
schedule = Da primeira estação do trem: { $when }
ticket-terms-return-own = Você pode devolver uma passagem com reembolso integral até a partida.
ticket-terms-return-own-until = Você pode devolver uma passagem com reembolso integral até a partida, no máximo até { $time }.
