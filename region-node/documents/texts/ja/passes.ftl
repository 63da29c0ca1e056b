### Passes, and the choice of a trip.

trip-from = 乗車駅
trip-to = 降車駅
trip-show = 料金を表示
trip-backwards = 乗車駅より先の駅を選んでください
trip-changed = 区間が変更されました。料金をご確認のうえ、お進みください。
trip-sold-out = この区間は完売です。ほかの区間には空きがあります。
trip-times = 発着時刻：{ $when }
pass-includes = 対象：{ $tiers }
pass-valid = 有効期間：{ $when }
left-over = 販売終了
schedule = { $when }
