// The types that all modules share. Those of the API come from its OpenAPI document: `npm run check` writes openapi.d.ts.

declare namespace Api {
  type Schemas = import('./openapi.js').components['schemas'];
  type Account = Schemas['Account'];
  type AccountList = Schemas['AccountList'];
  type Author = Schemas['Author'];
  type Balance = Schemas['Balance'];
  type Balances = Schemas['Balances'];
  type BlockVotes = Schemas['BlockVotes'];
  type Caller = Schemas['Caller'];
  type Chart = Schemas['Chart'];
  type DebitLimit = NonNullable<Account['debitLimits']>[number];
  type Events = Schemas['Events'];
  type Grant = NonNullable<Account['grants']>[number];
  type GrantList = Schemas['GrantList'];
  type History = Schemas['History'];
  type ImportPreview = Schemas['ImportPreview'];
  type Key = Schemas['Key'];
  type Ledger = Schemas['Ledger'];
  type LedgerWithHeads = Schemas['LedgerWithHeads'];
  /** The terms of a limit, of any period. */
  type LimitTerms = Pick<DebitLimit, 'amount' | 'startDay' | 'warnAtPercent' | 'warnAtPercents'> & { per: string };
  type ListedGrant = GrantList['grants'][number];
  type MovedTransaction = Schemas['MovedTransaction'];
  type Problem = Schemas['ItemProblem'] & { status: number };
  type Process = Schemas['Process'];
  type ProtectedResource = Schemas['ProtectedResource'];
  type Reconciliation = Schemas['Reconciliation'];
  type Results = Schemas['Results'];
  type Shard = Schemas['ShardStatus'];
  type StatedBalances = Schemas['StatedBalances'];
  type Statement = Schemas['Statement'];
  type Status = Schemas['Status'];
  type Transaction = Schemas['Transaction'];
  type TransactionList = Schemas['TransactionList'];
  type Transfer = Schemas['Transfer'];
  type Vote = Schemas['AcceptorVote'];
  type Webhook = Schemas['Webhook'];
}

/** The content of an element. */
type Child = Node | string | number | false | null | undefined | Child[];

/** The parameters of an address. */
type Query = Record<string, string | string[] | number | bigint | null | undefined>;

/** A transfer with its asset. That of a new grant has the day of its expiry. */
type Move = Api.Transfer & { asset: string; expiresAt?: string };

/** All transactions of an order. Any payment counts as an order, with a single step. */
interface OrderHistory {
  /** The first transaction and those that replaced it, oldest first. */
  steps: Api.Transaction[];
  captures: Api.Transaction[];
  /** Refunds and other reversals, with their own reversals. */
  reversals: Api.Transaction[];
  /** The corrections that have charged more. Those that have charged less are reversals. */
  corrections: Api.Transaction[];
  /** False if it has too many steps to read. */
  isComplete: boolean;
}

/** The caller's permissions in a ledger. */
interface Rights {
  readsAll: boolean;
  manages: boolean;
  writes: boolean;
  administers: boolean;
  passesOverdrafts: boolean;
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
  /** The caller's author id, if the service names one. */
  ownAuthor?: string | null;
  /** The account or the transaction in the address; else empty. */
  id: string;
  query: URLSearchParams;
  /** Aborted when the page is left. */
  signal: AbortSignal;
  /** A file that was dropped for this page. */
  file?: File;
  /** The answers to its questions so far. */
  answers?: URLSearchParams;
  /** The deed that has led to this page. */
  done?: Deed;
  open(address: string, handed?: Pick<Page, 'file' | 'answers' | 'done'>): Promise<void>;
}

/**
 * The content of the dialog. An action without fields begins with its review.
 *
 * The dialog prepares and reviews an action again before it sends anything. The review is out of date if the fields, the label, the shown
 * text or the requests differ then. So read from the ledger what others may change, and do not take it from the page.
 */
interface Action {
  title: string;
  fields?: Child;
  /** Writes nothing, and takes the user's input only from the values. Its error is shown in the form. */
  review(values: URLSearchParams): Review | Promise<Review>;
}

type Review = Omit<Deed, 'title' | 'to'> & {
  shown: Child;
  to?: string;
  /** Compared in place of the requests, if these have parts that may change without harm, such as a timeout that counts from now. */
  effect?: object;
};

/** What an order has charged, with its corrections and without its refunds. */
interface Price {
  /** Its first transaction. */
  order: Api.Transaction;
  reference: string;
  /** The number of its corrections. */
  revision: number;
  moves: Move[];
}

/** An action as the user confirms it. It is stored as JSON. */
interface Deed {
  title: string;
  /** The text of the button, such as "Refund 15.19 EUR". */
  label: string;
  writes: Write[];
  /** The page that opens afterwards. */
  to: string;
  /** The transactions that this page compares with their receipts. A deed that has them outlasts its tab. */
  expected?: Expected[];
  /** The message if a later request is refused. */
  inPart?: string;
  /** True if a refusal does not stop the later requests. */
  goesOn?: boolean;
  /** True if the answer to the last request has a secret. */
  hasSecret?: boolean;
  /** True for a red button. */
  isGrave?: boolean;
}

/** A deed in the browser's storage. */
interface KeptDeed extends Deed {
  key: string;
  confirmedAt: string;
}

/** A request that can be repeated without harm. */
interface Write {
  method: string;
  address: string;
  body?: object;
  /** The status of an error that means that it is done already. */
  doneIf?: number;
}

/** A transaction as the user confirmed it. Absent fields are not compared. */
interface Expected {
  id: string;
  moves: Move[];
  isVoided?: boolean;
  replacedBy?: string;
  /** The terms of a reservation. */
  pending?: { timeout?: number | null; postAt?: string | null };
  /** Null for the time of its recording. */
  day?: string | null;
  reference?: string;
  metadata?: Record<string, string>;
  reverses?: string;
  partOf?: string;
  pastOverdraft?: boolean;
}
