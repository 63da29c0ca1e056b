### Translated from English by a language model. No native speaker has read these texts.

language-tag = pt
language-name = Português

## Numbers, money and time

digit-group = .
digit-decimal = ,
money = { $currency ->
    [BRL] R$ { $amount }
    [EUR] € { $amount }
    [GBP] £ { $amount }
    [USD] US$ { $amount }
   *[other] { $currency } { $amount }
 }
weekday = { $weekday ->
    [1] segunda-feira
    [2] terça-feira
    [3] quarta-feira
    [4] quinta-feira
    [5] sexta-feira
    [6] sábado
   *[7] domingo
 }
month = { $month ->
    [1] janeiro
    [2] fevereiro
    [3] março
    [4] abril
    [5] maio
    [6] junho
    [7] julho
    [8] agosto
    [9] setembro
    [10] outubro
    [11] novembro
   *[12] dezembro
 }
date = { $day } de { month } de { $year }
day-and-time = { weekday }, { $day } de { month } de { $year }, { $time }
opening = { weekday }, { $day } de { month } de { $year }, às { $time }
short-weekday = { $weekday ->
    [1] seg.
    [2] ter.
    [3] qua.
    [4] qui.
    [5] sex.
    [6] sáb.
   *[7] dom.
 }
short-month = { $month ->
    [1] jan.
    [2] fev.
    [3] mar.
    [4] abr.
    [5] mai.
    [6] jun.
    [7] jul.
    [8] ago.
    [9] set.
    [10] out.
    [11] nov.
   *[12] dez.
 }
short-date = { $day } { short-month } { $year }
short-day-and-time = { short-weekday } { short-date }, { $time }
day-of-row = <b>{ $day }</b> { short-month } <br>{ $year }
no-date-of-row = Sem data
with-doors = { $when } (abertura das portas: { $doors })
wait = { $low ->
    [0] menos de um minuto
   *[other] { $low } a { $high } minutos
 }
wait-hours = { $hours ->
    [one] cerca de { $hours } hora
   *[other] cerca de { $hours } horas
 }
left-minutes = { $minutes } min
left-hours = { $hours } h
left-days = { $days } dias
tickets = { $quantity ->
    [one] { $quantity } ingresso
   *[other] { $quantity } ingressos
 }

## Every page

my-tickets = Meus ingressos
updated = Atualizado às { $time }.
updates-on = Esta página se atualiza sozinha.
stop-updating = Parar de atualizar
updates-off = Esta página não se atualiza mais sozinha.
update-again = Voltar a atualizar
offline = Sem conexão. Esta página continua tentando.
price-promise = O preço que você vê é o preço que você paga. Sem taxas adicionais.

## Concerts

concerts = Shows
search = Buscar
search-label = Nome ou local
search-none = Nenhum show tem “{ $search }” no nome ou no local.
more-concerts = Mais shows
concerts-none = Não há shows anunciados no momento.
row-open = <b>À venda</b>, { $price }
row-announced = <b>À venda a partir de { $opens }</b>, { $price }
row-paused = <b>Vendas pausadas</b>
row-sold-out = <b>Esgotado</b>
row-on-hold = <b>Todos reservados</b> até cerca de { $time }
row-closed = <b>Vendas encerradas</b>
row-cancelled = <b>Cancelado</b>
free = Grátis

## A concert

which-tickets = Quais ingressos você deseja?
price-of-one = Preços por ingresso. Sem taxas adicionais.
second-choice = Se estes se esgotarem antes da sua vez
second-none = Não quero outros ingressos
any-quantity = Também aceito menos ingressos
join = Entrar na fila
wait-now = A espera agora é de <b>{ $wait }</b>. Entrar na fila é grátis: você paga quando reservarmos seus ingressos.
wait-unknown = Entrar na fila é grátis: você paga quando reservarmos seus ingressos.
wait-paused = <b>As vendas estão pausadas.</b> Você ainda pode entrar na fila e mantém seu lugar.
left-plenty = Disponível
left-few = Últimos ingressos
left-none-here = Todos reservados no momento. Alguns podem voltar
left-sold-out = Esgotado
on-hold = <b>Todos os ingressos estão vendidos ou reservados.</b>
on-hold-own = Os ingressos que você pediu estão vendidos ou reservados.
on-hold-until = Os que não forem pagos até cerca de { $time } voltam à venda.
concert-opens = As vendas começam { $opens }
concert-opens-today = As vendas começam hoje às { $time }
until-open = para o início das vendas
prices = Preços
opens-prepare = Escolha seus ingressos agora e aperte o botão quando as vendas começarem. Elas começam ao mesmo tempo para todos. Não é preciso recarregar a página.
opens-now = As vendas começaram.
opens-early = As vendas ainda não tinham começado. Aperte o botão de novo quando começarem
opens-how = Como funciona
opens-step-1 = Volte a esta página quando as vendas começarem. Ela se atualiza sozinha.
opens-step-2 = Escolha seus ingressos e entre na fila.
opens-limit = Cada pessoa pode comprar { $max ->
    [one] { $max } ingresso
   *[other] { $max } ingressos
 }.
