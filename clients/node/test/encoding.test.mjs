import assert from 'node:assert/strict';
import test from 'node:test';
import { crc32c, murmur2 } from '../dist/hashes.js';
import { Client } from '../dist/index.js';
import { encodeBatch, Outgoing } from '../dist/outgoing.js';

test('murmur2 matches Kafka', () => {
  const vectors = { 21: -973932308, abc: 479470107, foobar: -790332482, 'a-little-bit-long-string': -985981536 };
  for (const [key, expected] of Object.entries(vectors)) assert.equal(murmur2(Buffer.from(key)), expected);
});

test('crc32c continues across buffers', () => {
  assert.equal(crc32c(Buffer.from('6789'), crc32c(Buffer.from('12345'))), 0xe3069283);
});

test('a message copies its payload', () => {
  const payload = Buffer.from('a');
  const message = new Outgoing('t', payload);
  payload.write('b');
  assert.equal(message.payload.toString(), 'a');
});

test('a batch with a ttl does not declare that it has none', () => {
  assert.equal(encodeBatch([new Outgoing('t', ''), new Outgoing('t', '', { ttl: 1 })]).leaderEpoch, 0);
});

test('invalid publish options are refused', () => {
  /** @type {object[]} */
  const cases = [
    { priority: 10 }, { ttl: 0 }, { delay: NaN }, { delay: 1, deliverAt: new Date() }, { key: 7 }, { headers: { n: 1 } },
    { deduplicationId: '' }, { dealy: 1 },
  ];
  for (const options of cases) assert.throws(() => new Outgoing('t', 'job', options), /Type|Range/);
});

test('invalid client options are refused', () => {
  assert.throws(() => new Client('localhost'), /host:port/);
  assert.throws(() => new Client('mq.invalid:1', { token: 'secret' }), /plain text/);
  /** @type {object[]} */
  const cases = [{ user: 'ann' }, { token: 'secret\n' }, { keepalive: 5 }, { ssl: true }, { tls: { ca: 'ca.pem' } }];
  for (const options of cases) assert.throws(() => new Client('localhost:1', options), /Type|Range/);
});
