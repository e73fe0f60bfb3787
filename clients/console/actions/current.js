// @ts-check
// Keeps a dialog in step with the ledger, which others change while the dialog is open.

import { Problem } from '../api.js';
import { h, put } from '../dom.js';

/**
 * A review's `isCurrent`: it reads the review's facts again, and compares them.
 * @template T
 * @param {T} facts Plain JSON.
 * @param {() => Promise<T>} read
 */
export const unchanged = (facts, read) => async () => JSON.stringify(await read()) === JSON.stringify(facts);

/**
 * Fields that depend on facts of the ledger, such as the amount that is left. If the facts have changed, reading the fields draws them
 * again and fails, so that the user checks them.
 * @template T, V
 * @param {() => Promise<T>} read
 * @param {(facts: T) => {fields: Child, read: (values: URLSearchParams) => V}} draw
 * @param {(now: T, before: T) => {title: string, detail: string}} explain
 */
export async function currentFields(read, draw, explain) {
  let facts = await read();
  let form = draw(facts);
  const fields = h('div.stack', form.fields);

  function redraw() {
    form = draw(facts);
    put(fields, form.fields);
  }

  return {
    fields,
    redraw,
    first: facts,

    /** @param {URLSearchParams} values */
    async read(values) {
      const [before, now] = [facts, await read()];
      if (JSON.stringify(now) !== JSON.stringify(before)) {
        facts = now;
        redraw();
        const { title, detail } = explain(now, before);
        throw new Problem(422, { title, detail: `${detail} Nothing was changed. Check the amounts above.` });
      }

      return { facts: now, typed: form.read(values), isCurrent: unchanged(now, read) };
    },
  };
}
