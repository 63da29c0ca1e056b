//! A phone: Chromium with a small touch screen, driven through WebDriver.
//!
//! Taps and texts use the protocol of the developer tools, because WebDriver's own clicks need the
//! scripts of the page.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use harness::StateWait;
use harness::local::{free_port, tail};
use nix::sys::signal::{Signal, killpg};
use nix::sys::wait::waitpid;
use nix::unistd::Pid;
use rcgen::{KeyPair, PublicKeyData as _};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::net::Ipv4Addr;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::{Duration, Instant};
use url::Url;

use super::accessibility;

/// Longest time for a page to change.
const PATIENCE: Duration = Duration::from_secs(40);

/// Most bytes of a page with its files, compressed.
const PAGE_MAX_BYTES: u64 = 30_000;
/// The page, its style sheet and script. Draws, gates and challenges each add a script.
const PAGE_MAX_REQUESTS: u64 = 5;

/// The script of [`WebPhone::find`].
const FIND: &str = "
const [selector, text] = arguments;
const found = [...document.querySelectorAll(selector)]
    .find(element => element.textContent.includes(text) && element.checkVisibility());
if (!found) return null;
found.scrollIntoView({ block: 'center', behavior: 'instant' });
// A link can have several lines, with gaps between them.
const { x, y, width, height } = found.getClientRects()[0];
return [x + width / 2, y + height / 2];";

/// Chromium's WebDriver server. Ends with its browsers when it is dropped.
struct BrowserDriver(Child);

impl Drop for BrowserDriver {
    fn drop(&mut self) {
        // The browser belongs to the driver's process group.
        let _ = killpg(Pid::from_raw(self.0.id() as i32), Signal::SIGKILL);
        let _ = self.0.wait();
        // Only processes that are waited for count in the test's processor time.
        while waitpid(Pid::from_raw(-(self.0.id() as i32)), None).is_ok() {}
    }
}

/// A key of a keyboard.
#[derive(Clone, Copy)]
pub(crate) enum Key {
    Tab,
    Enter,
    Space,
    Down,
}

/// A browser with one or more tabs.
pub(crate) struct WebPhone {
    client: reqwest::Client,
    /// Address of the WebDriver session.
    session: String,
    has_scripts: bool,
    /// Name of the screenshots.
    name: &'static str,
    photos: u32,
    _driver: BrowserDriver,
}

impl WebPhone {
    /// A folder for files that the browser reads or writes. Ubuntu's snap has a `/tmp` of its own.
    pub(crate) fn shared_folder() -> tempfile::TempDir {
        tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap()
    }

    /// Starts a browser that prefers this language.
    pub(crate) async fn start(name: &'static str, language: &str, has_scripts: bool) -> Self {
        Self::start_with(name, language, has_scripts, &[]).await
    }

    /// Starts a browser whose camera shows a film. It is read again whenever a page opens the
    /// camera.
    pub(crate) async fn with_camera(name: &'static str, film: &Path) -> Self {
        let camera = [
            "--use-fake-ui-for-media-stream",
            "--use-fake-device-for-media-stream",
            &format!("--use-file-for-fake-video-capture={}", film.display()),
        ];
        Self::start_with(name, "en", true, &camera).await
    }

    /// Starts a browser that accepts the certificates of a cluster's own authority.
    pub(crate) async fn for_operators(name: &'static str) -> Self {
        Self::start_with(name, "en", true, &["--ignore-certificate-errors"]).await
    }

    /// Starts a browser that trusts a server's key, and whose pages have `virtual_time.js`.
    pub(crate) async fn with_virtual_time(name: &'static str, key_file: &Path) -> Self {
        // After an ignored error of a certificate, Chromium would connect again and cache nothing.
        let key = KeyPair::from_pem(&std::fs::read_to_string(key_file).unwrap()).unwrap();
        let hash = STANDARD.encode(Sha256::digest(key.subject_public_key_info()));
        let trust = format!("--ignore-certificate-errors-spki-list={hash}");
        let phone = Self::start_with(name, "en", true, &[&trust]).await;
        let script = json!({ "source": include_str!("virtual_time.js") });
        phone.command("Page.addScriptToEvaluateOnNewDocument", script).await;
        phone
    }

