// This client's driver for the conformance suite (clients/README.md).

import { createInterface } from 'node:readline';
import * as client from 'synod-client';

const ERRORS = {
  Refused: 'refused', Unavailable: 'unavailable', OutcomeUnknown: 'outcome-unknown', ItemsFailed: 'items-failed', SecretLost: 'secret-lost',
  ProtocolError: 'protocol', InvalidWebhook: 'invalid-webhook', ProofError: 'proof', RangeError: 'argument',
};

let synod, books;

const special = {
  connect({ servers, apiKey, ledger, ...retry }) {
    synod = new client.Synod({ servers, apiKey, retry });
    books = synod.ledger(ledger);
  },
  ledgers: () => synod.ledgers(),
  findLedgers: filter => take(synod.findLedgers(filter), Infinity),
  events: (count, filter) => take(books.events(filter), count),
  verifyWebhook: client.verifyWebhook,
  verifyCheckpoint: async (note, keys) => Boolean(await client.verifyCheckpoint(`old 0\n\n${note}`, [keys])),
  async verifyReceipt(...args) {
    const { subject: { origin, index, signers, entry, witnesses: found }, legs } = await client.verifyReceipt(...args);
    const witnesses = found.map(({ name, time }) => `${name} ${time / 1_000_000n}`);
    return { origin, index: Number(index), signers, witnesses, entry, legs: legs.length };
  },
  async verifyStatement(file, keys, options) {
    const { postings, end } = await client.verifyStatement(file, [keys].flat(), options);
    return { origin: end.origin, index: Number(end.index), postings: postings.map(({ debits, credits }) => `${debits} ${credits}`) };
  },
  async provesMetadata(file, keys, metadata, salt) {
    return Promise.all((await client.verifyReceipt(file, keys)).versions.map(part => client.provesMetadata(part, metadata, salt)));
  },
  async pay(prefix, requests, size) {
    for (let request = 0; request < requests; request++) {
      const payments = Array.from({ length: size }, (_, i) =>
        ({ id: prefix + (request * size + i), transfers: [{ debit: 'bank', credit: 'ada', amount: 1n }] }));
      await (size === 1 ? books.transactions.submit(payments[0]) : books.transactions.submitMany(payments));
    }
  },
};

async function run({ call, args }) {
  if (call in special) {
    return special[call](...args);
  }

  const [method, resource] = call.split('.').reverse();
  const result = (books[resource] ?? books)[method](...JSON.parse(JSON.stringify(args), native));
  return result[Symbol.asyncIterator] ? take(result, Infinity) : result;
}

async function take(list, count) {
  const items = [];
  for await (const item of list) {
    if (items.push(item) === count) {
      break;
    }
  }

  return items;
}

const isDigits = value => typeof value === 'string' && /^-?\d+$/.test(value);
const native = (_, value) => isDigits(value) ? BigInt(value) : /^[\d-]{10}T[\d:]{8}\+/.test(value) ? new Date(value) : value;

// An amount that the client has left as text must not match.
const written = (_, value) => typeof value === 'bigint' ? String(value) : isDigits(value) ? `text ${value}` : value;

for await (const line of createInterface(process.stdin)) {
  const outcome = await run(JSON.parse(line))
    .then(result => ({ result }), error => ({ ...error, error: ERRORS[error.name] ?? error.stack, message: error.message }));
  console.log(JSON.stringify(outcome, written));
}
