import assert from 'node:assert/strict';
import test from 'node:test';
import { promisify } from 'node:util';
import { Metadata, Server, ServerCredentials, status } from '@grpc/grpc-js';
import { Client } from '../dist/index.js';
import { service } from '../dist/proto.js';

/**
 * @param {import('node:test').TestContext} t
 * @param {Record<string, import('@grpc/grpc-js').handleUnaryCall<{pageToken: string}, object>>} handlers
 */
async function clientOf(t, handlers) {
  const server = new Server();
  server.addService(service, handlers);
  const port = await promisify(server.bindAsync.bind(server))('127.0.0.1:0', ServerCredentials.createInsecure());
  const client = new Client(`127.0.0.1:${port}`);
  t.after(() => client.close().finally(() => server.forceShutdown()));
  return client;
}

test('a run with an unknown outcome is not repeated', async (t) => {
  let runs = 0;
  const client = await clientOf(t, {
    RunSchedule(_, respond) {
      runs++;
      respond({ code: status.UNAVAILABLE, details: 'connection lost' });
    },
  });
  await assert.rejects(client.runSchedule('t', 's'), { outcomeUnknown: true });
  assert.equal(runs, 1);
});

test('the list has all pages', async (t) => {
  const client = await clientOf(t, {
    ListSchedules(call, respond) {
      const { pageToken } = call.request;
      call.sendMetadata(Metadata.fromHttp2Headers({ 'mq-client-version': 'accepted' }));
      respond(null, { schedules: [{ name: pageToken || 'a' }], nextPageToken: pageToken ? '' : 'b' });
    },
  });
  assert.deepEqual((await client.listSchedules()).map(({ name }) => name), ['a', 'b']);
});