    async fn start_with(
        name: &'static str,
        language: &str,
        has_scripts: bool,
        more_arguments: &[&str],
    ) -> Self {
        // The driver listens on this address only.
        let port = free_port(Ipv4Addr::LOCALHOST).unwrap();
        // The processes of a killed browser become children of the test.
        nix::sys::prctl::set_child_subreaper(true).unwrap();
        let log = tempfile::NamedTempFile::new().unwrap();
        let driver = Command::new("chromedriver")
            .arg(format!("--port={port}"))
            .stdout(log.as_file().try_clone().unwrap())
            .stderr(log.as_file().try_clone().unwrap())
            .process_group(0)
            .spawn()
            .expect("chromedriver is not installed: apt-get install chromium-driver");
        let mut driver = BrowserDriver(driver);
        let screen = json!({ "width": 390, "height": 844, "pixelRatio": 2, "touch": true });
        let language_argument = format!("--lang={language}");
        let arguments = [
            "--headless=new",
            "--no-sandbox",
            "--disable-dev-shm-usage",
            "--hide-scrollbars",
            // The address bar's popups and an emulated graphics card are two thirds of a start.
            "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup",
            "--disable-gpu",
            &language_argument,
        ];
        let arguments = [&arguments[..], more_arguments].concat();
        let options = json!({
            "args": arguments,
            // 2: no connections in advance, whose number varies.
            "prefs": { "intl.accept_languages": language, "net.network_prediction_options": 2 },
            "mobileEmulation": { "deviceMetrics": screen },
        });
        let browser = json!({ "browserName": "chrome", "goog:chromeOptions": options,
                              "goog:loggingPrefs": { "browser": "ALL" } });
        let capabilities = json!({ "capabilities": { "alwaysMatch": browser } });
        let client = common::http_client::builder().no_proxy().build().unwrap();
        let sessions = format!("http://127.0.0.1:{port}/session");
        let open = || {
            assert!(driver.0.try_wait().unwrap().is_none(), "chromedriver: {}", tail(log.path()));
            client.post(&sessions).json(&capabilities).send()
        };
        let answer = StateWait::at_most(PATIENCE).until_ok(open).await.unwrap();
        let opened: Value = answer.json().await.unwrap();
        let id = opened["value"]["sessionId"].as_str();
        let id = id.unwrap_or_else(|| panic!("Chromium does not start: {opened}"));
        let session = format!("{sessions}/{id}");
        let phone = Self { client, session, has_scripts, name, photos: 0, _driver: driver };
        phone.allow_scripts(has_scripts).await;
        phone
    }

    /// Sends a WebDriver command and returns its value.
    async fn send(&self, command: &str, parameters: Value) -> Value {
        let request = self.client.post(format!("{}/{command}", self.session)).json(&parameters);
        let answer: Value = request.send().await.unwrap().json().await.unwrap();
        answer["value"].clone()
    }

    /// Sends a command of the developer tools.
    pub(crate) async fn command(&self, name: &str, parameters: Value) -> Value {
        self.send("goog/cdp/execute", json!({ "cmd": name, "params": parameters })).await
    }

    pub(crate) async fn allow_scripts(&self, allowed: bool) {
        self.command("Emulation.setScriptExecutionDisabled", json!({ "value": !allowed })).await;
    }

    /// Lets no further page run its scripts.
    pub(crate) async fn turn_scripts_off(&mut self) {
        self.has_scripts = false;
        self.allow_scripts(false).await;
    }

    /// Runs a script as the developer tools do, also where pages may run none.
    pub(crate) async fn evaluate(&self, script: &str, values: Vec<Value>) -> Value {
        self.send("execute/sync", json!({ "script": script, "args": values })).await
    }

