/** The types of google.protobuf that have their own JSON form. A descriptor set need not include them. */

import { camelCase } from './schema.js';

/**
 * @typedef {import('./schema.js').Field} Field
 * @typedef {import('./schema.js').Type & {toJson?: (message: any) => unknown}} WellKnownType
 */

/** @type {(name: string, kind: string, isRepeated?: boolean) => Field} */
const scalar = (name, kind, isRepeated) => ({ name, kind, isRepeated });

/** @type {(name: string, type: string, isRepeated?: boolean) => Field} */
const nested = (name, type, isRepeated) => ({ name, kind: 'message', typeName: `.google.protobuf.${type}`, isRepeated });

/** @type {(field: Field, absent: unknown) => WellKnownType} */
const wrapper = (field, absent) => ({ fields: { 1: field }, toJson: ({ value = absent }) => value });

/** @param {number} nanos */
const fraction = nanos => (nanos ? `.${String(Math.abs(nanos)).padStart(9, '0').replace(/(000)+$/, '')}` : '');

const TIME_FIELDS = { 1: scalar('seconds', 'int64'), 2: scalar('nanos', 'int32') };

/** @type {Record<string, WellKnownType>} */
const TYPES = {
  'Any': { fields: { 1: scalar('@type', 'string'), 2: scalar('value', 'bytes') } },
  'Timestamp': {
    fields: TIME_FIELDS,
    toJson: ({ seconds = '0', nanos = 0 }) =>
      new Date(seconds * 1000).toJSON()?.replace('.000', fraction(nanos)) ?? { seconds, nanos },
  },
  'Duration': {
    fields: TIME_FIELDS,
    toJson: ({ seconds = '0', nanos = 0 }) => `${seconds === '0' && nanos < 0 ? '-0' : seconds}${fraction(nanos)}s`,
  },
  'FieldMask': { fields: { 1: scalar('paths', 'string', true) }, toJson: ({ paths = [] }) => camelCase(paths.join()) },
  'Struct': wrapper(nested('value', 'Struct.FieldsEntry', true), {}),
  'Struct.FieldsEntry': { isMapEntry: true, fields: { 1: scalar('key', 'string'), 2: nested('value', 'Value') } },
  'ListValue': wrapper(nested('value', 'Value', true), []),
  'Value': {
    fields: {
      1: { ...scalar('null', 'enum'), oneof: 0 },
      2: { ...scalar('value', 'double'), oneof: 0 },
      3: { ...scalar('value', 'string'), oneof: 0 },
      4: { ...scalar('value', 'bool'), oneof: 0 },
      5: { ...nested('value', 'Struct'), oneof: 0 },
      6: { ...nested('value', 'ListValue'), oneof: 0 },
    },
    toJson: ({ value = null }) => value,
  },
  ...Object.fromEntries(
    Object.entries({ Double: 0, Float: 0, Int64: '0', UInt64: '0', Int32: 0, UInt32: 0, Bool: false, String: '', Bytes: '' })
      .map(([kind, absent]) => [`${kind}Value`, wrapper(scalar('value', kind.toLowerCase()), absent)])),
};

export const WELL_KNOWN = new Map(Object.entries(TYPES).map(([name, type]) => [`.google.protobuf.${name}`, type]));
