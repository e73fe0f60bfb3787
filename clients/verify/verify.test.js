// The golden files are those of the verifier in .NET, which has to find the same.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import test from 'node:test';
import { STRIDE } from '../conformance/effort.js';
import { witnessCases } from '../conformance/witnesses.js';
import { decodeEntry } from './entry.js';
import { readKeys, sha256, verifyPart } from './proof.js';
import { continues, ProofError, provesMetadata, verifyCheckpoint, verifyReceipt, verifyStatement, verifyStatementFiles } from './verify.js';

const golden = name => readFile(new URL(`../../tests/Synod.Core.Tests/Ledger/golden/${name}`, import.meta.url));
const ofProofs = name => readFile(new URL(`../../tests/Synod.Core.Tests/Proofs/golden/${name}`, import.meta.url), 'utf8');
const { keys, parts, receipts } = JSON.parse(await golden('receipts.json'));
const statement = await golden('statement.tlog-proof');
const statementKeys = (await golden('statement.vkey')).toString().trim().split('\n');

const textOf = names => names.flatMap(name => parts[name].text).map(line => `${line}\n`).join('');

test('charts, closed balances, totals, bounds, dates to post at and successors are read', async () => {
  const { entries } = JSON.parse(await golden('entries.json'));
  const texts = value => JSON.stringify(value, (_, part) => typeof part === 'object' ? part ?? undefined : String(part));
  for (const name of ['chart', 'debits', 'credits', 'total', 'bounds', 'postAt', 'replacedBy']) {
    const { fields, hex } = entries.find(entry => name in entry.fields);
    assert.equal(texts(decodeEntry(Uint8Array.from(Buffer.from(hex, 'hex')))[name]), texts(fields[name]));
  }
});

test('every part is a receipt by itself', async () => {
  for (const [name, { origin, index, treeSize, leafHash }] of Object.entries(parts)) {
    const proof = await verifyPart(textOf([name]), await readKeys(keys));
    assert.deepEqual(
      [proof.origin, Number(proof.index), Number(proof.treeSize), Buffer.from(proof.leafHash).toString('hex')],
      [origin, index, treeSize, leafHash], name);
  }
});

test('parts that belong together hold, and others are refused by number', async () => {
  for (const { parts: names, fault } of receipts) {
    const found = await verifyReceipt(textOf(names), keys).then(() => undefined, error => error.part ?? error);
    assert.equal(found, fault, names.join(', '));
  }
});

test('a receipt of a ledger that keeps accounts together holds', async () => {
  const together = JSON.parse(await golden('together.json'));
  const { legs } = await verifyReceipt(together.receipt.map(line => `${line}\n`).join(''), together.keys);
  assert.equal(legs.length, 1);
});

test('a changed byte anywhere is refused', async () => {
  const file = new TextEncoder().encode(textOf(['reservation', 'leg on shard 1', 'leg on shard 2']));
  for (let i = 0; i < file.length; i += STRIDE) {
    const changed = file.slice();
    changed[i] ^= 1 << (i % 8);
    await assert.rejects(verifyReceipt(changed, keys), ProofError, `byte ${i}`);
  }
});

test('each version of the metadata names the one before it, and has its own pairs', async () => {
  const marked = JSON.parse(await golden('metadata.json'));
  const verify = names => verifyReceipt(names.flatMap(name => marked.parts[name]).map(line => `${line}\n`).join(''), marked.keys);
  for (const { parts: names, fault } of marked.receipts) {
    assert.equal(await verify(names).then(() => undefined, error => error.part ?? error), fault, names.join(', '));
  }

  const { versions, decision } = await verify(marked.receipts[0].parts);
  assert.deepEqual([versions.length, decision.entry.reverses, decision.entry.pendingRefunds], [marked.versions.length, 'sale', ['r-0']]);
  for (const [i, version] of versions.entries()) {
    const holds = await Promise.all(marked.versions.map(({ metadata, metadataSalt }) => provesMetadata(version, metadata, metadataSalt)));
    assert.deepEqual(holds, marked.versions.map((_, other) => other === i));
  }
});

test('a statement says what led to the balance', async () => {
  const { begin, postings, end } = await verifyStatement(statement, statementKeys);
  assert.equal(begin.entry.id, 'customers:42');
  assert.deepEqual(postings.map(({ debits, credits }) => credits - debits), [2500n, -300n, -200n, 70n, 4n]);
  assert.equal(end.entry.credits - end.entry.debits, 2074n);
});

test('whatever is left out of a statement is missed by its amount', async () => {
  const first = 'c2sp.org/tlog-proof@v1\n';
  const texts = statement.toString().split(first).slice(1).map(text => first + text);
  const { postings } = await verifyStatement(statement, statementKeys);
  for (const [i, { debits, credits }] of postings.entries()) {
    await assert.rejects(
      verifyStatement(texts.toSpliced(i + 1, 1).join(''), statementKeys),
      new RegExp(`debits of ${debits} and credits of ${credits} are missing`));
  }

  await assert.rejects(verifyStatement(texts.slice(0, -1).join(''), statementKeys), /states no balance/);
  await assert.rejects(verifyStatement([texts[0], texts[2], texts[1], ...texts.slice(3)].join(''), statementKeys), { part: 3 });
});

test('a golden statement gets its verdict wherever it is cut', async () => {
  const known = JSON.parse(await golden('statements.json'));
  const file = lines => lines.map(line => `${line}\n`).join('');
  const cut = (bytes, size) => Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, (i + 1) * size));
  for (const { name, parts: names, expected, fault, opening, closing, postings } of known.cases) {
    const files = names.map(part => file(known.parts[part]));
    for (const pieces of [files, files.join(''), cut(Buffer.from(files.join('')), 2)]) {
      let seen = 0;
      const verifying = verifyStatementFiles(pieces, [file(known.keys)], expected, { onPosting: () => seen++ });
      if (fault) {
        await assert.rejects(verifying, { name: 'ProofError', message: new RegExp(fault) }, name);
      } else {
        const found = await verifying;
        assert.deepEqual([found.opening, found.closing, found.postings, seen].map(Number), [opening, closing, postings, postings], name);
      }
    }
  }

  await assert.rejects(verifyStatement(file(known.cases[0].parts.flatMap(part => known.parts[part])), [file(known.keys)]), /closed period/);
});

test('a statement that 2.0 issued verifies as a series, if it is rightly expected', async () => {
  const account = { ledger: 'bank', account: 'customers:42' };
  const verify = expected => verifyStatementFiles(statement, statementKeys, expected);
  assert.equal((await verify(account)).closing, 2074n);
  for (const wrong of [undefined, { ledger: 'bank' }, { ...account, period: '2026-01' }, { ...account, month: '2026-01' }]) {
    await assert.rejects(verify(wrong), TypeError);
  }

  for (const [period, timeZone] of [['January', 'UTC'], ['2026-02-30', 'UTC'], ['2026-01', 'Prague']]) {
    await assert.rejects(verify({ ...account, period, timeZone }), RangeError);
  }
});

test('a part without an end is refused before it fills the memory', async () => {
  function* endless() {
    for (;;) {
      yield 'x'.repeat(1 << 18);
    }
  }

  await assert.rejects(verifyStatementFiles(endless(), statementKeys, null), /a part has at most/);
});

test('a signed change leads to the next key, and ends the time of the one before', async () => {
  const changed = JSON.parse(await golden('changed-key.json'));
  const file = lines => lines.map(line => `${line}\n`).join('');
  for (const { holds, text } of changed.receipts) {
    const verifying = verifyReceipt(file(text), [file(changed.keys)]);
    await (holds ? verifying : assert.rejects(verifying, ProofError));
  }

  // Those of another shard may follow in the same file.
  const { text } = changed.receipts.find(({ holds }) => holds);
  await verifyReceipt(file(text), [file([...keys, ...changed.keys, ...statementKeys])]);

  for (const refused of changed.refusedKeys) {
    await assert.rejects(verifyReceipt(file(changed.receipts[0].text), [file(refused)]), ProofError);
  }
});

test('each file of keys verifies exactly its timelines', async () => {
  const { checkpoints, files } = JSON.parse(await ofProofs('timelines.json'));
  for (const { name, keys: trusted, verifies } of files) {
    for (const [which, text] of Object.entries(checkpoints)) {
      const verifying = verifyCheckpoint(text, [trusted]);
      await (verifies.includes(which) ? verifying : assert.rejects(verifying, ProofError, `${name}: ${which}`));
    }
  }
});

test('the steps of a part lead from its leaf to its root', async () => {
  for (const name of Object.keys(parts)) {
    const { steps, leafHash, root } = await verifyPart(textOf([name]), await readKeys(keys));
    const above = await Promise.all(steps.map(({ hash, sibling, isRight }) =>
      sha256(Uint8Array.of(1), ...isRight ? [sibling, hash] : [hash, sibling])));
    assert.deepEqual([...steps.map(step => step.hash), root], [leafHash, ...above], name);
  }
});

test('a checkpoint counts only with its signature', async () => {
  const file = `old 0\n\n${await ofProofs('checkpoint.note')}`;
  const trusted = [await ofProofs('verifier.vkey')];
  assert.equal(String((await verifyCheckpoint(file, trusted)).treeSize), file.split('\n')[3]);
  await assert.rejects(verifyCheckpoint(file.replace('\nblock ', '\nblock 1'), trusted), /does not match/);
  await assert.rejects(verifyCheckpoint(file, []), /no key that you trust/);
  await assert.rejects(verifyCheckpoint(file.replace('old 0\n\n', ''), trusted), ProofError);
});

test('a tree continues an earlier one by its proof, and by no other', async () => {
  const { roots, consistency } = JSON.parse(await ofProofs('merkle.json')).wellKnown;
  const bytes = hex => Uint8Array.from(Buffer.from(hex, 'hex'));
  const tree = size => ({ treeSize: BigInt(size), root: bytes(roots[size].root) });
  const other = new Uint8Array(32);
  for (const { first, second, path: hashes } of consistency.filter(proof => proof.first > 0)) {
    const path = hashes.map(bytes);
    const holds = (later, earlier) =>
      continues({ ...tree(second), oldSize: BigInt(first), path, ...later }, { ...tree(first), ...earlier });
    const wrong = [
      holds({ root: other }), holds({}, { root: other }), holds({}, tree(first - 1)), holds({ path: [...path, other] }),
      ...path.flatMap((_, i) => [holds({ path: path.with(i, other) }), holds({ path: path.slice(0, i) })]),
    ];
    assert.deepEqual([await holds(), (await Promise.all(wrong)).includes(true)], [true, false], `${first} to ${second}`);
  }
});

test('a receipt of a consortium names its signers, and no character of it can change', async () => {
  const golden = new URL('../../tests/Synod.Simulation.Tests/Consortium/golden/', import.meta.url);
  const read = async name => (await readFile(new URL(name, golden))).toString();
  const [list, votes, finals] = await Promise.all(['trade.keys', 'votes.tlog-proof', 'finals.tlog-proof'].map(read));
  assert.deepEqual((await verifyReceipt(votes, [list])).subject.signers, ['acme', 'bolt', 'cargo', 'delta']);
  assert.deepEqual((await verifyReceipt(finals, [list])).subject.signers, ['acme', 'bolt', 'cargo']);
  for (let i = 0; i < finals.length; i += STRIDE) {
    await assert.rejects(verifyReceipt(finals.slice(0, i) + (finals[i] === 'A' ? 'B' : 'A') + finals.slice(i + 1), [list]), ProofError);
  }

  // Three votes decide nothing, nor do the finals of two members.
  const changed = (text, change) => text.replace(/\S+\n$/, old => `${change(Buffer.from(old, 'base64')).toString('base64')}\n`);
  await assert.rejects(verifyReceipt(changed(votes, bytes => bytes.subarray(0, -65)), [list]), ProofError);
  await assert.rejects(verifyReceipt(changed(finals, bytes => bytes.copyWithin(139, 74, 139)), [list]), ProofError);
});

test('a policy accepts exactly the receipts that its witnesses have cosigned', async () => {
  for (const { name, receipt, keys: trusted, policy, witnesses, refused } of witnessCases) {
    const verifying = verifyReceipt(receipt, [trusted], { policy });
    if (refused) {
      await assert.rejects(verifying, { name: 'ProofError', message: refused }, name);
    } else {
      assert.deepEqual((await verifying).subject.witnesses.map(one => `${one.name} ${one.time / 1_000_000n}`), witnesses, name);
    }
  }
});

test('a statement needs its witnesses too, and a policy is never ignored', async () => {
  await assert.rejects(verifyStatement(statement, statementKeys, { policy: 'quorum none' }), /no log line/);
  await assert.rejects(verifyStatement(statement, statementKeys, { policy: '#'.repeat(5 << 20) }), /at most/);
  await assert.rejects(verifyStatement(statement, statementKeys, 'quorum none'), TypeError);
});

test('an entry with an addition of another kind is refused, also one that has no bytes', () => {
  const [, ...body] = Buffer.from(parts['payment on one shard'].text[1].slice('extra '.length), 'base64');
  assert.equal(decodeEntry(Uint8Array.of(2, ...body, 0x10)).isPastOverdraft, true);
  assert.throws(() => decodeEntry(Uint8Array.of(2, ...body, 0x90, 0x80)), /cannot have the addition 32768/);
});

test('the steps of a deletion are read', async () => {
  const steps = JSON.parse(await golden('deletion.json'));
  const [seal, end, tombstone] = ['seal', 'shardEnds', 'tombstone'].map(name => decodeEntry(Buffer.from(steps[name], 'hex')));
  assert.deepEqual([seal.name, seal.purgeAfter, end.step], ['bank', 60_000_000n, 2]);
  assert.deepEqual(tombstone.ends.map(one => one.prefix), ['p', 'p']);
});
