### Translated from English by a language model. No native speaker has read these texts.

language-tag = ja
language-name = 日本語

## Numbers, money and time

digit-group = ,
digit-decimal = .
money = { $currency ->
    [JPY] { $amount }円
    [EUR] €{ $amount }
    [GBP] £{ $amount }
    [USD] ${ $amount }
   *[other] { $currency } { $amount }
 }
weekday = { $weekday ->
    [1] 月
    [2] 火
    [3] 水
    [4] 木
    [5] 金
    [6] 土
   *[7] 日
 }
month = { $month }月
date = { $year }年{ month }{ $day }日
day-and-time = { $year }年{ month }{ $day }日（{ weekday }）{ $time }
opening = { $year }年{ month }{ $day }日（{ weekday }）{ $time }
short-weekday = { $weekday ->
    [1] 月
    [2] 火
    [3] 水
    [4] 木
    [5] 金
    [6] 土
   *[7] 日
 }
short-month = { $month }月
short-date = { $year }年{ short-month }{ $day }日
short-day-and-time = { short-date }({ short-weekday }) { $time }
day-of-row = { $year }年<br>{ $month }月 <b>{ $day }</b>
no-date-of-row = 日程未定
with-doors = { $when }（開場 { $doors }）
wait = { $low ->
    [0] 1分未満
   *[other] { $low }～{ $high }分
 }
wait-hours = 約{ $hours }時間
left-minutes = { $minutes }分
left-hours = { $hours }時間
left-days = { $days }日
tickets = チケット{ $quantity }枚

## Every page

my-tickets = マイチケット
updated = { $time }に更新しました。
updates-on = このページは自動で更新されます。
stop-updating = 自動更新を止める
updates-off = 自動更新は停止中です。
update-again = 自動更新を再開する
offline = 接続できません。自動で再接続します。
price-promise = 表示価格がお支払い総額です。追加の手数料はかかりません。

## Concerts

concerts = 公演一覧
search = 検索
search-label = 公演名または会場
search-none = 公演名または会場に「{ $search }」を含む公演はありません。
more-concerts = さらに公演を見る
concerts-none = 現在、ご案内できる公演はありません。
row-open = <b>販売中</b>、{ $price }
row-announced = <b>{ $opens }発売</b>、{ $price }
row-paused = <b>販売一時停止中</b>
row-sold-out = <b>完売</b>
row-on-hold = <b>すべて確保中</b>（{ $time } 頃まで）
row-closed = <b>販売終了</b>
row-cancelled = <b>公演中止</b>
free = 無料

## A concert

which-tickets = チケットをお選びください
price-of-one = 1枚あたりの価格です。追加の手数料はかかりません。
second-choice = 順番が来る前に完売した場合
second-none = ほかの席種は希望しない
any-quantity = 希望より少ない枚数でも購入する
join = 列に並ぶ
wait-now = 現在の待ち時間は<b>{ $wait }</b>です。並ぶのは無料で、お支払いはチケットの確保後です。
wait-unknown = お申し込みは無料で、お支払いはチケットの確保後です。
wait-paused = <b>販売を一時停止しています。</b>列には並ぶことができ、順番は保持されます。
left-plenty = 在庫あり
left-few = 残りわずか
left-none-here = 現在空きなし（戻る場合があります）
left-sold-out = 完売
on-hold = <b>チケットはすべて購入済みか、ほかの方が確保中です。</b>
on-hold-own = ご希望のチケットは購入済みか、ほかの方が確保中です。
on-hold-until = { $time } 頃までに支払われなかった分は戻ります。
concert-opens = チケットは{ $opens }に発売します
concert-opens-today = チケットは本日{ $time }に発売します
until-open = 後に発売
prices = 料金
opens-prepare = 先にチケットを選び、発売時刻になったらボタンを押してください。受付は全員同時に始まります。再読み込みは不要です。
opens-now = 販売を開始しました。
opens-early = まだ発売前でした。発売時刻になったら、もう一度ボタンを押してください
opens-how = ご利用の流れ
opens-step-1 = 発売時刻にこのページを開いてください。ページは自動で更新されます。
opens-step-2 = チケットを選んで列に並びます。
opens-limit = お一人様{ $max }枚まで購入できます。
concert-sold-out = チケットは完売しました
concert-sold-out-why = すべてのチケットが購入済みです。払い戻されたチケットは、このページで再販売します。
concert-closed = 販売は終了しました
concert-closed-why = 購入済みのチケットは引き続き有効です。
concert-cancelled = この公演は中止になりました
concert-cancelled-why = チケットはすべて無効です。ご購入代金は返金します。お手続きは不要です。
concert-no-guests = このチケットはこのページでは販売していません
concert-no-guests-why = ログインした方のみ購入できます。

## Sign-in, challenge and identity document

