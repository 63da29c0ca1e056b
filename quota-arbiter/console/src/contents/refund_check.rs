//! The note about payment methods that can no longer be refunded when a concert takes place.

use std::collections::BTreeSet;

use super::{
    layout::list_text,
    readiness::{CheckOutcome, ReadinessFacts, failed},
};

const DAY_MS: u64 = 86_400_000;

impl ReadinessFacts<'_> {
    /// `None` if the first payment of every method can be refunded until the concert has ended.
    pub(super) fn refund_periods(&self) -> Option<CheckOutcome> {
        let definition = &self.order.definition;
        let ends_at = definition.end_of_all_days().or(definition.starts_at)?;
        let paid = definition.tiers.iter().filter(|tier| tier.price.amount > 0);
        let currencies = BTreeSet::from_iter(paid.map(|tier| tier.price.currency.as_str()));

        let offered = self.nodes().flat_map(|(_, node)| &node.provider.refund_days);
        let periods = offered.filter(|(currency, _)| currencies.contains(currency.as_str()));
        let too_short = periods
            .flat_map(|(_, methods)| methods)
            .filter(|(_, days)| {
                definition.sale_opens_at.plus_ms(u64::from(**days) * DAY_MS) < ends_at
            })
            .map(|(method, days)| format!("{method} ({days} days)"));
        let too_short = BTreeSet::from_iter(too_short);

        let fix = "If you cancel late, you have to pay these buyers back by bank transfer. To \
                   avoid that, have your engineer remove the methods from payments.methods.";
        (!too_short.is_empty()).then(|| {
            let methods = list_text(too_short);
            failed(format!("The time for refunds ends before the concert: {methods}"), fix, None)
        })
    }
}
