### Parts of the mails.

mail-open-tickets = 查看我的票
mail-open-order = 查看我的订单
mail-open-entry = 查看我的报名
mail-open-concert = 查看演出
mail-open-document = 在网站上查看
mail-code-picture = 入场二维码，也可在 PDF 附件中查看。
mail-other-browser = 如果您在其他浏览器中继续操作，我们会先向您发送验证码。

## Voided tickets
mail-voided-why = 票款未退还。如有疑问，请联系主办方。

## Transfers
accept-email-why = 选填：填写邮箱后，我们会把票发给您，并在演出变更或取消时通知您。
mail-given = 您转赠的票已被领取
mail-received = 您收到一张转赠的票
mail-received-more = 如需再次转赠，请在领票时所用的浏览器中打开“我的票”。
mail-received-void = 您获赠的票已失效。如有退款，将退还给购票人。
mail-received-ended = 您的票已失效

## A waiting buyer is away
mail-place-kept = 请回来，您的位置仍然保留
mail-place-kept-why = 票会分给在线等候的人，而您的排队页面已不再打开。您的位置仍然保留。您还有机会，但我们无法保证您能买到票。请返回排队，并保持页面打开。
back-to-queue = 返回排队
