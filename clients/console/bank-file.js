// @ts-check
// The reading of a bank's file, which importing and reconciling share: its preview, its questions and its mapping.

import { isRelayed, path, send } from './api.js';
import { button, dropZone, field, form, h, InputError, save, valuesOf } from './dom.js';
import { accountField, rows } from './fields.js';
import { count, counted } from './format.js';
import { accountsOf } from './lookup.js';
import { DEFAULT_ACCOUNT, recall, RECALLED, REMEMBERED } from './remembered.js';
import { list, slices } from './table.js';

const MOST_BYTES = 16 << 20;

/** @type {WeakMap<File, Blob>} */
const contents = new WeakMap();

/** @typedef {Pick<Api.ImportPreview, 'mapping' | 'questions'>} Reading */
/** @typedef {() => URLSearchParams | null} Edited Returns the answers that the settings show; null if the user has not changed them. */

/** @param {(file: File) => unknown} take */
export const bankFileZone = take => dropZone(`Drop a bank file here: CSV, Excel, camt, MT940 or OFX. ${isRelayed
  ? 'This machine' : 'The service'} reads it. Nothing is saved until you confirm.`, take);

/** @param {string | null | undefined} text */
export const warning = text => text && h('div.note.warning', h('strong', 'Warning'), h('p', text));

/** @param {Api.ImportPreview} plan */
export const confirmation = ({ summary }) => summary && h('div.note.warning', h('strong', 'Is this what the file should book?'),
  h('ul', summary.map(line => h('li', h('bdi', line)))),
  h('p', 'Nothing proves this new mapping. Compare these sums with the bank’s statement, or enter its closing balance above.'));

/**
 * Asks the service for a preview. A file is read like the last one of its account, and is in that account's currency if it names none.
 * @param {Page} page
 * @param {'imports' | 'reconciliations'} kind
 * @param {File} file
 * @param {URLSearchParams} answers They get the account's memory.
 * @param {string[][]} options The names and values of the route's own parts.
 */
export async function previewOf({ ledger, signal }, kind, file, answers, options) {
  if (file.size > MOST_BYTES) {
    throw new InputError('The console takes a file of at most 16 MiB. Use the CLI for larger files.');
  }

  /** @param {string[][]} parts */
  async function read(parts) {
    const body = new FormData();
    [...parts, ...options].forEach(([name, value]) => body.append(name, value));
    body.append('file', await contentOf(file), file.name);
    return send('POST', path(ledger.name, kind, 'preview'), body, signal);
  }

  await recall(ledger.name, answers);
  const [mapping, id] = [answers.get(REMEMBERED), answers.get('account') ?? DEFAULT_ACCOUNT];
  const given = mapping === null ? [...answers].filter(([name]) => name !== RECALLED) : [['mapping', mapping]];
  const plan = await read(given);
  const account = lacksCurrency(plan) && (await accountsOf(ledger.name, [id])).get(id);
  return account ? read([...given, ['asset', account.asset]]) : plan;
}

/** @param {Reading} plan */
const lacksCurrency = plan => plan.questions.some(({ text }) => text.startsWith('Which currency are the amounts in?'));

/**
 * A file as it was when it was chosen. A browser refuses to read a file again after it has changed on disk.
 * @param {File} file
 */
async function contentOf(file) {
  const content = contents.get(file) ?? new Blob([await file.arrayBuffer()]);
  contents.set(file, content);
  return content;
}

/**
 * @param {Reading} plan
 * @param {URLSearchParams} answers
 * @param {(answers: URLSearchParams) => void} retry
 * @param {Edited} edited
 */
export function questions(plan, answers, retry, edited) {
  /** @param {URLSearchParams} values */
  const answer = values => {
    // Beside a mapping, `account` chooses one of the file's accounts. Without one, it would rename them.
    const choosesAccount = plan.questions.some(({ readings }) => readings[0]?.option === 'account');
    const changed = edited();
    if (changed && (choosesAccount || changed.has('mapping'))) {
      return retry(changed);
    }

    const all = new URLSearchParams(choosesAccount ? { mapping: plan.mapping } : changed ?? answers);
    plan.questions.forEach(({ readings }, i) => {
      const typed = readings.findIndex((_, j) => values.has(`${i}.${j}`));
      const { option, value } = readings[typed >= 0 ? typed : Number(values.get(`${i}`))] ?? {};
      const given = value ?? values.get(`${i}.${typed}`);
      if (given === null || (typed < 0 && !values.has(`${i}`))) {
        throw new InputError(`Answer this question: ${plan.questions[i].text}`);
      }

      if (!all.has(option, given)) {
        all.append(option, given);
      }
    });
    return retry(all);
  };
  return form('form.stack', answer,
    h('p', 'The file is ambiguous. Answer these questions to continue.'),
    plan.questions.map(({ text, readings }, i) => h('fieldset', h('legend', text),
      readings.map(({ option, value, outcome }, j) => value === null || value === undefined
        ? field(option === 'asset' ? 'Currency, such as EUR or BTC/8' : option, { name: `${i}.${j}` })
        : h('label.option', h('input', { type: 'radio', name: `${i}`, value: j }),
          h('span', `${option}: ${value}`, outcome && h('span.quiet', ` — ${outcome}`)))))),
    h('button.primary', 'Continue'));
}

