"""Files of trusted keys: which key may sign for which log, after changes of key and in later timelines."""

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from ._note import SIGNATURE_PREFIX, Key, Note, check_note, read_key, read_note
from ._text import after, read_number, read_text, require

_LINE_BREAK = re.compile("\r\n|[\n\f\r\x85\u2028\u2029]")

# Unicode's white space other than line breaks, and the byte order mark: editors and mail programs add them.
_PADDING = "\t\v \xa0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200a\u202f\u205f\u3000\ufeff"


class _Change(NamedTuple):
    note: Note
    size: int
    successor: Key


def read_keys(files: str | Sequence[str]) -> list[Key]:
    """The keys of the files, and those that signed changes lead to. Changes that no trusted key has signed are ignored."""
    keys: list[Key] = []
    changes: list[list[str]] = []
    for file in [files] if isinstance(files, str | bytes) else files:
        note: list[str] = []
        for line in (padded.strip(_PADDING) for padded in _LINE_BREAK.split(read_text(file))):
            if note and (line.startswith(SIGNATURE_PREFIX) or not note[-1].startswith(SIGNATURE_PREFIX)):
                note.append(line)
            elif "+" in line:
                note = []
                _add(keys, read_key(line))
            elif note := [line] if line else []:
                changes.append(note)

    # A shard's tree grows through all its timelines, so the sizes give the order of its changes, whatever their order in the files.
    for change in sorted(map(_read_change, sorted(changes)), key=lambda change: change.size):
        _follow(keys, *change)
    return keys


def with_inherited(origin: str, keys: list[Key]) -> list[Key]:
    """Keys that name no timeline of a shard verify all its timelines, except one that a different key has replaced, which may be stolen."""
    shared = _shared_by_timelines(origin, keys) if _split(origin)[1] else []
    barred = {key.material for key in shared if key.name == origin or _has_other_successor(key)}
    return keys + [Key(origin, key.id, key.material, is_inherited=True) for key in shared if key.material not in barred]


def _shared_by_timelines(origin: str, keys: list[Key]) -> list[Key]:
    """The keys of an origin's shard; none if the user has chosen a timeline of it."""
    shard, number = _split(origin)[0], origin.rpartition("/")[2]  # The number spares parsing the names of other shards.
    of_shard = [key for key in keys if key.name.endswith(number) and not key.members and _split(key.name)[0] == shard]
    return [] if any(not key.is_inherited and _split(key.name)[1] for key in of_shard) else of_shard


def _has_other_successor(key: Key) -> bool:
    return key.next is not None and key.next.material != key.material


def _read_change(lines: list[str]) -> _Change:
    note = read_note("\n".join(lines) + "\n")
    require(len(note.lines) == 3, "a file of keys has something else in it.")
    change = _Change(note, read_number(after(note.lines[1], "next key after ")), read_key(note.lines[2]))
    require(change.successor.name == note.lines[0], "a change of key is for another log than the key.")
    return change


def _follow(keys: list[Key], note: Note, size: int, successor: Key) -> None:
    origin = successor.name
    known = [key for key in with_inherited(origin, keys) if key.name == origin]

    # Timelines that share a key share its successor too, so it may have only one in all of them.
    elsewhere = [key for key in _shared_by_timelines(origin, keys) if key.name != origin]
    known += [key for key in elsewhere if _has_other_successor(key) and key.material != successor.material]
    signers = [key for key in known if note.signatures_by(replace(key, name=origin))]
    if not signers:
        return
    check_note(note, size, [replace(key, name=origin, last=None) for key in signers])
    for signer in signers:
        require(
            signer.next is None or (signer.name, signer.last, signer.next.material) == (origin, size, successor.material),
            f"a key of {origin} has two successors: one of the changes is forged, or of a copy of the log.",
        )
        signer.last, signer.next = size, successor
        _add(keys, signer)
    successor.is_inherited = all(key.is_inherited for key in signers)
    _add(keys, successor)


def _add(keys: list[Key], new: Key) -> None:
    if not any(key.name == new.name and key.material == new.material for key in keys):
        keys.append(new)


def _split(origin: str) -> tuple[str, bool]:
    """The origin without its timeline, and whether it has one. In a timeline, the store's prefix is cut to 169 characters."""
    match = re.fullmatch(r"(.+?)(/timeline-(?!0{8})[0-9a-f]{8})?(/[^/]+/[0-9]+)", origin)
    return (match[1][:169] + match[3], bool(match[2])) if match else (origin, False)