    pub(crate) async fn open(&self, address: &str) {
        self.send("url", json!({ "url": address })).await;
    }

    pub(crate) async fn reload(&self) {
        self.send("refresh", json!({})).await;
    }

    pub(crate) async fn go_back(&self) {
        self.send("back", json!({})).await;
    }

    pub(crate) async fn address(&self) -> Url {
        let answer = self.client.get(format!("{}/url", self.session)).send().await.unwrap();
        let answer: Value = answer.json().await.unwrap();
        answer["value"].as_str().unwrap().parse().unwrap()
    }

    /// Opens an address in a new tab and stays there.
    pub(crate) async fn open_in_new_tab(&self, address: &str) {
        let tab = self.send("window/new", json!({ "type": "tab" })).await;
        self.send("window", json!({ "handle": tab["handle"] })).await;
        self.allow_scripts(self.has_scripts).await;
        self.open(address).await;
    }

    /// Waits for the first visible element of this kind that contains the text. Returns the centre
    /// of its first line.
    pub(crate) async fn find(&self, selector: &str, text: &str) -> Value {
        let wait = StateWait::at_most(PATIENCE).every_ms(100);
        loop {
            let centre = self.evaluate(FIND, vec![selector.into(), text.into()]).await;
            if centre.is_array() {
                return centre;
            }
            assert!(
                wait.pause().await,
                "no {selector} with {text:?}: {}\nthe browser's console: {:#}",
                self.text().await,
                self.send("se/log", json!({ "type": "browser" })).await
            );
        }
    }

    /// Taps the first visible element of this kind that contains the text.
    pub(crate) async fn tap(&self, selector: &str, text: &str) {
        const IS_LIVE: &str = "return !!document.querySelector('main')?.dataset.poll";
        let centre = self.find(selector, text).await;
        if self.has_scripts && self.evaluate(IS_LIVE, vec![]).await == true {
            return self.tap_between_updates(selector, text).await;
        }
        for kind in ["mousePressed", "mouseReleased"] {
            let (x, y) = (&centre[0], &centre[1]);
            let tap = json!({ "type": kind, "x": x, "y": y, "button": "left", "clickCount": 1 });
            self.command("Input.dispatchMouseEvent", tap).await;
        }
    }

    /// Aims and taps in one script, because each update of a page can move the element.
    async fn tap_between_updates(&self, selector: &str, text: &str) {
        let arguments = json!([selector, text]);
        let script = format!(
            "document.elementFromPoint(...(function () {{ {FIND} }})(...{arguments}))
                .dispatchEvent(new MouseEvent('click', {{ bubbles: true, cancelable: true }}))"
        );
        let tap = json!({ "expression": script, "userGesture": true });
        let result = self.command("Runtime.evaluate", tap).await;
        assert!(result["exceptionDetails"].is_null(), "{selector} with {text:?}: {result}");
    }

    /// Taps a button that downloads a text file with this name, and returns its content.
    pub(crate) async fn download(&self, button: &str, name: &str) -> String {
        let folder = Self::shared_folder();
        let behavior = json!({ "behavior": "allow", "downloadPath": folder.path() });
        self.command("Browser.setDownloadBehavior", behavior).await;
        self.tap(":is(button, a[download])", button).await;
        let file = folder.path().join(name);
        tests::wait_until(name, async || file.metadata().is_ok_and(|it| it.len() > 0)).await;
        std::fs::read_to_string(file).unwrap()
    }

    /// Types a text into a field.
    pub(crate) async fn fill(&self, selector: &str, text: &str) {
        const FILL: &str = "document.querySelector(arguments[0]).value = arguments[1]";
        self.find(selector, "").await;
        self.evaluate(FILL, vec![selector.into(), text.into()]).await;
    }

