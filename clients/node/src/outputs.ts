// Keeps a job from being acked, or a message from being committed, before what was enqueued for it is stored.
import { AsyncLocalStorage } from 'node:async_hooks';

const ofHandler = new AsyncLocalStorage<Outputs>();

/** The outputs of consumers' loops. Each collects all that is enqueued outside a running handler. */
const unattributed = new Set<Outputs>();

/** The messages that one handler or one consumer's loop has enqueued, with any client. */
export class Outputs {
  failure: { error: unknown } | undefined;
  #pending: Set<Promise<void>> | undefined;
  #isOpen = false;

  static track(stored: Promise<unknown>): void {
    const known = ofHandler.getStore();
    if (known && known.#isOpen) known.#add(stored);
    else for (const outputs of unattributed) outputs.#add(stored);
  }

  /** Whether there is nothing to wait for or to report. */
  get isStored(): boolean {
    return !this.failure && !this.#pending?.size;
  }

  /** Collects what the handler enqueues, until `close`. */
  run(handler: () => unknown): unknown {
    this.#isOpen = true;
    return ofHandler.run(this, handler);
  }

  /** Collects for code that this library does not call, until `close`. */
  open(): void {
    unattributed.add(this);
  }

  close(): void {
    this.#isOpen = false;
    unattributed.delete(this);
  }

  /** Waits for the messages so far. Once one has failed, always rejects with its error. */
  async wait(): Promise<void> {
    if (this.#pending) await Promise.all(this.#pending);
    if (this.failure) throw this.failure.error;
  }

  #add(stored: Promise<unknown>): void {
    const pending = (this.#pending ??= new Set());
    const remove = () => void pending.delete(confirmation);
    const confirmation: Promise<void> = stored.then(remove, (error: unknown) => {
      this.failure ??= { error };
      remove();
    });
    pending.add(confirmation);
  }
}
