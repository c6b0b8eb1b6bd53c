import assert from 'node:assert/strict';
import test from 'node:test';
import { groupSettings } from '../dist/settings.js';

test('group settings are converted by the types of their fields', () => {
  const plain = { filter: '', maxAttempts: -1, afterLastAttempt: /** @type {const} */ ('PARK_KEY'), rateLimit: 0.5 };
  const given = Object.entries(groupSettings({ ...plain, backoffMax: 1500 })).filter(([, value]) => value !== undefined);
  assert.deepEqual(Object.fromEntries(given), { ...plain, backoffMax: { seconds: 1, nanos: 5e8 } });
});

test('a group setting that the encoder would alter or drop is refused', () => {
  /** @type {[object, RegExp][]} */
  const cases = [
    [{ leese: 1 }, /unknown option 'leese'/],
    [{ ackMode: 'LOG' }, /unknown option 'ackMode'/],
    [{ lease: -1 }, /lease must be a finite number/],
    [{ maxAttempts: 0.5 }, /maxAttempts must be an integer/],
    [{ concurrencyLimit: -1 }, /from 0 to 1000000/],
    [{ afterLastAttempt: 'park' }, /must be DEAD_LETTER or PARK_KEY, but/],
  ];
  for (const [settings, error] of cases) assert.throws(() => groupSettings(settings), error);
});
