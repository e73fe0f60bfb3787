// @ts-check
// A bank's file: first what an import would do, then the import, by the requests that any program sends.

import { areLimited, COUNTING, pastLimits } from '../actions/past-limits.js';
import { ask, path, Problem, send } from '../api.js';
import { bankFileZone, confirmation, previewOf, questions, refusals, settings, warning } from '../bank-file.js';
import { choice, fact, failure, field, form, h, later, put, valuesOf } from '../dom.js';
import { dateField } from '../fields.js';
import { amount, count, counted, date, today } from '../format.js';
import { toAccount } from '../links.js';
import { textOf } from '../payment.js';
import { detailOf } from '../refusals.js';
import { list, slices } from '../table.js';

// A transaction with all its metadata has some 5 KiB, and a request at most 16 MiB.
const AT_ONCE = 1_000;
const MOST_FIGURES = 20;
const FIGURES = ['net-change', 'closing-balance', 'money-in', 'money-out'];

/**
 * The control totals that the user typed, and the preview for which they were typed.
 * @typedef {{values: URLSearchParams, plan: Api.ImportPreview}} Control
 */

/**
 * The input of a preview: the answers so far or a mapping, the options that let refused lines in, and the control totals.
 * `countsLimits` changes no preview, but the user's choice has to outlast one.
 * @typedef {{answers: URLSearchParams, allowed: Record<string, string>, control?: Control, countsLimits?: boolean}} Input
 */

/** @param {Page} page */
export function importing(page) {
  const result = h('div');
  const take = (/** @type {File} */ file) => preview(page, result, file, { answers: new URLSearchParams(), allowed: {} });
  if (page.file !== undefined) {
    take(page.file);
  }

  return [h('h1', 'Import'), bankFileZone(take), result];
}

/**
 * Shows a preview. Each of its buttons uses the fields of all its forms.
 * @param {Page} page
 * @param {HTMLElement} result
 * @param {File} file
 * @param {Input} input
 * @param {string} [notice] A text for the place beside the main button.
 */
function preview(page, result, file, input, notice) {
  const { answers, allowed, control } = input;
  // The page shows what a new mapping would book, and the user confirms that with the main button.
  /** @type {Promise<Api.ImportPreview>} */
  const asked = previewOf(page, 'imports', file, [...partsOf(input), ['compare', 'true'], ['yes', 'true']]);
  /** @type {{edited: import('../bank-file.js').Edited, control: () => Control | undefined}} */
  const typed = { edited: () => null, control: () => control };

  /** @type {(changed?: URLSearchParams | null, more?: Record<string, string>) => Input} */
  const shown = (changed = typed.edited(), more = {}) => {
    const effective = /** @type {HTMLInputElement | null} */ (result.querySelector('[name=date]'))?.value;
    const counting = /** @type {HTMLInputElement | null} */ (result.querySelector('[name=countLimits]'));
    return {
      answers: changed ?? answers, control: typed.control(), countsLimits: counting?.checked ?? input.countsLimits,
      allowed: { ...changed ? {} : allowed, ...effective ? { effective } : {}, ...more },
    };
  };
  const retry = (/** @type {URLSearchParams} */ next) => preview(page, result, file, shown(next));
  const allow = (/** @type {Record<string, string>} */ more) => preview(page, result, file, shown(undefined, more));
  const reconcile = () => page.open(path(page.ledger.name, 'reconcile'), { file, answers: typed.edited() ?? answers });

  // Only a preview that the user has seen is booked.
  function refresh() {
    const next = shown();
    const isStale = JSON.stringify(partsOf(next)) !== JSON.stringify(partsOf(input));
    if (isStale) {
      preview(page, result, file, next, 'Nothing is imported yet. The preview now has your changes: check it, and press Import again.');
    }

    return isStale;
  }

  /** @param {Api.ImportPreview} plan */
  function checking(plan) {
    const fields = controlForm(plan, control?.values, () => allow({}));
    typed.control = () => ({ values: valuesOf(fields), plan });
    return h('div.note', h('p', 'To check the amounts, enter figures from the bank’s own statement.'), fields);
  }

  /** @param {Api.ImportPreview | undefined} plan */
  function setting(plan) {
    const { element, edited } = settings(page.ledger.name, plan ?? null, answers, retry);
    typed.edited = edited;
    return element;
  }

  /** @param {Api.ImportPreview} plan */
  async function content(plan) {
    if (plan.questions.length > 0) {
      return questions(plan, answers, retry, () => typed.edited());
    }

    const verdicts = h('div', checks(plan, page.signal, () => checking(plan)));
    const revoke = (/** @type {number} */ refused) => put(verdicts, checks(withoutChecks(plan, refused), page.signal, () => null));
    const counting = await countingBox(page, plan, input.countsLimits);
    return [obstacles(plan, reconcile, allow), confirmation(plan), verdicts, planned(page, plan, { refresh, revoke }, notice, counting)];
  }

  put(result,
    h('h2', h('bdi', file.name)),
    later(asked.then(content), 'Reading the file …', refusal),
    // A figure that differs refuses the preview. The figure and the mapping stay, to be corrected.
    control && later(asked.then(() => null, () => checking(control.plan)), ''),
    later(asked.catch(() => control && { ...control.plan, mapping: answers.get('mapping') ?? control.plan.mapping }).then(setting), ''));
}

