"""Signed notes (C2SP signed-note), and the keys that sign them: ECDSA on P-256, or the members of a consortium."""

from __future__ import annotations

import re
from dataclasses import dataclass
from hashlib import sha256
from typing import NamedTuple

from ._text import ProofError, read_base64, read_text, require

try:
    from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519, utils
    from cryptography.hazmat.primitives.hashes import SHA256
    from cryptography.hazmat.primitives.serialization import load_der_public_key
except ImportError as error:
    raise ImportError("synod.verify needs the package cryptography: install synod-client[verify].") from error

SIGNATURE_PREFIX = "— "
_HALF_OF_ORDER = 0x7FFFFFFF800000007FFFFFFFFFFFFFFFDE737D56D38BCF4279DCE5617E3192A8


class Member(NamedTuple):
    name: str
    spki: bytes


@dataclass
class Key:
    """A verifier key. One that was replaced has its successor, and the size of the `last` tree that it may sign."""

    name: str
    id: bytes
    material: bytes
    members: list[Member] | None = None
    last: int | None = None
    next: Key | None = None
    is_inherited: bool = False


class Signature(NamedTuple):
    name: str
    key_id: bytes
    value: bytes


class Note(NamedTuple):
    lines: list[str]
    signatures: list[Signature]

    def signatures_by(self, key: Key) -> list[bytes]:
        return [one.value for one in self.signatures if (one.name, one.key_id) == (key.name, key.id)]


def read_key(line: str) -> Key:
    """Reads `name+id+key`."""
    match = re.fullmatch(r"([^+]+)\+([0-9a-f]{8})\+(.+)", line.strip())
    if not match or (typed := read_base64(match[3]))[0] not in (2, 0xFF):
        raise ProofError("it is no verifier key of the type that a ledger has.")
    key = Key(match[1], bytes.fromhex(match[2]), typed[1:], _read_members(match[1], typed[1:]) if typed[0] == 0xFF else None)
    hashed = f"{key.name}\n".encode() + typed if key.members else key.material
    require(sha256(hashed).digest()[:4] == key.id, "the id of a verifier key is not that of the key.")
    return key


def read_note(source: str) -> Note:
    text, border, signatures = source.rpartition("\n\n")
    require(border and signatures.endswith("\n"), "there is no signature.")
    return Note(text.split("\n"), [_read_signature(line) for line in signatures[:-1].split("\n")])


def check_note(note: Note, size: int, trusted: list[Key], is_witnessed: bool = False) -> list[str]:
    """Checks a note about a tree of this size. Returns the members that have signed, if any. Signatures of other keys are ignored."""
    signed = [(key, signature) for key in trusted for signature in note.signatures_by(key)]
    require(signed, f"no key that you trust for {note.lines[0]} has signed.")
    message = "".join(f"{line}\n" for line in note.lines).encode()
    signers: list[str] = []
    for key, signature in signed:
        if key.members:
            signers = _check_ballots(key.members, key.material, signature, message)
        else:
            _check_ecdsa(key.material, signature, message)
        if key.last is not None and size > key.last:
            loss = " Witnessed entries were given up." if is_witnessed else ""
            raise ProofError(f"the key that signed was replaced: it signs trees of at most {key.last} entries.{loss}")
    return signers


def holds_ed25519(public_key: bytes, signature: bytes, message: bytes) -> bool:
    try:
        ed25519.Ed25519PublicKey.from_public_bytes(public_key).verify(signature, message)
    except InvalidSignature:
        return False
    return True


def _read_signature(line: str) -> Signature:
    name, _, encoded = line.removeprefix(SIGNATURE_PREFIX).partition(" ")
    value = read_base64(encoded)
    require(line.startswith(SIGNATURE_PREFIX) and len(value) > 4, "a line is no signature.")
    return Signature(name, value[:4], value[4:])


def _read_members(origin: str, material: bytes) -> list[Member]:
    text = read_text(material)
    members = [Member(name, read_base64(spki)) for name, spki in re.findall(r"(?m)^member (\S+) (\S+)", text)]
    is_list = any(text.startswith(f"synod members {version}\nledger {origin} ") for version in (1, 2))
    require(is_list and len(members) in (4, 7, 10), "the key is no member list of its ledger.")
    return members


def _check_ballots(members: list[Member], material: bytes, signature: bytes, message: bytes) -> list[str]:
    """The votes of all members, or the finals of more than two thirds: each a member's number, r and s."""
    kind, count = ("vote", len(members)) if signature[0] == 1 else ("final", (2 * len(members) + 1) // 3)
    numbers = list(signature[5::65])
    is_quorum = signature[0] in (1, 2) and len(signature) == 5 + 65 * count and numbers == sorted(set(numbers))
    require(is_quorum and signature[1] < 0x80 and numbers[-1] < len(members), "the signature is not that of enough members.")
    named = "" if material.startswith(b"synod members 1") else f" {sha256(material).hexdigest()}"
    message += f"{kind} {int.from_bytes(signature[1:5])}{named}\n".encode()
    for at in range(5, len(signature), 65):
        r, s = int.from_bytes(signature[at + 1 : at + 33]), int.from_bytes(signature[at + 33 : at + 65])
        _check_ecdsa(members[signature[at]].spki, utils.encode_dss_signature(r, s), message)
    return [members[number].name for number in numbers]


def _check_ecdsa(spki: bytes, der: bytes, message: bytes) -> None:
    """Of the two signatures that verify, only the one with the smaller s counts."""
    try:
        key = load_der_public_key(spki)
        if not isinstance(key, ec.EllipticCurvePublicKey) or not isinstance(key.curve, ec.SECP256R1):
            raise ProofError("a key is not of the curve P-256.")
        r, s = utils.decode_dss_signature(der)
        require(s <= _HALF_OF_ORDER and utils.encode_dss_signature(r, s) == der, "the signature is not written as a ledger writes it.")
        key.verify(der, message, ec.ECDSA(SHA256()))
    except (InvalidSignature, UnsupportedAlgorithm, ValueError) as error:
        raise ProofError("the signature does not match: the signed text or the signature was changed.") from error