concert-sold-out = Infelizmente, os ingressos se esgotaram
concert-sold-out-why = Todos os ingressos foram pagos. Se alguém devolver um, ele volta à venda nesta página.
concert-closed = As vendas foram encerradas
concert-closed-why = Os ingressos vendidos continuam válidos.
concert-cancelled = Este show foi cancelado
concert-cancelled-why = Todos os ingressos perderam a validade. Se você comprou algum, devolveremos seu dinheiro. Não é preciso fazer nada.
concert-no-guests = Estes ingressos não são vendidos nesta página
concert-no-guests-why = O organizador só os vende a quem faz login.

## Sign-in, challenge and identity document

sign-in = Fazer login
sign-in-needed = Você precisa de uma conta para estes ingressos.
sign-in-mine = Você tem uma conta?
sign-in-first = Faça login para obter estes ingressos
sign-in-first-why = O organizador só os vende a quem tem conta. Você ainda não está na fila. Depois do login, você volta aos ingressos que escolheu.
signed-in = Você fez login.
not-signed-in = Você não fez login
sign-in-declined = O login foi cancelado ou recusado. Seus lugares na fila e seus ingressos continuam como estavam.
sign-in-expired = Este login expirou, já foi usado ou começou em outro navegador. Faça login novamente. Seu navegador precisa aceitar nossos cookies.
sign-in-unverified = Sua conta ainda não foi verificada. Confirme seus dados, como o telefone, nas configurações da conta. Depois, faça login novamente.
sign-in-invalid = Não conseguimos confirmar a resposta do serviço de login. Faça login novamente.
sign-in-unavailable = O serviço de login está fora do ar. Seus lugares na fila e seus ingressos estão guardados. Tente novamente em um minuto.
sign-in-busy = Há muitas pessoas fazendo login ao mesmo tempo. Tente novamente em alguns segundos.
sign-out = Sair da conta
signed-out = Você saiu da conta
signed-out-why = Seus lugares na fila e seus ingressos ficam guardados e aparecem no próximo login. Em um aparelho compartilhado, saia também do serviço de login.
challenge = Uma breve verificação antes da fila
challenge-why = Seu navegador resolve um pequeno cálculo, o que torna caro entrar na fila milhares de vezes.
challenge-ahead = Estes ingressos exigem JavaScript: seu navegador precisa resolver um pequeno cálculo antes da fila. Ative-o para este site ou use outro navegador.
challenge-needs-script = Esta etapa exige JavaScript, que está desativado. Ative-o para este site e recarregue a página, ou use outro navegador.
challenge-solving = Isso leva alguns segundos. Mantenha a página aberta.
challenge-again = A última verificação demorou demais ou não foi aceita, por isso seu navegador vai repeti-la.
challenge-continue = Continuar
human-check-why = Mostre que você é uma pessoa. Isso mantém programas fora da fila.
human-check-first = Conclua primeiro esta verificação. Depois, seu pedido será enviado.
human-check-passed = Você passou na verificação contra robôs.
human-check-refused = A verificação demorou demais ou não foi aceita. Faça-a novamente.
human-check-away = O serviço desta verificação não responde no momento. Tente de novo em um minuto.
human-check-blocked = Não foi possível executar a verificação contra robôs. Permita-a no seu bloqueador de conteúdo, ou use outro navegador ou outra rede.
human-check-contact = Se ainda não funcionar, fale conosco: { $contact }
identity = Documento de identidade
identity-why = Estes ingressos são nominais: apresente este passaporte ou carteira de identidade na entrada. Guardamos apenas um código calculado a partir do nome e do número.
identity-name = Nome completo, como no documento
identity-number = Número do documento
ended-limit-identity = Cada documento dá direito a { $max ->
    [one] { $max } ingresso
   *[other] { $max } ingressos
 } para este show.
enter-identity-name = Digite o nome como está no documento
enter-identity-number = Digite o número do documento

## Errors in the form

problem = Há um problema
error-title = Erro: { $title }
choose-tickets = Escolha quais ingressos você deseja
choose-quantity = Escolha quantos ingressos você deseja
limit-left = { $left ->
    [0] Você já atingiu o limite de ingressos por pessoa
    [one] Você pode comprar mais { $left } ingresso para este show
   *[other] Você pode comprar mais { $left } ingressos para este show
 }
choose-adjacent = { $most ->
    [one] Só há assentos isolados. Escolha { $most } ingresso ou outros ingressos
   *[other] Há no máximo { $most } destes assentos lado a lado. Escolha menos ou outros ingressos
 }
choose-in-draw = { $most ->
    [0] Nenhum destes ingressos está no sorteio. Escolha outros
    [one] Só { $most } destes ingressos está no sorteio. Escolha { $most } ingresso ou outros ingressos
   *[other] Só { $most } destes ingressos estão no sorteio. Escolha menos ou outros ingressos
 }
tickets-gone = Estes ingressos acabaram de se esgotar. Escolha outros
not-in-queue = Você ainda não está na fila, e nada foi cobrado.

## In the queue

ahead = { $ahead ->
    [0] Você é a próxima pessoa
    [1] <b class="big">1</b> pessoa está na sua frente
   *[other] <b class="big">{ $people }</b> pessoas estão na sua frente
 }
