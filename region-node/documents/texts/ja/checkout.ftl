### Translated from English by a language model. No native speaker has read these texts.

other-choice-held = すでに{ tickets }を確保しています
other-choice-queued = すでに{ tickets }の順番待ちをしています
other-choice-entered = すでに{ tickets }の抽選に申し込んでいます
other-choice-keep = この内容のままにする
other-choice-new = 新しい選択
other-choice-take = 新しい選択に変更する
other-choice-give-back = 確保中のチケットを手放し、改めて申し込みます。すでにお待ちの方が優先されます。
other-choice-replace = 現在のお申し込みは新しい選択に置き換わります。
other-choice-paying = お支払いを処理中のため、今は変更できません。
other-choice-unavailable = このチケットは現在販売していません。
other-choice-wait = 以前にも未払いのチケットがあります。今回も手放すと、{ $minutes }分後まで選び直せません。

no-withdrawal = 日時が指定されたイベントのチケットのため、法定の撤回権（クーリング・オフ）はありません。
conditions = 条件：{ $conditions }
conditions-changed = 条件が変更されました。続ける前にご確認ください。
