"""Compares the door, the provider and the mailboxes for a concert, or prints the table.

Nothing here reads the books: `verify` does that.
"""

import asyncio
import json
import sys
import time
from collections import Counter
from pathlib import Path

from fans import Fan, clients, load
from network import Json, Mailboxes, call_provider, figure, must_be_zero, secret

SEATS = 5_000
PRICE = 2_000
# The time that refunds and mails may take after the last sale.
PATIENCE_S = 180


async def admitted_seats(fan: Fan) -> list[Json | None]:
    """Shows every code that the fan has ever had, also those of lost and refunded orders."""
    door, seats = clients["south"][fan.number % len(clients["south"])], []
    for code, seat in fan.codes.items():
        answer = await door.call(
            "POST", "/v1/tickets/check", secret("south-door-token"), {"code": code}
        )
        assert answer.status == 200, f"the door: {answer.body!r}"
        if answer.json()["valid"] and answer.json()["first_use"]:
            seats.append(seat)
    return seats


async def payments(concert: str) -> list[tuple[str, int]]:
    """The payer's address and the amount that the seller has kept, for each payment."""
    found: list[Json] = []
    first = path = "/v1/payment_intents?limit=100&expand[]=data.latest_charge"
    while True:
        await asyncio.sleep(0.2)
        answer = await call_provider("GET", path, secret("payment-key"))
        if answer.status == 429:
            continue
        found += answer.json()["data"]
        if not answer.json()["has_more"]:
            break
        path = f"{first}&starting_after={found[-1]['id']}"
    own = [payment for payment in found if payment["metadata"].get("concert") == concert]
    charges = [payment["latest_charge"] for payment in own if payment["status"] == "succeeded"]
    return [
        (charge["billing_details"]["email"], charge["amount"] - charge["amount_refunded"])
        for charge in charges
    ]


async def judge(concert: str) -> None:
    fans, sale = load(concert), {"spring": "upgrade", "autumn": "rush"}[concert]
    seats = await asyncio.gather(*map(admitted_seats, fans))
    owners = [(fan, own) for fan, own in zip(fans, seats) if own]
    assert owners, "the door admits nobody"
    owed = Counter((fan.email, len(own) * PRICE) for fan, own in owners)

    mailboxes, deadline = Mailboxes(), time.time() + PATIENCE_S
    while True:
        paid = await payments(concert)
        kept = Counter((email, amount) for email, amount in paid if amount)
        mailboxes.fetch()
        unmailed = [fan for fan, _ in owners if fan.email not in mailboxes.with_tickets]
        if (kept == owed and not unmailed) or time.time() > deadline:
            break
        await asyncio.sleep(2)

    print("without a mail:", [(fan.email, fan.region) for fan in unmailed[:20]])
    figure(f"{sale}: payments; refunded", f"{len(paid)}; {len(paid) - kept.total()}")
    must_be_zero(f"{sale}: payments with neither tickets nor a refund", (kept - owed).total())
    must_be_zero(f"{sale}: orders that admit without their money", (owed - kept).total())
    must_be_zero(f"{sale}: buyers with a ticket and without its mail", len(unmailed))
    if concert == "autumn":
        names = [json.dumps(seat) for _, own in owners for seat in own]
        figure("seats that admit", f"{len(set(names))} of {SEATS}")
        assert len(set(names)) >= 0.99 * SEATS, "the concert has not sold out"
        must_be_zero("seats that admit twice", len(names) - len(set(names)))
        of_touts = sum(len(own) for fan, own in owners if fan.is_tout)
        must_be_zero("tickets that the touts keep above one buyer's limit", max(of_touts - 4, 0))


def table() -> None:
    rows = [line.split("\t") for line in Path("figures.tsv").read_text().splitlines()]
    for row in [["measured", "value", "goal"], ["---"] * 3, *rows]:
        print(f"| {' | '.join(row)} |")
    sys.exit(any(goal == "must be 0" and value != "0" for _, value, goal in rows))


if sys.argv[1] == "table":
    table()
else:
    asyncio.run(judge(sys.argv[1]))
