// Takes a repeating schedule through its life, on the server whose address is the argument.
import assert from 'node:assert/strict';
import { Client } from 'mq-client';

const TOPIC = 'node-schedules';

const mq = new Client(process.argv[2]);
await mq.createTopic(TOPIC);
const options = { every: 1000, key: 'k', headers: { a: 'b' }, ttl: 3_600_000 };
const declared = await mq.declareSchedule(TOPIC, 'tick', { n: 1 }, options);
assert.deepEqual([declared.every, declared.cron], [1000, undefined]);
/** @type {import('mq-client').Job} */
const job = await new Promise((resolve) => {
  mq.worker(TOPIC, TOPIC, resolve);
});
assert.deepEqual([job.json(), String(job.key), job.headers.a], [{ n: 1 }, 'k', 'b']);
assert.equal(job.dueAt?.getMilliseconds(), Number(declared.nextTimes[0]) % 1000);

assert.ok((await mq.pauseSchedule(TOPIC, 'tick')).paused);
const described = await mq.describeSchedule(TOPIC, 'tick');
assert.deepEqual([described.payload, described.headers['mq.ttl']], [job.payload, '3600000']);
assert.ok(described.lastDueAt);
assert.ok((await mq.runSchedule(TOPIC, 'tick')).offset > job.offset);
await mq.declareSchedule(TOPIC, 'tick', '', { cron: '@daily', timeZone: 'Asia/Tokyo', missed: 'none' });
assert.equal((await mq.resumeSchedule(TOPIC, 'tick')).nextTimes[0]?.getUTCHours(), 15);
assert.deepEqual((await mq.listSchedules(TOPIC)).map(({ name, missed }) => [name, missed]), [['tick', 'none']]);
assert.deepEqual([await mq.deleteSchedule(TOPIC, 'tick'), await mq.deleteSchedule(TOPIC, 'tick')], [true, false]);
await mq.close();
