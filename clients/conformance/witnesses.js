// The golden cases of policies and cosignatures, which every verifier runs.

import { readFileSync } from 'node:fs';

const { pieces, cases } = JSON.parse(readFileSync(new URL('../../tests/Synod.Core.Tests/Proofs/golden/witnesses.json', import.meta.url)));

/** Replaces each `{name}` by its piece. */
export const fill = text => text?.replaceAll(/\{(\w+)\}/g, (_, name) => fill(pieces[name]));

export const witnessCases = cases.map(({ name, receipt, keys, policy, witnesses, refused }) =>
  ({ name, receipt: fill(receipt), keys: fill(keys), policy: fill(policy), witnesses, refused: refused && new RegExp(refused, 'i') }));
