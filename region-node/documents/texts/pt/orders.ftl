### Translated from English by a language model. No native speaker has read these texts.

order-number = Número do pedido: { $number }
order-tickets = { $count ->
    [one] ingresso { $numbers }
   *[other] ingressos { $numbers }
 }
order-kept = Ainda com você: { order-tickets }
order-given = Você transferiu: { order-tickets }
order-voided = Sem validade: { order-tickets }
order-void = Seus ingressos não são válidos
order-void-why = Fale com o organizador e informe o número do pedido.
order-credit = Você já recebeu { $price } de volta sem devolver ingressos. Esse valor será descontado de reembolsos futuros.
ticket-cancelled = O organizador cancelou este ingresso
receipt-free = Data do pedido: { $time }
order-lost = Seu pedido foi perdido
order-lost-why = Pedimos desculpas: uma falha grave destruiu os registros deste pedido. Os ingressos dele não valem mais. Se ainda houver ingressos, você pode fazer um novo pedido.
order-lost-owed = Você recebe todo o valor de volta. O reembolso ainda não foi concluído, e você não precisa fazer nada.
order-lost-sent = Devolvemos todo o seu dinheiro.
order-lost-if-paid = Se você pagou online, recebe todo o valor de volta automaticamente. Se pagou na bilheteria, peça o valor lá.
order-restoring = Não podemos mostrar seu pedido agora
order-restoring-why = Estamos restaurando nossos registros após uma falha grave. Abra este link de novo mais tarde para ver se seus ingressos são válidos.

## Refunds
refund-by-buyer = Você devolveu { tickets }
refund-by-seller = O organizador cancelou { tickets }
refund-above-limit = { opens-limit } Somado a outros pedidos, este ultrapassou o limite. Se for um engano, fale conosco e informe o número do pedido.
pay-limit = { opens-limit } Pedidos acima desse limite podem ser cancelados e reembolsados.
refund-by-reversal = Seu pagamento foi estornado
refund-by-unknown = { $quantity ->
    [one] { $quantity } ingresso foi cancelado
   *[other] { $quantity } ingressos foram cancelados
 }
refund-with-money = { $cause }. Você recebe { $price } de volta
refund-of-free = { $count ->
    [one] Este ingresso era gratuito
   *[other] Estes ingressos eram gratuitos
 }, por isso não há reembolso.
refund-deducted = O preço era { $price }, e você já recebeu { $earlier } de volta.
refund-in-total = { refund-when } O que você já recebeu de volta por estes ingressos faz parte desse valor.

## Mails
mail-tell-owners = Avise as pessoas a quem você transferiu ingressos. Talvez não tenhamos o e-mail delas.
mail-order-reissued = Após uma falha em nossos sistemas, emitimos este pedido novamente. Você não paga mais nada, e estes ingressos substituem os anteriores. Se você tinha transferido ingressos ou informado nomes, faça isso de novo.
mail-order-lost = Seu pedido foi perdido. Você recebe { $price } de volta
mail-order-lost-why = Pedimos desculpas: uma falha grave destruiu os registros do seu pedido. Se você recebeu ingressos por este pagamento, eles não valem mais. Este reembolso não afeta seus outros pedidos.
mail-order-lost-payment = Pagamento: { $payment }
mail-order-lost-again = Se ainda houver ingressos, você pode fazer um novo pedido:

## Parts of a price, and cancelled days
day-cancelled = Cancelamento: { $day }
refund-of-part = Reembolso parcial
order-still-valid = Ainda na validade: { order-tickets }
order-other-days = Ainda na validade para os outros dias: { order-tickets }
refund-part-deducted = O reembolso é de { $price }, e você já recebeu { $earlier } de volta.
mail-other-days = Seu ingresso continua válido para os outros dias. Um eventual reembolso vai para quem o comprou.
left-cancelled = Cancelado
