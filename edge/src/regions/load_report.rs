//! Load and stock of a region: pushed to the edge, or derived from the region's status.
//!
//! Pushed reports with unknown fields are refused; a status may have any other fields. Pure: the
//! time is an argument.

use std::collections::{HashMap, VecDeque};

use serde::{Deserialize, Serialize};

/// Load and stock of one region. Rates are averages over about two steps of spillover.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LoadReport {
    /// Joins per second, refused ones included.
    pub arrivals_per_s: f64,
    /// Joins per second that the region can handle; the configured figure when absent.
    #[serde(default)]
    pub capacity_per_s: Option<f64>,
    /// Queue entries in all concerts.
    #[serde(default)]
    pub queue: u64,
    /// Length at which the queue refuses joins; absent: none.
    #[serde(default)]
    pub queue_max: Option<u64>,
    /// Tickets that are still for sale in this region, over all open concerts; absent: unknown, or
    /// no open concert.
    #[serde(default)]
    pub stock: Option<u64>,
}

/// The report is refused.
#[derive(Debug, thiserror::Error, PartialEq, Eq)]
pub enum LoadReportError {
    /// The text is not a report in JSON.
    #[error("not a report: {0}")]
    Shape(String),
    /// The named field has an impossible value.
    #[error("{0} is out of bounds")]
    Bounds(&'static str),
}

impl LoadReport {
    /// Parses a pushed report.
    ///
    /// # Errors
    /// [`LoadReportError`] with the field.
    pub(crate) fn from_json(body: &[u8]) -> Result<Self, LoadReportError> {
        let report: Self =
            serde_json::from_slice(body).map_err(|e| LoadReportError::Shape(e.to_string()))?;
        report.checked()
    }

    fn checked(self) -> Result<Self, LoadReportError> {
        let sane = |v: f64| v.is_finite() && (0.0..=1e9).contains(&v);
        if !sane(self.arrivals_per_s) {
            return Err(LoadReportError::Bounds("arrivals_per_s"));
        }
        if !self.capacity_per_s.is_none_or(|c| sane(c) && c > 0.0) {
            return Err(LoadReportError::Bounds("capacity_per_s"));
        }
        Ok(self)
    }

    /// Whether the queue is so full that new buyers should go elsewhere.
    pub(crate) fn is_queue_full(&self) -> bool {
        self.queue_max.is_some_and(|max| self.queue.saturating_mul(10) >= max.saturating_mul(9))
    }
}

/// The fields of `GET /v1/status` that the edge reads.
#[derive(Deserialize)]
struct RegionStatus {
    #[serde(default)]
    concerts: Vec<StatusConcert>,
    /// Concerts on sale that are not listed, because they have no buyers.
    #[serde(default)]
    other_concerts: OtherConcerts,
    /// Capacity and refusals of the region.
    #[serde(default)]
    intake: Option<StatusIntake>,
    /// A complete report, for regions of other software; it takes precedence over the other fields.
    #[serde(default)]
    edge: Option<LoadReport>,
}

#[derive(Default, Deserialize)]
struct OtherConcerts {
    concerts: u64,
    available: i64,
}

#[derive(Deserialize)]
struct StatusIntake {
    queue: u64,
    queue_max: u64,
    #[serde(default)]
    capacity_per_s: Option<f64>,
    #[serde(default)]
    refused: u64,
}

#[derive(Deserialize)]
struct StatusConcert {
    concert: String,
    state: String,
    #[serde(default)]
    halted: Option<String>,
    #[serde(default)]
    queued: u64,
    #[serde(default)]
    shards: Vec<StatusShard>,
    #[serde(default)]
    pools: Vec<StatusPool>,
}

#[derive(Deserialize)]
struct StatusShard {
    shard: u64,
    generation: u64,
    tail_seq: u64,
}

#[derive(Deserialize)]
struct StatusPool {
    available: i64,
}

/// Derives load reports from successive statuses of a region. Accepted joins are the growth of its
/// queues; refused ones are counted by the node that answers.
#[derive(Debug)]
pub struct StatusMeter {
    window_ms: u64,
    refused: Option<u64>,
    tails: HashMap<(String, u64, u64), u64>,
    joins: VecDeque<(u64, u64)>,
}

impl StatusMeter {
    /// Counts joins over `window_ms`: two steps of spillover, so that the effect of a step shows
    /// before the next but one.
    pub fn new(window_ms: u64) -> Self {
        Self { window_ms, refused: None, tails: HashMap::new(), joins: VecDeque::new() }
    }

