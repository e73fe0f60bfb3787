// @ts-check
// The one dialog of all actions: a form, its review, and a button that names the deed.

import { currentAddress } from './address.js';
import { carryOut, forget, isKept, keep, unanswered } from './deed.js';
import { button, failure, form, h, put } from './dom.js';
import { count, time } from './format.js';
import { detailOf } from './refusals.js';
import { table } from './table.js';

const MOST_REFUSALS = 5;

/** @typedef {Pick<Review, 'recheck' | 'isCurrent'> & {edit?: () => void, reviewAgain: () => unknown}} Origin The source of a review. */

const dialog = /** @type {HTMLDialogElement} */ (h('dialog', {
  'aria-labelledby': 'dialog-title', oncancel: (/** @type {Event} */ event) => isSending && event.preventDefault(),
}));
let isSending = false;

// The second click of a double click would press the button of the next step, which appears in the same place.
dialog.addEventListener('click', event => {
  if (event.detail > 1 && /** @type {Element} */ (event.target).closest('.buttons')) {
    event.preventDefault();
    event.stopPropagation();
  }
}, { capture: true });
document.body.append(dialog);

/**
 * The button of an action.
 * @param {Pick<Page, 'open'>} page
 * @param {string} label
 * @param {(id: string) => Action | Promise<Action>} prepare It gets a new id for the transaction that it may make.
 */
export const action = ({ open }, label, prepare, name = 'button') => h(name, {
  type: 'button', 'aria-haspopup': 'dialog', onclick: () => unanswered() ? resume(open) : begin(label, prepare, open),
}, label);

/**
 * Closes the dialog of the page before, and shows the deed that has no definite answer, if there is one.
 * @param {Page['open'] | null} open Null if nobody is signed in.
 */
export function resume(open) {
  if (!isSending) {
    const deed = unanswered();
    dialog.close();
    put(dialog);
    if (deed && open) {
      offerRepeat(deed, open);
    }
  }
}

/** @param {[name: string, before: Child, after: Child][]} changes */
export const beforeAndAfter = changes => table('table', [
  ['Field', 'name', one => one[0]], ['Before', 'quiet', one => one[1] ?? '—'], ['After', '', one => one[2] ?? '—'],
], changes);

/** @param {Partial<Pick<Api.Problem, 'type' | 'title' | 'detail'>>[]} refusals */
export const refused = refusals => [
  refusals.slice(0, MOST_REFUSALS).map(refusal => failure(new Error(detailOf(refusal)), refusal.title)),
  refusals.length > MOST_REFUSALS && h('p', `And ${count(refusals.length - MOST_REFUSALS)} more.`),
];

/**
 * @param {string} label
 * @param {(id: string) => Action | Promise<Action>} prepare
 * @param {Page['open']} open
 */
const begin = (label, prepare, open) => load(label, async loading => {
  const { title, fields, review } = await prepare(`console:${crypto.getRandomValues(new BigUint64Array(1))[0].toString(36)}`);
  const edit = () => step(title, first);
  let isAgain = false;

  function reviewAgain() {
    isAgain = true;
    if (fields === undefined) {
      load(title, from => showReview(new URLSearchParams(), from));
    } else {
      edit();
      /** @type {HTMLFormElement} */ (first).requestSubmit();
    }
  }

  /** @type {(values: URLSearchParams, from: Element) => Promise<void>} */
  async function showReview(values, from) {
    const notice = isAgain && outOfDate();
    isAgain = false;
    const { shown, recheck, isCurrent, ...rest } = await review(values);
    const deed = { title, to: currentAddress(), ...rest };
    if (isShown(from)) {
      const origin = { edit: fields === undefined ? undefined : edit, reviewAgain, recheck, isCurrent };
      step(title, notice, shown, confirming(deed, open, origin));
    }
  }

  /** @type {HTMLElement} */
  const first = form('form.stack', values => showReview(values, first), fields, buttons(h('button.primary', 'Review'), cancel()));
  if (isShown(loading)) {
    await (fields === undefined ? showReview(new URLSearchParams(), loading) : edit());
  }
});

/**
 * Shows a placeholder until the work shows its own step, and else the work's error.
 * @param {string} title
 * @param {(loading: Element) => Promise<void>} work
 */
async function load(title, work) {
  const loading = h('p.quiet', { 'aria-busy': 'true' }, 'Loading …');
  step(title, loading, buttons(cancel()));
  try {
    await work(loading);
  } catch (error) {
    if (isShown(loading)) {
      step(title, failure(/** @type {Error} */ (error)), buttons(cancel('Close')));
    }
  }
}

const outOfDate = () => h('div.note.warning', { role: 'alert' }, h('strong', 'Your review was out of date'),
  h('p', 'Nothing was changed. This review has the present state. Check it, and confirm again.'));

/**
 * @param {Deed} deed
 * @param {Page['open']} open
 * @param {Origin} [origin]
 */
