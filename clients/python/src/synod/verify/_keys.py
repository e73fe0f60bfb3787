"""Files of trusted keys: which key may sign for which log, after changes of key and in later timelines."""

import re
from collections.abc import Sequence
from dataclasses import replace

from ._note import SIGNATURE_PREFIX, Key, Note, check_note, read_key, read_note
from ._text import after, read_number, read_text, require


def read_keys(files: str | Sequence[str]) -> list[Key]:
    """The keys of the files, and those that signed changes lead to. Changes that no trusted key has signed are ignored."""
    keys: list[Key] = []
    changes: list[list[str]] = []
    for file in [files] if isinstance(files, str | bytes) else files:
        note: list[str] = []
        for line in re.split(r"\r?\n", read_text(file).removeprefix("\ufeff")):
            if note and (line.startswith(SIGNATURE_PREFIX) or not note[-1].startswith(SIGNATURE_PREFIX)):
                note.append(line)
            elif "+" in line:
                note = []
                _add(keys, read_key(line))
            elif note := [line] if line else []:
                changes.append(note)
    for lines in changes:
        _follow(keys, read_note("\n".join(lines) + "\n"))
    return keys


def keys_for(origin: str, keys: list[Key]) -> list[Key]:
    """A key's name is not part of what it signs, so only keys with the name of the origin count.

    But keys that name no timeline of a shard verify all its timelines, except one that a different key has replaced, which may be stolen.
    """
    named = [key for key in keys if key.name == origin]
    shard, is_timeline = _split(origin)
    if not is_timeline:
        return named
    of_shard = [key for key in keys if not key.members and _split(key.name)[0] == shard]
    if any(not key.is_inherited and _split(key.name)[1] for key in of_shard):
        return named
    barred = {key.material for key in of_shard if key.name == origin or (key.next and key.next.material != key.material)}
    return named + [Key(origin, key.id, key.material, is_inherited=True) for key in of_shard if key.material not in barred]


def _follow(keys: list[Key], note: Note) -> None:
    require(len(note.lines) == 3, "a file of keys has something else in it.")
    origin, size, successor = note.lines[0], read_number(after(note.lines[1], "next key after ")), read_key(note.lines[2])
    require(successor.name == origin, "a change of key is for another log than the key.")
    signer = next((key for key in keys_for(origin, keys) if note.signatures_by(key)), None)
    if signer is None:
        return
    check_note(note, size, [replace(signer, last=None)])
    require(
        signer.next is None or (signer.last, signer.next.material) == (size, successor.material),
        f"a key of {origin} has two successors: one of the changes is forged, or of a copy of the log.",
    )
    signer.last, signer.next, successor.is_inherited = size, successor, signer.is_inherited
    _add(keys, signer)
    _add(keys, successor)


def _add(keys: list[Key], new: Key) -> None:
    if not any(key.name == new.name and key.material == new.material for key in keys):
        keys.append(new)


def _split(origin: str) -> tuple[str, bool]:
    """The origin without its timeline, and whether it has one. In a timeline, the store's prefix is cut to 169 characters."""
    match = re.fullmatch(r"(.+?)(/timeline-(?!0{8})[0-9a-f]{8})?(/[^/]+/[0-9]+)", origin)
    return (match[1][:169] + match[3], bool(match[2])) if match else (origin, False)
