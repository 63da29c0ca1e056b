"""The buyers' side of the internet: DNS with client subnets, HTTP, mailboxes, and the figures."""

import asyncio
import json
import random
import re
import ssl
import time
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import Any

SHOP = "tickets.example.org"
PROVIDER = "198.51.100.1"
EDGES = ["198.51.100.11", "198.51.100.12", "198.51.100.13"]
# Networks in Germany, the USA and Brazil. They are only named in queries.
SUBNETS = {"east": "193.99.144.0/24", "west": "142.150.0.0/24", "south": "200.160.0.0/24"}
# Buyers share addresses and connections, so that two cores suffice.
ADDRESSES_PER_COUNTRY = 10
CONNECTIONS_PER_ADDRESS = 30
TIMEOUT_S = 10
PATIENCE_S = 600

Json = dict[str, Any]
Connection = tuple[asyncio.StreamReader, asyncio.StreamWriter]
TLS = ssl.create_default_context()
# Why requests were repeated, and what the caches did.
tally: Counter[str] = Counter()


@dataclass
class Answer:
    status: int
    headers: dict[str, str]
    body: bytes

    def json(self) -> Any:
        return json.loads(self.body)


async def exchange(connection: Connection, request: bytes) -> Answer:
    reader, writer = connection
    writer.write(request)
    status, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().strip().split("\r\n")
    headers = {name.lower(): value for name, _, value in (it.partition(": ") for it in lines)}
    body = await reader.readexactly(int(headers.get("content-length", 0)))
    while headers.get("transfer-encoding") == "chunked":
        size = int(await reader.readline(), 16)
        body += (await reader.readexactly(size + 2))[:-2]
        if not size:
            break
    return Answer(int(status.split()[1]), headers, body)


def encode(method: str, host: str, path: str, token: str, body: Json | str | None) -> bytes:
    """A text as the body is a form."""
    lines = [f"{method} {path} HTTP/1.1", f"Host: {host}"]
    if token:
        lines.append(f"Authorization: Bearer {token}")
    if not path.startswith(("/v1/", "/control/")):
        lines.append("Accept-Encoding: gzip")
    if isinstance(body, dict):
        body = json.dumps(body)
        lines.append("Content-Type: application/json")
    elif body is not None:
        lines.append("Content-Type: application/x-www-form-urlencoded")
    return "\r\n".join([*lines, f"Content-Length: {len(body or '')}", "", body or ""]).encode()


async def call_provider(method: str, path: str, token: str = "", form: str | None = None) -> Answer:
    connection = await asyncio.open_connection(PROVIDER, 8090)
    try:
        return await exchange(connection, encode(method, PROVIDER, path, token, form))
    finally:
        connection[1].close()


class Resolver:
    """Of one country. Asks the edges in a random order, and keeps an answer for its TTL."""

    def __init__(self, subnet: str) -> None:
        self.subnet, self.address, self.until, self.lock = subnet, "", 0.0, asyncio.Lock()

    async def look_up(self) -> str:
        async with self.lock:
            for edge in random.sample(EDGES, len(EDGES)):
                if time.time() < self.until:
                    break
                query = f"@{edge} {SHOP} +subnet={self.subnet} +noall +answer +time=1 +tries=1"
                dig = await asyncio.create_subprocess_exec(
                    "dig", *query.split(), stdout=asyncio.subprocess.PIPE
                )
                answer = (await dig.communicate())[0].decode()
                if record := re.search(r"(\d+)\s+IN\s+A\s+(\S+)", answer):
                    self.address, self.until = record[2], time.time() + int(record[1])
        return self.address


class Client:
    """The buyers behind one address."""

    def __init__(self, address: str, resolver: Resolver) -> None:
        self.address, self.resolver = address, resolver
        self.idle: list[Connection] = []
        self.places = asyncio.Semaphore(CONNECTIONS_PER_ADDRESS)

    async def connect(self) -> Connection:
        while self.idle:
            if not (connection := self.idle.pop())[0].at_eof():
                return connection
        server, own = await self.resolver.look_up(), (self.address, 0)
        return await asyncio.open_connection(
            server, 443, ssl=TLS, server_hostname=SHOP, local_addr=own
        )

    async def send(self, request: bytes) -> Answer:
        async with self.places, asyncio.timeout(TIMEOUT_S):
            connection = await self.connect()
            try:
                answer = await exchange(connection, request)
            except BaseException:
                # The other connections lead to the same server.
                for _, writer in [connection, *self.idle]:
                    writer.transport.abort()
                self.idle.clear()
                raise
            if answer.headers.get("connection") == "close":
                connection[1].close()
            else:
                self.idle.append(connection)
            return answer

    async def call(
        self, method: str, path: str, token: str = "", body: Json | str | None = None
    ) -> Answer:
        """Repeats the request while the server is away or asks for that."""
        request, deadline = encode(method, SHOP, path, token, body), time.time() + PATIENCE_S
        pause_s = 1.0
        while time.time() < deadline:
            try:
                answer = await self.send(request)
                if answer.status not in (429, 502, 503, 504):
                    return answer
                tally[f"{answer.status} {re.sub(rb'[0-9]+', b'N', answer.body)[:160]!r}"] += 1
            except (OSError, EOFError) as error:
                tally[type(error).__name__] += 1
            await asyncio.sleep(pause_s * random.uniform(0.5, 1.5))
            pause_s = min(pause_s * 1.5, 10)
        raise TimeoutError(f"{method} {path}")


def new_clients() -> dict[str, list[Client]]:
    """By the region that is nearest to them."""
    clients = {}
    for number, (region, subnet) in enumerate(SUBNETS.items()):
        resolver = Resolver(subnet)
        addresses = [f"198.18.{number}.{it + 1}" for it in range(ADDRESSES_PER_COUNTRY)]
        clients[region] = [Client(address, resolver) for address in addresses]
    return clients


class Mailboxes:
    """What Postfix has delivered to the fans."""

    def __init__(self) -> None:
        self.read: set[Path] = set()
        self.with_tickets: set[str] = set()
        self.confirmations: dict[str, str] = {}

    def fetch(self) -> None:
        for file in set(Path("/var/mail/fans/new").glob("*")) - self.read:
            self.read.add(file)
            text = file.read_text().replace("=\n", "").replace("=3D", "=")
            address = text.partition("Delivered-To: ")[2].partition("\n")[0]
            if "tickets.pdf" in text:
                self.with_tickets.add(address)
            if link := re.search(rf"https://{SHOP}(/\S+/waiting-list/confirm\S+)", text):
                self.confirmations[address] = link[1]


def secret(name: str) -> str:
    return Path("secrets", name).read_text().strip()


def figure(name: str, value: object, goal: str = "") -> None:
    """Adds a line to the table. The goal `must be 0` decides whether the rehearsal passes."""
    print(f"{name}: {value}", flush=True)
    with Path("figures.tsv").open("a") as file:
        file.write(f"{name}\t{value}\t{goal}\n")


def must_be_zero(name: str, count: int) -> None:
    figure(name, count, "must be 0")
