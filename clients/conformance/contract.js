// Checks requests and answers against the OpenAPI document.

import { readFileSync } from 'node:fs';
import Ajv from 'ajv/dist/2020.js';
import { inCheckout } from './drivers.js';

const document = JSON.parse(readFileSync(inCheckout('docs/openapi.json'), 'utf8'));
const ajv = new Ajv({ strict: false, validateFormats: false }).addSchema(document, 'api');
const routes = Object.keys(document.paths).map(path => ({ path, pattern: new RegExp(`^${path.replace(/\{.+?\}/g, '[^/]+')}$`) }));

/** A sentence for each violation. The body of a request that got a 400 is wrong on purpose. */
export function violationsOf(request, answer) {
  const method = request.method.toLowerCase();
  const path = routes.find(route => route.pattern.test(request.url.pathname) && document.paths[route.path][method])?.path;
  if (!path) {
    return [`${request.method} ${request.url.pathname} is no operation.`];
  }

  const known = (document.paths[path][method].parameters ?? []).map(parameter => parameter.name);
  const check = (text, ...place) => {
    const pointer = [path, method, ...place, 'schema'].map(key => encodeURIComponent(String(key).replaceAll('/', '~1'))).join('/');
    const validate = ajv.getSchema(`api#/paths/${pointer}`);
    const isValid = validate?.(place.at(-1).endsWith('json') ? JSON.parse(text) : text);
    return isValid ? [] : [`${method} ${path} ${place.join(' ')}: ${validate ? ajv.errorsText(validate.errors) : 'not described'}`];
  };
  return [
    ...[...request.url.searchParams.keys()].filter(name => !known.includes(name.split('.')[0])).map(name => `${path} has no ?${name}.`),
    ...request.text && answer.status !== 400 ? check(request.text, 'requestBody', 'content', 'application/json') : [],
    ...check(answer.text, 'responses', answer.status, 'content', answer.type.split(';')[0]),
  ];
}
