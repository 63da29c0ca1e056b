### Translated from English by a language model. No native speaker has read these texts.

mail-open-tickets = Abrir meus ingressos
mail-open-order = Abrir meu pedido
mail-open-entry = Abrir minha inscrição
mail-open-concert = Ver o show
mail-open-document = Abrir na loja
mail-code-picture = Código para a entrada. Ele também está no PDF anexo.
mail-other-browser = Se você continuar em outro navegador, enviaremos antes um código.

## Voided tickets
mail-voided-why = Nenhum valor foi reembolsado. Em caso de dúvida, fale com o organizador.

## Transfers
accept-email-why = Opcional: com o seu e-mail, também enviamos o ingresso e avisamos se o show for alterado ou cancelado.
mail-given = Seu ingresso tem um novo titular
mail-received = Você recebeu um ingresso
mail-received-more = Para transferir este ingresso a outra pessoa, abra “Meus ingressos” no navegador em que você o aceitou.
mail-received-void = O ingresso que você recebeu não é mais válido. Um eventual reembolso vai para quem o comprou.
mail-received-ended = Seu ingresso não é mais válido

## A waiting buyer is away
mail-place-kept = Volte, seu lugar está guardado
mail-place-kept-why = Os ingressos vão para quem está presente, e sua página da fila não está mais aberta. Seu lugar está guardado. Você ainda tem chance, mas não podemos prometer ingressos. Volte para a fila e mantenha a página aberta.
back-to-queue = Voltar para a fila
