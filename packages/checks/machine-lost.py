"""The buyers and the door of machine-lost.sh. Each call is one phase; state.json connects them."""

import contextlib
import json
import re
import ssl
import sys
import threading
import time
import urllib.error
import urllib.request
import uuid
from collections.abc import Callable
from pathlib import Path
from typing import Any

SHOP = "https://tickets.example.org/v1/"
PROVIDER = "http://127.0.41.1:8090/"
SEATS = 20  # of the hall in machine-lost.sh
GROUP = 3
CROWD = 8
PATIENCE_S = 90
# Many times what a hold takes in a region that sells.
HALT_WATCH_S = 10

Json = dict[str, Any]
TLS = ssl.create_default_context(cafile="trusted.pem")
STATE_FILE = Path("state.json")
state: Json = json.loads(STATE_FILE.read_text()) if STATE_FILE.exists() else {}


class SoldOut(Exception):
    """The shop refuses a join at once."""


def call(url: str, token: str = "", body: Json | None = None, wait_s: int = PATIENCE_S) -> Any:
    """Like a buyer's client, repeats a request while the server is away or asks for that."""
    headers = {"Content-Type": "application/json"}
    if token:
        headers["Authorization"] = f"Bearer {token}"
    data = None if body is None else json.dumps(body).encode()
    deadline = time.monotonic() + wait_s
    while True:
        try:
            request = urllib.request.Request(url, data, headers)
            return json.load(urllib.request.urlopen(request, timeout=30, context=TLS))
        except urllib.error.HTTPError as error:
            problem = f"{url}: {error.code} {error.read().decode()}"
            if "problem:sold_out" in problem:
                raise SoldOut from None
            if error.code not in (429, 503):
                raise RuntimeError(problem) from None
        except OSError as error:
            problem = f"{url}: {error}"
        if time.monotonic() > deadline:
            raise TimeoutError(problem)
        time.sleep(1)


def wait(is_done: Callable[[], bool], wait_s: int = PATIENCE_S) -> bool:
    deadline = time.monotonic() + wait_s
    while time.monotonic() < deadline:
        # Faster polls would void a reservation.
        time.sleep(1)
        if is_done():
            return True
    return False


def secret(name: str) -> str:
    return Path("secrets", name).read_text().strip()


def join(wait_s: int = PATIENCE_S, concert: str = "play") -> Json:
    session = call(SHOP + "session", "", {}, wait_s)["session"]
    wish = {"request_id": str(uuid.uuid4()), "quantity": 1, "tiers": ["A"]}
    joined = call(f"{SHOP}concerts/{concert}/reservations", session, wish, wait_s)
    return {"session": session, "url": SHOP + "reservations/" + joined["reservation"]}


def have_left(buyers: list[Json], status: str) -> bool:
    for buyer in buyers:
        order = call(buyer["url"], buyer["session"])
        buyer["status"] = order["status"]
        for ticket in order["tickets"]:
            buyer["ticket"] = call(SHOP + "tickets/" + ticket, buyer["session"])
    return all(buyer["status"] != status for buyer in buyers)


def open_payments(buyers: list[Json]) -> list[Json]:
    """Returns the buyers who have got a hold."""
    wait(lambda: have_left(buyers, "queued"))
    holders = [buyer for buyer in buyers if buyer["status"] == "held"]
    for buyer in holders:
        buyer["payment"] = call(buyer["url"] + "/payment", buyer["session"], {})
    return holders


def new_holders(concert: str = "play") -> list[Json]:
    holders = open_payments([join(concert=concert) for _ in range(GROUP)])
    assert len(holders) == GROUP, "the first machine makes no holds"
    return holders


def pay(buyers: list[Json], email: str = "") -> None:
    for payment in (buyer["payment"] for buyer in buyers):
        url = f"{PROVIDER}v1/payment_intents/{payment['intent']}/confirm"
        form = f"client_secret={payment['client_secret']}&payment_method=pm_card_visa"
        urllib.request.urlopen(url, f"{form}&email={email}".encode(), timeout=30)


def buy(buyers: list[Json]) -> list[Json]:
    pay(buyers)
    wait(lambda: have_left(buyers, "held"))
    assert all(buyer["status"] == "sold" for buyer in buyers), "a payment bought no ticket"
    return buyers


def admits(buyer: Json) -> bool:
    code = {"code": buyer["ticket"]["code"]}
    door = call(SHOP + "tickets/check", secret("east-door-token"), code)
    return bool(door["valid"] and door["first_use"])


def refunds_of(buyers: list[Json]) -> list[int]:
    """Asks the provider, not the books."""
    refunds = call(PROVIDER + "control/refunds", secret("sandbox-control-token"))
    intents = [refund["intent"] for refund in refunds if refund["amount"] == 2000]
    return [intents.count(buyer["payment"]["intent"]) for buyer in buyers]


def before_backup() -> None:
    state["saved"] = buy(new_holders() + new_holders())
    state["saved"][0]["admissions"] = int(admits(state["saved"][0]))
    state["held"] = new_holders()


def after_backup() -> None:
    buy(state["held"])
    state["later"] = buy(new_holders())
    state["open"] = new_holders()


def before_continuing() -> None:
    pay(state["open"])
    state["early"] = []
    with contextlib.suppress(TimeoutError):
        state["early"] = [join(HALT_WATCH_S)]
        wait(lambda: have_left(state["early"], "queued"), HALT_WATCH_S)
    state["early_holds"] = sum(buyer.get("status") == "held" for buyer in state["early"])


