### Translated from English by a language model. No native speaker has read these texts.

## Names on tickets
names = チケットに記載するお名前
names-ahead = チケットは記名式です。お支払いの前に、利用する方全員のお名前を入力していただきます。
names-why = チケットには利用する方のお名前が記載されます。係員が照合する場合がありますので、本人確認書類と同じ表記で入力してください。購入後の訂正は販売者のみ行えます。
names-label = { $number }枚目のお名前
names-wrong = お名前を100文字以内で入力してください。
names-save = お名前を保存
names-saved = お名前を保存しました。チケットの購入が完了するまで変更できます。
names-before-card = 先にお名前を保存してください。その後、カードを登録できます。
accept-name = チケットに記載するお名前（本人確認書類と同じ表記）
mail-names = チケットのお名前：{ $names }
mail-names-missing = チケットのお名前が未入力です。注文を開いて入力してください。入力されるまでカードには請求しません。
wallet-name = お名前
door-compare-name = チケットの名前を照合してください
