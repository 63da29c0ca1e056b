### Tickets that get their codes only shortly before the concert.

late-codes-when = 票的二维码将于 { $time } 发放。
late-codes-own = 每张票的二维码会在生效前不久发放，具体时间见您的订单。
late-codes-ticket = 二维码将于 { $time } 在此显示
late-codes-missing = 这张票还没有二维码
late-codes-address = 请填写您的邮箱。二维码稍后发放，我们会把查看链接发给您。

## Mails
late-codes-keep = 请保留这封邮件：届时可通过其中的链接查看二维码。
late-codes-valid = 您的票仍然有效。
late-codes-ready = 您的二维码已发放
late-codes-ready-how = 请打开链接，并在出发前保存或打印您的票。

## The link of a person who was given a ticket
mail-open-ticket = 查看我的票
mail-ticket-link = 此链接可在任何设备上查看您的票，请勿转发。
