"""Standard Webhooks 1.0.0, symmetric signatures."""

import hmac
import re
import time
from base64 import b64decode, b64encode
from collections.abc import Iterable, Sequence
from typing import Protocol

from ._wire import decode
from .errors import InvalidWebhook
from .models import LedgerEvent

_TOLERANCE_SECONDS = 300


class _Headers(Protocol):
    def items(self) -> Iterable[tuple[str, str]]: ...


def verify_webhook(body: bytes | str, headers: _Headers, secrets: str | Sequence[str]) -> LedgerEvent:
    """Returns the event of a request that the service has signed within five minutes. An event may come twice, with the same `id`.

    Args:
        body: The request's body, exactly as it came.
        headers: A dict, or any framework's headers that have `items()`.
        secrets: The webhook's secret; during a change the old and the new one.

    Raises:
        InvalidWebhook: The request must not be trusted.
    """
    secrets = [secrets] if isinstance(secrets, str) else secrets
    if not secrets or not all(re.fullmatch(r"whsec_[A-Za-z0-9+/]{2,}={0,2}\s*", secret) for secret in secrets):
        raise ValueError("A webhook is verified with one or more secrets, each whsec_ and base64.")
    id, sent, signatures = (
        " ".join(value for key, value in headers.items() if key.lower() == name).encode(errors="replace")
        for name in ("webhook-id", "webhook-timestamp", "webhook-signature")
    )
    if not (id and signatures and sent.isdigit()):
        raise InvalidWebhook("The header webhook-id, webhook-timestamp or webhook-signature is missing or malformed.")

    body = body.encode() if isinstance(body, str) else body
    signed = b".".join([id, sent, body])
    expected = [b"v1," + b64encode(hmac.digest(b64decode(secret.removeprefix("whsec_")), signed, "sha256")) for secret in secrets]
    if not any(hmac.compare_digest(own, signature) for signature in signatures.split() for own in expected):
        raise InvalidWebhook("No signature fits: the secret is another one, or the body is not exactly as it came.")
    if abs(time.time() - float(sent)) > _TOLERANCE_SECONDS:
        raise InvalidWebhook("Its time is more than five minutes from now: it is a replay, or one of the two clocks is wrong.")
    return decode(LedgerEvent, body)
