// The results of the verifier. Amounts are in minor units, times in microseconds since 1970.

export interface Transfer { debit: string; credit: string; amount: bigint }

/** The effect of the transfer with this number, from 0, on a grant. `transaction` gave the grant, and debited `giver`. */
export interface GrantChange {
  transfer: number;
  kind: 'given' | 'drawn' | 'returned' | 'lapsed';
  transaction: string;
  expiresAt: bigint;
  giver: string;
  amount: bigint;
}

/** The fields of accounts, transactions and balances. An entry has those of its kind (docs/reference/formats.md, "Entry"). */
export interface Entry {
  kind: number;
  timestamp: bigint;
  id: string;
  transfers?: Transfer[];
  reference?: string;
  commitment?: Uint8Array | null;
  effectiveAt?: bigint;
  expiry?: bigint;
  postAt?: bigint;
  total?: bigint;
  bounds?: { account: string; atLeast: bigint | null; atMost: bigint | null }[];
  grantChanges?: GrantChange[];
  reverses?: string;
  replacedBy?: string;
  isPastOverdraft?: true;
  capture?: { reservation: string; isLast: boolean };
  agreement?: { assets: string[] };
  asset?: string;
  normalSide?: 'debit' | 'credit';
  debits?: bigint;
  credits?: bigint;

  /** The date of a closed balance. */
  before?: bigint;

  /** The text of a chart of accounts. */
  chart?: string;
}

/** A tree whose root a trusted key has signed. A witnessed checkpoint names no block: its `height` is 0. */
export interface Tree { origin: string; treeSize: bigint; root: Uint8Array; height: bigint; keyId: number }

/** A tree with the proof that it continues one of `oldSize` entries. */
export interface Checkpoint extends Tree { oldSize: bigint; path: Uint8Array[] }

/** An entry of a tree. Each of the `steps` hashes a node with its sibling, from the leaf up to the root. */
export interface Part extends Tree {
  entry: Entry;
  index: bigint;
  leafHash: Uint8Array;
  steps: { hash: Uint8Array; sibling: Uint8Array; isRight: boolean }[];

  /** The members that have signed, in a consortium ledger; otherwise empty. */
  signers: string[];

  /** The policy's witnesses that have cosigned, in its order; empty without a policy. */
  witnesses: Cosignature[];
}

/** The name of a witness's key, and when it has cosigned, by its own clock. */
export interface Cosignature { name: string; time: bigint }

export interface Options {
  /** The text of a policy: the witnesses that must have cosigned each part. */
  policy?: string;
}

/** `versions` are the entries that gave a transaction its metadata, by revision. */
export interface Receipt { subject: Part; decision: Part | null; legs: Part[]; versions: Part[] }

/** An entry with its debits and credits of a statement's account. */
export interface Posting extends Part { debits: bigint; credits: bigint }

export interface Statement { begin: Part | null; postings: Posting[]; end: Part }

/** A text, whole or cut anywhere. */
export type Pieces = string | Uint8Array | Iterable<string | Uint8Array> | AsyncIterable<string | Uint8Array>;

/** A statement is either of a closed `period`, or of the postings that were recorded between two entries. */
export interface ExpectedStatement {
  ledger: string;
  account: string;

  /** Such as `2026-11-30`, `2026-11`, `2026-Q4` or `2026`. It needs `timeZone`. */
  period?: string;

  /** The ledger's time zone, such as `UTC` or `Europe/Prague`. A statement does not name it. */
  timeZone?: string;

  /** The index of the stated balance at which it begins. Default: the account's opening. */
  from?: bigint | number | string;

  /** The index of the stated balance at which it ends. By default any is accepted, so check the time of `end`. */
  to?: bigint | number | string;
}

export interface StatementOptions extends Options {
  /** Gets each posting, in the statement's order. Rely on them only after the whole statement is verified. */
  onPosting?: (posting: Posting) => unknown;
}

/** A complete statement. Its balances are on the account's normal side. That of a balance alone begins and ends with the same part. */
export interface StatementSummary {
  begin: Part; end: Part; opening: bigint; closing: bigint; postings: number; debits: bigint; credits: bigint;
}

// The types below are the verifier's own.

export type Bytes = Uint8Array<ArrayBuffer>;

export interface Formula { transfer: number; share: bigint; parts: bigint; of: string; atMost: bigint | null }

/** An entry as the verifier reads it: each field only after it has checked the kind. */
export interface Fields extends Required<Entry> {
  agreement: { attempt: number; assets: string[]; votes: { shard: number; prepared: { position: bigint; leaf: Bytes } }[] };
  formulas?: Formula[];
  refund?: object;
  pendingRefunds?: string[];
  assets: string[];
  home: number;
  attempt: number;
  isPending: boolean;
  revision: number;
  creation: bigint;
  origin: string;
  key: Bytes;
}

export interface Proven extends Part { entry: Fields }

export interface Member { name: string; spki: Bytes }

/** A key that was replaced has its successor, and the size of the `last` tree that it may sign. */
export interface Key { name: string; id: number; spki: Bytes; members?: Member[]; last?: bigint; next?: Key; isInherited?: boolean }

export interface Signature { name: string; id: number; der: Bytes }

/** A signed text about a tree of `size` entries. */
export interface Signed { text: string; signatures: Signature[]; origin: string; size: bigint }

export interface Note extends Signed { root: Bytes; height: bigint }
