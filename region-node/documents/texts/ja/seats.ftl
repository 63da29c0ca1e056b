### Translated from English by a language model. No native speaker has read these texts.

seat-in-section = { $section }ブロック
seat-in-row = { $row }列
seat-names = { $seats }番
seat-place = { $section } <span class="in-row">{ $seats }</span>
seat-names-gap = 、
seat-parts-gap = {" "}
seat-rows-gap = ／
seat-space-alone = { $seat }は車いすスペースです。このチケットで1名様が入場できます。
seat-space-with = { $seat }は車いすスペースです。このチケットで<b>{ $people }名様</b>が入場できます。同伴者席：{ $seats }

seats-numbered = 指定席
seats-wheelchair = チケット1枚で、車いすスペース1つと付属の同伴者席（ある場合）をご利用いただけます。その同伴者のチケットは不要です。
seats-promise = 空席の中から最も良い席を連席でご用意します。座席はお支払いの前に確認できます。
seats-waiting = { $quantity }席の連席をお待ちいただいています。単独の空席は、後ろの方に回る場合があります。
seats-waiting-any = 座席は連席です。{ $quantity }席続きの空きがない場合は、枚数が少なくなります。
seats-none-together = 申し訳ありません。{ $quantity }席の連席は残っていません
seats-none-together-why = 1回のご注文の座席は必ず連席です。枚数を減らすと、<a href="{ $concert }">公演ページ</a>で購入できる場合があります。
seats-reach-fewer = 後の方を先にご案内したのは、このページを離れていた間、連席の空きが足りなかった場合、または順番待ちが終了した後だけです。
seats-returned = 払い戻し済み：{ $seats }

seat-map = 座席の位置
seat-map-label = 座席図。印の位置：{ $seats }
seat-map-stage = ステージ

door-section = ブロック
door-row = 列
door-seat = 座席
door-admits = 車いすスペース<br>入場人数：
door-companions = 同伴者席：

pick-other = 別の座席を選ぶ
pick-promise = 座席を選ばない場合は、最も良い空席を連席でご用意します。座席はお支払いの前に確認できます。
pick-safe = 新しい座席が確保されるまで、この座席は保持されます。
pick-keep = この座席のままにする
pick-take = 選んだ座席に変更する
pick-getting = 選択した座席を確保しています。

pick-hint = ご希望の隣り合う座席をタップしてください。
pick-keys = 座席図。矢印キーで移動、スペースキーで選択、Escキーで全体を表示します。
pick-all = 全体
pick-zoom-in = 拡大
pick-zoom-out = 縮小
pick-count = 空席：{ $seats }
pick-key-taken = 選択不可
pick-key-chosen = 選択中
pick-key-own = 現在の座席

pick-list = 列の一覧から選ぶ
pick-more-rows = その他の座席
pick-none = 現在、ご注文に合う他の空席はありません。

pick-gone = 選択した座席は他のお客様が確保しました。別の座席をお選びください。
pick-single = 隣に1席だけ空席が残らないようにお選びください。
pick-narrow = その場所には連続した空席が足りません。
pick-most = 1回のご注文でこれ以上の座席は選べません。
pick-closed = 他のお客様がお待ちのため、現在一部の座席は選択できません。
pick-unfit = 選択した座席はお客様のチケットと一致しません。もう一度お選びください。
pick-final = お支払い手続きが始まっているため、このご注文では別の座席を選べません。
pick-too-often = このご注文の座席はこれ以上変更できません。
mail-reseated = 座席変更のお知らせ
pick-failed = 選択した座席を確保できませんでした。もう一度お試しいただくか、別の座席をお選びください。
