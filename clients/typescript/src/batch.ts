// Submits a batch, and repeats the items that failed transiently.

import { ItemsFailed, OutcomeUnknown, ProtocolError, RequestError } from './errors.js';
import type { BatchRequest, ItemResult } from './models.js';
import { Schedule } from './retry.js';
import type { Route } from './route.js';
import { decode } from './wire.js';

const isTransient = ({ status }: ItemResult) => status === 429 || status === 503 || status === 504;

const asUnknown = ({ id }: ItemResult): ItemResult => ({
  id,
  status: 504,
  problem: { type: 'urn:synod:problem:outcome-unknown', title: 'Outcome unknown', detail: 'Repeat the item with the same id.' },
});

export async function submitBatch(ledger: Route, batch: BatchRequest): Promise<ItemResult[]> {
  const schedule = new Schedule(ledger.transport.policy, ledger.signal);
  const results = batch.items.length === 0 ? [] : await ask(ledger, batch);
  while (!batch.atomic && !batch.preview && results.some(isTransient) && await schedule.wait()) {
    const open = [...results.keys()].filter(i => isTransient(results[i]));
    try {
      const answers = await ask(ledger, { ...batch, items: open.map(i => batch.items[i]) });

      // An unknown outcome stays unknown: a later 503 is only about the later request.
      open.forEach((i, n) => results[i] = results[i].status === 504 && isTransient(answers[n]) ? results[i] : answers[n]);
    } catch (error) {
      if (error instanceof OutcomeUnknown) {
        open.forEach(i => results[i] = asUnknown(results[i]));
      } else if (!(error instanceof RequestError)) {
        throw error;
      }

      break;
    }
  }

  if (results.some(result => result.status >= 300)) {
    throw new ItemsFailed(results);
  }

  return results;
}

async function ask(ledger: Route, batch: BatchRequest): Promise<ItemResult[]> {
  const { text, followsUnknown } = await ledger.at('batches').send('POST', batch, !batch.preview);
  const { results } = decode('BatchResults', text);
  if (results.length !== batch.items.length) {
    throw new ProtocolError(`A batch of ${batch.items.length} was answered with ${results.length} results.`);
  }

  return results.map(result => followsUnknown && isTransient(result) ? asUnknown(result) : result);
}
