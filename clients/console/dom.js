// @ts-check
// Elements. Text is only ever inserted as text: nothing here parses HTML, and the page's policy refuses it.

import { root } from './address.js';

/** @typedef {Record<string, string | number | boolean | null | undefined | ((event: any) => unknown)>} Attributes */

/**
 * An element: `h('a.quiet', { href, onclick }, 'text', child)`. Children that are null or false are left out, and lists are flattened.
 * @param {string} name The tag, with classes after dots.
 * @param {(Attributes | Child)[]} content
 */
export const h = (name, ...content) => fill(document.createElement(name.split('.')[0]), name, content);

/**
 * An element of a drawing.
 * @param {string} name
 * @param {(Attributes | Child)[]} content
 */
export const s = (name, ...content) => fill(document.createElementNS('http://www.w3.org/2000/svg', name.split('.')[0]), name, content);

/**
 * Replaces the children of an element.
 * @param {Element} element
 * @param {Child[]} children
 */
export const put = (element, ...children) => element.replaceChildren(fragment(children));

/**
 * Replaces the children of an element only if they differ, so that a selection and a screen reader keep their place.
 * A link keeps its focus.
 * @param {Element} element
 * @param {Child[]} children
 */
export function update(element, ...children) {
  const content = h('div', children);
  if (!content.isEqualNode(element.firstChild)) {
    const focused = element.querySelector('a:focus')?.getAttribute('href');
    put(element, content);
    [...content.querySelectorAll('a')].find(link => link.getAttribute('href') === focused)?.focus({ preventScroll: true });
  }
}

/**
 * An element that is there at once, and is filled when the promise resolves. A failure is shown in its place.
 * @param {Promise<Child>} promise
 * @param {string} waiting
 * @param {(error: Error) => Child} failed
 */
export function later(promise, waiting = 'Loading …', failed = failure) {
  const place = h('div', { 'aria-busy': 'true' }, h('p.quiet', waiting));
  promise.catch(error => isAbort(error) ? null : failed(error)).then(child => {
    put(place, child);
    place.removeAttribute('aria-busy');
  });
  return place;
}

/**
 * An error, in the words of the service where it has some.
 * @param {Error & {title?: string}} error
 */
export const failure = (error, title = error.title ?? 'Something went wrong') =>
  h('div.note.warning', { role: 'alert' }, h('strong', title), h('p', error.message));

/** A mistake in a form, which the user can correct. */
export class InputError extends Error {
  title = 'Check your input';
}

/** @param {unknown} error */
export const isAbort = error => error instanceof DOMException && error.name === 'AbortError';

/**
 * A term and its value, for a `dl`.
 * @param {Child} term
 * @param {Child[]} value
 */
export const fact = (term, ...value) => h('div', h('dt', term), h('dd', value));

/**
 * A page's heading, with its buttons beside it.
 * @param {Child} title
 * @param {Child[]} buttons
 */
export const titled = (title, ...buttons) => h('div.titled', h('h1', title), h('div.actions', buttons));

/**
 * A button that submits no form.
 * @param {Child} label
 * @param {() => unknown} onclick
 */
export const button = (label, onclick, name = 'button') => h(name, { type: 'button', onclick }, label);

/**
 * A button that shows and hides an element on a narrow screen. A wide screen has the element and no button.
 * @param {Child} label
 * @param {HTMLElement} element
 */
export function toggle(label, element) {
  element.classList.add('folded');
  /** @type {HTMLElement} */
  const control = h('button.toggle', {
    type: 'button', 'aria-expanded': 'false', onclick: () => control.ariaExpanded = String(!element.classList.toggle('folded')),
  }, label);
  return control;
}

/**
 * A form of filters behind a button on a narrow screen. The button counts the filters in use, since these are hidden then.
 * @param {HTMLElement} filters
 * @param {unknown[]} used
 */
export function folded(filters, ...used) {
  const { length } = used.filter(Boolean);
  return [toggle(length > 0 ? `Filters (${length})` : 'Filters', filters), filters];
}

