import { useRef, useState } from 'preact/hooks';
import { api, path } from '../../api/client.js';
import { FormDialog, Opener } from '../../ui/dialog.js';
import { Field } from '../../ui/form.js';
import { count, plural, readTime, time } from '../../ui/format.js';
import { html } from '../../ui/html.js';
import { Notice } from '../../ui/parts.js';
import { figure, Table } from '../../ui/table.js';

const POSITIONS = [['earliest', 'The beginning'], ['latest', 'The end'], ['time', 'A time'], ['offset', 'An offset']];

/** Undefined where the group has committed nothing. */
const stepOf = ({ offset, offsetBefore }) => (offsetBefore === undefined ? undefined : offset - offsetBefore);
const lagOf = ({ offset, endOffset }) => endOffset - offset;
const signed = step => (step > 0 ? '+' : '') + count(step);

const COLUMNS = [
  { label: 'Topic', look: 'short', cell: row => row.topic },
  figure('Partition', 'partition', count),
  figure('From', 'offsetBefore', count),
  figure('To', 'offset', count),
  { label: 'Change', look: 'number minor', cell: row => signed(stepOf(row)) },
  { label: 'Lag then', look: 'number minor', cell: row => count(lagOf(row)) },
];

function requestOf({ to, time: when, ...rest }) {
  if (to === 'time') {
    return { ...rest, time: readTime(when) };
  }
  return to === 'offset' ? rest : { ...rest, to };
}

/** Moves a group only after a dry run, and by the very request whose outcome is shown. */
export function Seek({ name, topics, partition, offset }) {
  const [topic, setTopic] = useState(topics.length === 1 ? topics[0] : '');
  const [to, setTo] = useState(offset ? 'offset' : POSITIONS[0][0]);
  const [plan, setPlan] = useState();
  const tried = useRef();
  const target = path`groups/${name}/seek`;
  async function dryRun(values) {
    const request = requestOf(values.topic ? values : { ...values, allTopics: true });
    tried.current = request;
    const { partitions } = await api.post(target, { ...request, dryRun: true });
    setPlan(tried.current === request ? { request, partitions } : undefined);
  }
  function forget() {
    tried.current = undefined;
    setPlan();
  }
  async function move() {
    const { partitions } = await api.post(target, plan.request);
    return `Moved ${name} in ${plural(partitions.length, 'partition')}`;
  }
  const choices = topics.length > 0 ? [['', 'All its topics'], ...topics.map(each => [each])] : undefined;
  return html`
    <${FormDialog} title="Seek ${name}" onInput=${forget}
        ...${plan ? { submit: 'Move group', action: move } : { submit: 'Dry run', action: dryRun, onDone: null }}>
      <div class="fields">
        <${Field} name="topic" label="Topic" initial=${topic} options=${choices} onValue=${setTopic}
            required=${!choices || to === 'offset'} />
        <${Field} name="partition" label="Partition" placeholder="All" inputmode="numeric" disabled=${!topic}
            initial=${partition} />
        <${Field} name="to" label="Go on at" initial=${to} options=${POSITIONS} onValue=${setTo} />
        ${to === 'time' && html`<${Field} name="time" label="Time" required hint="15m ago, or ${time(Date.now())}" />`}
        ${to === 'offset' && html`<${Field} name="offset" label="Offset" initial=${offset} required inputmode="numeric" />`}
      </div>
      ${plan && html`<${Plan} partitions=${plan.partitions} />`}
    <//>`;
}

/** Opens a seek of a log group to the offset after a message. */
export const SeekPast = ({ name, topic, partition, offset }) => html`
  <${Opener} class="small" dialog=${Seek}
      with=${{ name, topics: [topic], partition: String(partition), offset: String(Number(offset) + 1) }}>
    Skip the message
  <//>`;

function Plan({ partitions }) {
  const total = numbers => plural(numbers.reduce((sum, number) => sum + Math.abs(number), 0), 'message');
  const back = partitions.map(stepOf).filter(step => step < 0);
  const ahead = partitions.map(stepOf).filter(step => step > 0);
  const outcome = new Intl.ListFormat('en').format([
    back.length > 0 && `read ${total(back)} again`,
    ahead.length > 0 && `pass over ${total(ahead)}`,
    `have a lag of ${total(partitions.map(lagOf))}`,
  ].filter(Boolean));
  return html`
    <${Table} label="What would change" columns=${COLUMNS} rows=${partitions} />
    <${Notice} text="Nothing has changed yet. The group would ${outcome}." />`;
}
