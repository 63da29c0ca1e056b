### The seller, and the description of a concert.

seller-sold-by = Seller: { $seller }
seller-vat-id = VAT ID: { $id }
seller-terms = Terms of sale
seller-privacy = Privacy notice
seller-imprint = Imprint
seller-accessibility = Accessibility
seller-accept = With this button you accept the <a href="{ $link }" target="_blank">terms of sale (opens a new tab)</a>.
about-concert = About this concert
seller-test = Test
seller-test-why = This shop is in test mode. Payments move no money, and tickets that are paid with a test card will not admit.
