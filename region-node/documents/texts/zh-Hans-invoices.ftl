### Invoices and credit notes.

billing = 填写发票抬头和地址
billing-why = 选填。付款后无法更改。
billing-name = 姓名或单位名称
billing-name-wrong = 请在一行内填写姓名或单位名称，或将三项全部留空
billing-address = 通讯地址
billing-address-wrong = 请填写地址，最多 6 行且不宜过长，或将三项全部留空
billing-vat-id = 增值税号（选填）
billing-vat-id-wrong = 增值税号最多 40 个字符，也可以不填

invoice = 发票 { $number }
credit-note = 红字发票 { $number }
invoice-seller = 销售方
invoice-buyer = 购买方
invoice-vat-id = 增值税号 { $id }
invoice-date = { $year } 年 { $month } 月 { $day } 日
invoice-issued = 开票日期
invoice-paid = 订单付款日期
invoice-corrects = 对应原发票
invoice-admission = 演出门票：{ $concert }
invoice-ticket = 1 × { $tier }
invoice-ticket-of-category = 1 × { $tier }，{ $category }
invoice-part-refund = 退还部分票款
invoice-credited-before = 此前已冲减
invoice-came-back = 已冲减但最终未退还的款项
invoice-net = 不含税 { $net }
invoice-net-and-fee = 不含税 { $net }。票价含手续费 { $fee }。
invoice-total-net = 不含税合计
invoice-tax = 增值税 { $rate }%
invoice-total = 价税合计
credit-note-total = 冲减价税合计
invoice-is-paid = 此发票已付清。
credit-note-is-paid = 此金额退还给购买方。
invoice-pending = 我们正在为此订单开具发票或红字发票，请稍后刷新此页面。
receipt-and-invoice = 收据和发票
mail-invoice = 您的发票：
mail-credit-note = 您的红字发票：
