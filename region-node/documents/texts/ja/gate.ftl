### Translated from English by a language model. No native speaker has read these texts.

## Every page

my-tickets = 入店状況
price-promise = ここはショップの待合室です。
to-concerts = トップページ
notice = ショップからのお知らせ

## The gate

row-open = <b>待合室</b>、受付中
row-announced = <b>待合室</b>、{ $opens }受付開始
row-paused = <b>待合室</b>、一時停止中
row-sold-out = <b>待合室</b>、受付終了
row-closed = <b>待合室</b>、受付終了
row-cancelled = <b>待合室</b>、受付終了
visit-why = ショップは同時に入店できる人数を制限しています。順番が来たらご案内します。
wait-now = 現在の待ち時間は<b>{ $wait }</b>です。すでに並んでいる場合、順番は保持されます。
wait-unknown = すでに並んでいる場合、順番は保持されます。
wait-paused = <b>ご案内を一時停止しています。</b>列には並ぶことができ、順番は保持されます。
concert-opens = 受付は{ $opens }に始まります
concert-opens-today = 受付は本日{ $time }に始まります
until-open = 後に受付開始
opens-prepare = 開始時刻になったらボタンを押してください。受付は全員同時に始まります。再読み込みは不要です。
opens-now = 受付を開始しました。
opens-early = まだ受付前でした。開始時刻になったら、もう一度ボタンを押してください
opens-step-1 = 開始時刻にこのページを開いてください。ページは自動で更新されます。
opens-step-2 = 列に並びます。
opens-limit = 順番が来たらショップにご案内します。
concert-sold-out = 待合室は終了しました
concert-sold-out-why = ショップへのご案内は終了しています。
concert-closed = 待合室は終了しました
concert-closed-why = ショップへのご案内は終了しています。
concert-cancelled = 待合室は終了しました
concert-cancelled-why = ショップが今回の受付を中止しました。
concert-no-guests = このページからは並べません
concert-no-guests-why = ログインした方のみ入店できます。
tickets-gone = 現在、列には並べません
not-in-queue = まだ列には並んでいません。

## Sign-in, challenge and identity document

sign-in-needed = 並ぶにはアカウントが必要です。
sign-in-first = ログインして並んでください
sign-in-first-why = アカウントをお持ちの方のみ入店できます。まだ列には並んでいません。ログインすると、このページに戻ります。
sign-in-declined = ログインは中断または拒否されました。
sign-in-unavailable = 現在ログインサービスを利用できません。1分ほどしてからお試しください。
challenge-ahead = 並ぶ前にブラウザが簡単な計算を行うため、JavaScriptが必要です。このサイトで有効にするか、別のブラウザをお使いください。
identity-why = お一人様1回に限るため、パスポートまたは身分証明書の情報が必要です。保存するのは、氏名と番号から算出したコードのみです。

## In the queue

chance-likely = 順番が来ると、自動でショップに移動します。
paused = ご案内を一時停止しています。順番は保持されます
paused-why = 現在はどなたも入店できません。再開後は同じ順番でご案内します。
asked-for = 入店のお申し込み
keep-open = <b>ページを開いたままお待ちください。</b>このページでお待ちの方からご案内します。
next-step-2 = 利用時間は最長{ $minutes }分です。
next-step-3 = 時間が足りない場合は、終了後に並び直せます。

## A visit

visit-begins = 順番が来ました
visit-begins-why = ショップに移動します。利用時間は最長で{ $time }までです。
visit-runs = 利用時間は最長で{ $time }までです
visit-runs-why = それまでは並び直さずに入店できます。
visit-refused = 入店できませんでした
visit-refused-why = 利用時間は最長で{ $time }までです。ショップのCookieを許可して、もう一度お試しください。解決しない場合はショップにご連絡ください。
visit-unavailable = 現在ショップに移動できません
visit-unavailable-why = 自動で再試行します。利用時間は最長で{ $time }までです。
visit-ending = まもなく利用時間が終了します
visit-ending-why = 再入店はできません。入店中の場合は、あと少しご利用いただけます。{ $time }以降、ここから並び直せます。
visit-over-why = まもなく、ここから並び直せます。
visit-enter = ショップに進む
visit-return = ショップに戻る

