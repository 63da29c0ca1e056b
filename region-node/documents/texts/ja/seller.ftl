### Translated from English by a language model. No native speaker has read these texts.

seller-sold-by = 販売者：{ $seller }
seller-vat-id = 登録番号：{ $id }
seller-terms = 販売規約
seller-privacy = プライバシーポリシー
seller-imprint = 事業者情報
seller-accessibility = アクセシビリティ
seller-accept = このボタンを押すと、<a href="{ $link }" target="_blank">販売規約（新しいタブで開きます）</a>に同意したものとみなします。
about-concert = 公演について
seller-test = テスト
seller-test-why = このショップはテストモードです。実際の請求は発生せず、テストカードで支払われたチケットでは入場できません。
