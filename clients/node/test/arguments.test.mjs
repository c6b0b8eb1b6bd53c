import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import test from 'node:test';
import { runInNewContext } from 'node:vm';
import { Client } from '../dist/index.js';
import { Outgoing } from '../dist/outgoing.js';

test('a payload whose JSON would lose data is refused, with the path', () => {
  const objects = [
    Object.assign(new Error('lost'), { code: 1 }), new FormData(), new Map([[1, 2]]), new Set([1]), new WeakMap(), /a/,
    Promise.resolve(), new Blob(['a']), new URLSearchParams('a=1'), new Headers(), new Response('a'), Readable.from([]),
    [1].values(), runInNewContext('new Map()'), { toJSON: () => new Set() },
  ];
  for (const value of objects) assert.throws(() => new Outgoing('t', value), /payload .*JSON cannot/);
  const invalidMoment = { toJSON: () => null, valueOf: () => NaN };
  const changed = [NaN, Infinity, Object(NaN), new Date(NaN), invalidMoment, undefined, new Uint8Array(1), new ArrayBuffer(1)];
  for (const value of [...objects, ...changed, Symbol(), () => 1]) {
    assert.throws(() => new Outgoing('t', { a: [value] }), /payload\.a\[0\] /);
  }
});

test('a payload that JSON can represent is accepted', () => {
  const values = [
    {}, new Date(), new URL('mq:a'), Buffer.from('a'), Object('a'), new (class {})(), new (class { a = 1; })(), null,
    { a: undefined }, Object.create(null), runInNewContext('({})'), Object.assign(new Error(), { toJSON: () => 'a' }), { method() {} },
    { toJSON: () => null }, '\ud83d', new (class { a = 1; pipe() {} })(),
  ];
  assert.equal(new Outgoing('t', values).payload.toString(), JSON.stringify(values));
});

test('text that UTF-8 would change is refused', () => {
  const half = '😀'.slice(0, 1);
  assert.throws(() => new Outgoing('t', half), /payload .*surrogate/);
  for (const options of [{ key: half }, { headers: { a: half } }, { headers: { [half]: '' } }, { deduplicationId: half }]) {
    assert.throws(() => new Outgoing('t', '😀', options), /(key|header|Id) .*surrogate/);
  }
});

test('options may be the falsy result of a condition', () => {
  for (const options of [false, 0, '']) assert.equal(new Outgoing('t', '', /** @type {any} */ (options)).key, undefined);
});

test('headers may be a Map or Headers', () => {
  for (const headers of [new Map([['a', '1']]), new Headers({ a: '1' })]) {
    assert.deepEqual(new Outgoing('t', '', { headers }).headers, { a: '1' });
  }
});

test('arguments that would be ignored or misread are refused', async () => {
  /** @type {any[]} */
  const options = [5, new Map(), { logger: {} }, { tls: 'ca.pem' }, { allowPlaintextSignIn: 'false' }, { user: 'a', password: {} }];
  for (const each of options) assert.throws(() => new Client('localhost:1', each), /must/);

  /** @type {any} */
  const client = new Client('localhost:1');
  await client.close();
  const calls = [
    () => client.publish('t', '', 5000),
    () => client.publish('t', '', { headers: 'a' }),
    () => client.publish('t', '', { headers: Promise.resolve({}) }),
    () => client.publish('t', '', { headers: new Map([[{}, 'a']]) }),
    () => client.publish('t', '', { headers: { 'mq.ttl': '1h' } }),
    () => client.publish('t', '', { headers: { 'mq.expires': '1800000000' } }),
    () => client.publish('t', '', { ttl: new Date() }),
    () => client.worker('t', 'g', () => {}, 10),
    () => client.worker('t', 'g', () => {}, { priorityOrder: 'false' }),
    () => client.consumer('t', 'g', { autoCommit: 'false' }),
    () => client.createTopic('t', 4),
    () => client.createTopic(undefined),
    () => client.createTopic('t', { deleteSettled: 'false' }),
    () => client.createGroup('t', 'g', new Map()),
    () => client.alterGroup('g', { rateLimit: '' }),
    () => client.alterGroup('g', { filter: {} }),
    () => client.pauseGroup({}),
    () => client.resumeGroup(),
  ];
  for (const call of calls) await assert.rejects(async () => call(), /(Type|Range)Error: .* must/, String(call));
});

test('an expiry at the end of time is accepted', () => {
  assert.doesNotThrow(() => new Outgoing('t', '', { headers: { 'mq.expires': '9223372036854775807' } }));
});
