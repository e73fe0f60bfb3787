// Serves the built site on loopback. Like GitHub Pages, it serves it under a path, so that an absolute link fails.

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { extname, join } from 'node:path';
import { html } from '../paths.js';

const PREFIX = '/synod/';
const TYPES = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' };

async function respond(request, response) {
  const { pathname } = new URL(request.url, 'http://127.0.0.1');
  const path = pathname.replace(/\/$/, '/index.html');
  const body = path.startsWith(PREFIX) ? await readFile(join(html, path.slice(PREFIX.length))).catch(() => undefined) : undefined;
  response.writeHead(body ? 200 : 404, { 'Content-Type': TYPES[extname(path)] ?? 'application/octet-stream' });
  response.end(body);
}

export async function serve(port = 0) {
  const server = createServer(respond).listen(port, '127.0.0.1');
  await once(server, 'listening');
  return { address: `http://127.0.0.1:${server.address().port}${PREFIX}`, close: () => server.close() };
}
