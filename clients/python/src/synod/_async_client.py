"""The calls of the API, by resource."""

import builtins
import re
from collections.abc import AsyncIterator, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Self, Unpack

import httpx

from . import models as api
from ._async_transport import MAX_PAGE, AsyncRoute, AsyncTransport, submit_batch
from ._released import unless_released
from ._retry import RetryPolicy
from ._wire import decode
from .errors import ProtocolError, SecretLost
from .refusals import AccountChanged, MetadataChanged


class AsyncSynod:
    """A client of one service. Make one, and share it.

    Args:
        servers: The addresses of the service. The client prefers a ledger's leader, and leaves one that fails or hangs.
        api_key: An access key or a token; None for a service without access control.
        retry: When to give up.
        http: Your own client, for a proxy, a private certificate authority or tracing. You close it.
    """

    def __init__(
        self, servers: Sequence[str], *, api_key: str | None = None, retry: RetryPolicy | None = None, http: httpx.AsyncClient | None = None
    ) -> None:
        self._route = AsyncRoute(AsyncTransport(servers, api_key, retry or RetryPolicy(), http), "/v1/ledgers")

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.aclose()

    async def aclose(self) -> None:
        """Closes the connections."""
        await self._route.transport.aclose()

    def ledger(self, name: str) -> "AsyncLedger":
        """The calls of a ledger. This sends nothing."""
        return AsyncLedger(self._route.at(name))

    async def ledgers(self) -> list[api.LedgerSummary]:
        """All ledgers."""
        return (await self._route.get(api.LedgerList)).ledgers

    def find_ledgers(self, **query: Unpack[api.LedgerFilter]) -> AsyncIterator[api.LedgerSummary]:
        """Ledgers by name, page after page."""
        return self._route.items(api.LedgerList, query, lambda page: page.ledgers)


class AsyncLedger:
    """The calls of one ledger."""

    def __init__(self, route: AsyncRoute) -> None:
        self._route = route
        self.accounts = AsyncAccounts(route)
        self.grants = AsyncGrants(route)
        self.transactions = AsyncTransactions(route)
        self.webhooks = AsyncWebhooks(route)

    async def create(self, **options: Unpack[api.LedgerOptions]) -> api.LedgerSummary:
        """Creates the ledger. A repeat is harmless."""
        return await self._route.create("PUT", api.LedgerSummary, api.LedgerRequest(**options))

    async def details(self) -> api.LedgerDetails:
        """The ledger, with the newest block of each shard."""
        return await self._route.get(api.LedgerDetails)

    async def close_books(self, before: api.When) -> api.LedgerDetails:
        """Closes the books for the time before a date, for good."""
        return await self._route.at("closed").change("PUT", api.LedgerDetails, {"before": before})

    async def keys(self) -> str:
        """The file of keys that verifies the ledger's receipts. Fetch it once and keep it: keys that come with a receipt prove nothing."""
        return (await self._route.at("key", "history").read()).decode()

    async def chart(self) -> api.Chart:
        """The chart of accounts."""
        return await self._route.at("chart").get(api.Chart)

    async def set_chart(self, rules: Sequence[api.ChartRule], **options: Unpack[api.ChartOptions]) -> api.Chart:
        """Replaces the chart of accounts."""
        return await self._route.at("chart").change("PUT", api.Chart, api.ChartRequest(rules=rules, **options))

    async def key_changes(self) -> str:
        """The signed changes of the keys. They need no trust: append them to the keys that you kept."""
        changes = (await self._route.at("key", "changes").read()).decode()

        # A key outside a signed note would be trusted by a verifier.
        if not re.fullmatch(r"(?:[^+\s]+\nnext key after \d+\n\S+\n\n(?:— [^+\s]+ [A-Za-z0-9+/=]+\n)+|\n)*", changes):
            raise ProtocolError("The answer has something else than signed changes of keys.")
        return changes

    async def batch(self, items: Iterable[api.BatchItem], **options: Unpack[api.BatchOptions]) -> list[api.ItemResult]:
        """Opens, submits, posts, voids and reverses in one request, with a result for each item.

        Raises `ItemsFailed` if independent items fail. An atomic batch is `Refused` as a whole, with `problem.item`.
        """
        return await submit_batch(self._route, api.BatchRequest(items=list(items), **options))

    async def balances(self, **query: Unpack[api.BalanceFilter]) -> list[api.Balance]:
        """Sums of accounts, by asset and group."""
        return (await self._route.at("balances").get(api.BalanceList, query)).balances

    def journal(self, **query: Unpack[api.JournalFilter]) -> AsyncIterator[api.JournalLine]:
        """Two lines for each posted transfer, oldest first."""
        return self._route.at("journal").items(api.JournalPage, query, lambda page: page.lines)

    async def events(self, **query: Unpack[api.EventFilter]) -> AsyncIterator[api.LedgerEvent]:
        """Events, without an end. Store the `cursor` of the last one that you handled, and start `after` it: none is lost or repeated.

        Once the service has responded, the loop outlasts any outage.
        """
        route = self._route.at("events")
        policy = route.transport.policy

        # The first request does not wait: its repeat would move `now`, and skip events. It may fail, so that a wrong address shows.
        parameters = {"limit": MAX_PAGE, **query, "wait": 0}
        page = await route.get(api.EventPage, parameters)
        while True:
            for event in page.events:
                yield event
            parameters.update(after=page.next, wait=max(1, int(min(16, policy.attempt_time, policy.total_time) / 2)))
            page = await route.get_through_outage(api.EventPage, parameters)