    /// Reads a status received at `now_ms`. The first one yields no report, since a rate needs two.
    ///
    /// # Errors
    /// [`LoadReportError`] if it is not a status.
    pub fn read(
        &mut self,
        body: &[u8],
        now_ms: u64,
    ) -> Result<Option<LoadReport>, LoadReportError> {
        let status: RegionStatus =
            serde_json::from_slice(body).map_err(|e| LoadReportError::Shape(e.to_string()))?;
        if let Some(report) = status.edge {
            return report.checked().map(Some);
        }
        let open = || status.concerts.iter().filter(|c| c.state == "open");
        let refused = status.intake.as_ref().map(|intake| intake.refused);
        // A restarted node counts from 0.
        let turned_away =
            refused.zip(self.refused).map_or(0, |(now, before)| now.saturating_sub(before));
        self.refused = refused;
        // The entry of a draw takes joins before the sale opens.
        let grown = self.grown(status.concerts.iter()).saturating_add(turned_away);
        self.joins.push_back((now_ms, grown));
        while self.joins.len() > 2
            && self.joins.get(1).is_some_and(|(at, _)| at + self.window_ms <= now_ms)
        {
            self.joins.pop_front();
        }
        // The first entry only marks the beginning of the window.
        let since_ms = self.joins.front().map_or(now_ms, |(at, _)| *at);
        if self.joins.len() < 2 || since_ms >= now_ms {
            return Ok(None);
        }
        let joins: u64 = self.joins.iter().skip(1).map(|(_, grown)| grown).sum();
        let selling = || open().filter(|c| c.halted.is_none()).flat_map(|c| &c.pools);
        let others = &status.other_concerts;
        let available = selling().map(|pool| pool.available).chain([others.available]);
        let stock = available.map(|tickets| u64::try_from(tickets).unwrap_or(0)).sum();
        let intake = status.intake.as_ref();
        let report = LoadReport {
            arrivals_per_s: joins as f64 * 1000.0 / (now_ms - since_ms) as f64,
            capacity_per_s: intake.and_then(|intake| intake.capacity_per_s),
            queue: intake.map_or_else(|| open().map(|c| c.queued).sum(), |intake| intake.queue),
            queue_max: intake.map(|intake| intake.queue_max),
            stock: (open().next().is_some() || others.concerts > 0).then_some(stock),
        };
        report.checked().map(Some)
    }

