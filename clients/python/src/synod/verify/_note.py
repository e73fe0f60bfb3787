"""Signed notes (C2SP signed-note), and the keys that sign them: ECDSA on P-256, or the members of a consortium."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import datetime
from hashlib import sha256
from typing import NamedTuple

from ._text import ProofError, limited, read_base64, read_text, require

try:
    from cryptography.exceptions import InvalidSignature
    from cryptography.hazmat.primitives.asymmetric import ec, ed25519, utils
    from cryptography.hazmat.primitives.hashes import SHA256
except ImportError as error:
    raise ImportError("synod.verify needs the package cryptography: install synod-client[verify].") from error

SIGNATURE_PREFIX = "— "
_HALF_OF_ORDER = 0x7FFFFFFF800000007FFFFFFFFFFFFFFFDE737D56D38BCF4279DCE5617E3192A8
_MAX_LENGTH, _MAX_SIGNATURES, _MAX_MEMBER_LIST = 1 << 20, 64, 2800
_KEY_NAME = r"[^\x00-\x1f\s+]+"
_MEMBER_LIST = re.compile(
    r"synod members [123]\nledger (\S+) (\S{19})Z\n((?:member [a-z0-9-]{1,32} \S+\n)+)((?:issuer [\S\x1c-\x1f]+ \S+\n)*)"
)

# SPKI on P-256 (RFC 5480) begins with these bytes, and goes on with the point.
_SPKI_PREFIX = bytes.fromhex("3059301306072a8648ce3d020106082a8648ce3d030107034200")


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
    match = re.fullmatch(rf"({_KEY_NAME})\+([0-9a-f]{{8}})\+(.+)", line)
    if not match or (typed := read_base64(match[3]))[0] not in (2, 0xFF):
        raise ProofError("it is no verifier key of the type that a ledger has.")
    key = Key(match[1], bytes.fromhex(match[2]), typed[1:], _read_members(match[1], typed[1:]) if typed[0] == 0xFF else None)
    hashed = f"{key.name}\n".encode() + typed if key.members else key.material
    require(sha256(hashed).digest()[:4] == key.id, "the id of a verifier key is not that of the key.")
    for spki in [member.spki for member in key.members] if key.members else [key.material]:
        _read_public_key(spki)
    return key


def read_note(source: str) -> Note:
    text, border, signatures = limited(source, _MAX_LENGTH, "a note").rpartition("\n\n")
    require(border and signatures.endswith("\n"), "there is no signature, or the text does not end with exactly one newline.")
    require(signatures.count("\n") <= _MAX_SIGNATURES, f"a note has at most {_MAX_SIGNATURES} signatures.")
    return Note(text.split("\n"), [_read_signature(line) for line in signatures[:-1].split("\n")])


def check_note(note: Note, size: int, trusted: list[Key], is_witnessed: bool = False) -> list[str]:
    """Checks a note about a tree of this size. Returns the members in the origin's first signature, if any.

    Every signature by a trusted key must hold; others are ignored. A key's name is not part of what it signs, so only a key with the name
    of the origin counts as the signer.
    """
    origin, message = note.lines[0], "".join(f"{line}\n" for line in note.lines).encode()
    signed = [(key, one.value) for one in note.signatures for key in trusted if (one.name, one.key_id) == (key.name, key.id)]
    require(any(key.name == origin for key, _ in signed), f"no key that you trust for {origin} has signed.")
    signers: dict[str, list[str]] = {}
    for key, signature in signed:
        if key.members:
            signers.setdefault(key.name, _check_ballots(key.members, key.material, signature, message))
        else:
            _check_ecdsa(key.material, signature, message, needs_low_s=key.name == origin)
            signers.setdefault(key.name, [])
        if key.name == origin and key.last is not None and size > key.last:
            loss = " Witnessed entries were given up." if is_witnessed else ""
            raise ProofError(f"the key that signed was replaced: it signs trees of at most {key.last} entries.{loss}")
    return signers[origin]


def holds_ed25519(public_key: bytes, signature: bytes, message: bytes) -> bool:
    try:
        ed25519.Ed25519PublicKey.from_public_bytes(public_key).verify(signature, message)
    except InvalidSignature:
        return False
    return True


def _read_signature(line: str) -> Signature:
    name, _, encoded = line.removeprefix(SIGNATURE_PREFIX).partition(" ")
    value = read_base64(encoded)
    require(line.startswith(SIGNATURE_PREFIX) and re.fullmatch(_KEY_NAME, name) and len(value) > 4, "a line is no signature.")
    return Signature(name, value[:4], value[4:])


def _read_members(origin: str, material: bytes) -> list[Member]:
    otherwise = "the key is no member list of its ledger."
    match = _MEMBER_LIST.fullmatch(read_text(material))
    if not match or match[1] != origin or not _is_founding_time(match[2]) or len(material) > _MAX_MEMBER_LIST:
        raise ProofError(otherwise)
    members, issuers = (re.findall(r" (.+) (.+)\n", lines) for lines in match.group(3, 4))
    keys = dict(members)
    are_unique = len(set(keys.values())) == len(members) and len(dict(issuers)) == len(issuers)
    require(len(members) in (4, 7, 10) and are_unique and all(name in keys for _, name in issuers), otherwise)
    return [Member(name, read_base64(spki)) for name, spki in members]


def _is_founding_time(text: str) -> bool:
    try:
        return datetime.fromisoformat(text).isoformat() == text > "1970-01-01T00:00:00"
    except ValueError:
        return False


def _read_public_key(spki: bytes) -> ec.EllipticCurvePublicKey:
    otherwise = "a key is not of the curve P-256."
    require(spki.startswith(_SPKI_PREFIX + b"\4"), otherwise)
    try:
        return ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), spki.removeprefix(_SPKI_PREFIX))
    except ValueError as error:
        raise ProofError(otherwise) from error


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


def _check_ecdsa(spki: bytes, der: bytes, message: bytes, needs_low_s: bool = True) -> None:
    """Of the two signatures that verify, a ledger writes the one with the smaller s."""
    try:
        r, s = utils.decode_dss_signature(der)
        is_canonical = utils.encode_dss_signature(r, s) == der and (s <= _HALF_OF_ORDER or not needs_low_s)
        require(is_canonical, "the signature is not written as a ledger writes it.")
        _read_public_key(spki).verify(der, message, ec.ECDSA(SHA256()))
    except (InvalidSignature, ValueError) as error:
        raise ProofError("the signature does not match: the signed text or the signature was changed.") from error
