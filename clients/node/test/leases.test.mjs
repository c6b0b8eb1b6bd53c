import assert from 'node:assert/strict';
import test from 'node:test';
import { HeldLeases } from '../dist/leases.js';
import { Prefetch } from '../dist/prefetch.js';
import { service } from '../dist/proto.js';

function setUp() {
  const leases = new HeldLeases(console);
  const prefetch = new Prefetch(leases, 1000);
  const leased = { messages: [{ token: 'running' }, { token: 'waiting' }], lease: { seconds: 30 } };
  prefetch.grant(2, 0);
  prefetch.receive(service.Receive.responseDeserialize(service.Receive.responseSerialize(leased)), 0);
  const running = prefetch.take(0) ?? assert.fail();
  /** @param {number} now */
  const sentAt = (now) => {
    leases.queueDue(now);
    return Object.fromEntries(leases.takeRequest(now).map(({ token, action }) => [token, action]));
  };
  /** @param {any} result */
  const answer = (result) => leases.onResult({ token: 'running', ...result });
  return { leases, prefetch, running, sentAt, answer };
}

test('running and prefetched jobs are renewed once', () => {
  const { sentAt } = setUp();
  assert.deepEqual(sentAt(9000), {});
  assert.deepEqual(sentAt(10_000), { running: 'RENEW', waiting: 'RENEW' });
  assert.deepEqual(sentAt(11_000), {});
});

test('a refused renewal aborts the signal of the job', () => {
  const { running, sentAt, answer } = setUp();
  sentAt(10_000);
  answer({ action: 'RENEW', failed: { reason: 'LEASE_LOST' } });
  assert.ok(running.job.signal.aborted);
  assert.deepEqual(sentAt(25_000), {});
});

test('a job with an expired lease is not started', () => {
  assert.equal(setUp().prefetch.take(30_000), undefined);
});

test('an ack is repeated until it is confirmed', () => {
  const { leases, running, sentAt, answer } = setUp();
  leases.settle(running, { action: 'ACK' });
  sentAt(0);
  answer({ action: 'ACK', failed: { retryable: true } });
  assert.deepEqual(sentAt(0), { running: 'ACK' });
  leases.onDisconnect();
  assert.equal(sentAt(0).running, 'ACK');
  answer({ action: 'ACK' });
  assert.equal(leases.size, 1);
});

test('an inherited lease is renewed every second', () => {
  const { leases, prefetch, sentAt, answer } = setUp();
  prefetch.reset();
  leases.onDisconnect();
  assert.deepEqual(leases.previousStream(7), { streamId: 7, heldTokens: ['waiting'] });
  assert.deepEqual(sentAt(1000), { running: 'RENEW', waiting: 'RELEASE' });
  answer({ action: 'RENEW' });
  assert.deepEqual(sentAt(2000), { running: 'RENEW' });
});

test('prefetch follows the rate of the handlers', () => {
  const { prefetch, sentAt } = setUp();
  assert.equal(prefetch.grant(0, 0), undefined);
  for (let i = 0; i < 100; i++) prefetch.countFinished(0);
  assert.equal(prefetch.grant(0, 0)?.messages, 49);
  assert.ok(prefetch.releaseSurplus(3000));
  assert.equal(prefetch.grant(1, 3000)?.messages, 1);
  assert.deepEqual(sentAt(3000), { waiting: 'RELEASE' });
});
