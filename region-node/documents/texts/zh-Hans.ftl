### 购票页面的文字。每条文字与 `en.ftl` 中同名的一条对应。

language-tag = zh-Hans
language-name = 中文

## Numbers, money and time

digit-group = ,
digit-decimal = .
money = { $currency ->
    [CNY] ¥{ $amount }
    [EUR] €{ $amount }
    [GBP] £{ $amount }
    [USD] ${ $amount }
   *[other] { $currency } { $amount }
 }
weekday = { $weekday ->
    [1] 周一
    [2] 周二
    [3] 周三
    [4] 周四
    [5] 周五
    [6] 周六
   *[7] 周日
 }
date = { $year } 年 { $month } 月 { $day } 日
day-and-time = { $year } 年 { $month } 月 { $day } 日（{ weekday }）{ $time }
opening = { $year } 年 { $month } 月 { $day } 日（{ weekday }）{ $time }
day-of-row = <b>{ $day }</b> { $month } 月 <br>{ $year } 年
no-date-of-row = 待定
with-doors = { $when }（{ $doors } 入场）
wait = { $low ->
    [0] 不到 1 分钟
   *[other] { $low } 至 { $high } 分钟
 }
wait-hours = 约 { $hours } 小时
left-minutes = { $minutes } 分钟
left-hours = { $hours } 小时
left-days = { $days } 天
tickets = { $quantity } 张票

## Every page

my-tickets = 我的票
updated = 更新于 { $time }。
stop-updating = 停止自动更新
updates-off = 此页面已停止自动更新。
update-again = 恢复自动更新
offline = 网络已断开，页面会继续尝试连接。
price-promise = 所见价格即为最终价格，不另收费。

## Concerts

concerts = 演出
search = 搜索
search-label = 演出名称或场馆
search-none = 没有名称或场馆包含“{ $search }”的演出。
more-concerts = 更多演出
concerts-none = 目前没有演出。
row-open = <b>正在售票</b>，{ $price } 起
row-announced = <b>{ $opens } 开售</b>，{ $price } 起
row-paused = <b>售票暂停</b>
row-sold-out = <b>已售完</b>
row-closed = <b>售票已结束</b>
row-cancelled = <b>已取消</b>
row-free = <b>正在售票</b>，免费
free = 免费

## A concert

which-tickets = 您想要哪种票？
how-many = 要几张？
price-of-one = 以上为单张票价，不另收费。
total = { $quantity } × { $tier }：共 <b>{ $price }</b>
second-choice = 如果轮到您之前已售完
second-none = 不要其他票
any-quantity = 少几张也可以
join = 开始排队
wait-now = 目前需等候 <b>{ $wait }</b>。排队免费：为您留出票后才付款。
wait-unknown = 排队免费：为您留出票后才付款。
wait-paused = <b>售票暂停。</b>您仍可排队，您的位置会保留。
left-plenty = 余票充足
left-few = 余票不多
left-none-here = 目前已被占满，可能会有退回的票
left-sold-out = 已售完
concert-opens = { $opens } 开售
concert-opens-today = 今天 { $time } 开售
until-open = 后开售
prices = 票价
opens-how = 购票方法
opens-step-1 = 开售时回到此页面。页面会自动更新。
opens-step-2 = 选好票，开始排队。
opens-limit = 每人限购 { $max } 张。
concert-sold-out = 很抱歉，票已售完
concert-sold-out-why = 所有票均已付款。如有退票，会在此页面重新出售。
concert-closed = 售票已结束
concert-closed-why = 已售出的票仍然有效。
concert-cancelled = 这场演出已取消
concert-cancelled-why = 所有票均已失效。已购票的款项会自动退还，您无需任何操作。
concert-no-guests = 这些票不在此页面出售
concert-no-guests-why = 主办方只向登录用户售票。

## Errors in the form

problem = 出现问题
error-title = 错误：{ $title }
choose-tickets = 请选择您想要的票
choose-quantity = 请选择张数
limit-left = { $left ->
    [0] 您已达到每人限购张数
   *[other] 本场您还可购买 { $left } 张
 }
tickets-gone = 这些票刚刚售完，请选择其他票
not-in-queue = 您尚未进入队列，也没有被扣款。