    /// Chooses the file of an upload.
    pub(crate) async fn choose_file(&self, selector: &str, file: &Path) {
        self.find(selector, "").await;
        let expression = format!("document.querySelector({})", json!(selector));
        let field = self.command("Runtime.evaluate", json!({ "expression": expression })).await;
        let files = [file.canonicalize().unwrap()];
        let choice = json!({ "objectId": field["result"]["objectId"], "files": files });
        assert_eq!(self.command("DOM.setFileInputFiles", choice).await, json!({}));
    }

    /// Waits until a picture is loaded.
    pub(crate) async fn wait_for_picture(&self, selector: &str) {
        const IS_LOADED: &str = "return document.querySelector(arguments[0])?.naturalWidth > 0";
        let is_loaded = async || self.evaluate(IS_LOADED, vec![selector.into()]).await == true;
        tests::wait_until(selector, is_loaded).await;
    }

    /// Presses the tabulator key until the field, button or link with this text has the focus, and
    /// then `key`. Fails if the page does not show where the focus is.
    pub(crate) async fn press_at(&self, text: &str, key: Key) {
        const FOCUSED: &str = "
const focused = document.activeElement;
const text = (focused.labels?.[0] ?? focused).textContent.trim();
return [text, getComputedStyle(focused).outlineStyle];";
        let mut passed = Vec::new();
        loop {
            self.press(Key::Tab).await;
            let focused = self.evaluate(FOCUSED, vec![]).await;
            let found = focused[0].as_str().unwrap_or_default().to_owned();
            assert_ne!(focused[1], "none", "nothing shows that {found:?} has the focus");
            let is_there = found.contains(text);
            passed.push(found);
            if is_there {
                return self.press(key).await;
            }
            assert!(passed.len() < 50, "the keyboard does not reach {text:?} but {passed:?}");
        }
    }

    pub(crate) async fn press(&self, key: Key) {
        let (name, number, text) = match key {
            Key::Tab => ("Tab", 9, ""),
            Key::Enter => ("Enter", 13, "\r"),
            Key::Space => (" ", 32, " "),
            Key::Down => ("ArrowDown", 40, ""),
        };
        for kind in ["keyDown", "keyUp"] {
            let event = json!({ "type": kind, "key": name, "windowsVirtualKeyCode": number,
                                "text": if kind == "keyDown" { text } else { "" } });
            self.command("Input.dispatchKeyEvent", event).await;
        }
    }

    /// Applies the dark theme.
    pub(crate) async fn prefer_dark(&self) {
        let scheme = json!({ "name": "prefers-color-scheme", "value": "dark" });
        self.command("Emulation.setEmulatedMedia", json!({ "features": [scheme] })).await;
    }

    /// Applies the styles for paper.
    pub(crate) async fn preview_print(&self) {
        self.command("Emulation.setEmulatedMedia", json!({ "media": "print" })).await;
    }

    /// The visible text of the page.
    pub(crate) async fn text(&self) -> String {
        let text = self.evaluate("return document.body?.innerText ?? ''", vec![]).await;
        text.as_str().unwrap_or_default().to_owned()
    }

    /// Waits until the main heading contains this text.
    pub(crate) async fn wait_for_heading(&self, text: &str) {
        let wait = StateWait::at_most(PATIENCE).every_ms(100);
        loop {
            let heading = self.heading().await;
            if heading.contains(text) {
                return;
            }
            assert!(wait.pause().await, "no heading {text:?} but {heading:?}");
        }
    }

    /// Empty between two pages, where there is no document.
    async fn heading(&self) -> String {
        const HEADING: &str = "return document.querySelector('h1')?.innerText ?? ''";
        self.evaluate(HEADING, vec![]).await.as_str().unwrap_or_default().replace('\n', " ")
    }

