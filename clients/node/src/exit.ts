// Node cannot wait in `process.exit()`, so a process that ends without its enqueued messages can only fail.
import type { Logger } from './options';

/** The enqueued messages of all clients that are neither stored nor reported as failed. */
let open = 0;
let lastLogger: Logger = console;

export function countEnqueued(logger: Logger): void {
  lastLogger = logger;
  if (open++ === 0) process.on('exit', onExit);
}

export function countResolved(): void {
  if (--open === 0) process.off('exit', onExit);
}

function onExit(code: number): void {
  if (!code) process.exitCode = 1;
  lastLogger.warn('The process is ending, but not all enqueued messages were stored; await flush() or close() first');
}
