//! Plans what all simulated buyers do, before the load starts.
//!
//! Pure: the same seed gives the same plan. Arrival times are fixed, so a slow server does not
//! delay later buyers.

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};
use std::time::Duration;

/// Distribution of arrivals over time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum ArrivalCurve {
    /// Half of the buyers in the first tenth of the time, then ever fewer, as when a sale opens.
    Spike,
    /// Constant rate.
    Flat,
    /// All at once.
    Burst,
}

/// A buyer's behaviour when tickets are on hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BuyerBehaviour {
    /// Pays at once.
    Pays,
    /// Has one card declined, then pays with another.
    DeclinedThenPays,
    /// Pays with a card that stays in processing for a while.
    PaysSlowly,
    /// Lets the hold expire.
    Lapses,
    /// Starts a payment, but lets the hold expire.
    StartsAndLapses,
    /// Cancels, while queued or held.
    Cancels,
}

/// One simulated buyer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlannedBuyer {
    /// Number, starting at 0.
    pub number: u64,
    /// Arrival time after the start.
    pub arrives_after: Duration,
    /// Index of the buyer's region.
    pub region: usize,
    /// Requested number of tickets.
    pub quantity: u8,
    /// Indices of the requested tiers, in order of preference.
    pub tiers: Vec<usize>,
    /// True accepts fewer tickets.
    pub any_quantity: bool,
    /// True sends every join twice at once, with the same request id.
    pub doubles: bool,
    /// The buyer's behaviour when tickets are on hold.
    pub behaviour: BuyerBehaviour,
    /// Idempotency id of the join, as the 128 bits of a UUID.
    pub request_id: u128,
    /// Seed of the buyer's later random choices.
    pub seed: u64,
}

/// Parameters of a plan. Shares are fractions of 1.
#[derive(Debug, Clone, PartialEq)]
pub struct CrowdSpec {
    /// Number of buyers.
    pub users: u64,
    /// Seed of all random choices.
    pub seed: u64,
    /// Weight of each region.
    pub spread: Vec<f64>,
    /// Number of tiers of the concert.
    pub tiers: usize,
    /// Largest order.
    pub quantity_max: u8,
    /// Time over which buyers arrive.
    pub over: Duration,
    /// Distribution of arrivals.
    pub curve: ArrivalCurve,
    /// Share of buyers who let their hold expire.
    pub lapse: f64,
    /// Share of buyers who cancel.
    pub cancel: f64,
    /// Share of buyers who send every join twice.
    pub double: f64,
}

/// Shares of paying buyers with a declined first card, and with a slow payment.
const DECLINED_SHARE: f64 = 0.05;
const SLOW_SHARE: f64 = 0.02;
/// Share of expired holds with a started payment.
const STARTED_SHARE: f64 = 0.3;

impl CrowdSpec {
    /// Plans all buyers, in order of arrival.
    pub fn plan(&self) -> Vec<PlannedBuyer> {
        let mut users: Vec<PlannedBuyer> = self.endless_plan().take(self.users as usize).collect();
        users.sort_by_key(|user| (user.arrives_after, user.number));
        users
    }

    /// Plans any number of buyers, in the order of their numbers.
    pub(crate) fn endless_plan(&self) -> impl Iterator<Item = PlannedBuyer> {
        let mut rng = SmallRng::seed_from_u64(self.seed);
        (0..).map(move |number| self.plan_buyer(number, &mut rng))
    }

    pub(crate) fn plan_buyer(&self, number: u64, rng: &mut SmallRng) -> PlannedBuyer {
        let first = rng.random_range(0..self.tiers.max(1));
        // Most buyers name a preferred tier and a second choice.
        let named = if rng.random_bool(0.7) { self.tiers.min(2) } else { 1 };
        let tiers = (0..named.max(1)).map(|i| (first + i) % self.tiers.max(1)).collect();
        PlannedBuyer {
            number,
            arrives_after: self.over.mul_f64(arrival_fraction(self.curve, rng.random())),
            region: pick_weighted(&self.spread, rng.random()),
            quantity: rng.random_range(1..=self.quantity_max.max(1)),
            tiers,
            any_quantity: rng.random_bool(0.2),
            doubles: rng.random_bool(self.double),
            behaviour: self.choose_behaviour(rng),
            request_id: rng.random(),
            seed: rng.random(),
        }
    }