## In the queue

ahead = { $ahead ->
    [0] 下一位就是您
   *[other] 您前面有 <b class="big">{ $people }</b> 人在排队
 }
ahead-about = 您前面约有 <b class="big">{ $people }</b> 人在排队
turn-in = 预计 <b>{ $wait }</b>后轮到您。
turn-unknown = 暂时无法估计何时轮到您。
chance-likely = 按您现在的位置，票应该够。
chance-unlikely = 按您的位置，票可能不够
chance-unlikely-why = 有些人不会付款，您可以继续等候。
notice = 主办方通知
paused = 售票暂停，您的位置保留
paused-why = 恢复售票前，所有人都不会得到票。之后按原顺序继续排队。
other-tickets = 还有其他票
other-tickets-how = 您将放弃当前位置，并重新从队尾开始排队。
other-tier = { $quantity } × { $tier }，{ $price }
asked-for = 您选了 { tickets }
or-tier = 或{ $tier }
price-of-all = 以上为 { $quantity } 张票的总价，不另收费。
next-steps = 接下来
next-step-1 = 您可以关闭此页面，位置会为您保留。
next-step-2 = 轮到您时，我们会为您留出 { tickets }，保留 { $minutes } 分钟。
next-step-3 = 付款后，票就显示在此页面上。
leave = 退出排队
leave-warning = 退出后，您的位置无法恢复。
offline-queued = 网络已断开。您的位置仍然保留，页面会继续尝试连接。

## E-mail

contact = { $state ->
    [queued] 轮到您时，发邮件通知您
   *[other] 用邮件接收您的票
 }
contact-email = 邮箱地址
contact-button = 发邮件给我
contact-given = { $state ->
    [queued] 轮到您时，我们会发邮件通知您。
    [held] 付款后，我们会用邮件把票发给您。
   *[other] 我们正在用邮件把票发给您。
 }
contact-change = 使用其他邮箱地址
contact-wrong = 请填写类似 ann@example.org 的邮箱地址
contact-accents = 邮箱地址在 @ 之前不能有汉字或带重音的字母
contact-name = 姓名（选填）
contact-name-wrong = 姓名最多 100 个字，也可以不填
contact-optional = 如果不填邮箱地址，您的票只能在此浏览器中查看。
contact-reloads = 此页面每次更新都会清空表单。
contact-none = 本站不发送邮件，所有信息都在此页面上。
mail-returned = 这笔付款没有购得票，退款金额 { $price }
mail-attached = 您的票在附件中。
mail-link = 此链接可在任何设备上查看您的订单，请勿转发。
link-cannot-pay = 如需付款，请使用您排队时使用的浏览器。
link-cannot-return = 如需退票，请使用您购票时使用的浏览器。
link-order = 您的订单
mail-found = 您的票
mail-found-why = 有人在“找回我的票”中填写了您的邮箱地址。如果不是您本人，您无需任何操作。
mail-moved = 演出时间或地点有变
mail-former-date = 原定时间：{ $date }
mail-former-venue = 原定地点：{ $venue }
mail-moved-sold = 您的票仍然有效。附件中是更新后的票。
mail-moved-held = 付款前请确认新的时间和地点。
find = 找回我的票
find-how = 请填写您购票时留下的邮箱地址，我们会把票的链接发给您。
find-button = 把链接发给我
find-sent = 请查收邮件
find-sent-why = 如果此邮箱地址下有票，每个订单您都会收到一封邮件。如果没有收到，请在垃圾邮件中查找这封或之前的邮件，或换一个地址试试。
find-incomplete = 目前无法读取全部订单。如果没有收到邮件，请稍后再试。
find-too-often = 请求过于频繁，请一分钟后再试
find-no-mail = 本站不发送邮件。您的票在购票时使用的浏览器中。

## Tickets are held

