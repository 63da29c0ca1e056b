### Texts of a train. They replace those of the same name in the other files.

code-wrong = このコードはこの列車では使えません。ご確認のうえ、もう一度入力してください
not-online-why = 運行会社またはチケット窓口にお問い合わせください。
refund-at-box-office = 窓口でのお支払いのため、自動では返金されません。運行会社にお問い合わせください。
code-revoked = このコードは運行会社により無効にされています
invoice-admission = { $concert } 運賃
mail-open-concert = 列車を見る
mail-voided-why = 返金は行われていません。ご不明な点は運行会社にお問い合わせください。
accept-email-why = 任意です。アドレスを入力すると、チケットをメールでもお送りし、列車の変更や運休をお知らせします。
with-doors = { $when }（乗車開始 { $doors }）
concerts = トップページ
row-cancelled = <b>運休</b>
concert-cancelled = この列車は運休になりました
identity-why = このチケットはご本人のみ有効です。入力したパスポートまたは身分証明書を乗車時にお持ちください。保存するのは、氏名と番号から算出したコードのみです。
ended-limit-identity = この列車は、本人確認書類1点につき{ $max }枚までです。
limit-left = { $left ->
    [0] お一人様の購入上限に達しています
   *[other] この列車はあと{ $left }枚購入できます
 }
notice = 運行会社からのお知らせ
mail-reminder = まもなく出発です
mail-reminder-text = ご乗車日が近づいてきました。乗車の際はチケットをご用意ください。
mail-moved = 日時・駅変更のお知らせ
mail-former-venue = 変更前の駅：{ $venue }
mail-new-times = 時間が変更になりました。出発と到着の時刻をご確認ください。
sold-how = { $quantity ->
    [1] 乗車時にこのコードをご提示ください。
   *[other] 乗車時にお一人ずつコードをご提示ください。
 }
ticket-used = このチケットは乗車済みです
keep-copy-how = 車内での圏外や電池切れに備えて、このページを保存または印刷してください。紙でも乗車できます。
receipt-print = このページは印刷・保存できます。乗車には使えません。
ended-sold-out-why = すべてのチケットが購入済みです。払い戻されたチケットは、<a href="{ $concert }">列車ページ</a>で再販売します。
ended-limit-why = この列車はお一人様{ $max }枚までです。
ended-cancelled = この列車は運休になりました。{ $price }を返金します
refund-when = 返金は通常5～10日で反映されます。確認できない場合は運行会社にお問い合わせください。
refund-failed-why = 返金がカードまたは口座に届かず、未返金のままです。再送金や別の方法での返金について、運行会社にお問い合わせください。
other-concerts = ほかのチケット
mine-cancelled = <b>運休</b>、代金は返金します
not-found-why = 列車一覧からお探しください。
other-site = 列車ページからやり直してください
to-concerts = トップページ
access-box-office = 窓口で発券されたチケットです。払い戻しは運行会社にお問い合わせください。
order-void-why = 注文番号を添えて運行会社にお問い合わせください。
ticket-cancelled = このチケットは運行会社が取り消しました
refund-by-seller = 運行会社が{ tickets }を取り消しました
price-proof = 乗車時にご提示ください：{ $proof }
about-concert = 列車について
box-tier-changed = 1回のご注文で選べるクラスは1つです。ほかのチケットは取り消しました。
choose-one-tier = クラスを1つだけ選び、ほかは0にしてください
transfer-money = このリンクで代金のやり取りは行われません。列車が運休になった場合は、購入した方に返金します。
transfer-not-allowed = 運行会社は現在、譲渡を認めていません。
transfer-used = 乗車済みのチケットです。
transfer-region-lost = チケットは有効ですが、システム障害の影響で所有者を変更できません。運行会社にお問い合わせください。
accept-where = 列車に持っていく端末で受け取ってください。その端末の「マイチケット」に表示されます。
ticket-received = 譲り受けたチケットです。列車が運休になった場合は、購入した方に返金します。アドレスを登録していない場合、日時や駅の変更はこのページでご確認ください。
list-free = 登録は無料です。この列車についてのみご連絡します。
wallet-failed-why = チケットは引き続き有効です。しばらくしてから試すか、乗車時にチケットのページまたはPDFをご提示ください。
wallet-start = 始発駅の出発時刻
wallet-venue = 駅
wallet-changes-why = このパスは自動では更新されません。日時や駅が変わった場合は、チケットを追加し直してください。払い戻しや譲渡のあとは、このコードでは乗車できません。
schedule = 始発駅発：{ $when }
ticket-terms-return-own = チケットは乗車駅の出発時刻まで全額払い戻しできます。
ticket-terms-return-own-until = チケットは乗車駅の出発時刻まで（遅くとも{ $time }まで）全額払い戻しできます。
