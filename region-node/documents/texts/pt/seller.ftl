### Translated from English by a language model. No native speaker has read these texts.

seller-sold-by = Vendedor: { $seller }
seller-vat-id = Identificação fiscal: { $id }
seller-terms = Termos de venda
seller-privacy = Política de privacidade
seller-imprint = Informações legais
seller-accessibility = Acessibilidade
seller-accept = Com este botão, você aceita os <a href="{ $link }" target="_blank">termos de venda (abre em nova aba)</a>.
about-concert = Sobre o show
seller-test = Teste
seller-test-why = Esta loja está em modo de teste. Os pagamentos não movimentam dinheiro, e os ingressos pagos com um cartão de teste não darão acesso.
