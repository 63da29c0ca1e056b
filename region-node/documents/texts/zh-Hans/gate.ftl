### Texts of a gate's pages. They replace those of the same name in the other files.

## Every page

my-tickets = 我的访问
price-promise = 这里是商店的等候室。
to-concerts = 首页
notice = 商店通知

## The gate

row-open = <b>等候室</b>，已开放
row-announced = <b>等候室</b>，{ $opens } 开放
row-paused = <b>等候室</b>，已暂停
row-sold-out = <b>等候室</b>，已关闭
row-closed = <b>等候室</b>，已关闭
row-cancelled = <b>等候室</b>，已关闭
visit-why = 商店同时接待的访客人数有限。轮到您时，我们会带您进入商店。
wait-now = 目前需等候 <b>{ $wait }</b>。如果您已在排队，位置会保留。
wait-unknown = 如果您已在排队，位置会保留。
wait-paused = <b>排队暂停。</b>您仍可加入，您的位置会保留。
concert-opens = { $opens } 开始排队
concert-opens-today = 今天 { $time } 开始排队
until-open = 后开始排队
opens-prepare = 请在开放时点击按钮。所有人同时开始，无需刷新页面。
opens-now = 现在可以排队。
opens-early = 刚才尚未开放，请在开放时再次点击按钮
opens-how = 如何进入
opens-step-1 = 开放时回到此页面。页面会自动更新。
opens-step-2 = 开始排队。
opens-limit = 轮到您时，我们会带您进入商店。
concert-sold-out = 等候室已关闭
concert-sold-out-why = 不再有访客从这里进入商店。
concert-closed = 等候室已关闭
concert-closed-why = 不再有访客从这里进入商店。
concert-cancelled = 等候室已关闭
concert-cancelled-why = 商店已取消此次开放。
concert-no-guests = 无法在此页面排队
concert-no-guests-why = 商店只接待登录用户。
tickets-gone = 目前无法加入队列
not-in-queue = 您尚未进入队列。

## Sign-in, challenge and identity document

sign-in-needed = 排队需要账号。
sign-in-first = 请先登录再排队
sign-in-first-why = 商店只接待登录用户。您尚未进入队列。登录后会回到这里。
sign-in-declined = 登录已取消或被拒绝。
sign-in-unavailable = 登录服务暂时不可用，请一分钟后再试。
challenge-why = 您的浏览器将完成一道小计算题，以提高批量排队的成本。
challenge-ahead = 排队需要 JavaScript：排队前，浏览器要完成一道小计算题。请为此网站开启 JavaScript，或换用其他浏览器。
identity-why = 为确保每人只排一次队，商店要求填写身份证或护照。我们只保存姓名和号码的哈希值。

## In the queue

chance-likely = 届时此页面会带您进入商店。
paused = 排队暂停，您的位置保留
paused-why = 目前暂不放行。恢复后按原顺序继续排队。
asked-for = 您申请了一次访问
keep-open = <b>请不要关闭此页面。</b>在线等候的人才能先进入。
next-step-2 = 每次访问最长 { $minutes } 分钟。
next-step-3 = 如果时间不够，结束后可以重新排队。

## A visit

visit-begins = 轮到您了
visit-begins-why = 正在带您进入商店。您的访问最迟于 { $time } 结束。
visit-runs = 您的访问最迟于 { $time } 结束
visit-runs-why = 在此之前，您无需重新排队即可进入商店。
visit-refused = 商店未让您进入
visit-refused-why = 您的访问最迟于 { $time } 结束。请允许商店使用 Cookie，然后重试。如果仍然不行，请联系商店。
visit-unavailable = 暂时无法带您进入商店
visit-unavailable-why = 此页面会继续尝试。您的访问最迟于 { $time } 结束。
visit-ending = 您的访问即将结束
visit-ending-why = 现在已无法重新进入商店。如果您仍在商店内，还可以继续片刻。{ $time } 起可在这里重新排队。
visit-over-why = 稍后即可在这里重新排队。
visit-enter = 进入商店
visit-return = 返回商店