/**
 * The choice of `--count-limits`; null if the lines meet no debit limit.
 * @param {Page} page
 * @param {Api.ImportPreview} plan
 * @param {boolean | undefined} checked
 */
async function countingBox({ ledger }, { transactions }, checked) {
  const debited = transactions.flatMap(one => one.transfers).map(one => one.debit);
  return await areLimited(ledger.name, debited)
    ? h('label.option', h('input', { type: 'checkbox', name: 'countLimits', checked }), 'Count these lines against debit limits')
    : null;
}

/** @param {Error} error */
const refusal = error =>
  failure(error, error instanceof Problem && error.paths.some(one => FIGURES.includes(one)) ? 'The control total does not fit' : undefined);

/**
 * The parts of a preview's form. The figure of a file's only account has no name, so it still applies if the account is renamed.
 * @param {Input} input
 */
function partsOf({ answers, allowed, control }) {
  const values = control?.values ?? new URLSearchParams();
  const figures = control?.plan.checks?.flatMap(({ account }, i, all) => ['figure', 'money-in', 'money-out']
    .filter(name => values.has(`${name}${i}`))
    .map(name => [
      name === 'figure' ? values.get('option') ?? '' : name, (all.length > 1 ? `${account}=` : '') + values.get(`${name}${i}`),
    ]));
  return [...answers, ...Object.entries(allowed), ...figures ?? []];
}

/**
 * For each account, whether anything confirms its lines.
 * @param {Api.ImportPreview} plan
 * @param {AbortSignal} signal
 * @param {() => Child} offer Makes the form for control totals.
 */
function checks({ checks: all = [] }, signal, offer) {
  return all.length > 0 && [
    list('table', [
      ['Account', 'name', one => one.account],
      ['Net change', 'number', one => amount(one.netChange, one.asset)],
      ['Check', '', one => one.checkedBy ? one.detail : h('strong', one.detail)],
    ], slices(all), { signal }),
    all.some(one => one.checkedBy !== 'balances') && offer(),
  ];
}

/**
 * A preview whose checks no longer hold, since the ledger has refused some of its lines.
 * @param {Api.ImportPreview} plan
 * @param {number} refused
 */
function withoutChecks(plan, refused) {
  const detail = `not checked: ${count(refused)} of the file’s lines did not enter the ledger`;
  return { ...plan, checks: (plan.checks ?? []).map(({ account, asset, netChange }) => ({ account, asset, netChange, detail })) };
}

/**
 * @param {Api.ImportPreview} plan
 * @param {URLSearchParams | undefined} values
 * @param {() => void} check
 */
function controlForm(plan, values, check) {
  const option = values?.get('option') ?? null;
  return form('form.filter', check,
    choice('Control total', 'option', [['net-change', 'Net change'], ['closing-balance', 'Closing balance']], option),
    (plan.checks ?? []).slice(0, MOST_FIGURES).map(({ account }, i) =>
      [['Figure for', `figure${i}`], ['Money into', `money-in${i}`], ['Money out of', `money-out${i}`]]
        .map(([label, name]) => field(`${label} ${account}`, { name, value: values?.get(name), size: 14 }))),
    h('button', 'Check'));
}

/**
 * The file's warnings, the lines that the books may have already, and those of closed months.
 * @param {Api.ImportPreview} plan
 * @param {() => unknown} reconcile
 * @param {(options: Record<string, string>) => void} allow
 */
function obstacles({ refusedLines, proposed, warning: text }, reconcile, allow) {
  const [similar, closed] = ['similar-transaction', 'period-closed'].map(name => refusedLines.filter(one => one.problem === name).length);
  const doubtful = similar + (proposed ?? 0);
  return [
    // The note below replaces the warning that names the terminal's command.
    warning(text?.split('\n').filter(line => !(proposed && line.includes('synod reconcile'))).join('\n')),
    doubtful > 0 && h('div.note', h('strong', `${counted(doubtful, 'line')} may be in the books already`),
      h('p', 'Reconcile the file to match its lines with existing postings. Only the lines that you choose are booked.'),
      h('div.actions', form('form.inline', reconcile, h('button.primary', 'Reconcile this file')),
        similar > 0 && form('form.inline', () => allow({ 'allow-similar': 'true' }), h('button', 'They are not duplicates')))),
    closed > 0 && h('div.note', h('strong', `${counted(closed, 'line')} in closed months`),
      form('form.filter', values => allow({ effective: values.get('date') ?? today() }),
        dateField('Date for these lines (default: today)'), h('button', 'Use this date'))),
  ];
}

