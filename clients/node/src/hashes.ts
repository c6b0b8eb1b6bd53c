// The two hash functions of the protocol, which Node lacks.

const MURMUR_SEED = 0x9747b28c;
const MURMUR_FACTOR = 0x5bd1e995;
const CASTAGNOLI_REFLECTED = 0x82f63b78;

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? CASTAGNOLI_REFLECTED : 0);
  return crc;
});

/** Austin Appleby's MurmurHash2 with Kafka's seed, as a signed number. */
export function murmur2(data: Buffer): number {
  const rest = data.length % 4;
  let state = MURMUR_SEED ^ data.length;
  for (let i = 0; i < data.length - rest; i += 4) {
    const word = Math.imul(data.readInt32LE(i), MURMUR_FACTOR);
    state = Math.imul(state, MURMUR_FACTOR) ^ Math.imul(word ^ (word >>> 24), MURMUR_FACTOR);
  }
  if (rest > 0) state = Math.imul(state ^ data.readUIntLE(data.length - rest, rest), MURMUR_FACTOR);
  state = Math.imul(state ^ (state >>> 13), MURMUR_FACTOR);
  return state ^ (state >>> 15);
}

/** Continues the checksum `previous` of the preceding bytes. */
export function crc32c(data: Uint8Array, previous = 0): number {
  let crc = ~previous;
  for (let i = 0; i < data.length; i++) crc = CRC_TABLE[(crc ^ data[i]!) & 0xff]! ^ (crc >>> 8);
  return ~crc >>> 0;
}
