### Translated from English by a language model. No native speaker has read these texts.

seller-sold-by = Vendedor: { $seller }
seller-vat-id = NIF-IVA: { $id }
seller-terms = Condiciones de venta
seller-privacy = Política de privacidad
seller-imprint = Aviso legal
seller-accessibility = Accesibilidad
seller-accept = Al pulsar este botón acepta las <a href="{ $link }" target="_blank">condiciones de venta (se abren en otra pestaña)</a>.
about-concert = Sobre este concierto
seller-test = Prueba
seller-test-why = Esta tienda está en modo de prueba. Los pagos no mueven dinero y las entradas pagadas con una tarjeta de prueba no darán acceso.
