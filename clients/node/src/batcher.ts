import { randomInt } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Connection } from './connection';
import { InvalidArgumentError, MqError, NotFoundError, UnavailableError } from './errors';
import { murmur2 } from './hashes';
import type { Published } from './messages';
import { encodeBatch, type Outgoing } from './outgoing';
import * as pb from './proto';
import { SHARD_WAIT_MILLIS, ShardStatus } from './shards';
import { IdempotentWriter } from './writer';

/** Half of what every server accepts. */
const BATCH_BYTES_MAX = 512 * 1024;
/** Messages without a key fill a batch of this size before they move on to the next partition. */
const STICKY_BYTES = 64 * 1024;
/** Enough requests for one partition to share an fsync, and far below the server's limit of calls. */
const SINGLES_MAX = 64;
/** A batch times out with its oldest message, so this is the most that another message loses of its timeout. */
const DEADLINE_SPREAD_MILLIS = 1000;
/** How soon the client notices added partitions and changed settings. */
const REFRESH_MILLIS = 30_000;
/** The server adds partitions only after 2 s without keys, so a key after this pause needs a fresh count. */
const KEY_PAUSE_MILLIS = 1000;

export interface Outcomes {
  stored(message: Outgoing, published: Published): void;
  failed(message: Outgoing, error: unknown): void;
}

/** Assigns a topic's messages to partitions, and batches those that arrive while a request is in flight. */
export class TopicBatcher {
  readonly #shards: ShardStatus;
  readonly #writer: IdempotentWriter;
  readonly #unassigned: Outgoing[] = [];
  /** Each has a loop that sends it. */
  readonly #queues = new Map<number, Outgoing[]>();
  #partitions = 0;
  #messageBytesMax = Infinity;
  #refreshAt = 0;
  #keyedAt = -Infinity;
  #sticky = randomInt(2 ** 30);
  #stickyBytes = 0;

  constructor(
    private readonly connection: Connection,
    private readonly topic: string,
    private readonly outcomes: Outcomes,
  ) {
    this.#shards = new ShardStatus(connection, topic);
    this.#writer = new IdempotentWriter(connection, topic, this.#shards);
  }

  add(message: Outgoing): void {
    if (this.#unassigned.push(message) === 1) void this.#assignAll();
  }

  async #assignAll(): Promise<void> {
    // The messages of one turn of the event loop share a batch.
    await nextTurn();
    while (this.#unassigned[0]) {
      const { deadline } = this.#unassigned[0];
      try {
        if (await this.#tryRefresh(deadline)) break;
      } catch (error) {
        if (error instanceof MqError) error.outcomeUnknown = false; // No message was sent.
        this.#fail(takeWhile(this.#unassigned, (next) => next.deadline <= deadline + DEADLINE_SPREAD_MILLIS), error);
      }
    }
    for (const message of this.#unassigned.splice(0)) this.#assign(message);
  }

  async #tryRefresh(deadline: number): Promise<boolean> {
    await this.#shards.checkIfDue(deadline, this.#shards.isSharded() && this.#hasKeyAfterPause());
    const { latest } = this.#shards;
    if (latest && this.#shards.isDegraded()) {
      // DescribeTopic needs all shards.
      this.#partitions = latest.partitions;
      this.#messageBytesMax = latest.messageBytesMax;
      this.#writer.deduplicationWindow = pb.toMillis(latest.deduplicationWindow);
    } else if (performance.now() >= this.#refreshAt || this.#mayHaveMorePartitions()) {
      const until = this.#shards.isSharded() ? Math.min(deadline, performance.now() + SHARD_WAIT_MILLIS) : deadline;
      try {
        await this.#describe(until);
      } catch (error) {
        if (until === deadline || !(error instanceof UnavailableError) || !error.retryable) throw error;
        return false;
      }
    }
    return true;
  }

  #mayHaveMorePartitions(): boolean {
    if (this.#shards.isSharded()) return (this.#shards.latest?.partitions ?? 0) > this.#partitions;
    return this.#hasKeyAfterPause();
  }

  #hasKeyAfterPause(): boolean {
    return performance.now() - this.#keyedAt > KEY_PAUSE_MILLIS && this.#unassigned.some(({ key }) => key);
  }

