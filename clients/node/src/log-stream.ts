import { within } from './promises';
import type * as pb from './proto';
import type { Stream } from './stream';

/** The most that a consumer buffers, apart from one larger message. */
const CREDIT = { messages: 256, bytes: 1024 * 1024 };
/** A slow consumer returns credit this often, or the server would consider it stalled. */
const CREDIT_INTERVAL_MILLIS = 1000;

/** The protocol of a Consume call in log mode: credit, generations, commits and releases. */
export class LogStream {
  readonly generations = new Map<number, string>();
  readonly #commits = new Map<string, PromiseWithResolvers<boolean>>();
  #credit = CREDIT;
  #grantAt = 0;
  #ended = false;

  constructor(
    private readonly stream: Stream<pb.ConsumeRequest, pb.ConsumeResponse>,
    private readonly topic: string,
  ) {
    this.#grant();
  }

  async read(): Promise<pb.ConsumeResponse> {
    const response = await this.stream.read();
    const { assigned, committed } = response;
    if (assigned) this.generations.set(assigned.partition, assigned.generation.toString());
    if (committed) {
      const key = [committed.partition, committed.generation, committed.offset].join();
      this.#commits.get(key)?.resolve(!committed.failed || committed.failed.reason === 'COMMIT_FENCED');
      this.#commits.delete(key);
    }
    return response;
  }

  returnCredit(payload: Buffer): void {
    const messages = ++this.#credit.messages;
    const bytes = (this.#credit.bytes += payload.length);
    if (messages >= CREDIT.messages / 2 || bytes >= CREDIT.bytes / 2 || performance.now() >= this.#grantAt) this.#grant();
  }

  /** Returns whether the offset is stored, or is obsolete because the generation has ended. */
  async tryCommit(partition: number, generation: string, offset: number, timeout: number): Promise<boolean> {
    if (this.#ended) return false;
    const key = [partition, generation, offset].join();
    if (!this.#commits.has(key)) {
      this.#commits.set(key, Promise.withResolvers());
      this.stream.send({ commit: { topic: this.topic, partition, generation, offset } });
    }
    return (await within(timeout, this.#commits.get(key)?.promise)) === true;
  }

  /** Waits for the commits in flight, because the next owner starts at the committed offset. */
  async release(partition: number, generation: string): Promise<void> {
    await Promise.all(Array.from(this.#commits.values(), (commit) => commit.promise));
    this.stream.send({ release: { topic: this.topic, partition, generation } });
  }

  end(): void {
    this.#ended = true;
    for (const commit of this.#commits.values()) commit.resolve(false);
  }

  #grant(): void {
    this.stream.send({ credit: this.#credit });
    this.#credit = { messages: 0, bytes: 0 };
    this.#grantAt = performance.now() + CREDIT_INTERVAL_MILLIS;
  }
}
