### Translated from English by a language model. No native speaker has read these texts.

## Every page

my-tickets = Minhas visitas
price-promise = Esta é a sala de espera da loja.
to-concerts = Página inicial
notice = Mensagem da loja

## The gate

row-open = <b>Sala de espera</b>, aberta
row-announced = <b>Sala de espera</b>, abre { $opens }
row-paused = <b>Sala de espera</b>, pausada
row-sold-out = <b>Sala de espera</b>, fechada
row-closed = <b>Sala de espera</b>, fechada
row-cancelled = <b>Sala de espera</b>, fechada
visit-why = A loja recebe um número limitado de visitantes por vez. Na sua vez, levamos você até lá.
wait-now = A espera agora é de <b>{ $wait }</b>. Se você já entrou na fila, mantém seu lugar.
wait-unknown = Se você já entrou na fila, mantém seu lugar.
wait-paused = <b>A fila está pausada.</b> Você ainda pode entrar nela e mantém seu lugar.
concert-opens = A fila abre { $opens }
concert-opens-today = A fila abre hoje às { $time }
until-open = para a abertura da fila
opens-prepare = Aperte o botão quando a fila abrir. Ela abre ao mesmo tempo para todos. Não é preciso recarregar a página.
opens-now = A fila está aberta.
opens-early = A fila ainda não estava aberta. Aperte o botão de novo quando ela abrir
opens-step-1 = Volte a esta página quando a fila abrir. A página se atualiza sozinha.
opens-step-2 = Entre na fila.
opens-limit = Na sua vez, levamos você à loja.
concert-sold-out = A sala de espera está fechada
concert-sold-out-why = Ela não dá mais acesso à loja.
concert-closed = A sala de espera está fechada
concert-closed-why = Ela não dá mais acesso à loja.
concert-cancelled = A sala de espera está fechada
concert-cancelled-why = A loja cancelou esta abertura.
concert-no-guests = Não é possível entrar na fila por esta página
concert-no-guests-why = A loja só recebe quem faz login.
tickets-gone = A fila não aceita ninguém no momento
not-in-queue = Você ainda não está na fila.

## Sign-in, challenge and identity document

sign-in-needed = Você precisa de uma conta para entrar na fila.
sign-in-first = Faça login para entrar na fila
sign-in-first-why = A loja só recebe quem tem conta. Você ainda não está na fila. Depois do login, você volta para cá.
sign-in-declined = O login foi cancelado ou recusado.
sign-in-unavailable = O serviço de login está fora do ar. Tente novamente em um minuto.
challenge-ahead = É preciso ter JavaScript: seu navegador resolve um pequeno cálculo antes da fila. Ative-o para este site ou use outro navegador.
identity-why = A loja pede um passaporte ou uma carteira de identidade para que cada pessoa entre na fila só uma vez. Guardamos apenas um código calculado a partir do nome e do número.

## In the queue

chance-likely = Em seguida, esta página leva você à loja.
paused = A fila está pausada. Você mantém seu lugar
paused-why = Ninguém entra no momento. Depois, a fila segue na mesma ordem.
asked-for = Você pediu uma visita
keep-open = <b>Mantenha esta página aberta.</b> A loja deixa entrar quem está aqui.
next-step-2 = Uma visita dura até { $minutes } minutos.
next-step-3 = Se precisar de mais tempo, você pode voltar à fila depois.

## A visit

visit-begins = Chegou a sua vez
visit-begins-why = Estamos levando você à loja. Sua visita vai no máximo até as { $time }.
visit-runs = Sua visita vai no máximo até as { $time }
visit-runs-why = Até lá, você pode ir à loja sem voltar à fila.
visit-refused = A loja não liberou seu acesso
visit-refused-why = Sua visita vai no máximo até as { $time }. Permita cookies para a loja e tente novamente. Se não resolver, avise a loja.
visit-unavailable = Não conseguimos levar você à loja agora
visit-unavailable-why = Esta página continua tentando. Sua visita vai no máximo até as { $time }.
visit-ending = Sua visita está quase no fim
visit-ending-why = Não dá mais tempo de voltar à loja. Se você ainda está nela, pode continuar por um instante. A partir das { $time }, você pode voltar à fila aqui.
visit-over-why = Em instantes, você poderá voltar à fila aqui.
visit-enter = Ir para a loja
visit-return = Voltar à loja

## Endings

