### Translated from English by a language model. No native speaker has read these texts.

code-label = Código
code-have = Tenho um código
code-use = Usar o código
code-accepted = Seu código é válido.
code-enter = Digite seu código
code-wrong = Este código não vale para este show. Confira e tente novamente
code-too-many = Recebemos muitos códigos errados da sua rede. Tente novamente em um minuto
code-for-presale = Digite um código da pré-venda
code-for-tier = Digite o código destes ingressos
code-no-tickets = Este código dá desconto, mas não libera outros ingressos
code-presale = Pré-venda: você precisa de um código
code-public-opens = A venda geral começa { $opens }.
code-until-public = para a venda sem código
code-public-now = Você não precisa mais de um código.
code-only = Estes ingressos exigem um código
code-only-why = O organizador só os vende a quem tem um código.
row-presale = <b>Pré-venda com código</b>, venda geral a partir de { $opens }, { $price }
row-presale-announced = <b>Pré-venda com código a partir de { $opens }</b>, { $price }
not-online = Estes ingressos não são vendidos on-line
not-online-why = Fale com o organizador ou com a bilheteria.
row-not-online = Sem venda on-line
row-code-only = <b>Só com código</b>
refund-at-box-office = Você pagou na bilheteria, por isso o reembolso não é automático. Peça o valor ao organizador.
code-not-personal = Este não é um dos códigos pessoais. Confira se há erros de digitação. Se você tem outro tipo de código, tente novamente em um minuto
code-revoked = O organizador cancelou este código
code-for-draw = Digite seu código pessoal para participar do sorteio
code-only-with-join = Este código vale para um número limitado de ingressos, por isso deve ser digitado ao escolhê-los. Você pode cancelar esta reserva e escolher de novo, mas outras pessoas podem conseguir estes ingressos antes
code-too-late = Este código vale para um número limitado de ingressos, por isso não pode ser adicionado a uma reserva. Se cancelar esta, você provavelmente perderá os ingressos
code-two-limits = Seus dois códigos valem para um número limitado de ingressos. Você só pode usar um deles
code-price-label = Código de desconto (opcional)
code-used-up = Não restam ingressos suficientes para este código
code-used-up-why = Outras pessoas o usaram antes. <a href="{ $concert }">Veja quais ingressos estão à venda sem ele</a>.
code-limit = Cada código pessoal dá direito a { $max ->
    [one] { $max } ingresso
   *[other] { $max } ingressos
 }. Contam todos os ingressos comprados ou reservados com ele.
proof-per-code = Cada código pessoal tem um número.