## Endings

not-charged = 此排队位置已失效。
ended-expired = 您的访问已结束
ended-expired-why = 如需再次进入商店，请重新排队。
ended-given-back = 您的访问已结束
ended-sold-out = 很抱歉，没有轮到您
ended-sold-out-why = 能否重新排队，请查看<a href="{ $concert }">等候室页面</a>。
ended-limit = 您已有一次访问
ended-limit-why = 该访问结束后可以重新排队。
ended-limit-identity = 此证件正用于另一次访问。
ended-elsewhere = 您的另一个排队位置已轮到
ended-elsewhere-why = 您排了两次队，另一个位置可在“我的访问”中查看。
ended-region-lost = 您的排队位置已丢失
ended-region-lost-why = 严重故障损坏了我们的相关记录。
ended-closed = 轮到您之前等候室已关闭
ended-closed-why = 不再有访客从这里进入商店。
ended-cancelled-why = 商店已取消此次开放。
join-again = 重新排队
mine-why = 此页面显示此浏览器的排队位置和访问。
mine-queued = <b>正在排队</b>，等候访问
mine-entered = <b>已报名抽签</b>，等候访问
mine-held = <b>轮到您了：</b>访问最迟于 { $time } 结束
mine-ended = 已结束

## Draws

row-draw-coming = <b>抽签等候室</b>：{ $when } 开始报名
row-draw-open = <b>抽签等候室</b>：{ $when } 报名截止
draw-opens-step-2 = 报名抽签，并在抽签时打开页面。
draw-notice = 进入商店的先后由抽签决定
draw-enter-free = 如果您已报名，报名会保留。
draw-entered-why = 请在抽签时打开此页面。轮到您时访问即开始计时，即使您不在。
draw-closed-why = 报名已截止。请不要关闭此页面：轮到您时访问即开始计时，即使您不在。
draw-drawing-why = 请不要关闭此页面。它会带您进入商店，或显示您的结果。
draw-paused = <b>排队暂停。</b>恢复前暂不放行。
draw-step-hold = 如果中签，此页面会带您进入商店。每次访问最长 { $time }。
draw-step-reserves = 有访问结束时，按该顺序放行后面的人。
draw-withdraw-warning = 撤回后，此报名不会获得访问机会。报名截止前可以重新报名。
draw-too-late-why = 您加入时报名已截止，会在中签者和候补者之后轮到您。
draw-reserve-why = 有访问结束时，候补者按顺序进入。请不要关闭此页面，它会带您进入商店。
draw-reserve-over = 您曾在候补名单上，但空出的名额不够。
draw-won-unserved = 但由于故障，未能让您进入。
draw-other-where = 该报名可在“我的访问”中查看。此报名已结束。
draw-wishes-how = 您最多中签一次：轮到您时，得到仍有名额的最靠前志愿。志愿顺序不影响何时轮到您。
draw-turn-ran-out = 轮到您之前，首批名额已分给 { $people } 位中签者。
draw-turn-too-few = 轮到您时，已没有名额。
draw-turn-won = 轮到您时，还有名额。
draw-turn-other = 轮到您时，您的另一个志愿已中签，而每人只能中签一次。
proof-drawn = 中签者已产生，正在放行。
proof-how-order = 号码最小的人排在最前。名额分完之前的人均中签。
proof-limit-tickets = 中签者是否真的得以进入，以及是否所有名额都参与了抽签。
proof-terms = 条款：轮次与名额

## Error pages

not-found-why = 请从商店重新开始。
not-owner-why = 请在您开始排队的地方打开它。您的位置已保留。
join-here-why = 您也可以在这里排队。在其中一个位置轮到您之前，两个位置都为您保留。
unavailable-why = 请过一分钟再试。
too-soon-why = 您的请求过于频繁。
other-site = 请从商店重新开始
failed-why = 请重试。
