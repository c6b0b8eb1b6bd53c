import { checkInteger, checkName, checkNoOthers, TIMER_MILLIS_MAX } from './checks';
import type { Connection } from './connection';
import { checkHandler, runHandler } from './handler';
import { HeldLeases, type Lease } from './leases';
import type { Handler } from './messages';
import type { WorkerOptions } from './options';
import { Pauses } from './pauses';
import { Prefetch } from './prefetch';
import { TIMED_OUT, within } from './promises';
import * as pb from './proto';
import { Reconnects } from './retry';
import { stopOnSignal } from './signals';
import type { Stream } from './stream';

/** A lease is due for renewal after a third of its duration, so these checks renew it before half has passed. */
const CHECKS_PER_LEASE = 6;
const CHECK_MILLIS_MAX = 250;
/** How long the server gets to confirm the last nacks, and then to end the stream. */
const CLOSE_MILLIS = 2000;
/** Handlers that never wait for I/O follow each other for this long, and then acks and timers get a turn. */
const TURN_MILLIS = 5;
/** Until the worker has recently finished this many jobs, it can afford a turn and a request for each. */
const SHARED_TURN_JOBS_MIN = 10;
/** How long a handler may take to stop at the time limit before the worker warns. */
const OVERRUN_MILLIS = 1000;

/** Passes jobs to a handler until it is stopped. It reconnects for as long as no node is available. */
export class Worker {
  /** @internal Resolves when the worker has stopped, also after a failure. */
  readonly ended: Promise<void>;

  readonly #connection: Connection;
  readonly #name: string;
  readonly #init: pb.ConsumeInit;
  readonly #handler: Handler;
  readonly #concurrency: number;
  readonly #leases: HeldLeases;
  readonly #prefetch: Prefetch;
  readonly #pauses = new Pauses(performance.now());
  readonly #running = new Set<Lease>();
  readonly #stopRequested = Promise.withResolvers<void>();
  readonly #drained = Promise.withResolvers<void>();
  #state: 'working' | 'draining' | 'ended' = 'working';
  #stream: Stream<pb.ConsumeRequest, pb.ConsumeResponse> | undefined;
  #isStreamAccepted = false;
  #lastReady: pb.ConsumeReady | null | undefined;
  #isAdvanceScheduled = false;
  #turnEndsAt = 0;
  /** The last settlements that were sent, until they have left the process. */
  #unwritten: pb.Settlement[] | undefined;
  #holdReason = '';
  #checkTimer: NodeJS.Timeout | undefined;
  #checkMillis = CHECK_MILLIS_MAX;
  #failure: { error: unknown } | undefined;

