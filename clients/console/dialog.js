// @ts-check
// The one dialog of all actions: a form, its review, and a button that names the deed.
// It reviews once more when the user confirms, and sends only if that review is the same.

import { currentAddress } from './address.js';
import { Problem } from './api.js';
import { carryOut, forget, isKept, keep, unanswered } from './deed.js';
import { button, failure, form, h, put } from './dom.js';
import { Draft, reviewed } from './draft.js';
import { count, time } from './format.js';
import { detailOf } from './refusals.js';
import { table } from './table.js';

const MOST_REFUSALS = 5;
const PRESENT_FORM = 'This form has the present state, and what you typed. Check it, and review again.';

/**
 * The source of a review.
 * @typedef {object} Origin
 * @property {() => void} [edit] Leads back to the form.
 * @property {(from: Element) => Promise<Deed | null>} recheck Reviews again. It returns the deed if the review is still current.
 *   Otherwise it shows the present state in place of the element.
 */

const dialog = /** @type {HTMLDialogElement} */ (h('dialog', {
  'aria-labelledby': 'dialog-title', oncancel: (/** @type {Event} */ event) => isSending ? event.preventDefault() : close(),
}));
let isSending = false;

/**
 * Set while the page behind the dialog is out of date. It is loaded only when the dialog closes, since an action may need its page.
 * @type {Page['open'] | null}
 */
let reopen = null;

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
 * @param {(id: string) => Action | Promise<Action>} prepare It gets the id for the transaction that it may make. It is called again for
 *   each review, and at the confirmation.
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
    const deed = open && unanswered();
    reopen = null;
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
  const id = `console:${crypto.getRandomValues(new BigUint64Array(1))[0].toString(36)}`;
  const first = await prepare(id);
  const draft = new Draft(() => prepare(id), first);
  const { edit, showReview } = stepsOf(draft, open);
  const values = new URLSearchParams();
  const review = draft.hasFields ? null : await reviewed(first, values);
  if (isShown(loading)) {
    return review ? showReview(review, values) : edit();
  }
});

/**
 * The form of an action, and its review.
 * @param {Draft} draft
 * @param {Page['open']} open
 */
function stepsOf(draft, open) {
  const { title } = draft;
  const notices = h('div.problem');
  const whole = form('form.stack', submit, notices, draft.fields, buttons(h('button.primary', 'Review'), cancel()));

  /** @param {Child[]} said */
  function edit(...said) {
    put(notices, said);
    step(title, whole);
  }

  /** @param {URLSearchParams} values */
  async function submit(values) {
    put(notices);
    const now = await draft.review(values);
    if (now && isShown(draft.fields)) {
      showReview(now, values);
    } else if (isShown(draft.fields)) {
      reopen = open;
      edit(outOfDate('form', PRESENT_FORM));
    }
  }

  /** @type {(now: {review: Review, gist: string}, values: URLSearchParams, notice?: Child) => void} */
  function showReview({ review, gist }, values, notice) {
    /** @type {Origin} */
    const origin = { edit: draft.hasFields ? () => edit() : undefined, recheck: from => recheck(values, gist, from) };
    step(title, notice, review.shown, confirming(deedOf(title, review), open, origin));
  }

  /** @type {(values: URLSearchParams, gist: string, from: Element) => Promise<Deed | null>} */
  async function recheck(values, gist, from) {
    const now = await draft.review(values).catch((/** @type {Error} */ error) => isOutage(error) ? Promise.reject(error) : error);
    if (!isShown(from)) {
      return null;
    }

    if (now && !(now instanceof Error) && now.gist === gist) {
      return deedOf(title, now.review);
    }

    reopen = open;
    if (now === null) {
      edit(outOfDate('review', PRESENT_FORM));
    } else if (!(now instanceof Error)) {
      showReview(now, values, outOfDate('review', 'This review has the present state. Check it, and confirm again.'));
    } else if (draft.hasFields) {
      edit(outOfDate('review'), failure(now));
    } else {
      step(title, outOfDate('review'), failure(now), buttons(cancel('Close')));
    }

    return null;
  }

  return { edit, showReview };
}

/** @type {(title: string, review: Review) => Deed} */
const deedOf = (title, { label, writes, to = currentAddress(), expected, inPart, goesOn, hasSecret, isGrave }) =>
  ({ title, label, writes, to, expected, inPart, goesOn, hasSecret, isGrave });

/** @param {Error} error True if it says nothing about the review, which the user can then confirm again. */
const isOutage = error => error instanceof Problem && (error.status < 400 || error.status >= 500 || [408, 429].includes(error.status));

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

/** @param {'form' | 'review'} noun */
const outOfDate = (noun, advice = '') =>
  h('div.note.warning', { role: 'alert' }, h('strong', `Your ${noun} was out of date`), h('p', 'Nothing was changed. ', advice));

/**
 * @param {Deed} deed
 * @param {Page['open']} open
 * @param {Origin} [origin]
 */
function confirming(deed, open, origin) {
  const main = h(deed.isGrave ? 'button.primary.grave' : 'button.primary', deed.label);
  return form('form.stack', async () => {
    const current = origin ? await origin.recheck(main) : deed;
    if (current) {
      await run(keep(current), open, false, origin);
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
    // Another user's change may have come after the last review. The service's conditions, such as a revision, refuse the request then.
    const isInPart = sent > 1 || deed.goesOn;
    reopen = open;
    if (origin && !isInPart && await origin.recheck(status).catch(() => deed) === null) {
      return;
    }

    const said = isInPart ? deed.inPart ?? 'Only some of the changes were made.'
      : isRepeat && refusals[0].status === 409 ? 'Someone else also changed this. Close this dialog to see the current state.'
      : 'Nothing was changed.';
    step(title, h('p', said), refused(refusals), buttons(origin?.edit && !isInPart && button('Back', origin.edit), cancel('Close')));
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

const cancel = (label = 'Cancel') => button(label, close);

function close() {
  const open = reopen;
  reopen = null;
  dialog.close();
  open?.(currentAddress());
}
