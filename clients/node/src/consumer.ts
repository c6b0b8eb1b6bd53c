import { setTimeout as sleep } from 'node:timers/promises';
import { checkChoice, checkName, checkNoOthers } from './checks';
import type { Connection } from './connection';
import { ConflictError, MqError } from './errors';
import { Message } from './messages';
import type { ConsumerOptions } from './options';
import * as pb from './proto';
import { Reconnects } from './retry';
import type { Stream } from './stream';

/** Bounds the work that is repeated after a crash. */
const COMMIT_INTERVAL_MILLIS = 1000;

/**
 * Iterates over the messages of this member's partitions. Uncommitted ones come again after a reconnect. The consumer
 * joins its group when the loop begins, and closes when the loop ends.
 */
export class Consumer<Data = unknown> implements AsyncIterable<Message<Data>> {
  readonly #connection: Connection;
  readonly #name: string;
  readonly #request: pb.SubscribeRequest;
  readonly #autoCommit: boolean;
  readonly #onClosed: () => void;
  readonly #messages = this.#readStreams();
  /** The offset after the last processed message, by partition. */
  readonly #uncommitted = new Map<number, number>();
  #stream: Stream<pb.SubscribeRequest, pb.Message> | undefined;
  #current: Message<Data> | undefined;
  #closing: Promise<void> | undefined;

  /** @internal */
  constructor(connection: Connection, topic: string, group: string, options: ConsumerOptions, onClosed: () => void) {
    const { start = 'earliest', autoCommit = true, ...others } = options;
    checkNoOthers(others);
    const position =
      start instanceof Date
        ? { time: pb.fromMillis('start', start.getTime()) }
        : { [checkChoice('start', start, ['earliest', 'latest'])]: true };
    this.#connection = connection;
    this.#name = `The consumer of group '${group}'`;
    this.#request = { topic: checkName('topic', topic), consumerGroup: checkName('group', group), start: position };
    this.#autoCommit = autoCommit;
    this.#onClosed = onClosed;
  }

  [Symbol.asyncIterator](): AsyncIterator<Message<Data>> {
    return this.#messages;
  }

  /** Commits all messages that the iterator has returned, including the current one. */
  async commit(): Promise<void> {
    this.#markProcessed();
    await this.#commitProcessed();
  }

  /** Ends the iteration and leaves the group. With `autoCommit`, commits all but the current message. */
  close(): Promise<void> {
    return (this.#closing ??= this.#leave());
  }

  async #leave(): Promise<void> {
    if (this.#autoCommit) await this.#commitOrWarn();
    this.#stream?.cancel();
    this.#onClosed();
  }

  async *#readStreams(): AsyncGenerator<Message<Data>, void> {
    const reconnects = new Reconnects(this.#name, this.#connection.logger);
    if (this.#autoCommit) void this.#commitPeriodically();
    try {
      while (!this.#closing) {
        try {
          yield* this.#readStream(reconnects);
        } catch (error) {
          this.#stream?.cancel();
          if (!this.#closing) await reconnects.pauseOrThrow(error);
          // The next stream starts at the committed offsets.
          if (this.#autoCommit && !this.#closing) await this.#commitOrWarn();
        }
      }
    } finally {
      await this.close();
      this.#stream?.cancel(); // It may have opened during the close.
    }
  }

  /** Uses Subscribe, for which the server decompresses batches. */
  async *#readStream(reconnects: Reconnects): AsyncGenerator<Message<Data>, void> {
    const stream = (this.#stream = await this.#connection.stream(pb.service.Subscribe));
    stream.send(this.#request);
    stream.halfClose();
    while (!this.#closing) {
      const message = await stream.read();
      if (message.token) throw new ConflictError('WRONG_ACK_MODE', 'this is a queue group; read it with a worker');
      if (this.#closing !== undefined) return;
      reconnects.accepted = true;
      this.#current = new Message(message);
      yield this.#current;
      this.#markProcessed();
    }
  }

  #markProcessed(): void {
    if (this.#current) this.#uncommitted.set(this.#current.partition, this.#current.offset + 1);
    this.#current = undefined;
  }

  async #commitPeriodically(): Promise<void> {
    while (!this.#closing) {
      await this.#commitOrWarn();
      await sleep(COMMIT_INTERVAL_MILLIS, undefined, { ref: false });
    }
  }

  async #commitOrWarn(): Promise<void> {
    try {
      await this.#commitProcessed();
    } catch (error) {
      this.#connection.logger.warn(`${this.#name} could not commit: ${String(error)}`);
    }
  }

  async #commitProcessed(): Promise<void> {
    await Promise.all(Array.from(this.#uncommitted, ([partition, offset]) => this.#commit(partition, offset)));
  }

  async #commit(partition: number, offset: number): Promise<void> {
    const { topic, consumerGroup } = this.#request;
    try {
      await this.#connection.call(pb.service.CommitOffset, { topic, consumerGroup, partition, offset });
    } catch (error) {
      // After a seek, the offset is obsolete, and the stream continues at the new position.
      if (!(error instanceof MqError && error.reason === 'COMMIT_FENCED')) throw error;
    }
    if (this.#uncommitted.get(partition) === offset) this.#uncommitted.delete(partition);
  }
}