/**
 * A labelled input.
 * @param {string} label
 * @param {Attributes} attributes
 */
export const field = (label, attributes) => h('label', label, h('input', { autocomplete: 'off', spellcheck: 'false', ...attributes }));

/**
 * A labelled choice between values, each with its text.
 * @param {string} label
 * @param {string} name
 * @param {string[][]} options
 * @param {string | null} chosen
 */
export const choice = (label, name, options, chosen) => h('label', label,
  h('select', { name }, options.map(([value, text]) => h('option', { value, selected: value === chosen }, text))));

/**
 * The filled fields of a form.
 * @param {HTMLElement} element
 */
export const valuesOf = element => new URLSearchParams([...new FormData(/** @type {HTMLFormElement} */ (element))]
  .map(([key, value]) => [key, String(value).trim()]).filter(([, value]) => value !== ''));

/**
 * A form that is never sent: the action gets its filled fields, and its error is shown below them. It runs once at a time.
 * @param {string} name The tag with classes.
 * @param {(values: URLSearchParams) => unknown} action
 * @param {Child[]} fields
 */
export function form(name, action, ...fields) {
  const problem = h('div.problem');
  /** @param {SubmitEvent} event */
  const onsubmit = async event => {
    event.preventDefault();
    const target = /** @type {HTMLFormElement} */ (event.target);
    if (target.ariaBusy) {
      return;
    }

    target.ariaBusy = 'true';
    put(problem);
    try {
      await action(valuesOf(target));
    } catch (error) {
      put(problem, failure(/** @type {Error} */ (error)));
      problem.scrollIntoView({ block: 'nearest' });
    }

    target.ariaBusy = null;
  };
  return h(name, { onsubmit }, fields, problem);
}

/**
 * A button that saves a text as a file.
 * @param {string} label
 * @param {string} name
 * @param {string} text
 */
export const saving = (label, name, text) => button(label, () => save(name, [text]));

/**
 * @param {string} name
 * @param {BlobPart[]} parts
 */
export function save(name, parts) {
  const href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
  h('a', { href, download: name.replaceAll(/[^\w.-]/g, '_') }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/**
 * A place to drop a file on, or to choose one. The shell handles the dropping, for the whole page.
 * @param {string} label
 * @param {(file: File) => unknown} take
 */
export function dropZone(label, take) {
  /** @param {{target: HTMLInputElement}} event */
  function onchange({ target }) {
    const [file] = target.files ?? [];

    // An input that keeps its file reports no change when that file is chosen again.
    target.value = '';
    return file && take(file);
  }

  return h('label.drop', label, h('span.button', 'Choose a file'), h('input', { type: 'file', onchange }));
}

/**
 * @template {Element} T
 * @param {T} element
 * @param {string} name
 * @param {(Attributes | Child)[]} content
 */
function fill(element, name, content) {
  element.classList.add(...name.split('.').slice(1).filter(Boolean));
  const hasAttributes = content[0]?.constructor === Object;
  for (const [key, value] of Object.entries(hasAttributes ? /** @type {Attributes} */ (content[0]) : {})) {
    if (typeof value === 'function') {
      element.addEventListener(key.slice('on'.length), value);
    } else if (key === 'href' && String(value).startsWith('/')) {
      element.setAttribute(key, root + value);
    } else if (value !== null && value !== undefined && value !== false) {
      element.setAttribute(key, value === true ? '' : String(value));
    }
  }

  element.append(fragment(/** @type {Child[]} */ (content.slice(hasAttributes ? 1 : 0))));
  return element;
}

/** @param {Child} child */
function fragment(child, all = new DocumentFragment()) {
  if (Array.isArray(child)) {
    child.forEach(one => fragment(one, all));
  } else if (child !== null && child !== undefined && child !== false) {
    all.append(child instanceof Node ? child : String(child));
  }

  return all;
}
