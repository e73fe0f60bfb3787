// The types that all modules share. Those of the API come from its OpenAPI document: `npm run check` writes openapi.d.ts.

declare namespace Api {
  type Schemas = import('./openapi.js').components['schemas'];
  type Account = Schemas['Account'];
  type AccountList = Schemas['AccountList'];
  type Author = Schemas['Author'];
  type Balances = Schemas['Balances'];
  type Caller = Schemas['Caller'];
  type Events = Schemas['Events'];
  type History = Schemas['History'];
  type ImportPreview = Schemas['ImportPreview'];
  type Ledger = Schemas['Ledger'];
  type LedgerWithHeads = Schemas['LedgerWithHeads'];
  type MovedTransaction = Schemas['MovedTransaction'];
  type Problem = Schemas['Problem'];
  type ProtectedResource = Schemas['ProtectedResource'];
  type Results = Schemas['Results'];
  type StatedBalances = Schemas['StatedBalances'];
  type Statement = Schemas['Statement'];
  type Status = Schemas['Status'];
  type Transaction = Schemas['Transaction'];
  type TransactionList = Schemas['TransactionList'];
  type Transfer = Schemas['Transfer'];
}

/** The content of an element. */
type Child = Node | string | number | false | null | undefined | Child[];

/** The caller's permissions in a ledger. */
interface Rights {
  readsAll: boolean;
  writes: boolean;
  administers: boolean;
  /** The beginnings of the ids that the caller may read; the empty one for all. */
  prefixes: string[];
  /** Single accounts that the caller may read beside these. */
  accounts: string[];
}

/** The context of a ledger's page. */
interface Page {
  ledger: Api.Ledger;
  rights: Rights;
  /** True if the caller may read the status, which names all ledgers. */
  seesService: boolean;
  /** The account or the transaction in the address; else empty. */
  id: string;
  query: URLSearchParams;
  /** Aborted when the page is left. */
  signal: AbortSignal;
  /** A file that was dropped for this page. */
  file?: File;
  open(address: string): Promise<void>;
}
