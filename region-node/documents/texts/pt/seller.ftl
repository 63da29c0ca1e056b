### Translated from English by a language model. No native speaker has read these texts.

seller-sold-by = Vendedor: { $seller }
seller-vat-id = Identificação fiscal: { $id }
seller-terms = Termos de venda
seller-privacy = Política de privacidade
seller-imprint = Informações legais
seller-accessibility = Acessibilidade
seller-accept = Com este botão, você aceita os <a href="{ $link }" target="_blank">termos de venda (abre em nova aba)</a>.
about-concert = Sobre o show