sign-in = ログイン
sign-in-needed = このチケットの購入にはアカウントが必要です。
sign-in-mine = アカウントをお持ちですか？
sign-in-first = ログインして購入に進んでください
sign-in-first-why = アカウントをお持ちの方のみ購入できます。まだ列には並んでいません。ログインすると、選んだチケットの画面に戻ります。
signed-in = ログインしています。
not-signed-in = ログインしていません
sign-in-declined = ログインは中断または拒否されました。順番とチケットに影響はありません。
sign-in-expired = このログインは期限切れ、使用済み、または別のブラウザで開始されたものです。Cookieを許可して、もう一度ログインしてください。
sign-in-unverified = アカウントの確認が完了していません。アカウント設定で電話番号などを確認してから、もう一度ログインしてください。
sign-in-invalid = ログインサービスの応答を確認できませんでした。もう一度ログインしてください。
sign-in-unavailable = 現在ログインサービスを利用できません。順番とチケットは保持されています。1分ほどしてからお試しください。
sign-in-busy = ログインが集中しています。数秒後にもう一度お試しください。
sign-out = ログアウト
signed-out = ログアウトしました
signed-out-why = 順番とチケットは保持され、再度ログインすると表示されます。共用の端末では、ログインサービスからもログアウトしてください。
challenge = 並ぶ前に簡単な確認を行います
challenge-why = 大量の申し込みを防ぐため、ブラウザが簡単な計算を行います。
challenge-ahead = 並ぶ前にブラウザが簡単な計算を行うため、このチケットにはJavaScriptが必要です。このサイトで有効にするか、別のブラウザをお使いください。
challenge-needs-script = JavaScriptが動作していません。このサイトで有効にして再読み込みするか、別のブラウザをお使いください。
challenge-solving = 数秒かかります。ページを開いたままお待ちください。
challenge-again = 前回の確認が時間切れか、受け付けられなかったため、もう一度行います。
challenge-continue = 次へ
human-check-why = 人間であることの確認にご協力ください。プログラムが列に並ぶのを防ぎます。
human-check-first = 先にこの確認を完了してください。その後、お申し込みが送信されます。
human-check-passed = ボット対策の確認が完了しました。
human-check-refused = 確認に時間がかかりすぎたか、受け付けられませんでした。もう一度お試しください。
human-check-away = 現在、確認サービスが応答していません。1分後にもう一度お試しください。
human-check-blocked = ボット対策の確認を実行できませんでした。コンテンツブロッカーで許可するか、別のブラウザまたはネットワークをお使いください。
human-check-contact = 解決しない場合はお問い合わせください：{ $contact }
identity = 本人確認書類
identity-why = このチケットはご本人のみ有効です。入力したパスポートまたは身分証明書を入場時にお持ちください。保存するのは、氏名と番号から算出したコードのみです。
identity-name = 氏名（書類の記載どおり）
identity-number = 書類の番号
ended-limit-identity = この公演は、本人確認書類1点につき{ $max }枚までです。
enter-identity-name = 氏名を書類の記載どおりに入力してください
enter-identity-number = 書類の番号を入力してください

## Errors in the form

problem = 内容をご確認ください
error-title = エラー：{ $title }
choose-tickets = チケットを選んでください
choose-quantity = 枚数を選んでください
limit-left = { $left ->
    [0] お一人様の購入上限に達しています
   *[other] この公演はあと{ $left }枚購入できます
 }
choose-adjacent = { $most ->
    [1] この席種に連席はありません。1枚にするか、ほかの席種を選んでください
   *[other] この席種の連席は最大{ $most }席です。枚数を減らすか、ほかの席種を選んでください
 }
choose-in-draw = { $most ->
    [0] この席種は抽選の対象外です。ほかの席種を選んでください
   *[other] この席種の抽選対象は{ $most }枚のみです。枚数を減らすか、ほかの席種を選んでください
 }
tickets-gone = この席種はただいま完売しました。ほかの席種を選んでください
not-in-queue = まだ列には並んでいません。料金は発生していません。

## In the queue

ahead = { $ahead ->
    [0] 次はお客様の番です
   *[other] お客様の前に<b class="big">{ $people }</b>人が並んでいます
 }
