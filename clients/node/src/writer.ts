import { randomBytes, randomUUID } from 'node:crypto';
import type { Connection } from './connection';
import { MqError } from './errors';
import type { Published } from './messages';
import type { Batch } from './outgoing';
import * as pb from './proto';
import { retry } from './retry';
import { SHARD_WAIT_MILLIS, type ShardStatus } from './shards';

/**
 * The server keeps a deduplication id for minutes, and a producer id for days. Only a client that has sent this many
 * batches takes a producer id, so that short scripts cannot use them up.
 */
export const BATCHES_BEFORE_PRODUCER_ID = 100;

const PRODUCER_UNUSABLE = ['PRODUCER_NOT_FOUND', 'PRODUCER_FENCED', 'SEQUENCE_GAP', 'SEQUENCE_FORGOTTEN'];

/** The prefix promises that a repeat goes to the same partition, so the server need not ask the other shards. */
const retryId = () => `mq-retry:${randomUUID()}`;

interface Producer {
  producerId: string;
  producerEpoch: number;
  sequences: Map<number, number>;
}

/**
 * Sends the requests for one topic so that a retry stores nothing twice. The caller must send only one batch at a time
 * to each partition. See docs/decisions/client-libraries.md.
 */
export class IdempotentWriter {
  deduplicationWindow = 0;
  #batches = 0;
  #producer: Promise<Producer> | undefined;

  constructor(
    private readonly connection: Connection,
    private readonly topic: string,
    private readonly shards: ShardStatus,
  ) {}

  async writeSingle(request: pb.PublishRequest, deadline: number): Promise<Published> {
    const safeUntil = performance.now() + this.#safeMillis();
    if (request.deduplicationId) return this.#publish(request, deadline, safeUntil);
    try {
      const published = await this.#publish({ ...request, deduplicationId: retryId() }, deadline, safeUntil);
      return { ...published, duplicate: false };
    } catch (error) {
      if (!(error instanceof MqError) || error.outcomeUnknown || error.reason !== 'LIMIT_REACHED') throw error;
      return this.#publish(request, deadline, 0);
    }
  }

  async writeBatch(partition: number, batch: Batch, deadline: number): Promise<pb.PublishBatchResponse> {
    const write = (withId: boolean) =>
      withId ? this.#withDeduplicationId(partition, batch, deadline) : this.#withSequence(partition, batch, deadline);
    const withId = this.#safeMillis() >= this.connection.timeout && !(await this.#prefersProducerId(deadline));
    try {
      return await write(withId);
    } catch (error) {
      if (!(error instanceof MqError) || error.outcomeUnknown) throw error;
      if (PRODUCER_UNUSABLE.includes(error.reason)) return write(withId);
      if (error.reason !== 'LIMIT_REACHED') throw error;
      return write(!withId);
    }
  }

  async #prefersProducerId(deadline: number): Promise<boolean> {
    if (this.#producer) return true;
    if (++this.#batches <= BATCHES_BEFORE_PRODUCER_ID || this.shards.isDegraded()) return false;
    if (!this.shards.isSharded()) return true;
    // A registration needs all shards. Other batches keep using deduplication ids meanwhile.
    this.#batches = 0;
    try {
      const producer = await this.#register(Math.min(deadline, performance.now() + SHARD_WAIT_MILLIS));
      this.#producer ??= Promise.resolve(producer);
      return true;
    } catch (error) {
      if (!(error instanceof MqError)) throw error;
      return false;
    }
  }

  async #publish(request: pb.PublishRequest, deadline: number, idempotentUntil: number): Promise<Published> {
    const response = await this.connection.call(pb.service.Publish, request, deadline, idempotentUntil);
    const { partition, offset, duplicate, scheduleId, messageId } = response;
    return { id: scheduleId || messageId, partition, offset: offset.toNumber(), duplicate, ...(scheduleId && { scheduleId }) };
  }

  /** The other half of the window is for the last retry to reach the leader. */
  #safeMillis(): number {
    return this.deduplicationWindow / 2;
  }

  async #withDeduplicationId(partition: number, batch: Batch, deadline: number): Promise<pb.PublishBatchResponse> {
    const request = { topic: this.topic, partition, batch, deduplicationId: retryId() };
    const safeUntil = performance.now() + this.#safeMillis();
    return this.connection.call(pb.service.PublishBatch, request, deadline, safeUntil);
  }

  async #withSequence(partition: number, batch: Batch, deadline: number): Promise<pb.PublishBatchResponse> {
    const producer = (this.#producer ??= retry(() => this.#register(deadline), deadline));
    const { sequences, ...identity } = await producer.catch((error: unknown) => {
      this.#retire(producer);
      throw error;
    });
    const baseSequence = sequences.get(partition) ?? 0;
    const request = { topic: this.topic, partition, batch: { ...batch, ...identity, baseSequence } };
    try {
      const response = await this.connection.call(pb.service.PublishBatch, request, deadline);
      sequences.set(partition, (baseSequence + batch.count) % 2 ** 32);
      return response;
    } catch (error) {
      // If this batch was stored after all, the server would drop the next one with its number as a duplicate.
      if (!(error instanceof MqError) || error.outcomeUnknown || PRODUCER_UNUSABLE.includes(error.reason)) {
        this.#retire(producer);
      }
      throw error;
    }
  }

  #retire(producer: Promise<Producer>): void {
    if (this.#producer !== producer) return;
    this.#producer = undefined;
    this.#batches = 0;
  }

  async #register(deadline: number): Promise<Producer> {
    // Each attempt has its own id, so one that arrives late cannot fence its successor.
    const producerId = String((randomBytes(8).readBigUInt64LE() >> 1n) | 1n);
    const stream = await this.connection.stream(pb.service.PublishStream);
    try {
      stream.send({ init: { topic: this.topic, producerId } });
      const { ready } = await stream.read(deadline - performance.now());
      return { producerId, producerEpoch: ready?.producerEpoch ?? 0, sequences: new Map() };
    } finally {
      stream.cancel();
    }
  }
}