ahead-about = Cerca de <b class="big">{ $people }</b> pessoas estão na sua frente
turn-in = Sua vez chega em <b>{ $wait }</b>.
turn-unknown = Ainda não sabemos quando chega a sua vez.
chance-likely = Provavelmente haverá ingressos na sua vez.
chance-unlikely = Provavelmente não haverá ingressos na sua vez
chance-unlikely-why = Algumas pessoas não pagam: fique na fila, se quiser.
keep-open = <b>Mantenha esta página aberta.</b> Os ingressos vão para quem está aqui.
preview = Esta é uma prévia. Só quem tem este link pode vê-la, e nada é vendido aqui.
notice = Mensagem do organizador
paused = As vendas estão pausadas. Você mantém seu lugar
paused-why = Ninguém recebe ingressos até as vendas voltarem. Depois, a fila segue na mesma ordem.
other-tickets = Há outros ingressos
other-tickets-how = Você abre mão deste lugar e volta para o fim da fila.
other-tier = { $quantity } × { $tier }, { $price }
asked-for = Você pediu { tickets }
or-tier = ou { $tier }
price-of-all = { $quantity ->
    [one] Preço de um ingresso.
    [2] Preços dos dois ingressos juntos.
   *[other] Preços dos { $quantity } ingressos juntos.
 } Sem taxas adicionais.
next-steps = Próximos passos
next-step-1 = Se você sair por mais de alguns minutos, outras pessoas passam na frente. Ao voltar, você recupera seu lugar.
next-step-2 = Na sua vez, reservamos { tickets } para você por { $minutes ->
    [one] { $minutes } minuto
   *[other] { $minutes } minutos
 }.
next-step-3 = Você paga, e seus ingressos aparecem nesta página.
leave = Sair da fila
leave-warning = Você perde seu lugar e não pode recuperá-lo.
offline-queued = Sem conexão. Seu lugar fica guardado, e esta página continua tentando.

## E-mail

contact = { $state ->
    [draw] Receba o resultado por e-mail
    [queued] Receba um e-mail quando reservarmos seus ingressos
   *[other] Receba seus ingressos por e-mail
 }
contact-email = Endereço de e-mail
contact-button = Quero receber um e-mail
contact-given = { $state ->
    [draw] Enviaremos o resultado por e-mail.
    [queued] Enviaremos um e-mail quando reservarmos seus ingressos.
    [held] Enviaremos seus ingressos por e-mail após o pagamento.
   *[other] Estamos enviando seus ingressos por e-mail.
 }
contact-limited = Já enviamos muitos e-mails para este endereço e só poderemos enviar o próximo em { $minutes } minutos. Até lá, acompanhe esta página. Os ingressos pagos são sempre enviados.
contact-change = Usar outro e-mail
contact-no-time = Um endereço não substitui esta página. Se você sair, podemos escrever uma vez para chamar você de volta.
contact-wrong = Digite um e-mail como ana@example.org
contact-accents = Digite um e-mail que tenha apenas letras de a a z, sem acentos, antes do @
contact-name = Nome (opcional)
contact-name-wrong = Digite um nome de até 100 caracteres ou deixe em branco
contact-reloads = Cada atualização desta página limpa o formulário.
contact-none = Esta loja não envia e-mails. Você encontra tudo nesta página.
mail-returned = Este pagamento não gerou ingressos. Você recebe { $price } de volta
mail-attached = Seus ingressos estão no arquivo anexo.
mail-link = Este link mostra seu pedido em qualquer aparelho, por isso não o compartilhe.
link-order = Seu pedido
mail-found = Seus ingressos
mail-found-why = Seu e-mail foi informado em “Encontrar meus ingressos”. Se não foi você, não é preciso fazer nada.
mail-reminder = Lembrete
mail-reminder-text = Seu show está chegando. Tenha os ingressos em mãos na entrada.
mail-moved = Nova data ou novo local
mail-former-date = A data era: { $date }
mail-former-venue = O local era: { $venue }
mail-new-times = Os horários mudaram. Confira o início, o término e a abertura das portas.
mail-moved-sold = Seus ingressos continuam válidos. Eles estão no arquivo anexo, com os novos dados.
mail-moved-listed = Você mantém seu lugar na lista de espera. Se a mudança não for boa para você, saia da lista.
mail-moved-held = Confira os novos dados antes de pagar.
find = Encontrar meus ingressos
find-how = Digite o e-mail que você informou no pedido. Enviaremos um link para os seus ingressos.
find-button = Enviar o link
find-sent = Confira seu e-mail
find-sent-why = Se houver ingressos para este endereço, você receberá um e-mail por pedido. Se nada chegar, procure este e-mail ou um anterior na pasta de spam, ou tente outro endereço.
find-incomplete = Não conseguimos acessar todos os pedidos agora. Se o seu não chegar, tente mais tarde.
find-too-often = Houve solicitações demais. Tente novamente em um minuto
find-no-mail = Esta loja não envia e-mails. Seus ingressos estão no navegador em que você os comprou.

## Tickets are held

held = { $quantity ->
    [one] { $quantity } ingresso reservado
   *[other] { $quantity } ingressos reservados
 } para você até as { $time }
left-to-pay = para pagar
fees = Taxas
fees-none = nenhuma
pay = Comprar e pagar { $price }
take-free = { $quantity ->
    [one] Confirmar o ingresso
   *[other] Confirmar os ingressos
 }
pay-where = Você paga na página do nosso provedor de pagamentos e volta para cá.
changed-mind = Mudou de ideia?
unpaid-why = Se você não pagar até as { $time }, os ingressos vão para a próxima pessoa e nada é cobrado.
give-back = Liberar os ingressos agora
give-back-warning = Não é possível desfazer.
give-back-button = Liberar { tickets }
offline-held = Sem conexão. Seus ingressos continuam reservados até as { $time }.
time-left = Você tem menos de { $minutes ->
    [one] { $minutes } minuto
   *[other] { $minutes } minutos
 } para pagar.