ahead-about = お客様の前に約<b class="big">{ $people }</b>人が並んでいます
turn-in = あと<b>{ $wait }</b>で順番が来ます。
turn-unknown = 待ち時間はまだわかりません。
chance-likely = この順番であれば購入できる見込みです。
chance-unlikely = 順番が来る前に完売する見込みです
chance-unlikely-why = 支払われなかったチケットが戻ることもあります。このままお待ちいただけます。
keep-open = <b>ページを開いたままお待ちください。</b>チケットは、このページでお待ちの方にご案内します。
preview = これはプレビューです。このリンクを知っている方だけに表示され、お申し込みはできません。
notice = 主催者からのお知らせ
paused = 販売を一時停止しています。順番は保持されます
paused-why = 再開までは、どなたにもチケットは割り当てられません。再開後は同じ順番でご案内します。
other-tickets = ほかの席種があります
other-tickets-how = 現在の順番を取り消し、列の最後尾に並び直します。
other-tier = { $tier } × { $quantity }枚、{ $price }
asked-for = お申し込み：{ tickets }
or-tier = または{ $tier }
price-of-all = { $quantity }枚分の価格です。追加の手数料はかかりません。
next-steps = このあとの流れ
next-step-1 = 数分以上ページを離れると、ほかの方を先にご案内します。戻ると元の順番になります。
next-step-2 = 順番が来ると、{ tickets }を{ $minutes }分間確保します。
next-step-3 = お支払い後、このページにチケットが表示されます。
leave = 列を離れる
leave-warning = 現在の順番は失われ、元に戻せません。
offline-queued = 接続できません。順番は保持されています。自動で再接続します。

## E-mail

contact = { $state ->
    [draw] 抽選結果をメールで受け取る
    [queued] チケット確保のお知らせをメールで受け取る
   *[other] チケットをメールで受け取る
 }
contact-email = メールアドレス
contact-button = メールを受け取る
contact-given = { $state ->
    [draw] 抽選結果をメールでお知らせします。
    [queued] チケットを確保したらメールでお知らせします。
    [held] お支払い後、チケットをメールでお送りします。
   *[other] チケットをメールでお送りしています。
 }
contact-limited = このアドレスにはすでに多くのメールを送信したため、次のメールは{ $minutes }分後まで送信できません。それまではこのページをご確認ください。お支払い済みのチケットは必ずお送りします。
contact-change = 別のアドレスを使う
contact-no-time = アドレスを登録しても、ページは開いたままにしてください。離れた場合、お戻りのお願いを一度だけお送りすることがあります。
contact-wrong = ann@example.org のような形式でメールアドレスを入力してください
contact-accents = @の前に日本語やアクセント付きの文字を含まないアドレスを入力してください
contact-name = お名前（任意）
contact-name-wrong = お名前は100文字以内で入力するか、空欄にしてください
contact-reloads = ページが更新されると、入力内容は消えます。
contact-none = このショップはメールを送信しません。すべてこのページで確認できます。
mail-returned = このお支払いでは購入が成立しませんでした。{ $price }を返金します
mail-attached = チケットは添付ファイルにあります。
mail-link = このリンクはどの端末でもご注文を表示できます。ほかの方には教えないでください。
link-order = ご注文
mail-found = お客様のチケット
mail-found-why = 「購入済みチケットを探す」でこのアドレスが入力されました。お心当たりがない場合、お手続きは不要です。
mail-reminder = まもなく公演です
mail-reminder-text = 公演日が近づいてきました。入場の際はチケットをご用意ください。
mail-moved = 日時・会場変更のお知らせ
mail-former-date = 変更前の日時：{ $date }
mail-former-venue = 変更前の会場：{ $venue }
mail-new-times = 時間が変更になりました。開場、開演、終演の時刻をご確認ください。
mail-moved-sold = チケットは引き続き有効です。変更後の内容のチケットを添付しています。
mail-moved-listed = キャンセル待ちの順番は変わりません。ご都合が合わない場合は、登録を取り消してください。
mail-moved-held = お支払いの前に、変更後の内容をご確認ください。
find = 購入済みチケットを探す
find-how = ご注文時のメールアドレスを入力してください。チケットへのリンクをお送りします。
find-button = リンクを受け取る
find-sent = メールをご確認ください
find-sent-why = このアドレスのチケットがある場合、ご注文ごとにメールをお送りします。届かない場合は、迷惑メールフォルダで今回または以前のメールを探すか、別のアドレスをお試しください。
find-incomplete = 現在、一部のご注文を確認できません。メールが届かない場合は、しばらくしてからお試しください。
find-too-often = リクエストが多すぎます。1分ほどしてからお試しください
find-no-mail = このショップはメールを送信しません。チケットは購入時のブラウザで表示できます。

## Tickets are held

held = チケット{ $quantity }枚を{ $time }まで確保しています
left-to-pay = 以内にお支払いください
fees = 手数料
fees-none = なし
pay = { $price }を支払って購入する
take-free = チケットを受け取る
pay-where = 決済代行会社のページでお支払い後、このページに戻ります。
changed-mind = 購入をやめますか？
unpaid-why = { $time }までにお支払いがない場合、チケットは次の方に回ります。料金は発生しません。
give-back = 確保を今すぐ取り消す
give-back-warning = この操作は元に戻せません。
give-back-button = { tickets }の確保を取り消す
offline-held = 接続できません。チケットは{ $time }まで確保されています。
time-left = お支払い期限まで{ $minutes }分を切りました。
pay-opens-seconds = チケットは確保済みです。約{ $count }秒後にお支払いいただけます
pay-opens-minutes = チケットは確保済みです。約{ $count }分後にお支払いいただけます
pay-opens-why = ただいま決済が混み合っています。お支払いの制限時間はまだ始まっていません。
more-time = 時間を延長しますか？
more-time-how = 1回に限り、3分間延長できます。
more-time-button = 時間を延長する
refused = お支払いが金融機関に承認されませんでした
refused-why = 料金は発生していません。残り時間は{ $minutes ->
    [0] 1分未満
   *[other] { $minutes }分
 }です。もう一度試すか、別のカードをお使いください。
