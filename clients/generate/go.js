// Blank lines between fields spare the alignment that gofmt would ask for.

import { isNew, pascal, wrap } from './api.js';

const SCALARS = {
  amount: 'Amount', overdraft: 'Overdraft', time: 'time.Time', when: 'When', boolean: 'bool', string: 'string', enum: 'string',
  union: 'string',
};

// Go's Sunday is 0, which the service must get to refuse it.
const SENDS_ZERO = ['DebitLimit.startDay'];

// Go has no unions, so transfer.go has one type for both.
const isTransfer = name => name === 'Transfer' || name === 'TransferRequest';

export const models = api => `package synod

import "time"

${api.models.filter(model => !isTransfer(model.name)).map(structOf).join('\n')}`;

export function codes(api) {
  const own = api.codes.filter(code => code !== 'outcome-unknown');
  const width = Math.max(...own.map(code => pascal(code).length));
  return `package synod

// The problems of the API, for [errors.Is]. See also [ErrOutcomeUnknown].
const (
${own.map(code => `\tErr${pascal(code).padEnd(width)} Code = "${code}"\n`).join('')})
`;
}

function structOf({ name, doc, fields, isWritten }) {
  const lines = [...fields, ...isWritten ? [isNew] : []].map(field => {
    const { values } = field.type.kind === 'list' ? field.type.of : field.type;
    const text = `${field.doc ?? ''}${values ? ` Values: ${values.join(', ')}.` : ''}`;
    const isOptional = !field.isRequired || field.type.isNullable;
    const goName = pascal(field.name).replace(/(Id|Url)$/, word => word.toUpperCase());
    const sendsZero = field.refusesNull || SENDS_ZERO.includes(`${name}.${field.name}`);
    const type = sendsZero ? `*${typeOf(field.type)}` : typeOf(field.type, isOptional);
    return `${comment(text, '\t')}\t${goName} ${type} \`json:"${field.name}${isOptional ? ',omitzero' : ''}"\`\n`;
  });
  return `${comment(`${name}: ${doc ?? 'A part of the API.'}`, '')}type ${name} struct {\n${lines.join('\n')}}\n`;
}

// An optional field is a pointer only if its zero value has a meaning.
function typeOf(type, isOptional) {
  const text = SCALARS[type.kind] ?? {
    integer: () => type.format === 'int64' ? 'int64' : 'int',
    model: () => isTransfer(type.name) ? 'Transfer' : type.name,
    list: () => `[]${typeOf(type.of)}`,
    map: () => `map[string]${type.of.isNullable ? '*' : ''}${typeOf(type.of)}`,
  }[type.kind]();
  return isOptional && (type.isZeroValid || ['amount', 'overdraft', 'model'].includes(type.kind)) ? `*${text}` : text;
}

const comment = (doc, indent) => wrap(doc).map(line => `${indent}// ${line}\n`).join('');
