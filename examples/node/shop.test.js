// Tests the shop against an embedded broker.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { after, beforeEach, test } from 'node:test';
import { promisify } from 'node:util';
import { Client } from 'mq-client';
import { EmbeddedBroker } from 'mq-client/testing';

const hour = 3_600_000;

const broker = await EmbeddedBroker.start();
beforeEach(() => broker.reset());
after(() => broker.close());

/** @param {import('mq-client').PublishOptions} options */
async function placeEarlierOrder(options) {
  await using client = new Client(broker.address);
  await client.createTopic('node-orders', { partitions: 4 });
  await client.publish('node-orders', { number: 0 }, { key: 'customer-7', ...options });
}

/** @returns {Promise<string>} the shop's output */
async function runShop() {
  const env = { ...process.env, SHOP_BROKER: broker.address };
  return (await promisify(execFile)(process.execPath, ['shop.js'], { env, timeout: 60_000 })).stdout;
}

test('a delayed order is billed after an hour, despite a restart of the broker', async () => {
  await placeEarlierOrder({ delay: hour });
  await broker.restart();
  await broker.advance(hour);

  assert.match(await runShop(), /received order 0\nreceived order 1/);
});

test('an expired order is not billed', async () => {
  await placeEarlierOrder({ ttl: hour });
  await broker.advance(hour);

  assert.match(await runShop(), /published at offset 3\nreceived order 1/);
});