bank-slow = 金融機関が処理中です。チケットは確保済みです
bank-slow-why = お手続きは不要です。承認されると、ここにチケットが表示されます。
confirming = お支払いを確認しています。チケットは確保済みです
confirming-why = お支払い済みの場合、数秒でここにチケットが表示されます。
confirming-not-paid = お支払いがまだの方
confirming-back = お支払いに進む
checking = お支払い期限を過ぎました。お支払いの有無を確認しています
checking-why = 期限内にお支払い済みの場合、ここにチケットが表示されます。

## Tickets

sold = { tickets }をお持ちです
sold-how = { $quantity ->
    [1] 入場時にこのコードをご提示ください。
   *[other] 入場時にお一人ずつコードをご提示ください。
 }
ticket-of = { $quantity }枚中{ $number }枚目
ticket-qr = { $number }枚目のチケットのQRコード
ticket-void = このチケットは無効です
ticket-refunded = このチケットは払い戻し済みです
ticket-used = このチケットは入場済みです
keep-copy = 控えを保存する
keep-copy-how = 会場での圏外や電池切れに備えて、このページを保存または印刷してください。紙でも入場できます。
calendar = カレンダーに追加
ticket-file = PDFで保存
refund = チケットの払い戻し
refund-which = どのチケットを払い戻しますか？
refund-none = チケットを1枚以上選んでください
refund-price = 1枚につき{ $price }を返金します。
refund-free = 無料のチケットのため、返金はありません。
refund-warning = 払い戻したチケットは、印刷したものも含めて直ちに無効になります。この操作は元に戻せません。
refund-confirm = 選んだチケットを払い戻す
refund-keep = 払い戻さずに戻る
receipt = 領収書
receipt-paid = お支払い日時：{ $time }
receipt-refunded = このご注文は{ $time }に取り消されました
receipt-total = 合計
receipt-number = 注文番号
receipt-back = ご注文に戻る
receipt-print = このページは印刷・保存できます。入場には使えません。
one-ticket = このチケットだけを表示
all-tickets = この注文のチケットをすべて表示
paid = { $time }に{ $price }をお支払い済みです。
order-free = 無料です。

## The door staff's page

door = チケットの確認
door-how = 入場口のスタッフ用です。この端末のカメラでチケットを読み取ります。開場前に開始しておくと、オフラインでも使えます。
door-scripts = このページにはJavaScriptが必要です。
door-token = 入場スタッフのアクセスコード
door-concert = イベント・列車
door-start = 読み取りを開始
door-wrong-token = アクセスコードが違うか、期限切れです。ショップの管理者に確認してください。
door-no-connection = 接続できません。開始するには接続が必要です。
door-no-camera = カメラを使用できません。ブラウザの設定で許可してください。
door-old-browser = このブラウザではチケットを確認できません。最新のブラウザでHTTPSのページを開いてください。
door-scan = チケットをカメラにかざしてください
door-offline = オフラインです。<time></time>以降にほかの入場口で使われたチケットは反映されていません。
door-task = 読み取り時の動作
door-task-admit = 入場
door-task-exit = 退場
door-task-mistake = 入場を1件取り消す
door-personal = 本人限定のチケットです。このページは本人確認を行っていません。
door-exit = 退場済み
door-undone = 入場を取り消しました
door-admits-again = このチケットは再び使えます。
door-unchanged = 変更なし
door-not-used = このチケットは未入場です。
door-undo-offline = 接続が必要です。もう一度お試しください。
door-count = 場内：<b></b> / <b></b>
door-incomplete = 応答しないサーバーがあるため、一部の来場者が含まれていません。
door-find = 来場者を探す
door-find-by = 氏名または注文番号
door-search = 検索
door-too-short = 3文字以上入力してください。
door-none-found = チケットが見つかりません。チケットは購入者の名前で登録されています。
door-more-found = ほかにも該当するチケットがあります。名前の続きを入力してください。
door-admit = 入場させる
door-given-away = 譲渡済み
door-no-answer = 応答がありません。もう一度検索して、入場済みかどうか確認してください。
door-back = 戻る
door-end = 終了
door-valid = 有効
door-used = 入場済み
door-used-at = <time></time>に入場
door-refused = 無効
door-void = 払い戻し済み、取り消し済み、または支払いに異議が申し立てられているチケットです。
door-forged = このショップのチケットではありません。
door-unknown = 販売記録のないチケットです。
door-other-concert = 別のイベントまたは列車のチケットです。
door-other-day = 別の日時のチケットです。

