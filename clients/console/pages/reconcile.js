// @ts-check
// A bank's file beside the books. Each choice asks for a new preview, which shows the state as if it were saved.

import { basisOf, saving } from '../actions/reconciliation.js';
import { Problem } from '../api.js';
import { bankFileZone, previewOf, questions, refusals, settings, warning } from '../bank-file.js';
import { callersMap } from '../caller.js';
import { downloadingItems } from '../csv.js';
import { action } from '../dialog.js';
import { button, failure, field, form, h, later, put, valuesOf } from '../dom.js';
import { amount, count, counted, figure, period, readMoney, typed } from '../format.js';
import { groupsOf, matching, merged, partsOf } from '../matching.js';
import { table } from '../table.js';

/** @import { Choice, Tab } from '../matching.js' */
/** @typedef {{file: File, answers: URLSearchParams, options: Record<string, string>, choices: Choice[], tab?: Tab}} Work */
/** @typedef {NonNullable<Api.Reconciliation['statement']>} Statement */
/** @typedef {(changed: Partial<Work>) => Promise<void>} Change */
/** @typedef {(work: Work) => Promise<Api.Reconciliation>} Start */

/**
 * The fields of the page that the user may have changed since its last preview.
 * @typedef {object} Fields
 * @property {import('../bank-file.js').Edited} answers
 * @property {() => Work['options']} options Returns the work's own object if nothing was changed.
 * @property {(answers: URLSearchParams) => Promise<Api.Reconciliation>} retry Reads the file again, and replaces the page.
 * @property {(shown: Api.Reconciliation) => Promise<true>} requireCurrent
 */

/**
 * The work in each ledger. It stays while the user looks at other pages.
 * @type {Map<string, Work>}
 */
const works = callersMap();

addEventListener('beforeunload', event => [...works.values()].some(work => work.choices.length > 0) && event.preventDefault());

/** @param {Page} page */
export function reconcile(page) {
  const { name: ledger } = page.ledger;
  const result = h('div');

  /** @type {Start} */
  function start(work) {
    works.set(ledger, work);
    const asked = read(page, work);

    /** @type {Fields} */
    const fields = {
      answers: () => null,
      options: () => work.options,
      requireCurrent,

      // The choices stay, unless they were refused or are of another account.
      async retry(answers) {
        const account = await asked.then(first => first.statement?.account, () => null);
        const isSame = account && (answers.has('account') ? answers.get('account') === account : answers.has('mapping'));
        return start({ ...work, answers, options: account === null ? {} : fields.options(), choices: isSame ? work.choices : [] });
      },
    };

    put(result, h('h2', h('bdi', work.file.name)),
      later(asked.then(first => first.statement ? desk(page, work, first, fields)
        : questions(first, work.answers, fields.retry, () => fields.answers())),
      'Reading the file …', error => refused(work, error, start)),
      later(asked.catch(() => null).then(first => settingsFor(ledger, first, work, fields)), ''));
    return asked;
  }

  /**
   * Reads the file against the books again. If a save would now differ, it replaces the page and rejects.
   * @type {Fields['requireCurrent']}
   */
  async function requireCurrent(shown) {
    const work = /** @type {Work} */ (works.get(ledger));
    const now = await read(page, work).catch(error => isRefusal(error) ? null : Promise.reject(error));
    if (now && basisOf(now) === basisOf(shown)) {
      return true;
    }

    start(work);
    throw Object.assign(new Error('Nothing was saved. Close this dialog, and check the page, which now shows the present state.'),
      { title: 'The books have changed' });
  }

  /** @param {File} file */
  function take(file, answers = new URLSearchParams()) {
    const [work, next] = [works.get(ledger), { file, answers, options: {}, choices: [] }];
    if (work?.choices.length) {
      put(result, unsavedChoices(work, next, start));
    } else {
      start(next);
    }
  }

  const earlier = works.get(ledger);
  if (page.file) {
    take(page.file, page.answers);
  } else if (earlier) {
    start(page.done ? { ...earlier, choices: [] } : earlier);
  }

  return [h('h1', 'Reconcile'), bankFileZone(take), result];
}

/** @type {(ledger: string, first: Api.Reconciliation | null, work: Work, fields: Fields) => Child} */
function settingsFor(ledger, first, work, fields) {
  const { element, edited } = settings(ledger, first, work.answers, fields.retry);
  fields.answers = edited;
  return element;
}

/** @type {(work: Work, error: Error, start: Start) => Child} Without the choices, the file may be readable. */
const refused = (work, error, start) => [failure(error), work.choices.length > 0
  && h('p.actions', button('Discard my choices', () => start({ ...work, choices: [] })))];

