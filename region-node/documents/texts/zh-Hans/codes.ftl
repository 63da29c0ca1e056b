### Codes and the box office.

code-label = 专属码
code-have = 我有专属码
code-use = 使用专属码
code-accepted = 您的专属码有效。
code-enter = 请输入您的专属码
code-wrong = 此专属码不适用于本场演出，请检查后重试
code-too-many = 您所在的网络输错次数过多，请一分钟后再试
code-for-presale = 请输入预售专属码
code-for-tier = 请输入这种票的专属码
code-no-tickets = 此专属码仅用于优惠，不能用来购买其他的票
code-presale = 预售：需要专属码
code-public-opens = { $opens } 公开发售。
code-until-public = 后无需专属码即可排队
code-public-now = 现在无需专属码即可排队。
code-only = 这些票需要专属码
code-only-why = 主办方只向持有专属码的人售票。
row-presale = <b>凭专属码预售</b>，{ $opens } 公开发售，{ $price }
row-presale-announced = <b>{ $opens } 凭专属码预售</b>，{ $price }
not-online = 这些票不在网上销售
not-online-why = 请咨询主办方或售票处。
row-not-online = 不在网上销售
row-code-only = <b>仅凭专属码购票</b>
refund-at-box-office = 您是在售票处付款的，款项不会自动退回，请向主办方领取。
code-not-personal = 这不是有效的个人专属码，请检查是否输入有误。如果您持有其他类型的专属码，请一分钟后重试
code-revoked = 此专属码已被主办方作废
code-for-draw = 请输入个人专属码以参加抽签
code-only-with-join = 此专属码限量使用，须在选票时输入。您可以取消本次预订并重新选票，但这些票可能被他人先买走
code-too-late = 此专属码限量使用，无法添加到已有的预订。如果取消本次预订，您很可能会失去这些票
code-two-limits = 您的两个专属码都是限量使用的，只能使用其中一个
code-price-label = 优惠码（选填）
code-used-up = 此专属码的剩余可购票数不足
code-used-up-why = 其他购票者已先行使用。<a href="{ $concert }">查看无需专属码即可购买的票</a>。
code-limit = 每个个人专属码限购 { $max } 张，已用此码购买或保留的门票均计算在内。
proof-per-code = 每个个人专属码只有一个号码。
