//! All drills: what each breaks, how an operator repairs it, and what must hold meanwhile.

use super::sabotage::Sabotage::{self, *};
use super::steps::DrillStep::{self, *};
use cluster::layout::REGIONS;
use rand::SeedableRng as _;
use rand::rngs::SmallRng;
use rand::seq::IndexedRandom as _;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Longer than regions wait for each other (10 s), so that they have to continue alone.
const OUTAGE: Duration = Duration::from_secs(12);
/// Long enough for edges to notice a fault, and for their earlier answers to expire.
const OUTAGE_WITH_DNS: Duration = Duration::from_secs(25);

pub(super) const ARBITERS: &[&str] = &["arbiter-1", "arbiter-2", "arbiter-3"];
pub(super) const EAST: &[&str] = &["east"];
pub(super) const OTHER_REGIONS: &[&str] = &["west", "south"];
pub(super) const EAST_POSTGRES: &[&str] = &["east-postgres", "east-postgres-standby"];
/// All servers of east. The standby of PostgreSQL is the first.
pub(super) const EAST_SERVERS: &[&str] = &[
    "east-postgres-standby",
    "east-postgres",
    "east-redis",
    "east-redis-replica",
    "east-node-1",
    "east-node-2",
    "east-haproxy",
];

pub(super) const CREATE_BACKUP_KEY: DrillStep =
    Operator("age-keygen -o key; age-keygen -y key > recipients");
const ALL_SELL: DrillStep = Call("all sell", |run| Box::pin(run.prove_all_sell(None)));
const ALL_SELL_BY_DNS: DrillStep =
    Call("all sell", |run| Box::pin(run.prove_all_sell(Some(load::RegionLookup::Dns))));

/// The claims of a drill, stated before it runs.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct DrillClaims {
    /// Name on the command line.
    pub name: String,
    /// The servers or connections that fail.
    pub broken: String,
    /// The expected behaviour, for readers.
    pub must_hold: String,
    /// Regions that need not sell during the fault. All others must.
    pub may_stop: Vec<String>,
    /// A region that never sells again.
    pub written_off: Option<String>,
    /// A second such region.
    #[serde(default)]
    pub written_off_next: Option<String>,
    /// Part of a message by which the cluster must show the fault to operators.
    pub symptom: Option<String>,
}

impl DrillClaims {
    /// All regions that never sell again.
    pub(super) fn written_off_regions(&self) -> Vec<&str> {
        self.written_off.iter().chain(&self.written_off_next).map(String::as_str).collect()
    }
}

/// One fault with its repair.
#[derive(Debug, Clone)]
pub struct Drill {
    /// Name and expectations.
    pub claims: DrillClaims,
    /// The defect that `--sabotage` adds.
    pub sabotage: Sabotage,
    /// Steps before the first buyer arrives.
    pub(super) preparation: Vec<DrillStep>,
    pub(super) fault: Vec<DrillStep>,
    /// Time from the fault to the repair.
    pub(super) outage: Duration,
    /// Steps that check the cluster at the end of the outage.
    pub(super) probes: Vec<DrillStep>,
    pub(super) repair: Vec<DrillStep>,
    /// Buyers ask the edges for their region. Otherwise each stays with one region.
    pub(super) uses_dns: bool,
    /// The drill starts programs that the containers lack.
    pub(super) needs_processes: bool,
    /// See [`Self::shortened`].
    pub(super) is_short: bool,
    /// See [`Self::after`].
    pub(super) earlier: Vec<Self>,
}

impl Drill {
    /// All drills, in the order of `cargo ops drill run all`. `seed` selects those in `swizzle`.
    pub fn all(seed: u64) -> Vec<Self> {
        let groups = [
            node_drills(),
            redis_drills(),
            postgres_drills(),
            super::restore_payments::drills(),
            super::replication::drills(),
            arbiter_drills(),
            region_drills(),
            super::two_write_offs::drills(),
            super::killed_draw::drills(),
            other_drills(),
            super::overload::drills(),
        ];
        let mut drills = groups.concat();
        drills.push(swizzle(&drills, seed));
        drills
    }

