import { useState } from 'preact/hooks';
import { api, path } from '../../api/client.js';
import { Opener } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { count, plural, readTime, time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { PlanDialog } from '../../ui/plan.js';
import { figure, Table } from '../../ui/table.js';

const POSITIONS = [['earliest', 'The beginning'], ['latest', 'The end'], ['time', 'A time'], ['offset', 'An offset']];

const COLUMNS = [
  { label: 'Topic', look: 'short', cell: row => row.topic },
  figure('Partition', 'partition', count),
  figure('From', 'offsetBefore', count),
  figure('To', 'offset', count),
];

function requestOf({ to, time: when, skipUnsettled, ...values }) {
  const rest = { ...values, ...(!values.topic && { allTopics: true }), ...(skipUnsettled && { skipUnsettled: true }) };
  if (to === 'time') {
    return { ...rest, time: readTime(when) };
  }
  return to === 'offset' ? rest : { ...rest, to };
}

const positions = ({ partitions }) => html`<${Table} label="Positions" columns=${COLUMNS} rows=${partitions} />`;

export function Seek({ name, topics, partition, offset, isQueue }) {
  const [topic, setTopic] = useState(topics.length === 1 ? topics[0] : '');
  const [to, setTo] = useState(offset ? 'offset' : POSITIONS[0][0]);
  const send = (request, step) => api.post(path`groups/${name}/seek`, { ...request, ...step });
  const done = ({ partitions }) => `Moved ${name} in ${plural(partitions.length, 'partition')}`;
  const choices = topics.length > 0 ? [['', 'All its topics'], ...topics.map(each => [each])] : undefined;
  return html`
    <${PlanDialog} title="Seek ${name}" ask="Dry run" submit="Move group" ifHarmless="ask"
        requestOf=${requestOf} send=${send} done=${done} details=${positions}>
      <div class="fields">
        <${Field} name="topic" label="Topic" initial=${topic} options=${choices} onValue=${setTopic}
            required=${!choices || to === 'offset'} />
        <${Field} name="partition" label="Partition" placeholder="All" inputmode="numeric" disabled=${!topic}
            initial=${partition} />
        <${Field} name="to" label="Go on at" initial=${to} options=${POSITIONS} onValue=${setTo} />
        ${to === 'time' && html`<${Field} name="time" label="Time" required hint="15m ago, or ${time(Date.now())}" />`}
        ${to === 'offset' && html`<${Field} name="offset" label="Offset" initial=${offset} required inputmode="numeric" />`}
      </div>
      ${isQueue && to !== 'latest' && html`
        <label><input type="checkbox" name="skipUnsettled" /> Skip the unsettled jobs before this position</label>`}
    <//>`;
}

/** Opens a seek of a log group to the offset after a message. */
export const SeekPast = ({ name, topic, partition, offset }) => html`
  <${Opener} class="small" dialog=${Seek}
      with=${{ name, topics: [topic], partition: String(partition), offset: String(Number(offset) + 1) }}>
    Skip the message
  <//>`;