    /// Like [`Self::wait_for_heading`], for a reservation's page that refreshes itself late or
    /// never. Waits for that page first, because a reload would cancel a form that is being sent.
    pub(crate) async fn reload_until_heading(&self, text: &str) {
        let has_arrived = async || self.address().await.path().starts_with("/r/");
        tests::wait_until("the browser shows a reservation", has_arrived).await;
        tests::wait_until(text, async || {
            self.reload().await;
            self.heading().await.contains(text)
        })
        .await;
    }

    /// Checks the current page for its size, for barriers, and for lines wider than a small screen,
    /// and takes a photo of it.
    pub(crate) async fn inspect(&mut self, state: &str) {
        self.photograph(state).await;
        self.check_width(state).await;
        self.command("Emulation.setDeviceMetricsOverride", screen(390)).await;
        self.check_large_text(state).await;
        // The policy of the page does not apply to the developer tools.
        self.allow_scripts(true).await;
        for colours in ["light", "dark"] {
            let scheme = json!({ "name": "prefers-color-scheme", "value": colours });
            self.command("Emulation.setEmulatedMedia", json!({ "features": [scheme] })).await;
            assert_eq!(self.find_barriers().await, json!([]), "{state}, {colours}");
        }
        self.command("Emulation.setEmulatedMedia", json!({ "features": [] })).await;
        self.allow_scripts(self.has_scripts).await;
        self.check_size(state).await;
    }

    /// Changes to the smallest screen, which the page must fit.
    async fn check_width(&self, state: &str) {
        // The door's scanner has a fixed position, so it does not widen the page.
        const WIDTH: &str = "
return Math.max(...[...document.querySelectorAll('html, #scanner')].map(box => box.scrollWidth))";
        self.command("Emulation.setDeviceMetricsOverride", screen(320)).await;
        let width = self.evaluate(WIDTH, vec![]).await;
        assert!(width.as_u64().unwrap() <= 320, "{state} is {width} pixels wide");
    }

    /// Checks that the current page fits a phone. Then checks it for barriers on an operator's
    /// screen, and takes a photo of it.
    pub(crate) async fn inspect_wide(&mut self, state: &str) {
        self.check_width(state).await;
        self.command("Emulation.setDeviceMetricsOverride", wide_screen()).await;
        if wants_photos() {
            std::fs::write(self.next_photo_file(state), self.take_photo(true).await).unwrap();
        }
        self.allow_scripts(true).await;
        assert_eq!(self.find_barriers().await, json!([]), "{state}");
        self.allow_scripts(self.has_scripts).await;
    }

    /// With text of twice the size, the page must fit the screen, and each text its box.
    async fn check_large_text(&self, state: &str) {
        const TOO_WIDE: &str = "
const root = document.documentElement;
root.style.fontSize = '200%';
const found = [root, ...document.querySelectorAll('h1, h2, p, button, label, dt, dd')]
    .filter(box => !box.closest('.visually-hidden') && box.scrollWidth > box.clientWidth + 1)
    .map(box => `${box.scrollWidth} in ${box.clientWidth} pixels: ${box.outerHTML.slice(0, 120)}`);
root.style.fontSize = '';
return found;";
        assert_eq!(self.evaluate(TOO_WIDE, vec![]).await, json!([]), "{state}, text at 200 %");
    }

    async fn find_barriers(&self) -> Value {
        let axe_core = accessibility::AXE_CORE.as_str();
        let begun = Instant::now();
        loop {
            let search = json!({ "script": accessibility::FIND_BARRIERS, "args": [] });
            let found = self.send("execute/async", search).await;
            if found.is_array() || begun.elapsed() > PATIENCE {
                return found;
            }
            // The page has no axe-core yet, or has reloaded itself during the search.
            self.evaluate(axe_core, vec![]).await;
        }
    }

