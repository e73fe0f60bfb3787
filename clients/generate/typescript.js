import { wrap } from './api.js';

const SCALARS = {
  amount: 'bigint', overdraft: 'bigint | \'unlimited\'', time: 'Time', when: 'When', integer: 'number', boolean: 'boolean',
  string: 'string',
};

export const models = api => `/** RFC 3339 in UTC. It stays text because a Date has no microseconds. */
export type Time = string;

/** A moment, or the beginning of a day, month, quarter or year of the ledger, such as \`2026-01-31\`. */
export type When = Date | string;

export type ProblemCode =
${api.codes.map(code => `  | '${code}'`).join('\n')};

${api.models.map(modelOf).join('\n')}`;

export const shapes = api => `import type * as api from './models.js';

export interface Answers {
${api.answers.map(name => `  ${name}: api.${name};\n`).join('')}}

/** For each model: a field that distinguishes it from other JSON, and the fields that are amounts or models. */
export const shapes: Record<string, { needs?: string; converts: Record<string, string> }> = {
${api.models.filter(model => model.role === 'answer').map(shapeOf).join('')}};
`;

function modelOf({ name, doc, fields, role }) {
  const lines = fields.map(field =>
    `${comment(field.doc, '  ')}  ${field.name}${field.isRequired ? '' : '?'}: ${typeOf(field.type, role)};\n`);
  return `${comment(doc, '')}export interface ${name} {\n${lines.join('')}}\n`;
}

function typeOf(type, role) {
  const text = SCALARS[type.kind] ?? {
    model: () => type.name,
    enum: () => type.values.map(value => `'${value}'`).join(' | '),
    union: () => type.of.map(one => typeOf(one, role)).join(' | '),
    list: () => `${role === 'answer' ? '' : 'readonly '}${typeOf(type.of, role).replace(/.* .*/, '($&)')}[]`,
    map: () => `Record<string, ${typeOf(type.of, role)}>`,
  }[type.kind]();
  return type.isNullable ? `${text} | null` : text;
}

function shapeOf({ name, fields }) {
  const needs = fields.find(field => field.isRequired);
  const converts = fields.flatMap(field => {
    const type = field.type.kind === 'list' ? field.type.of : field.type;
    const to = { amount: 'amount', overdraft: 'amount', model: type.name }[type.kind];
    return to ? ` ${field.name}: '${to}'` : [];
  });
  return `  ${name}: { ${needs ? `needs: '${needs.name}', ` : ''}converts: {${converts.join()} } },\n`;
}

function comment(doc, indent) {
  return doc ? `${indent}/** ${wrap(doc.replaceAll('*/', '*\\/')).join(`\n${indent} * `)} */\n` : '';
}