pay-opens-seconds = Seus ingressos estão reservados. O pagamento abre em cerca de { $count } segundos
pay-opens-minutes = Seus ingressos estão reservados. O pagamento abre em cerca de { $count ->
    [one] { $count } minuto
   *[other] { $count } minutos
 }
pay-opens-why = Muitas pessoas estão pagando neste momento. Seu prazo para pagar ainda não começou.
more-time = Precisa de mais tempo?
more-time-how = Você pode pedir mais 3 minutos, uma única vez.
more-time-button = Preciso de mais tempo
refused = Há um problema: seu banco recusou o pagamento
refused-why = Nada foi cobrado. Você tem { $minutes ->
    [0] menos de um minuto
    [one] { $minutes } minuto
   *[other] { $minutes } minutos
 }. Tente novamente ou use outro cartão.
bank-slow = Seu banco ainda está processando. Seus ingressos estão reservados
bank-slow-why = Não é preciso fazer nada. Seus ingressos aparecem aqui quando o banco aprovar.
confirming = Estamos verificando o pagamento. Seus ingressos estão reservados
confirming-why = Se você pagou, seus ingressos aparecem aqui em poucos segundos.
confirming-not-paid = Ainda não pagou?
confirming-back = Ir para o pagamento
checking = Seu prazo para pagar acabou. Estamos verificando se você pagou
checking-why = Se você pagou a tempo, seus ingressos aparecem aqui.

## Tickets

sold = Você tem { tickets }
sold-how = { $quantity ->
    [one] Mostre este código na entrada.
   *[other] Cada pessoa mostra um código na entrada.
 }
ticket-of = Ingresso { $number } de { $quantity }
ticket-qr = Código QR do ingresso { $number }
ticket-void = Este ingresso não é mais válido
ticket-refunded = Este ingresso foi devolvido
ticket-used = Este ingresso foi usado na entrada
keep-copy = Guarde uma cópia
keep-copy-how = Salve ou imprima esta página, caso seu celular fique sem sinal ou sem bateria na entrada. Em papel também vale.
calendar = Adicionar o show à agenda
ticket-file = Salvar em PDF
refund = Devolver ingressos
refund-which = Quais ingressos você quer devolver?
refund-none = Escolha pelo menos um ingresso
refund-price = Você recebe { $price } de volta por ingresso.
refund-free = Os ingressos eram gratuitos, por isso não há reembolso.
refund-warning = Ingressos devolvidos deixam de valer na hora, mesmo os impressos. Não é possível desfazer.
refund-confirm = Devolver estes ingressos
refund-keep = Ficar com todos os ingressos
receipt = Recibo
receipt-paid = Data do pagamento: { $time }
receipt-refunded = Pedido encerrado: { $time }
receipt-total = Total
receipt-number = Número do pedido
receipt-back = Voltar ao pedido
receipt-print = Você pode imprimir ou salvar esta página. Ela não vale como ingresso.
one-ticket = Mostrar só este ingresso
all-tickets = Mostrar todos os ingressos do pedido
paid = Valor pago: { $price } ({ $time }).
order-free = Grátis.

## The door staff's page

door = Validar ingressos
door-how = Para a equipe da portaria. Leia os ingressos com a câmera deste celular. Comece antes da abertura das portas: assim também funciona sem conexão.
door-scripts = Esta página exige JavaScript.
door-token = Código de acesso da portaria
door-concert = Evento ou trem
door-start = Iniciar a leitura
door-wrong-token = Este código de acesso está errado ou expirou. Fale com quem administra a loja de ingressos.
door-no-connection = Não há conexão. Este celular precisa de uma para começar.
door-no-camera = Não é possível usar a câmera. Permita o acesso nas configurações do navegador.
door-old-browser = Este navegador não consegue validar ingressos. Abra a página com HTTPS em um navegador atual.
door-scan = Mostre um ingresso à câmera
door-offline = Sem conexão. Ingressos usados em outras portarias desde <time></time> não constam aqui.
door-task = O que a leitura faz
door-task-admit = Registrar entradas
door-task-exit = Registrar saídas
door-task-mistake = Desfazer uma entrada
door-personal = Ingresso nominal. Esta página não verificou quem o apresenta.
door-exit = Saída registrada
door-undone = Entrada desfeita
door-admits-again = O ingresso pode ser usado de novo.
door-unchanged = Sem alteração
door-not-used = Este ingresso não tem entrada registrada.
door-undo-offline = É preciso ter conexão. Tente novamente.
door-count = No local: <b></b> de <b></b>
door-incomplete = Um servidor não responde. Faltam algumas pessoas aqui.
door-find = Encontrar uma pessoa
door-find-by = Nome ou número do pedido
door-search = Buscar
door-too-short = Digite pelo menos três letras.
door-none-found = Nenhum ingresso encontrado. Os ingressos estão no nome de quem comprou.
door-more-found = Há mais resultados. Digite mais letras do nome.
door-admit = Liberar entrada
door-given-away = Transferido
door-no-answer = Não houve resposta. Busque de novo para ver se a entrada foi registrada.
door-back = Voltar
door-end = Encerrar
door-valid = Válido
door-used = Já usado
door-used-at = Usado às <time></time>
door-refused = Inválido
door-void = O ingresso foi reembolsado ou cancelado, ou o pagamento foi contestado.
door-forged = Este ingresso não é nosso.
door-unknown = Este ingresso nunca foi vendido.
door-other-concert = Este ingresso é de outro evento ou trem.
door-other-day = Este ingresso é para outro dia ou horário.

