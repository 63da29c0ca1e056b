### Translated from English by a language model. No native speaker has read these texts.

seller-sold-by = Vendeur : { $seller }
seller-vat-id = N° de TVA : { $id }
seller-terms = Conditions générales de vente
seller-privacy = Politique de confidentialité
seller-imprint = Mentions légales
seller-accessibility = Accessibilité
seller-accept = En appuyant sur ce bouton, vous acceptez les <a href="{ $link }" target="_blank">conditions générales de vente (nouvel onglet)</a>.
about-concert = À propos de ce concert
seller-test = Test
seller-test-why = Cette boutique est en mode test. Aucun argent n’est débité, et les billets payés avec une carte de test ne donneront pas accès.
