### Tickets that get their codes only shortly before the concert.

late-codes-when = チケットのQRコードは、{ $time }に発行されます。
late-codes-own = QRコードは、チケットの有効期間が始まる少し前に発行されます。日時はご注文ページでご確認いただけます。
late-codes-ticket = コードは{ $time }にここに表示されます
late-codes-missing = このチケットのコードはまだ発行されていません
late-codes-address = メールアドレスを入力してください。QRコードは後日発行され、そのリンクをお送りします。

## Mails
late-codes-keep = このメールを保管してください。発行後は、このメールのリンクからコードを表示できます。
late-codes-valid = チケットは引き続き有効です。
late-codes-ready = コードが発行されました
late-codes-ready-how = リンクを開き、お出かけの前にチケットを保存または印刷してください。

## The link of a person who was given a ticket
mail-open-ticket = チケットを開く
mail-ticket-link = このリンクはどの端末でもチケットを表示します。他の人には教えないでください。
