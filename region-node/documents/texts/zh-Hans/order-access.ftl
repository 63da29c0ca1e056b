### The one-time code that opens an order in another browser.

access = 请确认这是您的订单
access-how = 我们会将验证码发送至此订单的邮箱 <b>{ $address }</b>。
access-effect = 输入验证码后，您可以在 { $hours } 小时内用此浏览器管理这个订单。之后请再次通过邮件中的链接打开。
access-send = 发送验证码
access-enter = 请输入邮件中的验证码
access-sent = { $digits } 位验证码正在发送至 <b>{ $address }</b>。
access-code = 验证码
access-button = 继续
access-no-mail = 没有收到邮件？请同时查看垃圾邮件文件夹。
access-send-again = 重新发送验证码
access-sent-again = 我们正在重新发送邮件。
access-wrong = 验证码不正确。请输入最新邮件中的 { $digits } 位数字。
access-ended = 验证码已过期、已被使用或输错次数过多。请重新获取。
access-too-often = 此订单已多次发送验证码。最多等待 { $minutes } 分钟即可再次获取。
access-mailbox-full = 我们已向此地址发送多封邮件。{ $minutes } 分钟后即可获取验证码。
access-back = 返回订单
access-to-pay = 前往付款
access-to-confirm = 前往确认
access-box-office = 这些票由售票处出票。如需退票，请联系主办方。

## The mail
access-mail = 您的订单验证码
access-mail-how = 请在 { $minutes } 分钟内输入此验证码。验证码只能使用一次。
access-mail-button = 输入验证码
access-mail-warning = 请勿将验证码告诉任何人：他人可凭此退掉或转赠您的票。如果不是您本人操作，说明他人持有您的订单链接。
