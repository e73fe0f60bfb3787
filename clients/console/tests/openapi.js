// Writes the types of the API, from the OpenAPI document of this checkout's server, for the type checker.

import { writeFile } from 'node:fs/promises';
import openapiTS, { astToString } from 'openapi-typescript';
import { serve } from './synod.js';

const server = await serve('openapi');
const document = await (await fetch(`${server.url}/openapi/v1.json`)).json();
await server.stop();
await writeFile(new URL('../openapi.d.ts', import.meta.url), astToString(await openapiTS(document)));
