// The Node worker of WorkerLeasesIT. WorkerKind.java describes the protocol.
import { existsSync, writeSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client, Reject } from 'mq-client';

/** @param {import('mq-client').Job} job */
async function handle(job) {
  const text = job.text();
  writeSync(1, `started ${job.offset}\n`);
  try {
    if (text === 'reject') throw new Reject('malformed');
    if (/^\d+$/.test(text)) return await sleep(Number(text) * 1000);
    while (!existsSync('proceed') && !(text === 'watch' && job.leaseLost)) {
      await sleep(100, undefined, text === 'hang' ? { signal: job.signal } : {});
    }
  } finally {
    writeSync(1, `ended ${job.offset}\n`);
  }
}

const [address, queue, concurrency] = process.argv.slice(2);
const client = new Client(address);
await client.worker(queue, queue, handle, { concurrency: Number(concurrency) }).run();
await client.close();
