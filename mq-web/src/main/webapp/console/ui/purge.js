/** The dialogs that purge or trim a topic, and purge a queue group. */

import { useRef, useState } from 'preact/hooks';
import { api, path } from '../api/client.js';
import { FormDialog } from './dialog.js';
import { Field } from './form.js';
import { bytes, count, plural, readTime, time } from './format.js';
import { html } from './html.js';
import { Notice } from './parts.js';
import { figure, Table } from './table.js';

/**
 * @typedef {{target: string, body: object}} PurgeRequest
 * @typedef {{messages: number, bytes: number, partitions: {remaining: number}[], groups: object[],
 *     hiddenGroups: number, scheduled: number, plan: string}} PurgeResult
 */

const EXTENTS = [['all', 'All messages'], ['time', 'Before a time'], ['offset', 'Before an offset']];

const LOSSES = [
  { label: 'Group', look: 'short', cell: (/** @type {{group: string}} */ row) => row.group },
  figure('Loses unread', 'unread', count),
  figure('Leased', 'leased', count, 'minor'),
  figure('Delayed', 'delayed', count, 'minor'),
  figure('Parked', 'parked', count, 'minor'),
  figure('Dead', 'dead', count),
];

/** @param {PurgeResult} result */
const removesAny = result => result.messages + result.groups.length + result.hiddenGroups > 0;

/** @param {{name: string, onPurged: () => void}} properties */
export function PurgeTopic({ name, onPurged }) {
  const [extent, setExtent] = useState('all');
  /** @param {Record<string, string>} values */
  const requestOf = ({ partition, beforeOffset, beforeTime }) => ({
    target: extent === 'all' ? path`topics/${name}/purge` : path`topics/${name}/trim`,
    body: { partition, beforeOffset, beforeTime: beforeTime && readTime(beforeTime) },
  });
  return html`
    <${Purge} name=${name} requestOf=${requestOf} onPurged=${onPurged}>
      <p>This permanently deletes messages for all groups. The topic keeps its settings and groups.</p>
      <div class="fields">
        <${Field} name="extent" label="Delete" options=${EXTENTS} onValue=${setExtent} />
        <${Field} name="partition" label="Partition" placeholder="All" inputmode="numeric" />
        ${extent === 'time' && html`
          <${Field} name="beforeTime" label="Time" required hint="15m ago, or ${time(Date.now())}" />`}
        ${extent === 'offset' && html`
          <${Field} name="beforeOffset" label="First offset to keep" required inputmode="numeric" />`}
      </div>
    <//>`;
}

/** @param {{name: string, topics: string[]}} properties */
export function PurgeGroup({ name, topics }) {
  /** @param {Record<string, string>} values */
  const requestOf = ({ topic }) => ({ target: path`groups/${name}/purge`, body: { topic } });
  return html`
    <${Purge} name=${name} requestOf=${requestOf}>
      <p>This drops the group's unsettled messages. Its dead letters and the other groups are not affected.</p>
      <${Field} name="topic" label="Topic" options=${[['', 'All its topics'], ...topics.map(each => [each])]} />
    <//>`;
}

/**
 * Shows a dry run, and then removes only the messages that it covered.
 *
 * @param {{name: string, requestOf: (values: Record<string, string>) => PurgeRequest, onPurged?: () => void,
 *     children: unknown}} properties
 */
function Purge({ name, requestOf, onPurged, children }) {
  const [shown, setShown] = useState(/** @type {PurgeRequest & {result: PurgeResult} | null} */ (null));
  const edits = useRef(0);
  /** @param {Record<string, string>} values */
  async function dryRun(values) {
    const request = requestOf(values);
    const editsBefore = edits.current;
    const result = await api.post(request.target, { ...request.body, dryRun: true });
    setShown(edits.current === editsBefore ? { ...request, result } : null);
  }
  /** @param {{target: HTMLInputElement}} event */
  function forget({ target }) {
    if (target.name !== 'typed') {
      edits.current++;
      setShown(null);
    }
  }
  /** @param {Record<string, string>} values */
  async function purge({ typed }) {
    if (!shown || typed.trim() !== name) {
      throw new Error(`that is another name; type ${name} to go on`);
    }
    const { messages } = await api.post(shown.target, { ...shown.body, plan: shown.result.plan });
    onPurged?.();
    return `Removed ${plural(messages, 'message')} from ${name}`;
  }
  const canPurge = shown && removesAny(shown.result);
  const step = canPurge
    ? { submit: 'Remove messages', tone: 'danger', action: purge }
    : { submit: 'Dry run', action: dryRun, onDone: null };
  return html`
    <${FormDialog} title="Purge ${name}" onInput=${forget} ...${step}>
      ${children}
      ${shown && html`<${Preview} result=${shown.result} />`}
      ${canPurge && html`<${Field} name="typed" label="Type ${name} to confirm" required />`}
    <//>`;
}

/** @param {{result: PurgeResult}} properties */
function Preview({ result }) {
  const remaining = result.partitions.reduce((sum, partition) => sum + partition.remaining, 0);
  const sentences = [
    removesAny(result)
      ? `This would remove ${plural(result.messages, 'message')} and keep ${count(remaining)}, plus any new ones.`
      : 'There is nothing to remove.',
    result.bytes > 0 && `It would free ${bytes(result.bytes)}.`,
    result.hiddenGroups > 0 && `${plural(result.hiddenGroups, 'group')} that you may not see would lose messages.`,
    result.scheduled > 0 && `${plural(result.scheduled, 'scheduled message')} will still be delivered.`,
  ];
  return html`
    <${Notice} text=${sentences.filter(Boolean).join(' ')} />
    ${result.groups.length > 0 && html`
      <${Table} label="Groups that would lose messages" columns=${LOSSES} rows=${result.groups} />`}`;
}
