/** Wrappers such as `npm start` forward a signal that their child has also received, well within this time. */
const REPEAT_MILLIS = 1000;

/** Calls `stop` on SIGINT or SIGTERM until `ended` settles. A later signal has its usual effect, unless it is a repeat. */
export async function stopOnSignal(stop: () => void, ended: Promise<void>): Promise<void> {
  let repeatTimer: NodeJS.Timeout | undefined;
  const restore = () => process.off('SIGINT', onSignal).off('SIGTERM', onSignal);
  function onSignal(): void {
    repeatTimer ??= setTimeout(restore, REPEAT_MILLIS).unref();
    stop();
  }
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal);
  // After a short drain, a repeat would otherwise kill the process while it flushes.
  await ended.finally(() => repeatTimer ?? restore());
}
