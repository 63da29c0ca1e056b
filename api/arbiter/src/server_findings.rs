//! The faults that servers measure themselves: their thresholds, and their words in the list of
//! [findings](crate::findings).

use std::collections::{BTreeMap, BTreeSet};

use region_api::ConcertName;
use region_api::wire::{ServerFinding, ServerFindingKind as Kind};

use crate::{
    advice,
    limits::{DISK_NOTE_RATIO, DISK_URGENT_RATIO, QUOTED_CAUSES_MAX},
    overview::ConsoleAlarm,
};

/// The name under which nodes report a contradicted clock among their unsafe settings.
pub const CLOCK_SETTING: &str = "clock";

const MAIL_HEADING: &str = "Mails do not leave";
const HUMAN_CHECK_HEADING: &str = "The check for bots does not work";
const REFUNDS_HEADING: &str = "Refunds have failed";

/// The days before its end from which a kind of certificate is a finding.
#[derive(Clone, Copy)]
pub struct CertificateReserve {
    pub note_days: u64,
    pub urgent_days: u64,
}

impl CertificateReserve {
    /// The daily renewal begins 60 days before the end.
    pub const INTERNAL: Self = Self { note_days: 30, urgent_days: 7 };
    /// ACME clients renew a certificate of 45 days or more earlier. Some last only days.
    pub const PUBLIC: Self = Self { note_days: 14, urgent_days: 2 };

    pub fn judge(self, name: &str, remaining_s: i64) -> Option<ServerFinding> {
        let (days, cause) = match u64::try_from(remaining_s).map(|left_s| left_s / 86_400) {
            Ok(days) => (days, format!("{name} expires within {} h", remaining_s / 3_600 + 1)),
            Err(_) => (0, format!("{name} has expired")),
        };
        let cause = if days > 1 { format!("{name} expires in {days} days") } else { cause };
        let is_urgent = days < self.urgent_days;
        let finding = ServerFinding { kind: Kind::Certificate, is_urgent, cause };
        (days < self.note_days).then_some(finding)
    }
}

/// The finding for a disk with this free share, if it needs one.
pub fn judge_disk(free_ratio: f64, cause: String) -> Option<ServerFinding> {
    let is_urgent = free_ratio < DISK_URGENT_RATIO;
    (free_ratio < DISK_NOTE_RATIO).then_some(ServerFinding { kind: Kind::Disk, is_urgent, cause })
}

/// One alarm for each kind and urgency. Each finding comes with its place, such as a region.
pub fn describe<'a>(
    found: impl IntoIterator<Item = (&'a str, &'a ServerFinding)>,
) -> Vec<ConsoleAlarm> {
    let mut groups: BTreeMap<_, (BTreeSet<&str>, BTreeSet<&str>)> = BTreeMap::new();
    for (place, finding) in found {
        let (places, causes) = groups.entry((!finding.is_urgent, finding.kind)).or_default();
        places.insert(place);
        causes.insert(finding.cause.trim_end_matches('.'));
    }

    let mut alarms = Vec::new();
    for ((is_note, kind), (places, causes)) in groups {
        let places = Vec::from_iter(places);
        let mut alarm = in_words(kind, !is_note, &places);
        if matches!(kind, Kind::HumanCheck | Kind::UnpaidHolds) {
            let names = causes.iter().filter_map(|it| ConcertName::new(it.split_once(':')?.0).ok());
            let names = BTreeSet::from_iter(names);
            alarm.command = alarm.command.map(|command| advice::about_any(&command, names));
        }
        let causes = Vec::from_iter(causes.into_iter().take(QUOTED_CAUSES_MAX)).join("; ");
        alarm.meaning =
            format!("{} Cause: {causes}.", alarm.meaning).replace(char::is_control, " ");
        alarms.push(alarm);
    }
    alarms
}

/// Whether the text of a finding is about something that a purchase does not need.
pub fn spares_purchases(text: &str) -> bool {
    let heading = text.split(". ").next().unwrap_or_default();
    [MAIL_HEADING, HUMAN_CHECK_HEADING, REFUNDS_HEADING].iter().any(|it| heading.starts_with(it))
        || heading.contains("backup")
}

