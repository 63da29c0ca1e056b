### Passes, and the choice of a trip.

trip-from = 出发站
trip-to = 到达站
trip-show = 查看票价
trip-backwards = 请选择出发站之后的车站
trip-changed = 您更改了车站，请确认票价后继续。
trip-sold-out = 此区间已售完，其他区间仍有余票。
trip-times = 发车和到达时间：{ $when }
pass-includes = 包含：{ $tiers }
pass-valid = 有效时间：{ $when }
left-over = 已停售
schedule = { $when }
