"""One client in several processes and event loops."""

import asyncio
import multiprocessing
import os
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from queue import Queue
from threading import Thread
from uuid import uuid4

import httpx
import pytest

import synod

ONCE = synod.RetryPolicy(attempts=1)
forks = pytest.mark.skipif(not hasattr(os, "fork"), reason="This system cannot fork.")
pytestmark = pytest.mark.filterwarnings("ignore:.*use of fork:DeprecationWarning")


@pytest.fixture
def closed() -> Queue[str]:
    return Queue()


@pytest.fixture
def servers(closed: Queue[str]) -> Iterator[list[str]]:
    """Answers each request with a name of its connection."""

    class Connection(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def handle(self) -> None:
            self.name = uuid4().hex
            super().handle()
            closed.put(self.name)

        def do_GET(self) -> None:
            self.wfile.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(self.name)}\r\n\r\n{self.name}".encode())

    with ThreadingHTTPServer(("127.0.0.1", 0), Connection) as server:
        Thread(target=server.serve_forever, args=(0.01,)).start()
        yield [f"http://127.0.0.1:{server.server_port}"]
        server.shutdown()


def in_child(work: Callable[[], str]) -> str:
    receiver, sender = multiprocessing.Pipe(duplex=False)
    child = multiprocessing.get_context("fork").Process(target=lambda: sender.send(work()))
    child.start()
    child.join()
    assert child.exitcode == 0
    return str(receiver.recv())


@forks
def test_a_child_has_its_own_connection(servers: list[str]) -> None:
    with synod.Synod(servers, retry=ONCE) as client:
        assert client.ledger("x").keys() != in_child(client.ledger("x").keys)


@forks
def test_a_child_leaves_the_connection_of_a_given_client_to_its_parent(servers: list[str]) -> None:
    with httpx.Client(limits=httpx.Limits(keepalive_expiry=None)) as http:
        connection = synod.Synod(servers, retry=ONCE, http=http).ledger("x").keys
        before, of_child, after = connection(), in_child(connection), connection()
    assert before == after != of_child


@forks
def test_a_given_async_client_is_refused_after_a_fork_once_it_was_used(servers: list[str]) -> None:
    http = httpx.AsyncClient()
    books = synod.AsyncSynod(servers, retry=ONCE, http=http).ledger("x")

    def call() -> str:
        try:
            return asyncio.run(books.keys())
        except RuntimeError as error:
            return str(error)

    assert in_child(call).isalnum()
    with asyncio.Runner() as runner:
        runner.run(books.keys())
        assert "before a fork" in in_child(call)
        runner.run(http.aclose())


@forks
def test_an_async_child_has_its_own_connection(servers: list[str]) -> None:
    connection = synod.AsyncSynod(servers, retry=ONCE).ledger("x").keys
    with asyncio.Runner() as runner:
        before, of_child, after = runner.run(connection()), in_child(lambda: asyncio.run(connection())), runner.run(connection())
    assert of_child not in (before, after)


def test_each_event_loop_has_its_own_connection_and_closes_it(servers: list[str], closed: Queue[str]) -> None:
    books = synod.AsyncSynod(servers, retry=ONCE).ledger("x")
    for _ in range(3):
        assert asyncio.run(books.keys()) == closed.get(timeout=60)
