### The seller, and the description of a concert.

seller-sold-by = 销售方：{ $seller }
seller-vat-id = 增值税号：{ $id }
seller-terms = 销售条款
seller-privacy = 隐私声明
seller-imprint = 经营者信息
seller-accessibility = 无障碍信息
seller-accept = 点击此按钮即表示您接受<a href="{ $link }" target="_blank">销售条款（在新标签页中打开）</a>。
about-concert = 演出介绍
seller-test = 测试
seller-test-why = 本商店处于测试模式。付款不会产生真实扣款，用测试卡支付的门票无法入场。
