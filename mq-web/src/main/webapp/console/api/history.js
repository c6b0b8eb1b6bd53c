import { useMemo, useRef } from 'preact/hooks';
import { withQuery } from './client.js';
import { usePolled } from './polling.js';

const STEP_MILLIS = 30_000;

/** Five minutes of polls. */
const LIVE_MAX = 150;

/**
 * Joins the node's last hour of `{topic}`, `{group}` or everything with the finer figures that the page has polled,
 * of which `latest` are the newest. Returns `{since, of}`, where `of(name)` is what a chart of that figure needs.
 */
export function useHistory(subject, latest) {
  const { data: kept } = usePolled(withQuery('history', subject), STEP_MILLIS);
  const seen = useRef([]);
  return useMemo(() => {
    const at = Date.now() / 1000;
    const hasPaused = at - seen.current.at(-1)?.at > STEP_MILLIS / 1000;
    const live = [...(hasPaused ? [] : seen.current.slice(-LIVE_MAX)), { at, figures: latest }];
    seen.current = live;
    const earlier = kept?.times.filter(time => time < live[0].at) ?? [];
    const points = name => [
      ...earlier.map((time, i) => [time, kept[name][i]]),
      ...live.map(sample => [sample.at, sample.figures[name] ?? null]),
    ];
    return { since: kept?.since, of: name => ({ now: latest[name], points: points(name) }) };
  }, [kept, latest]);
}
