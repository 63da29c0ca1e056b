### Translated from English by a language model. No native speaker has read these texts.

## Names on tickets
names = Nomes nos ingressos
names-ahead = Os ingressos são nominais. Antes de pagar, você informa quem vai usar cada um.
names-why = Cada ingresso leva o nome de quem vai usá-lo. Digite-o como no documento de identidade, pois a equipe pode comparar os dois. Depois da compra, só o vendedor pode corrigir um nome.
names-label = Nome no ingresso { $number }
names-wrong = Digite um nome de até 100 caracteres.
names-save = Salvar os nomes
names-saved = Os nomes estão salvos. Você pode alterá-los até receber os ingressos.
names-before-card = Salve primeiro os nomes. Depois você pode informar seu cartão.
accept-name = Seu nome para o ingresso, como no documento de identidade
mail-names = Nomes nos ingressos: { $names }
mail-names-missing = Faltam os nomes para os ingressos. Abra seu pedido e digite-os. Sem eles, não cobramos nenhum cartão.
wallet-name = Nome
door-compare-name = Confira o nome no ingresso
