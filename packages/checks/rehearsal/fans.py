"""The buyers. Each call is one phase; CONCERT.json has what they did and saw.

Files such as CONCERT.selling and CONCERT.restored are signals to and from rehearsal.sh.
"""

import asyncio
import json
import random
import sys
import time
import uuid
from collections import Counter
from collections.abc import Callable
from dataclasses import asdict, dataclass, field
from pathlib import Path
from urllib.parse import urlencode, urlsplit

from network import (
    ADDRESSES_PER_COUNTRY,
    PATIENCE_S,
    SHOP,
    SUBNETS,
    Answer,
    Json,
    Mailboxes,
    call_provider,
    figure,
    must_be_zero,
    new_clients,
    tally,
)

FANS = 20_000
ARRIVALS_S = 120
TOUTS = 60
LISTED = 200
# Half of the provider's 40 calls a second open payments.
ORDERS_PER_S_MAX = 20

clients = new_clients()


@dataclass
class Fan:
    concert: str
    number: int
    quantity: int
    is_tout: bool = False
    session: str = ""
    reservation: str = ""
    # Of the accepted join.
    region: str = ""
    joined_s: float = 0
    paid_s: float = 0
    # The reservation's last status, with its reason.
    outcome: str = ""
    # The seat of each ticket's code that the fan has ever seen.
    codes: dict[str, Json | None] = field(default_factory=dict)

    @property
    def nearest(self) -> str:
        return list(SUBNETS)[self.number % len(SUBNETS)]

    @property
    def email(self) -> str:
        return f"{self.concert}-{self.number}@fans.example.org"

    async def call(self, method: str, path: str, body: Json | str | None = None) -> Answer:
        client = clients[self.nearest][self.number % ADDRESSES_PER_COUNTRY]
        return await client.call(method, path, self.session, body)

    async def must(self, method: str, path: str, body: Json | str | None = None) -> Answer:
        answer = await self.call(method, path, body)
        assert answer.status < 300, f"{method} {path}: {answer.status} {answer.body[:300]!r}"
        return answer

    async def arrive(self) -> None:
        page = await self.must("GET", f"/concerts/{self.concert}")
        tally["page: " + page.headers["cache-status"]] += 1
        self.session = (await self.must("POST", "/v1/session", {})).json()["session"]
        wish = {"request_id": str(uuid.uuid4()), "quantity": self.quantity, "tiers": ["a"]}
        joined = await self.call("POST", f"/v1/concerts/{self.concert}/reservations", wish)
        if joined.status >= 300:
            assert b"problem:sold_out" in joined.body, f"join: {joined.body!r}"
            self.outcome = "sold out"
            return
        self.reservation, self.region = joined.json()["reservation"], joined.json()["region"]
        self.joined_s = time.time()
        await asyncio.sleep((joined.json().get("poll_after_ms") or 0) / 1000)
        await self.follow()

    async def follow(self) -> None:
        """Until the reservation has ended. Pays each of its holds once."""
        path, paid_hold = f"/v1/reservations/{self.reservation}", None
        deadline = time.time() + 2 * PATIENCE_S
        while (order := (await self.must("GET", path)).json())["status"] in ("queued", "held"):
            assert time.time() < deadline, f"still {order}"
            hold = order.get("hold_expires_at")
            blocks = self.is_tout and self.number % 6 == 5
            if hold and hold != paid_hold and not blocks and await self.pay(path):
                paid_hold = hold
            await asyncio.sleep(max(order.get("poll_after_ms") or 0, 1000) / 1000)
        self.outcome = f"{order['status']} {order.get('reason') or ''}".strip()
        for name in order["tickets"] if order["status"] == "sold" else []:
            ticket = (await self.must("GET", f"/v1/tickets/{name}")).json()
            self.codes[ticket["code"]] = ticket.get("seat")

    async def pay(self, path: str) -> bool:
        """On the provider's page. False if the hold has ended meanwhile."""
        # Some give their address only there.
        if self.number % 20:
            await self.call("PUT", path + "/contact", {"name": "A Fan", "email": self.email})
        wish = {"checkout": True, "return_url": f"https://{SHOP}/r/{self.reservation}"}
        opened = await self.call("POST", path + "/payment", wish)
        if opened.status != 200:
            tally[f"payment: {opened.status} {opened.body[:160]!r}"] += 1
            return False
        card = f"4{0 if self.is_tout else self.number + 1:015}"
        form = urlencode({"payment_method": "pm_card_visa", "number": card, "email": self.email})
        paid = await call_provider("POST", urlsplit(opened.json()["checkout_url"]).path, form=form)
        assert paid.status == 303, f"the provider's page: {paid.status}"
        self.paid_s = self.paid_s or time.time()
        Path(f"{self.concert}.selling").touch()
        return True


def load(concert: str) -> list[Fan]:
    return [Fan(**fan) for fan in json.loads(Path(f"{concert}.json").read_text())]


def save(fans: list[Fan]) -> None:
    Path(f"{fans[0].concert}.json").write_text(json.dumps([asdict(fan) for fan in fans]))
    outcomes = Counter(f"{fan.region}: {fan.outcome[:200]}" for fan in fans)
    for line, count in (outcomes + tally).most_common(40):
        print(f"{count:7} {line}")


async def until(is_done: Callable[[], bool]) -> None:
    async with asyncio.timeout(PATIENCE_S):
        while not is_done():
            await asyncio.sleep(0.5)


async def visit(fan: Fan, looks_again: asyncio.Task[None] | None = None) -> None:
    try:
        await fan.arrive()
        if looks_again and fan.outcome == "sold" and fan.region == "west":
            await looks_again
            await fan.follow()
    except (AssertionError, TimeoutError) as error:
        fan.outcome = f"failed: {error!r}"


