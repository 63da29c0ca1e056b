//! Computes which tickets moved between two views of a concert's quota.
//!
//! Grants and returns only grow, so their differences are the moved tickets. A return of one region
//! and a grant to another are combined into one flow.

use arbiter_api::{QuotaView, TicketPlace};
use quota_protocol::{Tickets, TierId};
use serde::Serialize;

/// Tickets that moved from one place to another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(super) struct TicketFlow {
    /// Tier of the tickets.
    pub(super) tier: TierId,
    /// Source.
    pub(super) from: TicketPlace,
    /// Destination.
    pub(super) to: TicketPlace,
    /// Number of tickets.
    pub(super) tickets: Tickets,
}

/// Returns the tickets that moved between the views `before` and `after`.
pub(super) fn flows_between(before: &QuotaView, after: &QuotaView) -> Vec<TicketFlow> {
    let mut flows = Vec::new();
    for now in &after.tiers {
        let Some(then) = before.tiers.iter().find(|then| then.tier == now.tier) else { continue };
        let (mut returns, mut grants) = (Vec::new(), Vec::new());
        for (region, row) in &now.regions {
            let earlier = then
                .regions
                .get(region)
                .map_or((Tickets::ZERO, Tickets::ZERO), |e| (e.granted, e.returned));
            returns.push((TicketPlace::Region(*region), row.returned.saturating_sub(earlier.1)));
            grants.push((TicketPlace::Region(*region), row.granted.saturating_sub(earlier.0)));
        }
        for (from, returned) in &mut returns {
            for (to, granted) in &mut grants {
                let tickets = (*returned).min(*granted);
                if from != to && !tickets.is_zero() {
                    flows.push(TicketFlow { tier: now.tier, from: *from, to: *to, tickets });
                    (*returned, *granted) = (*returned - tickets, *granted - tickets);
                }
            }
        }
        let back = returns.into_iter().map(|(from, tickets)| TicketFlow {
            tier: now.tier,
            from,
            to: TicketPlace::Pool,
            tickets,
        });
        let out = grants.into_iter().map(|(to, tickets)| TicketFlow {
            tier: now.tier,
            from: TicketPlace::Pool,
            to,
            tickets,
        });
        flows.extend(back.chain(out).filter(|flow| !flow.tickets.is_zero()));
    }
    flows
}

#[cfg(test)]
mod tests {
    use super::*;
    use expect_test::{Expect, expect};
    use serde_json::json;

    /// Creates a view. Each region has a name, granted and returned tickets.
    fn view(regions: &[(&str, u64, u64)]) -> QuotaView {
        let row = |granted: u64, returned: u64| {
            json!({"granted": granted, "returned": returned, "held": 0, "sold": 0, "refunded": 0,
                "available": 0, "queue": 0, "last_report": null, "silent": false,
                "state": "active"})
        };
        let regions: serde_json::Map<_, _> = regions
            .iter()
            .map(|(name, granted, returned)| ((*name).to_owned(), row(*granted, *returned)))
            .collect();
        let tier = json!({"tier": "A", "total": 100, "pool": 0, "frozen": false, "quarantined": 0,
            "sold_out": false, "regions": regions});
        serde_json::from_value(json!({"node": 1, "term": 1, "index": 1,
            "as_of": "2030-01-01T00:00:00Z", "concert": "demo", "moves": [], "tiers": [tier]}))
        .unwrap()
    }

    fn check(before: &[(&str, u64, u64)], after: &[(&str, u64, u64)], expected: Expect) {
        let flows = flows_between(&view(before), &view(after));
        let text: Vec<String> = flows
            .iter()
            .map(|flow| format!("{} -{}-> {}", flow.from, flow.tickets, flow.to))
            .collect();
        expected.assert_eq(&text.join(", "));
    }

    #[test]
    fn returns_and_grants_are_paired_and_the_rest_flows_through_the_pool() {
        check(
            &[("east", 10, 0), ("west", 10, 0)],
            &[("east", 10, 0), ("west", 10, 0)],
            expect![""],
        );
        check(
            &[("east", 10, 0), ("west", 10, 0)],
            &[("east", 10, 4), ("west", 14, 0)],
            expect!["east -4-> west"],
        );
        check(
            &[("east", 10, 0), ("west", 10, 0)],
            &[("east", 10, 6), ("west", 14, 0)],
            expect!["east -4-> west, east -2-> pool"],
        );
        check(
            &[("east", 10, 0)],
            &[("east", 25, 0), ("west", 5, 0)],
            expect!["pool -15-> east, pool -5-> west"],
        );
    }
}