## Other endings

not-charged = 料金は発生していません。
ended-sold-out = 申し訳ありません。チケットは完売しました
ended-sold-out-why = すべてのチケットが購入済みです。払い戻されたチケットは、<a href="{ $concert }">公演ページ</a>で再販売します。
ended-no-tickets = 申し訳ありません。チケットをご用意できませんでした
reach = 列に並んだ時刻
reach-tier = { $tier }の最後の購入者
reach-you = お客様
reach-order = ページでお待ちだった方を、並んだ順にご案内しました。
reach-fewer = 後の方を先にご案内したのは、このページを離れていた間、ご希望の枚数が残っていなかった場合、または順番待ちが終了した後だけです。
ended-limit = お一人様の購入上限を超えています
ended-limit-why = この公演はお一人様{ $max }枚までです。
ended-elsewhere = もう一方のお申し込みでチケットを確保しました
ended-elsewhere-why = 列に2回並んでいました。チケットはもう一方のページにあります。
ended-region-lost = 順番の記録が失われ、チケットをご用意できませんでした
ended-region-lost-why = 重大な障害により記録が失われました。お支払い済みの場合は全額を返金します。
ended-closed = 順番が来る前に販売が終了しました
ended-closed-why = ほかの方への販売も終了しています。
ended-expired = お支払い期限を過ぎました
ended-expired-why = チケットは次の方に回りました。
ended-left = 列を離れました
ended-wait = 順番待ちは終了しました
ended-wait-why = ご自身で列を離れていない場合は、<a href="{ $list }">キャンセル待ち</a>からチケットをご案内するために、この順番待ちを終了しました。
ended-given-back = チケットの確保を取り消しました
ended-voided = 順番は取り消されました
ended-voided-why = プログラムから順番の照会が過剰に行われました。
ended-late = お支払いが期限に間に合いませんでした。{ $price }を返金します
ended-refunded = チケットを払い戻しました。{ $price }を返金します
ended-cancelled = この公演は中止になりました。{ $price }を返金します
ended-cancelled-why = このあとお支払いが届いた場合は返金します。
refund-when = 返金は通常5～10日で反映されます。確認できない場合は主催者にお問い合わせください。
refund-failed = 返金できませんでした
refund-failed-why = 返金がカードまたは口座に届かず、未返金のままです。再送金や別の方法での返金について、主催者にお問い合わせください。
join-again = チケットを選び直す
other-concerts = ほかの公演

## Everything that a person has

mine-none = チケットも順番待ちもありません
mine-why = このブラウザで購入した内容を表示しています。
mine-queued = <b>順番待ち</b>：{ tickets }
mine-held = <b>お支払いください：</b>{ $time }まで確保中
mine-pay-opens = チケットは確保済みです。まもなくお支払いいただけます
mine-sold = <b>{ tickets }</b>
mine-ended = チケットなし（請求なし）
mine-cancelled = <b>公演中止</b>、代金は返金します
mine-refunded = チケットは無効です
mine-away = { $region }には現在接続できません
mine-away-why = お申し込みの内容は保持されており、復旧後ここに表示されます。
mine-away-since = { $time }から応答がありません。お申し込みの内容は保持されており、復旧後ここに表示されます。

## Draws: the concert

row-draw-coming = <b>抽選：{ $when }受付開始</b>、{ $price }
row-draw-open = <b>抽選：{ $when }まで受付</b>、{ $price }
draw-opens = 抽選の受付は{ $opens }に始まります
draw-until-open = 後に受付開始
draw-opens-step-1 = 受付期間中ならいつでも応募できます。先着順ではありません。
draw-opens-step-2 = チケットを選んで抽選に応募します。応募後はページを閉じてかまいません。
draw-notice = このチケットは抽選販売です
draw-any-time = <b>応募の早さは結果に影響しません。</b>締切までに応募すれば、当選確率は全員同じです。
draw-needs-card = 応募にはカードの登録が必要です。当選した場合にのみ請求します。
draw-notice-closed = 抽選の受付は終了しました
draw-notice-done = 抽選は終了しました
draw-queue-behind = 応募していない方は、当選者と補欠の後ろに並びます。
draw-time-opens = 受付開始
draw-time-closes = 受付締切
draw-time-draw = 抽選
draw-link = 抽選の仕組みと検証方法
draw-group = グループの場合は、ここにチェックを入れず、まとめて1回応募してください。全枚数が当選するか、落選するかのどちらかになります。
draw-enter = 抽選に応募する
draw-enter-free = 応募は無料です。お支払いは当選した場合のみです。

## Draws: an entry

