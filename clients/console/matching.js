// @ts-check
// The tabs of a reconciliation: the bank's lines on the left, the postings on the right, and the choices for those that are ticked.

import { fact, form, h, put } from './dom.js';
import { accountField } from './fields.js';
import { amount, counted, figure, period } from './format.js';
import { toTransaction } from './links.js';
import { sum } from './payment.js';
import { list, slices } from './table.js';

/** @typedef {Api.Reconciliation['openLines'][number]} Line */
/** @typedef {Api.Reconciliation['openPostings'][number]} Posting */
/** @typedef {{lines: Line[], postings: Posting[], rule?: string, state?: string}} Group A match, or one open item. */
/** @typedef {{option: string, value: string, feeAccount?: string}} Choice An option of `synod reconcile`, and its difference's account. */
/** @typedef {'Proposed' | 'Open' | 'Matched'} Tab */

/** @type {Record<string, string>} */
const RULES = {
  reference: 'Reference and amount', batch: 'One line for several postings', parts: 'Several lines for one posting',
  equal: 'Reference, but the amount is ambiguous', late: 'Reference, but days apart', fee: 'Reference, with a fee',
  amount: 'Amount only', day: 'Daily total', hand: 'Manual', booked: 'Booked from the bank line', cleared: 'Needs no bank line',
  marked: 'Saved', imported: 'Imported', transfer: 'Transfer from another statement',
};

const HINTS = {
  Proposed: 'Select the correct proposals. Only those that you accept are saved.',
  Open: 'Select bank lines and postings to match them, only lines to book them, or only postings to clear them.',
  Matched: 'Select a match to undo it.',
};

/**
 * @param {Api.Reconciliation} result
 * @returns {Record<Tab, Group[]>}
 */
export const groupsOf = ({ matches, openLines, openPostings }) => ({
  Proposed: matches.filter(one => one.state === 'proposed'),
  Open: [...openLines.map(line => ({ lines: [line], postings: [] })), ...openPostings.map(posting => ({ lines: [], postings: [posting] }))],
  Matched: matches.filter(one => one.state !== 'proposed'),
});

/**
 * @param {Page} page
 * @param {{tab: Tab, groups: Group[], asset: string, feeAccount?: string}} shown `feeAccount` is the last one that was typed.
 * @param {(choices: Choice[]) => Promise<void>} choose
 */
export function matching({ ledger: { name: ledger }, signal }, { tab, groups, asset, feeAccount }, choose) {
  /** @type {Set<Group>} */
  const ticked = new Set();
  const [sums, buttons] = [h('div', { role: 'status' }), h('div.inline')];
  const fee = accountField(ledger, 'Book differences to', { name: 'fee', value: feeAccount, placeholder: 'e.g. costs:fees' });
  /** @type {Choice[]} */
  let pressed = [];

  function update() {
    const [all, { lines, postings }] = [[...ticked], merged([...ticked])];
    const hasFee = tab === 'Proposed' ? all.some(one => differenceOf(one) !== 0n)
      : tab === 'Open' && lines.length > 0 && postings.length > 0 && differenceOf({ lines, postings }) !== 0n;
    put(sums, all.length === 0 ? h('p.quiet', HINTS[tab]) : h('dl.facts',
      fact(counted(lines.length, 'line'), amount(totalOf(lines), asset)),
      fact(counted(postings.length, 'posting'), amount(totalOf(postings), asset)),
      fact('Difference', h('strong', amount(differenceOf({ lines, postings }), asset)))));
    put(buttons, hasFee && fee, all.length > 0 && Object.entries(offers(tab, all))
      .map(([label, choices], i) => h(i === 0 ? 'button.primary' : 'button',
        { formnovalidate: i > 0, onclick: () => pressed = choices }, label)));
  }

  /** @type {(some: Group[], isTicked: boolean) => void} */
  const tick = (some, isTicked) => {
    some.forEach(one => isTicked ? ticked.add(one) : ticked.delete(one));
    update();
  };
  /** @param {{target: HTMLInputElement}} event */
  const tickAll = ({ target: { checked } }) => {
    tables.querySelectorAll('input').forEach(input => input.checked = checked);
    tick(groups, checked);
  };

  /** @type {import('./table.js').Column<Group>[]} */
  const [box, bank, books, rule] = [
    ['Select', 'tick', group => h('input', {
      type: 'checkbox', checked: ticked.has(group), onchange: ({ target }) => tick([group], target.checked),
      'aria-label': [...group.lines.map(one => `Line ${one.line}: ${one.text}`), ...group.postings.map(one => one.id)].join(', '),
    })],
    ['At the bank', 'bank', group => group.lines.map(line => item(line, asset, h('bdi', line.text), `line ${line.line}`))],
    ['In the books', 'books', group =>
      group.postings.map(one => posting(one, asset, isPlanned(group, one) ? 'New:' : toTransaction(ledger, one.id)))],
    ['Matched by', 'rule quiet', group => [RULES[group.rule ?? ''], group.state === 'new' && [' ', h('span.tag', 'not saved')],
      group.state === 'proposed' && differenceOf(group) !== 0n && h('div', amount(differenceOf(group), asset))]],
  ];
  const tables = tab === 'Open'
    ? h('div.columns.halves', { onclick: tickRow },
      list('table.ticks', [box, bank], slices(groups.filter(one => one.lines.length > 0)), { signal, empty: 'No open bank lines.' }),
      list('table.ticks', [box, books], slices(groups.filter(one => one.lines.length === 0)), { signal, empty: 'No open postings.' }))
    : h('div', { onclick: tickRow },
      groups.length > 1 && h('label.option', h('input', { type: 'checkbox', onchange: tickAll }), 'Select all'),
      list('table.ticks.pairs', [box, bank, books, rule], slices(groups), { signal, empty: `Nothing is ${tab.toLowerCase()}.` }));
  update();
  return form('form', values => ticked.size > 0 && choose(pressed.map(one => withFee(one, values.get('fee')))),
    tables, groups.length > 0 && h('div.chosen', sums, buttons));
}

