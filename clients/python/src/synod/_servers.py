import math
import re
import time
from collections.abc import Sequence


class Servers:
    """The addresses of one service, and the one that is in use.

    Threads may share it. It has no lock, which a fork could copy while it is held: a race costs at most an attempt at another address.
    """

    def __init__(self, addresses: Sequence[str]) -> None:
        if not addresses or not all(re.fullmatch(r"(?i)https?://[^/?#@\s][^?#@\s]*", address) for address in addresses):
            raise ValueError("A client needs a list of one or more servers, each a URL such as http://a.lan:5080.")
        self._slow_at = {address.rstrip("/"): -math.inf for address in addresses}
        self._busy_until = -math.inf
        self.all = list(self._slow_at)
        self.current = self.all[0]

    def probe_time(self) -> float:
        """A probe gets more time while all machines are slow, since leaving one then only adds work."""
        return 4 if time.monotonic() < self._busy_until else 0.5

    def note_slow(self, server: str) -> None:
        """Notes that a machine has not answered a probe in time."""
        now = self._slow_at[server] = time.monotonic()
        if now - min(self._slow_at.values()) < 2 * len(self.all):
            self._busy_until = now + 30

    def leave(self, server: str) -> None:
        """Goes on to the next address. Calls that fail at the same address together move on only once."""
        if self.current == server:
            self.current = self.all[(self.all.index(server) + 1) % len(self.all)]
