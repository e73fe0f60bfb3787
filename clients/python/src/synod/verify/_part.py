"""One part of a receipt: an entry is in a tree (RFC 9162), and a trusted key has signed that tree's checkpoint (C2SP)."""

from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import sha256

from ._decode import read_entry
from ._entry import Entry
from ._keys import read_keys, with_inherited
from ._note import Key, check_note, read_note
from ._policy import Cosignature, Policy
from ._text import after, limited, read_base64, read_hash, read_number, read_text, require

MAGIC = "c2sp.org/tlog-proof@v1"
_MAX_LENGTH = 1 << 22


@dataclass(frozen=True)
class Checkpoint:
    """A tree whose root a trusted key has signed."""

    origin: str
    tree_size: int
    root: bytes
    height: int
    """0 in a witnessed checkpoint, which names no block."""
    signers: list[str]
    """The members that have signed, in a consortium ledger; otherwise empty."""
    witnesses: list[Cosignature]
    """The policy's witnesses that have cosigned, in its order; empty without a policy."""


@dataclass(frozen=True)
class Part(Checkpoint):
    """An entry of such a tree."""

    entry: Entry
    index: int
    leaf_hash: bytes


def verify_checkpoint(note: bytes | str, keys: str | Sequence[str]) -> Checkpoint:
    """Verifies the signature of a checkpoint, or raises `ProofError`."""
    return _open_checkpoint(read_text(note), read_keys(keys), None)


def verify_part(text: str, keys: list[Key], policy: Policy | None) -> Part:
    proof, _, note = limited(text, _MAX_LENGTH, "a part").partition("\n\n")
    lines = proof.split("\n")
    require(lines[0] != MAGIC + "\r", "its line ends were changed to CRLF: keep a receipt as bytes.")
    require(lines[0] == MAGIC, f"a receipt begins with '{MAGIC}'.")
    require(3 <= len(lines) <= 3 + 64, "it is no receipt.")
    entry, index = read_base64(after(lines[1], "extra ")), read_number(after(lines[2], "index "))
    tree = _open_checkpoint(note, keys, policy)
    leaf_hash = sha256(b"\0" + entry).digest()
    require(
        index < tree.tree_size and _climb(leaf_hash, index, tree.tree_size - 1, [read_hash(line) for line in lines[3:]]) == tree.root,
        "the entry, its index and its path do not lead to the root that was signed: one of them was changed.",
    )
    return Part(**vars(tree), entry=read_entry(entry), index=index, leaf_hash=leaf_hash)


def _open_checkpoint(source: str, keys: list[Key], policy: Policy | None) -> Checkpoint:
    note = read_note(source)
    require(len(note.lines) in (3, 4), "it is no checkpoint.")
    origin, size, root = note.lines[0], read_number(note.lines[1]), read_hash(note.lines[2])
    height = _read_height(note.lines[3]) if len(note.lines) == 4 else 0
    witnesses = policy.open(note) if policy else []

    # With a policy no timeline inherits keys: a setback needs the verifier's consent.
    trusted = [key for key in with_inherited(origin, keys) if not (policy and key.is_inherited)]
    return Checkpoint(origin, size, root, height, check_note(note, size, trusted, bool(witnesses)), witnesses)


def _read_height(line: str) -> int:
    height, _, block = after(line, "block ").partition(" ")
    read_hash(block)
    require(height != "0", "it is no checkpoint.")
    return read_number(height)


def _climb(digest: bytes, node: int, last: int, path: list[bytes]) -> bytes | None:
    """The root. `node` is the node's number in its level, and `last` that of the level's last node."""
    for sibling in path:
        if last == 0:
            return None
        while node == last and node % 2 == 0:  # A last node without a sibling moves up unchanged.
            node = last = node // 2
        digest = sha256(b"\1" + (sibling + digest if node % 2 else digest + sibling)).digest()
        node, last = node // 2, last // 2
    return digest if last == 0 else None
