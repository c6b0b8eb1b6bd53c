import assert from 'node:assert/strict';
import test from 'node:test';
import { Credentials } from '../dist/credentials.js';
import { AuthenticationError, UnavailableError } from '../dist/errors.js';
import { Reconnects } from '../dist/retry.js';
import { unavailable } from '../dist/status.js';

/** @param {() => unknown} token */
function clientWith(token) {
  /** @type {string[]} */
  const logged = [];
  const logger = { warn: (/** @type {string} */ line) => void logged.push(line) };
  const credentials = new Credentials(['localhost:1'], { token: /** @type {() => string} */ (token) }, logger);
  return { logged, credentials, reconnects: new Reconnects('The worker', logger) };
}

test('failures of the token function are logged once, and so is the recovery', async () => {
  let calls = 0;
  const { logged, credentials, reconnects } = clientWith(() => {
    if ([2, 3].includes(++calls)) throw new TypeError('fetch failed', { cause: new Error('refused') });
    return 'token';
  });
  for (let i = 0; i < 5; i++) await credentials.metadata(60_000).catch((error) => reconnects.pauseOrThrow(error));
  assert.deepEqual(logged, [
    'The client cannot obtain a token: TypeError: fetch failed (Error: refused)',
    'The client obtains tokens again',
  ]);
});

test('an unusable token is logged without its text', async () => {
  for (const [result, cause] of [[undefined, 'nothing'], ['', 'nothing'], ['secret\n', 'newline']]) {
    const { logged, credentials } = clientWith(() => result);
    await assert.rejects(credentials.metadata(60_000), UnavailableError);
    assert.match(logged.join(), new RegExp(String(cause)));
    assert.doesNotMatch(logged.join(), /secret/);
  }
});

test('a token function that hangs is logged before the call times out', async (t) => {
  t.mock.timers.enable();
  const { logged, credentials } = clientWith(() => new Promise(() => {}));
  const waiting = credentials.metadata(60_000);
  t.mock.timers.tick(5000);
  assert.match(logged.join(), /has not returned for 5 s/);
  t.mock.timers.tick(55_000);
  await assert.rejects(waiting, /did not return in time/);
});

test('a renewal is silent, and hides no later warning', async () => {
  const { logged, reconnects } = clientWith(() => 'token');
  const expired = new AuthenticationError('UNAUTHENTICATED', 'expired');
  reconnects.signedIn = true;
  await reconnects.pauseOrThrow(expired);
  await reconnects.pauseOrThrow(unavailable('down'));
  assert.deepEqual(logged, ['The worker is reconnecting after UNAVAILABLE: down']);
  await assert.rejects(reconnects.pauseOrThrow(expired), AuthenticationError);
});
