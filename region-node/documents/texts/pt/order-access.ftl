### Translated from English by a language model. No native speaker has read these texts.

access = Confirme que este pedido é seu
access-how = Enviaremos um código para <b>{ $address }</b>, o e-mail deste pedido.
access-effect = Com o código, você pode gerenciar o pedido neste navegador por { $hours } horas. Depois, abra-o de novo pelo link do seu e-mail.
access-send = Enviar um código
access-enter = Digite o código do e-mail
access-sent = Um código de { $digits } dígitos está a caminho de <b>{ $address }</b>.
access-code = Código
access-button = Continuar
access-no-mail = O e-mail não chegou? Confira também a pasta de spam.
access-send-again = Reenviar o código
access-sent-again = Estamos reenviando o e-mail.
access-wrong = Este código está incorreto. Digite os { $digits } dígitos do nosso e-mail mais recente.
access-ended = O código expirou, já foi usado ou foi digitado errado muitas vezes. Peça um novo.
access-too-often = Já enviamos vários códigos para este pedido. Você poderá pedir outro em no máximo { $minutes } minutos.
access-mailbox-full = Já enviamos muitos e-mails para este endereço. Você poderá pedir um código em { $minutes } minutos.
access-back = Voltar ao pedido
access-to-pay = Ir para o pagamento
access-to-confirm = Ir para a confirmação
access-box-office = Estes ingressos foram emitidos na bilheteria. Para devolvê-los, fale com o organizador.

## The mail
access-mail = Seu código para este pedido
access-mail-how = Digite este código em até { $minutes ->
    [one] { $minutes } minuto
   *[other] { $minutes } minutos
 }. Ele vale uma única vez.
access-mail-button = Digitar o código
access-mail-warning = Não passe este código a ninguém: com ele, é possível devolver ou transferir seus ingressos. Se você não o pediu, outra pessoa tem o link do seu pedido.
