export {
  continues, Kind, ProofError, provesMetadata, verifyCheckpoint, verifyStatement, verifyStatementFiles,
} from '../../verify/verify.js';
export type { Checkpoint, Cosignature, Entry, GrantChange as ProvenGrantChange, Part, Receipt, Statement } from '../../verify/types.js';
export type { ExpectedStatement, Posting, StatementOptions, StatementSummary } from '../../verify/types.js';
export type { Accounts } from './accounts.js';
export * from './errors.js';
export type { Grants } from './grants.js';
export { type Ledger, Synod } from './ledger.js';
export type * from './models.js';
export { type Expected, verifyReceipt } from './receipts.js';
export type { RetryPolicy } from './retry.js';
export type { Written } from './route.js';
export { verifyWebhook } from './signature.js';
export type { Transactions } from './transactions.js';
export type { Options } from './transport.js';
export type { Webhooks } from './webhooks.js';