    /// [`Self::all`], and the drill that runs on an installation instead of a full cluster.
    pub(super) fn selectable(seed: u64) -> Vec<Self> {
        Self::all(seed).into_iter().chain([super::lost_machine::drill()]).collect()
    }

    /// Whether the fault replaces the programs of servers with the current ones.
    pub(super) fn is_upgrade(&self) -> bool {
        self.fault.iter().any(|step| matches!(step, RestartEach(_)))
    }

    /// Whether the drill sets the rate of its buyers, who poll as the regions ask.
    pub(super) fn is_overload(&self) -> bool {
        self.claims.name == super::overload::NAME
    }

    /// Returns the drill of this name.
    pub fn find(name: &str, seed: u64) -> Option<Self> {
        Self::all(seed).into_iter().find(|drill| drill.claims.name == name)
    }

    /// The same fault, outage and repair, without the time around them that measuring speeds needs.
    pub fn shortened(self) -> Self {
        Self { is_short: true, ..self }
    }

    /// Lets the faults of other drills strike first, in the same sale. They must need no
    /// preparation, and leave the scarce concert paused.
    pub fn after(self, earlier: Vec<Self>) -> Self {
        Self { earlier, ..self }
    }

    pub(super) fn new(name: &str, sabotage: Sabotage) -> Self {
        Self {
            claims: DrillClaims { name: name.to_owned(), ..DrillClaims::default() },
            sabotage,
            preparation: Vec::new(),
            fault: Vec::new(),
            outage: OUTAGE,
            probes: Vec::new(),
            repair: vec![RepairAll],
            uses_dns: false,
            needs_processes: false,
            is_short: false,
            earlier: Vec::new(),
        }
    }

    pub(super) fn breaks(mut self, text: &str) -> Self {
        self.claims.broken = text.to_owned();
        self
    }

    pub(super) fn must_hold(mut self, text: &str) -> Self {
        self.claims.must_hold = text.to_owned();
        self
    }

    pub(super) fn may_stop(mut self, regions: &[&str]) -> Self {
        self.claims.may_stop = regions.iter().map(|region| (*region).to_owned()).collect();
        self
    }

    pub(super) fn writes_off(mut self, region: &str) -> Self {
        self.claims.written_off = Some(region.to_owned());
        self.may_stop(&[region])
    }

    pub(super) fn shows(mut self, symptom: &str) -> Self {
        self.claims.symptom = Some(symptom.to_owned());
        self
    }

    pub(super) fn preparation(self, steps: &[DrillStep]) -> Self {
        Self { preparation: steps.into(), ..self }
    }

    pub(super) fn fault(self, steps: &[DrillStep]) -> Self {
        Self { fault: steps.into(), ..self }
    }

    pub(super) fn probes(self, steps: &[DrillStep]) -> Self {
        Self { probes: steps.into(), ..self }
    }

    pub(super) fn repair(self, steps: &[DrillStep]) -> Self {
        Self { repair: steps.into(), ..self }
    }

    pub(super) fn without_containers(self) -> Self {
        Self { needs_processes: true, ..self }
    }

    pub(super) fn with_dns(self) -> Self {
        Self { uses_dns: true, outage: OUTAGE_WITH_DNS, ..self }
    }
}

