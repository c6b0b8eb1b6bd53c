import { type Outcomes, TopicBatcher } from './batcher';
import type { Connection } from './connection';
import { countEnqueued, countResolved } from './exit';
import type { Published } from './messages';
import type { Outgoing } from './outgoing';
import { Outputs } from './outputs';
import { ignore } from './promises';
import { closed } from './status';

/** Roughly the memory of a message's objects and promise, so that the limit also bounds tiny messages. */
const OVERHEAD_BYTES = 1024;

interface Flush {
  lastNumber: number;
  remaining: number;
  done: PromiseWithResolvers<void>;
}

/** The buffer of unconfirmed messages, with back-pressure and flushing. */
export class Publisher implements Outcomes {
  readonly #topics = new Map<string, TopicBatcher>();
  readonly #flushes = new Set<Flush>();
  #room: PromiseWithResolvers<void> | undefined;
  #failure: { error: unknown } | undefined;
  #submitted = 0;
  #finished = 0;
  #bytes = 0;
  #closed = false;

  constructor(
    private readonly connection: Connection,
    private readonly bufferBytes: number,
  ) {}

  /** Accepts a message even if the buffer is full, so that messages keep the order of the calls. */
  publish(message: Outgoing): Promise<Published> {
    if (this.#closed) throw closed();
    message.number = ++this.#submitted;
    message.deadline = performance.now() + this.connection.timeout;
    this.#bytes += message.size + OVERHEAD_BYTES;
    let batcher = this.#topics.get(message.topic);
    if (!batcher) {
      batcher = new TopicBatcher(this.connection, message.topic, this);
      this.#topics.set(message.topic, batcher);
    }
    batcher.add(message);
    return message.result.promise;
  }

  async enqueue(message: Outgoing): Promise<{ stored: Promise<Published> }> {
    message.enqueued = true;
    const stored = this.publish(message);
    countEnqueued(this.connection.logger);
    Outputs.track(stored);
    if (this.#bytes >= this.bufferBytes) await (this.#room ??= Promise.withResolvers<void>()).promise;
    return { stored };
  }

  async flush(): Promise<void> {
    const flush = { lastNumber: this.#submitted, remaining: this.#submitted - this.#finished, done: Promise.withResolvers<void>() };
    if (flush.remaining > 0) {
      this.#flushes.add(flush);
      await flush.done.promise;
      this.#flushes.delete(flush);
    }
    const failure = this.#failure;
    // A concurrent flush covers the failed message too, and must not report success.
    if (failure && this.#flushes.size === 0) {
      this.#failure = undefined;
      countResolved();
    }
    if (failure) throw failure.error;
  }

  close(): Promise<void> {
    this.#closed = true;
    return this.flush();
  }

  stored(message: Outgoing, published: Published): void {
    if (message.enqueued) countResolved();
    message.result.resolve(published);
    this.#remove(message);
  }

  failed(message: Outgoing, error: unknown): void {
    if (message.enqueued) {
      // The first failure stays open until a flush reports it, and stands for the later ones.
      if (this.#failure) countResolved();
      else this.connection.logger.warn(`An enqueued message for '${message.topic}' has failed:`, error);
      this.#failure ??= { error };
      message.result.promise.catch(ignore);
    }
    message.result.reject(error);
    this.#remove(message);
  }

  #remove(message: Outgoing): void {
    this.#finished++;
    this.#bytes -= message.size + OVERHEAD_BYTES;
    if (this.#bytes < this.bufferBytes) {
      this.#room?.resolve();
      this.#room = undefined;
    }
    for (const flush of this.#flushes) {
      if (message.number <= flush.lastNumber && --flush.remaining === 0) flush.done.resolve();
    }
  }
}
