// Arguments: a receipt, and the file of the ledger's key.

import { readFile } from 'node:fs/promises';
import { verifyReceipt } from '../../clients/verify/verify.js';

const [file, keys] = process.argv.slice(2);
const { subject } = await verifyReceipt(await readFile(file), [await readFile(keys, 'utf8')]);
console.log(`${subject.entry.id} is signed by ${subject.signers.join(', ')}`);
