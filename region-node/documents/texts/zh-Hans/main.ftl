### 购票页面的文字。每条文字与 `en/main.ftl` 中同名的一条对应。
### Translated from English by a language model. No native speaker has read these texts.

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
short-weekday = { $weekday ->
    [1] 周一
    [2] 周二
    [3] 周三
    [4] 周四
    [5] 周五
    [6] 周六
   *[7] 周日
 }
short-month = { $month }月
short-date = { $year }年{ short-month }{ $day }日
short-day-and-time = { short-date } { short-weekday } { $time }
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
updates-on = 此页面会自动更新。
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
row-open = <b>正在售票</b>，{ $price }
row-announced = <b>{ $opens } 开售</b>，{ $price }
row-paused = <b>售票暂停</b>
row-sold-out = <b>已售完</b>
row-on-hold = <b>全部被预留</b>，约至 { $time }
row-closed = <b>售票已结束</b>
row-cancelled = <b>已取消</b>
free = 免费

## A concert

which-tickets = 您想要哪种票？
price-of-one = 以上为单张票价，不另收费。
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
on-hold = <b>所有票均已售出或被预留。</b>
on-hold-own = 您想要的票已售出或被预留。
on-hold-until = 约 { $time } 前未付款的票会重新放出。
concert-opens = { $opens } 开售
concert-opens-today = 今天 { $time } 开售
until-open = 后开售
prices = 票价
opens-prepare = 请先选好票，开售时再点击按钮。所有人同时开始，无需刷新页面。
opens-now = 现已开售。
opens-early = 刚才尚未开售，请在开售时再次点击按钮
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

## Sign-in, challenge and identity document

sign-in = 登录
sign-in-needed = 购买这些票需要账号。
sign-in-mine = 已有账号？
sign-in-first = 请先登录再购票
sign-in-first-why = 主办方只向登录用户售票。您尚未进入队列。登录后会回到您所选的票。
signed-in = 您已登录。
not-signed-in = 您尚未登录
sign-in-declined = 登录已取消或被拒绝。您的排队位置和票不受影响。
sign-in-expired = 此次登录已过期、已被使用，或是在其他浏览器中发起的。请重新登录，并允许此网站使用 Cookie。
sign-in-unverified = 您的账号尚未通过验证。请在账号设置中验证手机号等信息，然后重新登录。
sign-in-invalid = 我们无法确认登录服务返回的结果，请重新登录。
sign-in-unavailable = 登录服务暂时不可用。您的排队位置和票都已保留，请一分钟后再试。
sign-in-busy = 同时登录的人数过多，请过几秒再试。
sign-out = 退出登录
signed-out = 您已退出登录
signed-out-why = 您的排队位置和票都已保留，重新登录后即可查看。如果这是公用设备，请同时退出登录服务。
challenge = 排队前的简短验证
challenge-why = 您的浏览器将完成一道小计算题，以提高批量抢票的成本。
challenge-ahead = 购买这些票需要 JavaScript：排队前，浏览器要完成一道小计算题。请为此网站开启 JavaScript，或换用其他浏览器。
challenge-needs-script = 此验证需要 JavaScript，但它没有运行。请为此网站开启 JavaScript 后刷新页面，或换用其他浏览器。
challenge-solving = 只需几秒钟，请不要关闭页面。
challenge-again = 上一次验证超时或未通过，浏览器将重新验证。
challenge-continue = 继续
human-check-why = 请证明您是真人，以防止程序排队。
human-check-first = 请先完成此验证，随后将发送您的请求。
human-check-passed = 您已通过人机验证。
human-check-refused = 验证超时或未被接受，请重新验证。
human-check-away = 验证服务暂时没有响应，请一分钟后重试。
human-check-blocked = 无法运行人机验证。请在内容拦截器中允许它，或换用其他浏览器或网络。
human-check-contact = 如果仍然无法通过，请联系我们：{ $contact }
identity = 身份证件
identity-why = 本场为实名购票，入场时请携带此身份证或护照。我们只保存姓名和号码的哈希值。
identity-name = 证件上的姓名
identity-number = 证件号码
ended-limit-identity = 本场每个证件限购 { $max } 张。
enter-identity-name = 请填写证件上的姓名
enter-identity-number = 请填写证件号码