fn in_words(kind: Kind, is_urgent: bool, places: &[&str]) -> ConsoleAlarm {
    const FREE_SPACE: &str = "Enlarge the disk, or remove old backups and journals from it. Never \
                              remove files of PostgreSQL, Redis or an arbiter.";
    let listed = places.join(", ");
    let (heading, meaning, next_step, command) = match kind {
        Kind::DatabaseFull => (
            "The disk of PostgreSQL is full",
            "Buyers there keep their places, but get no tickets and cannot pay.",
            FREE_SPACE,
            None,
        ),
        Kind::Disk => (
            if is_urgent { "A disk is almost full" } else { "A disk is filling up" },
            "Its servers stop working when it is full.",
            FREE_SPACE,
            None,
        ),
        Kind::Clock if !is_urgent => (
            "Nothing checks the clock",
            "A wrong one would open sales early, end holds and delete data.",
            "When the other clocks are right again, remove the key and restart the nodes.",
            None,
        ),
        Kind::Clock => (
            "The clock is wrong",
            "Buyers there keep their places, but get no tickets.",
            "Run `sudo chronyc makestep` on that machine, and the sale continues by itself. This \
             compares all clocks:",
            Some(advice::DOCTOR),
        ),
        Kind::Mail => (
            MAIL_HEADING,
            "Buyers get no tickets, offers or codes by mail. The mails wait.",
            "Start the mail server, or correct its login, sender or quota. This lists the mails:",
            Some(advice::MAIL_LIST),
        ),
        Kind::Certificate => (
            if is_urgent { "A certificate is at its end" } else { "A certificate expires soon" },
            "Without it, servers or buyers cannot connect.",
            "Renew it. This says how, for each certificate:",
            Some(advice::DOCTOR),
        ),
        Kind::Refunds => (
            REFUNDS_HEADING,
            "Buyers are owed money that no node sends.",
            "Send each again, or pay it in another way. This lists them with their reasons:",
            Some(advice::REFUND_LIST),
        ),
        Kind::HumanCheck => (
            HUMAN_CHECK_HEADING,
            "New buyers cannot join the concerts that demand it. All others keep their places.",
            "Correct [human_check] at the nodes. If its provider is away, turn the check off, \
             which acts within seconds:",
            Some(advice::HUMAN_CHECK_OFF),
        ),
        Kind::UnpaidHolds => (
            "Most holds end unpaid",
            "A program may be keeping tickets from the buyers who wait.",
            "If payments work, shorten the time to pay, and check new buyers for bots. The nodes \
             need [human_check] for that:",
            Some(advice::HUMAN_CHECK_ON),
        ),
        // The provider's fault has its words among the faults of regions.
        Kind::Provider | Kind::Other => (
            "A server reports a fault",
            "This program is older than that server.",
            "Run this with the server's release:",
            Some(advice::STATUS),
        ),
    };
    ConsoleAlarm {
        is_urgent,
        heading: format!("{heading} in {listed}"),
        meaning: meaning.to_owned(),
        next_step: next_step.to_owned(),
        command: command.map(str::to_owned),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vitals::NodeVitals;
    use serde_json::json;

    #[test]
    fn a_disk_and_a_certificate_get_a_note_before_they_are_urgent() {
        let disk = |ratio| judge_disk(ratio, String::new()).map(|it| it.is_urgent);
        assert_eq!([0.15, 0.149, 0.049].map(disk), [None, Some(false), Some(true)]);

        let shop = |days: i64| CertificateReserve::PUBLIC.judge("shop", days * 86_400);
        let urgency = [14, 13, 1, -1].map(|days| shop(days).map(|it| it.is_urgent));
        assert_eq!(urgency, [None, Some(false), Some(true), Some(true)]);
        assert_eq!(shop(-1).unwrap().cause, "shop has expired");
    }

    #[test]
    fn places_share_an_alarm_and_a_kind_of_a_later_release_is_shown_too() {
        let vitals = json!({"findings": [
            {"kind": "mail", "is_urgent": true, "cause": "refused"},
            {"kind": "weather", "is_urgent": false, "cause": "hail"},
        ]});
        let found = serde_json::from_value::<NodeVitals>(vitals).unwrap().findings;
        let alarms = describe([("west", &found[1]), ("west", &found[0]), ("east", &found[0])]);
        let [mail, other] = &alarms[..] else { panic!("{alarms:?}") };
        assert_eq!(mail.heading, "Mails do not leave in east, west");
        assert!(mail.is_urgent && mail.meaning.ends_with(" Cause: refused."), "{mail:?}");
        assert!(!other.is_urgent && other.meaning.ends_with("hail."), "{other:?}");
        assert_eq!([mail, other].map(|it| spares_purchases(&it.heading)), [true, false]);
    }
}