draw-entered = 抽選への応募を受け付けました
draw-entered-why = ページを閉じても当選確率は変わりません。
draw-closed-why = 受付は終了しました。ページを閉じても当選確率は変わりません。
draw-until = 後に抽選
draw-card = 応募はまだ完了していません
draw-card-why = 締切までにカードを登録すると、応募が有効になります。
draw-drawing = ただいま抽選中です
draw-drawing-why = 当選者への割り当てが終わると、ここに結果が表示されます。お手続きは不要です。
draw-awaits-region = すべての応募を同じ条件で抽選するため、全サーバーがそろうのを待っています。お申し込みはそのまま有効です。
draw-awaits-beacon = 抽選に使う公開の乱数を待っています。お申し込みはそのまま有効です。
draw-paused = <b>販売を一時停止しています。</b>再開までは、どなたにもチケットは割り当てられません。
draw-all-or-none = 全枚数が当選するか、落選するかのどちらかです。
draw-any-quantity = 希望より少ない枚数で当選する場合があります。
draw-step-number = 抽選で全員の順番を無作為に決めます。
draw-step-hold = 当選するとチケットを確保します。{ $time }以内にこのページでお支払いください。
draw-step-charge = 当選すると登録したカードに請求します。決済できなかった場合は、{ $time }以内にこのページでお支払いください。
draw-step-reserves = 当選者が支払わなかったチケットは、次の順番の方に回ります。
draw-minutes = { $minutes }分
draw-hours = { $hours }時間
draw-fair = 抽選はご自身で検証できます
draw-fair-how = 締切から抽選までの間にJavaScriptを有効にしてこのページを開いておくと、応募リストの封印値が保存されます。これにより、リストが改ざんされていないことを後から確認できます。
draw-seals-saved = このブラウザは抽選前に封印値を保存しました。
draw-seals-download = ダウンロード
draw-withdraw = 応募を取り消す
draw-withdraw-warning = この応募は抽選の対象外になります。締切までは再応募できます。
draw-withdrawn = 応募を取り消しました
draw-too-late = 抽選の応募者の後ろに並んでいます
draw-too-late-why = お申し込みの時点で受付は終了していました。チケットが残れば、当選者と補欠のあとにご案内します。
draw-no-card = 抽選の対象外です
draw-won = このチケットに当選しました。
draw-reserve = 抽選の結果、補欠となりました
draw-reserve-why = 当選者が支払わなかったチケットは、補欠の方に順に回ります。購入するかどうかは、その時点でお決めいただけます。
draw-reserve-unlikely = 順番が来る前に完売する見込みです。
draw-reserve-over = 補欠でしたが、繰り上げ当選には至りませんでした。料金は発生していません。
draw-won-unserved = しかし、障害によりチケットをお渡しできませんでした。料金は発生していません。
draw-lost = 残念ながら落選となりました
draw-other-won = 別の応募が当選しました
draw-other-reserve = 別の応募が補欠となりました
draw-other-where = その応募は「マイチケット」で確認できます。こちらの応募は終了し、料金はかかりません。
draw-check-link = 抽選番号を見て検証する
mine-entered = <b>抽選に応募中</b>：{ tickets }
draw-wishes = 希望順位を決める
draw-wishes-how = 当選は1件までです。順番が来た時点でチケットが残っている、最も上位の希望が当選します。希望順位は抽選の順番に影響しません。
draw-wish = 希望順位
draw-wishes-save = この順位で保存する
draw-wishes-saved = 希望順位を保存しました。
draw-wishes-until = 希望順位は締切まで変更できます。

## Draws: the result and its proof