/**
 * @param {Page} page
 * @param {Api.ImportPreview} plan
 * @param {object} actions
 * @param {() => boolean} actions.refresh Starts a new preview if a field was changed, and then returns true.
 * @param {(refused: number) => void} actions.revoke Takes the checks back.
 * @param {string | undefined} notice
 * @param {HTMLElement | null} counting
 */
function planned(page, plan, { refresh, revoke }, notice, counting) {
  const { signal } = page;
  const progress = h('div', { role: 'status' }, notice && plan.new > 0 && h('div.note', h('p', notice)));
  /** @type {(transfers: Api.Transfer[], cell: (transfer: Api.Transfer) => Child) => Child} */
  const each = (transfers, cell) => transfers.map(transfer => h('div', cell(transfer)));
  /** @param {URLSearchParams} values */
  const submit = values => refresh() || write(page, plan, progress, revoke, counting !== null && !values.has('countLimits'));
  return [
    h('dl.facts.large', fact('Transactions', count(plan.new)), fact('Refused lines', count(plan.refused)),
      fact('Already there', count(plan.alreadyThere ?? 0)),
      plan.ignoredLines.map(({ reason, lines }) => fact(`Left out: ${reason}`, count(lines)))),
    plan.new > 0 && form('form.stack', submit,
      plan.proposed ? h('label.option', h('input', { type: 'checkbox', required: true }),
        `Also import the ${counted(plan.proposed, 'line')} that the books may have already`) : null,
      counting,
      h('button.primary', `Import ${counted(plan.new, 'transaction')}`)),
    progress,
    Object.values(plan.remarks).map(remark => h('p.quiet.small', remark)),
    plan.refused > 0 && [h('h2', 'Refused lines'), refusals(plan.refusedLines, signal)],
    h('h2', 'Balance changes'),
    list('table', [['Account', 'name', one => one.account], ['Balance', 'number', one => amount(one.balance, one.asset)]],
      slices(plan.balances), { signal, empty: 'No money moves.' }),
    h('details', { open: plan.new <= 100 }, h('summary', counted(plan.new, 'transaction')), list('table', [
      ['Line', 'name', one => count(one.line)],
      ['Date', 'date', one => one.effectiveAt && date(one.effectiveAt)],
      ['Description', '', textOf],
      ['Debit', 'wide', one => each(one.transfers, transfer => transfer.debit)],
      ['Credit', 'wide', one => each(one.transfers, transfer => transfer.credit)],
      ['Amount', 'number', one => each(one.transfers, transfer => amount(transfer.amount, one.asset))],
    ], slices(plan.transactions), { signal, empty: 'No new transactions.' })),
  ];
}

/**
 * Opens the accounts and sends the transactions, in the file's order. After a failure the same requests complete the import.
 * @param {Page} page
 * @param {Api.ImportPreview} plan
 * @param {HTMLElement} progress
 * @param {(refused: number) => void} revoke Is called if the ledger refuses lines.
 * @param {boolean} passesLimits True if the lines would meet debit limits, and should not count.
 */
async function write({ ledger: { name: ledger }, signal }, { accounts, transactions, balances }, progress, revoke, passesLimits) {
  /** @type {(kind: string, items: object[]) => Promise<Api.Results['results']>} */
  async function post(kind, items) {
    const results = [];
    for (let from = 0; from < items.length; from += AT_ONCE) {
      put(progress, h('p', `Sending ${kind}: ${count(from)} of ${count(items.length)} …`));
      /** @type {Api.Results} */
      const answer = await send('POST', path(ledger, kind), items.slice(from, from + AT_ONCE), signal);
      const failed = answer.results.find(({ status }) => status === 429 || status >= 500);
      if (failed) {
        throw new Error(`${failed.problem?.detail} Retry the import: nothing is imported twice.`);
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
      throw new Error(`The account ‘${id}’ is ${there.normalSide}-normal in ${there.asset}, but the file needs a ${normalSide}-normal `
        + `account in ${asset}. No transaction was sent. Choose another account under ‘Account, categories and mapping’.`);
    }
  }

  const requests = transactions.map(one => ({ ...one, line: undefined, asset: undefined }));
  const { flag, note } = passesLimits ? pastLimits() : COUNTING;
  const results = await post('transactions', requests.map(one => ({ ...one, ...flag })));
  const refused = results.flatMap(({ problem }, i) => problem ? [{ line: transactions[i].line, detail: detailOf(problem) }] : []);
  const done = (/** @type {number} */ status) => count(results.filter(one => one.status === status).length);
  if (refused.length > 0) {
    revoke(refused.length);
  }

  put(progress,
    h(refused.length > 0 ? 'div.note.warning' : 'div.note', h('strong', refused.length > 0 ? 'Imported in part' : 'Imported'),
      h('p', `${done(201)} new, ${done(200)} already there, ${count(refused.length)} refused by the ledger. `,
        balances.slice(0, 5).map(({ account }, i) => [i > 0 ? ', ' : 'See ', toAccount(ledger, account)]), '.')),
    !flag.pastLimits && note,
    refused.length > 0 && refusals(refused, signal));
}
