### Translated from English by a language model. No native speaker has read these texts.

mail-open-tickets = Ver mis entradas
mail-open-order = Ver mi pedido
mail-open-entry = Ver mi inscripción
mail-open-concert = Ver el concierto
mail-open-document = Abrir en la tienda
mail-code-picture = Código para la puerta. También está en el PDF adjunto.
mail-other-browser = Si continúa en otro navegador, antes le enviaremos un código.

## Voided tickets
mail-voided-why = No se ha reembolsado ningún importe. Si tiene dudas, consulte al organizador.

## Transfers
accept-email-why = Opcional: si indica su dirección, también le enviamos la entrada y le avisamos si el concierto cambia o se cancela.
mail-given = Su entrada tiene un nuevo titular
mail-received = Le han transferido una entrada
mail-received-more = Para transferir esta entrada a otra persona, abra «Mis entradas» en el navegador en el que la aceptó.
mail-received-void = La entrada que le transfirieron ya no es válida. Si hay reembolso, lo recibe quien la compró.
mail-received-ended = Su entrada ya no es válida

## A waiting buyer is away
mail-place-kept = Vuelva, le guardamos su puesto
mail-place-kept-why = Las entradas son para quienes están presentes, y su página de la cola ya no está abierta. Le guardamos su puesto. Aún tiene posibilidades, pero no podemos prometerle entradas. Vuelva a la cola y mantenga la página abierta.
back-to-queue = Volver a la cola
