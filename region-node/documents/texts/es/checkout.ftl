### Translated from English by a language model. No native speaker has read these texts.

other-choice-held = Ya ha reservado { tickets }
other-choice-queued = Ya está en la cola para { tickets }
other-choice-entered = Ya participa en el sorteo para { tickets }
other-choice-keep = Mantener esta elección
other-choice-new = Su nueva elección
other-choice-take = Tomar la nueva elección
other-choice-give-back = Libera las entradas reservadas y hace una nueva solicitud. Se atiende primero a quienes ya esperan.
other-choice-replace = La nueva elección sustituye su participación.
other-choice-paying = No puede cambiar ahora, porque su pago se está procesando.
other-choice-unavailable = Estas entradas no están a la venta ahora.
other-choice-wait = Ya ha dejado entradas sin pagar. Si libera también estas, solo podrá volver a elegir después de { $minutes } minutos.

no-withdrawal = No tiene derecho legal de desistimiento, porque estas entradas son para un evento con fecha determinada.
conditions = Condiciones: { $conditions }
conditions-changed = Las condiciones han cambiado. Léalas antes de continuar.
