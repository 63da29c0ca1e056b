//! The bodies that receivers of the alerts' webhook expect.

use super::limits::{DISCORD_TEXT_MAX_BYTES, TEXT_MAX_BYTES};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use url::Url;

/// `alerts.webhook_format`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum WebhookFormat {
    /// All fields of the alert. Slack and Mattermost show its `text`.
    Full,
    /// Only the field `text`, because Google Chat refuses unknown ones.
    Text,
    /// All fields, and an Adaptive Card for a workflow of Microsoft Teams.
    Teams,
    Discord,
    /// The text itself, as for ntfy.
    Plain,
}

impl WebhookFormat {
    /// The format of the service at this address.
    pub(super) fn of(url: &Url) -> Self {
        let host = format!(".{}", url.host_str().unwrap_or_default());
        let is_at = |domains: &[&str]| domains.iter().any(|domain| host.ends_with(domain));
        if is_at(&[".chat.googleapis.com"]) {
            Self::Text
        } else if is_at(&[".logic.azure.com", ".api.powerplatform.com"]) {
            Self::Teams
        } else if is_at(&[".discord.com", ".discordapp.com"]) {
            if url.path().ends_with("/slack") { Self::Full } else { Self::Discord }
        } else if is_at(&[".ntfy.sh"]) {
            Self::Plain
        } else {
            Self::Full
        }
    }

    /// The content type and the body for an alert with these fields and this text.
    pub(super) fn body(self, mut fields: Value, text: &str) -> (&'static str, String) {
        let json = match self {
            Self::Full => fields,
            Self::Text => json!({ "text": shorten(text, TEXT_MAX_BYTES) }),
            Self::Teams => {
                // A card's text is Markdown, in which a single line end does not count.
                let lines = text.lines().filter(|line| !line.is_empty());
                let blocks = lines.map(|it| json!({"type": "TextBlock", "text": it, "wrap": true}));
                let body = Vec::from_iter(blocks);
                fields["type"] = json!("message");
                fields["attachments"] = json!([{
                    "contentType": "application/vnd.microsoft.card.adaptive",
                    "content": {"type": "AdaptiveCard", "version": "1.2", "body": body},
                }]);
                fields
            }
            Self::Discord => json!({ "content": shorten(text, DISCORD_TEXT_MAX_BYTES) }),
            Self::Plain => return ("text/plain; charset=utf-8", shorten(text, TEXT_MAX_BYTES)),
        };
        ("application/json", json.to_string())
    }
}

/// The beginning of a text, with an ellipsis in place of the rest.
pub(super) fn shorten(text: &str, max_bytes: usize) -> String {
    if text.len() <= max_bytes {
        return text.to_owned();
    }
    format!("{}…", &text[..text.floor_char_boundary(max_bytes - '…'.len_utf8())])
}

#[cfg(test)]
mod tests {
    use super::*;
    use WebhookFormat::{Discord, Full, Plain, Teams, Text};

    #[test]
    fn a_known_service_gets_its_format_without_a_setting() {
        for (address, expected) in [
            ("hooks.slack.com/services/T/B/x", Full),
            ("chat.googleapis.com/v1/spaces/A/messages?key=k", Text),
            ("prod-1.westeurope.logic.azure.com:443/workflows/1", Teams),
            ("a.b.environment.api.powerplatform.com/powerautomate/1", Teams),
            ("discord.com/api/webhooks/1/x", Discord),
            ("discord.com/api/webhooks/1/x/slack", Full),
            ("ntfy.sh/topic", Plain),
            ("myntfy.sh/topic", Full),
        ] {
            let url = format!("https://{address}").parse().unwrap();
            assert_eq!(WebhookFormat::of(&url), expected, "{address}");
        }
    }

    #[test]
    fn each_format_has_the_text_where_its_service_reads_it() {
        let text = "ALARM: Full.\n\nNext step";
        let json = |format: WebhookFormat| {
            serde_json::from_str::<Value>(&format.body(json!({"id": 1}), text).1).unwrap()
        };
        assert_eq!(json(Full), json!({"id": 1}));
        assert_eq!(json(Text), json!({"text": text}));
        assert_eq!(json(Discord), json!({"content": text}));
        assert_eq!(Plain.body(json!({}), text), ("text/plain; charset=utf-8", text.to_owned()));

        let teams = json(Teams);
        assert_eq!((&teams["id"], &teams["type"]), (&json!(1), &json!("message")));
        assert_eq!(teams["attachments"][0]["content"]["body"][1]["text"], "Next step");
    }

    #[test]
    fn a_long_text_is_cut_between_letters_to_the_limit_of_its_service() {
        let body: Value =
            serde_json::from_str(&Discord.body(json!({}), &"é".repeat(3_000)).1).unwrap();
        assert_eq!(body["content"], "é".repeat(998) + "…");
    }
}
