### Transfers and the terms of returns.

## Names on tickets
names = 票面姓名
names-ahead = 本场为实名票。付款前需填写每张票使用人的姓名。
names-why = 每张票都印有使用人的姓名。工作人员可能会核对，请按身份证件填写。购票后只有售票方可以更正姓名。
names-label = 第{ $number }张票的姓名
names-wrong = 请输入姓名，最多100个字符。
names-save = 保存姓名
names-saved = 姓名已保存。出票前可以修改。
names-before-card = 请先保存姓名，然后再填写银行卡。
accept-name = 您的票面姓名（与身份证件一致）
mail-names = 票面姓名：{ $names }
mail-names-missing = 尚未填写票面姓名。请打开订单填写。填写之前，我们不会从银行卡扣款。
wallet-name = 姓名
door-compare-name = 请核对票面姓名
