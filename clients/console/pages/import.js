// @ts-check
// A bank's file: first what an import would do, then the import.

import { path, Problem } from '../api.js';
import { bankFileZone, confirmation, previewOf, questions, refusals, settings, warning } from '../bank-file.js';
import { button, choice, fact, failure, field, form, h, later, put, valuesOf } from '../dom.js';
import { dateField } from '../fields.js';
import { amount, count, counted, date, today } from '../format.js';
import { conflicts, overdrafts, withNames } from '../import-accounts.js';
import { book } from '../import-sending.js';
import { accountQuestion, accountsOfImports, importList, recentImports } from '../imports.js';
import { unbroken } from '../links.js';
import { existingAccounts } from '../lookup.js';
import { textOf } from '../payment.js';
import { list, slices } from '../table.js';

const MOST_FIGURES = 20;
const FIGURES = ['net-change', 'closing-balance', 'money-in', 'money-out'];

/** @import { Source } from '../import-sending.js' */

/**
 * The control totals that the user typed, and the preview for which they were typed.
 * @typedef {{values: URLSearchParams, plan: Api.ImportPreview}} Control
 */

/**
 * The input of a preview.
 * @typedef {object} Input
 * @property {URLSearchParams} answers The answers so far, or a mapping.
 * @property {Record<string, string>} allowed The options that let refused lines in.
 * @property {Record<string, string>} [names] Other names for accounts of the mapping.
 * @property {Control} [control]
 * @property {boolean} [countsLimits] It changes no preview, but the user's choice has to outlast one.
 */

/** @param {Page} page */
export function importing(page) {
  const result = h('div');

  /** @param {File} file */
  function take(file) {
    const begin = (/** @type {Record<string, string>} */ given) =>
      preview(page, result, file, { answers: new URLSearchParams(given), allowed: {} });
    const title = h('h2', h('bdi', file.name));
    put(result, title, later(recentImports(page).then(accountsOfImports).then(accounts => {
      if (accounts.length > 0) {
        return accountQuestion(page.ledger.name, accounts, account => begin({ account }));
      }

      // The user may have chosen another file meanwhile.
      if (result.contains(title)) {
        begin({});
      }

      return null;
    }), 'Reading the file …'));
  }

  if (page.file === undefined) {
    put(result, later(recentImports(page).then(imports => importList(page, imports)), ''));
  } else {
    take(page.file);
  }

  return [h('h1', 'Import'), bankFileZone(take), result];
}

/**
 * Asks the service for a preview, with the user's names for its accounts.
 * @param {Page} page
 * @param {File} file
 * @param {Input} input
 * @returns {Promise<Api.ImportPreview>}
 */
async function planOf(page, file, input) {
  const { answers, names = {} } = input;
  const plan = unconfirmed(await previewOf(page, 'imports', file, answers, optionsOf(input)));
  if (plan.questions.length > 0 || Object.keys(names).length === 0) {
    return plan;
  }

  const edited = new URLSearchParams({ mapping: withNames(plan.mapping, names) });
  return { ...await previewOf(page, 'imports', file, edited, optionsOf(input)), remarks: plan.remarks };
}

/**
 * The page says yes only to see the transactions. The user has not confirmed the mapping, which can be edited and downloaded.
 * @param {Api.ImportPreview} plan
 * @returns {Api.ImportPreview}
 */
const unconfirmed = plan => plan.summary ? { ...plan, mapping: withConfirmed(plan.mapping, false) } : plan;

/** @type {(mapping: string, isConfirmed: boolean) => string} */
const withConfirmed = (mapping, isConfirmed) => mapping.replace(/^( *"confirmed": )(true|false)/m, `$1${isConfirmed}`);

/**
 * Shows a preview. Each of its buttons uses the fields of all its forms.
 * @param {Page} page
 * @param {HTMLElement} result
 * @param {File} file
 * @param {Input} input
 * @param {string} [notice] A text for the place beside the main button.
 */
