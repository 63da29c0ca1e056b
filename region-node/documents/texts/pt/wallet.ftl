### Translated from English by a language model. No native speaker has read these texts.

wallet-apple = Adicionar à Carteira da Apple
wallet-google = Adicionar à Carteira do Google
wallet-failed = Não conseguimos adicionar este ingresso à sua carteira
wallet-failed-why = Seu ingresso continua válido. Tente mais tarde, ou mostre a página ou o PDF dele na entrada.
wallet-busy = Seu cartão vai levar um instante
wallet-busy-why = Muitos ingressos estão sendo adicionados agora. Esta página tenta de novo sozinha. Seu ingresso também vale sem o cartão.
wallet-back = Voltar ao ingresso
wallet-start = Início
wallet-departure = Partida
wallet-end = Fim
wallet-venue = Local
wallet-tier = Ingresso
wallet-section = Setor
wallet-row = Fileira
wallet-seat = Assento
wallet-details = Detalhes
wallet-changes = Alterações
wallet-changes-why = Este cartão não se atualiza sozinho. Se a data ou o local mudar, adicione o ingresso de novo. Após uma devolução ou transferência, o código deixa de valer.
wallet-moved = Se você tem um ingresso na carteira do celular, adicione-o novamente para ver os novos dados.
embed-buy = Comprar ingressos
embed-details = Ver detalhes
