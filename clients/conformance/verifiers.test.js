// A differential test: the verifiers in .NET, JavaScript, Python and Go give one verdict, in any order of the files of keys.

import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { startDrivers } from './drivers.js';
import { isSoak } from './effort.js';
import { generate } from './verifiers/generated.js';
import { knownCases } from './verifiers/known.js';

const COUNT = isSoak ? 20_000 : 300;
const REFUSED = 'refused';

const drivers = startDrivers(['.NET', 'TypeScript', 'Python', 'Go']);
after(() => drivers.forEach(driver => driver.stop()));

// A driver needs a client, though no request is sent.
await Promise.all(drivers.map(driver => driver.connect({ servers: ['http://127.0.0.1:1'], ledger: 'bank' })));

// The reasons of refusals are not compared: a file may have several faults.
function verdictOf({ result, error }) {
  if (!result) {
    return error === 'proof' ? REFUSED : `crashed: ${error}`;
  }

  const changes = result.entry?.grantChanges?.map(one => [one.transfer, one.kind, one.transaction, one.expiresAt, one.giver, one.amount]);
  return JSON.stringify([result.origin, result.index, result.legs, result.signers ?? [], result.witnesses, result.postings, changes]);
}

/** Returns whether the case holds. Fails unless all verifiers agree, or those that the case names in `only`. */
async function judge({ name, call = 'verifyReceipt', file, keys, reordered = keys.toReversed(), policy, only }) {
  const judges = drivers.filter(driver => only?.includes(driver.name) ?? true);
  const orders = keys.length > 1 ? [keys, reordered] : [keys];
  const answers = await Promise.all(judges.flatMap(driver => orders.map(async files =>
    ({ by: driver.name, ...await driver.call(call, file, files, { policy }) }))));
  if (new Set(answers.map(verdictOf)).size > 1) {
    const verdicts = answers.map(answer => `${answer.by}: ${verdictOf(answer)} ${answer.message ?? ''}`);
    assert.fail([name, ...verdicts, JSON.stringify({ file, orders, policy }).slice(0, 20_000)].join('\n'));
  }

  assert.doesNotMatch(verdictOf(answers[0]), /^crashed/, name);
  return verdictOf(answers[0]) !== REFUSED;
}

for (const known of knownCases) {
  test(`${known.holds ? 'accepted' : 'refused'}: ${known.name}`, async () => assert.equal(await judge(known), known.holds));
}

test(`${COUNT} generated cases get one verdict each`, async t => {
  const differences = [];
  let accepted = 0;
  for (let i = 0; i < COUNT; i++) {
    try {
      accepted += Number(await judge(generate(`${process.env.PROPERTY_SEED ?? 0}/${i}`)));
    } catch (error) {
      differences.push(error.message);
    }
  }

  t.diagnostic(`${accepted} accepted, ${differences.length} with different verdicts`);
  assert.equal(differences.length, 0, differences.slice(0, 5).join('\n\n'));
  assert.ok(accepted > COUNT / 5 && accepted < COUNT * 4 / 5, 'The cases must test both verdicts.');
});