draw-place = 抽選番号による順番は、{ $people }人中{ $place }番目でした。
draw-place-about = 抽選番号による順番は、{ $people }人中およそ{ $place }番目でした。
draw-turn-ran-out = { $people }人が当選し、順番が来る前にチケットがなくなりました。
draw-turn-too-few = 順番が来た時点で、ご希望のチケットの残りが足りませんでした。
draw-turn-won = 順番が来た時点で、ご希望のチケットが残っていました。
draw-turn-other = 順番が来た時点で、別の希望が当選しました。当選はお一人様1件までです。
draw-why-entered = 抽選番号は抽選時に決まります。応募者と公開の乱数だけで決まり、応募の時刻や場所には左右されません。
draw-why-too-late = 締切後のお申し込みのため、抽選番号はありません。
draw-why-fault = 障害により応募が封印済みのリストに入らなかったため、抽選番号はありません。
draw-why-skipped = 障害により、応募を受け付けたサーバーに接続できませんでした。抽選はそのサーバーを除いて進められたため、当選の対象になりませんでした。
draw-why-withdrawn = 締切前に応募が終了していたため、抽選番号はありません。
draw-why-no-card = 締切までにカードが登録されなかったため、応募は無効です。
proof = 抽選の検証
proof-entry = お客様の応募
proof-back = 応募内容に戻る
proof-own = 応募した方の抽選番号は、応募内容のページにあります：
proof-announced = 受付はまだ始まっていません。
proof-open = 応募を受け付けています。
proof-closed = 受付を終了し、リストを封印しています。
proof-sealed = リストを封印しました。乱数と全地域のリストがそろうのを待っています。
proof-drawn = 当選者が決まり、チケットを割り当てています。
proof-done = 抽選は終了しました。
proof-how = 抽選の仕組み
proof-how-seal = 締切後、各地域が応募リストの封印値を公開します。リストを少しでも変えると、封印値も変わります。
proof-how-number = 次に乱数が公開され、そこから全員の抽選番号が決まります。
proof-per-user = 番号はアカウントまたはゲストごとに1つです。
proof-per-identity = 番号は本人確認書類ごとに1つです。
proof-per-card = 番号はカードごとに1つです。
proof-how-order = 番号の小さい方から順に、枚数が足りる最も上位の希望を割り当てます。
proof-winners = 当選者：{ $people }人中{ $won }人
proof-seals = 封印値
proof-seals-none = 締切後、ここに表示されます。
proof-seals-now = 抽選前に封印値をダウンロードする
proof-seal-entries = 応募{ $entries }件
proof-seal-late = 封印の遅れ：乱数の公開後に封印されたため、このリストは証明になりません。
proof-seal-missing = 未着
proof-seal-missing-why = このリストは期限までに届きませんでした。その応募は今回の結果に含まれていません。
proof-seal-skipped = 販売者は{ $time }に、この地域を待たずに進めることを決めました。その時点で乱数がすでに公開されていた可能性があります。
proof-beacon = 乱数
proof-drand = 乱数は、このショップの管理外にある公開サービスdrandのものです。そちらの署名と照合してください：
proof-own-beacon = <b>このショップは公開サービスdrandを使っていません。</b>乱数の提供元は、値を事前に知ることができます。
proof-round = ラウンド{ $round }
proof-unchecked = このページで検証しないこと
proof-unchecked-why = 乱数の署名、ほかの応募、お客様の順番、当選者は検証しません。また、このページ自体もショップが提供しています。次のコマンドで、抽選全体をご自身のコンピューターで検証できます：
proof-file = 抽選の公開ファイルをダウンロード
proof-file-later = 必要な公開ファイルは、抽選後ここに表示されます。
proof-without-seals = 抽選前に封印値を保存していない場合は、<code>--seals seals.txt</code>を省いてください。
proof-limits = 抽選で証明できないこと
proof-limit-people = 各応募が実在する別々の人のものであること。架空の応募は、ほかの応募と区別できません。
proof-limit-entries = 封印前に除外された応募がないこと。ご自身の応募がないことには気づけますが、証明はできません。
proof-limit-tickets = 当選者がチケットを受け取ったこと、またはすべてのチケットが抽選の対象だったこと。
proof-values = すべての値
proof-terms = 条件：ラウンドとチケット
proof-winners-root = 当選者のハッシュ値
proof-wish = 第{ $rank }希望：{ $tier }
proof-line = リスト内のお客様の行
proof-path = その行から封印値までのパス
proof-number = お客様の抽選番号
checks = ブラウザが検証した項目
checks-no-script = ありません。検証にはJavaScriptが必要です。下のコマンドでも検証できます。
check-failed = 検証に失敗しました。この抽選は信頼できません
check-failed-why = このページの値が互いに、またはブラウザが以前保存した値と矛盾しています。このページと保存済みの封印値を保管し、主催者にご連絡ください。
check-entry-passed = 応募はお申し込みの内容と一致しています。
check-entry-failed = 応募が見つからないか、お申し込みの内容と異なります。
check-path-passed = 応募は封印済みのリストに含まれています。
check-path-failed = 応募は封印済みのリストに含まれていません。
check-number-passed = 抽選番号は乱数から正しく算出されています。
check-number-failed = 抽選番号は乱数から算出した値と一致しません。
check-seals-passed = 封印値は、抽選前にブラウザが保存したものと一致しています。
check-seals-failed = 封印値または条件が、抽選前にブラウザが保存したものと異なります。
check-seals-partly = 抽選前に保存できた封印値は一部のみです。それらは変更されていません。
check-seals-unsaved = 未検証：リストが抽選前に封印されたかどうか。このブラウザは封印値を保存していません。
check-seals-early = まだ封印されていません。締切から抽選までの間にこのページを開いておくと、封印値が保存されます。

## Error pages