/**
 * The account's name, the file's encoding, the categories, and the mapping to keep or to change.
 * @param {string} ledger
 * @param {Reading | null} plan Null if the file was refused.
 * @param {URLSearchParams} answers
 * @param {(answers: URLSearchParams) => void} retry
 * @returns {{element: HTMLElement, edited: Edited}}
 */
export function settings(ledger, plan, answers, retry) {
  const mapping = plan?.mapping ?? answers.get('mapping') ?? answers.get(REMEMBERED) ?? '';
  const kept = [...answers].filter(([name]) => name === RECALLED
    || (plan !== null && !['account', 'encoding', 'category', 'mapping', REMEMBERED].includes(name)));
  /** @param {URLSearchParams} values */
  const named = values => new URLSearchParams([...kept, ['account', values.get('account') ?? DEFAULT_ACCOUNT],
    ...[...values].filter(([name]) => name === 'encoding'),
    ...values.getAll('row').map(row => ['category', `${values.get(`text${row}`) ?? ''}=${values.get(`to${row}`) ?? ''}`])
      .filter(([, category]) => category !== '=')]);
  const naming = form('form.stack', values => retry(named(values)),
    accountField(ledger, 'Ledger account of this bank file', { name: 'account', value: answers.get('account') ?? DEFAULT_ACCOUNT }),
    field('Encoding, if it is not UTF-8', { name: 'encoding', value: answers.get('encoding'), placeholder: 'e.g. windows-1252' }),
    rows('category', answers.getAll('category').map(one => one.split(/=(?=[^=]*$)/)), (row, [text, account]) => [
      field('Lines that contain', { name: `text${row}`, value: text, required: true, placeholder: 'e.g. rent' }),
      accountField(ledger, 'Post to account', { name: `to${row}`, value: account, placeholder: 'e.g. costs:rent' }),
    ]),
    h('button', 'Read again'));
  /** @type {HTMLElement} */
  const writing = form('form.stack', retry,
    h('label', 'Mapping', h('textarea', { name: 'mapping', rows: 16, spellcheck: 'false' }, mapping)),
    h('p.actions', h('button', 'Read with this mapping'), plan && button('Download the mapping',
      () => save('import.map.json', [`${valuesOf(writing).get('mapping') ?? ''}\n`]))));
  const shown = () => [named(valuesOf(naming)), valuesOf(writing)];
  const before = shown().map(String);
  return {
    element: h('div', answers.has(REMEMBERED) && rememberedNote(answers, retry),
      h('details.settings', { open: plan === null }, h('summary', 'Account, categories and mapping'), naming, writing)),
    edited() {
      const changed = shown().filter((values, i) => String(values) !== before[i]);
      if (changed.length > 1) {
        throw new InputError('You changed the mapping, and also the account, the encoding or the categories, which write a new mapping. '
          + 'Choose one: press ‘Read again’ or ‘Read with this mapping’.');
      }

      if (changed[0]?.getAll('category').some(category => /^=|=$/.test(category))) {
        throw new InputError('A category needs both a text and an account. '
          + 'Complete or remove it under ‘Account, categories and mapping’.');
      }

      return changed[0] ?? null;
    },
  };
}

/**
 * Offers the way on if the bank has changed its layout, or if an earlier answer was wrong.
 * @param {URLSearchParams} answers
 * @param {(answers: URLSearchParams) => void} retry
 */
function rememberedNote(answers, retry) {
  const { length } = answers.getAll('category');
  const anew = new URLSearchParams([...answers].filter(([name]) => ['account', 'category', RECALLED].includes(name)));
  return h('p', 'This file is read with the last mapping of ', h('b', answers.get(RECALLED)),
    length > 0 && ` and its ${counted(length, 'category', 'categories')}`, '. ',
    button('Find a new mapping', () => retry(anew), 'button.small'));
}

/**
 * @param {{line: number, detail: string}[]} lines
 * @param {AbortSignal} signal
 */
export const refusals = (lines, signal) =>
  list('table', [['Line', 'name', one => count(one.line)], ['Reason', '', one => one.detail]], slices(lines), { signal });