## Other endings

not-charged = Nada foi cobrado.
ended-sold-out = Infelizmente, os ingressos se esgotaram
ended-sold-out-why = Todos os ingressos foram pagos. Se alguém devolver um, ele volta à venda na <a href="{ $concert }">página do show</a>.
ended-no-tickets = Infelizmente, você não conseguiu ingressos
reach = Quando as pessoas entraram na fila
reach-tier = Última pessoa a comprar { $tier }
reach-you = Você
reach-order = Os ingressos foram para quem estava presente, por ordem de chegada.
reach-fewer = Quem chegou depois só passou na frente enquanto você não estava nesta página, se restavam menos ingressos do que você pediu ou após o fim da sua espera.
ended-limit = Isso ultrapassa o limite por pessoa
ended-limit-why = Cada pessoa pode comprar { $max ->
    [one] { $max } ingresso
   *[other] { $max } ingressos
 } para este show.
ended-elsewhere = Você conseguiu ingressos com seu outro lugar na fila
ended-elsewhere-why = Você entrou na fila duas vezes. Os ingressos estão na página do outro lugar.
ended-region-lost = Seu lugar foi perdido, e não há ingressos para ele
ended-region-lost-why = Uma falha grave destruiu nossos registros dele. Se você pagou, devolveremos todo o valor.
ended-closed = As vendas terminaram antes da sua vez
ended-closed-why = Ninguém mais recebe ingressos.
ended-expired = Seu prazo para pagar acabou
ended-expired-why = Os ingressos foram para a próxima pessoa.
ended-left = Você saiu da fila
ended-wait = Você não está mais na fila
ended-wait-why = Se você não saiu por conta própria, encerramos esta espera para oferecer ingressos da <a href="{ $list }">lista de espera</a>.
ended-given-back = Você liberou os ingressos
ended-voided = Você não está mais na fila
ended-voided-why = Um programa consultou seu lugar vezes demais.
ended-late = Seu pagamento chegou tarde demais. Você recebe { $price } de volta
ended-refunded = Seus ingressos foram devolvidos. Você recebe { $price } de volta
ended-cancelled = Este show foi cancelado. Você recebe { $price } de volta
ended-cancelled-why = Se ainda chegar algum pagamento seu, nós o devolveremos.
refund-when = Os bancos costumam creditar o valor em 5 a 10 dias. Se isso não acontecer, fale com o organizador.
refund-failed = Não conseguimos devolver seu dinheiro
refund-failed-why = O reembolso não chegou ao seu cartão ou à sua conta. Continuamos devendo esse valor a você. Fale com o organizador, que pode reenviá-lo ou pagar de outra forma.
join-again = Escolher ingressos de novo
other-concerts = Outros shows

## Everything that a person has

mine-none = Você não tem ingressos nem está em uma fila
mine-why = Esta página mostra o que foi comprado neste navegador.
mine-queued = <b>Na fila</b> para { tickets }
mine-held = <b>Pague agora:</b> reserva até as { $time }
mine-pay-opens = Seus ingressos estão reservados. O pagamento abre em breve
mine-sold = <b>{ tickets }</b>
mine-ended = Sem ingressos, sem cobrança
mine-cancelled = <b>Show cancelado</b>, você recebe seu dinheiro de volta
mine-refunded = Ingressos sem validade
mine-away = Em { $region }, inacessível no momento
mine-away-why = O que você tem lá fica guardado e voltará a aparecer aqui.
mine-away-since = Sem resposta desde { $time }. O que você tem lá fica guardado e voltará a aparecer aqui.

## Draws: the concert

row-draw-coming = <b>Sorteio: inscrições a partir de { $when }</b>, { $price }
row-draw-open = <b>Sorteio: inscrições até { $when }</b>, { $price }
draw-opens = As inscrições para o sorteio começam { $opens }
draw-until-open = para o início das inscrições
draw-opens-step-1 = Volte a qualquer momento durante as inscrições. Não é preciso ter pressa.
draw-opens-step-2 = Escolha seus ingressos e inscreva-se no sorteio. Depois, você pode fechar a página.
draw-notice = Estes ingressos são distribuídos por sorteio
draw-any-time = <b>Não importa quando você se inscreve.</b> Todos que se inscrevem no prazo têm a mesma chance.
draw-needs-card = Sua inscrição só vale com um cartão salvo. Só cobramos se você ganhar.
draw-notice-closed = As inscrições para o sorteio foram encerradas
draw-notice-done = O sorteio já foi realizado
draw-queue-behind = Se você não se inscreveu, entra na fila atrás dos sorteados e dos suplentes.
draw-time-opens = Início das inscrições
draw-time-closes = Fim das inscrições
draw-time-draw = Sorteio
draw-link = Como o sorteio funciona e como verificá-lo
draw-group = Para um grupo, faça uma só inscrição e deixe esta caixa desmarcada: assim você consegue todos os ingressos ou nenhum.
draw-enter = Participar do sorteio
draw-enter-free = A inscrição é grátis: você só paga se ganhar.