class AsyncAccounts:
    def __init__(self, ledger: AsyncRoute) -> None:
        self._ledger = ledger
        self._route = ledger.at("accounts")

    async def open(self, id: str, asset: str, **options: Unpack[api.AccountOptions]) -> api.Account:
        """Opens an account. A repeat is harmless."""
        return await self._route.create("POST", api.Account, api.AccountRequest(id=id, asset=asset, **options))

    async def open_many(self, accounts: Iterable[api.AccountRequest]) -> builtins.list[api.ItemResult]:
        """Opens up to 8,192 accounts independently. Raises `ItemsFailed` unless all succeed."""
        return await submit_batch(self._ledger, api.BatchRequest(items=[api.BatchItem(open=account) for account in accounts]))

    async def get(self, id: str, **query: Unpack[api.AccountQuery]) -> api.Account:
        """An account, now or `at` a block or a time."""
        return await self._route.at(id).get(api.Account, query)

    async def get_many(self, ids: Sequence[str], **query: Unpack[api.AccountSetQuery]) -> api.AccountSet:
        """1 to 100 accounts, as of one moment."""
        return await self._route.get(api.AccountSet, {**query, "id": ids})

    def list(self, **query: Unpack[api.AccountFilter]) -> AsyncIterator[api.AccountSummary]:
        """Accounts in the order of their ids."""
        return self._route.items(api.AccountPage, query, lambda page: page.accounts)

    async def change(self, id: str, **changes: Unpack[api.AccountChangeOptions]) -> api.Account:
        """Replaces the overdraft, the status, the metadata or the debit limits. `debit_limits=[]` removes the limits.

        `this_period` gives a limit an extra amount, or resets its use. Without a `revision`, the client reads and sends the newest one, so
        that its retries undo no later change.
        """
        route, change = self._route.at(id), api.AccountChangeRequest(**changes)
        if change.revision is None and change.this_period is None:
            return await route.change_newest(api.Account, lambda revision: replace(change, revision=revision), AccountChanged)
        return await route.change("PATCH", api.Account, change)

    def entries(self, id: str, **query: Unpack[api.EntryFilter]) -> AsyncIterator[api.StatementLine]:
        """All lines of the account's statement, newest first by default."""
        return self._route.at(id, "entries").items(api.StatementPage, query, lambda page: page.entries)

    async def statement(self, id: str, **query: Unpack[api.EntryFilter]) -> api.StatementPage:
        """One page of these lines, with the opening and closing balance if the query has a period."""
        return await self._route.at(id, "entries").get(api.StatementPage, query)

    def history(self, id: str, **query: Unpack[api.HistoryFilter]) -> AsyncIterator[api.HistoryStep]:
        """The balance by day or month, newest first."""
        return self._route.at(id, "history").items(api.HistoryPage, query, lambda page: page.balances)

    async def erase_metadata(self, id: str) -> api.Erasure:
        """Erases all versions of the account's metadata, for good."""
        return await self._route.at(id, "metadata").change("DELETE", api.Erasure)

    async def receipt(self, id: str, **query: Unpack[api.ProofQuery]) -> bytes:
        """The receipt of the account's opening, which proves its asset."""
        return await self._route.at(id, "receipt").read(query)

    async def prove_balance(self, id: str, **query: Unpack[api.ProofQuery]) -> bytes:
        """A receipt of the current balance."""
        return await self._route.at(id, "proof").read(query)

    async def prove_closed_balance(self, id: str, month: str, **query: Unpack[api.ProofQuery]) -> bytes:
        """A receipt of the balance at the end of a closed month, such as `2026-01`."""
        return (await self._route.at(id, "proof", month).with_query(query).send("PUT")).body

    async def prove_statement(self, id: str, from_: int | None = None, **query: Unpack[api.ProofQuery]) -> bytes:
        """A file that proves the balance and all postings. `from_` is the index of the entry with which the last statement ended."""
        return await self._route.at(id, "statement").read({**query, "from": from_})

    def statement_files(
        self, id: str, from_: int | None = None, to: int | None = None, **query: Unpack[api.StatementFileQuery]
    ) -> AsyncIterator[bytes]:
        """The files that prove all postings of a closed `period`, or those between the stated balances `from_` and `to`."""
        return self._route.at(id, "statement", "files").files({**query, "from": from_, "to": to})


