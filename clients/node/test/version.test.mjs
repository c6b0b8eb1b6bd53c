import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http2';
import test from 'node:test';
import { promisify } from 'node:util';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { Client } from '../dist/index.js';
import { service } from '../dist/proto.js';

test('calls and streams at a server that does not confirm the version fail, and are not repeated', async (t) => {
  /** @type {unknown[]} */
  const versions = [];
  const server = new Server();
  server.addService(service, {
    /** @type {import('@grpc/grpc-js').handleUnaryCall<object, object>} */
    AlterConsumerGroup: (call, respond) => {
      versions.push(...call.metadata.get('mq-client-version'));
      respond(null, {});
    },
    /** @type {import('@grpc/grpc-js').handleBidiStreamingCall<object, object>} */
    Consume: (call) => {
      versions.push(...call.metadata.get('mq-client-version'));
      call.write({ ready: {} });
      call.write({ message: {} });
    },
  });
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
  const client = new Client(`127.0.0.1:${port}`);
  t.after(() => client.close().finally(() => server.forceShutdown()));
  const tooOld = { name: 'ConflictError', outcomeUnknown: true, message: /needs mq \d\S+ or newer, but the node runs 0.6.0 or older/ };

  await assert.rejects(client.alterGroup('g', { lease: 5000 }), tooOld);
  await assert.rejects(client.consumer('t', 'g')[Symbol.asyncIterator]().next(), tooOld);
  assert.equal(versions.length, 2);
});

test("a proxy's error page is retried, and not taken for an older server", async (t) => {
  /** @type {Set<unknown>} */
  const refused = new Set();
  const proxy = createServer().on('stream', (/** @type {import('node:http2').ServerHttp2Stream} */ stream, { ':path': path }) => {
    stream.on('error', () => {});
    if (refused.has(path)) return stream.respond({ 'content-type': 'application/grpc', 'grpc-status': 7 }, { endStream: true });
    refused.add(path);
    stream.respond({ ':status': 502, 'content-type': 'text/html' });
    stream.end('<html>Bad Gateway</html>');
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const client = new Client(`127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (proxy.address()).port}`);
  t.after(() => client.close().finally(() => proxy.close()));

  await assert.rejects(client.alterGroup('g', { lease: 5000 }), { reason: 'PERMISSION_DENIED' });
  await assert.rejects(client.consumer('t', 'g')[Symbol.asyncIterator]().next(), { reason: 'PERMISSION_DENIED' });
});