function preview(page, result, file, input, notice) {
  const { answers, allowed, names, control } = input;
  const asked = planOf(page, file, input);
  /** @type {{edited: import('../bank-file.js').Edited, control: () => Control | undefined}} */
  const typed = { edited: () => null, control: () => control };

  /** @type {(changed?: URLSearchParams | null, more?: Record<string, string>) => Input} */
  const shown = (changed = typed.edited(), more = {}) => {
    const effective = /** @type {HTMLInputElement | null} */ (result.querySelector('[name=date]'))?.value;
    const counting = /** @type {HTMLInputElement | null} */ (result.querySelector('[name=countLimits]'));
    return {
      answers: changed ?? answers, control: typed.control(), countsLimits: counting?.checked ?? input.countsLimits,
      allowed: { ...changed ? {} : allowed, ...effective ? { effective } : {}, ...more },
      names: changed?.has('mapping') ? undefined : names,
    };
  };
  const retry = (/** @type {URLSearchParams} */ next) => preview(page, result, file, shown(next));
  const allow = (/** @type {Record<string, string>} */ more) => preview(page, result, file, shown(undefined, more));
  const rename = (/** @type {Record<string, string>} */ more) => preview(page, result, file, { ...shown(), names: renamed(names, more) });
  const reconcile = (/** @type {Api.ImportPreview} */ { mapping }) => page.open(path(page.ledger.name, 'reconcile'),
    { file, answers: typed.edited() ?? (names ? new URLSearchParams({ mapping }) : answers) });

  /** @param {Api.ImportPreview} plan Only a preview that the user has seen is booked. */
  async function refresh(plan) {
    const next = shown();
    const reason = await whyStale(page, file, plan, [input, next]);
    if (reason !== null) {
      preview(page, result, file, next, `${reason}: check it, and press Import again.`);
    }

    return reason !== null;
  }

  /** @param {Api.ImportPreview} plan */
  function checking(plan) {
    const fields = controlForm(plan, control?.values, () => allow({}));
    typed.control = () => ({ values: valuesOf(fields), plan });
    return h('div.note', h('p', 'To check the amounts, enter figures from the bank’s own statement.'), fields);
  }

  /** @param {import('../bank-file.js').Reading | undefined} plan */
  function setting(plan) {
    const { element, edited } = settings(page.ledger.name, plan ?? null, answers, retry);
    typed.edited = edited;
    return element;
  }

  const content = (/** @type {Api.ImportPreview} */ plan) => plan.questions.length > 0
    ? questions(plan, answers, retry, () => typed.edited())
    : answered(page, result, plan, { allow, rename, reconcile, refresh, checking },
      { notice, countsLimits: input.countsLimits, source: { name: file.name, mapping: withConfirmed(plan.mapping, true), answers } });

  /** @param {Error} error */
  const failed = error => [refusal(error), allowed.effective && closedMonths('Lines in closed months', allow, allowed.effective)];
  put(result,
    h('h2', h('bdi', file.name)),
    later(asked.then(content), 'Reading the file …', failed),
    // A figure that differs refuses the preview. The figure and the mapping stay, to be corrected.
    control && later(asked.then(() => null, () => checking(control.plan)), ''),
    later(asked.catch(error => keptAfter(error, input)).then(setting), ''));
}

/**
 * The content of a preview without questions.
 * @param {Page} page
 * @param {HTMLElement} result
 * @param {Api.ImportPreview} plan
 * @param {object} actions
 * @param {(options: Record<string, string>) => void} actions.allow
 * @param {(names: Record<string, string>) => void} actions.rename
 * @param {(plan: Api.ImportPreview) => unknown} actions.reconcile
 * @param {(plan: Api.ImportPreview) => Promise<boolean>} actions.refresh
 * @param {(plan: Api.ImportPreview) => Child} actions.checking
 * @param {{notice?: string, countsLimits?: boolean, source: Source}} state
 */
async function answered(page, result, plan, { allow, rename, reconcile, refresh, checking }, { notice, countsLimits, source }) {
  const known = await existingAccounts(page.ledger, plan.accounts.map(one => one.id));
  const conflict = conflicts(page.ledger.name, plan, known, rename);
  if (conflict !== null) {
    return conflict;
  }

  const verdicts = h('div', checks(plan, page.signal, () => checking(plan)));
  const revoke = (/** @type {number} */ refused) => put(verdicts, checks(withoutChecks(plan, refused), page.signal, () => null),
    h('p', button('Preview the rest', () => allow({}))));
  const counting = countingBox(plan, countsLimits);
  return [
    destination(plan, known, result), obstacles(plan, () => reconcile(plan), allow), overdrafts(page, plan, known, () => allow({})),
    verdicts, planned(page, plan, { refresh, revoke }, { notice, counting, source }),
  ];
}

