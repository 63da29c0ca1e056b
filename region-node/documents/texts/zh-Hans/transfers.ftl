### Transfers and the terms of returns.

## Terms, before and after the purchase
ticket-terms = 退票与转赠
ticket-terms-return = 可按原价退票。
ticket-terms-return-until = { $time } 之前可按原价退票。
ticket-terms-return-own = 票生效之前可按原价退票。
ticket-terms-return-own-until = 票生效之前可按原价退票，最晚至 { $time }。
ticket-terms-return-ended = 已无法退票。退票已于 { $time } 截止。
ticket-terms-return-never = 此演出不可退票。
ticket-terms-return-if-listed = 仅当候补名单中有人需要这些票时才能退票。
ticket-terms-return-if-wanted = 仅当同类票已售罄或有其他人正在等候同类票时才能退票。
ticket-terms-transfer = 未使用的票可通过链接转赠他人。
ticket-terms-transfer-until = 未使用的票可在 { $time } 之前通过链接转赠他人。
refund-unwanted = 目前没有人等候这类票
refund-unwanted-why = 您的票仍然有效，请稍后再试。
refund-seats-unwanted = 其他购票者需要更多相邻的座位，请多选几张票或稍后再试
refund-back = 返回我的票

## The owner makes a link
transfer = 转赠此票
transfer-how = 生成链接并发给接收人。第一个接受链接的人将获得此票。
transfer-warning = 链接被接受后，您的二维码立即失效，已打印的也一样。只有新的持票人才能把票转回给您。
transfer-money = 转赠不涉及付款。如演出取消，票款退还给购票人。
transfer-make = 生成链接
transfer-back = 返回此票
transfer-open = 发送此链接
transfer-open-how = 任何得到链接的人都能领取此票，请只发给一个人。对方接受之前，票仍属于您。
transfer-link = 领票链接
transfer-withdraw = 撤回链接
transfer-withdrawn = 链接已失效，票仍属于您。
transfer-impossible = 此票无法转赠
transfer-not-allowed = 主办方不允许或已停止转赠。
transfer-too-late = 转赠已截止。此票对当前持有人仍然有效。
transfer-used = 此票已在入场时使用。
transfer-void = 此票已失效。
transfer-region-lost = 此票仍然有效，但因我方故障无法更换持票人。请联系主办方。
transfer-given = 此票已有新的持票人
transfer-given-why = 链接已被接受，此票之前的二维码均已失效。

## Somebody opens the link
accept = 有人转赠给您一张票
accept-how = 接受后，此票会生成只有您能看到的新二维码。您无需向我们付款。
accept-where = 请用入场时携带的手机接受，之后可在“我的票”中找到。
accept-button = 接受此票
accept-ended = 此链接无效
accept-ended-why = 链接已被接受、已被撤回或不完整。请向发送人索取新链接。

## After a transfer
ticket-given = 此票已转赠
tickets-given = 您的票已转赠
tickets-given-why = 新的持票人已获得新二维码，您之前的二维码已失效。
contact-new-codes = 更换邮箱地址后，未使用的票会获得新的二维码，之前的副本随即失效。开始检票后，二维码不再更换。
ticket-received = 此票由他人转赠给您。如演出取消，票款退还给购票人。若您未留邮箱，日期或场地如有变更，请查看此页面。
mine-received = <b>1 张票</b>，他人转赠
mine-given = 已转赠 { $given } 张
mine-some-given = <b>{ tickets }</b>，已转赠 { $given } 张
door-transferred = 此票已转赠他人或改发到其他邮箱，这个二维码已被替换。请对方出示新的二维码。
