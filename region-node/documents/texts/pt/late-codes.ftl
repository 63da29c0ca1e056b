### Tickets that get their codes only shortly before the concert.

late-codes-when = Os códigos QR dos ingressos chegam mais tarde: { $time }.
late-codes-own = Cada ingresso só recebe seu código QR pouco antes do início da validade. Seu pedido informa a data.
late-codes-ticket = O código aparece aqui a partir de { $time }
late-codes-missing = Este ingresso ainda não tem código
late-codes-address = Informe seu e-mail. Os códigos QR chegam mais tarde, e enviaremos o link para eles.

## Mails
late-codes-keep = Guarde este e-mail: a partir dessa data, o link dele mostra seus códigos.
late-codes-valid = Seus ingressos continuam válidos.
late-codes-ready = Seus códigos estão prontos
late-codes-ready-how = Abra o link e salve ou imprima seus ingressos antes de sair.

## The link of a person who was given a ticket
mail-open-ticket = Abrir meu ingresso
mail-ticket-link = Este link mostra seu ingresso em qualquer dispositivo, por isso não o compartilhe.
