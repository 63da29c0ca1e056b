//! An owner and a colleague with passkeys, at an arbiter that does not lead.

use harness::TestCluster;
use serde_json::{Value, json};

use super::web_phone::WebPhone;

/// One browser for both people, whose devices change.
pub(super) struct TeamBrowser {
    browser: WebPhone,
    console: String,
    /// Chromium's virtual authenticators.
    owner_device: Value,
    colleague_device: Value,
}

/// A device that answers, until it is [put away](hold).
async fn add_device(browser: &WebPhone) -> Value {
    let options = json!({ "protocol": "ctap2", "transport": "usb", "hasResidentKey": true,
                          "hasUserVerification": true, "isUserVerified": true });
    let added = browser.command("WebAuthn.addVirtualAuthenticator", json!({ "options": options }));
    added.await["authenticatorId"].clone()
}

async fn hold(browser: &WebPhone, device: &Value, is_held: bool) {
    let presence = json!({ "authenticatorId": device, "enabled": is_held });
    browser.command("WebAuthn.setAutomaticPresenceSimulation", presence).await;
}

async fn follow_link(browser: &mut WebPhone, link: &str) {
    browser.open(link).await;
    browser.find(".lead", "Welcome, olivia. You are invited as admin.").await;
    browser.inspect_wide("invitation").await;

    // The first dialog is cancelled.
    const CANCEL_ONCE: &str = "
navigator.credentials.create = async () => {
    delete navigator.credentials.create;
    throw new DOMException('', 'NotAllowedError');
};";
    browser.evaluate(CANCEL_ONCE, vec![]).await;
    browser.tap("button", "Make a passkey").await;
    browser.find(".alarm", "was cancelled").await;
    browser.tap("button", "Make a passkey").await;
    browser.wait_for_heading("Concerts").await;

    browser.tap(".side a", "Passkeys").await;
    browser.find("th", "First passkey").await;
    browser.fill("#label", "The same device").await;
    browser.tap("button", "Add the passkey").await;
    browser.find(".alarm", "already has a passkey").await;
    browser.inspect_wide("passkeys").await;
}

/// Returns the link.
async fn invite_colleague(browser: &mut WebPhone) -> String {
    browser.tap(".side a", "Team").await;
    browser.fill("#name", "Kim Lee").await;
    browser.tap("label b", "Finance").await;
    browser.tap("label b", "Box office").await;
    browser.tap("button", "Make the link").await;
    browser.find("button", "Copy the link").await;
    browser.inspect_wide("invitation-link").await;
    let link = browser.evaluate("return document.querySelector('#link').value", vec![]).await;
    browser.tap("a", "Back to the team").await;
    browser.find("td .tag", "Invited").await;
    browser.inspect_wide("team").await;
    link.as_str().unwrap().to_owned()
}

async fn log_out(browser: &WebPhone) {
    browser.tap("button", "Log out").await;
    browser.find("button", "Log in with a passkey").await;
}

/// Ends with the owner's unsaved form for the colleague's roles.
pub(super) async fn found_team(cluster: &TestCluster, leader: u64, concert: &str) -> TeamBrowser {
    let follower = cluster.arbiters.iter().find(|arbiter| arbiter.member.id != leader).unwrap();
    let console = format!("{}/console", follower.console_url.as_ref().unwrap());
    let (operator, admin) = (cluster.operator().unwrap(), json!({ "roles": ["admin"] }));
    let invited: Value = operator.post("/v1/team/olivia/invitation", &admin).await.unwrap();
    let secret = invited["link"].as_str().unwrap().split_once('#').unwrap().1;

    let mut browser = WebPhone::start("team", "en", true).await;
    // The link of a local cluster needs no passkey and no click.
    let local: Value = operator.post("/v1/local-link", &json!({})).await.unwrap();
    browser.open(local["link"].as_str().unwrap()).await;
    browser.find(".side form", "local-admin (admin)").await;
    log_out(&browser).await;

    browser.command("WebAuthn.enable", json!({})).await;
    let owner_device = add_device(&browser).await;
    follow_link(&mut browser, &format!("{console}/invitation#{secret}")).await;
    let link = invite_colleague(&mut browser).await;
    log_out(&browser).await;

    hold(&browser, &owner_device, false).await;
    let colleague_device = add_device(&browser).await;
    browser.open(&link).await;
    browser.tap("button", "Make a passkey").await;
    browser.find(".side form", "Kim-Lee (finance and box office)").await;
    log_out(&browser).await;
    browser.open(&link).await;
    browser.find(".alarm", "This link was used").await;
    browser.inspect_wide("used-invitation").await;

    // The login returns to the page that was wanted, which the nodes fill for a member.
    browser.open(&format!("{console}/concerts/{concert}/orders")).await;
    browser.inspect_wide("passkey-login").await;
    browser.tap("button", "Log in with a passkey").await;
    browser.find("tbody .row-link", "").await;
    assert!(browser.address().await.path().ends_with("/orders"));

    // A link on another site finds the session, though browsers send no cookie with it.
    browser.open(&format!("data:text/html,<a href='{console}/invoices'>Invoices</a>")).await;
    browser.evaluate("document.links[0].click()", vec![]).await;
    browser.wait_for_heading("Invoices").await;
    log_out(&browser).await;

    hold(&browser, &colleague_device, false).await;
    hold(&browser, &owner_device, true).await;
    browser.open(&format!("{console}/team/Kim-Lee")).await;
    browser.tap("button", "Log in with a passkey").await;
    browser.tap("label b", "Programme").await;
    browser.inspect_wide("member").await;
    TeamBrowser { browser, console, owner_device, colleague_device }
}

/// After the leader's death.
pub(super) async fn save_open_form_and_remove_colleague(team: &mut TeamBrowser) {
    let TeamBrowser { browser, console, owner_device, colleague_device } = team;
    browser.tap("button", "Save the roles").await;
    browser.find("th", "programme and finance and box office").await;

    // A form also outlasts its session.
    browser.tap("a", "Kim-Lee").await;
    browser.tap("label b", "Finance").await;
    browser.command("Network.clearBrowserCookies", json!({})).await;
    browser.tap("button", "Save the roles").await;
    browser.find("dialog h2", "Log in again").await;
    browser.inspect_wide("session-ended").await;
    browser.tap("dialog button", "Log in and send").await;
    browser.find("th", "programme and box office").await;

    browser.tap("a", "Kim-Lee").await;
    browser.tap("a", "Remove from the team").await;
    browser.tap("button", "Remove Kim-Lee").await;
    browser.find(".notice", "The member is removed").await;
    log_out(browser).await;
    hold(browser, owner_device, false).await;
    hold(browser, colleague_device, true).await;
    browser.tap("button", "Log in with a passkey").await;
    browser.find(".alarm", "This passkey is not known here").await;
    assert_eq!(browser.address().await.as_str(), format!("{console}/login"));
}
