// Three ways to work a page: plainly, by keyboard alone, and with every mishap.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { settled, textWhen } from './world.js';

const MOST_TABS = 80;

/** True for a front's line of a request that changes something. */
export const isWrite = request => !/^GET |\/preview |"preview":true/.test(request);

/** Handles the next request to an address that is no preview. A confirmation previews once more before it sends. */
export function onNextWrite(page, address, handle) {
  let isHandled = false;
  return page.route(address, route => {
    if (isHandled || route.request().postDataJSON()?.preview) {
      return route.fallback();
    }

    isHandled = true;
    return handle(route);
  });
}

/** Each step waits for the page, and returns the text of the dialog, or else that of the page. */
export function plain(page, hands = {}) {
  const { activate = one => one.click(), write = (one, text) => one.fill(text), check = one => one.check() } = hands;
  const { select = (one, label) => one.selectOption({ label }) } = hands;
  const top = page.locator('dialog[open], body:not(:has(dialog[open]))');
  const button = name => top.getByRole('button', { name, exact: true });
  const sees = () => textWhen(page, 'body:has(main):not(:has([aria-busy]))', 'body, dialog[open]');
  const user = {
    button,
    sees,
    press: name => activate(button(name)).then(sees),
    confirm: name => user.press(name),
    follow: name => activate(top.getByRole('link', { name, exact: true }).first()).then(sees),
    unfold: name => activate(top.locator('summary', { hasText: name })),
    fill: (label, text) => write(top.getByLabel(label).last(), text),
    pick: (label, text) => select(top.getByRole('combobox', { name: label }), text),
    tick: name => check(top.getByRole('checkbox', { name })),
    async download(name) {
      const [file] = await Promise.all([page.waitForEvent('download'), user.press(name)]);
      const text = await readFile(await file.path(), 'utf8');
      assert.equal(text.lastIndexOf('\uFEFF'), file.suggestedFilename().endsWith('.csv') ? 0 : -1, 'only a CSV has a byte order mark');
      return text.replace('\uFEFF', '');
    },
    async choose(name, text) {
      const [chooser] = await Promise.all([page.waitForEvent('filechooser'), activate(page.locator('[type=file]'))]);
      await chooser.setFiles({ name, mimeType: 'text/csv', buffer: Buffer.from(text) });
      return sees();
    },
  };
  return user;
}

/** Reaches every control with Tab or Shift+Tab. */
export function byKeyboard(page) {
  async function press(locator, key) {
    const element = await locator.elementHandle();
    for (let tabs = 0; tabs < MOST_TABS; tabs++) {
      const step = await element.evaluate(one => one !== document.activeElement
        && (document.activeElement.compareDocumentPosition(one) & Node.DOCUMENT_POSITION_FOLLOWING ? 'Tab' : 'Shift+Tab'));
      await page.keyboard.press(step || key);
      if (!step) {
        return;
      }
    }

    assert.fail(`The keyboard does not reach ${locator}.`);
  }

  return plain(page, {
    activate: one => press(one, 'Enter'),
    check: one => press(one, 'Space'),
    select: (one, text) => press(one, 'Home').then(() => page.keyboard.type(text)),

    // The order of day and month follows the machine's language, so tests type only dates in which they are equal.
    write: (one, text) => press(one, 'ControlOrMeta+a').then(() => page.keyboard.type(text.replace(/^(\d{4})-(\d\d)-\2$/, '$2$2$1'))),
  });
}

/** Confirms with a double click, loses the first answer to each request, and then reloads. */
export function unlucky(page, front) {
  const user = plain(page);
  user.confirm = async name => {
    const sent = [];
    front.loses = request => isWrite(request) && sent.push(request) && sent.indexOf(request) === sent.length - 1;
    await user.button(name).dblclick();
    assert.match(await user.sees(), /The outcome is not known/);
    assert.equal(new Set(sent).size, sent.length);
    for (let reloads = 0; /The outcome is not known/.test(await user.sees()); reloads++) {
      assert.ok(reloads < 10, `Each check sends another request: ${sent}`);
      await page.reload();
      await settled(page);
      assert.deepEqual(await page.getByRole('dialog').getByRole('button').allInnerTexts(), ['Check again', 'Give up']);
      await user.press('Check again');
    }

    front.loses = () => false;
    return user.sees();
  };
  page.on('dialog', leaving => leaving.accept());
  return user;
}
