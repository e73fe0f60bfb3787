// Changes that have no id. A retry must not undo what another caller has changed since.

import assert from 'node:assert/strict';
import { afterCommit, lose, page, pass } from '../proxy.js';
import { payment } from '../session.js';

const CHANGES = [
  ['accounts.change', 'ada', '/accounts/ada', 'account-changed'],
  ['transactions.mark', 'a', '/transactions/a', 'metadata-changed'],
];
const named = name => ({ metadata: { name } });

export default [{
  name: 'a change without a revision is retried, and undoes no later one',
  async run({ gives, fails, send }) {
    await gives(['transactions.submit', payment('a')]);
    for (const [call, id, path, code] of CHANGES) {
      const changeFirst = async ({ forward }) => {
        await send('PATCH', path, named('earlier'));
        return forward();
      };
      const changeAfter = afterCommit(async () => {
        await send('PATCH', path, named('later'));
        return page(502)();
      });

      await gives([call, id, named('lost')], { ...named('lost'), revision: 1 }, [pass, lose]);
      await gives([call, id, named('overtaken')], { ...named('overtaken'), revision: 3 }, [pass, changeFirst]);
      await fails([call, id, named('late')], { error: 'refused', code }, [pass, changeAfter]);
      assert.equal((await send('GET', path)).metadata.name, 'later');
    }
  },
}, {
  name: 'a new expiry that may have been applied is not sent again',
  async run({ gives, fails, send }) {
    const transfers = [{ debit: 'bank', credit: 'ada', amount: '5', expiresAt: '2099-01-01' }];
    await send('POST', '/transactions', { id: 'a', transfers });
    const shortenAfter = afterCommit(async () => {
      await send('PATCH', '/grants/a', { expiresAt: '2099-02-01' });
      return page(502)();
    });

    await fails(['grants.change', 'a', { expiresAt: '2099-06-01T00:00:00Z' }], 'outcome-unknown', [shortenAfter]);

    assert.match((await send('GET', '/grants')).grants[0].expiresAt, /^2099-02-01/);
    await gives(['grants.change', 'a', { expiresAt: 'now' }], { timestamp: null }, [lose]);
  },
}];
