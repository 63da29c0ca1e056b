### Texts of a train. They replace those of the same name in the other files.

code-wrong = 此专属码不适用于本次列车，请检查后重试
code-only-why = 承运方只向持有专属码的人售票。
not-online-why = 请咨询承运方或售票处。
refund-at-box-office = 您是在售票处付款的，款项不会自动退回，请向承运方领取。
code-revoked = 此专属码已被承运方作废
invoice-admission = 车票：{ $concert }
mail-open-concert = 查看列车
mail-voided-why = 票款未退还。如有疑问，请联系承运方。
accept-email-why = 选填：填写邮箱后，我们会把票发给您，并在列车变更或取消时通知您。
with-doors = { $when }（{ $doors } 乘车）
concerts = 首页
concert-cancelled = 本次列车已取消
concert-no-guests-why = 承运方只向登录用户售票。
sign-in-first-why = 承运方只向登录用户售票。您尚未进入队列。登录后会回到您所选的票。
identity-why = 本次列车为实名购票，乘车时请携带此身份证或护照。我们只保存姓名和号码的哈希值。
ended-limit-identity = 本次列车每个证件限购 { $max } 张。
limit-left = { $left ->
    [0] 您已达到每人限购张数
   *[other] 本次列车您还可购买 { $left } 张
 }
notice = 承运方通知
mail-reminder = 列车提醒
mail-reminder-text = 列车即将出发，乘车时请准备好车票。
mail-moved = 列车时间或地点有变
mail-new-times = 列车时间有调整，请确认出发和到达时间。
sold-how = { $quantity ->
    [1] 乘车时请出示此二维码。
   *[other] 乘车时每人出示一个二维码。
 }
ticket-used = 此票已在乘车时使用
keep-copy-how = 请保存或打印此页面，以防乘车时手机没有信号或电量。纸质票同样有效。
calendar = 将行程添加到日历
receipt-print = 您可以打印或保存此页面。它不能用于乘车。
ended-sold-out-why = 所有票均已付款。如有退票，会在<a href="{ $concert }">列车页面</a>重新出售。
ended-limit-why = 本次列车每人限购 { $max } 张。
ended-cancelled = 列车已取消，退款金额 { $price }
refund-when = 款项通常在 5 至 10 天内到账。如未到账，请联系承运方。
refund-failed-why = 退款未能退回您的银行卡或账户，这笔款项仍会退还给您。请联系承运方重新退款，或改用其他方式支付。
other-concerts = 更多选择
mine-cancelled = <b>列车已取消</b>，款项原路退还
not-found-why = 请在列表中查找列车。
other-site = 请从列车页面重新开始
to-concerts = 首页
access-box-office = 这些票由售票处出票。如需退票，请联系承运方。
order-void-why = 请联系承运方，并提供订单号。
ticket-cancelled = 承运方已取消此票
refund-by-seller = 承运方已取消 { tickets }
price-proof = 乘车时请出示：{ $proof }
about-concert = 列车介绍
box-tier-changed = 每个订单只能选择一种席别，已移除您选择的其他车票。
choose-one-tier = 请只选择一种席别，并将其他设为 0
ticket-terms-return-never = 此列车不可退票。
transfer-money = 转赠不涉及付款。如列车取消，票款退还给购票人。
transfer-not-allowed = 承运方不允许或已停止转赠。
transfer-used = 此票已在乘车时使用。
transfer-region-lost = 此票仍然有效，但因我方故障无法更换持票人。请联系承运方。
accept-where = 请用乘车时携带的手机接受，之后可在“我的票”中找到。
ticket-received = 此票由他人转赠给您。如列车取消，票款退还给购票人。若您未留邮箱，日期或车站如有变更，请查看此页面。
list-free = 候补免费。我们只会发送与本次列车有关的邮件。
wallet-failed-why = 您的票仍然有效。请稍后再试，或在车上出示票的页面或 PDF 文件。
wallet-start = 始发站发车时间
wallet-venue = 车站
wallet-changes-why = 此凭证不会自动更新。如日期或车站有变，请重新添加。退票或转赠后，此二维码将无法乘车。
schedule = 始发站发车：{ $when }
ticket-terms-return-own = 从您的上车站发车之前可按原价退票。
ticket-terms-return-own-until = 从您的上车站发车之前可按原价退票，最晚至 { $time }。
