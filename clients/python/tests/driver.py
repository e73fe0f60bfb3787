"""This client's driver for the conformance suite (clients/README.md). With --async it drives AsyncSynod."""

import asyncio
import json
import re
import sys
from collections.abc import AsyncIterator, Awaitable, Iterator
from datetime import UTC, datetime, timedelta
from itertools import islice
from operator import attrgetter
from typing import Any

import synod
from synod import verify
from synod._wire import encode

ERRORS: dict[type[Exception], str] = {
    synod.Refused: "refused",
    synod.Unavailable: "unavailable",
    synod.OutcomeUnknown: "outcome-unknown",
    synod.ItemsFailed: "items-failed",
    synod.SecretLost: "secret-lost",
    synod.ProtocolError: "protocol",
    synod.InvalidWebhook: "invalid-webhook",
    verify.ProofError: "proof",
    ValueError: "argument",
}

# The model of an object, by the name of its field or call.
MODELS: dict[str, type] = {
    "accounts.openMany": synod.AccountRequest,
    "transactions.submitMany": synod.TransactionRequest,
    "transfers": synod.TransferRequest,
    "amount": synod.Formula,
    "debitLimits": synod.DebitLimit,
    "thisPeriod": synod.PeriodChange,
    "bounds": synod.Bound,
    "pending": synod.Pending,
    "rules": synod.ChartRule,
    "items": synod.BatchItem,
    "open": synod.AccountRequest,
    "submit": synod.TransactionRequest,
    "post": synod.PostItem,
    "void": synod.VoidItem,
    "reverse": synod.ReverseItem,
}


def snake(name: str) -> str:
    return "with_" if name == "with" else re.sub("[A-Z]", lambda letter: "_" + letter[0].lower(), name)


def native(name: str, value: Any) -> Any:
    if isinstance(value, list):
        return [native(name, item) for item in value]
    if isinstance(value, dict) and name != "metadata":
        return MODELS.get(name, dict)(**{snake(key): native(key, item) for key, item in value.items()})
    if isinstance(value, str) and re.match(r"[\d-]{10}T", value):
        return datetime.fromisoformat(value)
    return int(value) if isinstance(value, str) and value.isdigit() else value


def change_of(change: verify.GrantChange) -> dict[str, object]:
    microseconds = (change.expires_at - datetime(1970, 1, 1, tzinfo=UTC)) // timedelta(microseconds=1)
    return {**change._asdict(), "expiresAt": str(microseconds), "amount": str(change.amount)}


async def settled(result: Any, count: int | None = None) -> Any:
    if isinstance(result, Awaitable):
        result = await result
    if isinstance(result, AsyncIterator):
        return [await anext(result) for _ in range(count)] if count else [await settled(item) async for item in result]
    if isinstance(result, Iterator):
        return [await settled(item) for item in islice(result, count)]
    return result.decode() if isinstance(result, bytes) else result


class Driver:
    client: synod.Synod | synod.AsyncSynod

    def connect(self, settings: dict[str, Any]) -> None:
        retry = synod.RetryPolicy(
            attempts=settings["attempts"], first_delay=settings["firstDelayMs"] / 1000, attempt_time=settings["attemptMs"] / 1000
        )
        self.client = (synod.AsyncSynod if "--async" in sys.argv else synod.Synod)(
            settings["servers"], api_key=settings.get("apiKey"), retry=retry
        )
        self.books = self.client.ledger(settings["ledger"])

    def ledgers(self) -> object:
        return self.client.ledgers()

    def find_ledgers(self, query: dict[str, Any]) -> object:
        return self.client.find_ledgers(**query)

    def events(self, count: int, query: object) -> object:
        return settled(self.books.events(**native("", query)), count)

    def verify_webhook(self, *args: Any) -> object:
        return synod.verify_webhook(*args)

    def verify_checkpoint(self, note: str, keys: str) -> bool:
        return bool(verify.verify_checkpoint(note, keys))

    def verify_receipt(self, file: str, keys: str | list[str], expected: dict[str, str] | None = None) -> object:
        receipt = verify.verify_receipt(file, keys, **expected or {})
        part = receipt.subject
        entry = {name: getattr(part.entry, name) for name in ("id", "kind", "transfers", "bounds", "reverses", "asset")}
        entry |= {"total": str(part.entry.total), "credits": str(part.entry.credits), "replacedBy": part.entry.replaced_by}
        entry["grantChanges"] = [change_of(change) for change in part.entry.grant_changes] or None
        signed = {"signers": part.signers, "witnesses": [f"{name} {time.timestamp():.0f}" for name, time in part.witnesses]}
        return {"origin": part.origin, "index": part.index, "entry": entry, "legs": len(receipt.legs), **signed}

    def verify_statement(self, file: str, keys: str | list[str], options: dict[str, str] | None = None) -> object:
        statement = verify.verify_statement(file, keys, **options or {})
        postings = [f"{posting.debits} {posting.credits}" for posting in statement.postings]
        return {"origin": statement.end.origin, "index": statement.end.index, "postings": postings}

    def proves_metadata(self, file: str, keys: str, metadata: dict[str, str], salt: str) -> list[bool]:
        return [part.entry.proves_metadata(metadata, salt) for part in verify.verify_receipt(file, keys).versions]

    async def pay(self, prefix: str, requests: int, size: int) -> None:
        calls = self.books.transactions
        for start in range(0, requests * size, size):
            payments = [
                synod.TransactionRequest(id=f"{prefix}{i}", transfers=[synod.Transfer(debit="bank", credit="ada", amount=1)])
                for i in range(start, start + size)
            ]
            await settled(calls.submit(payments[0].id, payments[0].transfers) if size == 1 else calls.submit_many(payments))

    def run(self, call: str, args: list[Any]) -> object:
        if hasattr(self, snake(call)):
            return getattr(self, snake(call))(*args)
        args = native(call, args)
        options = args.pop() if args and isinstance(args[-1], dict) else {}
        return attrgetter(snake(call))(self.books)(*args, **options)


async def main() -> None:
    driver = Driver()
    while line := await asyncio.to_thread(sys.stdin.buffer.readline):
        try:
            outcome = {"result": await settled(driver.run(**json.loads(line)))}
        except Exception as error:
            name = next((name for kind, name in ERRORS.items() if isinstance(error, kind)), repr(error))
            outcome = {**vars(error), "error": name, "message": str(error)}
        print(encode(outcome).decode(), flush=True)


asyncio.run(main())
