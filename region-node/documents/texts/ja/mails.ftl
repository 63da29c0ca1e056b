### Translated from English by a language model. No native speaker has read these texts.

mail-open-tickets = チケットを開く
mail-open-order = 注文内容を開く
mail-open-entry = 応募内容を開く
mail-open-concert = 公演を見る
mail-open-document = ショップで開く
mail-code-picture = 入場用のコードです。添付のPDFにもあります。
mail-other-browser = 別のブラウザで続ける場合は、先に確認コードをお送りします。

## Voided tickets
mail-voided-why = 返金は行われていません。ご不明な点は主催者にお問い合わせください。

## Transfers
accept-email-why = 任意です。アドレスを入力すると、チケットをメールでもお送りし、公演の変更や中止をお知らせします。
mail-given = チケットの譲渡が完了しました
mail-received = チケットを受け取りました
mail-received-more = ほかの方に譲渡するには、受け取ったブラウザで「マイチケット」を開いてください。
mail-received-void = 譲り受けたチケットは無効になりました。返金がある場合は、購入した方に返金します。
mail-received-ended = チケットは無効になりました

## A waiting buyer is away
mail-place-kept = 順番はそのままです。列にお戻りください
mail-place-kept-why = チケットは、ページを開いてお待ちの方にご案内します。現在、順番待ちのページが開かれていません。順番はそのまま残っています。まだ購入できる可能性はありますが、お約束はできません。列に戻り、ページを開いたままにしてください。
back-to-queue = 列に戻る
