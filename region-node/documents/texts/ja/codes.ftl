### Translated from English by a language model. No native speaker has read these texts.

code-label = コード
code-have = コードをお持ちの方
code-use = コードを使う
code-accepted = コードを確認しました。
code-enter = コードを入力してください
code-wrong = このコードはこの公演では使えません。ご確認のうえ、もう一度入力してください
code-too-many = お使いのネットワークから誤ったコードが繰り返し入力されました。1分ほどしてからお試しください
code-for-presale = 先行販売のコードを入力してください
code-for-tier = この席種のコードを入力してください
code-no-tickets = これは割引コードです。購入できる席種は増えません
code-presale = 先行販売：コードが必要です
code-public-opens = 一般発売は{ $opens }です。
code-until-public = 後にコードなしで申し込めます
code-public-now = コードなしで申し込めるようになりました。
code-only = このチケットにはコードが必要です
code-only-why = コードをお持ちの方のみご利用いただけます。
row-presale = <b>先行販売中（要コード）</b>、一般発売{ $opens }、{ $price }
row-presale-announced = <b>{ $opens }先行発売（要コード）</b>、{ $price }
not-online = このチケットはオンラインでは販売していません
not-online-why = 主催者またはチケット窓口にお問い合わせください。
row-not-online = オンライン販売なし
row-code-only = <b>コードをお持ちの方限定</b>
refund-at-box-office = 窓口でのお支払いのため、自動では返金されません。主催者にお問い合わせください。
code-not-personal = 個人用コードとして確認できません。入力内容をご確認ください。別の種類のコードをお持ちの場合は、1分後にもう一度お試しください
code-revoked = このコードは主催者により無効にされています
code-for-draw = 抽選に申し込むには個人用コードを入力してください
code-only-with-join = このコードは枚数限定のため、チケットを選ぶときに入力する必要があります。この予約を取り消して選び直すことはできますが、ほかの方が先に購入する場合があります
code-too-late = このコードは枚数限定のため、予約後には追加できません。この予約を取り消すと、チケットを失う可能性が高くなります
code-two-limits = どちらのコードも枚数限定です。ご利用いただけるのは一方のみです
code-price-label = 割引コード（任意）
code-used-up = このコードで購入できる枚数を超えています
code-used-up-why = ほかのお客様が先に利用されました。<a href="{ $concert }">コードなしで購入できるチケットを見る</a>
code-limit = 個人用コード1つにつき{ $max }枚までです。このコードで購入済み、または確保中のチケットがすべて含まれます。
proof-per-code = 番号は個人用コードごとに1つです。
