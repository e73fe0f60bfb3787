"""Which logs count, and which witnesses must have cosigned (C2SP tlog-policy and tlog-cosignature; docs/reference/formats.md, "Policy")."""

import re
from datetime import UTC, datetime, timedelta
from hashlib import sha256
from typing import NamedTuple

from ._note import Key, Note, holds_ed25519
from ._text import ProofError, limited, read_base64, read_text, require

_LOG, _WITNESS = 1, 4
_MAX_LENGTH, _MAX_WITNESSES = 1 << 22, 32
_YEAR_10000 = 253_402_300_800
_EXPECTED = "expected 'log KEY [URL]', 'witness NAME KEY [URL]', 'group NAME all|any|NUMBER MEMBER...' or 'quorum NAME'."


class Cosignature(NamedTuple):
    """The name of a witness's key, and when it has cosigned, by its own clock."""

    name: str
    time: datetime


class Policy:
    def __init__(self, file: bytes | str) -> None:
        self._origins: set[str] = set()
        self._witnesses: dict[str, Key] = {}
        self._groups: dict[str, tuple[int, list[str]]] = {}
        self._quorum = ""
        self._names = {"none"}
        self._ungrouped: set[str] = set()
        self._keys: set[bytes] = set()
        text = limited(read_text(file), _MAX_LENGTH, "a policy")
        for number, line in enumerate(re.split(r"\r?\n", text.lstrip("\ufeff")), 1):
            try:
                self._read_line(line)
            except ProofError as error:
                raise ProofError(f"in the policy, line {number}: {error}") from None
        require(self._quorum, "the policy has no quorum line.")

    def open(self, note: Note) -> list[Cosignature]:
        """The first cosignature of each witness. The origin must be listed, and they must make a quorum."""
        require(note.lines[0] in self._origins, f"no log line of the policy names {note.lines[0]}.")
        found: dict[str, Cosignature] = {}
        for name, key in self._witnesses.items():
            for signature in note.signatures_by(key):
                found.setdefault(name, _check_cosignature(key, signature, note))
        satisfied = {"none", *found}
        for name, (threshold, members) in self._groups.items():  # A group's members are defined before it.
            if len(satisfied.intersection(members)) >= threshold:
                satisfied.add(name)
        missing = ", ".join(key.name for name, key in self._witnesses.items() if name not in found)
        require(self._quorum in satisfied, f"too few witnesses have cosigned. Missing: {missing}.")
        return list(found.values())

    def _read_line(self, line: str) -> None:
        require(not re.search(r"[\x00-\x08\x0a-\x1f\x7f]", line), "it has a control character. Save the policy as UTF-8.")
        match re.findall(r"[^ \t]+", line):
            case ["log", key] | ["log", key, _]:
                self._origins.add(self._read_key(key, _LOG).name)
            case ["witness", name, key] | ["witness", name, key, _]:
                require(len(self._witnesses) < _MAX_WITNESSES, f"a policy has at most {_MAX_WITNESSES} witnesses.")
                self._witnesses[name] = self._read_key(key, _WITNESS)
                self._define(name)
            case ["group", name, threshold, *members]:
                self._read_group(name, threshold, members)
            case ["quorum", name]:
                require(not self._quorum, "a policy has only one quorum.")
                require(name in self._names, f"'{name}' is not defined above.")
                self._quorum = name
            case [keyword, *_]:
                require(keyword.startswith("#"), _EXPECTED)

    def _read_key(self, text: str, kind: int) -> Key:
        match = re.fullmatch(r"([^+\s]+)\+([0-9a-f]{8})\+([A-Za-z0-9+/]{44})", text)
        typed = read_base64(match[3]) if match else b""
        if not match or typed[0] != kind or sha256(f"{match[1]}\n".encode() + typed).hexdigest()[:8] != match[2]:
            raise ProofError(f"the key is no Ed25519 key of type {kind:#04x}, or its name or id was changed.")

        # A cosignature does not cover its key's name, so one witness could count under two names.
        require(typed not in self._keys, "an earlier line has the same public key.")
        self._keys.add(typed)
        return Key(match[1], bytes.fromhex(match[2]), typed[1:])

    def _read_group(self, name: str, word: str, members: list[str]) -> None:
        number = re.fullmatch("0*([0-9]{1,9})", word)
        threshold = int(number[1]) if number else {"all": len(members), "any": 1}.get(word, 0)
        require(1 <= threshold <= len(members), "a group's threshold is from 1 to the number of its members.")
        for member in members:
            require(member in self._ungrouped, f"'{member}' is not defined above, or is a member already.")
            self._ungrouped.remove(member)
        self._define(name)
        self._groups[name] = threshold, members

    def _define(self, name: str) -> None:
        require(name not in self._names, f"the name '{name}' is taken.")
        self._names.add(name)
        self._ungrouped.add(name)


def _check_cosignature(key: Key, signature: bytes, note: Note) -> Cosignature:
    seconds = int.from_bytes(signature[:8])
    message = "\n".join(["cosignature/v1", f"time {seconds}", *note.lines, ""]).encode()
    require(seconds < _YEAR_10000 and holds_ed25519(key.material, signature[8:], message), f"the cosignature of {key.name} does not match.")
    return Cosignature(key.name, datetime(1970, 1, 1, tzinfo=UTC) + timedelta(seconds=seconds))
