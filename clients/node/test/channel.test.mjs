import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createSecureServer, createServer as createHttp2Server } from 'node:http2';
import { createServer } from 'node:net';
import test from 'node:test';
import { credentials } from '@grpc/grpc-js';
import { Channel } from '../dist/channel.js';

const PATIENT = { timeout: 120_000 };

/**
 * Makes a call to a server, and returns the channel and the call's error.
 * @param {import('node:test').TestContext} context
 * @param {import('node:net').Server} server
 * @param {import('@grpc/grpc-js').ChannelCredentials | undefined} tls
 */
async function call(context, server, tls, keepalive = 5000) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const channel = new Channel(`127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`, tls, keepalive);
  context.after(() => {
    channel.close();
    server.close();
  });
  return { channel, error: new Promise((resolve) => channel.makeUnaryRequest('/a/b', () => Buffer.alloc(0), String, '', resolve)) };
}

/** Returns a key and its self-signed certificate. @param {string} address */
function pemFor(address) {
  const command = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=test -addext';
  return execFileSync('openssl', [...command.split(' '), `subjectAltName=IP:${address}`], { stdio: 'pipe' });
}

for (const [name, tls] of Object.entries({ 'HTTP/2': undefined, TLS: credentials.createSsl() })) {
  test(`closing ends a connection that is stuck in the ${name} handshake`, PATIENT, async (context) => {
    const server = createServer();
    const { channel } = await call(context, server, tls);
    const [socket] = await once(server, 'connection');
    context.after(() => socket.destroy());
    await once(socket, 'data');
    channel.close();
    await new Promise((resolve) => socket.on('error', resolve).on('close', resolve));
  });
}

test('a closed channel does not connect for a caller that was waiting', PATIENT, async (context) => {
  let connections = 0;
  const server = createServer((socket) => {
    connections++;
    socket.destroy();
  }).listen(0, '127.0.0.1');
  context.after(() => server.close());
  await once(server, 'listening');
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  const channel = new Channel(`127.0.0.1:${port}`, undefined, 5000);
  channel.waitForReady(Infinity, () => {});
  channel.close();
  await new Promise((resolve) => setTimeout(resolve, 300));
  assert.equal(connections, 0);
});

test('a connection survives an event loop that blocks during a ping', PATIENT, async (context) => {
  const server = createHttp2Server();
  const { error } = await call(context, server, undefined, 200);
  const [stream] = await once(server, 'stream');
  await once(stream.session, 'ping');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 400);
  await Promise.race([once(stream.session, 'ping'), error]);
  stream.respond({ 'grpc-status': 5 }, { endStream: true });
  assert.match(String(await error), /NOT_FOUND/);
});

test('an unanswered ping ends the calls', PATIENT, async (context) => {
  const settingsFrame = Buffer.from('000000040000000000', 'hex');
  const server = createServer((socket) => socket.on('error', () => {}).resume().write(settingsFrame));
  const { error } = await call(context, server, undefined, 200);
  assert.match(String(await error), /UNAVAILABLE/);
});

test('TLS to an IP address sends no server name', PATIENT, async (context) => {
  const pem = pemFor('127.0.0.1');
  const server = createSecureServer({ key: pem, cert: pem }, (_, response) => response.end());
  const { error } = await call(context, server, credentials.createSsl(pem));
  const [socket] = await once(server, 'secureConnection');
  assert.equal(socket.servername, false);
  assert.doesNotMatch(String(await error), /UNAVAILABLE/);
});

test('TLS to an IP address verifies the address and the issuer', PATIENT, async (context) => {
  const [right, other] = [pemFor('127.0.0.1'), pemFor('127.0.0.2')];
  for (const { pem, expected } of [{ pem: other, expected: /altnames/ }, { pem: right, expected: /self.signed|signature/ }]) {
    const { error } = await call(context, createSecureServer({ key: pem, cert: pem }), credentials.createSsl(other));
    assert.match(String(await error), expected);
  }
});
