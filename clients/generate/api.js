// Reduces the OpenAPI document to the models that the clients use. A new field needs no change here. A new method lists its schemas.

const ANSWERS = [
  'Account', 'AccountList', 'Accounts', 'Author', 'Balances', 'BatchResults', 'Chart', 'Erasure', 'Event', 'Events', 'FailedEvents',
  'GrantExpiry', 'GrantList', 'History', 'Journal', 'Ledger', 'Ledgers', 'LedgerWithHeads', 'MetadataVersions', 'Problem', 'Results',
  'Statement', 'Transaction', 'TransactionList', 'Webhook', 'Webhooks',
];

const BODIES = [
  'AccountChangeRequest', 'AccountRequest', 'ChartRequest', 'LedgerRequest', 'MetadataChangeRequest', 'PostRequest', 'ReverseRequest',
  'TransactionRequest', 'WebhookRequest', 'BatchRequest', 'GrantExpiryRequest', 'SettleRequest', 'CorrectRequest',
];

// The operation whose parameters a query has, and which of them.
const QUERIES = {
  AccountFilter: ['GetAccounts', name => !['id', 'effectiveBefore', 'known'].includes(name)],
  AccountQuery: ['GetAccount'],
  AccountSetQuery: ['GetAccounts', name => ['effectiveBefore', 'known'].includes(name)],
  BalanceFilter: ['GetBalances'],
  EntryFilter: ['GetStatement'],
  EventFilter: ['GetEvents', name => name !== 'wait'],
  GrantFilter: ['GetGrants'],
  HistoryFilter: ['GetBalanceHistory'],
  JournalFilter: ['GetJournal'],
  LedgerFilter: ['ListLedgers', name => name !== 'state'],
  ProofQuery: ['GetBalanceProof'],
  ReceiptQuery: ['GetReceipt'],
  StatementFileQuery: ['GetStatementFile', name => !['cursor', 'from', 'to'].includes(name)],
  TransactionFilter: ['GetTransactions'],
  TransactionQuery: ['GetTransaction'],
};

// Names for schemas that have none, or one that the clients use otherwise.
const NAMES = {
  AccountList: 'AccountPage', Accounts: 'AccountSet', Balances: 'BalanceList', Event: 'LedgerEvent', Events: 'EventPage',
  History: 'HistoryPage', Journal: 'JournalPage', Ledger: 'LedgerSummary', Ledgers: 'LedgerList', LedgerWithHeads: 'LedgerDetails',
  Statement: 'StatementPage', TransactionList: 'TransactionPage', Webhooks: 'WebhookList', GrantList: 'GrantPage',
  'AccountPage.accounts': 'AccountSummary', 'AccountSummary.held': 'Held', 'Problem.errors': 'InputError',
  'ChartRequest.declare': 'ChartDeclaration',
  'ChartRequest.rules': 'ChartRule', 'TransactionRequest.transfers': 'TransferRequest', 'TransferRequest.amount': 'Formula',
  'TransactionRequest.pending': 'Pending', 'TransactionRequest.bounds': 'Bound', 'ReverseRequest.pending': 'PendingRefund',
  'BatchRequest.items': 'BatchItem', 'BatchItem.open': 'AccountRequest', 'BatchItem.submit': 'TransactionRequest',
  'BatchItem.post': 'PostItem', 'BatchItem.void': 'VoidItem', 'BatchItem.reverse': 'ReverseItem', 'ReverseItem.pending': 'PendingRefund',
  'AccountChangeRequest.debitLimits': 'DebitLimit', 'AccountChangeRequest.thisPeriod': 'PeriodChange',
  'AccountSummary.debitLimits': 'DebitLimitUsage', 'Problem.debitLimit': 'AccountDebitLimit',
  'AccountRequest.debitLimits': 'DebitLimit', 'CorrectRequest.transfers': 'CorrectedTransfer',
};

// Parameters that a client's user sees differently.
const DOCS = {
  limit: 'How many to ask for in one request, 1 to 1,000. A list goes on with further requests.',
  metadata: 'Pairs that the metadata must have.',
};

// The API also takes these ids from a header. The clients do not.
const NEEDS_ID = ['TransactionRequest', 'ReverseRequest', 'ReverseItem'];

// Parameters whose `false` differs from their absence.
const FALSE_IS_SENT = ['TransactionFilter.reversed', 'TransactionFilter.postedAmounts'];

const FORMATS = { amount: 'amount', 'signed-amount': 'amount', overdraft: 'overdraft', 'date-time': 'time', 'ledger-time': 'when' };

// Answers that are 201 when they are new.
const WRITTEN = ['Account', 'LedgerSummary', 'Transaction', 'Webhook'];