  /** @internal */
  constructor(connection: Connection, topic: string, group: string, handler: Handler, options: WorkerOptions) {
    const { concurrency = 1, prefetchMax, lease, priorityOrder, drainTimeout = 30_000, ...others } = options;
    checkNoOthers(others);
    this.#connection = connection;
    this.#name = `The worker of group '${group}'`;
    this.#init = {
      topics: [checkName('topic', topic)],
      consumerGroup: checkName('group', group),
      ackMode: 'QUEUE',
      lease: pb.fromMillis('lease', lease),
      priorityOrder,
    };
    this.#handler = checkHandler(handler);
    this.#concurrency = checkInteger('concurrency', concurrency, 1);
    this.#leases = new HeldLeases(connection.logger);
    if (prefetchMax !== undefined) checkInteger('prefetchMax', prefetchMax, 0);
    this.#prefetch = new Prefetch(this.#leases, prefetchMax);
    this.ended = this.#work(checkInteger('drainTimeout', drainTimeout, 0, TIMER_MILLIS_MAX));
  }

  /** Begins to drain: returns prefetched jobs, and lets running handlers finish. */
  stop(): void {
    if (this.#state !== 'working') return;
    this.#state = 'draining';
    if (this.#isStreamAccepted) this.#stream?.send({ credit: { revoke: true } });
    this.#stopRequested.resolve();
    this.#advanceSoon();
  }

  /** Waits until the worker has stopped. Rejects with the error that stopped it, if any. */
  async wait(): Promise<void> {
    await this.ended;
    if (this.#failure) throw this.#failure.error;
  }

  /** Like `wait`, but also stops the worker on SIGINT or SIGTERM. After 1 s, another signal has its usual effect. */
  async run(): Promise<void> {
    await stopOnSignal(() => this.stop(), this.wait());
  }

  async #work(drainTimeout: number): Promise<void> {
    this.#scheduleCheck();
    const reader = this.#readStreams().catch((error: unknown) => {
      this.#connection.logger.warn(`${this.#name} is stopping after ${String(error)}`);
      this.#failure = { error };
      this.#leases.abandon();
      this.stop();
      this.#advanceSoon();
    });
    await this.#stopRequested.promise;
    if ((await within(drainTimeout, this.#drained.promise)) === TIMED_OUT) await this.#giveUpHandlers();
    this.#state = 'ended';
    if (this.#isStreamAccepted) {
      // After a half-close, jobs that are still on their way return without losing an attempt.
      this.#stream?.halfClose();
      await within(CLOSE_MILLIS, reader);
    }
    this.#stream?.cancel();
    this.#leases.abandon();
    clearTimeout(this.#checkTimer);
  }

  /** Uses an attempt of each running job, so that one that always hangs ends as a dead letter. */
  async #giveUpHandlers(): Promise<void> {
    this.#connection.logger.warn(`${this.#name} did not drain in time; jobs that may run again: ${this.#leases.size}`);
    for (const lease of this.#running) {
      this.#leases.settle(lease, { action: 'NACK', reason: 'the worker stopped before the handler finished' });
      lease.job.loseLease();
    }
    this.#running.clear();
    this.#advanceSoon();
    await within(CLOSE_MILLIS, this.#drained.promise);
  }

  async #readStreams(): Promise<void> {
    const reconnects = new Reconnects(this.#name, this.#connection.logger);
    while (!this.#hasEnded()) {
      try {
        await this.#readStream(reconnects);
      } catch (error) {
        if (!this.#hasEnded()) await reconnects.pauseOrThrow(error);
      }
    }
  }

  async #readStream(reconnects: Reconnects): Promise<void> {
    const stream = (this.#stream = await this.#connection.stream(pb.service.Consume));
    try {
      if (this.#hasEnded()) return;
      const previousStream = this.#leases.previousStream(this.#lastReady?.streamId);
      stream.send({ init: { ...this.#init, consumerId: this.#lastReady?.consumerId, previousStream } });
      this.#lastReady = (await stream.read(this.#connection.timeout)).ready;
      reconnects.signedIn = reconnects.accepted = this.#isStreamAccepted = true;
      this.#pauses.silence = 0;
      this.#prefetch.maxAttempts = this.#lastReady?.maxAttempts ?? 0;
      for (;;) {
        this.#advanceSoon();
        this.#onResponse(await stream.read());
      }
    } finally {
      stream.cancel();
      this.#isStreamAccepted = false;
      this.#unwritten = undefined;
      this.#prefetch.reset();
      this.#leases.onDisconnect();
    }
  }

  #onResponse({ leased, settled, heartbeat }: pb.ConsumeResponse): void {
    const receivedAt = this.#pauses.onResponse(performance.now());
    for (const result of settled?.results ?? []) this.#leases.onResult(result);
    if (leased) {
      this.#prefetch.receive(leased, receivedAt);
      const interval = Math.min(CHECK_MILLIS_MAX, pb.toMillis(leased.lease) / CHECKS_PER_LEASE);
      if (interval !== this.#checkMillis) this.#scheduleCheck(interval);
    } else if (heartbeat && heartbeat.holdReason !== this.#holdReason) {
      this.#holdReason = heartbeat.holdReason;
      if (this.#holdReason) this.#connection.logger.warn(`${this.#name} is waiting for jobs: ${this.#holdReason}`);
    }
  }

  #hasEnded(): boolean {
    return this.#state === 'ended';
  }

  /** Defers the next step, so that the jobs that finish in one turn of the event loop share a request. */
  #advanceSoon(): void {
    if (!this.#isAdvanceScheduled) setImmediate(() => this.#advance());
    this.#isAdvanceScheduled = true;
  }

  #advance(): void {
    this.#isAdvanceScheduled = false;
    if (this.#hasEnded()) return;
    if (this.#state === 'draining') {
      this.#prefetch.reset();
      if (this.#running.size === 0 && this.#leases.size === 0) this.#drained.resolve();
    }
    if (this.#isStreamAccepted && !this.#unwritten) this.#send(performance.now());
    const hadUnsent = this.#leases.hasUnsent;
    this.#beginTurn();
    if (!hadUnsent && this.#leases.hasUnsent) this.#advanceSoon(); // Sends the releases of stale jobs.
  }

  #beginTurn(): void {
    this.#turnEndsAt = performance.now() + TURN_MILLIS;
    this.#startHandlers();
  }

  #send(now: number): void {
    for (let next = this.#leases.takeRequest(now); next.length > 0; next = this.#leases.takeRequest(now)) {
      const settlements = (this.#unwritten = next);
      this.#stream?.send({ settle: { settlements } }, () => {
        if (this.#unwritten !== settlements) return;
        this.#unwritten = undefined;
        this.#beginTurn();
        this.#advanceSoon();
      });
    }
    const credit = this.#state === 'working' && this.#prefetch.grant(this.#concurrency - this.#running.size, now);
    if (credit) this.#stream?.send({ credit });
  }

  #scheduleCheck(interval = this.#checkMillis): void {
    clearTimeout(this.#checkTimer);
    this.#checkMillis = interval;
    if (!this.#hasEnded()) this.#checkTimer = setTimeout(() => this.#check(), interval);
  }

  /** Does all that depends on time, so that a job needs no timer of its own. */
  #check(): void {
    this.#scheduleCheck();
    const now = performance.now();
    this.#pauses.tick(now);
    if (this.#isStreamAccepted) {
      const silenceMax = 2 * pb.toMillis(this.#lastReady?.heartbeatInterval) + CHECK_MILLIS_MAX;
      if (this.#pauses.silence > silenceMax) this.#stream?.timeOut({ detach: {} });
      const idleHandlers = this.#concurrency - this.#running.size;
      if (this.#prefetch.releaseSurplus(idleHandlers, now)) this.#stream?.send({ credit: { revoke: true } });
    }
    this.#leases.queueDue(now);
    for (const lease of this.#running) {
      lease.job.updateSignal(now);
      if (now < lease.deadline + OVERRUN_MILLIS || lease.warned) continue;
      lease.warned = true;
      this.#connection.logger.warn(`Job ${lease.job.id} is past its time limit, and keeps its slot until the handler ends`);
    }
    this.#advanceSoon();
  }

  #startHandlers(): void {
    // A handler that blocks the event loop would hold these acks and renewals back until their leases expire.
    if (this.#unwritten) return;
    while (this.#state === 'working' && this.#running.size < this.#concurrency) {
      const now = performance.now();
      if (now >= this.#turnEndsAt) return this.#advanceSoon();
      if (this.#prefetch.recentlyFinished(now) < SHARED_TURN_JOBS_MIN) {
        if (this.#leases.hasUnsent) return;
        this.#turnEndsAt = now;
      }
      const lease = this.#prefetch.take(now);
      if (!lease) return;
      void this.#handle(lease);
    }
  }

  async #handle(lease: Lease): Promise<void> {
    this.#running.add(lease);
    const outcome = await runHandler(this.#handler, lease.job, this.#connection.logger);
    const now = performance.now();
    this.#leases.finish(lease, outcome, now);
    this.#running.delete(lease);
    this.#prefetch.countFinished(now);
    this.#advanceSoon();
    this.#startHandlers();
  }
}