    /// Growth of all queues since the last status. A new queue counts from its next status on.
    fn grown<'a>(&mut self, concerts: impl Iterator<Item = &'a StatusConcert>) -> u64 {
        let mut tails = HashMap::new();
        let mut grown = 0u64;
        for concert in concerts {
            for shard in &concert.shards {
                let key = (concert.concert.clone(), shard.shard, shard.generation);
                let before = self.tails.get(&key).copied().unwrap_or(shard.tail_seq);
                grown = grown.saturating_add(shard.tail_seq.saturating_sub(before));
                tails.insert(key, shard.tail_seq);
            }
        }
        self.tails = tails;
        grown
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invalid_pushed_report_is_refused() {
        let report = LoadReport::from_json(
            br#"{"arrivals_per_s":12.5,"queue":950,"queue_max":1000,"stock":0}"#,
        )
        .unwrap();
        assert!(report.is_queue_full());
        assert_eq!((report.stock, report.capacity_per_s), (Some(0), None));
        assert!(matches!(
            LoadReport::from_json(br#"{"arrivals_per_s":1,"x":1}"#),
            Err(LoadReportError::Shape(_))
        ));
        assert_eq!(
            LoadReport::from_json(br#"{"arrivals_per_s":-1}"#),
            Err(LoadReportError::Bounds("arrivals_per_s"))
        );
    }

    /// A status serialised by the region's own types.
    fn status(tails: [u64; 2], available: i64) -> Vec<u8> {
        status_refusing(tails, available, 0)
    }

    fn status_refusing(tails: [u64; 2], available: i64, refused: u64) -> Vec<u8> {
        use region_api::wire::{
            ConcertState, ConcertStatus, IntakeStatus, NodeStatus, PoolStatus, QuotaCounters,
            ShardStatus,
        };
        let shard = |(shard, tail_seq)| ShardStatus {
            shard,
            generation: 1,
            cursor_seq: 0,
            tail_seq,
            lost_generations: vec![],
        };
        let pool = PoolStatus {
            tier: "A".parse().unwrap(),
            columns: QuotaCounters::default(),
            sales_to_roll_up: 0,
            held: 0,
            available,
        };
        let concert = ConcertStatus {
            concert: "demo".parse().unwrap(),
            state: ConcertState::Open,
            version: 1,
            commit_seq: 1,
            halted: None,
            allocating: true,
            queued: 41,
            deferred_queue: 0,
            shards: (0u16..).zip(tails).map(shard).collect(),
            pools: vec![pool],
        };
        let status = NodeStatus {
            region: "east".parse().unwrap(),
            node: "n1".to_owned(),
            version: "0".to_owned(),
            roles: vec![],
            allocating: true,
            draining: false,
            ready: true,
            missing: vec![],
            warnings: vec![],
            findings: vec![],
            identity: None,
            last_arbiter_contact: None,
            arbiter: None,
            backup: Default::default(),
            intake: IntakeStatus {
                queue: 42,
                queue_max: 1_000,
                capacity_per_s: Some(150.0),
                refused,
            },
            concerts: vec![concert],
            other_concerts: Default::default(),
            as_of: serde_json::from_str("\"2026-01-01T00:00:00Z\"").unwrap(),
        };
        serde_json::to_vec(&status).unwrap()
    }

    #[test]
    fn concerts_that_the_status_does_not_list_count_as_stock() {
        let status = br#"{"concerts":[],"other_concerts":{"concerts":2000,"available":75}}"#;
        let mut meter = StatusMeter::new(10_000);
        meter.read(status, 1_000).unwrap();
        assert_eq!(meter.read(status, 2_000).unwrap().unwrap().stock, Some(75));
    }

    #[test]
    fn entries_before_the_opening_count_as_arrivals() {
        let announced = |tails| {
            let open = String::from_utf8(status(tails, 0)).unwrap();
            open.replace(r#""state":"open""#, r#""state":"announced""#)
        };
        let mut meter = StatusMeter::new(10_000);
        meter.read(announced([100, 50]).as_bytes(), 1_000).unwrap();
        let report = meter.read(announced([130, 60]).as_bytes(), 2_000).unwrap().unwrap();
        assert_eq!((report.arrivals_per_s, report.stock), (40.0, None));
    }

    #[test]
    fn refused_joins_count_as_arrivals() {
        let mut meter = StatusMeter::new(10_000);
        assert_eq!(meter.read(&status_refusing([100, 50], 7, 400), 1_000), Ok(None));
        let report = meter.read(&status_refusing([110, 50], 7, 430), 2_000).unwrap().unwrap();
        assert_eq!(report.arrivals_per_s, 40.0);
        let report = meter.read(&status_refusing([110, 50], 7, 5), 3_000).unwrap().unwrap();
        assert_eq!(
            report.arrivals_per_s, 20.0,
            "a node that was started anew has not taken anything back"
        );
    }

    #[test]
    fn joins_per_second_are_the_growth_of_the_queues() {
        let mut meter = StatusMeter::new(10_000);
        assert_eq!(meter.read(&status([100, 50], 7), 1_000), Ok(None));
        let report = meter.read(&status([150, 100], 0), 2_000).unwrap().unwrap();
        assert_eq!((report.arrivals_per_s, report.queue, report.stock), (100.0, 42, Some(0)));
        assert_eq!(
            (report.queue_max, report.capacity_per_s),
            (Some(1_000), Some(150.0)),
            "as the region says"
        );
        for second in 3..30 {
            meter.read(&status([150, 100 + 10 * second], 3), second * 1_000).unwrap();
        }
        let report = meter.read(&status([150, 400], 3), 30_000).unwrap().unwrap();
        assert!(
            (9.0..12.0).contains(&report.arrivals_per_s),
            "the crowd of the start is forgotten: {}",
            report.arrivals_per_s
        );
        assert_eq!(
            meter
                .read(b"{\"region\":\"east\",\"edge\":{\"arrivals_per_s\":3}}", 31_000)
                .unwrap()
                .unwrap()
                .arrivals_per_s,
            3.0
        );
        assert!(meter.read(b"no", 32_000).is_err());
    }
}
