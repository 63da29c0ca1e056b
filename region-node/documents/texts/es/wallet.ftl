### Translated from English by a language model. No native speaker has read these texts.

wallet-apple = Añadir a Cartera de Apple
wallet-google = Añadir a Google Wallet
wallet-failed = No podemos añadir esta entrada a su cartera
wallet-failed-why = Su entrada sigue siendo válida. Inténtelo más tarde, o muestre su página o el PDF en la puerta.
wallet-busy = Su pase tardará un momento
wallet-busy-why = Ahora mismo se están añadiendo muchas entradas. Esta página lo volverá a intentar sola. Su entrada también es válida sin el pase.
wallet-back = Volver a la entrada
wallet-start = Inicio
wallet-departure = Salida
wallet-end = Fin
wallet-venue = Recinto
wallet-tier = Entrada
wallet-section = Sector
wallet-row = Fila
wallet-seat = Asiento
wallet-details = Detalles
wallet-changes = Cambios
wallet-changes-why = Este pase no se actualiza solo. Si cambia la fecha o el recinto, vuelva a añadir la entrada. Tras una devolución o transferencia, su código ya no da acceso.
wallet-moved = Si tiene una entrada en la cartera de su teléfono, añádala de nuevo para ver allí los nuevos datos.
embed-buy = Comprar entradas
embed-details = Ver detalles
