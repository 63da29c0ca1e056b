"""The promoter in Chromium, by WebDriver. The passkey is in passkey.json between two calls."""

import contextlib
import datetime
import json
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

CONSOLE = "https://office.example.org/console"
PASSKEY = Path("passkey.json")
PATIENCE_S = 30


def repeat(step: Callable[[], Any]) -> Any:
    """While the driver starts or a page loads."""
    deadline = time.time() + PATIENCE_S
    while time.time() < deadline:
        with contextlib.suppress(OSError):
            return step()
        time.sleep(0.3)
    return step()


class Browser:
    def __init__(self) -> None:
        self.url = "http://127.0.0.1:9515/session"
        options = {"args": ["--headless", "--no-sandbox", "--window-size=1280,1000"]}
        wish = {"capabilities": {"alwaysMatch": {"goog:chromeOptions": options}}}
        self.url += "/" + repeat(lambda: self.call("", wish))["sessionId"]
        abilities = ["hasResidentKey", "hasUserVerification", "isUserVerified"]
        device = {"protocol": "ctap2", "transport": "usb", **dict.fromkeys(abilities, True)}
        self.device = "/webauthn/authenticator/" + self.call("/webauthn/authenticator", device)

    def call(self, path: str, body: object = None, method: str | None = None) -> Any:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.url + path, data, method=method)
        return json.load(urllib.request.urlopen(request, timeout=PATIENCE_S))["value"]

    def act(self, xpath: str, action: str = "/text", body: object = None) -> Any:
        def step() -> Any:
            (element,) = self.call("/element", {"using": "xpath", "value": xpath}).values()
            return self.call(f"/element/{element}{action}", body)

        try:
            return repeat(step)
        except OSError as error:
            raise SystemExit(f"{xpath}: {error}, at this page:\n{self.act('//body')}") from None

    def find(self, tag: str, text: str) -> None:
        print(self.act(f"//{tag}[contains(., '{text}')]"))

    def tap(self, tag: str, text: str) -> None:
        self.act(f"//{tag}[contains(., '{text}')]", "/click", {})

    def fill(self, texts: dict[str, str]) -> None:
        """Sets the values, because the keys of a date depend on the browser's language."""
        for name, text in texts.items():
            self.act(f"//*[@id='{name}']")
            script = "document.getElementById(arguments[0]).value = arguments[1]"
            self.call("/execute/sync", {"script": script, "args": [name, text]})


def publish(browser: Browser) -> None:
    browser.call("/url", {"url": sys.argv[2]})
    browser.tap("button", "Make a passkey")
    browser.tap("a", "Halls")
    PASSKEY.write_text(json.dumps(browser.call(browser.device + "/credentials")[0]))

    hall = Path("hall.csv").resolve()
    seats = [f"{seat // 50 + 1},{seat % 50 + 1},A\n" for seat in range(5_000)]
    hall.write_text("row,seat,category\n" + "".join(seats))
    browser.fill({"name": "Arena"})
    browser.act("//*[@id='hall']", "/value", {"text": str(hall)})
    browser.tap("button", "Preview the hall")
    browser.tap("button", "Store this hall")
    browser.tap("a", "New concert in this hall")

    today = datetime.datetime.now(datetime.UTC).date()
    day = datetime.timedelta(days=1)
    browser.fill(
        {
            "title": "Autumn",
            "venue": "Arena",
            "description": "One night only.",
            "time_zone": "Europe/Berlin",
            "starts_at": f"{today + 30 * day}T20:00",
            "sale_opens_at": f"{today - day}T10:00",
            "vat_rate": "19",
            "tier-0-price": "20.00",
            "hold_ms": "1m",
            "waiting_list_hold_ms": "10m",
        }
    )
    browser.tap("button", "Publish")
    browser.find("h1", "On sale")


def review(browser: Browser) -> None:
    browser.call(browser.device + "/credential", json.loads(PASSKEY.read_text()))
    browser.call("/url", {"url": f"{CONSOLE}/concerts/autumn/review"})
    browser.tap("button", "Log in with a passkey")
    browser.find("h3", "One card or account")
    browser.tap("button", "Cancel the ticked orders")
    browser.tap("button", "Cancel and refund")
    browser.find("*[@role='status']", "orders are cancelled")


with subprocess.Popen(["chromedriver", "--port=9515", "--silent"]) as driver:
    try:
        chromium = Browser()
        try:
            {"publish": publish, "review": review}[sys.argv[1]](chromium)
        finally:
            chromium.call("", method="DELETE")
    finally:
        driver.terminate()
