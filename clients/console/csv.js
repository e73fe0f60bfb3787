// @ts-check
// Lists as files for a spreadsheet.

import { askCsv, withQuery } from './api.js';
import { button, form, h, save } from './dom.js';

/**
 * A button that saves all pages of a list of the API.
 * @param {string} name The file's name, without its ending.
 * @param {string} address
 * @param {Query} query
 */
export const downloading = (name, address, query = {}, label = 'Download CSV') => form('form.inline', async () => {
  let page = await askCsv(withQuery(address, query));
  const parts = [new Blob([page.text])];
  while (page.cursor !== null) {
    page = await askCsv(withQuery(address, { ...query, cursor: page.cursor }));
    parts.push(new Blob([page.text.slice(page.text.indexOf('\n') + 1)]));
  }

  saveCsv(name, parts);
}, h('button', label));

/**
 * Saves a list that the API has only as JSON.
 * @template {string} K
 * @param {string} name
 * @param {readonly K[]} columns
 * @param {Partial<Record<NoInfer<K>, unknown>>[]} items
 */
export const saveItems = (name, columns, items) => saveCsv(name,
  [columns, ...items.map(item => columns.map(column => item[column]))].map(row => `${row.map(cell).join()}\r\n`));

/** @type {<K extends string>(...list: Parameters<typeof saveItems<K>>) => Child} */
export const downloadingItems = (...list) => button('Download CSV', () => saveItems(...list));

/** @type {(name: string, parts: BlobPart[]) => void} Excel reads a file as UTF-8 only if it begins with a byte order mark. */
const saveCsv = (name, parts) => save(`${name}.csv`, ['\uFEFF', ...parts]);

// The places where a spreadsheet could begin a formula: the start of a text that is no number, and after a separator other than the comma.
const BEFORE_FORMULA = /^(?!-[\d.]+$)(?=[=+\-@\t\r\n])|(?<=[;\t\r\n])(?="*[=+\-@])/g;

/** @param {unknown} value A formula gets an apostrophe, as in the API's tables. */
const cell = value => `"${String(value ?? '').replaceAll(BEFORE_FORMULA, '\'').replaceAll('"', '""')}"`;