held = { $quantity } 张票为您保留至 { $time }
left-to-pay = 内付款
fees = 手续费
fees-none = 无
pay = 支付 { $price }
take-free = 领取
pay-where = 您将在支付服务商的页面上付款，然后回到这里。
changed-mind = 改变主意了？
unpaid-why = 如果您在 { $time } 前没有付款，票将留给下一位，您不会被扣款。
give-back = 现在放弃这些票
give-back-warning = 放弃后无法恢复。
give-back-button = 放弃 { tickets }
offline-held = 网络已断开。票仍为您保留至 { $time }。
time-left = 付款时间不到 { $minutes } 分钟。
pay-opens-seconds = 票已保留，约 { $count } 秒后可付款
pay-opens-minutes = 票已保留，约 { $count } 分钟后可付款
pay-opens-why = 付款人数较多。您的付款时间尚未开始计算。
more-time = 需要更多时间吗？
more-time-how = 可以延长 3 分钟，仅限一次。
more-time-button = 我需要更多时间
refused = 出现问题：银行拒绝了这笔付款
refused-why = 您没有被扣款。还剩{ $minutes ->
    [0] 不到 1 分钟
   *[other]  { $minutes } 分钟
 }，请重试或换一张卡。
bank-slow = 银行正在处理，票已保留
bank-slow-why = 您无需任何操作。银行同意付款后，票会显示在这里。
confirming = 正在确认您的付款，票已保留
confirming-why = 如果您已付款，票会在几秒内显示在这里。
confirming-not-paid = 还没有付款？
confirming-back = 继续付款
checking = 付款时间已过，正在确认您是否已付款
checking-why = 如果您已按时付款，票会显示在这里。

## Tickets

sold = 购票成功，共 { $quantity } 张
sold-how = { $quantity ->
    [1] 入场时请出示此二维码。
   *[other] 入场时每人出示一个二维码。
 }
ticket-of = 第 { $number } 张，共 { $quantity } 张
ticket-qr = 第 { $number } 张票的二维码
ticket-void = 此票已失效
ticket-refunded = 此票已退
ticket-used = 此票已在入场时使用
keep-copy = 保存备份
keep-copy-how = 请保存或打印此页面，以防入场时手机没有信号或电量。纸质票同样有效。
calendar = 将演出添加到日历
ticket-file = 保存为 PDF
refund = 退票
refund-which = 您要退哪几张票？
refund-none = 请至少选择一张票
refund-price = 每张票退还 { $price }。
refund-free = 这些票是免费的，没有款项需要退还。
refund-warning = 退掉的票立即失效，已打印的也一样。此操作无法撤销。
refund-confirm = 退掉所选的票
refund-keep = 保留所有票
refunded-some = 已退 { $quantity } 张票，退款金额 { $price }
receipt = 收据
receipt-paid = 已于 { $time } 付款
receipt-refunded = 已于 { $time } 退票，款项原路退还。
receipt-total = 合计
receipt-number = 订单号
receipt-back = 返回订单
receipt-print = 您可以打印或保存此页面。它不能用于入场。
one-ticket = 只显示这张票
all-tickets = 显示此订单的所有票
paid = 已于 { $time } 支付 { $price }。此页面地址不变。
order-free = 免费。此页面地址不变。

## The door staff's page

door = 检票
door-how = 供入口工作人员使用。请用本手机的摄像头扫描门票。请在开门前开始：之后没有网络也能检票。
door-scripts = 此页面需要启用脚本。
door-token = 检票人员访问码
door-concert = 演出
door-start = 开始扫描
door-wrong-token = 访问码错误。请向售票管理员查询。
door-no-connection = 没有网络连接。开始检票时需要联网。
door-no-camera = 无法使用摄像头。请在浏览器设置中允许使用。
door-old-browser = 此浏览器无法检票。请用新版浏览器通过 HTTPS 打开此页面。
door-scan = 请将门票对准摄像头
door-offline = 没有网络连接。<time></time> 之后在其他入口使用的票，这里无法得知。
door-task = 扫描用途
door-task-admit = 入场
door-task-exit = 临时离场
door-task-mistake = 撤销一次检票
door-personal = 实名票。此页面未核验持票人身份。
door-exit = 已离场
door-undone = 已撤销检票
door-admits-again = 此票可再次入场。
door-unchanged = 未更改
door-not-used = 此票当前未检票入场。
door-undo-offline = 此操作需要联网，请重试。
door-end = 结束
door-valid = 有效
door-used = 已使用
door-used-at = 使用时间：<time></time>
door-refused = 无效
door-void = 此票已退款，或付款存在争议。
door-forged = 这不是我们的票。
door-unknown = 此票从未售出。
door-other-concert = 此票属于另一场演出。

