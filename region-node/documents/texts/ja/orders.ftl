### Translated from English by a language model. No native speaker has read these texts.

order-number = 注文番号：{ $number }
order-tickets = { $numbers }枚目のチケット
order-kept = 保有中：{ order-tickets }
order-given = 譲渡済み：{ order-tickets }
order-voided = 無効：{ order-tickets }
order-void = チケットは無効です
order-void-why = 注文番号を添えて主催者にお問い合わせください。
order-credit = チケットの払い戻しとは別に、{ $price }を返金済みです。今後の返金額から差し引かれます。
ticket-cancelled = このチケットは主催者が取り消しました
receipt-free = ご注文日時：{ $time }
order-lost = ご注文の記録が失われました
order-lost-why = 誠に申し訳ありません。重大な障害により、このご注文の記録が失われました。このご注文のチケットは無効です。チケットが残っていれば、改めてご注文いただけます。
order-lost-owed = 全額を返金します。返金はまだ完了していませんが、お手続きは不要です。
order-lost-sent = 全額を返金しました。
order-lost-if-paid = オンラインでお支払いの場合は、自動で全額を返金します。窓口でお支払いの場合は、窓口にお問い合わせください。
order-restoring = 現在、ご注文を表示できません
order-restoring-why = 重大な障害のため、記録を復旧しています。しばらくしてからこのリンクを開き、チケットが有効かどうかをご確認ください。

## Refunds
refund-by-buyer = { tickets }を払い戻しました
refund-by-seller = 主催者が{ tickets }を取り消しました
refund-above-limit = { opens-limit }このご注文は、ほかのご注文と合わせて上限を超えていました。お心当たりがない場合は、注文番号を添えてお問い合わせください。
pay-limit = { opens-limit }上限を超えるご注文は、取り消して返金する場合があります。
refund-by-reversal = お支払いが取り消されました
refund-by-unknown = チケット{ $quantity }枚が取り消されました
refund-with-money = { $cause }。{ $price }を返金します
refund-of-free = 無料のチケットのため、返金はありません。
refund-deducted = 代金{ $price }のうち、{ $earlier }は返金済みです。
refund-in-total = { refund-when }この金額には、同じチケットについて返金済みの分も含まれます。

## Mails
mail-tell-owners = チケットを譲渡した相手にもお伝えください。こちらから連絡できない場合があります。
mail-order-reissued = システム障害のため、このご注文を再発行しました。追加のお支払いはありません。以前のチケットに代えて、こちらをお使いください。チケットの譲渡やお名前の入力がお済みだった場合は、もう一度お手続きください。
mail-order-lost = ご注文の記録が失われました。{ $price }を返金します
mail-order-lost-why = 誠に申し訳ありません。重大な障害により、ご注文の記録が失われました。このお支払いで受け取ったチケットは無効です。この返金は、ほかのご注文には影響しません。
mail-order-lost-payment = お支払い：{ $payment }
mail-order-lost-again = チケットが残っていれば、改めてご注文いただけます：

## Parts of a price, and cancelled days
day-cancelled = 中止：{ $day }
refund-of-part = 一部返金
order-still-valid = 引き続き有効：{ order-tickets }
order-other-days = ほかの日は引き続き有効：{ order-tickets }
refund-part-deducted = 返金額{ $price }のうち、{ $earlier }は返金済みです。
mail-other-days = チケットはほかの日には引き続き有効です。返金がある場合は、購入した方に返金します。
left-cancelled = 中止
