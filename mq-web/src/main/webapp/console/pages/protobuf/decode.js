/** Converts a protobuf message to its JSON form, in which 64-bit integers are strings and bytes are base64. */

import { bytesOf } from '../messages/bytes.js';
import { WELL_KNOWN } from './well-known.js';
import { DEPTH_MAX, readFields, readPacked, stringOf, varintOf, WIRE } from './wire.js';

/**
 * @typedef {import('./schema.js').Schema} Schema
 * @typedef {import('./schema.js').Field} Field
 */

/** @param {Uint8Array} bytes */
const view = bytes => new DataView(bytes.buffer, bytes.byteOffset, bytes.length);

/** @param {Uint8Array} bytes */
const int32 = bytes => Number(BigInt.asIntN(32, varintOf(bytes)));

/** @param {bigint} value */
const zigzag = value => (value >> 1n) ^ -(value & 1n);

/** @param {number} value */
const finite = value => (Number.isFinite(value) ? value : String(value));

/**
 * Drops the digits that widening to a double adds, so that 0.1 does not become 0.10000000149.
 *
 * @param {number} float
 */
const shortest = float =>
  [6, 7, 8, 9].map(digits => Number(float.toPrecision(digits))).find(near => Math.fround(near) === float) ?? float;

/** @type {Record<string, [wireType: number, read: (bytes: Uint8Array) => unknown]>} */
const SCALARS = {
  bool: [WIRE.varint, bytes => varintOf(bytes) !== 0n],
  enum: [WIRE.varint, int32],
  int32: [WIRE.varint, int32],
  uint32: [WIRE.varint, bytes => int32(bytes) >>> 0],
  sint32: [WIRE.varint, bytes => Number(zigzag(BigInt.asUintN(32, varintOf(bytes))))],
  int64: [WIRE.varint, bytes => String(BigInt.asIntN(64, varintOf(bytes)))],
  uint64: [WIRE.varint, bytes => String(varintOf(bytes))],
  sint64: [WIRE.varint, bytes => String(zigzag(varintOf(bytes)))],
  fixed32: [WIRE.fixed32, bytes => view(bytes).getUint32(0, true)],
  sfixed32: [WIRE.fixed32, bytes => view(bytes).getInt32(0, true)],
  float: [WIRE.fixed32, bytes => finite(shortest(view(bytes).getFloat32(0, true)))],
  fixed64: [WIRE.fixed64, bytes => String(view(bytes).getBigUint64(0, true))],
  sfixed64: [WIRE.fixed64, bytes => String(view(bytes).getBigInt64(0, true))],
  double: [WIRE.fixed64, bytes => finite(view(bytes).getFloat64(0, true))],
  string: [WIRE.delimited, stringOf],
  bytes: [WIRE.delimited, bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''))],
};

/** @type {(schema: Schema, name?: string) => import('./well-known.js').WellKnownType} */
const typeOf = (schema, name = '') => WELL_KNOWN.get(name) ?? schema[name] ?? {};

/**
 * Returns the encoded values in one occurrence of a field, or undefined if the wire type does not fit the field.
 *
 * @param {Field} field
 * @param {import('./wire.js').WireField} occurrence
 */
function valuesIn({ kind, isRepeated }, { wireType, bytes }) {
  if (kind === 'message') {
    return wireType === WIRE.delimited || wireType === WIRE.groupStart ? [bytes] : undefined;
  }
  const [expected] = SCALARS[kind];
  if (wireType === expected) {
    return [bytes];
  }
  return isRepeated && wireType === WIRE.delimited ? readPacked(bytes, expected) : undefined;
}

/**
 * Returns the encoded default value, for an encoder that omits the key or value of a map entry.
 *
 * @param {Field} field
 */
const zeroOf = ({ kind }) => new Uint8Array(kind === 'message' || SCALARS[kind][0] === WIRE.delimited ? 0 : 8);

/** @type {(schema: Schema, field: Field, values: Uint8Array[], depth: number) => unknown} */
function decodeField(schema, { kind, typeName = '', isRepeated }, values, depth) {
  const type = typeOf(schema, typeName);
  /** @param {Uint8Array} bytes */
  const one = bytes => {
    if (kind === 'message') {
      return decode(schema, typeName, bytes, { depth: depth + 1 });
    }
    return typeName === '.google.protobuf.NullValue' ? null : type.values?.[int32(bytes)] ?? SCALARS[kind][1](bytes);
  };
  if (type.isMapEntry) {
    return Object.fromEntries(values.map(one).map(({ key, value }) => [key, value]));
  }
  if (isRepeated) {
    return values.map(one);
  }
  // Several occurrences of a message are merged. Of a scalar, the last one counts.
  const isMerged = kind === 'message' && values.length > 1;
  return one(isMerged ? Uint8Array.from(values.flatMap(bytes => [...bytes])) : values[values.length - 1]);
}

/**
 * Records one occurrence of a field. A member of a oneof replaces the member that was set before.
 *
 * @type {(found: Map<Field, Uint8Array[]>, field: Field, values: Uint8Array[]) => void}
 */
function addValues(found, field, values) {
  const all = found.get(field) ?? [];
  if (field.oneof !== undefined) {
    [...found.keys()].filter(other => other.oneof === field.oneof).forEach(other => found.delete(other));
  }
  values.forEach(value => all.push(value));
  found.set(field, all);
}

/**
 * Decodes the content of an Any if its type is known.
 *
 * @type {(schema: Schema, any: Record<string, any>, depth: number) => unknown}
 */
function unpack(schema, any, depth) {
  const name = `.${any['@type']?.split('/').at(-1)}`;
  if (!typeOf(schema, name).fields) {
    return any;
  }
  const value = decode(schema, name, bytesOf(any.value ?? ''), { depth: depth + 1 });
  return { '@type': any['@type'], ...(WELL_KNOWN.has(name) ? { value } : value) };
}

/**
 * Throws if the bytes are malformed. Fields that the type does not declare are listed by number, because they reveal a
 * wrong type or an outdated schema.
 *
 * @param {Schema} schema
 * @param {string} typeName
 * @param {Uint8Array} bytes
 * @returns {any}
 */
export function decode(schema, typeName, bytes, { isCut = false, depth = 0 } = {}) {
  if (depth > DEPTH_MAX) {
    throw new Error(`it is nested more than ${DEPTH_MAX} deep`);
  }
  const { fields = {}, isMapEntry, toJson } = typeOf(schema, typeName);
  /** @type {Map<Field, Uint8Array[]>} */
  const found = new Map(isMapEntry ? Object.values(fields).map(field => [field, [zeroOf(field)]]) : []);
  const unknown = new Set();
  for (const occurrence of readFields(bytes, isCut)) {
    const field = fields[occurrence.number];
    const values = field && valuesIn(field, occurrence);
    if (values) {
      addValues(found, field, values);
    } else {
      unknown.add(occurrence.number);
    }
  }
  const message = Object.fromEntries(
    Array.from(found, ([field, values]) => [field.name, decodeField(schema, field, values, depth)]));
  if (unknown.size > 0) {
    message['@unknownFields'] = [...unknown];
  }
  if (typeName === '.google.protobuf.Any') {
    return unpack(schema, message, depth);
  }
  return toJson ? toJson(message) : message;
}