/**
 * Why a preview is out of date; null if it is not.
 * @param {Page} page
 * @param {File} file
 * @param {Api.ImportPreview} plan
 * @param {[Input, Input]} inputs That of the preview, and that of the fields now.
 */
async function whyStale(page, file, plan, [before, now]) {
  const asText = (/** @type {Input} */ input) => JSON.stringify([...input.answers, ...optionsOf(input)]);
  if (asText(now) !== asText(before)) {
    return 'Nothing is imported yet. The preview now has your changes';
  }

  // The user has pressed Import, so leaving the page does not cancel this request.
  const present = await planOf({ ...page, signal: new AbortController().signal }, file, before);
  return JSON.stringify(present) === JSON.stringify(plan) ? null : 'The books have changed, so this is a new preview';
}

/**
 * Adds new names to earlier ones, which they may replace.
 * @param {Record<string, string> | undefined} names
 * @param {Record<string, string>} more
 */
const renamed = (names, more) =>
  ({ ...more, ...Object.fromEntries(Object.entries(names ?? {}).map(([first, name]) => [first, more[name] ?? name])) });

/**
 * The reading that the settings keep after a refusal; undefined if the file itself may be at fault.
 * @param {Error} error
 * @param {Input} input
 */
function keptAfter(error, { answers, control }) {
  const mapping = answers.get('mapping') ?? control?.plan.mapping ?? '';
  return control || (error instanceof Problem && error.paths.includes('effective')) ? { mapping, questions: [] } : undefined;
}

/**
 * The account of a statement, and whether the import opens it.
 * @param {Api.ImportPreview} plan
 * @param {Map<string, Api.Account>} known
 * @param {HTMLElement} result It has the settings.
 */
function destination({ checks: all = [] }, known, result) {
  function change() {
    result.querySelector('details.settings')?.setAttribute('open', '');
    /** @type {HTMLElement | null} */ (result.querySelector('[name=account]'))?.focus();
  }

  return all.length === 1 && h('p', `The lines go to the ${known.has(all[0].account) ? '' : 'new '}account `, h('b', all[0].account), '. ',
    button('Change the account', change, 'button.small'));
}

/**
 * The choice of `--count-limits`; null if the lines meet no debit limit.
 * @param {Api.ImportPreview} plan
 * @param {boolean | undefined} checked
 */
const countingBox = ({ transactions }, checked) => transactions.some(one => one.pastLimits)
  ? h('label.option', h('input', { type: 'checkbox', name: 'countLimits', checked }), 'Count these lines against debit limits')
  : null;

/** @param {Error} error */
const refusal = error =>
  failure(error, error instanceof Problem && error.paths.some(one => FIGURES.includes(one)) ? 'The control total does not fit' : undefined);

/**
 * The options of a preview. The figure of a file's only account has no name, so it still applies if the account is renamed.
 * @param {Input} input
 */
