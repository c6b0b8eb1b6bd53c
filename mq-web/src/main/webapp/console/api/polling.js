import { useLayoutEffect, useState } from 'preact/hooks';
import { api } from './client.js';

const POLL_MILLIS = 2000;

/** For what costs the node a look at its disk, or hardly ever changes. */
export const SELDOM_MILLIS = 60_000;

const wakers = new Set();

/** Has everything on the page ask again at once, as after a change. */
export const refresh = () => wakers.forEach(wake => wake());

document.addEventListener('visibilitychange', () => !document.hidden && refresh());

/**
 * Keeps a resource up to date while the page is visible, with one request at a time.
 *
 * Returns `{data, problem, isStale}`. The last data stay through a problem, and, as stale, until a new target has
 * answered. Nothing is asked while there is no target.
 */
export function usePolled(target, everyMillis = POLL_MILLIS) {
  const [state, setState] = useState({});
  useLayoutEffect(() => {
    if (!target) {
      return undefined;
    }
    let timer;
    let asking;
    function stop() {
      clearTimeout(timer);
      asking?.abort();
    }
    async function ask() {
      stop();
      asking = new AbortController();
      const { signal } = asking;
      const outcome = await api.get(target, { signal }).then(data => ({ data }), problem => ({ problem }));
      if (signal.aborted) {
        return;
      }
      setState(last => ({ target, data: last.target === target ? last.data : undefined, ...outcome }));
      // Each refusal is a line in the audit.
      if (!document.hidden && outcome.problem?.status !== 403) {
        timer = setTimeout(ask, outcome.problem?.isPassing ? POLL_MILLIS : everyMillis);
      }
    }
    wakers.add(ask);
    ask();
    return () => {
      wakers.delete(ask);
      stop();
    };
  }, [target, everyMillis]);
  return target ? { ...state, isStale: state.target !== target } : {};
}