## Draws: an entry

draw-entered = Você está no sorteio
draw-entered-why = Você pode fechar esta página. Sua chance continua a mesma.
draw-closed-why = As inscrições foram encerradas. Você pode fechar esta página: sua chance continua a mesma.
draw-until = para o sorteio
draw-card = Você ainda não está no sorteio
draw-card-why = Sua inscrição só vale se você salvar um cartão antes do fim das inscrições.
draw-drawing = O sorteio está em andamento
draw-drawing-why = Seu resultado aparece aqui quando os sorteados tiverem seus ingressos. Não é preciso fazer nada.
draw-awaits-region = O sorteio espera até que todos os nossos servidores participem, para que cada inscrição tenha a mesma chance. Você mantém seu lugar.
draw-awaits-beacon = O sorteio espera seu valor aleatório público. Você mantém seu lugar.
draw-paused = <b>As vendas estão pausadas.</b> Ninguém recebe ingressos até elas voltarem.
draw-all-or-none = Você consegue todos estes ingressos ou nenhum.
draw-any-quantity = Você também aceita menos ingressos.
draw-step-number = O sorteio coloca todos em uma ordem aleatória.
draw-step-hold = Se você ganhar, reservamos seus ingressos por { $time }, e você paga nesta página.
draw-step-charge = Se você ganhar, cobramos no seu cartão. Se a cobrança falhar, você tem { $time } para pagar nesta página.
draw-step-reserves = Os ingressos que os sorteados não pagarem vão para as próximas pessoas nessa ordem.
draw-minutes = { $minutes ->
    [one] { $minutes } minuto
   *[other] { $minutes } minutos
 }
draw-hours = { $hours } horas
draw-fair = Você pode verificar o sorteio
draw-fair-how = Entre o fim das inscrições e o sorteio, esta página salva os lacres das listas, se estiver aberta e com JavaScript ativado. Depois, eles mostram que ninguém alterou as listas.
draw-seals-saved = Este navegador salvou lacres antes do sorteio.
draw-seals-download = Baixar os lacres
draw-withdraw = Cancelar minha inscrição
draw-withdraw-warning = Você não receberá ingressos com esta inscrição. É possível se inscrever de novo até o fim do prazo.
draw-withdrawn = Você cancelou sua inscrição
draw-too-late = Você está na fila, atrás dos participantes do sorteio
draw-too-late-why = As inscrições já tinham terminado quando você entrou. Sua vez vem depois dos sorteados e dos suplentes, se sobrarem ingressos.
draw-no-card = Você não está no sorteio
draw-won = Você conseguiu estes ingressos no sorteio.
draw-reserve = Você está na lista de suplentes
draw-reserve-why = Se os sorteados não pagarem, os ingressos vão para os suplentes, em ordem. Você só paga se ainda os quiser.
draw-reserve-unlikely = Provavelmente não haverá ingressos na sua vez.
draw-reserve-over = Você era suplente, mas não voltaram ingressos suficientes. Nada foi cobrado.
draw-won-unserved = Mas uma falha impediu que estes ingressos chegassem a você. Nada foi cobrado.
draw-lost = Infelizmente, sua inscrição não foi sorteada
draw-other-won = Outra inscrição sua foi sorteada
draw-other-reserve = Você é suplente com outra inscrição
draw-other-where = Essa inscrição está em “Meus ingressos”. Esta aqui foi encerrada e não custa nada.
draw-check-link = Ver seu número e verificar o sorteio
mine-entered = <b>No sorteio</b> de { tickets }
draw-wishes = Ordene suas opções
draw-wishes-how = Você ganha no máximo uma vez: a primeira opção que ainda tiver ingressos na sua vez. A ordem das opções não muda a sua vez.
draw-wish = Opção
draw-wishes-save = Salvar esta ordem
draw-wishes-saved = A ordem foi salva.
draw-wishes-until = Você pode mudar a ordem até o fim das inscrições.

## Draws: the result and its proof

draw-place = Seu número colocou você na posição { $place } de { $count ->
    [1] 1 pessoa
   *[other] { $people } pessoas
 }.
draw-place-about = Seu número colocou você perto da posição { $place } de { $people } pessoas.
draw-turn-ran-out = Os ingressos acabaram antes da sua vez, depois de { $count ->
    [1] 1 sorteado
   *[other] { $people } sorteados
 }.