/** @type {(work: Work, next: Work, start: Start) => Child} Asks before another file discards the choices. */
const unsavedChoices = (work, next, start) =>
  h('div.note.warning', { role: 'alert' }, h('strong', `You have ${counted(work.choices.length, 'unsaved choice')}`),
    h('p', 'They are for ', h('bdi', work.file.name), '. Reading ', h('bdi', next.file.name), ' discards them.'),
    h('p.actions', button('Back to my choices', () => start(work), 'button.primary'), button('Discard them', () => start(next))));

/** @param {unknown} error */
const isRefusal = error => error instanceof Problem && error.is('malformed-request');

/**
 * It says yes to a new mapping, because the user chooses each line to book, and confirms its transfers in the review.
 * @param {Page} page
 * @param {Work} work
 * @returns {Promise<Api.Reconciliation>}
 */
const read = (page, { file, answers, options, choices }) =>
  previewOf(page, 'reconciliations', file, answers, [...Object.entries(options), ...partsOf(choices), ['yes', 'true']]);

/**
 * The statement and the tabs. A change that the service refuses leaves both as they are.
 * @param {Page} page
 * @param {Work} work
 * @param {Api.Reconciliation} result
 * @param {Fields} fields
 */
function desk(page, work, result, fields) {
  const place = h('div');
  let options = optionsOf(work, result, change);
  fields.options = () => options.read();

  /** @type {Change} */
  async function change(given) {
    const changed = { ...given, options: options.read() };
    const focused = /** @type {HTMLElement | null} */ (document.activeElement);
    [place.inert, place.ariaBusy] = [true, 'true'];
    try {
      result = await read(page, { ...work, ...changed });
    } catch (error) {
      // The refusal may ask for a field that is folded away.
      options.element.toggleAttribute('open', options.element.hasAttribute('open') || isRefusal(error));
      throw error;
    } finally {
      [place.inert, place.ariaBusy] = [false, null];
      focused?.focus();
    }

    Object.assign(work, changed);
    options = optionsOf(work, result, change);
    draw(work.tab).focus();
  }

  // The review is of all that the page's fields show.
  async function review() {
    const [answers, ticked] = [fields.answers(), place.querySelectorAll('table.ticks input:checked').length];
    if (options.read() !== work.options) {
      await change({});
    }

    const shown = answers ? await fields.retry(answers) : result;
    return saving(page.ledger.name, shown, {
      summary: shown.statement && bridge(shown.statement), ticked, answers: answers ?? work.answers,
      requireCurrent: () => fields.requireCurrent(shown),
    });
  }

  /** @type {(wanted?: Tab) => HTMLElement} Returns the button of the shown tab. */
  function draw(wanted) {
    const [statement, groups] = [/** @type {Statement} */ (result.statement), groupsOf(result)];
    const names = /** @type {Tab[]} */ (Object.keys(groups));
    const tab = work.tab = wanted ?? names.find(name => groups[name].length > 0) ?? 'Open';
    const tabs = names.map(name => h('button',
      { type: 'button', 'aria-pressed': String(name === tab), onclick: () => draw(name).focus() },
      name, h('span.tag', count(groups[name].length))));
    const feeAccount = work.choices.findLast(one => one.feeAccount)?.feeAccount;
    put(place, warning(result.warning),
      result.refusedLines.length > 0 && [h('h2', 'Lines that cannot be read'), refusals(result.refusedLines, page.signal)],
      h('div.columns.halves', bridge(statement), h('div', outcome(result, statement), tools(page, work, result, change, review))),
      options.element,
      h('div.tabs', tabs),
      matching(page, { tab, groups: groups[tab], asset: statement.asset, feeAccount },
        choices => change({ choices: withChoices(work.choices, choices) })),
      printed);
    return tabs[names.indexOf(tab)];
  }

  // Paper has all open items, and the tabs only those that were scrolled to.
  const printed = h('div.printed');
  addEventListener('beforeprint', () => put(printed, openItems(result)), { signal: page.signal });
  draw(work.tab);
  return place;
}

/**
 * Unmatching what an unsaved choice has matched takes that choice back.
 * @param {Choice[]} earlier
 * @param {Choice[]} added
 */
function withChoices(earlier, added) {
  const makers = new Map(earlier.filter(one => one.option !== 'unmatch')
    .flatMap(one => (one.option === 'clear' ? [`=${one.value}`] : one.value.split('=')[0].split(',')).map(item => [item, one])));
  const cancelled = new Set(added.flatMap(one => one.option === 'unmatch' && makers.has(one.value) ? [one, makers.get(one.value)] : []));
  return [...earlier, ...added].filter(one => !cancelled.has(one));
}

