### Translated from English by a language model. No native speaker has read these texts.

wallet-apple = Appleウォレットに追加
wallet-google = Google ウォレットに追加
wallet-failed = このチケットをウォレットに追加できません
wallet-failed-why = チケットは引き続き有効です。しばらくしてから試すか、入場時にチケットのページまたはPDFをご提示ください。
wallet-busy = パスの追加に少し時間がかかっています
wallet-busy-why = ただいま多くのチケットが追加されています。このページは自動で再試行します。パスがなくてもチケットは有効です。
wallet-back = チケットに戻る
wallet-start = 開演
wallet-departure = 出発
wallet-end = 終了
wallet-venue = 会場
wallet-tier = 席種
wallet-section = ブロック
wallet-row = 列
wallet-seat = 座席
wallet-details = 詳細
wallet-changes = 変更について
wallet-changes-why = このパスは自動では更新されません。日時や会場が変わった場合は、チケットを追加し直してください。払い戻しや譲渡のあとは、このコードでは入場できません。
wallet-moved = チケットをウォレットに追加済みの場合は、新しい情報を表示するため、もう一度追加してください。
embed-buy = チケットを申し込む
embed-details = 詳細を見る
