"""Values as the API writes them: JSON, queries and paths. The type hints of a model say how its fields are converted."""

import json
import re
from collections.abc import Callable, Mapping
from dataclasses import fields, is_dataclass
from datetime import UTC, date, datetime
from functools import cache
from typing import Any, TypeAlias, TypeVar, cast, get_args, get_origin
from urllib.parse import quote, urlencode

from ._values import OMITTED, Amount
from .errors import ProtocolError

T = TypeVar("T")
_Convert: TypeAlias = Callable[[Any], Any]


def encode(body: object) -> bytes:
    return json.dumps(body, default=_plain, separators=(",", ":"), allow_nan=False).encode()


def decode(model: type[T], body: bytes) -> T:
    """Reads an answer. Unknown fields are dropped, and unknown values of a `Literal` are kept."""
    try:
        return cast(T, _model_reader(cast(Any, model))(json.loads(body)))
    except (TypeError, ValueError, AttributeError) as error:
        raise ProtocolError(f"The answer is not one of this API: {error}") from error


def query_of(parameters: Mapping[str, object]) -> str:
    """A query with its `?`, or nothing."""
    pairs: list[tuple[str, object]] = []
    for name, value in parameters.items():
        if isinstance(value, Mapping):
            pairs += [(f"{name}.{key}", item) for key, item in value.items()]
        elif name == "id" and value is not None and not value:
            # An empty list of ids must be refused, and not be taken for "any".
            pairs.append((name, ""))
        elif value is not None:
            pairs.append(
                (_camel(name), json.dumps(value) if isinstance(value, bool) else _plain(value) if isinstance(value, date) else value)
            )
    return "?" + urlencode(pairs, doseq=True) if pairs else ""


def segment_of(id: str) -> str:
    """URLs resolve `.` and `..`, escaped or not, so that the request would go to another route."""
    if id in ("", ".", ".."):
        raise ValueError(f"The id '{id}' cannot be written in a URL's path.")
    return "/" + quote(id, safe="")


def _camel(name: str) -> str:
    return re.sub("_(.?)", lambda match: match[1].upper(), name)


def _plain(value: Any) -> object:
    return _writer(value.__class__)(value)


@cache
def _writer(kind: Any) -> _Convert:
    if issubclass(kind, date):
        return _write_time
    if issubclass(kind, Mapping):
        return dict
    if not is_dataclass(kind):
        raise TypeError(f"A request cannot have a {kind.__name__}.")
    layout = [(field.name, _camel(field.name), _has_amount(field.type), field.default is OMITTED) for field in fields(kind)]

    def write(model: object) -> object:
        written: dict[str, object] = {}
        for name, key, has_amount, sends_none in layout:
            value = getattr(model, name)
            if value is None and sends_none:
                written[key] = None
            elif value is not None and value is not OMITTED:
                written[key] = _write_amount(value) if has_amount else value
        return written

    return write


def _has_amount(hint: object) -> bool:
    return hint == Amount or any(map(_has_amount, get_args(hint)))


def _write_amount(value: object) -> object:
    if isinstance(value, int) and not isinstance(value, bool):
        return str(value)
    if isinstance(value, list | tuple):
        return [_write_amount(item) for item in value]
    if value == "unlimited" or is_dataclass(value):
        return value
    raise TypeError(f"An amount is an int of minor units, not {value!r}.")


def _write_time(value: date) -> str:
    if not isinstance(value, datetime):
        return value.isoformat()
    if value.utcoffset() is None:
        raise ValueError(f"The time {value} has no time zone.")
    return value.astimezone(UTC).isoformat(timespec="microseconds").replace("+00:00", "Z")


@cache
def _model_reader(model: Any) -> _Convert:
    names = {_camel(field.name): field.name for field in fields(model)}
    readers = [(field.name, read) for field in fields(model) if (read := _reader(field.type))]

    def read_model(sent: dict[str, Any]) -> object:
        values = {names[key]: value for key, value in sent.items() if key in names}
        for name, read in readers:
            if values.get(name) is not None:
                values[name] = read(values[name])
        return model(**values)

    return read_model


def _reader(hint: Any) -> _Convert | None:
    """None if JSON has the value as it is."""
    if hint == Amount:
        return lambda text: text if text == "unlimited" else int(text)
    if hint is datetime:
        return datetime.fromisoformat
    if hasattr(hint, "__dataclass_fields__"):
        return _model_reader(hint)
    inner = next(filter(None, map(_reader, get_args(hint))), None)
    if inner and get_origin(hint) is list:
        return lambda items: [inner(item) for item in items]
    return inner
