### Numbered seats.

seat-in-section = { $section } 区
seat-in-row = { $row } 排
seat-names = { $seats } 座
# A page keeps row and seats on one line if they fit.
seat-place = { $section }，<span class="in-row">{ $seats }</span>
# Between the numbers of seats, between row and seats, and between two rows.
seat-names-gap = 、
seat-parts-gap = ，
seat-rows-gap = ；
seat-space-alone = { $seat }是轮椅位，凭此票可入场 1 人。
seat-space-with = { $seat }是轮椅位，凭此票可入场 <b>{ $people } 人</b>。陪同座位：{ $seats }

seats-numbered = 对号入座
seats-wheelchair = 一张票包含一个轮椅位及其陪同座位（如有），这些陪同人员无需另外购票。
seats-promise = 我们为您分配当前最好的相邻座位，付款前即可查看。
seats-waiting = 您正在等候 { $quantity } 个相邻座位。零散的座位可能先分给排在您后面的人。
seats-waiting-any = 您的座位会彼此相邻。如果没有 { $quantity } 个相邻座位，您得到的票会少一些。
seats-none-together = 很抱歉，已没有 { $quantity } 个相邻的座位
seats-none-together-why = 同一订单的座位总是相邻的。您可以在<a href="{ $concert }">演出页面</a>减少张数再试。
seats-reach-fewer = 只有在您离开本页面期间、相邻的空座不够时，或您的排队结束之后，后来的人才会先买到。
seats-returned = 已退座位：{ $seats }

seat-map = 您的座位位置
seat-map-label = 场馆平面图，已标出：{ $seats }
seat-map-stage = 舞台

door-section = 区
door-row = 排
door-seat = 座
door-admits = 轮椅位，可入场人数：
door-companions = 陪同座位：

pick-other = 选择其他座位
pick-promise = 如不选座，我们为您分配当前最好的相邻座位，付款前即可查看。
pick-safe = 换座成功前，这些座位仍为您保留。
pick-keep = 保留这些座位
pick-take = 确认选座
pick-getting = 正在为您保留所选座位。

pick-hint = 请点选您想要的相邻座位。
pick-keys = 座位图。方向键移动，空格键选择，Esc 键显示全场。
pick-all = 全场
pick-zoom-in = 放大
pick-zoom-out = 缩小
pick-count = 可选座位：{ $seats }
pick-key-taken = 不可选
pick-key-chosen = 已选
pick-key-own = 当前座位

pick-list = 按排选座
pick-more-rows = 更多座位
pick-none = 目前没有其他适合您订单的空位。

pick-gone = 您所选的座位刚被他人选走，请另选座位。
pick-single = 请不要在所选座位旁留下单个空位。
pick-narrow = 该处相邻的空位不足。
pick-most = 已达到每单座位数上限。
pick-closed = 其他人正在排队购票，部分座位暂时不能自选。
pick-unfit = 所选座位与您的票不符，请重新选择。
pick-final = 此订单已开始付款，不能再选择其他座位。
pick-too-often = 此订单不能再更换座位。
mail-reseated = 您的座位已更换
pick-failed = 未能保留您所选的座位，请重试或另选座位。