export const isNew = {
  name: 'isNew', type: { kind: 'boolean' }, isRequired: true,
  doc: 'True if this call made the change. False in a read, and for a repeat. A first call can be a repeat too, since the client '
    + 'and the service resend it after a lost answer. So do not tie side effects to this value.',
};

/** A model has a `role`: answer, request or query. It comes after the models of its fields. */
export function readApi(document) {
  const reader = new Reader(document.components.schemas);
  const operations = Object.values(document.paths).flatMap(Object.values);
  const answers = ANSWERS.map(name => reader.typeOf({ $ref: name }, name, 'answer').name);
  BODIES.forEach(name => reader.typeOf({ $ref: name }, name, 'request'));
  for (const [name, [id, has = () => true]] of Object.entries(QUERIES)) {
    const { parameters } = operations.find(operation => operation.operationId === id);
    const properties = Object.fromEntries(parameters.filter(one => one.in === 'query' && has(one.name))
      .map(one => [one.name, { ...one.schema, description: DOCS[one.name] ?? one.description }]));
    reader.typeOf({ properties, description: `The query parameters of the operation ${id}.` }, name, 'query');
  }

  const codes = document.components.schemas.Problem.properties.type.enum.map(type => type.split(':').at(-1));
  return { models: [...reader.models.values()], answers, codes };
}

class Reader {
  models = new Map();

  constructor(schemas) {
    this.schemas = schemas;
  }

  typeOf(schema, place, role) {
    if (schema.$ref) {
      const name = schema.$ref.split('/').at(-1);
      return this.typeOf(this.schemas[name], place in NAMES ? place : name, role);
    }

    const choices = schema.properties ? undefined : schema.oneOf ?? schema.anyOf;
    if (choices) {
      const of = choices.filter(one => one.type !== 'null').map(one => this.typeOf(one, place, role));
      const isNullable = of.length < choices.length || of.some(one => one.isNullable);
      return { ...of.length === 1 ? of[0] : { kind: 'union', of: of.map(one => ({ ...one, isNullable: false })) }, isNullable };
    }

    const types = [schema.type ?? (schema.enum && 'string')].flat();
    const isNullable = types.includes('null');
    const type = types.find(one => one !== 'null');
    if (schema.properties) {
      return { kind: 'model', name: this.#add(NAMES[place] ?? pascal(place), schema, role), isNullable };
    }

    return type === 'array' || type === 'object'
      ? { kind: type === 'array' ? 'list' : 'map', of: this.typeOf(schema.items ?? schema.additionalProperties, place, role), isNullable }
      : { ...scalarOf(type, schema, place, role), isNullable };
  }

  #add(name, schema, role) {
    if (!this.models.has(name)) {
      const fields = Object.entries(schema.properties).map(([field, value]) => {
        const type = this.typeOf(value, `${name}.${field}`, role);
        const isRequired = schema.required?.includes(field) ?? false;

        // Leaving such a field out means "all" or "no limit", so a language's zero value must not do that. False is a value of its own.
        const refusesNull = role === 'request' && !isRequired && !type.isNullable && type.kind !== 'boolean';
        return field === 'id' && NEEDS_ID.includes(name)
          ? { name: field, type: { kind: 'string' }, isRequired: true, doc: 'Chosen by the caller. It makes a repeat harmless.' }
          : { name: field, type, isRequired, refusesNull, doc: value.description };
      });
      this.models.set(
        name, { name, role, fields, doc: schema.description, isBody: BODIES.includes(name), isWritten: WRITTEN.includes(name) });
    }

    return name;
  }
}

function scalarOf(type, schema, place, role) {
  if (type === 'boolean' || schema.enum?.join() === 'true,false') {
    return { kind: 'boolean', isZeroValid: FALSE_IS_SENT.includes(place) };
  }

  if (type === 'integer') {
    return { kind: 'integer', format: schema.format, isZeroValid: role !== 'answer' && !(schema.minimum > 0) };
  }

  if (type !== 'string') {
    throw new Error(`${place} has a type that the clients do not know: ${JSON.stringify(schema)}`);
  }

  if (schema.enum && !place.endsWith('Problem.type')) {
    return { kind: 'enum', values: schema.enum.filter(value => value !== null) };
  }

  // `at` may also be a block's height.
  return { kind: role === 'query' && place.endsWith('.at') ? 'when' : FORMATS[schema.format] ?? 'string' };
}

export const pascal = name => name.replace(/(?:^|[-.])(.)/g, (_, letter) => letter.toUpperCase());

/** A description as lines that fit into a comment. */
export const wrap = (text = '') => (text.replace(/\s+/g, ' ').match(/\S.{0,124}(?= |$)/g) ?? []).map(line => line.trim());
