// @ts-check
// An action between its form and its confirmation. Others change the ledger meanwhile, so each review prepares the action anew.

import { h, put } from './dom.js';

/** @typedef {{control: string, value: string, checked: boolean}} Edit A field that the user has changed, or a row's button. */

export class Draft {
  /** @type {Edit[]} */
  #edits = [];
  #prepare;
  #gistOfFields;

  /**
   * @param {() => Action | Promise<Action>} prepare
   * @param {Action} first
   */
  constructor(prepare, first) {
    this.#prepare = prepare;
    this.#gistOfFields = gistOf(first.fields);
    this.title = first.title;

    /** The holder of the form's fields. */
    this.fields = h('div.stack', first.fields);
    this.fields.addEventListener('input', event => this.#record(event));
    this.fields.addEventListener('click', event => event.target instanceof HTMLButtonElement && this.#record(event));
  }

  get hasFields() {
    return this.fields.hasChildNodes();
  }

  /**
   * Reviews the values against the present ledger. Two reviews mean the same if they have the same gist.
   * @param {URLSearchParams} values
   * @returns {Promise<{review: Review, gist: string} | null>} Null if the form was out of date. It has the present fields then.
   */
  async review(values) {
    const action = await this.#prepare();
    const gistOfFields = gistOf(action.fields);
    if (gistOfFields === this.#gistOfFields) {
      return reviewed(action, values);
    }

    const fields = h('div', action.fields);
    this.#edits.forEach(edit => repeat(edit, fields));
    put(this.fields, [...fields.childNodes]);
    this.#gistOfFields = gistOfFields;
    return null;
  }

  /** @param {Event} event */
  #record({ target }) {
    const input = /** @type {HTMLInputElement} */ (target);
    const edit = { control: nameOf(input), value: input.value, checked: input.checked };
    if (this.#edits.at(-1)?.control === edit.control && input.type !== 'button') {
      this.#edits.pop();
    }

    this.#edits.push(edit);
  }
}

/** @type {(action: Action, values: URLSearchParams) => Promise<{review: Review, gist: string}>} */
export async function reviewed(action, values) {
  const review = await action.review(values);
  return { review, gist: JSON.stringify([review.label, gistOf(review.shown), review.effect ?? review.writes]) };
}

/**
 * Marks content that may change without making a review out of date, such as the balance of a busy account.
 * @param {Child[]} content
 */
export function volatile(...content) {
  const elements = [...h('div', content).children];
  elements.forEach(one => one.toggleAttribute('data-volatile', true));
  return elements;
}

/** @param {Child} content Its text and the proposed values of its fields, without its volatile parts. */
function gistOf(content) {
  const copy = /** @type {HTMLElement} */ (h('div', content).cloneNode(true));
  copy.querySelectorAll('[data-volatile]').forEach(one => one.remove());
  const proposed = [...copy.querySelectorAll('input, option[selected]')].map(one => one.getAttribute('value'));
  return JSON.stringify([copy.textContent, proposed]);
}

/** @param {HTMLInputElement} control Checkboxes may share a name. */
const nameOf = ({ type, name, value }) => type === 'checkbox' ? `${name}=${value}` : name;

/**
 * Does to new fields what the user did to the old ones, so that the amounts that follow from a typed one are computed again.
 * @param {Edit} edit
 * @param {HTMLElement} fields
 */
function repeat({ control, value, checked }, fields) {
  const input = /** @type {HTMLInputElement[]} */ ([...fields.querySelectorAll('[name]')]).find(one => nameOf(one) === control);
  if (input?.type === 'button') {
    input.click();
  } else if (input) {
    Object.assign(input, { value, checked });
    input.dispatchEvent(new Event('input', { bubbles: true }));
  }
}