fn node_drills() -> Vec<Drill> {
    vec![
        Drill::new("node-kill", Sabotage::NO_TAKEOVER)
            .breaks("the node of east that decides the queue is killed")
            .must_hold("the other node of east takes over, and all regions sell")
            .fault(&[KillAllocator])
            .probes(&[ALL_SELL])
            .shows("decides the queue of east"),
        Drill::new("node-kill-mid-batch", Sabotage::SEPARATE_CURSORS)
            .breaks("a node of east is killed in the middle of writing a batch of decisions")
            .must_hold("the other node decides the same requests, each once")
            .fault(&[KillAllocatorMidBatch])
            .shows("decides the queue of east"),
        Drill::new("rolling-upgrade", SkippedEntries)
            .breaks("all arbiters, nodes and edges restart one by one, see --old-programs")
            .must_hold("all regions sell")
            .fault(&[RestartEach("arbiter"), RestartEach("node"), RestartEach("edge")]),
        Drill::new("key-rotation", RetiredKeys)
            .breaks("all keys, the secrets of the payment provider and a certificate change")
            .must_hold("all regions sell, and earlier sessions and reservations stay valid")
            .fault(&[
                Operator("cargo ops keys add session; cargo ops keys add reservation"),
                Operator("cargo ops keys add ticket; cargo ops keys add person"),
                Operator("cargo ops keys add webhook; cargo ops keys add payment"),
                CopyKeys,
                Operator("cargo ops keys activate person 2"),
                Operator("cargo ops keys activate session 2"),
                Operator("cargo ops keys activate reservation 2"),
                Operator("cargo ops keys activate ticket 2"),
                Operator("cargo ops keys activate webhook 2; cargo ops keys activate payment 2"),
                Operator("cargo ops certificate revoke east --yes"),
                CopyKeys,
                Operator("cargo ops keys retire webhook 1 --yes"),
                Operator("cargo ops keys retire payment 1 --yes"),
                CopyKeys,
            ]),
        super::clock_jump::drill(),
    ]
}

fn redis_drills() -> Vec<Drill> {
    vec![
        Drill::new("redis-kill", NoRedisLog)
            .breaks("the Redis of east, which stores its queue, is killed")
            .must_hold("west and south sell; joins in east succeed later; no queue entry is lost")
            .fault(&[Kill(&["east-redis"])])
            .may_stop(EAST)
            .shows("east is not ready: redis"),
        Drill::new("redis-failover", LaggingReplica)
            .breaks("the Redis of east is killed, and an operator promotes its replica")
            .must_hold("east sells again with its whole queue, also when the old Redis returns")
            .fault(&[
                Kill(&["east-redis"]),
                Operator("cargo ops region promote east redis --fenced killed --yes"),
            ])
            .repair(&[RepairAll, Operator("cargo ops region standby east redis require")]),
        Drill::new("redis-replica-kill", UnconfirmedJoins)
            .breaks("the replica of east's Redis is killed")
            .must_hold("east confirms no join until the replica is back; west and south sell")
            .fault(&[Kill(&["east-redis-replica"]), ProveEastStopped])
            .may_stop(EAST)
            .shows("east is not ready: redis"),
    ]
}

