// @ts-check
// Tables, and lists that load as one scrolls.

import { failure, h, isAbort, put } from './dom.js';

const ROWS_AT_ONCE = 100;

/**
 * A column: its title, the classes of its cells, and its cell for an item. `name` makes the cell its row's header, `number` aligns it to
 * the right, and `wide` hides it on a narrow screen.
 * @template T
 * @typedef {[title: string, classes: string, cell: (item: T) => Child]} Column
 */

/**
 * @template T
 * @param {string} name The tag with classes.
 * @param {Column<T>[]} columns
 * @param {T[]} items
 * @param {Child} [foot]
 */
export const table = (name, columns, items, foot) =>
  h(name, headOf(columns), h('tbody', items.map(item => rowOf(columns, item))), foot);

/**
 * A table that asks for its next page when its end comes into view, or when its button is pressed. A page may be empty.
 * @template T
 * @param {string} name The tag with classes.
 * @param {Column<T>[]} columns
 * @param {(cursor: string | null) => Promise<{items: T[], next: string | null}>} read
 * @param {{signal: AbortSignal, empty?: Child, foot?: Child}} options
 */
export function list(name, columns, read, { signal, empty, foot }) {
  const [rows, problem] = [h('tbody'), h('div')];
  const button = h('button', { type: 'button', onclick: more }, 'More');
  const end = h('div.more', { tabindex: -1 }, problem, button);
  const grid = h(name, headOf(columns), rows, foot);
  const whole = h('div', grid, end);
  const observer = new IntersectionObserver(seen => seen.some(one => one.isIntersecting) && more(), { rootMargin: '400px' });
  /** @type {string | null} */
  let cursor = null;
  signal.addEventListener('abort', () => observer.disconnect());

  async function more() {
    if (whole.ariaBusy) {
      return;
    }

    observer.disconnect();
    whole.ariaBusy = 'true';
    put(problem);
    put(button, 'Loading …');
    try {
      const page = await read(cursor);
      page.items.forEach(item => rows.append(rowOf(columns, item)));
      cursor = page.next;
      if (cursor === null) {
        finish();
      } else if (!signal.aborted) {
        observer.observe(end);
      }

      put(button, 'More');
    } catch (error) {
      put(problem, !isAbort(error) && failure(/** @type {Error} */ (error)));
      put(button, 'Try again');
    }

    whole.ariaBusy = null;
  }

  function finish() {
    if (document.activeElement === button) {
      end.focus();
    }

    put(end, rows.childElementCount === 0 && h('p.quiet', empty));
    grid.hidden = rows.childElementCount === 0;
  }

  more();
  return whole;
}

/**
 * Pages of items that are in memory, for {@link list}.
 * @template T
 * @param {T[]} items
 */
export const slices = items => async (/** @type {string | null} */ cursor) => {
  const end = Number(cursor) + ROWS_AT_ONCE;
  return { items: items.slice(Number(cursor), end), next: end < items.length ? String(end) : null };
};

/** @param {Column<never>[]} columns */
const headOf = columns => h('thead', h('tr', columns.map(([title, classes]) => h('th', { scope: 'col', class: classes }, title))));

/**
 * @template T
 * @param {Column<T>[]} columns
 * @param {T} item
 */
const rowOf = (columns, item) => h('tr', columns.map(([title, classes, cell]) => {
  const isName = classes.split(' ').includes('name');
  return h(isName ? 'th' : 'td', { class: classes, scope: isName && 'row', 'data-title': title }, cell(item));
}));
