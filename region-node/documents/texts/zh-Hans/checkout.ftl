### A second choice of tickets, and the terms at the button that orders.

other-choice-held = 已为您保留 { tickets }
other-choice-queued = 您已在排队购买 { tickets }
other-choice-entered = 您已报名抽签 { tickets }
other-choice-keep = 保留原来的选择
other-choice-new = 您的新选择
other-choice-take = 改用新选择
other-choice-give-back = 您将放弃已保留的票并重新申请。已在等候的人优先。
other-choice-replace = 新选择将取代您原来的报名。
other-choice-paying = 您的付款正在处理中，现在无法更改。
other-choice-unavailable = 这些票目前不在售。
other-choice-wait = 您之前已有未付款的票。如果再放弃这些票，需等待 { $minutes } 分钟才能重新选择。

no-withdrawal = 这些票用于指定日期的活动，因此您不享有法定撤回权。
conditions = 条件：{ $conditions }
conditions-changed = 条件已更改，请先阅读再继续。
