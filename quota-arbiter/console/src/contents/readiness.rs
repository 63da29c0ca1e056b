//! The checks before a sale. Each has its result in words and, unless it passed, its fix. A check
//! without recent knowledge never passes.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use arbiter_api::{
    ConcertOrder, advice,
    checks::{CheckReport, OperatorCheck},
    overview::RegionCondition::{Draining, Healthy},
    plans::PlanReport,
    vitals::{FindingEffect, NodeVitals},
};
use quota_protocol::{RegionId, issuer::RegionState};
use region_api::{
    Timestamp,
    payment_provider::check_chargeable,
    shop::ShopKey,
    wire::{GateDefinition, ServerFindingKind, VatRate},
};

use super::{
    alarms::silent_arbiters,
    layout::{count_text, date_text, duration_text, grouped, list_text},
    plan_check,
    sale_facts::{RegionFacts, SaleFacts},
    sales_overview::health,
};
use crate::limits::{
    CERTIFICATE_RESERVE_MS, CLOCK_OFFSET_MAX_MS, DAILY_CHECK_VALID, HOURLY_CHECK_VALID,
    PROVIDER_CALL_VALID_MS,
};

use FixPlace::{ConcertForm, ConcertOverview, Shop};

/// Checks that a gate does not need, because it sells nothing.
const CHECKS_OF_TICKETS: [&str; 5] = ["Tickets", "Fonts", "Payments", "Mails", "Provider's limit"];

/// Everything that the checks look at.
pub(crate) struct ReadinessFacts<'a> {
    pub(crate) order: &'a ConcertOrder,
    pub(crate) sale: &'a SaleFacts,
    pub(crate) provider_calls_per_s: Option<u32>,
    /// When the leader's certificate expires.
    pub(crate) certificate_expires_at: Option<Timestamp>,
    /// Results of `ops`, with their ages.
    pub(crate) reported: BTreeMap<OperatorCheck, (Duration, CheckReport)>,
    /// Without a plan, the list has no check of the capacity.
    pub(crate) plan: Option<PlanReport>,
}

/// The result of one check.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum CheckOutcome {
    Passed(String),
    Open(ReadinessFix),
}

/// A check that failed, or whose result is not known.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct ReadinessFix {
    pub(crate) is_known: bool,
    pub(crate) finding: String,
    pub(crate) fix: &'static str,
    pub(crate) command: Option<String>,
    pub(crate) owner: FixOwner,
}

/// Who mends an open check. Decides where the list shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FixOwner {
    /// The promoter, on a page of the console.
    Promoter(FixPlace),
    /// An operator, and buyers get no tickets until then.
    OperatorAtOnce,
    /// An operator, if the promoter asks for it.
    OperatorOnRequest,
    Operator,
}