fn postgres_drills() -> Vec<Drill> {
    vec![
        Drill::new("postgres-kill", AsynchronousCommits)
            .breaks("the PostgreSQL of east is killed together with all its connections")
            .must_hold(
                "west and south sell; no hold, payment or ticket of east is lost, and no place of \
                 a buyer who has left",
            )
            .preparation(&[Call("send buyers who leave", |run| Box::pin(run.send_leavers()))])
            .fault(&[Kill(&["east-postgres"])])
            .may_stop(EAST)
            .shows("east is not ready: postgres"),
        Drill::new("postgres-failover", AsynchronousCommits)
            .breaks("the PostgreSQL of east is killed, and an operator promotes its standby")
            .must_hold("east sells again and has lost nothing; the old server becomes the standby")
            .fault(&[
                Kill(&["east-postgres"]),
                Operator("cargo ops region promote east postgres --fenced killed --yes"),
            ])
            .repair(&[RepairAll, Operator("cargo ops region standby east postgres require")]),
        Drill::new("standby-kill", UnconfirmedCommits)
            .breaks("the synchronous standby of east's PostgreSQL is killed")
            .must_hold("sales in east wait until an operator releases the standby")
            .fault(&[Kill(&["east-postgres-standby"]), ProveEastStopped])
            .repair(&[
                Operator("cargo ops region standby east postgres release --fenced killed --yes"),
                RepairAll,
                Operator("cargo ops region standby east postgres require"),
            ])
            .may_stop(EAST)
            .shows("MISSING STANDBY"),
        Drill::new("stale-database", Sabotage::NO_ROLLBACK_GUARD)
            .breaks("the PostgreSQL of east is replaced by a backup from a few seconds before")
            .must_hold("east halts instead of selling twice, and continues on the newer database")
            .preparation(&[CREATE_BACKUP_KEY])
            .fault(&[
                Operator("cargo ops backup create old --recipients recipients --region east"),
                Operator(
                    "cargo ops backup restore old/east-postgres.tar.age --key key --into data",
                ),
                Wait { seconds: 3 },
                Kill(EAST_POSTGRES),
                OnData(EAST_POSTGRES, "mv data newer"),
                MoveToServer { folder: "data", server: "east-postgres" },
                Start(EAST_POSTGRES),
                ProveEastStopped,
            ])
            .repair(&[
                Kill(EAST_POSTGRES),
                OnData(EAST_POSTGRES, "rm -r data; mv newer data"),
                RepairAll,
            ])
            .may_stop(EAST)
            .shows("halted"),
        Drill::new("disk-full", AsynchronousCommits)
            .breaks("PostgreSQL and Redis of east cannot write to their files any more")
            .must_hold("east confirms nothing that it could not store; west and south sell")
            .fault(&[ForbidWrites("east-redis"), ForbidWrites("east-postgres"), ProveEastStopped])
            .may_stop(EAST)
            .shows("east is not ready"),
    ]
}

fn arbiter_drills() -> Vec<Drill> {
    vec![
        Drill::new("arbiter-leader-kill", Sabotage::NO_ELECTIONS)
            .breaks("the leader of the three arbiters is killed while a concert sells out")
            .must_hold("all regions sell, and the arbiters elect a new leader")
            .fault(&[OpenScarceSale, KillLeader])
            .shows("leads"),
        Drill::new("arbiter-minority", Sabotage::NO_ELECTIONS)
            .breaks("the leader of the arbiters is cut off from the other two; regions reach it")
            .must_hold("all regions sell, and only the majority moves tickets")
            .fault(&[OpenScarceSale, IsolateLeader])
            .shows("leads"),
        Drill::new("arbiter-majority", NoAutonomy)
            .breaks("two of three arbiters are killed, so no tickets can move between regions")
            .must_hold("all regions sell the tickets that they have")
            .fault(&[OpenScarceSale, Kill(&["arbiter-1", "arbiter-2"])])
            .probes(&[ALL_SELL])
            .shows("no leader"),
        Drill::new("arbiter-slow", DoubleGrant)
            .breaks("the links to all arbiters become slow and lose packets")
            .must_hold("all regions sell; late and repeated messages move no ticket twice")
            .fault(&[OpenScarceSale, SlowDown(ARBITERS)]),
        Drill::new("arbiter-replace", DoubleGrant)
            .breaks("an arbiter is lost with its disk")
            .must_hold("all regions sell, and a new member takes its place")
            .fault(&[Kill(&["arbiter-3"]), OnData(&["arbiter-3"], "rm -r ./*")])
            .repair(&[Operator("cargo ops arbiter remove 3 --yes"), AddArbiter(3)]),
        Drill::new("arbiter-restore", Sabotage::NO_RECOVERY)
            .breaks("all arbiters are lost with their disks; the backup is from before the sale")
            .must_hold("all regions sell; the restored arbiters grant no ticket a second time")
            .preparation(&[
                CREATE_BACKUP_KEY,
                Operator("cargo ops backup create old --recipients recipients"),
            ])
            .fault(&[
                Operator("cargo ops quota move steady A 100 --from pool --to east"),
                Wait { seconds: 2 },
                Kill(ARBITERS),
                OnData(ARBITERS, "rm -r ./*"),
            ])
            .repair(&[
                Operator("cargo ops backup restore old/arbiters.age --key key --into restored"),
                MoveToServer { folder: "restored", server: "arbiter-1" },
                OnData(
                    &["arbiter-1"],
                    "quota-arbiter --config \"$CONFIGURATION/arbiter.toml\" restore \
                     --from restored/arbiters --regions east,west,south",
                ),
                Start(&["arbiter-1"]),
                AddArbiter(2),
                AddArbiter(3),
            ])
            .shows("no leader"),
    ]
}

