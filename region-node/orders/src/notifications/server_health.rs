//! Tells a fault of the mail server from that of one mailbox. Pure.
//!
//! Many refusals do not say whose fault they are, and neither does a timeout. Each counts as the
//! server's until the server has accepted another mail, and then fails the first one again.

use super::sql::delivery::{DeliveryResult, UNAVAILABLE_SUFFIX};
use crate::limits::{
    MAIL_PROBE_INTERVAL, MAIL_PROBE_QUIET_INTERVAL, MAIL_PROBE_REPEAT, MAIL_REFUSAL_LIFE,
    MAIL_REFUSALS_KEPT_MAX,
};
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// Ends the text of a refusal that concerns no other mail. `is_recipient_blamed!` looks for it.
const ONLY_THIS_MAIL: &str = " (only this mail)";

/// The mail server accepts no mails from this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MailServerFault {
    /// The time since the first failure.
    pub lasted: Duration,
    /// The latest failure. Contains no address.
    pub answer: String,
}

struct OpenFault {
    since: Instant,
    last_failed_at: Instant,
    answer: String,
    /// Whether a login shows at once that it is over. For other faults, only an accepted mail does.
    ends_with_login: bool,
}

/// What a node has seen of its mail server.
pub(super) struct MailServerHealth {
    fault: Option<OpenFault>,
    used_at: Instant,
    has_logged_in: bool,
    accepted: u64,
    /// By `Message-ID`: a refusal without a cause, and the number of mails accepted before it.
    refusals: HashMap<String, (String, u64)>,
}

impl MailServerHealth {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            fault: None,
            used_at: now,
            has_logged_in: false,
            accepted: 0,
            refusals: HashMap::new(),
        }
    }

    pub(super) fn fault(&self, now: Instant) -> Option<MailServerFault> {
        let OpenFault { since, answer, .. } = self.fault.as_ref()?;
        Some(MailServerFault { lasted: now - *since, answer: answer.clone() })
    }

    /// Whether the server has been unused for so long that a login has to show its state.
    pub(super) fn needs_probe(&self, is_sale_near: bool, now: Instant) -> bool {
        let has_worked = self.has_logged_in || self.accepted > 0;
        let interval = match self.fault(now) {
            Some(fault) if fault.lasted < MAIL_PROBE_INTERVAL => MAIL_PROBE_REPEAT,
            None if has_worked && !is_sale_near => MAIL_PROBE_QUIET_INTERVAL,
            _ => MAIL_PROBE_INTERVAL,
        };
        now - self.used_at >= interval
    }

    pub(super) fn note_probe(&mut self, login: Result<(), String>, now: Instant) {
        self.used_at = now;
        match login {
            Ok(()) => self.note_login(now),
            Err(answer) => self.note_fault(&answer, true, now),
        }
    }

    /// Returns the result to record, which says so if the server refuses only this mail.
    pub(super) fn note_mail(
        &mut self,
        id: &str,
        result: DeliveryResult,
        now: Instant,
    ) -> DeliveryResult {
        match &result {
            DeliveryResult::Delivered => {
                (self.fault, self.accepted) = (None, self.accepted + 1);
                self.refusals.remove(id);
            }
            DeliveryResult::Failed(answer) if result.is_throttled() => {
                self.note_fault(answer, false, now);
            }
            DeliveryResult::Failed(answer) if !names_recipient(answer) => {
                if self.is_only_refusal(id, answer) {
                    // This does not put off the probe, which would show a new outage.
                    let answer = answer.trim_end_matches(UNAVAILABLE_SUFFIX);
                    return DeliveryResult::Failed(format!("{answer}{ONLY_THIS_MAIL}"));
                }
                if self.refusals.len() >= MAIL_REFUSALS_KEPT_MAX {
                    self.refusals.clear();
                }
                self.refusals.insert(id.to_owned(), (answer.clone(), self.accepted));
                self.note_fault(answer, result.is_unavailable(), now);
            }
            _ => self.note_login(now),
        }
        self.used_at = now;
        result
    }

    fn is_only_refusal(&self, id: &str, answer: &str) -> bool {
        let Some((former, accepted_before)) = self.refusals.get(id) else { return false };
        self.fault.is_none() && former == answer && *accepted_before < self.accepted
    }

    /// In a quiet shop, no accepted mail may follow the refusal of one address.
    fn note_login(&mut self, now: Instant) {
        self.has_logged_in = true;
        self.fault.take_if(|it| it.ends_with_login || now - it.last_failed_at > MAIL_REFUSAL_LIFE);
    }

    fn note_fault(&mut self, answer: &str, ends_with_login: bool, now: Instant) {
        let since = self.fault.as_ref().map_or(now, |fault| fault.since);
        let answer = answer.to_owned();
        self.fault = Some(OpenFault { since, last_failed_at: now, answer, ends_with_login });
    }
}

