// Two small servers around the real one: a front that lies on its behalf, and an OpenID Connect provider.

import { createHash, generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { Agent, createServer, request } from 'node:http';
import { buffer, text } from 'node:stream/consumers';

// It drops idle connections long before a server does.
const agent = new Agent({ keepAlive: true, timeout: 2_000 });

/**
 * One address for whichever server `target(path)` names. `lie(path, body)` may change an answer of the API, or hold it back.
 * `loses(request)` may cut an answer off. `asked` has the requests so far, and `root` is a path that the front removes.
 */
export async function startFront(server) {
  const front = { target: () => server.url, lie: (_, body) => body, loses: () => false, root: '', headers: {}, asked: [] };
  return Object.assign(front, await listen((asked, answer) => {
    const [{ method, headers }, url, chunks] = [asked, asked.url.replace(front.root, ''), []];
    front.asked.push(`${method} ${asked.url}`);
    asked.on('data', chunk => chunks.push(chunk));
    const passed = request(front.target(url) + url, { method, headers, agent }, async got => {
      const body = await buffer(got).catch(() => '');
      const sent = url.startsWith('/v1/') ? Buffer.from(await front.lie(url, body.toString())) : body;
      delete got.headers['transfer-encoding'];
      answer.writeHead(got.statusCode, { ...got.headers, ...front.headers, 'content-length': sent.length });

      // Without any byte of an answer, the browser would repeat the request by itself.
      if (front.loses(`${method} ${url} ${Buffer.concat(chunks)}`)) {
        answer.write(sent.subarray(0, 1), () => answer.destroy());
      } else {
        answer.end(sent);
      }
    });
    passed.on('error', () => answer.destroy());
    answer.on('close', () => answer.writableEnded || passed.destroy());
    asked.pipe(passed);
  }));
}

/** A provider that signs everybody in as `ann`, with the scopes that were asked for. It insists on PKCE. */
export async function startProvider(audience) {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const codes = new Map();
  const encode = part => Buffer.from(JSON.stringify(part)).toString('base64url');
  const token = scope => {
    const claims = { iss: provider.url, aud: audience, sub: 'ann', scope, exp: Math.floor(Date.now() / 1000) + 3600 };
    const signed = `${encode({ alg: 'RS256', kid: 'one' })}.${encode(claims)}`;
    return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
  };
  const provider = await listen(async (asked, answer) => {
    const { pathname, searchParams: query } = new URL(asked.url, provider.url);
    const json = (body, status = 200) =>
      answer.writeHead(status, { 'Content-Type': 'application/json', 'Access-Control-Allow-Origin': '*' }).end(JSON.stringify(body));
    if (pathname === '/authorize') {
      const code = `secret-code-${codes.size}`;
      codes.set(code, query);
      answer.writeHead(302, { Location: `${query.get('redirect_uri')}?code=${code}&state=${query.get('state')}` }).end();
    } else if (pathname === '/token') {
      const form = new URLSearchParams(await text(asked));
      const begun = codes.get(form.get('code'));
      const holds = begun?.get('code_challenge') === createHash('sha256').update(form.get('code_verifier')).digest('base64url')
        && form.get('client_id') === 'console';
      json(holds ? { access_token: token(begun.get('scope')) } : { error: 'invalid_grant' }, holds ? 200 : 400);
    } else if (pathname === '/keys') {
      json({ keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'one', use: 'sig' }] });
    } else {
      const { url } = provider;
      json({ issuer: url, jwks_uri: `${url}/keys`, authorization_endpoint: `${url}/authorize`, token_endpoint: `${url}/token` });
    }
  });
  return provider;
}

async function listen(handle) {
  const server = createServer({ keepAliveTimeout: 0 }, handle).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${server.address().port}`, stop: () => server.close().closeAllConnections() };
}