def judge_answers(fans: list[Fan], sale: str) -> None:
    failed = sum(fan.outcome.startswith("failed") for fan in fans)
    lost = [it for it in fans if "region_lost" in it.outcome and it.region != "west"]
    must_be_zero(f"{sale}: buyers who ended with an error, or got no answer", failed)
    must_be_zero(f"{sale}: accepted joins that a surviving site has lost", len(lost))


async def trickle() -> None:
    """Three buyers a second, who must all get their ticket."""
    fans: list[Fan] = []
    async with asyncio.TaskGroup() as visits:
        while not Path("spring.stop").exists() and len(fans) < 3 * PATIENCE_S:
            fans.append(Fan("spring", len(fans), 1))
            visits.create_task(visit(fans[-1]))
            await asyncio.sleep(1 / 3)
    save(fans)
    figure("upgrade: buyers", len(fans))
    must_be_zero("upgrade: buyers without a ticket", sum(fan.outcome != "sold" for fan in fans))


async def rush() -> None:
    """Touts come first. Who has bought at west looks at the order again after its restore."""
    sizes = random.Random(1).choices([1, 2, 3, 4], [3, 5, 1, 1], k=FANS)
    fans = [Fan("autumn", number, 4, is_tout=True) for number in range(TOUTS)]
    fans += [Fan("autumn", TOUTS + number, size) for number, size in enumerate(sizes)]
    restored = asyncio.create_task(until(Path("autumn.restored").exists))
    began_s = time.time()
    async with asyncio.TaskGroup() as visits:
        for fan in fans:
            await asyncio.sleep(began_s + fan.number * ARRIVALS_S / len(fans) - time.time())
            visits.create_task(visit(fan, restored))
    save(fans)

    lost_s = Path("autumn.lost").stat().st_mtime
    figure("rush: fans; touts", f"{FANS}; {TOUTS}")
    figure("rush: until the last buyer has an answer", f"{time.time() - began_s:.0f} s")
    judge_answers(fans, "rush")
    mails = [it for it in Path("/var/mail/on-call/new").glob("*") if it.stat().st_mtime < lost_s]
    alerts = [mail for mail in mails if "Subject: Boxoffice TEST" not in mail.read_text()]
    must_be_zero("alerts before the fault", len(alerts))
    early = [fan for fan in fans if 0 < fan.joined_s < lost_s]
    share = sum(fan.region == fan.nearest for fan in early) / len(early)
    figure("joins in the nearest region, before the fault", f"{share:.0%}")
    figure("pages from the caches", f"{tally['page: nginx; detail=HIT'] / len(fans):.0%}")
    # The first seconds are left out, in which the arbiters divide the provider's calls.
    from_s = min(fan.paid_s for fan in fans if fan.paid_s) + 5
    rate = sum(from_s <= fan.paid_s < lost_s for fan in fans) / (lost_s - from_s)
    name = "orders a second ÷ the provider's limit, before the fault"
    figure(name, f"{rate / ORDERS_PER_S_MAX:.2f}", "0.85")
    moved = [it for it in fans if it.nearest == "west" != it.region and it.joined_s > lost_s]
    firsts = [
        min(fan.joined_s for fan in moved if fan.number % ADDRESSES_PER_COUNTRY == address)
        for address in range(ADDRESSES_PER_COUNTRY)
    ]
    name = "until buyers of west join elsewhere, from all their addresses"
    figure(name, f"{max(firsts) - lost_s:.0f} s", "30 s")
    restored_s = Path("autumn.restored").stat().st_mtime
    later = [fan.region == "west" for fan in fans if fan.paid_s > restored_s]
    figure("orders after the restore; of buyers who waited at west", f"{len(later)}; {sum(later)}")


LIST = "/v1/concerts/autumn/waiting-list"


def listed(fans: list[Fan]) -> list[Fan]:
    return [fan for fan in fans if fan.outcome == "rejected sold_out"][:LISTED]


async def enter_list() -> None:
    mailboxes = Mailboxes()

    async def enter(fan: Fan) -> None:
        entry = {"quantity": fan.quantity, "tiers": ["a"], "email": fan.email}
        await fan.must("PUT", LIST, entry | {"reservation": fan.reservation})

    def have_mails() -> bool:
        mailboxes.fetch()
        return all(fan.email in mailboxes.confirmations for fan in fans)

    fans = listed(load("autumn"))
    await asyncio.gather(*map(enter, fans))
    await until(have_mails)
    await asyncio.gather(*(it.must("POST", mailboxes.confirmations[it.email], "") for it in fans))


async def pay_offers() -> None:
    """Ends when no offer has come for 20 s."""
    fans, offered_s = load("autumn"), [time.time()]

    async def wait_for_offer(fan: Fan) -> None:
        while time.time() < offered_s[-1] + 20:
            if (entry := (await fan.must("GET", LIST)).json())["status"] == "offered":
                offered_s.append(time.time())
                fan.reservation = entry["reservation"]
                return await fan.follow()
            await asyncio.sleep(3)

    waiting = listed(fans)
    await asyncio.gather(*map(wait_for_offer, waiting))
    save(fans)
    bought = sum(len(fan.codes) for fan in waiting)
    figure("tickets that the waiting list has bought", bought)
    assert bought, "the waiting list got nothing"


if __name__ == "__main__":
    PHASES = {"trickle": trickle, "rush": rush, "enter-list": enter_list, "pay-offers": pay_offers}
    asyncio.run(PHASES[sys.argv[1]]())
