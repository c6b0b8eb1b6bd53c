import type { ClientDuplexStream, ServiceError } from '@grpc/grpc-js';
import { MqError } from './errors';
import { ignore, TIMED_OUT, within } from './promises';
import { fromStatus, unavailable } from './status';

const SILENT = 'the node has stopped responding';
/** A cancellation discards the requests that gRPC has not written yet. */
const LAST_REQUEST_MILLIS = 250;

/** An open call, which its owner must cancel. Sending never waits, so the owner must bound what it sends. */
export class Stream<Request, Response> {
  readonly #responses: AsyncIterator<Response, unknown>;
  #cancelled = false;
  #timedOut = false;

  constructor(
    private readonly call: ClientDuplexStream<Request, Response>,
    private readonly onFailure: (error: MqError) => void,
  ) {
    this.#responses = call[Symbol.asyncIterator]();
    call.on('error', ignore);
  }

  /** Calls `onWritten` when the request has left the process. If the call ends first, it may never do so. */
  send(request: Request, onWritten?: () => void): void {
    if (this.call.writable) this.call.write(request, onWritten);
  }

  halfClose(): void {
    this.call.end();
  }

  cancel(): void {
    this.#cancelled = true;
    this.call.cancel();
  }

  /** Sends a last request, and then fails `read` as if its timeout had passed, even if the server refuses the request. */
  timeOut(last: Request): void {
    if (this.#timedOut) return;
    this.#timedOut = true;
    this.send(last);
    setTimeout(() => this.call.cancel(), LAST_REQUEST_MILLIS);
  }

  /** Returns the next response. Throws a retryable error at the end of the stream. */
  async read(timeout?: number): Promise<Response> {
    let error: MqError;
    try {
      const next = await (timeout === undefined ? this.#responses.next() : within(timeout, this.#responses.next()));
      if (next !== TIMED_OUT && !next.done) return next.value;
      error = unavailable(next === TIMED_OUT ? SILENT : 'the node has ended the stream');
    } catch (status) {
      if (status instanceof MqError) throw status;
      error = isStatus(status) ? fromStatus(status) : unavailable(String(status));
    }
    if (this.#timedOut) error = unavailable(SILENT);
    if (!this.#cancelled) this.onFailure(error);
    throw error;
  }
}

function isStatus(error: unknown): error is ServiceError {
  return error instanceof Error && 'metadata' in error;
}
