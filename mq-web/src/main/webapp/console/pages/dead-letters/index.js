import { withQuery } from '../../api/client.js';
import { usePolled } from '../../api/polling.js';
import { deadLettersAt, deadLink, groupLink, topicLink } from '../../ui/figures.js';
import { html } from '../../ui/html.js';
import { PAGE_SIZE, Pager } from '../../ui/list.js';
import { Badge, Card, Empty, Heading, Loaded, Text } from '../../ui/parts.js';
import { buttons, figure, Table } from '../../ui/table.js';
import { Queue } from './queue.js';
import { progressOf } from './redrive.js';

const COLUMNS = [
  { label: 'Group', cell: queue => groupLink(queue.group) },
  { label: 'Topic', cell: queue => topicLink(queue.topic) },
  { label: 'Redrive', look: 'minor muted', cell: queue => progressOf(queue.redrive) ?? '–' },
  figure('Dead', 'dead', deadLink),
  figure('Parked', 'parked', (parked, queue) => deadLink(parked, { ...queue, state: 'parked' }), 'minor'),
  buttons(queue => html`
    <a class="button small" aria-label="Open ${queue.group} in ${queue.topic}" href=${deadLettersAt(queue)}>Open</a>`),
];

export default function DeadLettersPage({ segments: [group, topic], query }) {
  return topic
    ? html`<${Queue} key="${group}/${topic}" group=${group} topic=${topic} query=${query} />`
    : html`<${Queues} query=${{ group, ...query }} />`;
}

function Queues({ query }) {
  const { group, topic, page } = query;
  const polled = usePolled(withQuery('dead-letters', { group, topic, pageSize: PAGE_SIZE, pageToken: page }));
  const only = group ?? topic;
  const empty = html`
    <${Empty} title="No dead letters">What a queue group rejects, or fails at too often, waits here for you.<//>`;
  return html`
    <${Heading} title="Dead letters" badge=${only && html`<${Badge}>of <${Text} value=${only} /><//>`}>
      ${only && html`<a href="#/dead-letters">Show all</a>`}
    <//>
    <${Card}>
      <${Loaded} from=${polled}>${list => html`
        <${Table} label="Queues" columns=${COLUMNS} rows=${list.queues} empty=${empty}
            rowKey=${queue => `${queue.group}/${queue.topic}`} />
        <${Pager} query=${query} list=${list} />`}
      <//>
    <//>`;
}