class AsyncGrants:
    """Credits that expire. A transfer with `expires_at` gives one."""

    def __init__(self, ledger: AsyncRoute) -> None:
        self._route = ledger.at("grants")

    def list(self, **query: Unpack[api.GrantFilter]) -> AsyncIterator[api.GrantSummary]:
        """The grants that have an amount left, by expiry and then by account."""
        return self._route.items(api.GrantPage, query, lambda page: page.grants)

    async def change(self, transaction: str, *, expires_at: api.When, **options: Unpack[api.GrantExpiryOptions]) -> api.GrantExpiry:
        """Moves the expiry of the unexpired grants that a transaction gave. `"now"` ends them permanently, and is safe to repeat.

        Of other changes the last one wins, so read the expiry after an `OutcomeUnknown`.
        """
        route, change = self._route.at(transaction), api.GrantExpiryRequest(expires_at=expires_at, **options)
        if expires_at == "now":
            return await route.change("PATCH", api.GrantExpiry, change)
        return await route.change_at_most_once("PATCH", api.GrantExpiry, change)


class AsyncTransactions:
    def __init__(self, ledger: AsyncRoute) -> None:
        self._ledger = ledger
        self._route = ledger.at("transactions")

    async def submit(
        self, id: str, transfers: Sequence[api.Transfer | api.TransferRequest], **options: Unpack[api.TransactionOptions]
    ) -> api.Transaction:
        """Posts a transaction. Its id makes it happen once, however often it is repeated."""
        return await self._route.create("POST", api.Transaction, api.TransactionRequest(id=id, transfers=transfers, **options))

    async def reserve(
        self,
        id: str,
        transfers: Sequence[api.Transfer | api.TransferRequest],
        *,
        timeout: int | api.Omitted = api.OMITTED,  # noqa: ASYNC109 (the reservation's, not the call's)
        post_at: api.When | api.Omitted = api.OMITTED,
        **options: Unpack[api.TransactionOptions],
    ) -> api.Transaction:
        """Reserves amounts, for `timeout` seconds or until `post_at`.

        A repeat raises `AlreadyExpired`, `AlreadyVoided` or `AlreadyReplaced` if the amounts were released since.
        """
        request = api.TransactionRequest(id=id, transfers=transfers, pending=api.Pending(timeout=timeout, post_at=post_at), **options)
        return unless_released(await self._route.create("POST", api.Transaction, request))

    async def submit_many(self, transactions: Iterable[api.TransactionRequest]) -> builtins.list[api.ItemResult]:
        """Submits up to 8,192 independent transactions. Raises `ItemsFailed` unless all succeed."""
        return await submit_batch(self._ledger, api.BatchRequest(items=[api.BatchItem(submit=one) for one in transactions]))

    async def post(self, reservation: str, **part: Unpack[api.PostOptions]) -> api.Transaction:
        """Posts a reservation or a part of it. The rest is released, unless the part has an `id` of its own."""
        return await self._route.at(reservation, "post").create("POST", api.Transaction, api.PostRequest(**part))

    async def void(self, reservation: str) -> api.Transaction:
        """Releases a reservation."""
        return await self._route.at(reservation, "void").create("POST", api.Transaction)

    async def settle(self, reservation: str, **settlement: Unpack[api.SettleOptions]) -> api.Transaction:
        """Ends a reservation at its real `price`, which may be higher, and also after its timeout.

        Returns the transaction that has ended it. A repeat with the same price is harmless.
        """
        return await self._route.at(reservation, "settle").create("POST", api.Transaction, api.SettleRequest(**settlement))

    async def correct(
        self, order: str, transfers: Iterable[api.CorrectedTransfer], **options: Unpack[api.CorrectOptions]
    ) -> builtins.list[api.ItemResult]:
        """Changes what an order has charged, by moving only the difference. Returns a result for each new transaction.

        Without a `revision` it could undo a later correction, so it is not sent again after an attempt that may have happened.
        """
        route, request = self._route.at(order, "correct"), api.CorrectRequest(transfers=list(transfers), **options)
        if request.preview or request.revision is not None:
            return (await route.change("POST", api.Results, request)).results
        return (await route.change_at_most_once("POST", api.Results, request)).results

    async def reverse(self, original: str, *, id: str, **options: Unpack[api.ReverseOptions]) -> api.Transaction:
        """Refunds a posted transaction or a part of it, and returns the refund."""
        request = api.ReverseRequest(id=id, **options)
        return unless_released(await self._route.at(original, "reverse").create("POST", api.Transaction, request))

    async def get(self, id: str, **query: Unpack[api.TransactionQuery]) -> api.Transaction:
        """A transaction as it is now."""
        return await self._route.at(id).get(api.Transaction, query)

    def list(self, **query: Unpack[api.TransactionFilter]) -> AsyncIterator[api.Transaction]:
        """Transactions, newest first."""
        return self._route.items(api.TransactionPage, query, lambda page: page.transactions)

    async def mark(self, id: str, metadata: Mapping[str, str | None], **options: Unpack[api.MetadataChangeOptions]) -> api.Transaction:
        """Sets pairs of the metadata, and removes those that are None. Without a `revision`, the client sends the newest one."""
        route, change = self._route.at(id), api.MetadataChangeRequest(metadata=metadata, **options)
        if change.revision is None:
            return await route.change_newest(api.Transaction, lambda revision: replace(change, revision=revision), MetadataChanged)
        return await route.change("PATCH", api.Transaction, change)

    async def metadata_versions(self, id: str) -> builtins.list[api.MetadataVersion]:
        """All versions of the metadata, oldest first."""
        return (await self._route.at(id, "metadata").get(api.MetadataVersions)).versions

    async def erase_metadata(self, id: str) -> api.Erasure:
        """Erases all versions of the metadata, for good."""
        return await self._route.at(id, "metadata").change("DELETE", api.Erasure)

    async def author(self, id: str) -> api.Author:
        """The caller who submitted the transaction."""
        return await self._route.at(id, "author").get(api.Author)

    async def receipt(self, id: str, **query: Unpack[api.ReceiptQuery]) -> bytes:
        """A file for `synod.verify.verify_receipt`."""
        return await self._route.at(id, "receipt").read(query)


