// Publishes three orders, and processes them with a queue worker.
import { Client } from 'mq-client';

const topic = 'node-orders';
const orders = 3;

await using client = new Client(process.env.SHOP_BROKER ?? 'localhost:50051');
await client.createTopic(topic, { partitions: 4 });

for (let number = 1; number <= orders; number++) {
  // Jobs with the same key run one at a time, in order.
  const published = await client.publish(topic, { number }, { key: 'customer-7' });
  console.log(`published at offset ${published.offset}`);
}

/**
 * Returning acks the job. After an exception, mq delivers it again.
 *
 * @param {import('mq-client').Job<{ number: number }>} job
 */
function bill(job) {
  const { number } = job.json();
  console.log(`received order ${number}`);
  if (number === orders) worker.stop();
}

const worker = client.worker(topic, 'node-billing', bill, { concurrency: 10 });
await worker.run();