draw-turn-too-few = Na sua vez, os ingressos que você pediu já não eram suficientes.
draw-turn-won = Na sua vez, ainda havia os ingressos que você pediu.
draw-turn-other = Na sua vez, outra opção sua recebeu ingressos, e cada pessoa só ganha uma vez.
draw-why-entered = Você recebe seu número no sorteio. Ele depende só de você e de um valor aleatório público, não de quando ou onde você se inscreveu.
draw-why-too-late = Você entrou depois do fim das inscrições, por isso não tem número.
draw-why-fault = Uma falha deixou sua inscrição fora da lista lacrada, por isso você não tem número.
draw-why-skipped = Uma falha isolou o servidor que tem sua inscrição. O sorteio seguiu sem ele, por isso sua inscrição não pôde ser sorteada.
draw-why-withdrawn = Sua inscrição foi encerrada antes do fim do prazo, por isso você não tem número.
draw-why-no-card = Nenhum cartão foi salvo dentro do prazo, por isso sua inscrição não vale.
proof = Verificar o sorteio
proof-entry = Sua inscrição no sorteio
proof-back = Voltar à inscrição
proof-own = Se você se inscreveu, seu número está na página da sua inscrição:
proof-announced = As inscrições ainda não começaram.
proof-open = As inscrições estão abertas.
proof-closed = As inscrições terminaram, e as listas estão sendo lacradas.
proof-sealed = A lista está lacrada. O sorteio aguarda o valor aleatório e as listas de todas as regiões.
proof-drawn = Os sorteados foram definidos e estão recebendo seus ingressos.
proof-done = O sorteio já foi realizado.
proof-how = Como o sorteio funciona
proof-how-seal = Ao fim do prazo, cada região publica um lacre da sua lista de inscrições. Qualquer alteração na lista mudaria o lacre.
proof-how-number = Depois é publicado um valor aleatório, do qual resulta o número de cada pessoa.
proof-per-user = Cada conta ou visitante tem um número.
proof-per-identity = Cada documento de identidade tem um número.
proof-per-card = Cada cartão tem um número.
proof-how-order = O menor número vem primeiro. Cada pessoa recebe sua primeira opção que ainda tiver ingressos suficientes.
proof-winners = Sorteados: { $won } de { $people }.
proof-seals = Lacres
proof-seals-none = Eles aparecem aqui após o fim das inscrições.
proof-seals-now = Baixe os lacres agora, antes do sorteio
proof-seal-entries = { $count ->
    [1] 1 inscrição
   *[other] { $entries } inscrições
 }
proof-seal-late = Lacrada com atraso: o valor aleatório já era público, por isso esta lista não prova nada.
proof-seal-missing = Ausente
proof-seal-missing-why = Esta lista não chegou a tempo. As inscrições dela não entraram neste resultado.
proof-seal-skipped = O vendedor decidiu não esperar mais por esta região: { $time }. O valor aleatório talvez já fosse público.
proof-beacon = Valor aleatório
proof-drand = Ele vem do drand, um serviço público que esta loja não controla. Compare-o com a assinatura publicada lá:
proof-own-beacon = <b>Esta loja não usa o serviço público drand.</b> Quem opera a fonte pode conhecer o valor com antecedência.
proof-round = Rodada { $round }
proof-unchecked = O que esta página não verifica
proof-unchecked-why = Ela não verifica a assinatura do valor aleatório, as outras inscrições, sua posição nem os sorteados. E ela vem da própria loja. Este comando verifica todo o sorteio no seu computador:
proof-file = Baixar o arquivo público do sorteio
proof-file-later = O arquivo público necessário aparece aqui depois do sorteio.
proof-without-seals = Se você não salvou lacres antes do sorteio, omita <code>--seals seals.txt</code>.
proof-limits = O que um sorteio não pode provar
proof-limit-people = Que cada inscrição é de uma pessoa real e diferente. Inscrições inventadas se parecem com as outras.
proof-limit-entries = Que nenhuma inscrição foi omitida antes do lacre. Você veria que a sua está faltando, mas não poderia provar.
proof-limit-tickets = Que os sorteados receberam seus ingressos, ou que todos os ingressos estavam no sorteio.
proof-values = Todos os valores
proof-terms = Condições: a rodada e os ingressos
proof-winners-root = Hash dos sorteados
proof-wish = Opção { $rank }: { $tier }
proof-line = Sua linha na lista
proof-path = Caminho da sua linha até o lacre
proof-number = Seu número
checks = Verificado pelo seu navegador
checks-no-script = Nada: isso exige JavaScript. Você pode verificar o sorteio com o comando abaixo.
check-failed = Uma verificação falhou: não confie neste sorteio
check-failed-why = Os valores desta página contradizem uns aos outros ou o que este navegador salvou antes. Guarde esta página e os lacres salvos, e avise o organizador.
check-entry-passed = Sua inscrição corresponde ao que você pediu.
check-entry-failed = Sua inscrição está faltando ou não corresponde ao que você pediu.
check-path-passed = Ela está na lista lacrada.
check-path-failed = Ela não está na lista lacrada.
check-number-passed = Seu número resulta do valor aleatório.
check-number-failed = Seu número não resulta do valor aleatório.
check-seals-passed = Os lacres são os que este navegador salvou antes do sorteio.
check-seals-failed = Os lacres ou as condições não são os que este navegador salvou antes do sorteio.
check-seals-partly = Este navegador salvou só alguns lacres antes do sorteio. Esses não mudaram.
check-seals-unsaved = Não verificado: se as listas foram lacradas antes do sorteio. Este navegador não salvou lacres na ocasião.
check-seals-early = Nada foi lacrado ainda. Deixe esta página aberta entre o fim das inscrições e o sorteio, e ela salvará os lacres.

## Error pages

