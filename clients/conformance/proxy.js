// A proxy with a port for each machine, and the faults that it injects. A fault returns the answer, or nothing if it handles the response.

import { EventEmitter, once } from 'node:events';
import { createServer, request as send } from 'node:http';
import { text as textOf } from 'node:stream/consumers';
import { violationsOf } from './contract.js';

const FORWARDED = ['accept', 'authorization', 'content-type'];

export async function listen(handle) {
  const server = createServer({ keepAliveTimeout: 0 }, handle).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  return { port, url: `http://127.0.0.1:${port}`, close: () => server.close().closeAllConnections() };
}

/**
 * Each request takes the next of `faults`, and is added to `requests`. Probes and searches do neither. A machine that has one of
 * `aliases` responds as a silo, and names `leader`.
 */
export async function startProxy(upstreams) {
  const proxy = { faults: [], requests: [], violations: [], aliases: [], leader: '' };
  const ports = await Promise.all(upstreams.map((upstream, number) => {
    const machine = Object.assign(new EventEmitter(), { upstream, number });
    return listen((incoming, response) => handle(proxy, machine, incoming, response).catch(error => {
      proxy.violations.push(...['ECONNREFUSED', 'ECONNRESET', 'EPIPE'].includes(error.code) ? [] : [error.stack]);
      response.destroy();
    }));
  }));
  return Object.assign(proxy, { servers: ports.map(port => port.url), close: () => ports.forEach(port => port.close()) });
}

async function handle(proxy, machine, incoming, response) {
  if (machine.isHung) {
    return;
  }

  if (incoming.url === '/health/ready') {
    response.end('{"status": "ready"}');
    machine.emit('probe');
    return;
  }

  if (proxy.aliases[machine.number]) {
    response.setHeader('Synod-Silo', proxy.aliases[machine.number]).setHeader('Synod-Leader', proxy.leader);
  }

  if (proxy.leader && incoming.url === '/v1/caller') {
    response.end('{}');
    return;
  }

  const url = new URL(machine.upstream + incoming.url);
  const request = { method: incoming.method, url, text: await textOf(incoming), machine: machine.number, time: performance.now() };
  const headers = Object.fromEntries(Object.entries(incoming.headers).filter(([name]) => FORWARDED.includes(name)));
  async function forward(text = request.text) {
    const [reply] = await once(send(url, { method: request.method, headers, agent: false }).end(text), 'response');
    const { 'content-type': type, 'retry-after': retryAfter, link } = reply.headers;
    const answer = { status: reply.statusCode, type, retryAfter, link, text: await textOf(reply) };
    proxy.violations.push(...violationsOf(request, answer));
    return answer;
  }

  proxy.requests.push(request);
  const answer = await (proxy.faults.shift() ?? pass)({ request, response, machine, forward });
  if (answer) {
    const { status = 200, type = 'application/json', retryAfter, link, text } = answer;
    const optional = { ...retryAfter !== undefined && { 'Retry-After': retryAfter }, ...link && { Link: link } };
    response.writeHead(status, { 'Content-Type': type, ...optional }).end(text);
  }
}

const CODES = {
  401: 'unauthorized', 408: 'request-timeout', 429: 'overloaded', 500: 'internal-error', 503: 'no-quorum', 504: 'outcome-unknown',
};
const problemOf = (status, code = CODES[status]) => ({ type: `urn:synod:problem:${code}`, title: 'Injected', status, detail: 'Injected.' });

export const pass = ({ forward }) => forward();

/** The service does not see the request. */
export const problem = (status, { code, retryAfter } = {}) => () =>
  ({ status, retryAfter, type: 'application/problem+json', text: JSON.stringify(problemOf(status, code)) });

/** An answer of the proxy itself. */
export const page = status => () => ({ status, type: 'text/html', text: '<h1>A proxy</h1>' });

export const redirect = status => ({ response }) => void response.writeHead(status, { Location: '/v1/ledgers' }).end();

/** The service executes the request before the fault. */
export const afterCommit = fault => async exchange => fault({ ...exchange, answer: await exchange.forward() });

export const rewrite = change => afterCommit(({ answer }) => ({ ...answer, text: change(answer.text) }));

export const lose = afterCommit(({ response }) => void response.destroy());

export const cut = afterCommit(({ response, answer }) =>
  void response.writeHead(answer.status).write(answer.text.slice(0, answer.text.length / 2), () => response.destroy()));

/** The machine keeps its connections open, and answers nothing any more. */
export const hang = afterCommit(({ machine }) => void (machine.isHung = true));

/** Delays the answer until the client has probed the machine twice. */
export const delay = afterCommit(async ({ machine, answer }) => {
  await once(machine, 'probe');
  await once(machine, 'probe');
  return answer;
});

/** Fails items of a batch with a status, by id. The service executes those with 504. */
export const failItems = statuses => async ({ request, forward }) => {
  const { items } = JSON.parse(request.text);
  const sent = items.filter(({ submit }) => (statuses[submit.id] ?? 504) === 504);
  const real = sent.length === 0 ? [] : JSON.parse((await forward(JSON.stringify({ items: sent }))).text).results;
  const results = items.map(({ submit: { id } }) =>
    id in statuses ? { id, status: statuses[id], problem: problemOf(statuses[id]) } : real.find(result => result.id === id));
  return { text: JSON.stringify({ failed: results.filter(result => result.problem).length, results }) };
};
