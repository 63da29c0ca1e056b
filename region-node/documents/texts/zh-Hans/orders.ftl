### The state of a sold order.

order-number = 订单号：{ $number }
order-tickets = 第 { $numbers } 张票
order-kept = 仍归您所有：{ order-tickets }
order-given = 已转赠：{ order-tickets }
order-voided = 已失效：{ order-tickets }
order-void = 您的票目前无效
order-void-why = 请联系主办方，并提供订单号。
order-credit = 您已在未退票的情况下收到退款 { $price }，该金额将从之后的退款中扣除。
ticket-cancelled = 主办方已取消此票
receipt-free = 已于 { $time } 下单
order-lost = 您的订单已丢失
order-lost-why = 非常抱歉，一次严重故障损毁了此订单的记录，其中的票已失效。如仍有余票，您可以重新订购。
order-lost-owed = 我们将全额退款。退款尚未完成，您无需进行任何操作。
order-lost-sent = 我们已全额退款。
order-lost-if-paid = 如果您是在线付款的，款项会自动全额退回。如果您是在售票处付款的，请到售票处办理退款。
order-restoring = 暂时无法显示您的订单
order-restoring-why = 发生严重故障后，我们正在恢复记录。请稍后再次打开此链接，查看您的票是否有效。

## Refunds
refund-by-buyer = 您已退 { tickets }
refund-by-seller = 主办方已取消 { tickets }
refund-above-limit = { opens-limit }此订单与其他订单合计超出了限额。如有误，请联系我们并提供订单号。
pay-limit = { opens-limit }超出限额的订单可能会被取消并退款。
refund-by-reversal = 您的付款已撤销
refund-by-unknown = { tickets }已收回
refund-with-money = { $cause }，退款金额 { $price }
refund-of-free = 这 { $count } 张票是免费的，没有款项需要退还。
refund-deducted = 票价为 { $price }，其中 { $earlier } 此前已退还给您。
refund-in-total = { refund-when }此前已就这些票退给您的款项计入该金额。

## Mails
mail-tell-owners = 请转告获赠票的人，我们可能没有他们的联系方式。
mail-order-reissued = 由于系统故障，我们已为此订单重新出票。您无需再次付款，这些票取代之前的票。如果您曾转让票或填写姓名，请重新操作。
mail-order-lost = 您的订单已丢失，退款金额 { $price }
mail-order-lost-why = 非常抱歉，一次严重故障损毁了您的订单记录。如果您已凭这笔付款获得票，这些票已失效。此次退款不影响您的其他订单。
mail-order-lost-payment = 付款编号：{ $payment }
mail-order-lost-again = 如仍有余票，您可以重新订购：

## Parts of a price, and cancelled days
day-cancelled = 已取消：{ $day }
refund-of-part = 部分退款
order-still-valid = 仍然有效：{ order-tickets }
order-other-days = 其他日期仍然有效：{ order-tickets }
refund-part-deducted = 应退 { $price }，其中 { $earlier } 此前已退还给您。
mail-other-days = 您的票在其他日期仍然有效。如有退款，将退还给购票人。
left-cancelled = 已取消
