//! `ops arbiter audit` for release afaddab: its commands, which only the arbiters' log has.

use anyhow::Result;
use arbiter_api::audit::OperatorAction;
use arbiter_api::{CommittedLogItem, CommittedLogPage};
use cluster::arbiter_client::ArbiterClient;

/// Fills a list up to `last` commands with earlier ones of afaddab. The oldest comes first.
pub(crate) async fn with_old_commands(
    arbiters: &ArbiterClient,
    actions: Vec<OperatorAction>,
    last: usize,
    is_wanted: impl Fn(&OperatorAction) -> bool,
) -> Result<Vec<OperatorAction>> {
    let mut listed = Vec::new();
    let mut next = (actions.len() < last).then_some(0_u64);
    while let Some(after) = next {
        let page: CommittedLogPage = arbiters.get(&format!("/v1/log?after={after}")).await?;
        // Converted entries precede all others.
        let more_may_follow = page.entries.iter().all(|item| item.converted);
        next = page.next_after.filter(|next| more_may_follow && *next > after);
        let commands = page.entries.into_iter().filter_map(old_command);
        listed.extend(commands.filter(&is_wanted));
    }

    listed.extend(actions);
    Ok(listed.split_off(listed.len().saturating_sub(last)))
}

fn old_command(item: CommittedLogItem) -> Option<OperatorAction> {
    let CommittedLogItem { index, proposed_at, who, work, converted, .. } = item;
    Some(OperatorAction {
        number: 0,
        at: proposed_at,
        who: who.filter(|_| converted)?,
        order: work["request"]["order"].to_string(),
        refused: false,
        said: format!("entry {index} of release afaddab, which recorded no result"),
        concerts: String::new(),
        concerts_version: 0,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_converted_requests_are_taken_from_the_log() {
        let listed = |who: Option<&str>, converted: bool| {
            let item = json!({
                "index": 7, "term": 2, "proposed_at": "2026-01-01T00:00:00Z", "who": who,
                "work": {"request": {"order": {"transfer": {"to": 2}}}}, "converted": converted,
            });
            json!(old_command(serde_json::from_value(item).unwrap()))
        };
        let command = listed(Some("ann"), true);
        assert_eq!(command["said"], "entry 7 of release afaddab, which recorded no result");
        assert_eq!(command["order"], r#"{"transfer":{"to":2}}"#);
        assert!(listed(Some("ann"), false).is_null() && listed(None, true).is_null());
    }
}