not-found = ページが見つかりません
not-found-why = 公演一覧からお探しください。
not-owner = 別の端末またはブラウザのページです
not-owner-why = 列に並んだブラウザで開くか、最新のメールのリンクを省略せずに開いてください。順番とチケットは保持されています。
overloaded = アクセスが集中しています
overloaded-why = 数秒後にもう一度お試しください。
overloaded-join = アクセスが集中しています。まだ列には並んでいません
overloaded-place = アクセスが集中しています。順番は保持されています
away = 現在、状況を確認できません。順番は保持されています
away-why = 自動で再接続します。
away-since = { $time }から確認できていません。自動で再接続します。
join-here = こちらの列に並ぶ
join-here-why = まだチケットをお持ちでなければ、こちらの列にも並べます。どちらかでチケットを確保するまで、両方の順番が保持されます。
unavailable = 現在このページは利用できません
unavailable-why = 1分ほどしてからお試しください。料金は発生していません。
too-soon = { $minutes }分後に再び並べます
too-soon-why = 確保したチケットのお支払いが2回行われませんでした。
other-site = 公演ページからやり直してください
other-site-why = このリクエストは当サイト以外から送信されました。何も変更されていません。
cookies = ブラウザでCookieが無効になっています
cookies-why = 順番を保持するにはCookieが必要です。このサイトのCookieを許可して、もう一度お試しください。
failed = システムでエラーが発生しました
failed-why = もう一度お試しください。お支払い中だった場合は、先にお申し込みの状況をご確認ください。
too-late = この操作はできなくなりました
try-again = もう一度試す
join-unconfirmed = 順番はまだ確定していません。
resending = 自動で再試行します。
to-concerts = すべての公演

## Saved cards, and mails about a draw

card = カードを登録して応募する
card-why = 決済代行会社のページでカードを入力後、このページに戻ります。この時点では請求しません。
card-needs-number = この抽選は、カード番号1つにつき1回有効です。カード番号を入力してください。銀行口座やLinkの支払い方法は無効になる場合があります。
card-rejected = カード番号を確認できませんでした。別のカードを登録してください
card-consent = 続行すると、当選時にこのカードへ最大<b>{ $price }</b>を1回請求することに同意したものとみなします。落選した場合、料金はかかりません。カード情報は販売終了時に削除します。
card-button = 同意してカードを登録する
card-saved = カードを登録しました
card-saved-why = 当選時に最大<b>{ $price }</b>を1回請求します。落選した場合、料金はかかりません。
card-renew = カードは登録済みですが、当選時の金額が上がる可能性があります
card-renew-why = 同意いただいた上限は{ $price }です。応募はこのままでも有効です。上限を超える場合は、期限内にご自身でお支払いいただきます。
card-renew-button = { $price }に同意する
card-charging = 登録したカードで決済しています。チケットは確保済みです
card-charging-why = お手続きは不要です。承認されると、ここにチケットが表示されます。
card-refused = 登録したカードで決済できませんでした
card-refused-why = 決済に失敗したか、金融機関が本人認証を求めています。料金は発生していません。購入するには、{ $time }までに同じカードまたは別のカードでお支払いください。
card-above-consent = 同意いただいた上限を超えるため、登録したカードには請求しません。
mail-won = チケット{ $quantity }枚に当選しました
mail-won-pay = { $time }までにお支払いください。
    期限を過ぎるとチケットは次の方に回り、料金は発生しません。
mail-won-take = { $time }までに受け取りを確定してください。
    期限を過ぎるとチケットは次の方に回ります。
mail-won-soon = チケットを確保しています。お支払いの開始時刻と期限は、リンク先でご確認ください。
mail-won-card = 登録したカードで決済後、チケットをお送りします。決済できなかった場合は改めてメールでお知らせし、その後もお支払いいただけます。
mail-card-refused = お支払いのお願い：登録したカードで決済できませんでした
mail-card-refused-why = 当選しましたが、決済に失敗したか、本人認証が必要です。
    同じカードでも別のカードでもお支払いいただけます。
mail-reserve = 抽選の結果、補欠となりました
mail-reserve-why = 今回は当選しませんでしたが、繰り上げの可能性があります。当選者が支払わなかったチケットは、抽選の順番で補欠の方に回ります。順番が来たらメールでお知らせします。
mail-reserve-skipped = 障害により、応募を受け付けたサーバーに接続できませんでした。抽選はそのサーバーを除いて進められたため、当選の対象になりませんでした。補欠としてまだチャンスがあります。順番が来たらメールでお知らせします。
mail-reserve-card = 登録したカードには請求しません。順番が来た時点で、購入するかどうかをお決めください。
mail-lost = 残念ながら落選となりました
mail-lost-why = 全員に無作為の番号を付け、番号の小さい方から割り当てました。
    お客様の応募にはチケットをご用意できませんでした。
mail-lost-card = 料金は発生していません。カード情報は販売終了時に削除します。
mail-no-card = 応募は抽選の対象になりませんでした
mail-no-card-why = 応募に必要なカードが、締切までに登録されませんでした。
mail-check-draw = 応募内容の確認と抽選の検証はこちら：