function optionsOf({ allowed, control }) {
  const values = control?.values ?? new URLSearchParams();
  const figures = control?.plan.checks?.flatMap(({ account }, i, all) => ['figure', 'money-in', 'money-out']
    .filter(name => values.has(`${name}${i}`))
    .map(name => [
      name === 'figure' ? values.get('option') ?? '' : name, (all.length > 1 ? `${account}=` : '') + values.get(`${name}${i}`),
    ]));

  // The page shows what a new mapping would book, and the user confirms that with the main button.
  return [...Object.entries(allowed), ...figures ?? [], ['yes', 'true']];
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
      ['Account', 'name', one => unbroken(one.account)],
      ['Net change', 'number', one => amount(one.netChange, one.asset)],
      ['Balance after', 'number wide', one => one.ledgerBalance ? amount(one.ledgerBalance, one.asset) : '—'],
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
  const detail = `not checked: ${count(plan.refused + refused)} of the file’s lines did not enter the ledger`;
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
 * The file's warnings, the lines that the books may have already, those of another bank account, and those of closed months.
 * @param {Api.ImportPreview} plan
 * @param {() => unknown} reconcile
 * @param {(options: Record<string, string>) => void} allow
 */
function obstacles({ refusedLines, warning: text }, reconcile, allow) {
  const [similar, foreign, closed] = ['similar-transaction', 'other-account', 'period-closed']
    .map(name => refusedLines.filter(one => one.problem === name).length);
  const overrule = (/** @type {string} */ label) => form('form.inline', () => allow({ 'allow-similar': 'true' }), h('button', label));
  return [
    warning(text),
    foreign > 0 && h('div.note.warning', h('strong', 'This file seems to be of another bank account'),
      h('p', 'Each bank account needs its own account in the ledger. Change the account, and read the file again.'),
      overrule('It is the same bank account')),
    similar > 0 && h('div.note', h('strong', `${counted(similar, 'line')} may be in the books already`),
      h('p', 'Reconcile the file to match its lines with existing postings. Only the lines that you choose are booked.'),
      h('div.actions', form('form.inline', reconcile, h('button.primary', 'Reconcile this file')), overrule('They are not duplicates'))),
    closed > 0 && closedMonths(`${counted(closed, 'line')} in closed months`, allow),
  ];
}

/**
 * @param {string} title
 * @param {(options: Record<string, string>) => void} allow
 * @param {string} [tried] The date that the user entered before.
 */
function closedMonths(title, allow, tried) {
  const day = dateField('Date for these lines (default: today)');
  day.querySelector('input')?.setAttribute('value', tried ?? '');
  return h('div.note', h('strong', title),
    form('form.filter', values => allow({ effective: values.get('date') ?? today() }), day, h('button', 'Use this date')));
}

/**
 * @param {Page} page
 * @param {Api.ImportPreview} plan
 * @param {object} actions
 * @param {(plan: Api.ImportPreview) => Promise<boolean>} actions.refresh Returns true if it has replaced a preview that is out of date.
 * @param {(refused: number) => void} actions.revoke Takes the checks back.
 * @param {{notice?: string, counting: HTMLElement | null, source: Source}} state
 */
function planned(page, plan, { refresh, revoke }, { notice, counting, source }) {
  const { signal } = page;
  const progress = h('div', { role: 'status' }, notice && plan.new > 0 && h('div.note', h('p', notice)));
  const own = new Set(plan.checks?.map(one => one.account));
  /** @type {(transfers: Api.Transfer[], cell: (transfer: Api.Transfer) => Child) => Child} */
  const each = (transfers, cell) => transfers.map(transfer => h('div', cell(transfer)));

  // A narrow screen hides the accounts, so the sign tells money out from money in.
  const signed = (/** @type {Api.Transfer} */ one) => own.has(one.credit) && !own.has(one.debit) ? -BigInt(one.amount) : one.amount;

  /** @param {URLSearchParams} values */
  async function submit(values) {
    if (await refresh(plan)) {
      return;
    }

    const refused = await book(page, plan, source, progress, counting !== null && !values.has('countLimits'));
    start.remove();
    if (refused > 0) {
      revoke(refused);
    }
  }

  const label = `Import ${counted(plan.new, 'transaction')}${plan.summary ? ' and confirm these sums' : ''}`;

  /** @type {HTMLElement} */
  const start = form('form.stack', submit, confirmation(plan), counting, h('button.primary', label));
  return [
    h('dl.facts.large', fact('Transactions', count(plan.new)), fact('Refused lines', count(plan.refused)),
      fact('Already there', count(plan.alreadyThere ?? 0)),
      plan.ignoredLines.map(({ reason, lines }) => fact(`Left out: ${reason}`, count(lines)))),
    plan.new > 0 && start,
    progress,
    Object.values(plan.remarks).map(remark => h('p.quiet.small', remark)),
    plan.refused > 0 && [h('h2', 'Refused lines'), refusals(plan.refusedLines, signal)],
    h('h2', 'Balance changes'),
    list('table', [['Account', 'name', one => one.account], ['Change', 'number', one => amount(one.balance, one.asset)]],
      slices(plan.balances), { signal, empty: 'No money moves.' }),
    h('details', { open: plan.new <= 100 }, h('summary', counted(plan.new, 'transaction')), list('table', [
      ['Line', 'name', one => count(one.line)],
      ['Date', 'date', one => one.effectiveAt && date(one.effectiveAt)],
      ['Description', '', textOf],
      ['Debit', 'wide', one => each(one.transfers, transfer => unbroken(transfer.debit))],
      ['Credit', 'wide', one => each(one.transfers, transfer => unbroken(transfer.credit))],
      ['Amount', 'number', one => each(one.transfers, transfer => amount(signed(transfer), one.asset))],
    ], slices(plan.transactions), { signal, empty: 'No new transactions.' })),
  ];
}
