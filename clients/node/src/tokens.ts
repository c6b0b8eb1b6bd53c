import type { Logger } from './options';
import { TIMED_OUT, within } from './promises';
import { WARNING_INTERVAL_MILLIS } from './retry';
import { NoTokenError } from './status';

/** A provider normally answers within a second, while the call may wait for a minute. */
const SLOW_MILLIS = 5000;

/** Calls the application's token function, and logs when it fails and when it recovers. */
export class TokenFunction {
  #warned = -Infinity;
  #isFailureLogged = false;

  constructor(
    private readonly obtain: () => Promise<string>,
    private readonly logger: Logger,
  ) {}

  async call(timeout: number): Promise<string> {
    const slow = setTimeout(() => this.#warn(`the token function has not returned for ${SLOW_MILLIS / 1000} s`), SLOW_MILLIS);
    try {
      const result = await within(timeout, this.obtain());
      if (result === TIMED_OUT) throw new Error('the token function did not return in time');
      if (this.#isFailureLogged) this.logger.warn('The client obtains tokens again');
      this.#isFailureLogged = false;
      return result;
    } catch (cause) {
      this.#warn(describe(cause));
      throw Object.assign(new NoTokenError('UNAVAILABLE', `cannot obtain a token: ${describe(cause)}`, true), { cause });
    } finally {
      clearTimeout(slow);
    }
  }

  #warn(cause: string): void {
    if (performance.now() - this.#warned <= WARNING_INTERVAL_MILLIS) return;
    this.#warned = performance.now();
    this.#isFailureLogged = true;
    this.logger.warn(`The client cannot obtain a token: ${cause}`);
  }
}

/** Includes the error's cause, because `fetch` itself says only "fetch failed". */
function describe(error: unknown): string {
  return error instanceof Error && error.cause instanceof Error ? `${String(error)} (${String(error.cause)})` : String(error);
}