fn region_drills() -> Vec<Drill> {
    let cut_east = [
        Cut { from: EAST, to: &["west", "south", "arbiter-1", "arbiter-2", "arbiter-3"] },
        Cut { from: OTHER_REGIONS, to: EAST },
    ];
    let flap = [&cut_east[..], &[Wait { seconds: 3 }, HealLinks, Wait { seconds: 2 }]].concat();
    vec![
        Drill::new("region-cut", NoAutonomy)
            .breaks("east is cut off from the arbiters and from the other regions; buyers reach it")
            .must_hold("all regions sell, and no ticket is sold on both sides")
            .fault(&[&[OpenScarceSale], &cut_east[..]].concat())
            .probes(&[ALL_SELL])
            .shows("east is silent"),
        Drill::new("region-cut-one-way", Sabotage::NO_SKIPPING)
            .breaks("west and south do not reach east, but east reaches them")
            .must_hold("all regions sell, and no ticket is sold on both sides")
            .fault(&[OpenScarceSale, Cut { from: OTHER_REGIONS, to: EAST }])
            .probes(&[Call("west serves east", |run| Box::pin(run.prove_west_serves_east()))]),
        Drill::new("wan-flap", DoubleGrant)
            .breaks("the links of east fail and return four times, then calls to east stay slow")
            .must_hold("all regions sell, and no ticket is sold on both sides")
            .fault(&[vec![OpenScarceSale], flap.repeat(4), vec![SlowDown(EAST)]].concat()),
        Drill::new("region-lost", NoRedisLog)
            .breaks("all servers of east are killed at once")
            .must_hold("its buyers continue in west and south; east returns and has lost nothing")
            .fault(&[Call("kill east", |run| Box::pin(run.kill_east_before_lone_buyer()))])
            .probes(&[Call("a lone buyer joins", |run| Box::pin(run.wait_for_lone_buyer()))])
            .with_dns()
            .may_stop(EAST)
            .shows("east is silent"),
        Drill::new("region-write-off", Sabotage::NO_LOST_REFUNDS)
            .breaks("east is lost for good; only its standby is left to count its sales")
            .must_hold("its buyers get a final answer, and other regions sell its unsold tickets")
            .fault(&[Call("kill east", |run| Box::pin(run.kill_east_during_payment()))])
            .repair(&[WriteOffEast])
            .with_dns()
            .writes_off("east")
            .shows("east is silent"),
        Drill::new("region-drain", Sabotage::NO_HAND_OVER)
            .breaks("an operator takes east out of service")
            .must_hold("west and south take its new buyers, and no request is refused")
            .fault(&[Operator("cargo ops region drain east --yes")])
            .probes(&[ALL_SELL])
            .repair(&[Operator("cargo ops region resume east")])
            .with_dns()
            .may_stop(EAST)
            .shows("draining"),
    ]
}

