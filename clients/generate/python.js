import { isNew, pascal, wrap } from './api.js';

const SCALARS = {
  amount: 'Amount', overdraft: 'Amount | Literal["unlimited"]', time: 'datetime', when: 'When', integer: 'int', boolean: 'bool',
  string: 'str',
};

// A request also takes these models as a response has them.
const IN_REQUESTS = { TransferRequest: 'Transfer | TransferRequest', DebitLimit: 'DebitLimit | DebitLimitUsage' };

// Released programs compare a limit with one that they have made without these fields. `left` follows from the others.
const DECLARATIONS = {
  'DebitLimitUsage.extra': 'Amount = 0',
  'DebitLimitUsage.left': 'Amount | None = field(default=None, compare=False)',
};

// These problems are raised as Unavailable or OutcomeUnknown.
const NO_REFUSALS = [
  'request-timeout', 'overloaded', 'internal-error', 'no-quorum', 'fenced', 'standby', 'starting', 'draining', 'stopped', 'clock',
  'follower', 'transaction-undecided', 'not-witnessed', 'outcome-unknown',
];

export function models(api) {
  const classes = api.models.flatMap(model => model.isBody ? [model, optionsOf(model)] : model);
  return `"""The requests and answers of the API."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Literal, TypedDict

from ._values import OMITTED, Amount, Omitted, When

${exported(['Amount', 'OMITTED', 'Omitted', 'When', ...classes.map(model => model.name)])}

${classes.map(classOf).join('\n\n')}`;
}

export function refusals(api) {
  const codes = api.codes.filter(code => !NO_REFUSALS.includes(code));
  return `"""An exception for each problem with which the service refuses a request."""

from .errors import Refused

${exported(codes.map(pascal))}

${codes.map(code => `class ${pascal(code)}(Refused):\n    """The problem \`${code}\`."""\n\n\n`).join('')}\
BY_CODE: dict[str, type[Refused]] = {
${codes.map(code => `    "${code}": ${pascal(code)},\n`).join('')}}
`;
}

/** The blocking twin of a module. */
export const withoutAsync = source => source
  .replace(/\b(async|await) |\bAsync(?=[A-Z])/g, '')
  .replace(/\b_async_/g, '_sync_')
  .replace(/\b(__)?a(enter__|exit__|close)\b/g, '$1$2');

const exported = names => `__all__ = [\n${names.toSorted().map(name => `    "${name}",\n`).join('')}]\n`;

// A transaction's `pending` is set by the method `reserve`.
const optionsOf = ({ name, fields }) => ({
  name: name.replace('Request', 'Options'),
  role: 'query',
  doc: `The optional fields of \`${name}\`, as keyword arguments.`,
  fields: fields.filter(field => !field.isRequired && field.type.name !== 'Pending'),
});

function classOf({ name, doc, role, fields, isWritten }) {
  const lines = [...fields, ...isWritten ? [isNew] : []].map(field => {
    const type = typeOf({ ...field.type, isNullable: field.type.isNullable || !(field.isRequired || field.refusesNull) }, role);
    const absent = field.refusesNull ? ' | Omitted = OMITTED' : ' = None';
    const value = field === isNew ? ' = False' : field.isRequired || role === 'query' ? '' : absent;
    const declaration = DECLARATIONS[`${name}.${field.name}`] ?? type + value;
    return `    ${snake(field.name)}: ${declaration}\n${docstring(field.doc)}`;
  });
  const head = role === 'query' ? `class ${name}(TypedDict, total=False)` : `@dataclass(kw_only=True, slots=True)\nclass ${name}`;
  return `${head}:\n${doc ? `${docstring(doc)}\n` : ''}${lines.join('')}`;
}

function typeOf(type, role) {
  const text = SCALARS[type.kind] ?? {
    model: () => role === 'answer' ? type.name : IN_REQUESTS[type.name] ?? type.name,
    enum: () => `Literal[${type.values.map(value => `"${value}"`).join(', ')}]`,
    union: () => type.of.map(one => typeOf(one, role)).join(' | '),

    // A str would pass for a Sequence[str].
    list: () => `${role === 'answer' || type.of.kind === 'string' ? 'list' : 'Sequence'}[${typeOf(type.of, role)}]`,
    map: () => `${role === 'answer' ? 'dict' : 'Mapping'}[str, ${typeOf(type.of, role)}]`,
  }[type.kind]();
  return type.isNullable ? `${text} | None` : text;
}

const snake = name => name.replace(/[A-Z]/g, letter => `_${letter.toLowerCase()}`).replace(/^(as|for|from|in|is|with)$/, '$1_');

const docstring = doc => doc ? `    """${wrap(doc.replace(/\\|"$/g, '\\$&')).join('\n    ')}"""\n` : '';
