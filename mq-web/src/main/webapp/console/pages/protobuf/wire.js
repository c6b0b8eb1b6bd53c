/** Reads protobuf's wire format, which needs no schema. */

export const WIRE = { varint: 0, fixed64: 1, delimited: 2, groupStart: 3, groupEnd: 4, fixed32: 5 };

/** The nesting limit of protobuf's own parsers. */
export const DEPTH_MAX = 100;

const VARINT_BYTES_MAX = 10;

/** @typedef {{number: number, wireType: number, bytes: Uint8Array}} WireField */

/** @param {Uint8Array} bytes */
export const varintOf = bytes => bytes.reduceRight((sum, byte) => (sum << 7n) | BigInt(byte & 0x7f), 0n);

/** @param {Uint8Array} bytes */
export const stringOf = bytes => new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);

class EndOfInput extends Error {}

class Reader {
  /** @param {Uint8Array} bytes */
  constructor(bytes) {
    this.rest = bytes;
  }

  /** @param {number} length */
  take(length) {
    if (length > this.rest.length) {
      throw new EndOfInput('it ends in the middle of a field');
    }
    const taken = this.rest.subarray(0, length);
    this.rest = this.rest.subarray(length);
    return taken;
  }

  varint() {
    let length = 1;
    while (this.rest[length - 1] >= 0x80) {
      if (++length > VARINT_BYTES_MAX) {
        throw new Error('it has a malformed integer');
      }
    }
    return this.take(length);
  }

  /** @param {number} wireType */
  value(wireType) {
    switch (wireType) {
      case WIRE.varint: return this.varint();
      case WIRE.fixed64: return this.take(8);
      case WIRE.delimited: return this.take(Number(varintOf(this.varint())));
      case WIRE.fixed32: return this.take(4);
      default: throw new Error('it has an invalid wire type');
    }
  }

  /** @returns {WireField} */
  field(depth = 0) {
    const tag = Number(varintOf(this.varint()));
    const [number, wireType] = [tag >>> 3, tag & 7];
    if (number === 0 || depth > DEPTH_MAX) {
      throw new Error('it has an invalid field');
    }
    const bytes = wireType === WIRE.groupStart ? this.group(number, depth + 1) : this.value(wireType);
    return { number, wireType, bytes };
  }

  /**
   * @param {number} number
   * @param {number} depth
   */
  group(number, depth) {
    const start = this.rest;
    while ((this.rest[0] & 7) !== WIRE.groupEnd) {
      this.field(depth);
    }
    const content = start.subarray(0, start.length - this.rest.length);
    if (Number(varintOf(this.varint())) >>> 3 !== number) {
      throw new Error('it has a group with the wrong end tag');
    }
    return content;
  }
}

/**
 * Splits a message into its fields. Throws if it is malformed.
 *
 * @param {Uint8Array} bytes
 * @param {boolean} isCut whether the bytes are only the beginning; an incomplete last field is then left out
 */
export function readFields(bytes, isCut = false) {
  const reader = new Reader(bytes);
  const fields = [];
  try {
    while (reader.rest.length > 0) {
      fields.push(reader.field());
    }
  } catch (failure) {
    if (!(isCut && failure instanceof EndOfInput)) {
      throw failure;
    }
  }
  return fields;
}

/**
 * Splits a packed repeated field into its values.
 *
 * @param {Uint8Array} bytes
 * @param {number} wireType
 */
export function readPacked(bytes, wireType) {
  const reader = new Reader(bytes);
  const values = [];
  while (reader.rest.length > 0) {
    values.push(reader.value(wireType));
  }
  return values;
}
