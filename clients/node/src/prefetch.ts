import type { HeldLeases, Lease } from './leases';
import type * as pb from './proto';

/**
 * The worker leases ahead half of what it finishes in this period. Fast handlers then never wait for the server, and
 * slow ones leave the backlog to other workers.
 */
const PERIOD_MILLIS = 200;
/** If handlers slow down, jobs that have waited this long return to the queue. */
const WAIT_MILLIS_MAX = 2000;
/** Room for two messages of the default maximum size. */
const BYTES_MAX = 16 * 1024 * 1024;

/** Holds the jobs that wait for a handler, and decides how many more to ask for. Does no I/O. */
export class Prefetch {
  readonly #waiting: Lease[] = [];
  #waitingBytes = 0;
  #credit = { messages: 0, bytes: 0 };
  #period = 0;
  #finished = 0;
  #finishedBefore = 0;

  constructor(
    private readonly leases: HeldLeases,
    private readonly jobsMax: number,
  ) {}

  receive(leased: pb.Leased, now: number): void {
    this.#credit.messages -= leased.messages.length;
    this.#credit.bytes -= leased.creditBytes.toNumber();
    for (const lease of this.leases.receive(leased, now)) {
      this.#waiting.push(lease);
      this.#waitingBytes += lease.response.bytesEach;
    }
  }

  /** Returns the next job, and releases those that another worker may hold by now. */
  take(now: number): Lease | undefined {
    for (let lease = this.#waiting.shift(); lease; lease = this.#waiting.shift()) {
      this.#waitingBytes -= lease.response.bytesEach;
      if (!lease.job.leaseLost && now < lease.renewedAt + lease.response.duration) return lease;
      this.leases.settle(lease, { action: 'RELEASE' });
    }
    return undefined;
  }

  countFinished(now: number): void {
    this.#enterPeriod(now);
    this.#finished++;
  }

  grant(idleHandlers: number, now: number): pb.Credit | undefined {
    const messages = Math.max(0, idleHandlers + this.#target(now) - this.#waiting.length - this.#credit.messages);
    const bytes = Math.max(0, BYTES_MAX - this.#waitingBytes - this.#credit.bytes);
    if (messages === 0 && bytes < BYTES_MAX / 2) return undefined;
    this.#credit.messages += messages;
    this.#credit.bytes += bytes;
    return { messages, bytes };
  }

  /** Returns whether the caller must revoke the stream's credit, which would bring the released jobs back. */
  releaseSurplus(now: number): boolean {
    const waited = now - (this.#waiting[0]?.response.receivedAt ?? now);
    if (this.#waiting.length <= this.#target(now) || waited <= WAIT_MILLIS_MAX) return false;
    this.reset(this.#target(now));
    return true;
  }

  /** Releases the waiting jobs beyond `kept`, and forgets the stream's credit. */
  reset(kept = 0): void {
    this.#credit = { messages: 0, bytes: 0 };
    for (const lease of this.#waiting.splice(kept)) {
      this.#waitingBytes -= lease.response.bytesEach;
      this.leases.settle(lease, { action: 'RELEASE' });
    }
  }

  #target(now: number): number {
    this.#enterPeriod(now);
    return Math.min(this.jobsMax, Math.floor(Math.max(this.#finished, this.#finishedBefore) / 2));
  }

  #enterPeriod(now: number): void {
    const period = Math.floor(now / PERIOD_MILLIS);
    if (period === this.#period) return;
    this.#finishedBefore = period === this.#period + 1 ? this.#finished : 0;
    this.#finished = 0;
    this.#period = period;
  }
}
