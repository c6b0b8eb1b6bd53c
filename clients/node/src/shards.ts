import type { Connection } from './connection';
import { MqError } from './errors';
import * as pb from './proto';

/** A call that needs all shards is given up after this time. By then, the server has noticed a shard that is stuck. */
export const SHARD_WAIT_MILLIS = 3000;
/** How soon the client notices a shard's failure or recovery. Each check costs one round trip. */
const CHECK_MILLIS = 1000;

/** Finds out which partitions of a topic are in shards that cannot commit. */
export class ShardStatus {
  latest: pb.PublishStreamReady | undefined;
  #checkAt = 0;

  constructor(
    private readonly connection: Connection,
    private readonly topic: string,
  ) {}

  isSharded(): boolean {
    return Boolean(this.latest?.shards.length);
  }

  isDegraded(): boolean {
    return Boolean(this.latest?.unavailableShards.length);
  }

  isAvailable(partition: number): boolean {
    return !this.latest?.unavailableShards.includes(this.latest.shards[partition] ?? -1);
  }

  async checkIfDue(deadline: number, isUrgent: boolean): Promise<void> {
    if (performance.now() < this.#checkAt && !isUrgent) return;
    try {
      await this.#check(deadline);
    } catch (error) {
      if (!(error instanceof MqError) || !error.retryable || performance.now() >= deadline) throw error;
    }
    this.#checkAt = this.latest && !this.isSharded() ? Infinity : performance.now() + CHECK_MILLIS;
  }

  /** Without a producer id, a stream opens without a commit. */
  async #check(deadline: number): Promise<void> {
    const stream = await this.connection.stream(pb.service.PublishStream);
    try {
      stream.send({ init: { topic: this.topic } });
      this.latest = (await stream.read(Math.min(SHARD_WAIT_MILLIS, deadline - performance.now()))).ready ?? undefined;
    } finally {
      stream.cancel();
    }
  }
}