not-charged = Este lugar na fila foi encerrado.
ended-expired = Sua visita terminou
ended-expired-why = Para voltar à loja, entre na fila de novo.
ended-given-back = Sua visita terminou
ended-sold-out = Infelizmente, sua vez não chegou
ended-sold-out-why = <a href="{ $concert }">A página da sala de espera</a> mostra se você pode voltar à fila.
ended-limit = Você já tem uma visita
ended-limit-why = Você pode voltar à fila quando ela terminar.
ended-limit-identity = Este documento está em uso em outra visita.
ended-elsewhere = Sua vez chegou no seu outro lugar na fila
ended-elsewhere-why = Você entrou na fila duas vezes. O outro lugar está em “Minhas visitas”.
ended-region-lost = Seu lugar foi perdido
ended-region-lost-why = Uma falha grave destruiu nossos registros dele.
ended-closed = A sala de espera fechou antes da sua vez
ended-closed-why = Ela não dá mais acesso à loja.
ended-cancelled-why = A loja cancelou esta abertura.
join-again = Voltar à fila
mine-why = Esta página mostra os lugares e as visitas deste navegador.
mine-queued = <b>Na fila</b> para uma visita
mine-entered = <b>No sorteio</b> de uma visita
mine-held = <b>Sua vez:</b> a visita vai no máximo até as { $time }
mine-ended = Encerrada

## Draws

row-draw-coming = <b>Sala de espera com sorteio</b>: inscrições a partir de { $when }
row-draw-open = <b>Sala de espera com sorteio</b>: inscrições até { $when }
draw-opens-step-2 = Inscreva-se e esteja com a página aberta na hora do sorteio.
draw-notice = Um sorteio decide quem visita a loja primeiro
draw-enter-free = Se você já se inscreveu, sua inscrição continua valendo.
draw-entered-why = Esteja com esta página aberta na hora do sorteio. Sua visita começa na sua vez, mesmo que você esteja ausente.
draw-closed-why = As inscrições foram encerradas. Mantenha esta página aberta: sua visita começa na sua vez, mesmo que você esteja ausente.
draw-drawing-why = Mantenha esta página aberta. Ela leva você à loja ou mostra seu resultado.
draw-paused = <b>A fila está pausada.</b> Ninguém entra até ela voltar a andar.
draw-step-hold = Se você ganhar, esta página leva você à loja. Uma visita dura até { $time }.
draw-step-reserves = Conforme as visitas terminam, entram as próximas pessoas nessa ordem.
draw-withdraw-warning = Esta inscrição não dará direito a uma visita. É possível se inscrever de novo até o fim do prazo.
draw-too-late-why = As inscrições já tinham terminado quando você entrou. Sua vez vem depois dos sorteados e dos suplentes.
draw-reserve-why = Conforme as visitas terminam, os suplentes entram, em ordem. Mantenha esta página aberta: ela leva você à loja.
draw-reserve-over = Você era suplente, mas não foram liberadas vagas suficientes.
draw-won-unserved = Mas uma falha impediu seu acesso.
draw-other-where = Essa inscrição está em “Minhas visitas”. Esta aqui foi encerrada.
draw-wishes-how = Você ganha no máximo uma vez: a primeira opção que ainda tiver vaga na sua vez. A ordem das opções não muda a sua vez.
draw-turn-ran-out = As primeiras vagas foram ocupadas antes da sua vez, por { $count ->
    [1] 1 sorteado
   *[other] { $people } sorteados
 }.
draw-turn-too-few = Na sua vez, não havia mais vagas.
draw-turn-won = Na sua vez, ainda havia vaga.
draw-turn-other = Na sua vez, outra opção sua foi atendida, e cada pessoa só ganha uma vez.
proof-drawn = Os sorteados foram definidos e estão entrando.
proof-how-order = O menor número vem primeiro. As pessoas ganham enquanto houver vagas.
proof-limit-tickets = Que os sorteados entraram, ou que todas as vagas estavam no sorteio.
proof-terms = Condições: a rodada e as vagas

## Error pages

not-found-why = Comece de novo pela loja.
not-owner-why = Abra-a onde você entrou na fila. Seu lugar está guardado.
join-here-why = Você também pode entrar na fila por aqui. Você mantém os dois lugares até chegar a sua vez em um deles.
unavailable-why = Tente novamente em um minuto.
too-soon-why = Recebemos solicitações demais de você.
other-site = Comece de novo pela loja
failed-why = Tente novamente.