fn other_drills() -> Vec<Drill> {
    vec![
        Drill::new("edge-kill", SingleNameServer)
            .breaks("one of the two name servers is killed")
            .must_hold("buyers find their regions through the other one")
            .fault(&[Kill(&["edge-1"])])
            .probes(&[ALL_SELL_BY_DNS])
            .with_dns()
            .shows("edge-1 does not answer"),
        Drill::new("payment-outage", Sabotage::NO_STATUS_CHECK)
            .breaks("the payment provider is killed before it has sent its last webhooks")
            .must_hold("each payment leads to tickets or to a refund")
            .fault(&[Call("kill provider", |run| Box::pin(run.kill_provider_during_payment()))])
            .may_stop(&REGIONS),
        Drill::new("payment-storm", Sabotage::NO_STATUS_CHECK)
            .breaks("the payment provider fails calls, and loses, repeats and reorders webhooks")
            .must_hold("all regions sell; each payment leads to tickets or to a refund, once")
            .fault(&[ProviderFaults { are_on: true }])
            .repair(&[ProviderFaults { are_on: false }]),
        Drill::new("thundering-herd", LostQueue)
            .breaks("a sale opens, and buyers arrive at 20 times the usual rate")
            .must_hold("all regions sell, and everybody gets an answer")
            .fault(&[OpenScarceSale, Herd]),
    ]
}

/// Combines the faults of one drill from each of three groups.
fn swizzle(drills: &[Drill], seed: u64) -> Drill {
    const GROUPS: [&[&str]; 3] = [
        &["arbiter-leader-kill", "arbiter-minority", "arbiter-majority", "arbiter-slow"],
        &["region-cut", "region-cut-one-way", "payment-storm"],
        &[
            "node-kill",
            "redis-kill",
            "redis-failover",
            "redis-replica-kill",
            "postgres-kill",
            "postgres-failover",
            "standby-kill",
        ],
    ];
    let mut rng = SmallRng::seed_from_u64(seed);
    let names = GROUPS.iter().filter_map(|group| group.choose(&mut rng));
    let parts: Vec<&Drill> =
        names.filter_map(|name| drills.iter().find(|drill| drill.claims.name == *name)).collect();
    let broken: Vec<&str> = parts.iter().map(|part| part.claims.broken.as_str()).collect();
    let fault: Vec<_> = parts.iter().flat_map(|part| part.fault.clone()).collect();
    let repair: Vec<_> = parts.iter().rev().flat_map(|part| part.repair.clone()).collect();
    // A missing takeover only stops east, which may stop here anyway.
    let of_storage = parts.last().filter(|part| part.claims.name != "node-kill");
    Drill::new("swizzle", of_storage.map_or(LostSale, |part| part.sabotage))
        .breaks(&format!("three faults at once, drawn from --seed: {}", broken.join("; ")))
        .must_hold("west and south sell, and east continues after the repair")
        .fault(&fault)
        .repair(&repair)
        .may_stop(EAST)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn every_row_of_the_fault_table_names_drills_and_every_drill_has_a_row() {
        let document = include_str!("../../../../docs/design/faults.md");
        let table = document.lines().skip_while(|line| !line.starts_with("| fault |")).skip(2);
        let rows = table.take_while(|line| line.starts_with('|'));
        let cells = rows.map(|row| row.rsplit('|').nth(1).unwrap());
        let named =
            cells.flat_map(|cell| cell.split(',')).map(|name| name.trim().trim_matches('`'));
        let named: BTreeSet<&str> =
            named.map(|name| name.trim_end_matches(" --sabotage")).collect();
        let drills = Drill::selectable(1);
        assert_eq!(named, drills.iter().map(|drill| drill.claims.name.as_str()).collect());
        assert_eq!(named.len(), drills.len());
    }

    #[test]
    fn the_seed_selects_the_faults_of_a_swizzle() {
        let broken = |seed| Drill::find("swizzle", seed).unwrap().claims.broken;
        assert_eq!(broken(7), broken(7));
        assert_eq!((0..1_000).map(broken).collect::<BTreeSet<_>>().len(), 4 * 3 * 7);
    }
}
