### Translated from English by a language model. No native speaker has read these texts.

access = ご注文者の確認
access-how = ご注文のアドレス <b>{ $address }</b> に確認コードをお送りします。
access-effect = 確認コードを入力すると、このブラウザでご注文を{ $hours }時間管理できます。その後は、メールのリンクからもう一度開いてください。
access-send = 確認コードを受け取る
access-enter = メールの確認コードを入力してください
access-sent = { $digits }桁の確認コードを <b>{ $address }</b> に送信しています。
access-code = 確認コード
access-button = 次へ
access-no-mail = メールが届かない場合は、迷惑メールフォルダもご確認ください。
access-send-again = 確認コードを再送する
access-sent-again = メールを再送しています。
access-wrong = 確認コードが違います。最新のメールにある{ $digits }桁の数字を入力してください。
access-ended = この確認コードは期限切れ、使用済み、または入力回数の上限に達しています。新しい確認コードを取得してください。
access-too-often = このご注文にはすでに複数の確認コードを送信しました。遅くとも{ $minutes }分後には再送できます。
access-mailbox-full = このアドレスにはすでに多くのメールを送信しました。{ $minutes }分後に確認コードを送信できます。
access-back = ご注文に戻る
access-to-pay = お支払いに進む
access-to-confirm = 受け取りの確定に進む
access-box-office = 窓口で発券されたチケットです。払い戻しは主催者にお問い合わせください。

## The mail
access-mail = ご注文の確認コード
access-mail-how = この確認コードを{ $minutes }分以内に入力してください。1回のみ有効です。
access-mail-button = 確認コードを入力する
access-mail-warning = このコードは誰にも教えないでください。チケットを払い戻されたり、譲渡されたりするおそれがあります。お心当たりがない場合は、第三者がご注文のリンクを知っています。
