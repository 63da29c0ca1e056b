### Translated from English by a language model. No native speaker has read these texts.

## Names on tickets
names = Nombres en las entradas
names-ahead = Las entradas son nominativas. Antes de pagar, indicará quién usa cada una.
names-why = Cada entrada lleva el nombre de quien la usa. Escríbalo como en su documento de identidad, porque el personal puede compararlos. Tras la compra, solo el vendedor puede corregir un nombre.
names-label = Nombre en la entrada { $number }
names-wrong = Escriba un nombre de 100 caracteres como máximo.
names-save = Guardar los nombres
names-saved = Los nombres están guardados. Puede cambiarlos hasta que tenga las entradas.
names-before-card = Guarde primero los nombres. Después podrá indicar su tarjeta.
accept-name = Su nombre para la entrada, como en su documento de identidad
mail-names = Nombres en las entradas: { $names }
mail-names-missing = Faltan los nombres para las entradas. Abra su pedido y escríbalos. Sin ellos, no cobramos en ninguna tarjeta.
wallet-name = Nombre
door-compare-name = Compruebe el nombre de la entrada
