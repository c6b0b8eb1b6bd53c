import type { HeldLeases, Lease } from './leases';
import type * as pb from './proto';

/**
 * The worker leases ahead half of what it finishes in this period. Fast handlers then never wait for the server, and
 * slow ones leave the backlog to other workers.
 */
const PERIOD_MILLIS = 200;
/** If handlers slow down, jobs that have waited this long return to the queue. */
const WAIT_MILLIS_MAX = 2000;
/** Credit that the worker has not needed for this long is revoked. A crash uses an attempt of every job that it brings. */
const UNUSED_MILLIS_MAX = 1000;
const JOBS_MAX_DEFAULT = 1000;
/** Room for two messages of the default maximum size. */
const BYTES_MAX = 16 * 1024 * 1024;

/** Holds the jobs that wait for a handler, and decides how many more to ask for. Does no I/O. */
export class Prefetch {
  /** The group's setting, or 0 if the server does not tell. */
  maxAttempts = 0;
  readonly #waiting: Lease[] = [];
  #waitingBytes = 0;
  #credit = { messages: 0, bytes: 0 };
  #period = 0;
  #finished = 0;
  #finishedBefore = 0;
  #neededAt = -Infinity;
  #receivedAt = -Infinity;
  #revokedAt = -Infinity;
  /** No job can have arrived before this time. */
  #creditSince = -Infinity;
  #mayHaveMoreCredit = false;

  constructor(
    private readonly leases: HeldLeases,
    private readonly jobsMax: number | undefined,
  ) {}

  receive(leased: pb.Leased, now: number): void {
    this.maxAttempts = leased.maxAttempts;
    this.#receivedAt = now;
    // Jobs that crossed a revocation used the old credit, but are subtracted from the new.
    this.#mayHaveMoreCredit ||= now - this.#revokedAt < UNUSED_MILLIS_MAX;
    this.#credit.messages -= leased.messages.length;
    this.#credit.bytes -= leased.creditBytes.toNumber();
    for (const lease of this.leases.receive(leased, Math.max(now, this.#creditSince))) {
      this.#waiting.push(lease);
      this.#waitingBytes += lease.response.bytesEach;
    }
  }

  /** Returns the next job, and releases those that have waited too long. */
  take(now: number): Lease | undefined {
    for (let lease = this.#waiting.shift(); lease; lease = this.#waiting.shift()) {
      this.#waitingBytes -= lease.response.bytesEach;
      if (lease.isFresh(now)) {
        lease.started = true;
        lease.updateJob();
        return lease;
      }
      this.leases.settle(lease, { action: 'RELEASE' });
    }
    return undefined;
  }

  countFinished(now: number): void {
    this.#enterPeriod(now);
    this.#finished++;
  }

  /** The number of jobs in this period or the one before, whichever is higher. */
  recentlyFinished(now: number): number {
    this.#enterPeriod(now);
    return Math.max(this.#finished, this.#finishedBefore);
  }

  grant(idleHandlers: number, now: number): pb.Credit | undefined {
    if (this.leases.isRecovering) return undefined;
    const messages = Math.max(0, this.#wanted(idleHandlers, now) - this.#credit.messages);
    const bytes = Math.max(0, BYTES_MAX - this.#waitingBytes - this.#credit.bytes);
    if (messages === 0 && bytes < BYTES_MAX / 2) return undefined;
    const isCreditExact = !this.#mayHaveMoreCredit && now - this.#revokedAt >= UNUSED_MILLIS_MAX;
    if (this.#credit.messages === 0 && isCreditExact) this.#creditSince = now;
    this.#credit.messages += messages;
    this.#credit.bytes += bytes;
    return { messages, bytes };
  }

  /** Gives up the jobs and the credit that are not needed. Returns whether the caller must revoke the credit. */
  releaseSurplus(idleHandlers: number, now: number): boolean {
    if (this.#credit.messages <= Math.max(0, this.#wanted(idleHandlers, now))) this.#neededAt = now;
    const unusedSince = this.#mayHaveMoreCredit ? Math.min(this.#neededAt, this.#receivedAt) : this.#neededAt;
    const waited = now - (this.#waiting[0]?.response.receivedAt ?? now);
    if (this.#waiting.length > this.#target(now) && waited > WAIT_MILLIS_MAX) this.reset(this.#target(now));
    else if (now - unusedSince > UNUSED_MILLIS_MAX) this.reset(this.#waiting.length);
    else return false;
    this.#neededAt = this.#revokedAt = now;
    this.#mayHaveMoreCredit = false;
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

  #wanted(idleHandlers: number, now: number): number {
    return idleHandlers + this.#target(now) - this.#waiting.length;
  }

  #target(now: number): number {
    // With one attempt, a crash would dead-letter jobs that never ran.
    const jobsMax = this.jobsMax ?? (this.maxAttempts === 1 ? 0 : JOBS_MAX_DEFAULT);
    return Math.min(jobsMax, Math.floor(this.recentlyFinished(now) / 2));
  }

  #enterPeriod(now: number): void {
    const period = Math.floor(now / PERIOD_MILLIS);
    if (period === this.#period) return;
    this.#finishedBefore = period === this.#period + 1 ? this.#finished : 0;
    this.#finished = 0;
    this.#period = period;
  }
}