/** @type {(choice: Choice, feeAccount: string | null) => Choice} */
const withFee = (choice, feeAccount) => feeAccount && choice.option !== 'unmatch' ? { ...choice, feeAccount } : choice;

/**
 * The parts of a preview's form for some choices. Each difference keeps the account that was typed for it.
 * @param {Choice[]} choices
 */
export function partsOf(choices) {
  const options = [...Map.groupBy(choices, one => one.option)].flatMap(([option, all]) =>
    option === 'match' ? all.map(one => [option, one.value]) : [[option, all.map(one => one.value).join()]]);
  const fees = [...Map.groupBy(choices.filter(one => one.feeAccount), one => one.feeAccount)]
    .map(([account, all]) => ['fee-account', `${all.map(one => one.value.split('=')[0]).join()}=${account}`]);
  return [...options, ...fees];
}

/** @param {Group[]} groups */
export const merged = groups => ({ lines: groups.flatMap(one => one.lines), postings: groups.flatMap(one => one.postings) });

/**
 * The buttons for ticked items, each with its choices.
 * @param {Tab} tab
 * @param {Group[]} ticked
 * @returns {Record<string, Choice[]>}
 */
function offers(tab, ticked) {
  /** @param {string} option `unmatch` takes lines too, so an equals sign tells a posting's id from a line's number. */
  const each = option => ticked.map(({ lines: [line], postings: [first] }) =>
    ({ option, value: line ? String(line.line) : option === 'unmatch' ? `=${first.id}` : first.id }));
  const { lines, postings } = merged(ticked);
  return tab === 'Proposed' ? { Accept: each('accept'), Unmatch: each('unmatch') }
    : tab === 'Matched' ? { Unmatch: each('unmatch') }
    : postings.length === 0 ? { Book: each('book') }
    : lines.length === 0 ? { Clear: each('clear') }
    : { Match: [{ option: 'match', value: `${lines.map(one => one.line).join()}=${postings.map(one => one.id).join()}` }] };
}

/** @param {{amount: string}[]} items */
const totalOf = items => sum(items.map(one => one.amount));

/** @param {Group} group */
const differenceOf = ({ lines, postings }) => totalOf(lines) - totalOf(postings);

/** @param {{target: Element}} event */
const tickRow = ({ target }) => target.closest('a, input') ?? target.closest('tr')?.querySelector('input')?.click();

/** @type {(one: Line | Posting, asset: string, title: Child, about: Child) => Child} */
const item = (one, asset, title, about) => h('div.item',
  h('span', title), h('span.number', figure(one.amount, asset)), h('span.quiet.small', period(one.date), ' · ', about));

/** @type {(group: Group, one: Posting) => boolean} True for a booking or a fee that saving will make. Its id begins with its line's. */
const isPlanned = ({ state, lines }, { id }) => state === 'new' && lines.some(line => id.startsWith(line.id));

/** @type {(one: Posting, asset: string, name: Child) => Child} */
const posting = (one, asset, name) => item(one, asset,
  [name, ' ', h('bdi', [one.reference, one.text].filter(Boolean).join(' · '))],
  [one.otherSide.join(', '), one.bookedTwiceWith && h('div.bad', `Possible duplicate: line ${one.bookedTwiceWith} was imported.`)]);