    fn choose_behaviour(&self, rng: &mut SmallRng) -> BuyerBehaviour {
        let at: f64 = rng.random();
        let within: f64 = rng.random();
        if at < self.cancel {
            BuyerBehaviour::Cancels
        } else if at < self.cancel + self.lapse {
            if within < STARTED_SHARE {
                BuyerBehaviour::StartsAndLapses
            } else {
                BuyerBehaviour::Lapses
            }
        } else if within < DECLINED_SHARE {
            BuyerBehaviour::DeclinedThenPays
        } else if within < DECLINED_SHARE + SLOW_SHARE {
            BuyerBehaviour::PaysSlowly
        } else {
            BuyerBehaviour::Pays
        }
    }
}

/// Arrival time as a fraction of the whole, from a uniform random number.
fn arrival_fraction(curve: ArrivalCurve, draw: f64) -> f64 {
    match curve {
        ArrivalCurve::Burst => 0.0,
        ArrivalCurve::Flat => draw,
        // Inverse of 1 − exp(−kx), truncated at x = 1, with k such that half of the buyers arrive
        // before x = 0.1.
        ArrivalCurve::Spike => {
            let k = 2f64.ln() / 0.1;
            let all = 1.0 - (-k).exp();
            -(1.0 - draw * all).ln() / k
        }
    }
}

pub(crate) fn pick_weighted(weights: &[f64], draw: f64) -> usize {
    let total: f64 = weights.iter().sum();
    let mut left = draw * total;
    for (index, weight) in weights.iter().enumerate() {
        if left < *weight {
            return index;
        }
        left -= weight;
    }
    weights.len().saturating_sub(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn crowd(curve: ArrivalCurve) -> CrowdSpec {
        CrowdSpec {
            users: 10_000,
            seed: 7,
            spread: vec![8.0, 1.0, 1.0],
            tiers: 3,
            quantity_max: 4,
            over: Duration::from_secs(100),
            curve,
            lapse: 0.15,
            cancel: 0.05,
            double: 0.1,
        }
    }

    #[test]
    fn equal_seeds_give_equal_plans() {
        assert_eq!(crowd(ArrivalCurve::Spike).plan(), crowd(ArrivalCurve::Spike).plan());
        assert_ne!(
            crowd(ArrivalCurve::Spike).plan(),
            CrowdSpec { seed: 8, ..crowd(ArrivalCurve::Spike) }.plan()
        );
    }

    #[test]
    fn a_spike_has_half_of_the_buyers_in_the_first_tenth() {
        let early = crowd(ArrivalCurve::Spike)
            .plan()
            .iter()
            .filter(|u| u.arrives_after < Duration::from_secs(10))
            .count();
        assert!((4_800..=5_200).contains(&early), "{early}");
        let late = crowd(ArrivalCurve::Spike)
            .plan()
            .iter()
            .filter(|u| u.arrives_after > Duration::from_secs(100))
            .count();
        assert_eq!(late, 0);
    }

    #[test]
    fn regions_and_behaviours_match_the_requested_shares() {
        let users = crowd(ArrivalCurve::Flat).plan();
        let east = users.iter().filter(|u| u.region == 0).count();
        assert!((7_800..=8_200).contains(&east), "{east}");
        let cancels = users.iter().filter(|u| u.behaviour == BuyerBehaviour::Cancels).count();
        assert!((400..=600).contains(&cancels), "{cancels}");
        let doubles = users.iter().filter(|u| u.doubles).count();
        assert!((850..=1_150).contains(&doubles), "{doubles}");
        assert!(users.iter().all(|u| (1..=4).contains(&u.quantity) && !u.tiers.is_empty()));
        assert!(users.iter().all(|u| u.tiers.len() < 2 || u.tiers[0] != u.tiers[1]));
    }
}
