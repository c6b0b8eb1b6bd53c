/** Four times the longest interval between ticks. */
const PAUSE_MILLIS_MIN = 1000;

/** Tells a pause of this process, such as a blocked event loop or SIGSTOP, from the silence of a server. */
export class Pauses {
  /** For how long the worker has listened in vain. */
  silence = 0;
  /** Set for one tick after a pause, while the worker catches up. */
  #pausedAt = Infinity;

  constructor(private tickedAt: number) {}

  tick(now: number): void {
    const hasPaused = now - this.tickedAt > PAUSE_MILLIS_MIN;
    if (!hasPaused) this.silence += now - this.tickedAt;
    this.#pausedAt = hasPaused ? this.tickedAt : Infinity;
    this.tickedAt = now;
  }

  /** Returns the earliest time at which the response may have arrived. During a pause, it waits in the socket. */
  onResponse(now: number): number {
    this.silence = 0;
    return Math.min(this.#pausedAt, now - this.tickedAt > PAUSE_MILLIS_MIN ? this.tickedAt : now);
  }
}
