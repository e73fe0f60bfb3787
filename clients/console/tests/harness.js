// A test with the tabs and the fronts that it opens. It fails also if a tab has had a fault.

import assert from 'node:assert/strict';
import { startFront } from './doubles.js';
import { newPage } from './world.js';

/** The tests that were declared, each as its name and its function. */
export const promises = [];

const declare = (name, check) => promises.push([name, async () => {
  const [pages, fronts] = [[], []];
  const kept = async (all, one) => all[all.push(await one) - 1];
  try {
    await check({
      visit: (server, options) => kept(pages, newPage(server.url, options)),
      frontOf: server => kept(fronts, startFront(server)),
    });
    assert.deepEqual(pages.flatMap(page => page.faults), []);
  } finally {
    await Promise.all(pages.map(page => page.context().close()));
    fronts.forEach(front => front.stop());
  }
}]);

/** A test of each commit. `.ci/run --long` leaves it out. */
export const promise = (name, check) => process.env.SYNOD_LONG_TESTS !== 'only' && declare(name, check);

/** A test that SYNOD_LONG_TESTS=1 adds. */
export const longPromise = (name, check) => ['1', 'only'].includes(process.env.SYNOD_LONG_TESTS) && declare(name, check);

/** Asserts that a text has these parts. */
export const has = (text, ...parts) => parts.forEach(part => assert.ok(text.includes(part), `'${part}' is not in: ${text}`));

/** Asserts that the page names a fault in red, and calls nothing verified. */
export async function alarms(page, ...parts) {
  assert.equal(await page.locator('.proved, .checks').count(), 0, await page.locator('main').innerText());
  has((await page.locator('main .alarm').allInnerTexts()).join().replaceAll(/\s+/g, ' '), ...parts);
}