class AsyncWebhooks:
    def __init__(self, ledger: AsyncRoute) -> None:
        self._route = ledger.at("webhooks")

    async def create(self, id: str, url: str, **options: Unpack[api.WebhookOptions]) -> api.Webhook:
        """Creates a webhook for future events. Only a new one has its `secret`. Raises `SecretLost` if that answer was lost."""
        attempt = await self._route.at(id).send("PUT", api.WebhookRequest(url=url, **options))
        if attempt.follows_unknown and attempt.status != 201:
            raise SecretLost(f"The webhook '{id}' exists, but an answer that may have had its secret was lost. Make a new secret.")
        return replace(decode(api.Webhook, attempt.body), is_new=attempt.status == 201)

    async def get(self, id: str) -> api.Webhook:
        """A webhook, with its status."""
        return await self._route.at(id).get(api.Webhook)

    async def list(self) -> builtins.list[api.Webhook]:
        """All webhooks of the ledger."""
        return (await self._route.get(api.WebhookList)).webhooks

    async def change_url(self, id: str, url: str) -> api.Webhook:
        """Changes the address. Waiting events go there at once."""
        return await self._route.at(id).change("PATCH", api.Webhook, {"url": url})

    async def new_secret(self, id: str) -> api.Webhook:
        """Makes a new `secret`. The old one signs too for a day."""
        return await self._route.at(id, "secret").change("POST", api.Webhook)

    async def delete(self, id: str) -> api.Webhook:
        """Deletes a webhook, and returns it as it was."""
        return await self._route.at(id).change("DELETE", api.Webhook)

    async def replay(self, id: str, after: str | None = None) -> api.Webhook:
        """Resumes a webhook where it stopped, after a cursor, or from `start`."""
        return await self._route.at(id, "replay").change("POST", api.Webhook, {"after": after})

    async def failed(self, id: str) -> builtins.list[api.FailedEvent]:
        """The events that the receiver has refused while it took others."""
        return (await self._route.at(id, "failed").get(api.FailedEvents)).events

    async def retry(self, id: str, event: str | None = None) -> builtins.list[api.FailedEvent]:
        """Sends one failed event again, or all."""
        route = self._route.at(id, "failed") if event is None else self._route.at(id, "failed", event)
        return (await route.at("retry").change("POST", api.FailedEvents)).events

    async def forget(self, id: str, event: str) -> None:
        """Takes a failed event off the list."""
        await self._route.at(id, "failed", event).change("DELETE", api.FailedEvents)
