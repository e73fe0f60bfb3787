// The golden cases of policies and cosignatures, which every verifier runs, and a witness for real servers.

import { createHash, generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';

const { pieces, cases } = JSON.parse(readFileSync(new URL('../../tests/Synod.Core.Tests/Proofs/golden/witnesses.json', import.meta.url)));

/** Replaces each `{name}` by its piece. */
export const fill = text => text?.replaceAll(/\{(\w+)\}/g, (_, name) => fill(pieces[name]));

export const witnessCases = cases.map(({ name, receipt, keys, policy, witnesses, refused }) =>
  ({ name, receipt: fill(receipt), keys: fill(keys), policy: fill(policy), witnesses, refused: refused && new RegExp(refused, 'i') }));

/** Starts `w.example`, which cosigns anything at the second 1, until this process ends. Writes and returns a policy that requires it. */
export async function startWitness(logs, policyFile) {
  const { publicKey, privateKey } = generateKeyPairSync('ed25519');
  const typed = Buffer.from([4, ...publicKey.export({ type: 'spki', format: 'der' }).subarray(-32)]);
  const id = createHash('sha256').update('w.example\n').update(typed).digest().subarray(0, 4);
  const server = createServer((request, answer) => buffer(request).then(body => {
    const signature = sign(null, Buffer.from(`cosignature/v1\ntime 1\n${String(body).split('\n\n')[1]}\n`), privateKey);
    answer.end(`— w.example ${Buffer.from([...id, ...Buffer.alloc(7), 1, ...signature]).toString('base64')}\n`);
  }, () => answer.destroy())).listen(0, '127.0.0.1').unref();
  await once(server, 'listening');
  const key = `w.example+${id.toString('hex')}+${typed.toString('base64')}`;
  const policy = `${logs}witness w ${key} http://127.0.0.1:${server.address().port}\nquorum w\n`;
  writeFileSync(policyFile, policy);
  return policy;
}