## Errors in the form

problem = 出现问题
error-title = 错误：{ $title }
choose-tickets = 请选择您想要的票
choose-quantity = 请选择张数
limit-left = { $left ->
    [0] 您已达到每人限购张数
   *[other] 本场您还可购买 { $left } 张
 }
choose-adjacent = 这些座位最多只有 { $most } 个相邻，请减少张数或选择其他票
choose-in-draw = { $most ->
    [0] 这类票不参加抽签，请选择其他票
   *[other] 这类票只有 { $most } 张参加抽签，请减少张数或选择其他票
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
keep-open = <b>请不要关闭此页面。</b>票会分给在线等候的人。
preview = 这是预览页面，仅持有此链接的人可见，暂不能购票。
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
next-step-1 = 如果您离开超过几分钟，其他人会排到您前面。回来后，您的位置即恢复。
next-step-2 = 轮到您时，我们会为您留出 { tickets }，保留 { $minutes } 分钟。
next-step-3 = 付款后，票就显示在此页面上。
leave = 退出排队
leave-warning = 退出后，您的位置无法恢复。
offline-queued = 网络已断开。您的位置仍然保留，页面会继续尝试连接。

## E-mail

contact = { $state ->
    [draw] 用邮件接收抽签结果
    [queued] 为您留出票时，发邮件通知您
   *[other] 用邮件接收您的票
 }
contact-email = 邮箱地址
contact-button = 发邮件给我
contact-given = { $state ->
    [draw] 我们会用邮件把抽签结果发给您。
    [queued] 为您留出票时，我们会发邮件通知您。
    [held] 付款后，我们会用邮件把票发给您。
   *[other] 我们正在用邮件把票发给您。
 }
contact-limited = 我们已向此地址发送多封邮件，{ $minutes } 分钟后才能发送下一封。在此之前，请留意此页面。已付款的门票始终会发送。
contact-change = 使用其他邮箱地址
contact-no-time = 留下邮箱后仍需保持此页面打开。如果您离开，我们最多发一封邮件请您回来。
contact-wrong = 请填写类似 ann@example.org 的邮箱地址
contact-accents = 邮箱地址在 @ 之前不能有汉字或带重音的字母
contact-name = 姓名（选填）
contact-name-wrong = 姓名最多 100 个字，也可以不填
contact-reloads = 此页面每次更新都会清空表单。
contact-none = 本站不发送邮件，所有信息都在此页面上。
mail-returned = 这笔付款没有购得票，退款金额 { $price }
mail-attached = 您的票在附件中。
mail-link = 此链接可在任何设备上查看您的订单，请勿转发。
link-order = 您的订单
mail-found = 您的票
mail-found-why = 有人在“找回我的票”中填写了您的邮箱地址。如果不是您本人，您无需任何操作。
mail-reminder = 演出提醒
mail-reminder-text = 演出即将开始，入场时请准备好门票。
mail-moved = 演出时间或地点有变
mail-former-date = 原定时间：{ $date }
mail-former-venue = 原定地点：{ $venue }
mail-new-times = 演出时间有调整，请确认入场、开始和结束时间。
mail-moved-sold = 您的票仍然有效。附件中是更新后的票。
mail-moved-listed = 您的候补顺序不变。如果变更后不合适，请退出候补。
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
receipt = 收据
receipt-paid = 已于 { $time } 付款
receipt-refunded = 订单已于 { $time } 终止
receipt-total = 合计
receipt-number = 订单号
receipt-back = 返回订单
receipt-print = 您可以打印或保存此页面。它不能用于入场。
one-ticket = 只显示这张票
all-tickets = 显示此订单的所有票
paid = 已于 { $time } 支付 { $price }。
order-free = 免费。

## The door staff's page

door = 检票
door-how = 供入口工作人员使用。请用本手机的摄像头扫描门票。请在开门前开始：之后没有网络也能检票。
door-scripts = 此页面需要启用脚本。
door-token = 检票人员访问码
door-concert = 活动或车次
door-start = 开始扫描
door-wrong-token = 访问码错误或已失效。请向售票管理员查询。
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
door-count = 已入场：<b></b> / <b></b>
door-incomplete = 有服务器未响应，部分观众未包含在内。
door-find = 查找观众
door-find-by = 姓名或订单号
door-search = 查找
door-too-short = 请至少输入一个汉字或三个字母。
door-none-found = 未找到门票。请按购票人姓名查找。
door-more-found = 还有其他匹配的门票，请输入更完整的姓名。
door-admit = 放行
door-given-away = 已转赠
door-no-answer = 未收到响应。请重新查找，确认此票是否已检票。
door-back = 返回
door-end = 结束
door-valid = 有效
door-used = 已使用
door-used-at = 使用时间：<time></time>
door-refused = 无效
door-void = 此票已退款或作废，或付款存在争议。
door-forged = 这不是我们的票。
door-unknown = 此票从未售出。
door-other-concert = 此票属于其他活动或车次。
door-other-day = 此票适用于其他日期或时段。

## Other endings

not-charged = 您没有被扣款。
ended-sold-out = 很抱歉，票已售完
ended-sold-out-why = 所有票均已付款。如有退票，会在<a href="{ $concert }">演出页面</a>重新出售。
ended-no-tickets = 很抱歉，您没有买到票
reach = 开始排队的时间
reach-tier = 最后购得{ $tier }的人
reach-you = 您
reach-order = 票按开始排队的先后顺序分给了在线等候的人。
reach-fewer = 只有在您离开本页面期间、余票少于您想要的张数时，或您的排队结束之后，后来的人才会先买到。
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
ended-wait = 您已不在队列中
ended-wait-why = 如果不是您自己退出的，那是我们结束了这次排队，以便通过<a href="{ $list }">候补名单</a>为您提供门票。
ended-given-back = 您已放弃这些票
ended-voided = 您已不在队列中
ended-voided-why = 有程序过于频繁地查询您的位置。
ended-late = 付款到达过晚，退款金额 { $price }
ended-refunded = 票已退回，退款金额 { $price }
ended-cancelled = 演出已取消，退款金额 { $price }
ended-cancelled-why = 如果您的付款之后到账，我们会全额退还。
refund-when = 款项通常在 5 至 10 天内到账。如未到账，请联系主办方。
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
mine-refunded = 票已失效
mine-away = 在 { $region }，暂时无法读取
mine-away-why = 您在那里的一切都已保留，稍后会重新显示。
mine-away-since = 自 { $time } 起没有回应。您在那里的一切都已保留，稍后会重新显示。

## Draws: the concert

row-draw-coming = <b>抽签：{ $when } 开始报名</b>，{ $price }
row-draw-open = <b>抽签：{ $when } 报名截止</b>，{ $price }
draw-opens = { $opens } 开始抽签报名
draw-until-open = 后开始报名
draw-opens-step-1 = 报名期间随时回到此页面即可，无需抢先。
draw-opens-step-2 = 选好票，报名抽签。之后可以关闭页面。
draw-notice = 本场门票通过抽签分配
draw-any-time = <b>报名早晚不影响结果。</b>截止前报名的人机会均等。
draw-needs-card = 保存银行卡后报名才有效。只有中签才会扣款。
draw-notice-closed = 抽签报名已截止
draw-notice-done = 抽签已结束
draw-queue-behind = 未报名的人将排在中签者和候补者之后。
draw-time-opens = 开始报名
draw-time-closes = 报名截止
draw-time-draw = 抽签
draw-link = 抽签规则与核验方法
draw-group = 多人同行请只报名一次，且不勾选此项：这样要么全部中签，要么都不中。
draw-enter = 报名抽签
draw-enter-free = 报名免费：中签后才付款。

## Draws: an entry

draw-entered = 您已参加抽签
draw-entered-why = 您可以关闭此页面，中签机会不变。
draw-closed-why = 报名已截止。您可以关闭此页面，中签机会不变。
draw-until = 后抽签
draw-card = 您尚未参加抽签
draw-card-why = 在报名截止前保存银行卡，报名才有效。
draw-drawing = 正在抽签
draw-drawing-why = 为中签者留出票后，您的结果会显示在这里。您无需任何操作。
draw-awaits-region = 为了让每个报名机会均等，抽签正在等待所有服务器就绪。您的位置会保留。
draw-awaits-beacon = 抽签正在等待公开的随机值。您的位置会保留。
draw-paused = <b>售票暂停。</b>恢复前，所有人都不会得到票。
draw-all-or-none = 这些票要么全部中签，要么都不中。
draw-any-quantity = 少几张您也接受。
draw-step-number = 抽签将所有人随机排序。
draw-step-hold = 如果中签，我们会为您留票 { $time }，请在此页面付款。
draw-step-charge = 如果中签，我们会从您的卡中扣款。如扣款失败，您可在 { $time }内到此页面付款。
draw-step-reserves = 中签者未付款的票，按该顺序留给后面的人。
draw-minutes = { $minutes } 分钟
draw-hours = { $hours } 小时
draw-fair = 您可以核验抽签
draw-fair-how = 在报名截止到抽签之间，如果此页面开着且允许脚本，它会保存名单的封存值。事后可凭此确认名单未被改动。
draw-seals-saved = 此浏览器已在抽签前保存了封存值。
draw-seals-download = 下载封存值
draw-withdraw = 撤回报名
draw-withdraw-warning = 撤回后，此报名不会得到票。报名截止前可以重新报名。
draw-withdrawn = 您已撤回报名
draw-too-late = 您排在抽签之后
draw-too-late-why = 您加入时报名已截止。如果还有余票，会在中签者和候补者之后轮到您。
draw-no-card = 您未参加抽签
draw-won = 您已通过抽签获得这些票。
draw-reserve = 您在候补名单上
draw-reserve-why = 中签者未付款的票会按顺序留给候补者。届时您想要才需付款。
draw-reserve-unlikely = 按您的位置，票可能不够。
draw-reserve-over = 您曾在候补名单上，但退回的票不够。您没有被扣款。
draw-won-unserved = 但由于故障，这些票未能留给您。您没有被扣款。
draw-lost = 很抱歉，您未中签
draw-other-won = 您的另一个报名已中签
draw-other-reserve = 您的另一个志愿已进入候补
draw-other-where = 该报名可在“我的票”中查看。此报名已结束，不产生费用。
draw-check-link = 查看您的号码并核验抽签
mine-entered = <b>已报名抽签</b>，{ tickets }
draw-wishes = 排列志愿顺序
draw-wishes-how = 您最多中签一次：轮到您时，得到仍有余票的最靠前志愿。志愿顺序不影响何时轮到您。
draw-wish = 志愿
draw-wishes-save = 保存此顺序
draw-wishes-saved = 顺序已保存。
draw-wishes-until = 报名截止前可以修改顺序。

## Draws: the result and its proof

draw-place = 按您的号码，您在 { $people } 人中排第 { $place } 位。
draw-place-about = 按您的号码，您在 { $people } 人中约排第 { $place } 位。
draw-turn-ran-out = 轮到您之前，票已分给 { $people } 位中签者。
draw-turn-too-few = 轮到您时，您想要的票已经不够了。
draw-turn-won = 轮到您时，您想要的票还有剩余。
draw-turn-other = 轮到您时，您的另一个志愿得到了票，而每人只能中签一次。
draw-why-entered = 您的号码在抽签时产生。它只取决于您本人和一个公开的随机值，与报名的时间和地点无关。
draw-why-too-late = 您在报名截止后才加入，因此没有号码。
draw-why-fault = 由于故障，您的报名未进入封存名单，因此没有号码。
draw-why-skipped = 由于故障，保存您报名的服务器失去了连接。抽签在没有它的情况下继续进行，因此您的报名未能中签。
draw-why-withdrawn = 您的报名在截止前已结束，因此没有号码。
draw-why-no-card = 报名截止前没有保存银行卡，因此您的报名无效。
proof = 核验抽签
proof-entry = 您的抽签报名
proof-back = 返回您的报名
proof-own = 如果您已报名，您的号码在您的报名页面上：
proof-announced = 报名尚未开始。
proof-open = 正在接受报名。
proof-closed = 报名已截止，正在封存名单。
proof-sealed = 名单已封存。正在等待随机值和所有地区的名单。
proof-drawn = 中签者已产生，正在为他们留票。
proof-done = 抽签已结束。
proof-how = 抽签规则
proof-how-seal = 报名截止后，每个地区公布其报名名单的封存值。名单有任何改动，封存值都会改变。
proof-how-number = 随后公布一个随机值，每个人的号码都由它算出。
proof-per-user = 每个账号或访客只有一个号码。
proof-per-identity = 每个身份证件只有一个号码。
proof-per-card = 每张银行卡只有一个号码。
proof-how-order = 号码最小的人最先分票。每人得到余票足够的最靠前志愿。
proof-winners = { $people } 人中有 { $won } 人中签。
proof-seals = 封存值
proof-seals-none = 报名截止后会显示在这里。
proof-seals-now = 在抽签前下载封存值
proof-seal-entries = { $entries } 个报名
proof-seal-late = 封存过晚：当时随机值已经公开，因此这份名单不能作为证明。
proof-seal-missing = 缺失
proof-seal-missing-why = 这份名单未能按时送达，其中的报名没有计入此结果。
proof-seal-skipped = 主办方于 { $time } 决定不再等待该区域。当时随机值可能已经公开。
proof-beacon = 随机值
proof-drand = 它来自不受本站控制的公共服务 drand。请与那里的签名（signature）对比：
proof-own-beacon = <b>本站没有使用公共服务 drand。</b>随机值来源的运营者可以提前得知该值。
proof-round = 第 { $round } 轮
proof-unchecked = 此页面没有核验的内容
proof-unchecked-why = 它不核验随机值的签名、其他人的报名、您的名次和中签名单，而且它本身来自本站。以下命令可在您自己的电脑上核验整场抽签：
proof-file = 下载抽签的公开文件
proof-file-later = 所需的公开文件会在抽签后显示在这里。
proof-without-seals = 如果抽签前没有保存封存值，请去掉 <code>--seals seals.txt</code>。
proof-limits = 抽签无法证明的事
proof-limit-people = 每个报名是否都来自不同的真人。虚构的报名与其他报名看不出区别。
proof-limit-entries = 封存前是否有报名被遗漏。您能发现自己的报名不见了，但无法证明。
proof-limit-tickets = 中签者是否真的拿到了票，以及是否所有票都参与了抽签。
proof-values = 全部数据
proof-terms = 条款：轮次与票数
proof-winners-root = 中签名单的哈希值
proof-wish = 志愿 { $rank }：{ $tier }
proof-line = 名单中您的那一行
proof-path = 从您那一行到封存值的路径
proof-number = 您的号码
checks = 由您的浏览器核验
checks-no-script = 未核验：此功能需要脚本。您可以用下方的命令核验。
check-failed = 核验未通过：请勿相信此次抽签
check-failed-why = 此页面的数据互相矛盾，或与此浏览器之前保存的不符。请保留此页面和已保存的封存值，并告知主办方。
check-entry-passed = 您的报名内容与您所选的一致。
check-entry-failed = 您的报名缺失，或与您所选的不一致。
check-path-passed = 它在封存的名单中。
check-path-failed = 它不在封存的名单中。
check-number-passed = 您的号码确实由随机值算出。
check-number-failed = 您的号码不是由随机值算出的。
check-seals-passed = 封存值与此浏览器在抽签前保存的一致。
check-seals-failed = 封存值或条款与此浏览器在抽签前保存的不一致。
check-seals-partly = 此浏览器在抽签前只保存了部分封存值，这些没有变化。
check-seals-unsaved = 未核验：名单是否在抽签前封存。此浏览器当时没有保存封存值。
check-seals-early = 名单尚未封存。在报名截止到抽签之间开着此页面，它就会保存封存值。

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
join-unconfirmed = 您的位置尚未确认。
resending = 此页面会自动重试。
to-concerts = 所有演出

## Saved cards, and mails about a draw

card = 保存银行卡以参加抽签
card-why = 您将在支付服务商的页面填写卡片信息，然后返回此页面。现在不会扣款。
card-needs-number = 本次抽签中，每个卡号只计一次。请直接输入卡号：银行账户或 Link 中的付款方式可能无效。
card-rejected = 出现问题：我们未收到卡号，请保存另一张银行卡
card-consent = 继续即表示您同意：如果中签，我们将从此卡扣款一次，最多 <b>{ $price }</b>。未中签则无需付款。售票结束后我们会删除此卡。
card-button = 同意并保存银行卡
card-saved = 银行卡已保存
card-saved-why = 如果中签，我们将扣款一次，最多 <b>{ $price }</b>。未中签则无需付款。
card-renew = 银行卡已保存，但中签金额可能更高
card-renew-why = 您同意的金额最多为 { $price }。无论是否更新，您都已参加抽签；如果中签金额更高，需要您在时限内自行付款。
card-renew-button = 同意最多 { $price }
card-charging = 正在从您保存的银行卡扣款，票已保留
card-charging-why = 您无需任何操作。银行同意付款后，票会显示在这里。
card-refused = 出现问题：您保存的银行卡扣款失败
card-refused-why = 扣款未成功，或银行需要您本人确认。您没有被扣款。请在 { $time } 前付款以保留您的票，可使用同一张卡或其他卡。
card-above-consent = 这些票的金额超过了您同意的上限，因此我们不会从您保存的银行卡扣款。
mail-won = 您已中签，获得 { $quantity } 张票
mail-won-pay = 请在 { $time } 前付款。逾期后票将留给下一位，您不会被扣款。
mail-won-take = 请在 { $time } 前确认领取。逾期后票将留给下一位。
mail-won-soon = 票已为您保留。何时可以付款以及付款时限，请通过链接查看。
mail-won-card = 我们正在从您保存的银行卡扣款，随后会把票发给您。如果银行拒绝，您会收到另一封邮件，届时仍可自行付款。
mail-card-refused = 请立即付款：您保存的银行卡扣款失败
mail-card-refused-why = 您已中签，但扣款未成功，或银行需要您本人确认。您可以使用同一张卡或其他卡。
mail-reserve = 您已进入抽签候补
mail-reserve-why = 您的号码未中签，但仍有机会：中签者未付款的票将按抽签顺序留给候补者。轮到您时，我们会发邮件通知。
mail-reserve-skipped = 由于故障，保存您报名的服务器失去了连接。抽签在没有它的情况下继续进行，因此您的报名未能中签。您仍有候补机会。轮到您时，我们会发邮件通知您。
mail-reserve-card = 我们不会从您保存的银行卡扣款。轮到您时，由您决定是否付款。
mail-lost = 很遗憾，您未中签
mail-lost-why = 每个人都获得一个随机号码，号码小的先选。轮到您时已没有符合要求的票。
mail-lost-card = 您没有被扣款。售票结束后我们会删除您保存的银行卡。
mail-no-card = 您的报名未参加抽签
mail-no-card-why = 参加抽签需要保存银行卡，而您在报名截止前没有保存。
mail-check-draw = 查看您的报名，并验证抽签是否公平：
