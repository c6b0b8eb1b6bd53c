/** The patterns of dead letters' reasons, and the nearest ones for a filter that matches none. */

import { useEffect, useState } from 'preact/hooks';
import { api } from '../../api/client.js';
import { linkWith } from '../../frame/router.js';
import { count } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Text } from '../../ui/parts.js';
import { figure, Table } from '../../ui/table.js';
import { queuePath } from '../messages/queued.js';

/**
 * @typedef {{topic: string, group: string, state: string}} Queue
 * @typedef {{cause?: string, pattern: string, example: string, count: number}} Pattern
 * @typedef {{patterns: Pattern[], total: number}} Tally
 */

/** @param {Pattern} row */
export const keyOf = ({ cause, pattern }) => `${cause}/${pattern}`;

/**
 * Returns the filter for exactly the messages of a row. Those that a worker has parked have no cause.
 *
 * @param {Pattern} row
 */
export const filterOfRow = ({ cause = 'none', pattern }) => ({ cause, pattern });

/**
 * Returns the address that lists the messages of one pattern, or all messages.
 *
 * @param {Partial<Pattern>} row
 */
export const linkTo = ({ cause, pattern }) =>
  linkWith({ cause, pattern, reason: '', search: '', page: '', message: '' });

export const PATTERN_COLUMN = {
  label: 'Reason',
  look: 'rest pattern',
  cell: (/** @type {Pattern} */ row) => html`
    <a href=${linkTo(filterOfRow(row))}><${Text} value=${row.pattern || 'No reason given'} /></a>
    ${row.example !== row.pattern && html`<div class="muted">Example: <${Text} value=${row.example} /></div>`}`,
};

/** @param {{label: string, rows: Pattern[]}} properties */
const Patterns = ({ label, rows }) => html`
  <div class="reasons">
    <${Table} label=${label} columns=${[PATTERN_COLUMN, figure('Count', 'count', count)]} rows=${rows}
        rowKey=${keyOf} />
  </div>`;

/**
 * Counts once, because the node reads every dead letter for it.
 *
 * @param {Queue} queue
 * @param {Record<string, string>} parameters
 * @returns {{data?: Tally, problem?: Error}}
 */
function useTally(queue, parameters) {
  const [outcome, setOutcome] = useState({});
  const target = `${queuePath(queue)}/reasons?${new URLSearchParams({ state: queue.state, ...parameters })}`;
  useEffect(() => {
    const asking = new AbortController();
    api.get(target, { signal: asking.signal })
      .then((/** @type {Tally} */ data) => ({ data }), (/** @type {Error} */ problem) => ({ problem }))
      .then((/** @type {object} */ answer) => asking.signal.aborted || setOutcome(answer));
    return () => asking.abort();
  }, [target]);
  return outcome;
}

/** @param {{queue: Queue, filter: Record<string, string>}} properties */
export function Nearest({ queue, filter }) {
  const { data } = useTally(queue, { near: filter.search ?? filter.pattern ?? filter.reason ?? '' });
  return data && data.patterns.length > 0 && html`
    <p class="bar muted">The nearest reasons:</p>
    <${Patterns} label="Nearest reasons" rows=${data.patterns} />`;
}
