/** The dialogs that cancel scheduled messages. */

import { useLayoutEffect, useState } from 'preact/hooks';
import { api, path } from '../../api/client.js';
import { Confirmation, Dialog } from '../../ui/dialog.js';
import { count, plural, time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Failure } from '../../ui/parts.js';

/** @typedef {{topic: string, parameters: URLSearchParams, isAll: boolean, until?: string}} Selection */
/** @typedef {{matched: number, cancelled: number, unreadable: number, isDone: boolean, until?: string}} Totals */

/** @type {Totals} */
const NOTHING = { matched: 0, cancelled: 0, unreadable: 0, isDone: false };

/**
 * Follows the node's cursor through the schedule. An abort takes effect between requests, so that the totals are exact.
 * A dry run returns `until`, which keeps the following requests from the messages that are published later.
 *
 * @param {Selection} selection
 * @param {boolean} isDryRun
 * @param {AbortSignal} signal
 * @param {(totals: Totals) => void} onProgress
 */
async function cancelInSteps({ topic, parameters, isAll, until }, isDryRun, signal, onProgress) {
  const query = new URLSearchParams(`${parameters}&all=${isAll}&dryRun=${isDryRun}`);
  query.delete('truncate');
  let totals = { ...NOTHING, until };
  while (!totals.isDone && !signal.aborted) {
    if (totals.until) {
      query.set('until', totals.until);
    }
    const step = await api.post(`${path`topics/${topic}/scheduled/cancel`}?${query}`);
    totals = {
      matched: totals.matched + step.matched,
      cancelled: totals.cancelled + step.cancelled,
      unreadable: totals.unreadable + step.unreadable,
      isDone: !step.cursor,
      until: totals.until ?? step.until,
    };
    onProgress(totals);
    query.set('cursor', step.cursor);
  }
  return totals;
}

/**
 * Starts with a dry run. Closing the dialog stops the dry run or the cancellation.
 *
 * @param {Selection & {onChange: () => void}} properties
 */
export function CancelMatching({ onChange, ...asked }) {
  const [selection] = useState(asked);
  const [closing] = useState(() => new AbortController());
  const [found, setFound] = useState(NOTHING);
  const [progress, setProgress] = useState(NOTHING);
  const [problem, setProblem] = useState();
  useLayoutEffect(() => {
    cancelInSteps(selection, true, closing.signal, setFound).catch(setProblem);
    return () => closing.abort();
  }, []);
  async function cancel() {
    const done = await cancelInSteps({ ...selection, until: found.until }, false, closing.signal, setProgress).finally(onChange);
    const cancelled = plural(done.cancelled, 'message');
    if (!done.isDone) {
      return `Stopped after cancelling ${cancelled}`;
    }
    const missed = Math.max(found.matched, done.matched) - done.cancelled;
    return `Cancelled ${cancelled}${missed > 0 ? `. Another ${count(missed)} fell due or had been cancelled` : ''}`;
  }
  if (!found.isDone || found.matched === 0) {
    return html`
      <${Dialog} title="Cancel scheduled messages">
        <p role="status">${found.isDone ? 'No message matches any more.' : `Counting… ${count(found.matched)} so far`}</p>
        <${Failure} problem=${problem} />
      <//>`;
  }
  return html`
    <${Confirmation} title="Cancel ${plural(found.matched, 'scheduled message')}?" submit="Cancel messages"
        dismiss="Keep" name=${selection.topic} action=${cancel}>
      This cancels every scheduled message ${selection.isAll ? 'of the topic' : 'that matches the search'},
      if it was published by ${time(found.until)}. It cannot be undone.
      ${found.unreadable > 0 && ` It skips ${plural(found.unreadable, 'message')} that cannot be read.`}
      <strong role="status">${progress.cancelled > 0 && ` Cancelled ${count(progress.cancelled)} so far.`}</strong>
    <//>`;
}

/** @param {{topic: string, id: string, onChange: () => void}} properties */
export function CancelOne({ topic, id, onChange }) {
  const cancel = () => api.delete(path`topics/${topic}/scheduled/${id}`).finally(onChange);
  return html`
    <${Confirmation} title="Cancel message ${id}?" submit="Cancel message" dismiss="Keep"
        action=${() => cancel().then(() => `Cancelled message ${id}`)}>
      The message will never be delivered.
    <//>`;
}
