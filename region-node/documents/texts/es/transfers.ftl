### Translated from English by a language model. No native speaker has read these texts.

## Terms, before and after the purchase
ticket-terms = Devoluciones y transferencias
ticket-terms-return = Puede devolver entradas con reembolso íntegro.
ticket-terms-return-until = Puede devolver entradas con reembolso íntegro hasta el { $time }.
ticket-terms-return-own = Puede devolver una entrada con reembolso íntegro hasta que empiece su validez.
ticket-terms-return-own-until = Puede devolver una entrada con reembolso íntegro hasta que empiece su validez, y como máximo hasta el { $time }.
ticket-terms-return-ended = Ya no se pueden devolver entradas. El plazo terminó el { $time }.
ticket-terms-return-never = No se admiten devoluciones.
ticket-terms-return-if-listed = Solo se admite la devolución mientras alguien de la lista de espera necesite estas entradas.
ticket-terms-return-if-wanted = Solo se admite la devolución mientras alguien espere el mismo tipo de entrada o ese tipo esté agotado.
ticket-terms-transfer = Puede transferir una entrada sin usar a otra persona con un enlace.
ticket-terms-transfer-until = Puede transferir una entrada sin usar a otra persona con un enlace hasta el { $time }.
refund-unwanted = Ahora nadie espera estas entradas
refund-unwanted-why = Sus entradas siguen siendo válidas. Inténtelo más tarde.
refund-seats-unwanted = Otros compradores necesitan más asientos juntos. Elija más entradas o inténtelo más tarde
refund-back = Volver a mis entradas

## The owner makes a link
transfer = Transferir esta entrada
transfer-how = Cree un enlace y envíelo a quien deba recibir la entrada. La primera persona que lo acepte será su titular.
transfer-warning = En cuanto se acepte el enlace, su código de esta entrada dejará de valer, también en papel. Solo el nuevo titular podrá devolvérsela.
transfer-money = El enlace no implica ningún pago. Si se cancela el concierto, el reembolso lo recibe quien compró la entrada.
transfer-make = Crear un enlace
transfer-back = Volver a la entrada
transfer-open = Envíe este enlace
transfer-open-how = Cualquiera que tenga el enlace puede quedarse con la entrada, así que envíelo a una sola persona. La entrada es suya hasta que la acepten.
transfer-link = Enlace a la entrada
transfer-withdraw = Anular el enlace
transfer-withdrawn = El enlace ya no funciona. La entrada sigue siendo suya.
transfer-impossible = Esta entrada no se puede transferir
transfer-not-allowed = El organizador no lo permite o ha dejado de permitirlo.
transfer-too-late = El plazo para hacerlo ha terminado. Conserva su validez para su titular actual.
transfer-used = Ya se ha usado en la puerta.
transfer-void = Ya no es válida.
transfer-region-lost = La entrada es válida, pero por una avería nuestra no puede cambiar de titular. Consulte al organizador.
transfer-given = Esta entrada tiene un nuevo titular
transfer-given-why = El enlace se ha aceptado. Los códigos anteriores de esta entrada ya no valen.

## Somebody opens the link
accept = Alguien le transfiere una entrada
accept-how = Al aceptarla, la entrada recibe un código nuevo que solo ve usted. No nos paga nada.
accept-where = Acéptela en el teléfono que llevará al concierto. Allí la encontrará en «Mis entradas».
accept-button = Aceptar la entrada
accept-ended = Este enlace no funciona
accept-ended-why = Alguien lo ha aceptado, se ha anulado o está incompleto. Pida otro a quien se lo envió.

## After a transfer
ticket-given = Ha transferido esta entrada
tickets-given = Ha transferido sus entradas
tickets-given-why = Los nuevos titulares tienen códigos nuevos. Sus códigos anteriores ya no valen.
contact-new-codes = Con otra dirección, los códigos sin usar se sustituyen y las copias anteriores dejan de valer. Una vez iniciado el acceso, los códigos no cambian.
ticket-received = Le han transferido esta entrada. Si se cancela el concierto, el reembolso lo recibe quien la compró. Si no nos dio su dirección, consulte en esta página los cambios de fecha o de recinto.
mine-received = <b>1 entrada</b> que le han transferido
mine-given = Transferidas: { $given }
mine-some-given = <b>{ tickets }</b>, transferidas: { $given }
door-transferred = Este código se sustituyó al transferir la entrada o enviarla a otra dirección. Pida el código nuevo.
