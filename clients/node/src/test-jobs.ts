import { checkInteger, checkNoOthers } from './checks';
import { Job, type Payload } from './messages';
import type { PublishOptions } from './options';
import { Outgoing } from './outgoing';
import * as pb from './proto';

export interface JobOptions extends Pick<PublishOptions, 'key' | 'headers'> {
  id?: string;
  topic?: string;
  partition?: number;
  offset?: number;
  attempt?: number;
  timestamp?: Date;
  leaseLost?: boolean;
}

/** Builds a job for a handler's unit test. The payload is encoded as by `publish`. */
export function createJob<Data = unknown>(payload: Payload, options: JobOptions = {}): Job<Data> {
  const { id, topic = 'test', partition = 0, offset = 0, attempt = 1, key, headers, timestamp, leaseLost, ...others } = options;
  checkNoOthers(others);
  const content = new Outgoing(topic, payload, { key, headers });
  const encoded = pb.service.Subscribe.responseSerialize({
    messageId: id ?? `${topic}-${partition}-${offset}`,
    topic,
    partition: checkInteger('partition', partition, 0),
    offset: checkInteger('offset', offset, 0),
    key: content.key,
    payload: content.payload,
    headers: content.headers,
    timestamp: pb.fromMillis('timestamp', timestamp?.getTime() ?? Date.now()),
    deliveryAttempt: checkInteger('attempt', attempt, 1),
  });
  const job = new Job<Data>(pb.service.Subscribe.responseDeserialize(encoded));
  if (leaseLost) job.loseLease();
  return job;
}

/** Aborts the job's signal and sets its `leaseLost`, for example while the handler under test runs. */
export function loseLease(job: Job): void {
  job.loseLease();
}
