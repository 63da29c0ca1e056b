### Translated from English by a language model. No native speaker has read these texts.

seller-sold-by = Verkäufer: { $seller }
seller-vat-id = USt-IdNr.: { $id }
seller-terms = AGB
seller-privacy = Datenschutz
seller-imprint = Impressum
seller-accessibility = Barrierefreiheit
seller-accept = Mit diesem Button akzeptieren Sie die <a href="{ $link }" target="_blank">AGB (öffnet einen neuen Tab)</a>.
about-concert = Über dieses Konzert
seller-test = Test
seller-test-why = Dieser Shop ist im Testmodus. Bei Zahlungen fließt kein Geld, und mit einer Testkarte bezahlte Tickets gelten nicht für den Einlass.
