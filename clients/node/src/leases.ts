import { Job } from './messages';
import type { Logger } from './options';
import * as pb from './proto';

// The server's limits.
const REQUEST_SETTLEMENTS_MAX = 1000;
const UNANSWERED_MAX = 4000;
const HELD_TOKENS_MAX = 1000;
/** The server shortens leases to 2 s when it notices that their stream has ended, which can happen at any time. */
const INHERITED_RENEWAL_MILLIS = 1000;

export interface Lease {
  readonly job: Job;
  readonly token: string;
  /** What the leases of one response share. */
  readonly response: { bytesEach: number; duration: number; receivedAt: number };
  /** The lease lasts for its duration from this time. */
  renewedAt: number;
  renewingSince?: number;
  /** Whether it arrived on an earlier stream. */
  inherited?: boolean;
  settlement?: pb.Settlement;
}

/** Tracks a worker's leases across streams, until the server confirms their settlement. Does no I/O. */
export class HeldLeases {
  readonly #held = new Map<string, Lease>();
  #unsent = new Set<Lease>();
  #refused: Lease[] = [];
  #unanswered = 0;

  constructor(private readonly logger: Logger) {}

  get size(): number {
    return this.#held.size;
  }

  receive({ messages, lease, creditBytes }: pb.Leased, now: number): Lease[] {
    const bytesEach = Math.floor(creditBytes.toNumber() / messages.length);
    const response = { bytesEach, duration: pb.toMillis(lease), receivedAt: now };
    const leases = messages.map((each) => ({ job: new Job(each), token: each.token, response, renewedAt: now }));
    for (const each of leases) this.#held.set(each.token, each);
    return leases;
  }

  settle(lease: Lease, settlement: pb.Settlement): void {
    if (lease.settlement || !this.#held.has(lease.token)) return;
    lease.settlement = { token: lease.token, ...settlement };
    this.#unsent.add(lease);
  }

  /** Queues the renewals that are due, and the settlements that the server could not store. */
  queueDue(now: number): void {
    for (const lease of this.#refused.splice(0)) this.#unsent.add(lease);
    for (const lease of this.#held.values()) {
      if (lease.settlement || lease.renewingSince !== undefined || lease.job.leaseLost) continue;
      const interval = Math.min(lease.response.duration / 3, lease.inherited ? INHERITED_RENEWAL_MILLIS : Infinity);
      if (now >= lease.renewedAt + interval) this.#unsent.add(lease);
    }
  }

  takeRequest(now: number): pb.Settlement[] {
    const settlements: pb.Settlement[] = [];
    for (const lease of this.#unsent) {
      if (settlements.length === REQUEST_SETTLEMENTS_MAX || this.#unanswered === UNANSWERED_MAX) break;
      this.#unsent.delete(lease);
      this.#unanswered++;
      if (!lease.settlement) lease.renewingSince = now;
      settlements.push(lease.settlement ?? { token: lease.token, action: 'RENEW' });
    }
    return settlements;
  }

  onResult({ token, action, failed }: pb.SettleResult): void {
    this.#unanswered--;
    const lease = this.#held.get(token);
    if (!lease) return;
    if (action === 'RENEW') {
      if (!failed) lease.renewedAt = lease.renewingSince ?? lease.renewedAt;
      // A lost lease stays held, because an ack succeeds until the job is leased again.
      else if (!failed.retryable && !lease.settlement) lease.job.loseLease();
      lease.renewingSince = undefined;
    } else if (failed?.retryable) {
      this.#refused.push(lease);
    } else {
      this.#held.delete(token);
      // A settlement that is repeated after a reconnect also fails if the first one succeeded.
      if (failed && action !== 'RELEASE' && !lease.inherited) {
        this.logger.warn(`Job ${lease.job.id} was not settled, and may run again: ${failed.message}`);
      }
    }
  }

  /** Queues a settlement or a renewal of every lease for the next stream. */
  onDisconnect(): void {
    this.#unsent = new Set(this.#held.values());
    this.#refused = [];
    this.#unanswered = 0;
    for (const lease of this.#unsent) lease.inherited = true;
  }

  previousStream(streamId: pb.PreviousStream['streamId']): pb.PreviousStream | undefined {
    const tokens = new Map(Array.from(this.#held.values(), ({ response, token }) => [response, token]));
    if (streamId === undefined || tokens.size > HELD_TOKENS_MAX) return undefined;
    return { streamId, heldTokens: [...tokens.values()] };
  }

  abandon(): void {
    for (const lease of this.#held.values()) lease.job.loseLease();
    this.#held.clear();
    this.onDisconnect();
  }
}
