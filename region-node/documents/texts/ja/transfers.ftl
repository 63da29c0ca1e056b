### Translated from English by a language model. No native speaker has read these texts.

## Terms, before and after the purchase
ticket-terms = 払い戻しと譲渡
ticket-terms-return = チケットは全額払い戻しできます。
ticket-terms-return-until = チケットは{ $time }まで全額払い戻しできます。
ticket-terms-return-own = チケットは有効期間の開始まで全額払い戻しできます。
ticket-terms-return-own-until = チケットは有効期間の開始まで（遅くとも{ $time }まで）全額払い戻しできます。
ticket-terms-return-ended = 払い戻しの受付は{ $time }に終了しました。
ticket-terms-return-never = チケットの払い戻しはできません。
ticket-terms-return-if-listed = 払い戻しは、このチケットをキャンセル待ちしている方がいる場合に限ります。
ticket-terms-return-if-wanted = 払い戻しは、同じ席種を待っている方がいるか、その席種が完売している場合に限ります。
ticket-terms-transfer = 未使用のチケットは、リンクでほかの方に譲渡できます。
ticket-terms-transfer-until = 未使用のチケットは、{ $time }までリンクでほかの方に譲渡できます。
refund-unwanted = 現在、このチケットを待っている方はいません
refund-unwanted-why = チケットは引き続き有効です。しばらくしてからお試しください。
refund-seats-unwanted = お待ちの方は、より多くの連席を希望しています。枚数を増やすか、しばらくしてからお試しください
refund-back = チケットに戻る

## The owner makes a link
transfer = このチケットを譲渡する
transfer-how = リンクを作成し、譲渡する相手に送ってください。リンクから最初に受け取った方がチケットの所有者になります。
transfer-warning = 相手が受け取ると、お手元のコードは印刷したものも含めて無効になります。チケットを戻せるのは新しい所有者だけです。
transfer-money = このリンクで代金のやり取りは行われません。公演が中止になった場合は、購入した方に返金します。
transfer-make = リンクを作成する
transfer-back = チケットに戻る
transfer-open = このリンクを送ってください
transfer-open-how = リンクを知っていれば誰でも受け取れるため、お一人だけに送ってください。相手が受け取るまで、チケットはお客様のものです。
transfer-link = チケットの受け取りリンク
transfer-withdraw = リンクを無効にする
transfer-withdrawn = リンクを無効にしました。チケットは引き続きお客様のものです。
transfer-impossible = このチケットは譲渡できません
transfer-not-allowed = 主催者は現在、譲渡を認めていません。
transfer-too-late = 譲渡の受付は終了しました。チケットは現在お持ちの方がそのまま使えます。
transfer-used = 入場済みのチケットです。
transfer-void = 無効になったチケットです。
transfer-region-lost = チケットは有効ですが、システム障害の影響で所有者を変更できません。主催者にお問い合わせください。
transfer-given = このチケットは譲渡済みです
transfer-given-why = 受け取りが完了しました。このチケットの以前のコードは使えません。

## Somebody opens the link
accept = チケットが届いています
accept-how = 受け取ると、お客様だけに表示される新しいコードが発行されます。ショップへのお支払いはありません。
accept-where = 会場に持っていく端末で受け取ってください。その端末の「マイチケット」に表示されます。
accept-button = チケットを受け取る
accept-ended = このリンクは使えません
accept-ended-why = 受け取り済みか、無効にされたか、リンクの一部が欠けています。送り主に新しいリンクを依頼してください。

## After a transfer
ticket-given = このチケットは譲渡しました
tickets-given = チケットはすべて譲渡しました
tickets-given-why = 新しい所有者に新しいコードを発行しました。以前のコードは使えません。
contact-new-codes = アドレスを変更すると、未使用のチケットのコードが新しくなり、以前のものは使えなくなります。チケットの確認が始まった後は、コードは変わりません。
ticket-received = 譲り受けたチケットです。公演が中止になった場合は、購入した方に返金します。アドレスを登録していない場合、日時や会場の変更はこのページでご確認ください。
mine-received = <b>チケット1枚</b>（譲り受け）
mine-given = { $given }枚譲渡済み
mine-some-given = <b>{ tickets }</b>、{ $given }枚譲渡済み
door-transferred = 譲渡または送付先の変更により、このコードは再発行されています。新しいコードの提示を求めてください。