## Endings

not-charged = この順番待ちは終了しました。
ended-expired = 利用時間が終了しました
ended-expired-why = ショップに戻るには、もう一度並んでください。
ended-given-back = 利用時間が終了しました
ended-sold-out = 申し訳ありません。ご案内できませんでした
ended-sold-out-why = 並び直せるかどうかは、<a href="{ $concert }">待合室のページ</a>でご確認ください。
ended-limit = すでに入店中です
ended-limit-why = 利用時間の終了後に並び直せます。
ended-limit-identity = この本人確認書類は、別の入店に使われています。
ended-elsewhere = もう一方のお申し込みで順番が来ました
ended-elsewhere-why = 列に2回並んでいました。もう一方は「入店状況」で確認できます。
ended-region-lost = 順番の記録が失われました
ended-region-lost-why = 重大な障害により記録が失われました。
ended-closed = 順番が来る前に待合室が終了しました
ended-closed-why = ショップへのご案内は終了しています。
ended-cancelled-why = ショップが今回の受付を中止しました。
join-again = もう一度並ぶ
mine-why = このブラウザの順番待ちと入店の状況を表示しています。
mine-queued = 入店の<b>順番待ち</b>
mine-entered = 入店の<b>抽選に応募中</b>
mine-held = <b>入店できます：</b>最長で{ $time }まで
mine-ended = 終了

## Draws

row-draw-coming = <b>抽選制の待合室</b>：{ $when }受付開始
row-draw-open = <b>抽選制の待合室</b>：{ $when }まで受付
draw-opens-step-2 = 抽選に応募し、抽選時刻にはページを開いておいてください。
draw-notice = 入店の順番は抽選で決まります
draw-enter-free = すでに応募している場合、その応募は引き続き有効です。
draw-entered-why = 抽選時刻にはこのページを開いておいてください。順番が来ると、離席中でも利用時間が始まります。
draw-closed-why = 受付は終了しました。ページを開いたままお待ちください。順番が来ると、離席中でも利用時間が始まります。
draw-drawing-why = ページを開いたままお待ちください。ショップに移動するか、結果が表示されます。
draw-paused = <b>ご案内を一時停止しています。</b>再開までは、どなたも入店できません。
draw-step-hold = 当選すると、自動でショップに移動します。利用時間は最長{ $time }です。
draw-step-reserves = 空きが出しだい、次の順番の方をご案内します。
draw-withdraw-warning = この応募では入店できなくなります。締切までは再応募できます。
draw-too-late-why = お申し込みの時点で受付は終了していました。当選者と補欠のあとにご案内します。
draw-reserve-why = 空きが出しだい、補欠の方を順にご案内します。ページを開いたままにすると、自動でショップに移動します。
draw-reserve-over = 補欠でしたが、十分な空きが出ませんでした。
draw-won-unserved = しかし、障害によりご案内できませんでした。
draw-other-where = その応募は「入店状況」で確認できます。こちらの応募は終了しました。
draw-wishes-how = 当選は1件までです。順番が来た時点で枠が残っている、最も上位の希望が当選します。希望順位は抽選の順番に影響しません。
draw-turn-ran-out = { $people }人が当選し、順番が来る前に最初の枠が埋まりました。
draw-turn-too-few = 順番が来た時点で、枠は残っていませんでした。
draw-turn-won = 順番が来た時点で、枠が残っていました。
draw-turn-other = 順番が来た時点で、別の希望が当選しました。当選はお一人様1件までです。
proof-drawn = 当選者が決まり、順にご案内しています。
proof-how-order = 番号の小さい方から順に、枠がなくなるまで当選します。
proof-limit-tickets = 当選者が入店できたこと、またはすべての枠が抽選の対象だったこと。
proof-terms = 条件：ラウンドと枠

## Error pages

not-found-why = ショップからやり直してください。
not-owner-why = 列に並んだブラウザで開いてください。順番は保持されています。
join-here-why = こちらの列にも並べます。どちらかで順番が来るまで、両方の順番が保持されます。
unavailable-why = 1分ほどしてからお試しください。
too-soon-why = リクエストが多すぎました。
other-site = ショップからやり直してください
failed-why = もう一度お試しください。
