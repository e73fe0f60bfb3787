"""The values in receipts. Each has exactly one form, so that every changed character is refused."""

import re
from base64 import b64decode, b64encode

from ..errors import SynodError


class ProofError(SynodError):
    """A file proves nothing. `part` is the number of the part at fault, from 1, if there are several."""

    def __init__(self, message: str, part: int | None = None) -> None:
        super().__init__(message if part is None else f"Part {part}: {message}")
        self.part = part


def require(condition: object, otherwise: str, part: int | None = None) -> None:
    if not condition:
        raise ProofError(otherwise, part)


def read_text(file: bytes | str) -> str:
    try:
        return (file.encode() if isinstance(file, str) else file).decode()
    except UnicodeError:
        raise ProofError("the bytes are not UTF-8.") from None


def limited(text: str, most: int, what: str) -> str:
    """The text, unless it has too many characters. All verifiers count those of UTF-16."""
    require(len(text.encode("utf-16-le")) <= 2 * most, f"{what} has at most {most} characters.")
    return text


def after(line: str, prefix: str) -> str:
    require(line.startswith(prefix), f"there is no line '{prefix.strip()}'.")
    return line.removeprefix(prefix)


def read_number(text: str) -> int:
    require(re.fullmatch("0|[1-9][0-9]{0,19}", text) and int(text) < 2**64, "a number is not written as it should be.")
    return int(text)


def read_base64(text: str) -> bytes:
    try:
        value = b64decode(text)
    except ValueError:
        value = b""
    require(b64encode(value).decode() == text, "a value is no base64.")
    return value


def read_hash(text: str) -> bytes:
    value = read_base64(text)
    require(len(value) == 32, "a hash does not have 32 bytes.")
    return value