  async #describe(deadline: number): Promise<void> {
    const { topic } = await this.connection.call(pb.service.DescribeTopic, { name: this.topic }, deadline);
    this.#partitions = topic?.partitions.length ?? 1;
    this.#messageBytesMax = topic?.effectiveConfig?.messageBytesMax ?? Infinity;
    this.#writer.deduplicationWindow = pb.toMillis(topic?.effectiveConfig?.deduplicationWindow);
    this.#refreshAt = performance.now() + REFRESH_MILLIS;
  }

  #assign(message: Outgoing): void {
    if (message.size > this.#messageBytesMax) {
      const text = `the message has ${message.size} bytes, but '${this.topic}' allows ${this.#messageBytesMax}`;
      this.outcomes.failed(message, new InvalidArgumentError('MESSAGE_TOO_LARGE', text));
      return;
    }
    const partition = this.#partitionOf(message);
    const queue = this.#queues.get(partition);
    if (queue) {
      queue.push(message);
    } else {
      this.#queues.set(partition, [message]);
      queueMicrotask(() => void this.#sendAll(partition));
    }
  }

  #partitionOf({ key, size }: Outgoing): number {
    if (key) {
      this.#keyedAt = performance.now();
      return (murmur2(key) & 0x7fffffff) % this.#partitions;
    }
    const current = this.#sticky % this.#partitions;
    if (this.#stickyBytes >= STICKY_BYTES || !this.#queues.get(current)?.length || !this.#shards.isAvailable(current)) {
      this.#sticky = this.#nextPartition();
      this.#stickyBytes = 0;
    }
    this.#stickyBytes += size;
    return this.#sticky % this.#partitions;
  }

  /** Prefers the shortest queue, so that a stuck shard cannot fill the buffer before the server reports it. */
  #nextPartition(): number {
    let [best, shortest] = [this.#sticky + 1, Infinity];
    if (!this.#shards.isSharded()) return best;
    for (let step = 1; step <= this.#partitions; step++) {
      const partition = (this.#sticky + step) % this.#partitions;
      if (!this.#shards.isAvailable(partition)) continue;
      const queue = this.#queues.get(partition);
      if (!queue) return partition;
      if (queue.length < shortest) [best, shortest] = [partition, queue.length];
    }
    return best;
  }

  async #sendAll(partition: number): Promise<void> {
    const queue = this.#queues.get(partition) ?? [];
    while (queue[0]) {
      const { request, deadline } = queue[0];
      if (request) await Promise.all(takeSingles(queue).map((message) => this.#sendSingle(partition, message)));
      else await this.#sendBatch(partition, takeBatch(queue, deadline), deadline);
    }
    this.#queues.delete(partition);
  }

  async #sendBatch(partition: number, messages: Outgoing[], deadline: number): Promise<void> {
    try {
      const { topicId, baseOffset } = await this.#writer.writeBatch(partition, encodeBatch(messages), deadline);
      let offset = baseOffset.toNumber();
      for (const message of messages) {
        const id = topicId ? `${topicId}-${partition}-${offset}` : '';
        this.outcomes.stored(message, { id, partition, offset: offset++, duplicate: false });
      }
    } catch (error) {
      if (error instanceof InvalidArgumentError && !error.outcomeUnknown && messages.length > 1) {
        // One invalid message must not fail the others.
        const half = Math.floor(messages.length / 2);
        await this.#sendBatch(partition, messages.slice(0, half), deadline);
        await this.#sendBatch(partition, messages.slice(half), deadline);
      } else {
        this.#fail(messages, error);
      }
    }
  }

  async #sendSingle(partition: number, message: Outgoing): Promise<void> {
    // Without a key, the server places a message by its id, so that it meets its repeats from other clients.
    const request = !message.key && message.request?.deduplicationId ? message.request : { ...message.request, partition };
    try {
      this.outcomes.stored(message, await this.#writer.writeSingle(request, message.deadline));
    } catch (error) {
      this.#fail([message], error);
    }
  }

  #fail(messages: Outgoing[], error: unknown): void {
    if (error instanceof NotFoundError) this.#refreshAt = 0;
    for (const message of messages) this.outcomes.failed(message, error);
  }
}

function takeBatch(queue: Outgoing[], deadline: number): Outgoing[] {
  let size = 0;
  return takeWhile(queue, (next, index) => {
    size += next.encodedSizeMax;
    return index === 0 || (!next.request && size <= BATCH_BYTES_MAX && next.deadline <= deadline + DEADLINE_SPREAD_MILLIS);
  });
}

/** Takes messages that may overtake each other, because they share neither a key nor a deduplication id. */
function takeSingles(queue: Outgoing[]): Outgoing[] {
  const seen = new Set<string>();
  return takeWhile(queue, ({ key, request }, index) => {
    const names = [key?.toString('latin1'), request?.deduplicationId].filter((name) => name !== undefined);
    if (!request || index === SINGLES_MAX || names.some((name) => seen.has(name))) return false;
    for (const name of names) seen.add(name);
    return true;
  });
}

function takeWhile(queue: Outgoing[], accepts: (message: Outgoing, index: number) => boolean): Outgoing[] {
  const end = queue.findIndex((message, index) => !accepts(message, index));
  return queue.splice(0, end < 0 ? queue.length : end);
}
