### Translated from English by a language model. No native speaker has read these texts.

## Terms, before and after the purchase
ticket-terms = Devoluções e transferências
ticket-terms-return = Você pode devolver ingressos com reembolso integral.
ticket-terms-return-until = Você pode devolver ingressos com reembolso integral até { $time }.
ticket-terms-return-own = Você pode devolver um ingresso com reembolso integral até o início da validade.
ticket-terms-return-own-until = Você pode devolver um ingresso com reembolso integral até o início da validade, no máximo até { $time }.
ticket-terms-return-ended = Não é mais possível devolver ingressos. O prazo terminou { $time }.
ticket-terms-return-never = Não é possível devolver ingressos.
ticket-terms-return-if-listed = A devolução só é possível enquanto alguém na lista de espera precisar destes ingressos.
ticket-terms-return-if-wanted = A devolução só é possível enquanto outra pessoa aguarda o mesmo tipo de ingresso, ou se esse tipo estiver esgotado.
ticket-terms-transfer = Você pode transferir um ingresso não usado a outra pessoa por meio de um link.
ticket-terms-transfer-until = Você pode transferir um ingresso não usado a outra pessoa por meio de um link até { $time }.
refund-unwanted = Ninguém aguarda estes ingressos agora
refund-unwanted-why = Seus ingressos continuam válidos. Tente mais tarde.
refund-seats-unwanted = Outros compradores precisam de mais assentos lado a lado. Escolha mais ingressos ou tente mais tarde
refund-back = Voltar aos meus ingressos

## The owner makes a link
transfer = Transferir este ingresso
transfer-how = Crie um link e envie a quem deve receber o ingresso. A primeira pessoa que aceitar o link fica com ele.
transfer-warning = Quando o link for aceito, seu código deste ingresso deixa de valer, mesmo impresso. Só o novo titular pode transferi-lo de volta.
transfer-money = O link não movimenta dinheiro. Se o show for cancelado, o reembolso vai para quem comprou o ingresso.
transfer-make = Criar um link
transfer-back = Voltar ao ingresso
transfer-open = Envie este link
transfer-open-how = Quem tiver o link pode ficar com o ingresso, por isso envie a uma só pessoa. O ingresso é seu até ser aceito.
transfer-link = Link do ingresso
transfer-withdraw = Cancelar o link
transfer-withdrawn = O link não funciona mais. O ingresso continua sendo seu.
transfer-impossible = Este ingresso não pode ser transferido
transfer-not-allowed = O organizador não permite, ou deixou de permitir.
transfer-too-late = O prazo para isso terminou. A validade continua para quem é titular agora.
transfer-used = Ele foi usado na entrada.
transfer-void = Ele não é mais válido.
transfer-region-lost = O ingresso é válido, mas, devido a uma falha nossa, não pode mudar de titular. Fale com o organizador.
transfer-given = Este ingresso tem um novo titular
transfer-given-why = O link foi aceito. Os códigos anteriores deste ingresso não valem mais.

## Somebody opens the link
accept = Alguém enviou um ingresso para você
accept-how = Ao ser aceito, o ingresso recebe um novo código, que só você vê. Você não nos paga nada.
accept-where = Aceite no celular que você vai levar ao show. O ingresso fica em “Meus ingressos”.
accept-button = Aceitar o ingresso
accept-ended = Este link não funciona
accept-ended-why = Ele já foi aceito, foi cancelado ou está incompleto. Peça um novo link a quem o enviou.

## After a transfer
ticket-given = Você transferiu este ingresso
tickets-given = Você transferiu seus ingressos
tickets-given-why = Os novos titulares têm novos códigos. Seus códigos anteriores não valem mais.
contact-new-codes = Com outro e-mail, os códigos não usados são substituídos, e as cópias anteriores deixam de valer. Depois do início do acesso, os códigos não mudam.
ticket-received = Este ingresso foi transferido para você. Se o show for cancelado, o reembolso vai para quem o comprou. Se você não informou um e-mail, confira nesta página se a data ou o local mudou.
mine-received = <b>1 ingresso</b>, transferido para você
mine-given = { $given ->
    [one] { $given } transferido
   *[other] { $given } transferidos
 }
mine-some-given = <b>{ tickets }</b>, { $given ->
    [one] { $given } transferido
   *[other] { $given } transferidos
 }
door-transferred = Este código foi substituído quando o ingresso foi transferido ou enviado a outro e-mail. Peça o novo código.
