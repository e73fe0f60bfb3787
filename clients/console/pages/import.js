// @ts-check
// A bank's file: first what an import would do, then the import, by the requests that any program sends.

import { ask, isRelayed, path, send } from '../api.js';
import { dropZone, fact, field, form, h, later, put, saving } from '../dom.js';
import { amount, count, counted, date } from '../format.js';
import { toAccount } from '../links.js';
import { list, slices } from '../table.js';

const MOST_BYTES = 16 << 20;

// A transaction with all its metadata has some 5 KiB, and a request at most 16 MiB.
const AT_ONCE = 1_000;

// The mapping adds a digest of each line to its metadata.
const DIGEST = /^[0-9a-f]{32}$/;

/** @typedef {{line: number, detail: string}} Refused */

/** @param {Page} page */
export function importing(page) {
  const result = h('div');

  /**
   * @param {File} file
   * @param {URLSearchParams} answers The answers so far, or a mapping.
   */
  function preview(file, answers = new URLSearchParams()) {
    const retry = (/** @type {URLSearchParams} */ next) => preview(file, next);
    const asked = previewOf(page, file, answers);
    put(result,
      h('h2', h('bdi', file.name)),
      later(asked.then(plan => plan.questions.length > 0 ? questions(plan, answers, retry) : planned(page, plan)), 'Reading the file …'),
      later(asked.catch(() => null).then(plan => settings(plan, answers, retry)), ''));
  }

  if (page.file !== undefined) {
    preview(page.file);
  }

  return [
    h('h1', 'Import'),
    dropZone(`Drop a bank’s file here: CSV, Excel, camt.053, MT940 or OFX. ${isRelayed
      ? 'It is read on this machine' : 'The service reads it'}, and nothing is written until you say so.`, preview),
    result,
  ];
}

/**
 * @param {Page} page
 * @param {File} file
 * @param {URLSearchParams} answers
 * @returns {Promise<Api.ImportPreview>}
 */
async function previewOf({ ledger, signal }, file, answers) {
  if (file.size > MOST_BYTES) {
    throw new Error('The console takes a file of at most 16 MiB. ‘synod import’ takes one of any length.');
  }

  const body = new FormData();
  answers.forEach((value, name) => body.append(name, value));
  body.append('file', file);
  return send('POST', path(ledger.name, 'imports', 'preview'), body, signal);
}

/**
 * @param {Api.ImportPreview} plan
 * @param {URLSearchParams} answers
 * @param {(answers: URLSearchParams) => void} retry
 */
function questions(plan, answers, retry) {
  /** @param {URLSearchParams} values */
  const answer = values => {
    const all = new URLSearchParams(answers);
    plan.questions.forEach(({ readings }, i) => {
      const typed = readings.findIndex((_, j) => values.has(`${i}.${j}`));
      const { option, value } = readings[typed >= 0 ? typed : Number(values.get(`${i}`))] ?? {};
      const given = value ?? values.get(`${i}.${typed}`);
      if (given === null || (typed < 0 && !values.has(`${i}`))) {
        throw new Error(`This has no answer yet: ${withoutOptions(plan.questions[i].text)}`);
      }

      if (!all.has(option, given)) {
        all.append(option, given);
      }
    });
    retry(all);
  };
  return form('form.stack', answer,
    h('p', 'The file leaves this open:'),
    plan.questions.map(({ text, readings }, i) => h('fieldset', h('legend', withoutOptions(text)),
      readings.map(({ option, value, outcome }, j) => value === null || value === undefined
        ? field(option === 'asset' ? 'Currency and decimals, such as EUR/2' : option, { name: `${i}.${j}` })
        : h('label.option', h('input', { type: 'radio', name: `${i}`, value: j }),
          h('span', `${option}: ${value}`, outcome && h('span.quiet', ` — ${outcome}`)))))),
    h('button.primary', 'Go on'));
}

/**
 * A question without its last sentences, which name the options of `synod import`. Here the fields stand for these.
 * @param {string} text
 */
const withoutOptions = text => /^((?:(?!--).)*\?) .*--/.exec(text)?.[1] ?? text;

/**
 * The account's name, and the mapping to keep or to change.
 * @param {Api.ImportPreview | null} plan Null if the file was refused.
 * @param {URLSearchParams} answers
 * @param {(answers: URLSearchParams) => void} retry
 */
function settings(plan, answers, retry) {
  const mapping = plan?.mapping ?? answers.get('mapping') ?? '';
  const kept = [...answers].filter(([name]) => plan !== null && name !== 'account' && name !== 'mapping');
  return h('details', { open: plan === null }, h('summary', 'Account and mapping'),
    form('form.filter', values => retry(new URLSearchParams([...kept, ...values])),
      field('The account whose statement this is', { name: 'account', value: answers.get('account') ?? 'bank' }),
      h('button', 'Read again')),
    form('form.stack', retry,
      h('label', 'Mapping', h('textarea', { name: 'mapping', rows: 16, spellcheck: 'false' }, mapping)),
      h('p.actions', h('button', 'Read with this mapping'), plan && saving('Keep the mapping', 'import.map.json', mapping))));
}