function confirming(deed, open, origin) {
  const main = h(deed.isGrave ? 'button.primary.grave' : 'button.primary', deed.label);
  return form('form.stack', async () => {
    const isCurrent = await origin?.isCurrent?.() ?? true;
    if (!isShown(main)) {
      return;
    }

    if (isCurrent) {
      await run(keep(deed), open, false, origin);
    } else {
      await open(currentAddress());
      origin?.reviewAgain();
    }
  }, buttons(main, origin?.edit && button('Back', origin.edit), cancel()));
}

/**
 * @param {KeptDeed} deed
 * @param {Page['open']} open
 * @param {boolean} isRepeat
 * @param {Origin} [origin]
 */
async function run(deed, open, isRepeat, origin) {
  const { title, writes, to } = deed;
  const status = h('p', { role: 'status', 'aria-busy': 'true' });
  step(title, status);
  isSending = true;
  const outcome = await carryOut(deed, isRepeat, sent => put(status, 'Sending', sent > 1 && ` ${sent} of ${writes.length}`, ' …'))
    .catch(error => offerRepeat(deed, open, error));
  isSending = false;
  if (outcome === undefined) {
    return;
  }

  const { sent, refusals, secret } = outcome;
  if (deed.hasSecret && !secret && refusals.every(one => isRepeat && one.status === 409)) {
    const creation = writes[writes.length - 1];
    const anew = [{ method: 'DELETE', address: creation.address, doneIf: 404 }, creation];
    await open(to);
    step(title, failure(new Error('It was created, but the response with its secret did not arrive.'), 'The secret is lost'),
      confirming({ ...deed, label: 'Delete and recreate', writes: anew }, open));
  } else if (refusals.length > 0) {
    // The page behind the dialog is out of date if another user's change caused the refusal.
    await open(currentAddress());
    if (origin?.recheck?.(refusals[0])) {
      origin.reviewAgain();
      return;
    }

    const isStale = refusals[0].status === 409;
    const said = sent > 1 || deed.goesOn ? deed.inPart ?? 'Only some of the changes were made.'
      : isRepeat && isStale ? 'Someone else also changed this. The page shows the current state.' : 'Nothing was changed.';
    step(title, h('p', said), refused(refusals), buttons(origin?.edit && !isStale && button('Back', origin.edit), cancel('Close')));
  } else if (secret) {
    // The secret comes first: loading the page may fail.
    dialog.addEventListener('close', () => open(to, { done: deed }), { once: true });
    showSecret(title, secret);
  } else {
    await open(to, { done: deed });
  }
}

/**
 * @param {KeptDeed} deed
 * @param {Page['open']} open
 * @param {Error} [why]
 */
function offerRepeat(deed, open, why) {
  // Another tab may have got a refusal, and told the user that nothing was changed.
  const repeat = () => isKept(deed) ? run(deed, open, true) : open(currentAddress());
  step(deed.title,
    h('div.note.warning', { role: 'alert' }, h('strong', 'The outcome is not known'),
      h('p', 'You confirmed ', h('b', deed.label), ' on ', time(deed.confirmedAt), '. ', why?.message)),
    h('p', '‘Check again’ retries the same request. It takes effect now, unless it has done so already.'),
    buttons(button('Check again', repeat, 'button.primary'), button('Give up', () => offerGivingUp(deed, open))));
}

/**
 * The way out if a colleague has done the work meanwhile, or if the caller has lost the permission for it.
 * @param {KeptDeed} deed
 * @param {Page['open']} open
 */
function offerGivingUp(deed, open) {
  function giveUp() {
    forget(deed);
    return open(currentAddress());
  }

  step(deed.title,
    h('div.note.warning', { role: 'alert' }, h('strong', 'The request may have taken effect, wholly or in part'),
      h('p', 'Giving up undoes nothing. Check the ledger before you confirm ', h('b', deed.label), ' again.')),
    buttons(button('Give up the request', giveUp, 'button.primary.grave'), button('Back', () => offerRepeat(deed, open))));
}

/**
 * @param {string} title
 * @param {string} secret
 */
function showSecret(title, secret) {
  /** @type {HTMLElement} */
  const copy = button('Copy', () => navigator.clipboard.writeText(secret)
    .then(() => put(copy, 'Copied'), () => put(copy, 'Copy failed: select the text')), 'button.primary');
  step(title, h('p', 'Done. Save this secret now. It is shown only once.'), h('pre.secret', h('code', secret)),
    buttons(isSecureContext && copy, cancel('Close')));
}

/**
 * The focus goes to a field, or else to the title. It never goes to a button, which a held Enter key would press.
 * @param {string} title
 * @param {Child[]} content
 */
function step(title, ...content) {
  const heading = h('h2', { id: 'dialog-title', tabindex: -1 }, title);
  put(dialog, heading, content);
  if (!dialog.open) {
    dialog.showModal();
  }

  const input = /** @type {HTMLInputElement | null} */ (dialog.querySelector('[autofocus]')) ?? dialog.querySelector('input');
  (input ?? heading).focus();
  input?.select();
}

/** @param {Element} element */
const isShown = element => dialog.open && element.isConnected;

/** @param {Child[]} all */
const buttons = (...all) => h('div.buttons', all);

const cancel = (label = 'Cancel') => button(label, () => dialog.close());
