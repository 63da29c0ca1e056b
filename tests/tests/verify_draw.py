"""Verifies the public file of a draw, following only docs/api/draw-file.md.

Usage: verify_draw.py FILE [SEALS]

Prints the winners, or the fault with exit code 1. It does not check the beacon's signature.
"""

import hashlib
import re
import sys
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path
from typing import NamedTuple

NAME = "[a-z0-9][a-z0-9-]{0,31}"
REGION = "[a-z0-9][a-z0-9-]{0,15}"
TIER = "[A-Za-z0-9][A-Za-z0-9_-]{0,15}"
NUMBER = "0|[1-9][0-9]{0,19}"
QUANTITY = "100|[1-9][0-9]?"
ROOT = "[0-9a-f]{64}"
TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z"


class Refused(Exception):
    """A fault of the file."""


class Wish(NamedTuple):
    rank: int
    region: str
    concert: str
    entry: str
    tier: str
    quantity: int
    least: int


@dataclass
class Stock:
    tickets: int
    runs: list[int]


Totals = dict[tuple[str, str], Stock]
Wishes = defaultdict[bytes, list[Wish]]


def require(holds: bool, fault: str) -> None:
    if not holds:
        raise Refused(fault)


def fields(pattern: str, text: str) -> tuple[str, ...]:
    found = re.fullmatch(pattern, text)
    if found is None:
        raise Refused(f"malformed: {text[:80]!r}")
    return found.groups()


def sha256(data: bytes) -> bytes:
    return hashlib.sha256(data).digest()


def root(lines: list[str]) -> bytes:
    if len(lines) == 1:
        return sha256(b"\x00" + lines[0].encode())
    split = 1
    while 2 * split < len(lines):
        split *= 2
    return sha256(b"\x01" + root(lines[:split]) + root(lines[split:]))


def read_lines(path: str) -> list[str]:
    data = Path(path).read_bytes()
    require(data.isascii() and data.endswith(b"\n"), f"{path} is not ASCII, or is cut off")
    return data.decode().split("\n")[:-1]


def read_runs(text: str, earlier: list[list[int]]) -> list[int]:
    references = {f"@{earlier.index(runs) + 1}": runs for runs in earlier if runs}
    if text in references:
        return list(references[text])
    runs: list[int] = []
    for group in text.split("+"):
        length, count = fields("([1-9][0-9]{0,5})(?:x([2-9]|[1-9][0-9]{1,4}))?", group)
        runs += [int(length)] * int(count or 1)
        require(len(runs) <= 40_000, "too many runs")
    is_grouped = len(list(groupby(runs))) == len(text.split("+"))
    require(is_grouped and runs not in earlier, "the runs have another spelling")
    return runs


def read_totals(pools: str) -> Totals:
    rows = [fields(f"({NAME})/({TIER})=({NUMBER})(?::(.+))?", pool) for pool in pools.split(",")]
    totals: Totals = {}
    for concert, tier, total, runs in rows:
        earlier = [stock.runs for stock in totals.values()]
        totals[concert, tier] = Stock(int(total), read_runs(runs, earlier) if runs else [])
    require(len(totals) == len(rows), "a tier is named twice")
    require(rows == sorted(rows, key=lambda row: row[0]), "the concerts are out of order")
    return totals


def add_entry(line: str, region: str, totals: Totals, wishes: Wishes) -> None:
    person, concert, entry, quantity, least, ranked = fields(
        f"([0-9a-f]{{32}}) ({NAME}) ({NUMBER}) ({QUANTITY}) ({QUANTITY}) ([^ ]+)", line
    )
    require(least in ("1", quantity), f"wrong least quantity: {line}")
    for wish in ranked.split(","):
        rank, tier = fields(f"([1-9][0-9]?):({TIER})", wish)
        require((concert, tier) in totals, f"the terms have no tier {concert}/{tier}")
        wishes[bytes.fromhex(person)].append(
            Wish(int(rank), region, concert, entry, tier, int(quantity), int(least))
        )


def read_regions(terms: str, lines: Iterator[str], totals: Totals) -> tuple[list[str], Wishes]:
    """Returns the line of each region, and each person's wishes in the file's order."""
    headings: list[str] = []
    wishes: Wishes = defaultdict(list)
    previous = ""
    for heading in lines:
        headings.append(heading)
        if heading.startswith("missing "):
            (region,) = fields(f"missing ({REGION})", heading)
        elif heading.startswith("skipped "):
            (region,) = fields(f"skipped ({REGION}) {TIME}", heading)
        else:
            region, count, sealed = fields(f"seal ({REGION}) ({NUMBER}) ({ROOT})", heading)
            entries = [line for _, line in zip(range(int(count)), lines)]
            require(len(entries) == int(count), f"the list of {region} is cut off")
            require(entries == sorted(set(entries)), f"the list of {region} is out of order")
            require(root([terms, *entries]).hex() == sealed, f"wrong root of {region}")
            for entry in entries:
                add_entry(entry, region, totals, wishes)
        require(previous < region, f"the region {region} is out of order")
        previous = region
    return headings, wishes


def draw(seed: bytes, wishes: Wishes, totals: Totals) -> list[str]:
    winners = []
    for person in sorted(wishes, key=lambda person: sha256(seed + person)):
        for wish in sorted(wishes[person], key=lambda wish: wish.rank):
            left = totals[wish.concert, wish.tier]
            tickets = min(wish.quantity, left.tickets, max(left.runs, default=left.tickets))
            if tickets >= wish.least:
                left.tickets -= tickets
                if left.runs:
                    first = next(n for n, free in enumerate(left.runs) if free >= tickets)
                    left.runs[first] -= tickets
                winners.append(f"{wish.region} {wish.concert} {wish.entry} {wish.tier} {tickets}")
                break
    return winners


def verify(lines: list[str], saved: list[str] | None) -> list[str]:
    names_skipped = lines[:1] == ["boxoffice-draw-3"]
    lines = lines[1:] if names_skipped else lines
    require(len(lines) >= 4, "the file is cut off")
    terms = lines[0]
    version, name, _, pools = fields(f"boxoffice-draw-([12]) ({NAME}) ({NUMBER}) ([^ ]+)", terms)
    require((version == "2") == (":" in pools), "wrong version")
    totals = read_totals(pools)
    headings, wishes = read_regions(terms, iter(lines[1:-2]), totals)
    require(names_skipped == any(it.startswith("skipped ") for it in headings), "wrong version")

    (signature,) = fields("beacon ([0-9a-f]{96})", lines[-2])
    seed = sha256(f"boxoffice-draw-1 {name}\n".encode() + bytes.fromhex(signature))
    winners = draw(seed, wishes, totals)
    expected = f"winners {len(winners)} {root([terms, *winners]).hex()}"
    require(lines[-1] == expected, "wrong winners")

    if saved is not None:
        require(saved[0] == terms, "the terms are not the saved ones")
        differing = sorted(set(headings) ^ set(saved[1:]))
        require(not differing, f"the seals are not the saved ones: {differing}")
    return winners


def main() -> None:
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    try:
        saved = read_lines(sys.argv[2]) if len(sys.argv) == 3 else None
        winners = verify(read_lines(sys.argv[1]), saved)
    except (Refused, OSError) as fault:
        sys.exit(f"refused: {fault}")
    sys.stdout.writelines(f"{winner}\n" for winner in winners)


if __name__ == "__main__":
    main()
