import math
import re
import time
from collections.abc import Sequence
from dataclasses import dataclass

MAX_LEDGERS = 10_000

# A client that makes only a few requests would gain less than a search costs.
MISSES_PER_SEARCH = 16

# An address is not asked for so long after it was asked, or has failed.
PAUSE_SECONDS = 30


def ledger_of(path: str) -> str:
    """The ledger of a request; empty if it has none."""
    return found[1] if (found := re.match("/v1/ledgers/([^/?]+)", path)) else ""


@dataclass
class _Node:
    alias: str = ""
    is_asked: bool = False
    paused_until: float = -math.inf


class Leaders:
    """Which configured address leads which ledger (docs/reference/api/README.md, "Finding the leader").

    Threads may share it. Like `Servers` it has no lock.
    """

    def __init__(self, servers: Sequence[str]) -> None:
        self._nodes = {server: _Node() for server in servers}
        self._leaders: dict[str, str] = {}
        self._misses = 0

    def find(self, ledger: str) -> str | None:
        leader = self._leaders.get(ledger)
        return next((server for server, node in self._nodes.items() if node.alias == leader), None)

    def learn(self, server: str, ledger: str, silo: str, leader: str) -> list[str]:
        """Learns from a response about a ledger, and returns the addresses to ask for their aliases now."""
        if self._nodes[server].alias not in ("", silo):
            self.forget(server)  # The address is a load balancer's, or another process has taken it.
        if not leader:
            return []
        if len(self._leaders) >= MAX_LEDGERS and ledger not in self._leaders:
            self._leaders.clear()
        self._leaders[ledger] = leader
        if leader == silo or self.find(ledger):
            return []
        self._misses += 1
        return self._begin_search() if self._misses % MISSES_PER_SEARCH == 0 else []

    def identify(self, server: str, alias: str) -> None:
        """Notes the alias that an address has given, unless the address has failed since it was asked."""
        if (node := self._nodes[server]).is_asked:
            node.alias, node.is_asked = alias, False

    def forget(self, server: str) -> None:
        """Stops preferring an address, until a later search has identified it."""
        self._nodes[server] = _Node(paused_until=time.monotonic() + PAUSE_SECONDS)

    def _begin_search(self) -> list[str]:
        """Identified addresses are asked too, since the silo at an unused one may have been replaced."""
        now = time.monotonic()
        due = {server: node for server, node in self._nodes.items() if now >= node.paused_until}
        for node in due.values():
            node.is_asked, node.paused_until = True, now + PAUSE_SECONDS
        return list(due)