def after_continuing() -> None:
    free = SEATS - len(state["saved"] + state["held"] + state["early"])
    state["new"] = buy(open_payments(state["early"] + [join() for _ in range(free)]))
    # The hall is full now, so this buyer must get nothing.
    with contextlib.suppress(SoldOut):
        state["new"] += buy(open_payments([join()]))
    lost = state["later"] + state["open"]
    wait(lambda: have_left(state["held"], "held") and all(refunds_of(lost)))


def count() -> None:
    # First, because such a ticket must not use up that of another buyer either.
    wrongly_admitted = sum(admits(buyer) for buyer in state["later"])
    admissions = [it.get("admissions", 0) + admits(it) + admits(it) for it in state["saved"]]
    paid = [buyer for buyer in state["held"] if buyer["status"] == "sold" and admits(buyer)]
    owners = state["saved"] + paid + [buyer for buyer in state["new"] if admits(buyer)]
    seats = [int(buyer["ticket"]["seat"]["seat"]) for buyer in owners]
    refunds = refunds_of(state["later"] + state["open"])
    state["counts"] = {
        "holds before `region continue`": state["early_holds"],
        "tickets of the backup that do not admit exactly once": sum(it != 1 for it in admissions),
        "paid holds of the backup without a ticket": GROUP - len(paid),
        "later payments without exactly one refund": sum(it != 1 for it in refunds),
        "later tickets that admit": wrongly_admitted,
        "refunds for valid tickets": sum(refunds_of(owners)),
        "seats unsold or sold twice": sum(seats.count(it + 1) != 1 for it in range(SEATS)),
        "errors in the books": len(json.loads(Path("verify.json").read_text())["problems"]),
    }


def crowd() -> None:
    """Buys until the file `stop` appears. Keeps each buyer who has paid. One in eight gives no
    address, and is refunded if the order is lost."""
    state["crowd"], paying = [], threading.Lock()

    def keep_buying(email: str) -> None:
        with contextlib.suppress(TimeoutError):
            while holders := open_payments([join(concert="tonight")]):
                with paying:
                    pay(holders, email)
                    holders[0]["email"] = email
                    state["crowd"] += holders
                wait(lambda: have_left(holders, "held"))

    for number in range(CROWD):
        email = f"buyer{number}@example.org" if number else ""
        threading.Thread(target=keep_buying, args=[email], daemon=True).start()
    assert wait(Path("stop").exists, 600), "the machine was not destroyed"
    paying.acquire()


def gets_hold(concert: str) -> bool:
    with contextlib.suppress(TimeoutError, RuntimeError, SoldOut):
        buyer = join(HALT_WATCH_S, concert)
        wait(lambda: have_left([buyer], "queued"), HALT_WATCH_S)
        return bool(buyer["status"] == "held")
    return False


def halted() -> None:
    state["counts"]["holds before `region continue`"] += gets_hold("tonight") + gets_hold("encore")


def has_ticket(buyer: Json) -> bool:
    """A lost order has no page any more, or that of a new place in the queue."""
    with contextlib.suppress(RuntimeError):
        have_left([buyer], "")
        return bool(buyer["status"] == "sold")
    return False


def after_crowd() -> None:
    paid = state["crowd"]
    first_tickets = [{"ticket": buyer["ticket"]} for buyer in paid if "ticket" in buyer]
    unsettled = list(paid)

    def is_settled() -> bool:
        pairs = zip(unsettled, refunds_of(unsettled))
        unsettled[:] = [buyer for buyer, refunds in pairs if not refunds and not has_ticket(buyer)]
        return not unsettled

    wait(is_settled)
    refunds = refunds_of(paid)
    printed = re.search(r"issued again: (\d+)", Path("continue.log").read_text())
    assert printed, "`region continue` has not counted the orders that it issued again"
    lost = int(printed[1]) + sum(refunds)
    # As many buyers as were lost take the seats that are on sale again, or the next ones.
    new = buy(open_payments([join(concert="tonight") for _ in range(lost)]))
    kept = ["ticket" in buyer and admits(buyer) for buyer in paid]
    owners = [buyer for buyer, is_kept in zip(paid, kept) if is_kept]
    assert owners and new, "the machine has not died in the middle of the crowd"
    owners += [buyer for buyer in new + first_tickets if admits(buyer)]
    seats = [buyer["ticket"]["seat"]["seat"] for buyer in owners]
    state["counts"] |= {
        "payments of the crowd": len(paid),
        "orders lost": lost,
        "orders issued again": int(printed[1]),
        "refunds of orders with an address": sum(
            refunded for buyer, refunded in zip(paid, refunds) if buyer["email"]
        ),
        "payments without either a ticket or a refund": sum(
            is_kept + refunded != 1 for is_kept, refunded in zip(kept, refunds)
        ),
        "seats with two tickets that admit": len(seats) - len(set(seats)),
        "holds for a cancelled concert": int(gets_hold("matinee")),
        "later concerts that do not sell": int(not gets_hold("encore")),
    }


def before_last_loss() -> None:
    state["late"] = buy(new_holders("late"))


def after_last_loss() -> None:
    counts, problems = state["counts"], json.loads(Path("verify.json").read_text())["problems"]
    admissions = [admits(buyer) + admits(buyer) for buyer in state["late"]]
    counts["tickets of the backup that do not admit exactly once"] += GROUP - admissions.count(1)
    counts["holds for a cancelled concert"] += gets_hold("encore")
    counts["later concerts that do not sell"] += not gets_hold("late")
    counts["errors in the books"] += len(problems)


PHASES = [before_backup, after_backup, before_continuing, after_continuing, count]
PHASES += [crowd, halted, after_crowd, before_last_loss, after_last_loss]
{phase.__name__.replace("_", "-"): phase for phase in PHASES}[sys.argv[1]]()
STATE_FILE.write_text(json.dumps(state))
