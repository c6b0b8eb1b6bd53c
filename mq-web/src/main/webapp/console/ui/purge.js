/** The dialogs that purge or trim a topic, and purge a queue group. */

import { useState } from 'preact/hooks';
import { api, path } from '../api/client.js';
import { Field } from './form.js';
import { plural, readTime, time } from './format.js';
import { html } from './html.js';
import { PlanDialog } from './plan.js';

const EXTENTS = [['all', 'All messages'], ['time', 'Before a time'], ['offset', 'Before an offset']];

/** @param {{name: string, onPurged: () => void}} properties */
export function PurgeTopic({ name, onPurged }) {
  const [extent, setExtent] = useState('all');
  /** @param {Record<string, string>} values */
  const requestOf = ({ partition, beforeOffset, beforeTime }) =>
    ({ partition, beforeOffset, beforeTime: beforeTime && readTime(beforeTime) });
  const target = extent === 'all' ? path`topics/${name}/purge` : path`topics/${name}/trim`;
  return html`
    <${Purge} name=${name} target=${target} requestOf=${requestOf} onPurged=${onPurged}>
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
export const PurgeGroup = ({ name, topics }) => html`
  <${Purge} name=${name} target=${path`groups/${name}/purge`}>
    <p>This drops the group's unsettled messages. Its dead letters and the other groups are not affected.</p>
    <${Field} name="topic" label="Topic" options=${[['', 'All its topics'], ...topics.map(each => [each])]} />
  <//>`;

/** @param {{name: string, target: string, onPurged?: () => void}} properties */
function Purge({ name, target, onPurged, ...dialog }) {
  /** @type {(request: object, step: import('./plan.js').Step) => Promise<unknown>} */
  const send = (request, step) => api.post(target, { ...request, ...step });
  /** @param {{messages: number}} result */
  function done({ messages }) {
    onPurged?.();
    return `Removed ${plural(messages, 'message')} from ${name}`;
  }
  return html`
    <${PlanDialog} title="Purge ${name}" ask="Dry run" submit="Remove messages" name=${name} send=${send} done=${done}
        ...${dialog} />`;
}