## Other endings

not-charged = 您没有被扣款。
ended-sold-out = 很抱歉，票已售完
ended-sold-out-why = 所有票均已付款。如有退票，会在<a href="{ $concert }">演出页面</a>重新出售。
reach = 开始排队的时间
reach-tier = 最后购得{ $tier }的人
reach-you = 您
reach-order = 每个人都按开始排队的先后顺序购票。
reach-fewer = 轮到您时，余票少于您想要的张数。
ended-limit = 超过了每人限购张数
ended-limit-why = 本场每人限购 { $max } 张。
ended-elsewhere = 您在另一个排队位置已得到票
ended-elsewhere-why = 您排了两次队，票在另一个位置的页面上。
ended-region-lost = 您的排队位置已丢失，没有得到票
ended-region-lost-why = 严重故障损坏了我们的相关记录。如果您已付款，我们会全额退款。
ended-closed = 轮到您之前售票已结束
ended-closed-why = 其他人也不会再得到票。
ended-expired = 付款时间已过
ended-expired-why = 票已留给下一位。
ended-left = 您已退出排队
ended-given-back = 您已放弃这些票
ended-voided = 您已不在队列中
ended-voided-why = 有程序过于频繁地查询您的位置。
ended-late = 付款到达过晚，退款金额 { $price }
ended-refunded = 票已退回，退款金额 { $price }
ended-cancelled = 演出已取消，退款金额 { $price }
ended-cancelled-why = 如果您的付款之后到账，我们会全额退还。
refund-when = 款项通常在 5 至 10 天内到账。如未到账，请联系主办方。此前已就这些票退给您的款项计入该金额。
refund-failed = 退款未能到账
refund-failed-why = 退款未能退回您的银行卡或账户，这笔款项仍会退还给您。请联系主办方重新退款，或改用其他方式支付。
join-again = 重新选票
other-concerts = 其他演出

## Everything that a person has

mine-none = 您没有票，也没有在排队
mine-why = 此页面显示用此浏览器购买的票。
mine-queued = <b>正在排队</b>，{ tickets }
mine-held = <b>请付款：</b>保留至 { $time }
mine-pay-opens = 票已保留，稍后可付款
mine-sold = <b>{ tickets }</b>
mine-ended = 未得到票，没有扣款
mine-cancelled = <b>演出已取消</b>，款项原路退还
mine-refunded = 已退票
mine-away = 在 { $region }，暂时无法读取
mine-away-why = 您在那里的一切都已保留，稍后会重新显示。
mine-away-since = 自 { $time } 起没有回应。您在那里的一切都已保留，稍后会重新显示。

## Error pages

not-found = 此地址没有内容
not-found-why = 请在列表中查找演出。
not-owner = 此页面属于另一部手机或另一个浏览器
not-owner-why = 请在您开始排队的地方打开它，或使用最新邮件中的完整链接。您的位置和票都已保留。
overloaded = 访问人数过多
overloaded-why = 请过几秒再试。
overloaded-join = 访问人数过多，您尚未进入队列
overloaded-place = 访问人数过多，您的位置仍保留
away = 暂时无法读取，您的位置仍保留
away-why = 此页面会继续尝试。
away-since = 自 { $time } 起无法读取。此页面会继续尝试。
join-here = 改在这里排队
join-here-why = 如果您还没有票，也可以在这里排队。在其中一个位置得到票之前，两个位置都为您保留。
unavailable = 暂时无法打开此页面
unavailable-why = 请过一分钟再试。您没有被扣款。
too-soon = { $minutes } 分钟后可以重新排队
too-soon-why = 您有两次没有为保留的票付款。
other-site = 请从演出页面重新开始
other-site-why = 此请求并非来自我们自己的页面。没有任何更改。
cookies = 您的浏览器不接受我们的 Cookie
cookies-why = 没有 Cookie，我们无法保留您的位置。请允许此网站使用 Cookie，然后重试。
failed = 我们这边出了问题
failed-why = 请重试。如果您正在付款，请先查看您的订单。
too-late = 此操作已无法进行
try-again = 重试
resending = 此页面会自动重试。
to-concerts = 所有演出