/** @param {Statement} statement The way from the balance of the books to that of the bank. */
function bridge({ account, asset, date, books, notAtBank, notInBooks, unexplained, bank }) {
  /** @type {(title: string, minor: string | null | undefined, name?: string) => Child} */
  const row = (title, minor, name = 'tr') =>
    h(name, h('th', { scope: 'row' }, title), h('td.number', minor ? amount(minor, asset) : 'unknown'));
  return h('table.bridge', h('tbody',
    row(`Books on ${period(date)}, account ${account}`, books),
    row('Not yet at the bank', notAtBank), row('Not yet in the books', notInBooks),
    row('Unexplained', unexplained, unexplained === '0' ? 'tr' : 'tr.bad'), row(`Bank on ${period(date)}`, bank, 'tr.sum')));
}

/**
 * @param {Api.Reconciliation} result
 * @param {Statement} statement
 */
function outcome(result, { unexplained, causes, asset }) {
  const { lines, postings } = unmatched(result);
  return h(unexplained === '0' ? 'div.note' : 'div.note.warning',
    h('strong', !unexplained ? 'The file has no closing balance. Enter it below.'
      : unexplained !== '0' ? [amount(unexplained, asset), ' is unexplained']
      : lines.length > 0 ? 'Open items explain the difference' : 'Every line is in the books'),
    causes.map(cause => h('p', cause)),
    h('p', `${counted(lines.length, 'line')} and ${counted(postings.length, 'posting')} are open. `,
      result.writes.length > 0 && 'The changes are not saved yet.'));
}

/**
 * @param {Page} page
 * @param {Work} work
 * @param {Api.Reconciliation} result
 * @param {Change} change
 * @param {() => Promise<Action>} review
 */
function tools(page, work, result, change, review) {
  const { account, asset, date } = /** @type {Statement} */ (result.statement);
  const items = Object.values(groupsOf(result)).flat().flatMap(({ lines, postings, state = 'open', rule }, i) =>
    [...lines, ...postings].map(one =>
      ({ ...one, group: i + 1, state, rule, side: 'line' in one ? 'bank' : 'books', amount: typed(one.amount, asset, '.') })));
  return h('div.actions',
    result.writes.length > 0 && action(page, 'Save', review, 'button.primary'),
    work.choices.length > 0 && form('form.inline', () => change({ choices: [] }), h('button', 'Discard my choices')),
    button('Print', () => print()),
    downloadingItems(`${account}-${date}`, ['group', 'state', 'rule', 'side', 'line', 'id', 'date', 'amount', 'reference', 'text'], items));
}

/**
 * @param {Work} work
 * @param {Api.Reconciliation} result
 * @param {Change} change
 */
function optionsOf({ options }, result, change) {
  const { asset, bank, since } = /** @type {Statement} */ (result.statement);
  /** @type {(label: string, name: string, more: object) => Child} */
  const input = (label, name, more) => field(label, { name, value: options[name], ...more });
  const inputs = form('form.filter', () => change({}),
    input('Closing balance', 'closing-balance', { value: options['closing-balance'] && bank && typed(bank, asset), size: 12 }),
    input('Closing date', 'closing-date', { type: 'date' }), input('Open postings since', 'since', { type: 'date' }),
    input('Max. days apart', 'days', { inputmode: 'numeric', placeholder: 5, size: 5 }),
    input('Date for closed months', 'effective', { type: 'date' }),
    h('label.option', h('input', { type: 'checkbox', name: 'allow-similar', value: 'true', checked: 'allow-similar' in options }),
      'The bank has changed the account number'),
    h('button', 'Apply'));
  const before = String(valuesOf(inputs));
  return {
    element: h('details.settings', { open: !bank }, h('summary', 'Closing balance and dates'), inputs,
      h('p.quiet', `Empty fields use the values from the file. Open postings are listed from ${period(since)}.`)),

    /** @returns {Work['options']} */
    read() {
      const values = valuesOf(inputs);
      const [, minus, balance] = /^([-−])?(.+)$/.exec(values.get('closing-balance') ?? '') ?? [];
      const closing = balance && { 'closing-balance': typed((minus ? -1n : 1n) * readMoney(balance, asset), asset, '.') };
      return String(values) === before ? options : { ...Object.fromEntries(values), ...closing };
    },
  };
}

/** @param {Api.Reconciliation} result The statement counts proposals as open. */
function unmatched(result) {
  const { Proposed, Open } = groupsOf(result);
  return merged([...Proposed, ...Open]);
}

/** @param {Api.Reconciliation} result */
const openItems = result => Object.entries(unmatched(result)).map(([kind, items]) => items.length > 0 && [
  h('h2', `Open ${kind}`),
  table('table', [
    ['Date', 'date', one => period(one.date)], ['Item', 'name', one => 'line' in one ? `Line ${one.line}` : `${one.id} ${one.reference}`],
    ['Description', '', one => one.text], ['Amount', 'number', one => figure(one.amount, result.statement?.asset ?? '')],
  ], [...items].sort((a, b) => a.date.localeCompare(b.date))),
]);
