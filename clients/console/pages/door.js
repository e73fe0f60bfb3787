// @ts-check
// The page of a service that wants a key, a token or an application's login.

import { askProvider, hasKey, hasLogin, Problem, server, signInToApplication, useKey } from '../api.js';
import { failure, field, form, h, InputError, later } from '../dom.js';
import { signIn } from '../sign-in.js';
import { canVerify } from '../trust.js';

/**
 * @param {Error} why The refusal of a request, or the failure of a sign-in.
 * @param {() => unknown} retry
 */
export function door(why, retry) {
  /** @param {URLSearchParams} values */
  const paste = values => {
    const key = values.get('key') ?? '';
    if (!/^[!-~]+$/.test(key)) {
      throw new InputError('Check the key: it can have only ASCII characters, and no spaces.');
    }

    useKey(key);
    return retry();
  };
  return h('div.door',
    h('h1', 'Sign in'),
    why instanceof Problem ? hasKey() && failure(why, 'The service refused this key or token') : failure(why, 'You are not signed in'),
    hasLogin && form('form', signInToApplication, h('button.primary', 'Sign in to the application')),
    later(askProvider().then(provider => provider?.console_client_id && (canVerify
      ? form('form', () => signIn(provider), h('button.primary', `Sign in at ${new URL(provider.authorization_servers[0]).host}`))
      : h('p', 'Signing in at the provider needs HTTPS, or ', h('code', `synod console --server ${server}`), '.'))), ''),
    form('form', paste, field('Key or token', { name: 'key', type: 'password', required: true }), h('button', 'Continue')),
    h('p.quiet', `The key is kept until you close the console’s last tab, and is sent only to ${server}. To get a key, run `,
      h('code', 'synod key create'), '.'));
}