    /// Counts the files of the page and their bytes.
    async fn check_size(&self, state: &str) {
        // What a service worker answers has no compressed size. The seller decides about its
        // pictures, and about the provider of a check for humans.
        const SIZE: &str = "
if (performance.getEntriesByType('navigation')[0].workerStart > 0) return null;
const loaded = ['navigation', 'resource'].flatMap(kind => performance.getEntriesByType(kind))
    .filter(({ name }) => !name.includes('/human-check/'))
    .filter(({ initiatorType }) => !['fetch', 'img'].includes(initiatorType));
const sizes = new Map(loaded.map(({ name, encodedBodySize }) => [name, encodedBodySize]));
return [sizes.size, [...sizes.values()].reduce((sum, size) => sum + size, 0)];";
        let size = self.evaluate(SIZE, vec![]).await;
        if size.is_null() {
            return;
        }
        let [requests, bytes] = [0, 1].map(|index| size[index].as_u64().unwrap());
        assert!((1..=PAGE_MAX_REQUESTS).contains(&requests), "{state}: {requests} requests");
        assert!((500..=PAGE_MAX_BYTES).contains(&bytes), "{state}: {bytes} bytes");
    }

    fn next_photo_file(&mut self, state: &str) -> PathBuf {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../target/screenshots");
        std::fs::create_dir_all(&folder).unwrap();
        self.photos += 1;
        folder.join(format!("{}-{:02}-{state}.png", self.name, self.photos))
    }

    /// Takes photos of the current page on a phone and on a wide screen.
    pub(crate) async fn photograph(&mut self, state: &str) {
        if !wants_photos() {
            self.command("Emulation.setDeviceMetricsOverride", screen(390)).await;
            return;
        }
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let file = self.next_photo_file(state);
        self.evaluate("scrollTo(0, 0)", vec![]).await;
        std::fs::write(&file, self.take_photo(true).await).unwrap();
        self.command("Emulation.setDeviceMetricsOverride", screen(1280)).await;
        std::fs::write(file.with_extension("wide.png"), self.take_photo(true).await).unwrap();
        self.command("Emulation.setDeviceMetricsOverride", screen(390)).await;
        let picture = root.join(format!("docs/{}-{state}.png", self.name));
        if std::env::var_os("UPDATE_PICTURES").is_some() && picture.exists() {
            std::fs::write(picture, self.take_photo(false).await).unwrap();
        }
    }

    /// With `UPDATE_PICTURES`, takes `docs/{name}.png` again, scrolled to the element `top`.
    pub(crate) async fn illustrate(&self, name: &str, top: &str) {
        const SCROLL: &str = "
document.activeElement.blur();
scrollBy(0, document.querySelector(arguments[0]).getBoundingClientRect().top - 24)";
        if std::env::var_os("UPDATE_PICTURES").is_some() {
            self.command("Emulation.setDeviceMetricsOverride", wide_screen()).await;
            self.evaluate(SCROLL, vec![top.into()]).await;
            let file = format!("{}/../docs/{name}.png", env!("CARGO_MANIFEST_DIR"));
            std::fs::write(file, self.take_photo(false).await).unwrap();
        }
    }

    /// Takes a photo of what the screen shows without scrolling.
    pub(crate) async fn photograph_screen(&mut self, state: &str) {
        if wants_photos() {
            std::fs::write(self.next_photo_file(state), self.take_photo(false).await).unwrap();
        }
    }

    async fn take_photo(&self, whole_page: bool) -> Vec<u8> {
        let parameters = json!({ "captureBeyondViewport": whole_page });
        let photo = self.command("Page.captureScreenshot", parameters).await;
        STANDARD.decode(photo["data"].as_str().unwrap()).unwrap()
    }
}

/// No test reads the photos, and they take longer than all checks of a page.
fn wants_photos() -> bool {
    ["SCREENSHOTS", "UPDATE_PICTURES"].iter().any(|name| std::env::var_os(name).is_some())
}

fn wide_screen() -> Value {
    json!({ "width": 1440, "height": 900, "deviceScaleFactor": 1, "mobile": false })
}

fn screen(width: u32) -> Value {
    json!({ "width": width, "height": 844, "deviceScaleFactor": 2, "mobile": true })
}
