"""Behaviour that only this language has. The rest is in clients/conformance."""

import asyncio
import json
import pickle
import re
from collections.abc import Callable
from dataclasses import replace
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any

import httpx
import pytest

import synod
from synod.verify import ProofError, verify_receipt

SERVERS = ["http://a.invalid/below/"]
GOLDEN = Path(__file__).parents[3] / "tests/Synod.Simulation.Tests/Consortium/golden"


@pytest.fixture
def books() -> synod.Ledger:
    """Every request is refused, with itself as the detail."""

    def refuse(request: httpx.Request) -> httpx.Response:
        detail = f"{request.url} {json.loads(request.content)}"
        return httpx.Response(422, json={"type": "urn:synod:problem:period-closed", "title": "", "status": 422, "detail": detail})

    return synod.Synod(SERVERS, http=httpx.Client(transport=httpx.MockTransport(refuse))).ledger("x")


@pytest.mark.parametrize("wrong", [{"servers": []}, {"servers": SERVERS[0]}, {"servers": ["a.lan:5080"]}, {"api_key": "a\nb"}])
def test_wrong_options_are_refused_at_once(wrong: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match="servers|key"):
        synod.Synod(**{"servers": SERVERS, **wrong})


def test_a_limit_is_sent_back_as_it_was_read(books: synod.Ledger) -> None:
    read = synod.DebitLimitUsage(per="week", amount=500, used=7, resets_at=datetime(2026, 3, 1, tzinfo=UTC), start_day=7)
    with pytest.raises(synod.Refused, match="'per': 'week', 'amount': '500', .*'startDay': 7"):
        books.accounts.change("ada", debit_limits=[read], revision=1)


def test_a_limit_as_read_equals_one_that_is_made_without_extra_and_left() -> None:
    made = synod.DebitLimitUsage(per="day", amount=300, used=220, resets_at=datetime(2026, 3, 1, tzinfo=UTC))
    assert replace(made, extra=0, left=80) == made
    assert replace(made, extra=5, left=85) != made


@pytest.mark.parametrize("amount", [25.0, Decimal(25), True, "25"])
def test_an_amount_is_an_int(books: synod.Ledger, amount: Any) -> None:
    with pytest.raises(TypeError, match="minor units"):
        books.transactions.post("a", amounts=[amount])


def test_none_is_sent_where_no_value_would_mean_everything(books: synod.Ledger) -> None:
    none: Any = None
    calls: dict[str, Callable[[], object]] = {
        "post {}": lambda: books.transactions.post("a", effective_at=None),
        "post {'amounts': None}": lambda: books.transactions.post("a", amounts=none),
        "reverse {'id': 'b', 'amounts': None}": lambda: books.transactions.reverse("a", id="b", amounts=none),
        "{'transaction': 'a', 'total': None}": lambda: books.batch([synod.BatchItem(post=synod.PostItem(transaction="a", total=none))]),
        "'pending': {}": lambda: books.transactions.reserve("a", []),
        "'pending': {'timeout': None}": lambda: books.transactions.reserve("a", [], timeout=none),
        "'account': None": lambda: books.grants.change("a", expires_at="now", account=none),
    }
    for sent, call in calls.items():
        with pytest.raises(synod.Refused, match=re.escape(sent)):
            call()


def test_a_time_needs_a_zone(books: synod.Ledger) -> None:
    with pytest.raises(ValueError, match="no time zone"):
        books.close_books(datetime.fromisoformat("2026-01-31T12:00"))


def test_a_refusal_has_its_class_also_in_another_process(books: synod.Ledger) -> None:
    with pytest.raises(synod.PeriodClosed, match="a.invalid/below/v1/ledgers/x/closed {'before': '2026-01-31'}") as raised:
        books.close_books(date(2026, 1, 31))
    copy = pickle.loads(pickle.dumps(raised.value))
    assert (type(copy), vars(copy)) == (synod.PeriodClosed, vars(raised.value))


def test_cancelling_a_call_ends_its_request() -> None:
    async def run() -> None:
        ended = asyncio.Event()

        async def hang(_: httpx.Request) -> httpx.Response:
            call.cancel()
            try:
                return await asyncio.Future[httpx.Response]()
            finally:
                ended.set()

        call = asyncio.create_task(synod.AsyncSynod(SERVERS, http=httpx.AsyncClient(transport=httpx.MockTransport(hang))).ledgers())
        await asyncio.wait_for(ended.wait(), 10)
        assert call.cancelled()

    asyncio.run(run())


def test_files_that_were_saved_on_windows() -> None:
    keys = "\ufeff" + (GOLDEN / "trade.keys").read_text().replace("\n", "\r\n")
    receipt = (GOLDEN / "votes.tlog-proof").read_bytes()
    assert len(verify_receipt(receipt, keys).subject.signers) == 4
    with pytest.raises(ProofError, match="CRLF"):
        verify_receipt(receipt.replace(b"\n", b"\r\n"), keys)
