### Wallet passes, and the snippet for the seller's site.

wallet-apple = 添加到 Apple 钱包
wallet-google = 添加到 Google 钱包
wallet-failed = 无法将这张票添加到钱包
wallet-failed-why = 您的票仍然有效。请稍后再试，或在入口出示票的页面或 PDF 文件。
wallet-busy = 添加凭证需要稍等片刻
wallet-busy-why = 目前添加票的人较多。本页面会自动重试。即使没有凭证，您的票也有效。
wallet-back = 返回查看票
wallet-start = 开始时间
wallet-departure = 发车时间
wallet-end = 结束时间
wallet-venue = 场馆
wallet-tier = 票档
wallet-section = 区
wallet-row = 排
wallet-seat = 座
wallet-details = 详情
wallet-changes = 变更
wallet-changes-why = 此凭证不会自动更新。如日期或场馆有变，请重新添加。退票或转赠后，此二维码将无法入场。
wallet-moved = 如果您已将票添加到手机钱包，请重新添加，以显示新的信息。
embed-buy = 购票
embed-details = 查看详情