not-found = Não há nada neste endereço
not-found-why = Procure o show na lista.
not-owner = Esta página pertence a outro celular ou navegador
not-owner-why = Abra-a onde você entrou na fila, ou com o link completo do seu e-mail mais recente. Seu lugar e seus ingressos estão guardados.
overloaded = Muitas pessoas ao mesmo tempo
overloaded-why = Tente novamente em alguns segundos.
overloaded-join = Muitas pessoas ao mesmo tempo. Você ainda não está na fila
overloaded-place = Muitas pessoas ao mesmo tempo. Seu lugar está guardado
away = Não conseguimos consultar seu lugar agora. Ele está guardado
away-why = Esta página continua tentando.
away-since = Não conseguimos consultá-lo desde { $time }. Esta página continua tentando.
join-here = Entrar na fila por aqui
join-here-why = Se você ainda não tem ingressos, também pode entrar na fila por aqui. Você mantém os dois lugares até um deles receber ingressos.
unavailable = Esta página está indisponível no momento
unavailable-why = Tente novamente em um minuto. Nada foi cobrado.
too-soon = Você pode voltar à fila em { $minutes ->
    [one] { $minutes } minuto
   *[other] { $minutes } minutos
 }
too-soon-why = Você teve ingressos reservados duas vezes e não pagou.
other-site = Comece de novo pela página do show
other-site-why = Esta solicitação não veio da nossa página. Nada foi alterado.
cookies = Seu navegador não aceita nosso cookie
cookies-why = Sem ele, não podemos guardar seu lugar na fila. Permita cookies para este site e tente novamente.
failed = Algo deu errado do nosso lado
failed-why = Tente novamente. Se você estava pagando, confira antes a sua reserva.
too-late = Isso não é mais possível
try-again = Tentar novamente
join-unconfirmed = Seu lugar ainda não foi confirmado.
resending = Esta página tenta de novo sozinha.
to-concerts = Todos os shows

## Saved cards, and mails about a draw

card = Salve um cartão para participar
card-why = Você informa o cartão na página do nosso provedor de pagamentos e volta para cá. Nada é cobrado agora.
card-needs-number = Neste sorteio, cada número de cartão conta uma vez. Digite o número de um cartão: uma conta bancária ou uma forma de pagamento do Link pode não valer.
card-rejected = Há um problema: não recebemos um número de cartão. Salve outro cartão
card-consent = Ao continuar, você autoriza uma única cobrança de até <b>{ $price }</b> neste cartão, caso ganhe. Se não ganhar, você não paga nada. Excluímos o cartão ao fim das vendas.
card-button = Autorizar a cobrança e salvar um cartão
card-saved = Seu cartão foi salvo
card-saved-why = Se você ganhar, faremos uma única cobrança de até <b>{ $price }</b>. Se não ganhar, você não paga nada.
card-renew = Seu cartão está salvo, mas os ingressos agora podem custar mais
card-renew-why = Você autorizou até { $price }. Você continua no sorteio de qualquer forma: se ganhar e o valor for maior, pediremos que faça o pagamento dentro do prazo.
card-renew-button = Autorizar { $price }
card-charging = Estamos cobrando no seu cartão salvo. Seus ingressos estão reservados
card-charging-why = Não é preciso fazer nada. Seus ingressos aparecem aqui quando seu banco aprovar.
card-refused = Há um problema: seu cartão salvo foi recusado
card-refused-why = O pagamento falhou, ou seu banco pede uma confirmação. Nada foi cobrado. Pague até { $time } para ficar com os ingressos, com o mesmo cartão ou com outro.
card-above-consent = Não vamos cobrar no seu cartão salvo, porque estes ingressos custam mais do que você autorizou.
mail-won = Você conseguiu { $quantity ->
    [one] { $quantity } ingresso
   *[other] { $quantity } ingressos
 } no sorteio
mail-won-pay = Pague até { $time }.
    Depois disso, os ingressos vão para a próxima pessoa e nada é cobrado.
mail-won-take = Confirme até { $time }.
    Depois disso, os ingressos vão para a próxima pessoa.
mail-won-soon = Os ingressos estão reservados para você. O link mostra quando você pode pagar, e por quanto tempo.
mail-won-card = Estamos cobrando no seu cartão salvo e depois enviaremos os ingressos. Se o banco recusar, você recebe outro e-mail e ainda pode pagar.
mail-card-refused = Pague agora: seu cartão salvo foi recusado
mail-card-refused-why = Sua inscrição foi sorteada, mas o pagamento falhou ou precisa da sua confirmação.
    Você pode usar o mesmo cartão ou outro.
mail-reserve = Você é suplente no sorteio
mail-reserve-why = Seu número não foi sorteado, mas você ainda tem chance: os ingressos que não forem pagos vão para os suplentes, na ordem do sorteio. Enviaremos um e-mail se chegar a sua vez.
mail-reserve-skipped = Uma falha isolou o servidor que tem sua inscrição. O sorteio seguiu sem ele, por isso sua inscrição não pôde ser sorteada. Você ainda tem chance como suplente. Enviaremos um e-mail se chegar sua vez.
mail-reserve-card = Não vamos cobrar no seu cartão salvo. Se chegar a sua vez, você decide se quer pagar.
mail-lost = Infelizmente, sua inscrição não foi sorteada
mail-lost-why = Cada pessoa recebeu um número aleatório, e os menores escolheram primeiro.
    Não sobraram ingressos para a sua inscrição.
mail-lost-card = Nada foi cobrado. Excluímos seu cartão salvo ao fim das vendas.
mail-no-card = Sua inscrição não entrou no sorteio
mail-no-card-why = Era preciso salvar um cartão, e nenhum foi salvo antes do fim das inscrições.
mail-check-draw = Veja sua inscrição e verifique se o sorteio foi justo:
