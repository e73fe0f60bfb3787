// The verifiers, on the service's receipts and on the golden files of Synod.Proofs and Synod.Ledger.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { verifyStatementFiles } from '../../verify/verify.js';
import { inCheckout } from '../drivers.js';
import { STRIDE } from '../effort.js';
import { rewrite } from '../proxy.js';
import { payment } from '../session.js';
import { witnessCases } from '../witnesses.js';

const ORDER = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;

const golden = (name, folder = 'Ledger') => JSON.parse(readFileSync(inCheckout(`tests/Synod.Core.Tests/${folder}/golden/${name}.json`)));
const ofMembers = name => readFileSync(inCheckout(`tests/Synod.Simulation.Tests/Consortium/golden/${name}`), 'utf8');
const file = lines => lines.map(line => `${line}\n`).join('');
const resigned = (text, change) => text.replace(/\S+\n$/, old => `${change(Buffer.from(old, 'base64')).toString('base64')}\n`);
const mirrored = s => Buffer.from((ORDER - BigInt(`0x${s.toString('hex')}`)).toString(16), 'hex');

// The other signature that ECDSA accepts. The bytes are the key's id, and DER of r and s.
function withHighS(bytes) {
  const r = bytes.subarray(6, 8 + bytes[7]);
  return Buffer.from([...bytes.subarray(0, 5), r.length + 35, ...r, 2, 33, 0, ...mirrored(bytes.subarray(8 + r.length))]);
}

export default [{
  name: 'receipts across shards and after a change of key',
  async run({ gives, fails, connect, send, ledger: id, earlier: { ledger, keys, receipt } }) {
    await connect({ ledger });
    const transfers = ['ada', 'sales'].map(credit => ({ debit: 'bank', credit, amount: '7' }));
    await gives(['transactions.submit', { id, transfers }]);
    const [later, followed] = [await gives(['transactions.receipt', id]), keys + await gives(['keyChanges'])];
    await fails(['verifyReceipt', later, keys], 'proof');
    assert.ok((await gives(['verifyReceipt', later, followed, { ledger, transaction: id }], { entry: { transfers } })).legs > 0);
    await gives(['verifyReceipt', receipt, await gives(['keys'])], { entry: { transfers: payment().transfers } });
    await fails(['verifyReceipt', later, followed, { ledger, transaction: 'before' }], 'proof');
    await fails(['verifyReceipt', later, followed, { ledger: id, transaction: id }], 'proof');
    const [opening, others] = [await send('GET', '/accounts/ada/receipt'), await send('GET', '/key/history')];
    await fails(['verifyReceipt', opening, others, { ledger: id, transaction: 'ada' }], 'proof');
    await fails(['keyChanges'], 'protocol', [rewrite(changes => changes + others)]);
  },
}, {
  name: 'witnessed receipts, proofs and statements',
  notDotNet: 'An option of the client asks for them, which the tests of the terminal use.',
  async run({ gives, fails, connect, earlier: { ledger, policy } }) {
    await fails(['accounts.receipt', 'ada', { witnessed: true }], 'refused');
    await connect({ ledger });
    const keys = await gives(['keys']);
    const check = text => gives(['verifyReceipt', text, keys, { policy }], { witnesses: ['w.example 1'] });
    const witnessed = (...call) => gives([...call, { witnessed: true }]);
    await fails(['verifyReceipt', await gives(['transactions.receipt', 'before']), keys, { policy }], 'proof');
    await check(await witnessed('transactions.receipt', 'before'));
    await check(await witnessed('accounts.receipt', 'ada'));
    await check(await witnessed('accounts.proveBalance', 'ada'));
    await check(await witnessed('accounts.proveClosedBalance', 'ada', '2026-01'));
    await check((await witnessed('accounts.proveStatement', 'ada', 0)).split(/^(?=c2sp\.org)/m).at(-1));
  },
}, {
  name: 'the statement of a closed month comes in a series of files',
  notDotNet: 'Its method takes dates, and the tests of the terminal use it.',
  async run({ gives, send, ledger }) {
    const chats = Array.from({ length: 1001 }, (_, i) => ({ ...payment(`chat-${i}`), effectiveAt: '2026-01-15' }));
    await send('POST', '/transactions', chats);
    await gives(['closeBooks', '2026-02-01']);
    const files = await gives(['accounts.statementFiles', 'ada', { period: '2026-01' }]);
    const expected = { ledger, account: 'ada', period: '2026-01', timeZone: 'UTC' };
    const { postings } = await verifyStatementFiles(files, [await gives(['keys'])], expected);
    assert.deepEqual([files.length, postings], [2, chats.length]);
  },
}, {
  name: 'golden receipts, and parts that do not belong together',
  async run({ gives, fails }) {
    for (const { keys, parts, receipts } of [golden('receipts'), golden('metadata')]) {
      for (const { parts: names, fault } of receipts) {
        const call = ['verifyReceipt', file(names.flatMap(name => parts[name].text ?? parts[name])), file(keys)];
        const { origin, index } = parts[names[0]];
        await (fault ? fails(call, { error: 'proof', part: fault }) : gives(call, origin && { origin, index }));
      }
    }

    const { receipt, keys } = golden('together');
    await gives(['verifyReceipt', file(receipt), file(keys)], { legs: 1 });
  },
}, {
  name: 'golden changes of key and timelines',
  async run({ gives, fails }) {
    const { keys, receipts, refusedKeys } = golden('changed-key');
    const check = (holds, ...call) => holds ? gives(call) : fails(call, 'proof');
    for (const trusted of [file(keys), keys.join('\r\n'), file([keys[0], ...keys, ...keys])]) {
      for (const { holds, text } of receipts) {
        await check(holds, 'verifyReceipt', file(text), trusted);
      }
    }

    for (const refused of refusedKeys) {
      await check(false, 'verifyReceipt', file(receipts[0].text), file(refused));
    }

    const { checkpoints, files } = golden('timelines', 'Proofs');
    for (const { keys: trusted, verifies } of files) {
      for (const [which, text] of Object.entries(checkpoints)) {
        await check(verifies.includes(which), 'verifyCheckpoint', text.slice(text.indexOf('\n\n') + 2), trusted);
      }
    }
  },
}, {
  name: 'golden policies and cosignatures',
  async run({ gives, fails }) {
    for (const { name, receipt, keys, policy, witnesses, refused } of witnessCases) {
      const call = ['verifyReceipt', receipt, keys, { policy }];
      await (refused ? assert.match(await fails(call, 'proof'), refused, name) : gives(call, { witnesses }));
    }
  },
}, {
  name: 'golden receipts of a consortium',
  async run({ gives, fails }) {
    const [list, votes, finals] = ['trade.keys', 'votes.tlog-proof', 'finals.tlog-proof'].map(ofMembers);
    await gives(['verifyReceipt', votes, list], { signers: ['acme', 'bolt', 'cargo', 'delta'] });
    await gives(['verifyReceipt', finals, list], { signers: ['acme', 'bolt', 'cargo'] });
    await fails(['verifyReceipt', resigned(votes, bytes => bytes.subarray(0, -65)), list], 'proof');
    await fails(['verifyReceipt', resigned(finals, bytes => bytes.copyWithin(139, 74, 139)), list], 'proof');
    await fails(['verifyReceipt', resigned(finals, bytes => bytes.fill(mirrored(bytes.subarray(-32)), bytes.length - 32)), list], 'proof');
  },
}, {
  name: 'receipts of a consortium that went from four members to seven and to four, in lists of version 2',
  async run({ gives, fails }) {
    const [history, before, after] = ['changed.keys', 'before-changes.tlog-proof', 'changed.tlog-proof'].map(ofMembers);
    await gives(['verifyReceipt', before, history], { signers: ['acme', 'bolt', 'cargo', 'delta'] });
    await gives(['verifyReceipt', after, history], { signers: ['acme', 'bolt', 'echo', 'delta'] });
    await fails(['verifyReceipt', after, history.split('\n')[0]], 'proof');
    await fails(['verifyReceipt', after, resigned(history, bytes => bytes.subarray(0, -65))], 'proof');
  },
}, {
  name: 'a receipt with any character changed, or cut short',
  async run({ gives, fails }) {
    const { keys, parts } = golden('receipts');
    const receipt = file(parts['payment on one shard'].text);
    await fails(['verifyReceipt', resigned(receipt, withHighS), file(keys)], 'proof');
    for (const [text, trusted] of [[receipt, file(keys)], [ofMembers('finals.tlog-proof'), ofMembers('trade.keys')]]) {
      await gives(['verifyReceipt', `${text}— a.witness AAAAAAAA\n`, trusted]);
      for (let i = 0; i < text.length; i += STRIDE) {
        const changed = String.fromCharCode(text.charCodeAt(i) ^ (1 << i % 7));
        await fails(['verifyReceipt', text.slice(0, i) + changed + text.slice(i + 1), trusted], 'proof');
      }

      for (const { index } of text.matchAll(/^(?=.)|\s/gm)) {
        await fails(['verifyReceipt', text.slice(0, index), trusted], 'proof');
      }
    }
  },
}];