/// The statuses of `is_recipient_blamed!`.
fn names_recipient(answer: &str) -> bool {
    [".1.1", ".1.2", ".2.1", ".2.2"].iter().any(|status| answer.ends_with(status))
        && !answer.contains(" 554 ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use DeliveryResult::{Delivered, Failed, Refused};

    fn answered(codes: &str) -> DeliveryResult {
        Failed(format!("the mail server answered {codes}"))
    }

    #[test]
    fn only_a_fault_of_the_server_counts_and_a_login_does_not_end_a_refusal() {
        for (result, is_fault, outlasts_login) in [
            (DeliveryResult::unavailable("Connection refused"), true, false),
            (DeliveryResult::throttled("the mail server answered 550 5.4.5"), true, true),
            (answered("554"), true, true),
            (answered("554 5.2.2"), true, true),
            (answered("452 4.2.2"), false, false),
            (Refused("the mail server answered 550 5.1.1".into()), false, false),
        ] {
            let now = Instant::now();
            let mut health = MailServerHealth::new(now);
            health.note_mail("a", result.clone(), now);
            assert_eq!(health.fault(now).is_some(), is_fault, "{result:?}");
            health.note_probe(Ok(()), now);
            assert_eq!(health.fault(now).is_some(), outlasts_login, "{result:?}");
            health.note_mail("b", Delivered, now);
            assert_eq!(health.fault(now), None);
        }
    }

    #[test]
    fn a_refusal_without_a_cause_is_that_of_the_mailbox_while_other_mails_leave() {
        let now = Instant::now();
        let mut health = MailServerHealth::new(now);
        for (id, result, recorded, is_fault) in [
            ("a", answered("550"), answered("550"), true),
            ("a", answered("550"), answered("550"), true),
            ("b", Delivered, Delivered, false),
            ("a", answered("550"), answered("550 (only this mail)"), false),
            ("a", answered("550"), answered("550 (only this mail)"), false),
            ("c", answered("550"), answered("550"), true),
            ("a", answered("550"), answered("550"), true),
        ] {
            assert_eq!(health.note_mail(id, result, now), recorded);
            assert_eq!(health.fault(now).is_some(), is_fault);
        }
    }

    #[test]
    fn a_timeout_is_that_of_one_mail_while_others_leave_and_logins_succeed() {
        let (start, timeout) = (Instant::now(), DeliveryResult::unavailable("no answer"));
        let mut health = MailServerHealth::new(start);
        assert_eq!(health.note_mail("a", timeout.clone(), start), timeout);
        health.note_probe(Ok(()), start);
        assert_eq!(health.note_mail("a", timeout.clone(), start), timeout);
        health.note_mail("b", Delivered, start);

        let now = start + MAIL_PROBE_INTERVAL;
        let recorded = health.note_mail("a", timeout.clone(), now);
        assert_eq!(recorded, Failed("no answer (only this mail)".into()));
        assert_eq!((health.fault(now), health.needs_probe(true, now)), (None, true));
        health.note_probe(Err("down".into()), now);
        assert_eq!(health.note_mail("a", timeout.clone(), now), timeout);
    }

    #[test]
    fn a_login_ends_a_refusal_that_has_not_come_again_for_ten_minutes() {
        let start = Instant::now();
        let at = |minutes: u64| start + Duration::from_mins(minutes);
        let mut health = MailServerHealth::new(start);
        for minute in [0, 5] {
            health.note_mail("a", answered("550 5.7.1"), at(minute));
        }
        for (minute, is_fault) in [(15, true), (16, false)] {
            health.note_probe(Ok(()), at(minute));
            assert_eq!(health.fault(at(minute)).is_some(), is_fault, "{minute}");
        }
    }

    #[test]
    fn a_working_server_is_probed_rarely_unless_a_sale_is_near() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let (mut health, mut probes) = (MailServerHealth::new(start), Vec::new());
        for second in 0..750 {
            if health.needs_probe(second >= 700, at(second)) {
                health.note_probe(Ok(()), at(second));
                probes.push(second);
            }
        }
        assert_eq!(probes, [30, 330, 630, 700, 730]);
    }

    #[test]
    fn an_unused_server_is_probed_and_a_new_fault_is_confirmed_sooner() {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let (mut health, mut probes) = (MailServerHealth::new(start), Vec::new());
        for second in 0..100 {
            if health.needs_probe(false, at(second)) {
                health.note_probe(Err("down".into()), at(second));
                probes.push(second);
            }
        }
        assert_eq!(probes, [30, 40, 50, 80]);
        assert_eq!(health.fault(at(100)).unwrap().lasted.as_secs(), 70);
    }
}
