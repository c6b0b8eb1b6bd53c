/** Reads a descriptor set. The field numbers are those of google/protobuf/descriptor.proto. */

import { readFields, stringOf, varintOf } from './wire.js';

/**
 * @typedef {{name: string, kind: string, typeName?: string, isRepeated?: boolean, oneof?: number}} Field
 * @typedef {{fields?: Record<number, Field>, isMapEntry?: boolean, values?: Record<number, string>}} Type
 *   A message has `fields` and an enum has `values`, both by number.
 * @typedef {Record<string, Type>} Schema Types by their full name, which begins with a dot.
 */

const KINDS = ['', 'double', 'float', 'int64', 'uint64', 'int32', 'fixed64', 'fixed32', 'bool', 'string', 'message',
  'message', 'bytes', 'uint32', 'enum', 'sfixed32', 'sfixed64', 'sint32', 'sint64'];

const LABEL_REPEATED = 3;
const FILE = { name: 1, package: 2, imports: 3, messages: 4, enums: 5 };
const MESSAGE = { name: 1, fields: 2, messages: 3, enums: 4, options: 7 };
const MESSAGE_OPTIONS = { mapEntry: 7 };
const FIELD = { name: 1, number: 3, label: 4, kind: 5, typeName: 6, oneof: 9, jsonName: 10 };
const ENUM = { name: 1, values: 2 };
const ENUM_VALUE = { name: 1, number: 2 };

export const HOW_TO_BUILD = 'protoc --include_imports -o schema.binpb FILE.proto, or buf build -o schema.binpb';

class Descriptor {
  /** @param {Uint8Array} bytes */
  constructor(bytes) {
    this.fields = readFields(bytes);
  }

  /** @param {number} number */
  all(number) {
    return this.fields.filter(field => field.number === number).map(field => field.bytes);
  }

  /** @param {number} number */
  children(number) {
    return this.all(number).map(bytes => new Descriptor(bytes));
  }

  /** @param {number} number */
  text(number) {
    return this.all(number).map(stringOf).at(-1) ?? '';
  }

  /** @param {number} number */
  integer(number) {
    return Number(BigInt.asIntN(32, this.all(number).map(varintOf).at(-1) ?? 0n));
  }
}

/** @param {string} name */
export const camelCase = name => name.replace(/_+(.?)/g, (_, letter) => letter.toUpperCase());

/** @param {Descriptor} message */
const messageType = message => ({
  isMapEntry: message.children(MESSAGE.options).some(options => options.integer(MESSAGE_OPTIONS.mapEntry)),
  fields: Object.fromEntries(message.children(MESSAGE.fields).map(field => [field.integer(FIELD.number), {
    name: field.text(FIELD.jsonName) || camelCase(field.text(FIELD.name)),
    kind: KINDS[field.integer(FIELD.kind)],
    typeName: field.text(FIELD.typeName),
    isRepeated: field.integer(FIELD.label) === LABEL_REPEATED,
    oneof: field.all(FIELD.oneof).length > 0 ? field.integer(FIELD.oneof) : undefined,
  }])),
});

/**
 * @param {Schema} schema
 * @param {string} scope
 * @param {Descriptor} parent a file or a message
 * @param {{messages: number, enums: number}} numbers
 */
function addTypes(schema, scope, parent, numbers) {
  for (const message of parent.children(numbers.messages)) {
    const name = `${scope}.${message.text(MESSAGE.name)}`;
    schema[name] = messageType(message);
    addTypes(schema, name, message, MESSAGE);
  }
  for (const type of parent.children(numbers.enums)) {
    // Reversed, so that the first of several aliases wins.
    const values = type.children(ENUM.values).reverse()
      .map(value => [value.integer(ENUM_VALUE.number), value.text(ENUM_VALUE.name)]);
    schema[`${scope}.${type.text(ENUM.name)}`] = { values: Object.fromEntries(values) };
  }
}

/**
 * Returns the names of the message types that a user can choose, with Google's last.
 *
 * @param {Schema} schema
 */
export const messageTypesOf = schema => Object.keys(schema)
  .filter(name => schema[name].fields && !schema[name].isMapEntry)
  .map(name => name.slice(1))
  .sort((a, b) => Number(a.startsWith('google.')) - Number(b.startsWith('google.')) || a.localeCompare(b));

/** @param {Uint8Array} bytes */
function tryParse(bytes) {
  try {
    /** @type {Schema} */
    const schema = {};
    const files = new Descriptor(bytes).children(1);
    files.forEach(file => addTypes(schema, file.text(FILE.package) && `.${file.text(FILE.package)}`, file, FILE));
    return { files, schema };
  } catch {
    return { files: [], schema: {} };
  }
}

/**
 * Throws an error for the user unless the bytes are a complete descriptor set.
 *
 * @param {Uint8Array} bytes
 * @returns {Schema}
 */
export function readSchema(bytes) {
  const { files, schema } = tryParse(bytes);
  if (messageTypesOf(schema).length === 0) {
    const isSource = /\b(syntax|edition)\s*=|\bmessage\s+\w+\s*\{/.test(stringOf(bytes));
    const what = isSource ? '.proto source text, not a descriptor set' : 'not a descriptor set with message types';
    throw new Error(`the file is ${what}; create one with ${HOW_TO_BUILD}`);
  }
  const names = new Set(files.map(file => file.text(FILE.name)));
  const missing = files.flatMap(file => file.all(FILE.imports).map(stringOf))
    .find(name => !names.has(name) && !name.startsWith('google/protobuf/'));
  if (missing) {
    throw new Error(`the descriptor set lacks the imported file ${missing}; create it with ${HOW_TO_BUILD}`);
  }
  return schema;
}