/**
 * @param {Page} page
 * @param {Api.ImportPreview} plan
 */
function planned(page, plan) {
  const { signal } = page;
  const [progress, button] = [h('div', { role: 'status' }), h('button.primary', `Import ${counted(plan.new, 'transaction')}`)];
  const run = async () => {
    button.toggleAttribute('disabled', true);
    await write(page, plan, progress).finally(() => button.removeAttribute('disabled'));
  };
  /** @type {(transfers: Api.Transfer[], cell: (transfer: Api.Transfer) => Child) => Child} */
  const each = (transfers, cell) => transfers.map(transfer => h('div', cell(transfer)));
  return [
    plan.warning && h('div.note.warning', h('strong', 'Warning'), h('p', plan.warning)),
    h('dl.facts.large', fact('Transactions', count(plan.new)), fact('Refused lines', count(plan.refused)),
      plan.ignoredLines.map(({ reason, lines }) => fact(`Left out: ${reason}`, count(lines)))),
    plan.new > 0 && form('form', run, button),
    progress,
    h('p.quiet.small', 'The same file twice is imported once. For files that overlap, and for lines that were undone, use ',
      h('code', 'synod import'), ', which compares them with the ledger.'),
    plan.refused > 0 && [h('h2', 'Refused lines'), refusals(plan.refusedLines, signal)],
    h('h2', 'Balances of the file alone'),
    list('table', [['Account', 'name', one => one.account], ['Balance', 'number', one => amount(one.balance, one.asset)]],
      slices(plan.balances), { signal, empty: 'The file moves no money.' }),
    h('details', { open: plan.new <= 100 }, h('summary', counted(plan.new, 'transaction')), list('table', [
      ['Line', 'name', one => count(one.line)],
      ['Date', 'date', one => one.effectiveAt && date(one.effectiveAt)],
      ['Text', '', one => [one.reference, ...Object.values(one.metadata ?? {})].filter(text => text && !DIGEST.test(text)).join(' · ')],
      ['Debit', 'wide', one => each(one.transfers, transfer => transfer.debit)],
      ['Credit', 'wide', one => each(one.transfers, transfer => transfer.credit)],
      ['Amount', 'number', one => each(one.transfers, transfer => amount(transfer.amount, one.asset))],
    ], slices(plan.transactions), { signal, empty: 'The file has none.' })),
  ];
}

/**
 * Opens the accounts and sends the transactions, in the file's order. After a failure the same requests complete the import.
 * @param {Page} page
 * @param {Api.ImportPreview} plan
 * @param {HTMLElement} progress
 */
async function write({ ledger: { name: ledger }, signal }, { accounts, transactions, balances }, progress) {
  /** @type {(kind: string, items: object[]) => Promise<Api.Results['results']>} */
  async function post(kind, items) {
    const results = [];
    for (let from = 0; from < items.length; from += AT_ONCE) {
      put(progress, h('p', `Sending ${kind}: ${count(from)} of ${count(items.length)} …`));
      /** @type {Api.Results} */
      const answer = await send('POST', path(ledger, kind), items.slice(from, from + AT_ONCE), signal);
      const failed = answer.results.find(({ status }) => status === 429 || status >= 500);
      if (failed) {
        throw new Error(`${failed.problem?.detail} Import again to go on: nothing goes in twice.`);
      }

      results.push(...answer.results);
    }

    return results;
  }

  // An account that exists with other terms keeps them, unless the file's amounts would then count something else.
  const opened = await post('accounts', accounts);
  for (const { id, asset, normalSide } of accounts.filter((_, i) => opened[i].status === 409)) {
    /** @type {Api.Account} */
    const there = await ask(path(ledger, 'accounts', id), signal);
    if (there.asset !== asset || there.normalSide !== normalSide) {
      put(progress);
      throw new Error(`The account ‘${id}’ is a ${there.normalSide} account of ${there.asset}, and the file needs a ${normalSide} account `
        + `of ${asset}. No transaction was sent: name another account under ‘Account and mapping’.`);
    }
  }

  const results = await post('transactions', transactions.map(one => ({ ...one, line: undefined, asset: undefined })));
  const refused = results.flatMap(({ problem }, i) => problem ? [{ line: transactions[i].line, detail: problem.detail }] : []);
  const done = (/** @type {number} */ status) => count(results.filter(one => one.status === status).length);
  put(progress,
    h(refused.length > 0 ? 'div.note.warning' : 'div.note', h('strong', refused.length > 0 ? 'Imported in part' : 'Imported'),
      h('p', `${done(201)} new, ${done(200)} already there, ${count(refused.length)} refused by the ledger. `,
        balances.slice(0, 5).map(({ account }, i) => [i > 0 ? ', ' : 'See ', toAccount(ledger, account)]), '.')),
    refused.length > 0 && refusals(refused, signal));
}

/**
 * @param {Refused[]} lines
 * @param {AbortSignal} signal
 */
const refusals = (lines, signal) =>
  list('table', [['Line', 'name', one => count(one.line)], ['Reason', '', one => one.detail]], slices(lines), { signal });
