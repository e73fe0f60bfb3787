"""Keeps a shop's database in step with its ledger: `python orders.py DATABASE send|follow`.

Run both loops under a supervisor. Either may be killed at any moment, or run in several processes at once.
An order stays due until it is paid. To decline or cancel orders, reserve first: see docs/guides/more-recipes.md.
"""

import os
import sqlite3
import sys
import time
from contextlib import suppress

from synod import InsufficientFunds, Ledger, LedgerEvent, Synod, Transfer

SCHEMA = """
    create table if not exists orders (id text primary key, customer text not null, price integer not null, paid integer default false);
    create table if not exists points (customer text primary key, earned integer not null);
    create table if not exists progress (ledger text primary key, cursor text not null);
    insert or ignore into progress values ('shop', 'start');
"""


def send(db: sqlite3.Connection, books: Ledger) -> None:
    """Submits every unpaid order. It records no outcome: an order that is rejected here may be paid by another attempt."""
    while True:
        for order, customer, price in db.execute("select id, customer, price from orders where not paid").fetchall():
            with suppress(InsufficientFunds):
                books.transactions.submit(order, [Transfer(debit=customer, credit="sales", amount=price)])
        time.sleep(1)


def follow(db: sqlite3.Connection, books: Ledger) -> None:
    """Applies each event exactly once."""
    while True:
        [cursor] = db.execute("select cursor from progress").fetchone()
        for event in books.events(after=cursor, kind=["posted", "pending-posted"]):
            with db:
                if not db.execute("update progress set cursor = ? where cursor = ?", (event.cursor, cursor)).rowcount:
                    break  # Another process is ahead. Start again from its cursor.
                apply(db, event)
            cursor = event.cursor


def apply(db: sqlite3.Connection, event: LedgerEvent) -> None:
    """Runs in the database transaction that saves the cursor, so it need not be idempotent."""
    for customer, price in db.execute("update orders set paid = true where id = ? returning customer, price", [event.subject]).fetchall():
        db.execute("insert into points values (?, ?) on conflict do update set earned = earned + excluded.earned", (customer, price))


if __name__ == "__main__":
    database = sqlite3.connect(sys.argv[1], timeout=60)
    database.executescript(SCHEMA)
    client = Synod(os.environ.get("SYNOD_SERVER", "http://127.0.0.1:5080").split(","), api_key=os.environ.get("SYNOD_API_KEY"))
    {"send": send, "follow": follow}[sys.argv[2]](database, client.ledger("shop"))