/// A page of the console, with the id of a field or a section.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FixPlace {
    ConcertForm(&'static str),
    ConcertOverview,
    Shop(&'static str),
}

impl CheckOutcome {
    /// Marks an open check as one that the promoter mends at this place.
    pub(crate) fn at(self, place: FixPlace) -> Self {
        self.owned_by(FixOwner::Promoter(place))
    }

    /// Marks an open check as a fault that stops buyers.
    pub(crate) fn stopping_buyers(self) -> Self {
        self.owned_by(FixOwner::OperatorAtOnce)
    }

    fn owned_by(self, owner: FixOwner) -> Self {
        match self {
            Self::Open(fix) => Self::Open(ReadinessFix { owner, ..fix }),
            passed => passed,
        }
    }
}

pub(crate) fn failed(finding: String, fix: &'static str, command: Option<&str>) -> CheckOutcome {
    let command = command.map(common::program_name::in_command);
    let owner = FixOwner::Operator;
    CheckOutcome::Open(ReadinessFix { is_known: true, finding, fix, command, owner })
}

pub(crate) fn not_known(finding: String, fix: &'static str, command: Option<&str>) -> CheckOutcome {
    let command = command.map(common::program_name::in_command);
    let owner = FixOwner::Operator;
    CheckOutcome::Open(ReadinessFix { is_known: false, finding, fix, command, owner })
}

impl ReadinessFacts<'_> {
    /// The checks of the sale and its servers, with their names.
    pub(crate) fn checks(&self) -> Vec<(&'static str, CheckOutcome)> {
        let mut checks = vec![
            ("Times", self.times()),
            ("Tickets", self.tickets()),
            ("Fonts", self.fonts()),
            ("Payments", self.payments()),
            ("Mails", self.mails()),
            ("Provider's limit", self.provider_limit()),
            ("Regions", self.regions()),
            ("Databases", self.databases()),
            ("Arbiters", self.arbiters()),
            ("Edges", self.reported(OperatorCheck::Edges)),
            ("Clocks", self.clocks()),
            ("Certificates", self.certificates()),
            ("Backup", self.reported(OperatorCheck::Backup)),
            ("Load test", self.reported(OperatorCheck::LoadTest)),
            ("Books", self.reported(OperatorCheck::Books)),
        ];
        if let Some(gate) = &self.order.definition.gate {
            checks.retain(|(name, _)| !CHECKS_OF_TICKETS.contains(name));
            checks.insert(1, ("Gate", self.gate(gate)));
        }
        checks.extend(self.order.definition.vat_rate.map(|rate| ("Invoices", self.invoices(rate))));
        checks.extend(self.refund_periods().map(|note| ("Refunds", note)));
        checks.extend(self.access_checks());
        checks.extend(self.draw_checks());
        checks.push(("Bots", self.bots()));
        checks.extend(self.plan.iter().map(|it| ("Capacity", plan_check::check(it, self.sale))));
        checks
    }

    fn selling_regions(&self) -> impl Iterator<Item = &RegionFacts> + Clone {
        self.sale.regions.iter().filter(|region| region.state != RegionState::WrittenOff)
    }

    pub(crate) fn nodes(&self) -> impl Iterator<Item = (RegionId, &NodeVitals)> {
        let regions = self.selling_regions();
        regions.flat_map(|region| region.vitals.0.iter().map(|node| (region.region, node)))
    }

    /// The names of the regions in which `is_meant` is true for a node, if there are any.
    fn regions_with(&self, is_meant: fn(&NodeVitals) -> bool) -> Option<String> {
        let nodes = self.nodes().filter(|(_, node)| is_meant(node));
        let regions = BTreeSet::from_iter(nodes.map(|(region, _)| region));
        (!regions.is_empty()).then(|| list_text(regions))
    }

    /// An open check if a region has no node for which `knows` is true.
    pub(crate) fn lacking(
        &self,
        subject: &str,
        knows: fn(&NodeVitals) -> bool,
    ) -> Option<CheckOutcome> {
        let regions = self.selling_regions().filter(|region| !region.vitals.0.iter().any(knows));
        let names = match list_text(regions.map(|region| region.region)) {
            _ if self.selling_regions().next().is_none() => "any region".to_owned(),
            names if names.is_empty() => return None,
            names => names,
        };
        let fix = "Regions report this within seconds. If they do not, see whether they run:";
        Some(not_known(format!("No word about {subject} from {names}"), fix, Some(advice::STATUS)))
    }

    fn times(&self) -> CheckOutcome {
        const CHANGE: &str = "Give it other times.";
        let (name, definition) = (self.order.concert, &self.order.definition);
        let opens = definition.time_text(definition.sale_opens_at);
        let (define, form) = (Some(advice::CONCERT_CREATE), ConcertForm("sale_opens_at"));
        if self.order.has_ended(self.sale.meta.as_of) {
            failed("The sale is over".to_owned(), CHANGE, define).at(form)
        } else if definition.starts_at.is_some_and(|at| at <= definition.sale_opens_at) {
            failed("The concert starts before its sale opens".to_owned(), CHANGE, define).at(form)
        } else if self.order.paused {
            let fix = "Buyers will get no tickets until you resume it.";
            let resume = advice::about(advice::CONCERT_RESUME, name);
            failed("The sale is paused".to_owned(), fix, Some(&resume)).at(ConcertOverview)
        } else {
            let closes = definition
                .sale_closes_at
                .map(|at| format!(", closes {}", definition.time_text(at)));
            CheckOutcome::Passed(format!("Opens {opens}{}", closes.unwrap_or_default()))
        }
    }

    fn tickets(&self) -> CheckOutcome {
        let name = self.order.concert;
        let tiers = self.order.definition.tiers.iter().filter(|tier| !tier.is_code_limit());
        let total = tiers.map(|tier| tier.total).sum::<u64>();
        let stocked = self.selling_regions().filter(|region| region.unsold > 0);
        let shares = stocked.map(|region| format!("{} {}", region.region, grouped(region.unsold)));
        let (shares, show) = (list_text(shares), advice::about(advice::QUOTA_SHOW, name));
        if total == 0 || self.sale.is_sold_out() {
            let (fix, command) = match self.order.definition.seat_map {
                Some(_) => ("Put more seats on sale.", advice::SEATS_MOVE),
                None => ("Raise the total of a tier.", advice::QUOTA_TOTAL),
            };
            failed("There are no tickets to sell".to_owned(), fix, Some(command))
                .at(ConcertForm(""))
        } else if !self.sale.frozen.is_empty() {
            let thaw = advice::about(advice::QUOTA_THAW, name);
            failed("Its tickets do not move".to_owned(), "Allow grants again:", Some(&thaw))
                .stopping_buyers()
        } else if shares.is_empty() {
            let fix = "Regions get them a day before the sale opens. Look again then:";
            not_known(format!("No region has any of the {} yet", grouped(total)), fix, Some(&show))
        } else {
            CheckOutcome::Passed(format!("{}: {shares}", grouped(total)))
        }
    }

    fn gate(&self, gate: &GateDefinition) -> CheckOutcome {
        if !self.sale.frozen.is_empty() {
            let thaw = advice::about(advice::QUOTA_THAW, self.order.concert);
            return failed("Its places do not move".to_owned(), "Allow grants again:", Some(&thaw))
                .stopping_buyers();
        }
        CheckOutcome::Passed(format!(
            "{} visitors at once and {} a minute, to {}",
            grouped(self.order.definition.gate_capacity().unwrap_or_default()),
            grouped(gate.admit_per_min.into()),
            gate.shop_url
        ))
    }

    fn payments(&self) -> CheckOutcome {
        if self.order.definition.is_free() {
            return CheckOutcome::Passed("All tickets are free".to_owned());
        }
        if let Some((region, node)) = self.nodes().find(|(_, node)| node.provider.is_absent) {
            let fix = "It refuses joins for this concert. Configure [payments] at all nodes.";
            return failed(format!("{} in {region} has no provider", node.node), fix, None)
                .stopping_buyers();
        }

        for tier in &self.order.definition.tiers {
            if let Err(error) = check_chargeable(tier.price)
                && tier.total > 0
            {
                let (finding, fix) = (format!("Tier {}: {error}", tier.tier), "Correct its price.");
                return failed(finding, fix, Some(advice::CONCERT_CHANGE)).at(ConcertForm(""));
            }
        }

        let calls = || {
            let calls = self.nodes().filter_map(|(at, node)| Some((at, node.provider.last_call?)));
            calls.filter(|(_, call)| call.age_ms < PROVIDER_CALL_VALID_MS)
        };
        if let Some((region, _)) = calls().find(|(_, call)| !call.succeeded) {
            let fix = "Check the nodes' payments.api_url and key, and the provider's status page.";
            return failed(format!("A call to the provider failed in {region}"), fix, None)
                .stopping_buyers();
        }
        let has_called = |node: &NodeVitals| {
            node.provider.last_call.is_some_and(|call| call.age_ms < PROVIDER_CALL_VALID_MS)
        };
        if let Some(open) = self.lacking("the provider", has_called) {
            return open;
        }
        let slowest_ms = calls().map(|(_, call)| call.took_ms).max().unwrap_or_default();
        match self.regions_with(|node| !node.provider.is_live) {
            Some(regions) => failed(
                format!("They are in test mode in {regions}"),
                "Buyers would pay no real money. Ask your engineer to give all nodes the \
                 provider's live key.",
                None,
            )
            .owned_by(FixOwner::OperatorOnRequest),
            None => CheckOutcome::Passed(format!("Live, answers within {slowest_ms} ms")),
        }
    }

    fn mails(&self) -> CheckOutcome {
        let is_stuck =
            |node: &NodeVitals| node.findings.iter().any(|it| it.kind == ServerFindingKind::Mail);
        if let Some(regions) = self.regions_with(is_stuck) {
            let fix = "The mail server takes none, so buyers get no tickets by mail.";
            return failed(format!("They do not leave in {regions}"), fix, Some(advice::STATUS))
                .stopping_buyers();
        }
        if let Some(regions) = self.regions_with(|node| !node.sends_mails) {
            let fix = "Buyers get no tickets or messages by mail. Ask your engineer to add [mail] \
                       to the installation.";
            return failed(format!("There is no mail server in {regions}"), fix, None)
                .owned_by(FixOwner::OperatorOnRequest);
        }
        self.lacking("mails", |_| true)
            .unwrap_or_else(|| CheckOutcome::Passed("No region reports a fault".to_owned()))
    }

    fn invoices(&self, rate: VatRate) -> CheckOutcome {
        if let Some((region, _)) = self.nodes().find(|(_, node)| !node.names_seller) {
            return failed(
                format!("The seller's name or postal address is missing in {region}"),
                "Buyers get no invoices until the shop has both.",
                None,
            )
            .at(Shop("address"));
        }
        let definition = &self.order.definition;
        if definition.vat_id.is_empty() && self.nodes().any(|(_, node)| node.lacks_vat_id) {
            let fix = "Enter the shop's VAT id, or give the concert one.";
            return failed("Invoices lack the seller's VAT number".to_owned(), fix, None)
                .at(Shop("vat_id"));
        }
        if rate.thousandths() == 0 && definition.vat_exemption.is_empty() {
            let fix = "Name the exemption.";
            return failed("Invoices lack the reason for 0 % VAT".to_owned(), fix, None)
                .at(ConcertForm("vat_exemption"));
        }
        let mut keys = self.nodes().filter_map(|(_, node)| node.shop_keys.as_ref()).flatten();
        if keys.any(|name| name == ShopKey::E_INVOICES.name)
            && let Some(gap) = definition.e_invoice_gap()
        {
            let (what, field) =
                if gap.field == "vat_id" { ("id", "vat_id") } else { ("rate", "vat_rate") };
            let finding = format!("The concert's VAT {what} {}", gap.message);
            return failed(finding, "Firms get only PDF files.", None).at(ConcertForm(field));
        }
        self.lacking("the seller", |_| true)
            .unwrap_or_else(|| CheckOutcome::Passed(format!("With {rate} % VAT")))
    }

    fn provider_limit(&self) -> CheckOutcome {
        match self.provider_calls_per_s {
            Some(limit) => CheckOutcome::Passed(format!("{limit} calls a second")),
            None if self.order.definition.is_free() => {
                CheckOutcome::Passed("Free tickets need no calls".to_owned())
            }
            None => not_known(
                "No limit is configured".to_owned(),
                "The provider refuses calls above its limit. Ask for it, and set \
                 payments.calls_per_s at every arbiter.",
                None,
            ),
        }
    }

    fn regions(&self) -> CheckOutcome {
        let unwell = self.selling_regions().filter_map(|region| {
            let (condition, text) = health(region);
            (condition != Healthy).then(|| format!("{} ({text})", region.region))
        });
        let (unwell, count) = (list_text(unwell), self.selling_regions().count());
        if !unwell.is_empty() {
            let fix = "See what they lack:";
            let open = failed(format!("Not ready: {unwell}"), fix, Some(advice::STATUS));
            // Healthy regions take the buyers of one that drains.
            let conditions = Vec::from_iter(self.selling_regions().map(|it| health(it).0));
            let is_served = conditions.contains(&Healthy)
                && conditions.iter().all(|it| matches!(it, Healthy | Draining));
            return if is_served { open } else { open.stopping_buyers() };
        }
        self.lacking("servers", |_| true).unwrap_or_else(|| {
            let nodes = count_text(self.nodes().count() as u64, "node");
            CheckOutcome::Passed(format!("{count} of {count} healthy, with {nodes}"))
        })
    }

    fn databases(&self) -> CheckOutcome {
        let mut regions: BTreeMap<_, Vec<RegionId>> = BTreeMap::new();
        for region in self.selling_regions() {
            for finding in region.vitals.settings() {
                regions.entry(finding).or_default().push(region.region);
            }
        }

        match regions.first_key_value() {
            Some((gravest, names)) if gravest.effect != FindingEffect::Accepted => failed(
                format!("In {}, {}", list_text(names), gravest.text),
                "A failure could lose sales or joins. The status lists all unsafe settings:",
                Some(advice::STATUS),
            ),
            _ => self.lacking("settings", |_| true).unwrap_or_else(|| {
                CheckOutcome::Passed(match list_text(regions.keys().map(|it| &it.setting)) {
                    accepted if accepted.is_empty() => "No node reports an unsafe setting".into(),
                    accepted => format!("Accepted risks: {accepted}"),
                })
            }),
        }
    }

    fn arbiters(&self) -> CheckOutcome {
        let (count, status) = (self.sale.arbiters.len(), Some(advice::ARBITER_STATUS));
        if self.sale.awaited.is_some() || self.sale.forgotten.is_some() {
            failed("The arbiters grant no tickets".to_owned(), "See why:", status).stopping_buyers()
        } else if let Some(alarm) = silent_arbiters(self.sale) {
            failed(alarm.heading, "Start what is down:", status)
        } else if count == 1 && self.selling_regions().count() == 1 {
            CheckOutcome::Passed("One, for one region".to_owned())
        } else if count < 3 {
            let fix = "With fewer than three, tickets stop moving when one fails. Add some:";
            failed(format!("Only {count} instead of 3"), fix, Some(advice::ARBITER_ADD))
        } else {
            CheckOutcome::Passed(format!("{count} of {count}, leader {}", self.sale.meta.node))
        }
    }

    fn clocks(&self) -> CheckOutcome {
        let clocks = || self.nodes().filter_map(|(region, node)| Some((region, node.clock?)));
        let wrong = clocks().find(|(_, clock)| {
            clock.ahead_ms.unsigned_abs().saturating_sub(clock.error_ms) > CLOCK_OFFSET_MAX_MS
        });
        if let Some((region, clock)) = wrong {
            let direction = if clock.ahead_ms > 0 { "ahead of" } else { "behind" };
            let offset = grouped(clock.ahead_ms.unsigned_abs());
            return failed(
                format!("The database of {region} is {offset} ms {direction} the leader"),
                "The sale would open at another moment there. On the machine whose clock is wrong:",
                Some("sudo chronyc makestep"),
            );
        }
        self.lacking("the clock", |node| node.clock.is_some()).unwrap_or_else(|| {
            let offsets = clocks()
                .map(|(_, clock)| clock.ahead_ms.unsigned_abs().saturating_add(clock.error_ms));
            let most_ms = grouped(offsets.max().unwrap_or_default());
            CheckOutcome::Passed(format!("All databases within {most_ms} ms of the leader"))
        })
    }

    fn certificates(&self) -> CheckOutcome {
        let of_nodes = self.nodes().filter_map(|(region, node)| {
            Some((node.certificate_expires_at?, format!("{} in {region}", node.node)))
        });
        let own = self.certificate_expires_at.map(|at| (at, "the leader".to_owned()));
        let needed = self.order.definition.sale_opens_at.max(self.sale.meta.as_of);
        let lacking = self.lacking("certificates", |node| node.certificate_expires_at.is_some());
        match (of_nodes.chain(own).min(), lacking) {
            (Some((at, owner)), _) if at < needed.plus_ms(CERTIFICATE_RESERVE_MS) => failed(
                format!("One of {owner} expires on {}", date_text(at)),
                "Certificates should last a week beyond the opening. Renew it:",
                Some(advice::CERTIFICATE_RENEW),
            ),
            (_, Some(open)) => open,
            (first, None) => CheckOutcome::Passed(format!(
                "Of nodes and leader: valid until {}",
                first.map(|(at, _)| date_text(at)).unwrap_or_default()
            )),
        }
    }

    fn reported(&self, check: OperatorCheck) -> CheckOutcome {
        let (valid, fix, command) = match check {
            OperatorCheck::Edges | OperatorCheck::Watch => {
                (HOURLY_CHECK_VALID, "Ask the edges:", advice::STATUS)
            }
            OperatorCheck::Books => (DAILY_CHECK_VALID, "Check all books:", advice::VERIFY),
            OperatorCheck::Backup => {
                (DAILY_CHECK_VALID, "Back up all regions:", advice::BACKUP_CREATE)
            }
            OperatorCheck::LoadTest => {
                (DAILY_CHECK_VALID, "Rehearse with a concert of its own:", advice::LOAD)
            }
        };
        let Some((age, report)) = self.reported.get(&check) else {
            let finding = "No result since this arbiter started".to_owned();
            return not_known(finding, fix, Some(command));
        };
        let text = format!("{}, {} ago", report.summary, duration_text(age.as_millis() as u64));
        if !report.passed {
            failed(text, fix, Some(command))
        } else if *age > valid {
            not_known(format!("Too old: {text}"), fix, Some(command))
        } else {
            CheckOutcome::Passed(text)
        }
    }
}
