// Publishes three orders, and reads them in a consumer group.
import process from 'node:process';
import { Buffer } from 'node:buffer';
import { fileURLToPath } from 'node:url';
import grpc from '@grpc/grpc-js';
import loader from '@grpc/proto-loader';

/** @import { ProtoGrpcType } from './generated/mq.js' */
/** @import { Message__Output as Message } from './generated/mq/Message.js' */

const topic = 'node-orders';
const consumerGroup = 'node-billing';
const orders = 3;
const timeoutMillis = 30_000;

// Without `defaults`, an offset or partition of 0 would be undefined.
const proto = loader.loadSync(fileURLToPath(new URL('mq.proto', import.meta.url)), { longs: Number, defaults: true });
const { mq } = /** @type {ProtoGrpcType} */ (/** @type {unknown} */ (grpc.loadPackageDefinition(proto)));
const address = process.env.SHOP_BROKER ?? 'localhost:50051';
const broker = new mq.MessageQueueService(address, grpc.credentials.createInsecure(), {
  'grpc.max_receive_message_length': -1, // by default, a message above 4 MiB fails the call
  'grpc.keepalive_time_ms': 30_000, // detects a dead connection
});

/**
 * Makes a unary call with a deadline.
 *
 * @template Request, Response
 * @param {{
 *   (request: Request, options: grpc.CallOptions, done: grpc.requestCallback<Response>): unknown,
 *   (request: Request, done: grpc.requestCallback<Response>): unknown,
 * }} method
 * @param {NoInfer<Request>} request
 * @returns {Promise<Response>}
 */
function call(method, request) {
  return new Promise((resolve, reject) => {
    const options = { deadline: Date.now() + timeoutMillis };
    method.bind(broker)(request, options, (error, response) => (response ? resolve(response) : reject(error)));
  });
}

async function publish() {
  for (let number = 1; number <= orders; number++) {
    // Messages with the same key stay in order.
    const key = Buffer.from('customer-7');
    const published = await call(broker.publish, { topic, key, payload: Buffer.from(`order ${number}`) });
    console.log(`published at offset ${published.offset}`);
  }
}

async function consume() {
  const subscription = broker.subscribe({ topic, consumerGroup });
  let received = 0;
  for await (const { payload, partition, offset } of /** @type {AsyncIterable<Message>} */ (subscription)) {
    console.log(`received ${payload}`);
    // The group resumes at the committed offset, so commit that of the next message.
    await call(broker.commitOffset, { topic, consumerGroup, partition, offset: offset + 1 });
    if (++received === orders) break;
  }
  subscription.cancel();
}

await call(broker.createTopic, { name: topic, partitions: 4 });
await publish();
await consume();
broker.close();
